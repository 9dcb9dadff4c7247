package read

import (
	"context"

	"github.com/codegraphdb/codegraph/graph"
	"github.com/codegraphdb/codegraph/query/draft"
	"github.com/codegraphdb/codegraph/query/value"
)

// Adopt returns a copy of a value of another reader whose vertices and edges are those of r.
func (r *Reader) Adopt(v any) any {
	switch v := v.(type) {
	case *value.Vertex:
		return &r.Vertex(v.ID).Vertex
	case *value.Edge:
		e, _ := EdgeOf(v)
		return &HoldEdge(r.Vertex(e.Src.ID), r.Vertex(e.Dst.ID), new(e.Half())).Edge
	case *value.Path:
		out := &value.Path{}
		for _, u := range v.Vertices {
			out.Vertices = append(out.Vertices, r.Adopt(u).(*value.Vertex))
		}
		for _, e := range v.Edges {
			out.Edges = append(out.Edges, r.Adopt(e).(*value.Edge))
		}
		return out
	case []any:
		out := make([]any, len(v))
		for i, x := range v {
			out[i] = r.Adopt(x)
		}
		return out
	case map[string]any:
		out := make(map[string]any, len(v))
		for name, x := range v {
			out[name] = r.Adopt(x)
		}
		return out
	}
	return v
}

// Rebase makes the reader read a later state of the graph from now on.
func (r *Reader) Rebase(src Source) {
	r.src = src
	r.Writes++
	r.dropProps()
}

// Refresh marks the vertices and edges that the source no longer has as deleted, and gives the
// other edges their present properties.
func (r *Reader) Refresh(ctx context.Context, vs []*Vertex, edges []*EdgeHandle) error {
	if err := r.Fetch(ctx, vs, false); err != nil {
		return err
	}
	for _, v := range vs {
		p, err := v.Read(false)
		if err != nil {
			return err
		}
		v.Deleted = p.Kind == graph.KindNone
	}
	ids := make([]EdgeID, len(edges))
	for i, e := range edges {
		ids[i] = e.id()
	}
	found := map[draft.Edge]graph.Properties{}
	err := r.sources(ctx, ids, false, func(id EdgeID, h *graph.HalfEdge) {
		found[draft.EdgeOf(id.Src.ID, h)] = h.Properties
	})
	for _, e := range edges {
		props, there := found[e.Identity()]
		e.Properties, e.Deleted = props, !there
	}
	return err
}
