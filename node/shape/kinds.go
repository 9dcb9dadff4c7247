package shape

import (
	"context"
	"slices"

	"github.com/codegraphdb/codegraph/graph"
	"github.com/codegraphdb/codegraph/query"
	"github.com/codegraphdb/codegraph/shard/topology"
)

// scanKinds scans the kind index, or all external vertices, by the topology's column of kinds, with
// the vertices that it remembers.
func (s *Source) scanKinds(ctx context.Context, v *topology.View, spec *graph.ScanSpec,
	yield func([]graph.Vertex) error) error {
	shards := v.Shards()
	one := func(id uint64) (bool, error) {
		at := slices.IndexFunc(shards, func(r graph.ShardRange) bool { return r.ID == id })
		if at < 0 {
			return false, nil
		}
		found, odd, ok := v.OfKinds(at, spec)
		if !ok {
			return false, nil
		}
		list, err := s.Lookup(ctx, odd, false)
		if err != nil {
			return true, err
		}
		for i := range list {
			if x := &list[i]; spec.Finds(x) {
				found = append(found, topology.KindedOf(odd[i], kindInOrder(x, spec)))
			}
		}
		topology.SortKinded(found)
		return true, s.passKinds(ctx, v, spec, found, yield)
	}
	if s.all != nil {
		return s.all.ScanBeside(ctx, spec, one, yield)
	}
	if done, err := one(shards[0].ID); done {
		return err
	}
	return s.Source.Scan(ctx, spec, yield)
}

// kindInOrder returns the kind that determines where a scan returns a vertex.
func kindInOrder(v *graph.Vertex, spec *graph.ScanSpec) graph.VertexKind {
	if spec.Index == graph.IndexExternal {
		return graph.KindNone
	}
	kinds := v.KindSet()
	if spec.Kinds != 0 {
		kinds &= spec.Kinds
	}
	return kinds.List()[0]
}

func (s *Source) passKinds(ctx context.Context, v *topology.View, spec *graph.ScanSpec,
	found []topology.Kinded, yield func([]graph.Vertex) error) error {
	ids := make([]graph.VertexID, 0, min(len(found), page))
	for part := range slices.Chunk(found, page) {
		ids = ids[:0]
		for i := range part {
			ids = append(ids, part[i].ID)
		}
		vs, err := s.page(ctx, v, ids)
		if err != nil {
			return err
		}
		vs = slices.DeleteFunc(vs, func(x graph.Vertex) bool {
			return x.Kind == graph.KindNone || spec.Repo != 0 && x.Repo != spec.Repo ||
				spec.Index.Derived() && !spec.Finds(&x)
		})
		if len(vs) == 0 {
			continue
		}
		if err := yield(vs); err != nil {
			return err
		}
	}
	return nil
}

// page returns vertices of one shard: all from memory, or else all from the rows.
func (s *Source) page(ctx context.Context, v *topology.View, ids []graph.VertexID) (
	[]graph.Vertex, error) {
	shared, rest := v.Lookup(ids, false)
	if len(rest) > 0 {
		vs, err := s.Source.Lookup(ctx, ids, false)
		if err == nil && v.HasRoom() {
			v.Remember(vs, false)
		}
		return vs, err
	}

	s.answered(ids, nil, func(r *query.ShardRead, _ int) { r.Rows++ })
	vs := make([]graph.Vertex, len(shared))
	for i, x := range shared {
		vs[i] = *x
	}
	return vs, nil
}
