package reference

import (
	"encoding/binary"
	"maps"
	"slices"

	"github.com/codegraphdb/codegraph/query/ast"
	"github.com/codegraphdb/codegraph/query/check"
	"github.com/codegraphdb/codegraph/query/parse"
	"github.com/codegraphdb/codegraph/query/value"
)

// Graph is a property graph in memory. The zero value is an empty one.
type Graph struct {
	vertices []*value.Vertex // in the order of their making, like the edges
	edges    []*value.Edge
	made     uint64 // vertices and edges ever made
}

// Input is what a query gets beside its text.
type Input struct {
	Params     map[string]any
	Env        *value.Env
	Procedures map[string]*Procedure // by name
}

// Result is what a query returns. Vertices and edges in it do not change any more.
type Result struct {
	Columns []string
	Rows    [][]any
}

// Query parses, checks and runs a query. Its error is a *parse.Error or a *value.Error.
func (g *Graph) Query(text string, in Input) (*Result, error) {
	query, err := parse.Query(text)
	if err != nil {
		return nil, err
	}
	_, err = check.Query(query, check.Options{
		Procedures: func(name string) (*check.Procedure, bool) {
			p := in.Procedures[name]
			if p == nil {
				return nil, false
			}
			return &p.Procedure, true
		},
		Params: func(name string) bool {
			_, ok := in.Params[name]
			return ok
		},
	})
	if err != nil {
		return nil, err
	}
	return g.Run(query, in)
}

// Run runs a query that has passed the checks. After an error the graph is as it was.
func (g *Graph) Run(query *ast.Statement, in Input) (*Result, error) {
	x := &run{graph: g.clone(), in: in}
	t, err := x.statement(query, table{rows: []row{{}}})
	if err != nil {
		return nil, err
	}
	*g = *x.graph
	if !t.returned {
		return &Result{}, nil
	}
	out := &Result{Columns: t.names}
	for _, r := range t.rows {
		values := make([]any, len(t.names))
		for i, n := range t.names {
			values[i] = r[n]
		}
		out.Rows = append(out.Rows, values)
	}
	return out, nil
}

// Elements returns the vertices and the edges. They must not be changed.
func (g *Graph) Elements() ([]*value.Vertex, []*value.Edge) { return g.vertices, g.edges }

// clone copies all vertices and edges, so that the changes of a query can be dropped and what
// earlier queries returned stays as it was.
func (g *Graph) clone() *Graph {
	out := &Graph{made: g.made}
	copies := map[*value.Vertex]*value.Vertex{}
	for _, v := range g.vertices {
		c := &value.Vertex{ID: v.ID, Labels: slices.Clone(v.Labels),
			Properties: maps.Clone(v.Properties)}
		copies[v] = c
		out.vertices = append(out.vertices, c)
	}
	for _, e := range g.edges {
		out.edges = append(out.edges, &value.Edge{ID: e.ID, Type: e.Type, From: copies[e.From],
			To: copies[e.To], Properties: maps.Clone(e.Properties)})
	}
	return out
}

// number gives each vertex and edge an identity of its own.
func (g *Graph) number() (id [16]byte) {
	g.made++
	binary.BigEndian.PutUint64(id[8:], g.made)
	return id
}

func (g *Graph) addVertex(labels []string, properties map[string]any) *value.Vertex {
	v := &value.Vertex{ID: g.number(), Properties: properties}
	setLabels(v, labels)
	g.vertices = append(g.vertices, v)
	return v
}

func (g *Graph) addEdge(from *value.Vertex, kind string, to *value.Vertex,
	properties map[string]any) *value.Edge {
	e := &value.Edge{ID: g.number(), Type: kind, From: from, To: to, Properties: properties}
	g.edges = append(g.edges, e)
	return e
}

// remove takes out what is marked as deleted.
func (g *Graph) remove() {
	g.vertices = slices.DeleteFunc(g.vertices, func(v *value.Vertex) bool { return v.Deleted })
	g.edges = slices.DeleteFunc(g.edges, func(e *value.Edge) bool { return e.Deleted })
}

// setLabels adds labels and keeps them sorted and distinct.
func setLabels(v *value.Vertex, labels []string) {
	v.Labels = append(v.Labels, labels...)
	slices.Sort(v.Labels)
	v.Labels = slices.Compact(v.Labels)
}
