package query

import (
	"context"

	"github.com/codegraphdb/codegraph/graph"
	"github.com/codegraphdb/codegraph/query/read"
)

// route is a path along the direction of edges.
type route struct {
	steps []read.EdgeID
	// links has the steps that are links across repositories, as outgoing edges with their sites.
	links map[read.EdgeID]*graph.HalfEdge
}

// shortestRoute returns a shortest path of stored edges or, if there is none, a shortest one with
// links. It returns nil if there is neither.
func (c *call) shortestRoute(ctx context.Context, s *read.PathSearch) (*route, error) {
	steps, found, err := c.r.ShortestPath(ctx, *s)
	switch {
	case err != nil:
		return nil, err
	case found:
		return &route{steps: steps}, nil
	case len(c.env.Snapshot.Revisions) < 2:
		return nil, nil
	}
	if err := c.r.Fetch(ctx, []*read.Vertex{s.From, s.To}, false); err != nil {
		return nil, err
	}
	if s.From.Props.Repo == s.To.Props.Repo || s.To.Props.Path == "" {
		return nil, nil
	}
	next, err := c.searchBackward(ctx, s)
	if err != nil || next[s.From] == nil {
		return nil, err
	}
	r := &route{links: map[read.EdgeID]*graph.HalfEdge{}}
	for h := next[s.From]; h != nil; h = next[h.from] {
		step := read.EdgeID{Src: h.to, Type: h.edge.Type, Dst: h.from}
		r.steps = append(r.steps, step)
		if h.stored.Src == nil {
			continue
		}
		sites, err := c.r.Sites(ctx, []read.EdgeID{h.stored})
		if err != nil {
			return nil, err
		}
		half := h.edge
		half.Out, half.Other = true, h.from.ID
		if stored := sites[h.stored]; stored != nil {
			half.Sites, half.Elsewhere = stored.Sites, stored.Elsewhere
		}
		r.links[step] = &half
	}
	return r, nil
}

// searchBackward searches breadth first from the target, because links are found from their
// definitions. It returns the hop that reached each vertex; nil for the target.
func (c *call) searchBackward(ctx context.Context, s *read.PathSearch) (map[*read.Vertex]*hop,
	error) {
	next, level := map[*read.Vertex]*hop{s.To: nil}, []*read.Vertex{s.To}
	defer func() { c.r.Release(int64(len(next)-1) * hopBytes) }()
	visit := func(h hop) error {
		if _, seen := next[h.to]; seen {
			return nil
		}
		next[h.to], level = &h, append(level, h.to)
		return c.r.Charge(hopBytes)
	}
	for depth := 0; depth < s.Max && len(level) > 0 && next[s.From] == nil; depth++ {
		from := level
		level = nil
		err := c.r.Expand(ctx, from, s.Spec(false, true), func(i int, edges []graph.HalfEdge) error {
			for _, e := range edges {
				if err := visit(hop{from: from[i], to: c.r.Vertex(e.Other), edge: e}); err != nil {
					return err
				}
			}
			return nil
		})
		if err != nil {
			return nil, err
		}
		linked, err := c.linkedTo(ctx, from, s.Types)
		for i := 0; i < len(linked) && err == nil; i++ {
			err = visit(linked[i])
		}
		if err != nil {
			return nil, err
		}
	}
	return next, nil
}
