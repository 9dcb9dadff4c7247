package graded

import (
	"github.com/codegraphdb/codegraph/graph"
	"github.com/codegraphdb/codegraph/graph/statistics"
	"github.com/codegraphdb/codegraph/query/querytest/memory"
	"github.com/codegraphdb/codegraph/query/value"
)

// seen is a graph of querytest/reference as the engine sees it.
type seen struct {
	*memory.Graph
	back    map[graph.VertexID]*value.Vertex
	counted *statistics.Graph
}

// see offers vertices and edges that Cypher made.
func see(vertices []*value.Vertex, edges []*value.Edge, shards int) *seen {
	s := &seen{Graph: memory.New(nil, nil), back: map[graph.VertexID]*value.Vertex{}}
	s.Shards = shards
	ids := map[graph.VertexID]graph.VertexID{}
	for _, v := range vertices {
		m := madeVertex(v)
		ids[v.ID] = m.ID
		s.Vertices[m.ID], s.back[m.ID] = m, v
	}
	for _, e := range edges {
		s.Join(ids[e.From.ID], ids[e.To.ID], graph.MadeHalf(e.Type, e.ID, e.Properties))
	}
	return s
}

// madeVertex gives a vertex the form that it has in a shard.
func madeVertex(v *value.Vertex) *graph.Vertex {
	key := graph.MadeKey(graph.TxnID(v.ID), 0)
	m := &graph.Vertex{ID: graph.IDOf(key), Kind: graph.Custom, Key: key, Labels: v.Labels,
		Properties: v.Properties}
	m.Name = m.Properties.Text("name")
	if kinds := m.KindSet() &^ graph.NewKindSet(graph.Custom); kinds != 0 {
		m.Kind = kinds.List()[0]
	}
	return m
}

// Statistics counts what is there, once: plans are kept for as long as it is the same.
func (s *seen) Statistics() *statistics.Graph {
	if s.counted != nil {
		return s.counted
	}
	s.counted = &statistics.Graph{}
	for id, v := range s.Vertices {
		s.counted.AddVertices(v.Kind, 1)
		for i := range s.Edges[id] {
			s.counted.AddEnds(v.Kind, s.Edges[id][i].Type, s.Edges[id][i].Out, 1)
		}
	}
	return s.counted
}
