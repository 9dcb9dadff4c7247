package read

import (
	"github.com/codegraphdb/codegraph/graph"
	"github.com/codegraphdb/codegraph/query/value"
)

// Symbol is a vertex in an answer.
type Symbol struct {
	graph.Vertex
	RepoName string
}

// QualifiedName returns package and enclosing types, joined for people.
func (s *Symbol) QualifiedName() string { return QualifiedName(&s.Vertex) }

// QualifiedName returns the qualified name of a vertex, from its key.
func QualifiedName(v *graph.Vertex) string {
	if name := v.Symbol().QualifiedName(); name != "" {
		return name
	}
	return v.Name
}

// Place is one place in the source.
type Place = graph.Place

// Edge is an edge in an answer.
type Edge struct {
	Type       graph.EdgeType
	Src, Dst   graph.VertexID
	Resolution graph.Resolution
	Provenance graph.Provenance
	Confidence uint8
	Count      uint32
	Sites      []Place
	ID         graph.EdgeID     // of an edge that a transaction made
	TypeName   string           // of a type that Cypher made up
	Properties graph.Properties // what transactions gave it
}

// Named returns the name of the edge's type.
func (e *Edge) Named() string {
	if e.TypeName != "" {
		return e.TypeName
	}
	return e.Type.String()
}

// Path is a path in an answer: one symbol more than edges.
type Path struct {
	Symbols []*Symbol
	Edges   []*Edge
}

// Value is a value in an answer: nil, bool, int64, float64, string, []Value, map[string]Value,
// *Symbol, *Edge, *Path, temporal.Instant or temporal.Duration.
type Value = any

// Batch is some rows of an answer, column by column: Batch[column][row].
type Batch [][]Value

// Len returns how many rows there are.
func (b Batch) Len() int {
	if len(b) == 0 {
		return 0
	}
	return len(b[0])
}

// Slice returns the rows from one position up to another.
func (b Batch) Slice(from, to int) Batch {
	out := make(Batch, len(b))
	for j, column := range b {
		out[j] = column[from:to]
	}
	return out
}

// Rows returns the values row by row.
func (b Batch) Rows() [][]Value {
	out := make([][]Value, b.Len())
	for i := range out {
		out[i] = make([]Value, len(b))
		for j, column := range b {
			out[i][j] = column[i]
		}
	}
	return out
}

// Symbol returns v as it stands in an answer. Its properties must have been fetched.
func (r *Reader) Symbol(v *Vertex) *Symbol {
	s := &Symbol{Vertex: graph.Vertex{ID: v.ID}}
	if v.Props != nil {
		s.Vertex = *v.Props
	}
	s.RepoName = r.snap.RepoName(s.Repo)
	if r.Shown != nil && s.RepoName != "" {
		r.Shown[s.RepoName] = true
	}
	return s
}

// MakeEdge returns an edge as it stands in an answer; its places need the source's properties.
func MakeEdge(from *graph.Vertex, h *graph.HalfEdge) *Edge {
	e := &Edge{Type: h.Type, Src: from.ID, Dst: h.Other, Resolution: h.Resolution,
		Provenance: h.Provenance, Confidence: h.Confidence, Count: h.Count, ID: h.ID,
		TypeName: h.TypeName, Properties: h.Properties}
	if !h.Out {
		e.Src, e.Dst = h.Other, from.ID
		return e
	}
	e.Sites = Places(from, h)
	return e
}

// Places returns where an edge from v occurs: in the file of v first.
func Places(v *graph.Vertex, h *graph.HalfEdge) []Place {
	if v == nil || h == nil || len(h.Sites)+len(h.Elsewhere) == 0 {
		return nil
	}
	out := make([]Place, 0, len(h.Sites)+len(h.Elsewhere))
	for _, s := range h.Sites {
		out = append(out, Place{Path: v.Path, Line: max(v.Span.Line, 1) + s.Line, Column: s.Column})
	}
	return append(out, h.Elsewhere...)
}

// Answer returns a value as it stands in an answer.
func Answer(v any) (Value, error) {
	switch v := v.(type) {
	case *value.Vertex:
		h, _ := VertexOf(v)
		_, err := h.Read(true)
		return h.r.Symbol(h), err
	case *value.Edge:
		return answerEdge(v)
	case *value.Path:
		p := &Path{}
		for _, u := range v.Vertices {
			h, _ := VertexOf(u)
			if _, err := h.Read(true); err != nil {
				return nil, err
			}
			p.Symbols = append(p.Symbols, h.r.Symbol(h))
		}
		for _, e := range v.Edges {
			a, err := answerEdge(e)
			if err != nil {
				return nil, err
			}
			p.Edges = append(p.Edges, a)
		}
		return p, nil
	case []any:
		out := make([]Value, len(v))
		for i, e := range v {
			a, err := Answer(e)
			if err != nil {
				return nil, err
			}
			out[i] = a
		}
		return out, nil
	case map[string]any:
		out := make(map[string]Value, len(v))
		for k, e := range v {
			a, err := Answer(e)
			if err != nil {
				return nil, err
			}
			out[k] = a
		}
		return out, nil
	}
	return v, nil
}

func answerEdge(v *value.Edge) (*Edge, error) {
	e, _ := EdgeOf(v)
	src, err := e.Src.Read(false)
	if err != nil {
		return nil, err
	}
	out := &Edge{Type: e.kind, Src: e.Src.ID, Dst: e.Dst.ID, Resolution: e.resolution,
		Provenance: e.provenance, Confidence: e.confidence, Count: e.count, Sites: Places(src, e.half),
		ID: e.ID}
	out.Properties, _ = e.Given()
	if e.Type != e.kind.String() {
		out.TypeName = e.Type
	}
	return out, nil
}
