package statistics

import (
	"github.com/codegraphdb/codegraph/graph"
	"github.com/codegraphdb/codegraph/graph/wire"
)

const (
	kinds = 64 // that a graph.KindSet has room for
	types = 64 // that a graph.EdgeSet has
)

// Graph says about how many vertices and edges a graph has. Once planning goes by it, it is never
// changed.
type Graph struct {
	vertices [kinds]int64
	// ends are halves of edges: how many of a type begin and end at vertices of a kind.
	ends [kinds][types][2]int64
}

// AddVertices counts n vertices of a kind.
func (s *Graph) AddVertices(k graph.VertexKind, n int64) { s.vertices[k] += n }

// AddEnds counts n edges of a type that begin at vertices of a kind or, without out, end there.
func (s *Graph) AddEnds(k graph.VertexKind, t graph.EdgeType, out bool, n int64) {
	s.ends[k][t][side(out)] += n
}

func side(out bool) int {
	if out {
		return 1
	}
	return 0
}

// Scale multiplies all counts by a/b: what a part of a graph says of the whole.
func (s *Graph) Scale(a, b int64) {
	for k := range s.vertices {
		s.vertices[k] = scaled(s.vertices[k], a, b)
		for t := range s.ends[k] {
			for i, n := range s.ends[k][t] {
				s.ends[k][t][i] = scaled(n, a, b)
			}
		}
	}
}

// scaled keeps the quotient and the rest apart, so that large counts do not run over.
func scaled(n, a, b int64) int64 { return n/b*a + n%b*a/b }

// Vertices returns how many vertices are of some kinds; the zero set stands for all.
func (s *Graph) Vertices(of graph.KindSet) int64 {
	var n int64
	for k := range s.vertices {
		if of.Allows(graph.VertexKind(k)) {
			n += s.vertices[k]
		}
	}
	return n
}

// Edges returns how many edges of some types begin (out) or end (in) at vertices of some kinds.
// Zero sets stand for all.
func (s *Graph) Edges(of graph.KindSet, by graph.EdgeSet, out, in bool) int64 {
	var n int64
	for k := range s.ends {
		if !of.Allows(graph.VertexKind(k)) {
			continue
		}
		for t := range s.ends[k] {
			if !by.Allows(graph.EdgeType(t)) {
				continue
			}
			if out {
				n += s.ends[k][t][side(true)]
			}
			if in {
				n += s.ends[k][t][side(false)]
			}
		}
	}
	return n
}

// few is a difference between two counts that changes no plan worth mentioning.
const few = 1000

// Near tells whether plans need not be made anew because of u: no count differs by much.
func (s *Graph) Near(u *Graph) bool {
	for k := range s.vertices {
		if !similar(s.vertices[k], u.vertices[k]) {
			return false
		}
		for t := range s.ends[k] {
			for i := range s.ends[k][t] {
				if !similar(s.ends[k][t][i], u.ends[k][t][i]) {
					return false
				}
			}
		}
	}
	return true
}

func similar(a, b int64) bool {
	return max(a, b)-min(a, b) <= few || 4*max(a, b) <= 5*min(a, b)
}

// counts yields all counts in a fixed order.
func (s *Graph) counts(yield func(*int64) bool) {
	for k := range s.vertices {
		if !yield(&s.vertices[k]) {
			return
		}
		for t := range s.ends[k] {
			if !yield(&s.ends[k][t][0]) || !yield(&s.ends[k][t][1]) {
				return
			}
		}
	}
}

// Encode returns the counts as varints, (zeros before it, count)* and the zeros at the end; nothing
// for nil.
func (s *Graph) Encode() []byte {
	if s == nil {
		return nil
	}
	var e wire.Encoder
	zeros := uint64(0)
	for n := range s.counts {
		if *n == 0 {
			zeros++
			continue
		}
		e.Uint(zeros)
		e.Uint(uint64(*n))
		zeros = 0
	}
	e.Uint(zeros)
	return e.B
}

// Decode reads what Encode gave; nil if it is anything else.
func Decode(b []byte) *Graph {
	s, d := &Graph{}, wire.Decoder{B: b}
	zeros := d.Uint()
	for n := range s.counts {
		if zeros > 0 {
			zeros--
		} else if *n, zeros = int64(d.Uint()), d.Uint(); d.Bad || *n < 0 {
			return nil
		}
	}
	return s
}
