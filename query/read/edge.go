package read

import (
	"context"

	"github.com/codegraphdb/codegraph/graph"
	"github.com/codegraphdb/codegraph/query/draft"
	"github.com/codegraphdb/codegraph/query/value"
)

// EdgeID identifies an edge that ingest gave, and a group of parallel ones that Cypher made.
type EdgeID struct {
	Src  *Vertex
	Type graph.EdgeType
	Dst  *Vertex
}

// other returns the end of e that is not v.
func (e EdgeID) other(v *Vertex) *Vertex {
	if e.Src == v {
		return e.Dst
	}
	return e.Src
}

// EdgeHandle is an edge as a running query holds it. Rows hold the value in it.
type EdgeHandle struct {
	value.Edge
	Src, Dst   *Vertex
	half       *graph.HalfEdge // where the sites are
	count      uint32
	kind       graph.EdgeType
	resolution graph.Resolution
	provenance graph.Provenance
	confidence uint8
	filled     bool // sites were read, and with them the evidence
	link       bool // see HoldLink
}

func (e *EdgeHandle) id() EdgeID { return EdgeID{e.Src, e.kind, e.Dst} }

// Same tells whether two edges are one.
func (e *EdgeHandle) Same(f *EdgeHandle) bool {
	return e.Src == f.Src && e.Dst == f.Dst && e.ID == f.ID && e.Type == f.Type
}

// EdgeOf returns the edge that a row holds; ok is false for other values.
func EdgeOf(v any) (*EdgeHandle, bool) {
	if u, ok := v.(*value.Edge); ok {
		e, ok := u.Content.(*EdgeHandle)
		return e, ok
	}
	return nil, false
}

// HoldEdge makes the handle of an edge that was read from the side of from.
func HoldEdge(from, to *Vertex, h *graph.HalfEdge) *EdgeHandle {
	e := &EdgeHandle{Src: from, Dst: to, kind: h.Type, resolution: h.Resolution,
		provenance: h.Provenance, confidence: h.Confidence, count: h.Count}
	if !h.Out {
		e.Src, e.Dst = to, from
	}
	e.Edge = value.Edge{ID: h.ID, Type: h.Named(), From: &e.Src.Vertex, To: &e.Dst.Vertex,
		Properties: h.Properties, Content: e}
	return e
}

// HoldLink returns the handle of an edge that is not stored. The outgoing half h has its sites.
func HoldLink(src, dst *Vertex, h *graph.HalfEdge) *EdgeHandle {
	e := HoldEdge(src, dst, h)
	e.half, e.filled, e.link = h, true, true
	return e
}

// CheckStored returns an error for a link, which a statement can neither change nor delete.
func (e *EdgeHandle) CheckStored() error {
	if !e.link {
		return nil
	}
	return graph.Errorf(opRun, graph.KindInvalid,
		"a link across repositories is not a stored edge, and cannot be changed or deleted")
}

// Half returns the edge as its source has it, without places: what HoldEdge takes.
func (e *EdgeHandle) Half() graph.HalfEdge {
	h := graph.HalfEdge{Type: e.kind, Out: true, Other: e.Dst.ID, Resolution: e.resolution,
		Provenance: e.provenance, Confidence: e.confidence, Count: e.count, ID: e.ID,
		Properties: e.Properties}
	if e.Type != e.kind.String() {
		h.TypeName = e.Type
	}
	return h
}

// Given returns what Cypher gave the edge. Rows may hold it several times: what a query that writes
// has done to it is told by the draft.
func (e *EdgeHandle) Given() (props graph.Properties, gone bool) {
	props = e.Properties
	if d := e.Src.r.Draft; d != nil && !e.Deleted {
		if now, gone, known := d.Edge(e.Identity()); gone {
			e.Deleted = true
		} else if known {
			props = now
		}
	}
	return props, e.Deleted
}

// Identity names the edge to a draft.
func (e *EdgeHandle) Identity() draft.Edge {
	return draft.Edge{From: e.Src.ID, Type: e.Type, To: e.Dst.ID, ID: e.ID}
}

// LoadLabels implements value.Content: edges have none.
func (e *EdgeHandle) LoadLabels() ([]string, error) { return nil, nil }

// LoadProperty implements value.Content: what Cypher gave comes before what ingest gave.
func (e *EdgeHandle) LoadProperty(name string) (any, error) {
	given, gone := e.Given()
	if gone {
		_, _, err := value.Properties(&e.Edge)
		return nil, err
	}
	if v, ok := given[name]; ok || e.ID != (graph.EdgeID{}) {
		return e.Src.r.env.Load(v), nil
	}
	switch name {
	case "type":
		return e.Type, nil
	case "resolution":
		return e.resolution.String(), nil
	case "provenance":
		return e.provenance.String(), nil
	case "confidence":
		return int64(e.confidence), nil
	case "count":
		return int64(e.count), nil
	case "line":
		return e.line()
	}
	return nil, nil
}

func (e *EdgeHandle) line() (any, error) {
	r := e.Src.r
	if !e.filled {
		if err := r.Fill(r.ctx, []*EdgeHandle{e}); err != nil {
			return nil, err
		}
	}
	src, err := e.Src.Read(false)
	if err != nil {
		return nil, err
	}
	places := Places(src, e.half)
	if len(places) == 0 {
		return nil, nil
	}
	return int64(places[0].Line), nil
}

// LoadProperties implements value.Content.
func (e *EdgeHandle) LoadProperties() (map[string]any, error) {
	given, gone := e.Given()
	if gone {
		_, _, err := value.Properties(&e.Edge)
		return nil, err
	}
	out := e.Src.r.loaded(given)
	if e.ID != (graph.EdgeID{}) {
		return out, nil
	}
	for _, info := range graph.EdgeProperties {
		v, err := e.LoadProperty(info.Name)
		if err != nil {
			return nil, err
		}
		if v != nil {
			out[info.Name] = v
		}
	}
	return out, nil
}

// Fill reads the places of edges, and with them their evidence.
func (r *Reader) Fill(ctx context.Context, edges []*EdgeHandle) error {
	byID := map[EdgeID][]*EdgeHandle{}
	var ids []EdgeID
	for _, e := range edges {
		if e.filled || e.ID != (graph.EdgeID{}) {
			continue
		}
		id := e.id()
		if byID[id] == nil {
			ids = append(ids, id)
		}
		byID[id] = append(byID[id], e)
		e.filled = true
	}
	return r.sources(ctx, ids, true, func(id EdgeID, h *graph.HalfEdge) {
		for _, e := range byID[id] {
			if h.ID == (graph.EdgeID{}) {
				e.resolution, e.provenance = h.Resolution, h.Provenance
				e.confidence, e.count, e.half = h.Confidence, h.Count, h
			}
		}
	})
}

// Sites reads where edges occur in the source, from the side of their source vertex.
func (r *Reader) Sites(ctx context.Context, edges []EdgeID) (map[EdgeID]*graph.HalfEdge, error) {
	out := make(map[EdgeID]*graph.HalfEdge, len(edges))
	err := r.sources(ctx, edges, true, func(id EdgeID, h *graph.HalfEdge) { out[id] = h })
	return out, err
}

// Edges reads the evidence and the places of edges, in their order, and the properties of their
// sources.
func (r *Reader) Edges(ctx context.Context, ids []EdgeID) ([]*Edge, error) {
	srcs := make([]*Vertex, len(ids))
	for i, id := range ids {
		srcs[i] = id.Src
	}
	if err := r.Fetch(ctx, srcs, false); err != nil {
		return nil, err
	}
	found := make(map[EdgeID]*Edge, len(ids))
	err := r.sources(ctx, ids, true, func(id EdgeID, h *graph.HalfEdge) {
		found[id] = MakeEdge(id.Src.Props, h)
	})
	if err != nil {
		return nil, err
	}
	out := make([]*Edge, len(ids))
	for i, id := range ids {
		if out[i] = found[id]; out[i] == nil {
			out[i] = &Edge{Type: id.Type, Src: id.Src.ID, Dst: id.Dst.ID}
		}
	}
	return out, nil
}

// sources reads edges from the side of their sources, which has the places. It may find more edges
// than were asked for.
func (r *Reader) sources(ctx context.Context, edges []EdgeID, sites bool,
	found func(EdgeID, *graph.HalfEdge)) error {
	for at := 0; at < len(edges); at += BatchRows {
		spec := graph.ExpandSpec{Out: true, Sites: sites}
		var srcs []*Vertex
		have, want := map[*Vertex]bool{}, map[*Vertex]bool{}
		for _, e := range edges[at:min(at+BatchRows, len(edges))] {
			spec.Types |= graph.NewEdgeSet(e.Type)
			if !have[e.Src] {
				have[e.Src] = true
				srcs = append(srcs, e.Src)
			}
			if !want[e.Dst] {
				want[e.Dst] = true
				spec.Only = append(spec.Only, e.Dst.ID)
			}
		}
		err := r.Expand(ctx, srcs, spec, func(i int, list []graph.HalfEdge) error {
			for j := range list {
				h := &list[j]
				found(EdgeID{srcs[i], h.Type, r.Vertex(h.Other)}, h)
			}
			return nil
		})
		if err != nil {
			return err
		}
	}
	return nil
}
