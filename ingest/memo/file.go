package memo

import (
	"slices"

	"github.com/codegraphdb/codegraph/graph"
	"github.com/codegraphdb/codegraph/graph/usage"
	"github.com/codegraphdb/codegraph/ingest/lang"
)

// File is what is remembered of a file or directory.
type File struct {
	Path    string
	Family  string      // files of one family see each other
	Stamp   [16]byte    // of all in the file itself that its facts depend on
	Home    graph.Slot  // of its facts
	Words   []lang.Word // that it mentions, sorted
	Outline lang.Outline
	Linked  lang.Linked
	Tally   Tally
}

// Tally is what a file's facts counted.
type Tally struct {
	Status     graph.FileStatus
	Reason     string
	Lang       string
	Generated  bool
	Lines      uint32
	Unresolved uint32
	Edges      []TypeCount
	Vertices   []Seen
}

// TypeCount is how many edges of a type there are.
type TypeCount struct {
	Type  graph.EdgeType
	Count int
}

// Seen is a vertex, as one file describes it.
type Seen struct {
	ID   graph.VertexID
	Kind graph.VertexKind
}

// TallyOf counts facts.
func TallyOf(f *graph.OwnerFacts, generated bool) Tally {
	t := Tally{Status: f.Status, Generated: generated, Lines: f.Lines, Unresolved: f.Unresolved}
	if len(f.Vertices) > 0 {
		t.Reason, t.Lang = f.Vertices[0].Reason, f.Vertices[0].Lang
	}
	t.Vertices = make([]Seen, len(f.Vertices))
	for i := range f.Vertices {
		t.Vertices[i] = Seen{f.Vertices[i].ID, f.Vertices[i].Kind}
	}
	var counts [256]int
	for i := range f.Edges {
		if !usage.IsKey(f.Edges[i].DstKey) {
			counts[f.Edges[i].Type]++
		}
	}
	for typ, n := range counts {
		if n > 0 {
			t.Edges = append(t.Edges, TypeCount{graph.EdgeType(typ), n})
		}
	}
	return t
}

// Mentions tells whether a word occurs in the file.
func (f *File) Mentions(w lang.Word) bool {
	_, ok := slices.BinarySearch(f.Words, w)
	return ok
}

// parts calls fn for everything that others may ask of the file.
func (f *File) parts(fn func(*lang.Part)) {
	for i := range f.Outline.Parts {
		fn(&f.Outline.Parts[i])
	}
	for i := range f.Linked.Parts {
		fn(&f.Linked.Parts[i])
	}
}

// sees tells whether the file can mean a part of another one by a name that it mentions.
func (f *File) sees(r reach) bool {
	if f.Family != r.family {
		return false
	}
	return f.Outline.Scope == r.scope || !r.narrow && (r.via == lang.AnyWord || f.Mentions(r.via))
}

// reach says who can reach a part by its name.
type reach struct {
	family     string
	scope, via lang.Word
	narrow     bool
}

func reachOf(f *File, p *lang.Part) reach {
	return reach{f.Family, f.Outline.Scope, p.Via, p.Narrow}
}
