package draft

import (
	"context"
	"slices"

	"github.com/codegraphdb/codegraph/graph"
)

// pair is a vertex and the far end of some of its edges.
type pair struct{ at, other graph.VertexID }

// fewPairs is how often the source is asked for a vertex's edges to one other before all are read.
const fewPairs = 8

// hub has the stored edges of a vertex that MERGE asks about row after row.
type hub struct {
	asked   int
	byOther map[graph.VertexID][]graph.HalfEdge // nil: not read, or too many
}

// toNew reports whether spec asks only for edges to vertices made here, of which none is stored.
func (d *Draft) toNew(spec *graph.ExpandSpec) bool {
	return len(spec.Only) > 0 && !slices.ContainsFunc(spec.Only, func(id graph.VertexID) bool {
		v := d.vertices[id]
		return v == nil || v.before != nil
	})
}

// madeAt returns the edges created in this buffer at a vertex that spec may ask for.
func (d *Draft) madeAt(id graph.VertexID, spec *graph.ExpandSpec) []Edge {
	if len(spec.Only) == 1 {
		return d.between[pair{id, spec.Only[0]}]
	}
	return d.at[id]
}

// MadeSince returns the edges that spec asks for among those created at a vertex, and a position
// from which a later call with the same spec continues. It includes deleted ones.
func (d *Draft) MadeSince(id graph.VertexID, spec *graph.ExpandSpec, position int) (
	edges []graph.HalfEdge, next int) {
	made := d.madeAt(id, spec)
	for _, edge := range made[position:] {
		for _, out := range []bool{true, false} {
			if h := d.edges[edge].half(out); d.asked(id, &h, d.edges[edge], spec) {
				edges = append(edges, h)
			}
		}
	}
	return edges, len(made)
}

// ChangedEdges lists the edges that were set, each time that they were.
func (d *Draft) ChangedEdges() []Edge { return d.setEdges }

// NoteEdges notes that a vertex's edges are read, for a caller that has kept them.
func (d *Draft) NoteEdges(id graph.VertexID, spec *graph.ExpandSpec) {
	if v := d.vertices[id]; !d.toNew(spec) && (v == nil || v.before != nil) {
		d.readEdges(id, spec)
	}
}

// expandSource is Expand of the source. Each answer about one pair costs the source all edges of
// the vertex, so after a few they are read once and kept.
func (d *Draft) expandSource(ctx context.Context, ids []graph.VertexID, spec *graph.ExpandSpec) (
	[]graph.Adjacency, error) {
	if len(ids) != 1 || len(spec.Only) != 1 {
		return d.src.Expand(ctx, ids, spec)
	}
	all := *spec
	all.Only, all.MaxEdges = ids, 0
	key := string(graph.AppendExpandSpec(nil, &all))
	h := d.hubs[key]
	if h.asked++; h.asked == fewPairs {
		all.Only, all.MaxEdges = nil, spec.MaxEdges
		found, err := d.src.Expand(ctx, ids, &all)
		if err != nil {
			return nil, err
		}
		if edges := found[0].Edges; !found[0].More && d.hubEdges+len(edges) <= maxHubEdges {
			h.byOther, d.hubEdges = map[graph.VertexID][]graph.HalfEdge{}, d.hubEdges+len(edges)
			for _, e := range edges {
				h.byOther[e.Other] = append(h.byOther[e.Other], e)
			}
		}
	}
	if d.hubs[key] = h; h.byOther == nil {
		return d.src.Expand(ctx, ids, spec)
	}
	return []graph.Adjacency{{Vertex: ids[0], Edges: slices.Clone(h.byOther[spec.Only[0]])}}, nil
}

// maxHubEdges bounds the edges that a draft keeps.
const maxHubEdges = 1 << 18
