package query

import (
	"context"
	"slices"

	"github.com/codegraphdb/codegraph/graph"
	"github.com/codegraphdb/codegraph/query/read"
)

// Depths of FindPath.
const (
	DefaultPathDepth = 15
	MaxPathDepth     = 50
)

// PathRequest asks for a shortest path along the direction of edges.
type PathRequest struct {
	From, To Ref
	Types    []graph.EdgeType // none means CALLS
	MaxDepth int              // zero means DefaultPathDepth
}

// FindPath returns a shortest path, nil if there is none of at most MaxDepth edges.
func (e *Env) FindPath(ctx context.Context, req PathRequest) (*Path, *Trailer, error) {
	depth := req.MaxDepth
	if depth == 0 {
		depth = DefaultPathDepth
	}
	if depth < 0 || depth > MaxPathDepth {
		return nil, nil, graph.Errorf("query.FindPath", graph.KindInvalid,
			"depth %d is not between 1 and %d", depth, MaxPathDepth)
	}
	types := graph.NewEdgeSet(req.Types...)
	if types == 0 {
		types = graph.NewEdgeSet(graph.Calls)
	}
	c, ctx := e.begin(ctx)
	defer c.cancel()
	from, err := c.resolve(ctx, req.From)
	if err != nil {
		return nil, nil, err
	}
	to, err := c.resolve(ctx, req.To)
	if err != nil {
		return nil, nil, err
	}
	search := read.PathSearch{From: from, To: to, Out: true, Types: types, Max: depth}
	steps, found, err := c.r.ShortestPath(ctx, search)
	if err = c.cut(ctx, err); err != nil {
		return nil, nil, err
	}
	var path *Path
	if found {
		if path, err = c.path(ctx, from, steps); err != nil {
			return nil, nil, err
		}
	} else if len(c.gaps) == 0 {
		path, err = c.linkedPath(ctx, search)
	}
	if err == nil && path == nil {
		err = c.unresolvedCallees(ctx, from)
	}
	if err = c.cut(ctx, err); err != nil {
		return nil, nil, err
	}
	return path, c.end(""), nil
}

// path fetches what a path shows.
func (c *call) path(ctx context.Context, from *read.Vertex, steps []read.EdgeID) (*Path, error) {
	vs := []*read.Vertex{from}
	for _, s := range steps {
		vs = append(vs, s.Dst)
	}
	if err := c.r.Fetch(ctx, vs, false); err != nil {
		return nil, err
	}
	edges, err := c.r.Edges(ctx, steps)
	if err != nil {
		return nil, err
	}
	p := &Path{Edges: edges}
	for _, v := range vs {
		p.Symbols = append(p.Symbols, c.r.Symbol(v))
	}
	return p, nil
}

// linkedPath searches for a path between two repositories that needs links across repositories. It
// walks back from the target, where the links are found.
func (c *call) linkedPath(ctx context.Context, s read.PathSearch) (*Path, error) {
	if err := c.r.Fetch(ctx, []*read.Vertex{s.From, s.To}, false); err != nil {
		return nil, err
	}
	if s.From.Props.Repo == s.To.Props.Repo || s.To.Props.Path == "" {
		return nil, nil
	}
	w := &impactWalk{call: c, state: map[*read.Vertex]reach{s.To: asAffected},
		next: []*read.Vertex{s.To}}
	next := map[*read.Vertex]hop{}
	for depth := 1; depth <= s.Max && len(w.next) > 0 && w.state[s.From] == 0; depth++ {
		level := w.next
		w.next, w.hops = nil, nil
		err := w.step(ctx, level, graph.ExpandSpec{In: true, Types: s.Types}, asAffected, depth)
		if err == nil {
			err = w.cross(ctx, level, s.Types, depth)
		}
		if err != nil {
			return nil, err
		}
		for _, h := range w.hops {
			next[h.to] = h
		}
	}
	var hops []hop
	for h, ok := next[s.From]; ok; h, ok = next[h.from] {
		hops = append(hops, h)
	}
	relations, err := c.relate(ctx, hops)
	if err != nil || len(relations) == 0 {
		return nil, err
	}
	p := &Path{}
	for _, r := range slices.Backward(relations) {
		p.Symbols, p.Edges = append(p.Symbols, r.Symbol), append(p.Edges, r.Edge)
	}
	p.Symbols = append(p.Symbols, c.r.Symbol(s.To))
	return p, nil
}
