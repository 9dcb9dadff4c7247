package read

import (
	"context"
	"slices"

	"github.com/codegraphdb/codegraph/graph"
)

// PathSearch asks for a shortest path between two vertices. Out follows edges from source to
// target, In the other way; both ignore the direction.
type PathSearch struct {
	From, To *Vertex
	Out, In  bool
	Types    graph.EdgeSet // zero means any, if Named is empty
	Named    []string      // and these types that Cypher made up
	Max      int           // edges
}

// Spec asks for edges that lead on from the side of From.
func (q *PathSearch) Spec(out, in bool) graph.ExpandSpec {
	return graph.ExpandSpec{Out: out, In: in, Types: q.Types, Named: q.Named}
}

// side is one half of a search from both ends: how each vertex was reached.
type side struct {
	via      map[*Vertex]EdgeID // zero for the end itself
	frontier []*Vertex
	out, in  bool
	depth    int
}

// ShortestPath searches from both ends, one level of the smaller frontier at a time. It returns
// the edges from From to To; found is true without edges where both are the same vertex.
func (r *Reader) ShortestPath(ctx context.Context, q PathSearch) (path []EdgeID, found bool,
	err error) {
	if q.From == q.To {
		return nil, true, nil
	}
	if path, ok, err := r.path(ctx, &q); ok || err != nil {
		return path, len(path) > 0, err
	}
	head := &side{via: map[*Vertex]EdgeID{q.From: {}}, frontier: []*Vertex{q.From}, out: q.Out,
		in: q.In}
	tail := &side{via: map[*Vertex]EdgeID{q.To: {}}, frontier: []*Vertex{q.To}, out: q.In, in: q.Out}
	var charged int64
	defer func() { r.held -= charged }()
	for head.depth+tail.depth < q.Max && len(head.frontier) > 0 && len(tail.frontier) > 0 {
		s, other := head, tail
		if len(tail.frontier) < len(head.frontier) {
			s, other = tail, head
		}
		before := len(s.via)
		met, err := r.grow(ctx, s, other, q.Spec(s.out, s.in))
		if err != nil {
			return nil, false, err
		}
		if met != nil {
			return join(head, tail, met), true, nil
		}
		n := int64(len(s.via)-before) * 2 * handleBytes
		charged += n
		if err := r.Charge(n); err != nil {
			return nil, false, err
		}
	}
	return nil, false, nil
}

// grow walks one level and returns the first vertex that the other side has reached.
func (r *Reader) grow(ctx context.Context, s, other *side, spec graph.ExpandSpec) (*Vertex, error) {
	var next []*Vertex
	var met *Vertex
	level := s.frontier
	err := r.Expand(ctx, level, spec, func(i int, edges []graph.HalfEdge) error {
		for j := range edges {
			h := &edges[j]
			v := r.Vertex(h.Other)
			if _, seen := s.via[v]; seen {
				continue
			}
			e := EdgeID{Src: level[i], Type: h.Type, Dst: v}
			if !h.Out {
				e.Src, e.Dst = v, level[i]
			}
			s.via[v] = e
			next = append(next, v)
			if _, hit := other.via[v]; hit {
				met = v
				return errFound
			}
		}
		return nil
	})
	if err != nil && err != errFound {
		return nil, err
	}
	s.frontier = next
	s.depth++
	return met, nil
}

// join puts the two halves together at the vertex where they met.
func join(head, tail *side, met *Vertex) []EdgeID {
	var path []EdgeID
	for v := met; head.via[v].Src != nil; {
		e := head.via[v]
		path = append(path, e)
		v = e.other(v)
	}
	slices.Reverse(path)
	for v := met; tail.via[v].Src != nil; {
		e := tail.via[v]
		path = append(path, e)
		v = e.other(v)
	}
	return path
}

// EdgesOf reads the edges of a path. Of parallel ones that Cypher made it takes the first that the
// search allows.
func (r *Reader) EdgesOf(ctx context.Context, ids []EdgeID, q *PathSearch) ([]*EdgeHandle, error) {
	found := make(map[EdgeID]*EdgeHandle, len(ids))
	spec := q.Spec(true, true)
	err := r.sources(ctx, ids, false, func(id EdgeID, h *graph.HalfEdge) {
		if found[id] == nil && spec.Allows(h) {
			found[id] = HoldEdge(id.Src, id.Dst, h)
		}
	})
	if err != nil {
		return nil, err
	}
	out := make([]*EdgeHandle, len(ids))
	for i, id := range ids {
		if out[i] = found[id]; out[i] == nil {
			return nil, graph.Errorf("query.Expand", graph.KindInternal,
				"edge %s of %s is not at its source", id.Type, id.Src.ID)
		}
	}
	return out, nil
}
