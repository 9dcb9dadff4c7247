package shard

import (
	"bytes"
	"context"
	"slices"

	"github.com/codegraphdb/codegraph/graph"
)

// scanDerived is Scan for the indexes that have no rows. Its cursor is the last id returned.
func (v *View) scanDerived(ctx context.Context, spec *graph.ScanSpec) (
	[]graph.Vertex, []byte, error) {
	kinds := v.derivedFrom(spec)
	if len(kinds) == 0 {
		return nil, nil, nil
	}
	slots := v.s.Descriptor().Slots
	first := int(slots.Lo >> 8)
	if len(spec.Cursor) > 0 {
		first = max(first, int(spec.Cursor[0]))
	}
	var out []graph.Vertex
	for bucket := first; bucket <= int(slots.Hi>>8); bucket++ {
		ids, err := v.derivedCandidates(ctx, spec, kinds, byte(bucket))
		if err != nil {
			return nil, nil, err
		}
		ids = slices.DeleteFunc(ids, func(id graph.VertexID) bool {
			return !slots.Has(id.Slot()) || bytes.Compare(id[:], spec.Cursor) <= 0
		})
		found, err := v.Lookup(ctx, ids, spec.Doc)
		if err != nil {
			return nil, nil, err
		}
		for i := range found {
			if !spec.Finds(&found[i]) {
				continue
			}
			if out = append(out, found[i]); len(out) == spec.Limit {
				return out, bytes.Clone(found[i].ID[:]), nil
			}
		}
	}
	return out, nil, nil
}

// derivedFrom returns the kinds of rows that a derived index follows from and the shard has.
func (v *View) derivedFrom(spec *graph.ScanSpec) []byte {
	kinds := []byte{graph.RowOverlay}
	if spec.Index == graph.IndexExternal {
		kinds = []byte{graph.RowIn, graph.RowHalf}
	} else if spec.Value != "" {
		kinds = []byte{graph.RowMade}
	}
	return slices.DeleteFunc(kinds, func(k byte) bool { return k != graph.RowIn && !v.kinds[k] })
}

// derivedCandidates returns, sorted, the vertices of a bucket that a derived scan may find.
func (v *View) derivedCandidates(ctx context.Context, spec *graph.ScanSpec, kinds []byte,
	bucket byte) ([]graph.VertexID, error) {
	rows, err := v.indexRows()
	if err != nil {
		return nil, err
	}
	var ids []graph.VertexID
	for _, kind := range kinds {
		var decided graph.VertexID
		prefix := []byte{kind, bucket}
		for ok := rows.within(prefix, prefix); ok; ok = rows.next() {
			id := graph.VertexID(rows.row[1 : 1+idLen])
			if id == decided || kind == graph.RowOverlay && len(rows.row) != 2+idLen {
				continue
			}
			value, err := rows.value()
			if err != nil {
				return nil, err
			}
			if !spec.MayFind(kind, value) {
				continue
			}
			// Most are ingested, which one seek tells. An error of it comes again in Lookup.
			if decided = id; kind == graph.RowMade || !v.rows.seekPrefix(v.prefix(graph.RowVertex, id)) {
				ids = append(ids, id)
			}
		}
		if err := rows.err(); err != nil {
			return nil, err
		}
	}
	slices.SortFunc(ids, func(a, b graph.VertexID) int { return bytes.Compare(a[:], b[:]) })
	return slices.Compact(ids), canceled(ctx)
}
