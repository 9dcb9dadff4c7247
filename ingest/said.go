package ingest

import (
	"slices"

	"github.com/codegraphdb/codegraph/graph"
)

// said keeps what was said of the files that were saved last. If the next save changes the body of
// one function, only that is resolved: a file has thousands of them at worst.
type said struct {
	files  []saidOf // the last one last
	size   int      // bytes of their texts
	joined int      // how often one function was enough
}

type saidOf struct {
	index int
	src   []byte
	facts *graph.OwnerFacts
}

// saidTexts bounds the texts of which facts are kept; these take a few times as much.
const saidTexts = 16 << 20

func (s *said) place(i int) int {
	return slices.IndexFunc(s.files, func(f saidOf) bool { return f.index == i })
}

// before returns the text of which something is kept, nil if there is none.
func (s *said) before(i int) []byte {
	if at := s.place(i); at >= 0 {
		return s.files[at].src
	}
	return nil
}

func (s *said) forget(i int) {
	if at := s.place(i); at >= 0 {
		s.size -= len(s.files[at].src)
		s.files = slices.Delete(s.files, at, at+1)
	}
}

func (s *said) keep(i int, src []byte, facts *graph.OwnerFacts) {
	s.forget(i)
	s.files = append(s.files, saidOf{i, src, facts})
	for s.size += len(src); s.size > saidTexts; {
		small := slices.IndexFunc(s.files, func(f saidOf) bool { return len(f.src) < large })
		s.forget(s.files[max(small, 0)].index) // small ones are resolved fast enough
	}
}

// join returns what is said of a whole file, from what one function says now and the others said
// before. It returns nil if other things stand in the function's lines.
func (s *said) join(i int, part *graph.OwnerFacts) *graph.OwnerFacts {
	const alone = 3 // the file, the package and the function
	old := s.files[s.place(i)].facts
	if len(part.Vertices) != alone {
		return nil
	}
	file, now := &part.Vertices[0], &part.Vertices[alone-1]
	at := slices.IndexFunc(old.Vertices, func(v graph.Vertex) bool { return v.ID == now.ID })
	if at < 0 {
		return nil
	}
	m := movedLines{old.Vertices[at].Span, now.Span.EndLine - old.Vertices[at].Span.EndLine}
	out := *part
	out.Unresolved += old.Unresolved
	out.Vertices = slices.Clone(old.Vertices)
	out.Vertices[0], out.Vertices[at] = *file, *now
	for j := range out.Vertices {
		v := &out.Vertices[j]
		if j == 0 || j == at {
			continue
		}
		if v.ID == now.ID || v.Has(graph.FlagTest) || !m.line(&v.Span.Line) || !m.line(&v.Span.EndLine) {
			return nil
		}
	}
	out.Edges = make([]graph.Edge, 0, len(old.Edges)+len(part.Edges))
	for _, e := range old.Edges {
		if e.Src == now.ID {
			if e.Type == graph.UnresolvedCall {
				out.Unresolved -= e.Count
			}
			continue
		}
		if e.Src == file.ID && !m.sites(&e) {
			return nil
		}
		out.Edges = append(out.Edges, e)
	}
	for _, e := range part.Edges {
		if e.Src == now.ID {
			out.Edges = append(out.Edges, e)
		}
	}
	s.joined++
	return &out
}

// movedLines moves what stands below a span that has other lines than before; one less is the
// largest number.
type movedLines struct {
	from graph.Span
	by   uint32
}

// line moves a line; false if it is one of the span's.
func (m movedLines) line(l *uint32) bool {
	if *l > m.from.EndLine {
		*l += m.by
		return true
	}
	return *l < m.from.Line
}

// sites moves the sites of an edge from the file.
func (m movedLines) sites(e *graph.Edge) bool {
	e.Sites = slices.Clone(e.Sites)
	for i := range e.Sites {
		l := e.Sites[i].Line + 1 // they count from 0 at the first line
		if !m.line(&l) {
			return false
		}
		e.Sites[i].Line = l - 1
	}
	return true
}
