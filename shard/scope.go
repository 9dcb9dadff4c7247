package shard

import (
	"context"

	"github.com/codegraphdb/codegraph/graph"
	"github.com/codegraphdb/codegraph/internal/planted"
)

// restrict limits the view to a scope; nil does nothing. Rows are dropped as they are read, before
// fragments and edges are merged, so the view equals that of a shard which never had them.
func (v *View) restrict(scope *graph.Scope) {
	if v.scope = scope; scope != nil {
		v.kinds[graph.RowMade], v.kinds[graph.RowHalf] = false, false
	}
}

// inScope reports whether a scoped view shows the row with a key.
func (v *View) inScope(key []byte) bool {
	var owner graph.OwnerID
	switch key[0] {
	case graph.RowOverlay: // read only for visible vertices and edges
		return true
	case graph.RowVertex, graph.RowDoc, graph.RowIndex:
		owner = graph.OwnerID(bigU64(key[len(key)-ownerLen:]))
	case graph.RowOut, graph.RowIn, graph.RowOwner, graph.RowSymbols, graph.RowSource,
		graph.RowVectors:
		owner = graph.OwnerID(bigU64(key[len(key)-ownerLen-partLen:]))
	default:
		return false
	}
	if key[0] == graph.RowIn && planted.On(planted.UnscopedInEdges) {
		return true
	}
	// An index row of a transaction only names a candidate, whose own rows decide.
	return key[0] == graph.RowIndex && owner == 0 || v.scope.Owns(owner)
}

// definedOutside reports whether a repository outside the scope defines a vertex too. Annotations
// are stored per vertex and edge, so those of a shared one may come from that repository's writers.
func (v *View) definedOutside(id graph.VertexID) (bool, error) {
	if v.scope == nil {
		return false, nil
	}
	v.outside = true
	defer func() { v.outside = false }()
	return v.rows.seekPrefix(v.prefix(graph.RowVertex, id)), v.rows.err()
}

// edgesOutside returns the edges of a vertex that repositories outside the scope define.
func (x *expander) edgesOutside(ctx context.Context, id graph.VertexID) ([]graph.HalfEdge, error) {
	if x.v.scope == nil {
		return nil, nil
	}
	x.v.outside = true
	defer func() { x.v.outside = false }()
	all := expander{v: x.v, spec: &graph.ExpandSpec{Out: true, In: true}}
	if err := all.side(ctx, graph.RowOut, id); err != nil {
		return nil, err
	}
	err := all.side(ctx, graph.RowIn, id)
	return all.edges, err
}

// OwnerIDs lists the owners of a repository that have their home in this shard.
func (v *View) OwnerIDs(ctx context.Context, repo graph.RepoID) ([]graph.OwnerID, error) {
	index, err := v.indexRows()
	if err != nil {
		return nil, err
	}
	var out []graph.OwnerID
	slots := v.s.Descriptor().Slots
	for b := int(slots.Lo >> 8); b <= int(slots.Hi>>8); b++ {
		prefix := graph.IndexPrefix(byte(b), graph.IndexRepo, graph.RepoIndexValue(repo), true)
		for ok := index.within(prefix, prefix); ok; ok = index.next() {
			out = append(out, index.owner())
		}
		if err := index.err(); err != nil {
			return nil, err
		}
	}
	return out, canceled(ctx)
}
