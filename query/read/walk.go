package read

import (
	"cmp"
	"context"

	"github.com/codegraphdb/codegraph/graph"
)

// spend holds a walk to the bounds of the query as it goes.
func (r *Reader) spend(edges, bytes int64) error {
	return cmp.Or(r.Visited(int(edges)), r.Charge(bytes))
}

// Reach passes what a walk leads to if the source is a Walker that can tell; else ok is false and
// nothing was passed.
func (r *Reader) Reach(ctx context.Context, w *graph.Walk, yield func(*Vertex) error) (ok bool,
	err error) {
	return r.Levels(ctx, w, func(found []graph.VertexID) error {
		r.vertices.expect(len(found))
		for _, id := range found {
			if err := yield(r.Vertex(id)); err != nil {
				return err
			}
		}
		return r.CheckMemory()
	})
}

// Levels is Reach for who needs only ids; they come level by level.
func (r *Reader) Levels(ctx context.Context, w *graph.Walk, level func([]graph.VertexID) error) (
	ok bool, err error) {
	walker, ok := r.src.(Walker)
	if !ok {
		return false, nil
	}
	if ctx, err = r.Live(ctx); err != nil {
		return false, err
	}
	var failed error
	w.Spend = r.spend
	ok, err = walker.Reach(ctx, w, func(found []graph.VertexID) error {
		failed = level(found)
		return failed
	})
	if failed != nil {
		return true, failed
	}
	if err != nil {
		return true, SourceError(ctx, err)
	}
	return ok, nil
}

// Ends returns where the edges of a vertex lead, if the source is a Sharer that has all of them in
// memory and no bound is near.
func (r *Reader) Ends(from *Vertex, spec graph.ExpandSpec) ([]*graph.Vertex, bool) {
	s, ok := r.src.(Sharer)
	spec.MaxEdges = int(min(r.limits.MaxEdges-r.cost.EdgesVisited, expandChunk))
	if !ok || spec.MaxEdges <= 0 {
		return nil, false
	}
	ends, ok := s.Ends(from.ID, &spec)
	r.cost.EdgesVisited += int64(len(ends))
	r.cost.VerticesRead += int64(len(ends))
	return ends, ok
}

// path is ShortestPath by a Walker that can tell.
func (r *Reader) path(ctx context.Context, q *PathSearch) (path []EdgeID, ok bool, err error) {
	walker, ok := r.src.(Walker)
	if !ok {
		return nil, false, nil
	}
	if ctx, err = r.Live(ctx); err != nil {
		return nil, false, err
	}
	steps, ok, err := walker.Path(ctx, &graph.Walk{From: q.From.ID, To: q.To.ID, Max: q.Max,
		Edges: q.Spec(q.Out, q.In), Spend: r.spend})
	if err != nil {
		return nil, true, SourceError(ctx, err)
	}
	for i := range steps {
		e := &steps[i]
		path = append(path, EdgeID{r.Vertex(e.Src), e.Type, r.Vertex(e.Dst)})
	}
	return path, ok, nil
}
