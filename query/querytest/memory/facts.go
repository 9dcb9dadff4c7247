package memory

import "github.com/codegraphdb/codegraph/graph"

// FromFacts returns the graph of ingested files, with the sites of edges and with the vertices that
// are only pointed at.
func FromFacts(owners []*graph.OwnerFacts) *Graph {
	g := New(nil, nil)
	for _, o := range owners {
		for _, v := range o.Vertices {
			g.Vertices[v.ID] = &v
		}
	}
	for _, o := range owners {
		for _, e := range o.Edges {
			h := graph.HalfEdge{Type: e.Type, Other: e.Src, Resolution: e.Resolution,
				Provenance: e.Provenance, Confidence: e.Confidence, Count: e.Count}
			g.Edges[e.Dst] = append(g.Edges[e.Dst], h)
			h.Out, h.Other, h.Sites = true, e.Dst, e.Sites
			g.Edges[e.Src] = append(g.Edges[e.Src], h)
			if s, err := graph.ParseSymbol(e.DstKey); err == nil && g.Vertices[e.Dst] == nil {
				v := &graph.Vertex{ID: e.Dst, Kind: graph.ExternalSymbol, Key: e.DstKey, Name: s.Name()}
				if s.Manager == graph.ManagerUnresolved {
					v.Kind = graph.UnresolvedRef
				}
				g.Vertices[e.Dst] = v
			}
		}
	}
	return g
}
