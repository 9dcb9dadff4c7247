package draft

import (
	"context"
	"slices"

	"github.com/codegraphdb/codegraph/graph"
)

// Edge is the identity of an edge. ID is zero for one that ingest gave.
type Edge struct {
	From graph.VertexID
	Type string
	To   graph.VertexID
	ID   graph.EdgeID
}

// EdgeOf returns the identity of an edge as its end at sees it.
func EdgeOf(at graph.VertexID, h *graph.HalfEdge) Edge {
	if h.Out {
		return Edge{at, h.Named(), h.Other, h.ID}
	}
	return Edge{h.Other, h.Named(), at, h.ID}
}

// edge is one that the statement has made or may change. Its properties are those that Cypher gave.
type edge struct {
	Edge
	made   bool
	gone   bool
	before graph.Properties
	now    graph.Properties
}

// element returns the edge as mutations name it; its ends must be known.
func (d *Draft) element(e Edge) graph.Element {
	return graph.Element{Vertex: d.vertices[e.From].ref, Type: e.Type, Other: d.vertices[e.To].ref,
		ID: e.ID}
}

// holdEdges makes sure that edges are known with their ends, so that they can be changed.
func (d *Draft) holdEdges(ctx context.Context, list []Edge) error {
	var ends, from, to []graph.VertexID
	wanted := map[Edge]bool{}
	for _, e := range list {
		ends = append(ends, e.From, e.To)
		if d.edges[e] == nil && !wanted[e] {
			wanted[e] = true
			from, to = append(from, e.From), append(to, e.To)
		}
	}
	if err := d.hold(ctx, ends); err != nil || len(from) == 0 {
		return err
	}
	slices.SortFunc(from, func(a, b graph.VertexID) int { return slices.Compare(a[:], b[:]) })
	from = slices.Compact(from)
	found, err := d.expandSource(ctx, from, &graph.ExpandSpec{Out: true, Only: to})
	if err != nil {
		return err
	}
	for i := range found {
		for j := range found[i].Edges {
			h := &found[i].Edges[j]
			if e := EdgeOf(from[i], h); wanted[e] {
				delete(wanted, e)
				d.knowEdge(&edge{Edge: e, before: h.Properties, now: h.Properties})
			}
		}
	}
	for _, e := range list {
		if wanted[e] {
			return graph.Errorf("draft", graph.KindInternal, "edge %s -%s-> %s does not exist", e.From,
				e.Type, e.To)
		}
	}
	return nil
}

// Edge tells what the statement has done to an edge, if it has changed or deleted it.
func (d *Draft) Edge(id Edge) (now graph.Properties, gone, known bool) {
	e := d.edges[id]
	if e == nil {
		return nil, false, false
	}
	return e.now, e.gone, true
}

func (d *Draft) knowEdge(e *edge) {
	d.edges[e.Edge] = e
	d.lines = append(d.lines, e)
}

// Expand implements Source.
func (d *Draft) Expand(ctx context.Context, ids []graph.VertexID, spec *graph.ExpandSpec) (
	[]graph.Adjacency, error) {
	out := make([]graph.Adjacency, len(ids))
	var stored []graph.VertexID
	var places []int
	toNew := d.toNew(spec)
	for i, id := range ids {
		out[i].Vertex = id
		if v := d.vertices[id]; !toNew && (v == nil || v.before != nil) {
			stored, places = append(stored, id), append(places, i)
			d.readEdges(id, spec)
		}
	}
	if len(stored) > 0 {
		found, err := d.expandSource(ctx, stored, spec)
		if err != nil {
			return nil, err
		}
		for i := range found {
			out[places[i]] = found[i]
		}
	}
	if len(d.lines) == 0 {
		return out, nil
	}
	for i := range out {
		out[i].Edges = d.laidOver(&out[i], spec)
	}
	return out, nil
}

// laidOver returns the edges of a vertex as the statement has left them.
func (d *Draft) laidOver(a *graph.Adjacency, spec *graph.ExpandSpec) []graph.HalfEdge {
	edges := make([]graph.HalfEdge, 0, len(a.Edges))
	for _, h := range a.Edges {
		if e := d.edges[EdgeOf(a.Vertex, &h)]; e != nil {
			if e.gone {
				continue
			}
			h.Properties = e.now
		}
		edges = append(edges, h)
	}
	for _, id := range d.madeAt(a.Vertex, spec) {
		e := d.edges[id]
		if e.gone {
			continue
		}
		for _, out := range []bool{true, false} {
			h := e.half(out)
			if d.asked(a.Vertex, &h, e, spec) {
				edges = append(edges, h)
			}
		}
	}
	return graph.SortHalfEdges(edges)
}

// half is the edge as seen from one of its ends.
func (e *edge) half(out bool) graph.HalfEdge {
	h := graph.MadeHalf(e.Type, e.ID, e.now)
	if h.Out, h.Other = out, e.To; !out {
		h.Other = e.From
	}
	return h
}

// asked tells whether half an edge lies at a vertex and is what spec asks for.
func (d *Draft) asked(at graph.VertexID, h *graph.HalfEdge, e *edge, spec *graph.ExpandSpec) bool {
	if h.Out && (e.From != at || !spec.Out) || !h.Out && (e.To != at || !spec.In) {
		return false
	}
	return spec.Allows(h) && (len(spec.Only) == 0 || slices.Contains(spec.Only, h.Other))
}
