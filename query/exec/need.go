package exec

import (
	"slices"

	"github.com/codegraphdb/codegraph/query/plan"
	"github.com/codegraphdb/codegraph/query/read"
	"github.com/codegraphdb/codegraph/query/value"
)

// prepare fetches what n needs for a batch.
func (x *run) prepare(b batch, n *plan.Need) error {
	var edges []*read.EdgeHandle
	for _, slot := range n.Edges {
		for i, v := range b.cols[slot] {
			if i == 0 || !sameList(v, b.cols[slot][i-1]) {
				edges = collectEdges(edges, v)
			}
		}
	}
	if len(edges) > 0 {
		if err := x.r.Fill(x.ctx, edges); err != nil {
			return err
		}
		vs := make([]*read.Vertex, len(edges))
		for i, e := range edges {
			vs[i] = e.Src
		}
		if err := x.r.Fetch(x.ctx, vs, false); err != nil {
			return err
		}
	}
	var vs []*read.Vertex
	for _, slot := range n.Vertices {
		for i, v := range b.cols[slot] {
			if i > 0 && sameList(v, b.cols[slot][i-1]) {
				continue
			}
			if vs = collectVertices(vs, v); len(vs) == 1 {
				vs = slices.Grow(vs, b.n-1)
			}
		}
	}
	return x.r.Fetch(x.ctx, vs, n.Doc)
}

// sameList reports whether two values are one list in memory, as in the rows after an UNWIND.
func sameList(a, b any) bool {
	x, _ := a.([]any)
	y, _ := b.([]any)
	return len(x) > 0 && len(x) == len(y) && &x[0] == &y[0]
}

// collectVertices appends the vertices in a value.
func collectVertices(out []*read.Vertex, v any) []*read.Vertex {
	switch v := v.(type) {
	case *value.Vertex:
		if h, ok := read.VertexOf(v); ok {
			out = append(out, h)
		}
	case *value.Edge:
		if e, ok := read.EdgeOf(v); ok {
			out = append(out, e.Src, e.Dst)
		}
	case *value.Path:
		for _, u := range v.Vertices {
			out = collectVertices(out, u)
		}
	case []any:
		for _, e := range v {
			out = collectVertices(out, e)
		}
	case map[string]any:
		for _, e := range v {
			out = collectVertices(out, e)
		}
	}
	return out
}

// collectEdges appends the edges in a value.
func collectEdges(out []*read.EdgeHandle, v any) []*read.EdgeHandle {
	switch v := v.(type) {
	case *value.Edge:
		if e, ok := read.EdgeOf(v); ok {
			out = append(out, e)
		}
	case *value.Path:
		for _, e := range v.Edges {
			out = collectEdges(out, e)
		}
	case []any:
		for _, e := range v {
			out = collectEdges(out, e)
		}
	case map[string]any:
		for _, e := range v {
			out = collectEdges(out, e)
		}
	}
	return out
}
