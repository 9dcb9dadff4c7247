package query

import (
	"context"

	"github.com/codegraphdb/codegraph/graph"
	"github.com/codegraphdb/codegraph/query/read"
	"github.com/codegraphdb/codegraph/query/value"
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
	found, err := c.shortestRoute(ctx, &search)
	if err = c.cut(ctx, err); err != nil {
		return nil, nil, err
	}
	var path *Path
	if found != nil {
		path, err = c.path(ctx, from, found)
	} else {
		err = c.cut(ctx, c.unresolvedCallees(ctx, from))
	}
	if err != nil {
		return nil, nil, err
	}
	return path, c.end(""), nil
}

// path fetches what a path shows.
func (c *call) path(ctx context.Context, from *read.Vertex, r *route) (*Path, error) {
	vs := []*read.Vertex{from}
	for _, s := range r.steps {
		vs = append(vs, s.Dst)
	}
	if err := c.r.Fetch(ctx, vs, false); err != nil {
		return nil, err
	}
	edges, err := c.r.Edges(ctx, r.steps)
	if err != nil {
		return nil, err
	}
	for i, s := range r.steps {
		if half := r.links[s]; half != nil {
			edges[i] = read.MakeEdge(s.Src.Props, half)
		}
	}
	p := &Path{Edges: edges}
	for _, v := range vs {
		p.Symbols = append(p.Symbols, c.r.Symbol(v))
	}
	return p, nil
}

// pathValue returns a route as a value of a query.
func (c *call) pathValue(ctx context.Context, s *read.PathSearch, r *route) (*value.Path, error) {
	var ids []read.EdgeID
	for _, step := range r.steps {
		if r.links[step] == nil {
			ids = append(ids, step)
		}
	}
	stored, err := c.r.EdgesOf(ctx, ids, s)
	if err != nil {
		return nil, err
	}
	p := &value.Path{Vertices: []*value.Vertex{&s.From.Vertex}}
	for _, step := range r.steps {
		var e *read.EdgeHandle
		if half := r.links[step]; half != nil {
			e = read.HoldLink(step.Src, step.Dst, half)
		} else {
			e, stored = stored[0], stored[1:]
		}
		p.Vertices, p.Edges = append(p.Vertices, &step.Dst.Vertex), append(p.Edges, &e.Edge)
	}
	return p, nil
}
