package read

import (
	"context"

	"github.com/codegraphdb/codegraph/graph"
)

// Neighbors returns the vertices at the other ends of edges, each once, with their properties.
func (r *Reader) Neighbors(ctx context.Context, vs []*Vertex,
	spec graph.ExpandSpec) ([]*Vertex, error) {
	var out []*Vertex
	seen := map[*Vertex]bool{}
	err := r.Expand(ctx, vs, spec, func(_ int, edges []graph.HalfEdge) error {
		for i := range edges {
			if v := r.Vertex(edges[i].Other); !seen[v] {
				seen[v] = true
				out = append(out, v)
			}
		}
		return nil
	})
	if err != nil {
		return nil, err
	}
	return out, r.Fetch(ctx, out, false)
}

// CountSites returns how often the edges of vs occur in the source.
func (r *Reader) CountSites(ctx context.Context, vs []*Vertex,
	spec graph.ExpandSpec) (uint64, error) {
	var n uint64
	err := r.Expand(ctx, vs, spec, func(_ int, edges []graph.HalfEdge) error {
		for i := range edges {
			n += uint64(max(edges[i].Count, 1))
		}
		return nil
	})
	return n, err
}
