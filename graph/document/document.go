package document

import (
	"bytes"
	"cmp"
	"slices"
	"strings"

	"github.com/codegraphdb/codegraph/graph"
)

// Document is the searchable content of one file.
type Document struct {
	Repo    graph.RepoID
	Path    string
	Lang    string
	Symbols []Symbol  // sorted by id
	Source  string    // empty if it is not stored
	Vectors []Vectors // one entry per model

	lines []int // offset of each line of Source; built on first use
}

// Symbol is a definition that search can return.
type Symbol struct {
	ID            graph.VertexID
	Kind          graph.VertexKind
	Flags         graph.Flags
	Line, EndLine uint32
	Name          string
	Container     string // name of the enclosing type, if any
	Signature     string
	Doc           string
}

// Vectors holds one model's vector for every symbol of a document, in the order of the symbols.
type Vectors struct {
	Model string
	Dim   int
	Codes []int8
}

// Limits in bytes.
const (
	// MaxSource is the size above which a file's text is not stored.
	MaxSource = 8 << 20

	maxBody = 8 << 10 // of a definition, as far as search reads it
	maxDoc  = 1 << 10
)

// Kinds returns the kinds of vertices that documents list.
func Kinds() graph.KindSet {
	return graph.NewKindSet(graph.Class, graph.Struct, graph.Interface, graph.Enum, graph.TypeAlias,
		graph.Function, graph.Method, graph.Constructor, graph.Variable, graph.Constant,
		graph.Endpoint)
}

// New returns the document of a file, without vectors. The source may be nil.
func New(facts *graph.OwnerFacts, source []byte) *Document {
	d := &Document{Repo: facts.Repo, Path: facts.Path}
	if len(source) <= MaxSource {
		d.Source = string(source)
	}
	kinds := Kinds()
	for i := range facts.Vertices {
		v := &facts.Vertices[i]
		d.Lang = cmp.Or(d.Lang, v.Lang)
		if kinds.Has(v.Kind) && v.Name != "" && v.Path == facts.Path {
			d.Symbols = append(d.Symbols, Symbol{ID: v.ID, Kind: v.Kind, Flags: v.Flags,
				Line: v.Span.Line, EndLine: v.Span.EndLine, Name: v.Name, Container: container(v),
				Signature: v.Signature, Doc: Clip(v.Doc, maxDoc)})
		}
	}
	slices.SortStableFunc(d.Symbols, func(a, b Symbol) int {
		return cmp.Or(bytes.Compare(a.ID[:], b.ID[:]), cmp.Compare(a.Line, b.Line))
	})
	d.Symbols = slices.CompactFunc(d.Symbols, func(a, b Symbol) bool { return a.ID == b.ID })
	return d
}

func container(v *graph.Vertex) string {
	path := v.Symbol().Descriptors
	if n := len(path); n >= 2 && path[n-2].Kind == graph.TypeDesc {
		return path[n-2].Name
	}
	return ""
}

// Clip cuts text to at most limit bytes, at a character boundary.
func Clip(text string, limit int) string {
	if len(text) <= limit {
		return text
	}
	for limit > 0 && text[limit]&0xc0 == 0x80 {
		limit--
	}
	return text[:limit]
}

// Lines returns the source from line first to line last, counted from 1. It is not safe for
// concurrent use.
func (d *Document) Lines(first, last uint32) string {
	if d.lines == nil {
		d.lines = make([]int, 1, strings.Count(d.Source, "\n")+2)
		for line := range strings.Lines(d.Source) {
			d.lines = append(d.lines, d.lines[len(d.lines)-1]+len(line))
		}
	}
	count := uint32(len(d.lines) - 1)
	if first == 0 || first > count {
		return ""
	}
	return d.Source[d.lines[first-1]:d.lines[min(max(first, last), count)]]
}

// Excerpt is Lines for a caller that needs few ranges: it does not index every line.
func (d *Document) Excerpt(first, last uint32) string {
	if first == 0 {
		return ""
	}
	text := skipLines(d.Source, first-1)
	return text[:len(text)-len(skipLines(text, max(first, last)-first+1))]
}

func skipLines(text string, n uint32) string {
	const chunk = 1024 // counting is much faster than finding each line break
	for len(text) > chunk {
		breaks := uint32(strings.Count(text[:chunk], "\n"))
		if breaks >= n {
			break
		}
		text, n = text[chunk:], n-breaks
	}
	for ; n > 0 && text != ""; n-- {
		_, text, _ = strings.Cut(text, "\n")
	}
	return text
}

// Body returns the part of a symbol's definition that is indexed.
func (d *Document) Body(s *Symbol) string { return Clip(d.Lines(s.Line, s.EndLine), maxBody) }

// Codes returns the vectors of a model; false if the document has none of that dimension.
func (d *Document) Codes(model string, dim int) ([]int8, bool) {
	for _, v := range d.Vectors {
		if v.Model == model && v.Dim == dim && len(v.Codes) == dim*len(d.Symbols) {
			return v.Codes, true
		}
	}
	return nil, false
}
