package tested

import (
	"path"
	"slices"
	"strings"

	"github.com/codegraphdb/codegraph/graph"
	"github.com/codegraphdb/codegraph/graph/camel"
	"github.com/codegraphdb/codegraph/ingest/lang"
)

// The evidence of the edges: both a use and a name speak for them.
var (
	byName = lang.Evidence{Resolution: graph.Heuristic, Provenance: graph.FromHeuristic,
		Confidence: 90}
	byPlace = lang.Evidence{Resolution: graph.Heuristic, Provenance: graph.FromHeuristic,
		Confidence: 70}
)

// marks are the words by which names say that something is a test.
var marks = []string{"test", "tests", "spec", "specs", "benchmark", "bench", "fuzz", "example"}

// marked are the languages that mark tests otherwise, so that their names need not.
var marked = []string{"rust", "java", "kotlin", "csharp", "scala", "swift", "php"}

// Link adds the TESTS edges of a file to its facts.
func Link(f *lang.File, out *lang.Facts) {
	x := linker{file: subject(fileName(f.Path)), tests: map[graph.VertexID]*graph.Vertex{},
		uses: map[graph.VertexID][]target{}}
	for i := range out.Owner.Vertices {
		if v := &out.Owner.Vertices[i]; v.Has(graph.FlagTest) {
			x.tests[v.ID] = v
		}
	}
	if len(x.tests) == 0 && x.file == nil {
		return
	}
	called := x.gather(out)
	for i := range out.Owner.Vertices {
		v := &out.Owner.Vertices[i]
		of := subject(v.Name)
		switch {
		case len(x.uses[v.ID]) == 0:
			continue
		case v.Kind == graph.File:
			of = x.file
		case !v.Kind.Callable() || of == nil && (called[v.ID] || helps(f.Language, v.Name)):
			continue
		case of == nil:
			of = camel.Words(v.Name)
		}
		ev := byName
		found := named(of, x.uses[v.ID])
		switch {
		case len(found) == 0:
			found, ev = x.placed(v), byPlace
		case slices.ContainsFunc(found, func(t target) bool { return t.written() != found[0].written() }):
			continue // TE2
		}
		for _, t := range found {
			out.EdgeAt(lang.Scope{Sym: &lang.Symbol{Key: v.Key, ID: v.ID}}, graph.Tests, t.sym, ev,
				graph.Site{})
		}
	}
}

// Concerns tells whether a file's name says that it is about tests. Of another one, where no vertex
// is a test, Link says nothing.
func Concerns(f *lang.File) bool { return subject(fileName(f.Path)) != nil }

// helps tells whether a function among tests is none, although nothing there calls it.
func helps(language, name string) bool {
	switch strings.ToLower(name) {
	case "setup", "teardown", "before", "after", "beforeeach", "aftereach", "beforeall", "afterall",
		"main", "init":
		return true
	}
	return !slices.Contains(marked, language)
}

// linker is one file.
type linker struct {
	file  []string // what the file's name says that it tests
	tests map[graph.VertexID]*graph.Vertex
	uses  map[graph.VertexID][]target // by what uses them
}

// target is something that is used.
type target struct {
	sym  *lang.Symbol
	name []string // its words
	typ  []string // those of the type around it
	room []string // those of the module or namespace around it
}

// gather notes what tests use, and returns what is called in the file.
func (x *linker) gather(out *lang.Facts) map[graph.VertexID]bool {
	called, known := map[graph.VertexID]bool{}, map[graph.VertexID]target{}
	for i := range out.Owner.Edges {
		e := &out.Owner.Edges[i]
		if e.Type != graph.Calls && e.Type != graph.Instantiates {
			continue
		}
		called[e.Dst] = true
		from := x.tests[e.Src] != nil || x.file != nil && e.Src == out.Self.ID
		if e.DstForeign || x.tests[e.Dst] != nil || !from {
			continue
		}
		t, seen := known[e.Dst]
		if !seen {
			t = targetOf(e)
			known[e.Dst] = t
		}
		if !slices.ContainsFunc(x.uses[e.Src], func(u target) bool { return u.sym.ID == e.Dst }) {
			x.uses[e.Src] = append(x.uses[e.Src], t)
		}
	}
	return called
}

func targetOf(e *graph.Edge) target {
	t := target{sym: &lang.Symbol{Key: e.DstKey, ID: e.Dst}}
	s, err := graph.ParseSymbol(e.DstKey)
	if err != nil {
		return t
	}
	last := len(s.Descriptors) - 1
	t.name = camel.Words(s.Descriptors[last].Name)
	for _, d := range s.Descriptors[:last] {
		if d.Kind == graph.TypeDesc {
			t.typ = camel.Words(d.Name)
		} else {
			t.room = camel.Words(fileName(d.Name))
		}
	}
	return t
}

// fileName returns the name of a file or module without directories, packages around it and
// endings: a/b/c.test.ts -> c.test, a.b.c -> c.
func fileName(name string) string {
	name = path.Base(name)
	ext := path.Ext(name)
	if len(ext) > len(".java") || ext == name {
		return strings.TrimPrefix(ext, ".")
	}
	return strings.TrimSuffix(name, ext)
}

// subject returns the words of a test's name without those that say that it is one, nil if none
// does.
func subject(name string) []string {
	words := camel.Words(name)
	rest := slices.DeleteFunc(slices.Clone(words), func(w string) bool {
		return slices.Contains(marks, w)
	})
	if len(rest) == len(words) {
		return nil
	}
	return rest
}

// named returns what a test's name goes on with: the longest name, with or without its type's.
func named(subject []string, uses []target) []target {
	var best []target
	longest := 0
	for _, t := range uses {
		n := fits(subject, t)
		switch {
		case n == 0 || n < longest:
		case n > longest:
			best, longest = []target{t}, n
		default:
			best = append(best, t)
		}
	}
	return best
}

// written returns a target's key without what tells it from overloads.
func (t target) written() string {
	if i := strings.LastIndexByte(t.sym.Key, '('); i >= 0 {
		return t.sym.Key[:i]
	}
	return t.sym.Key
}

// fits returns with how many words of a subject a target's name begins it, 0 if it does not.
func fits(subject []string, t target) int {
	if full := slices.Concat(t.typ, t.name); begins(subject, full) {
		return len(full)
	}
	if begins(subject, t.name) {
		return len(t.name)
	}
	return 0
}

func begins(words, with []string) bool {
	return len(with) > 0 && len(words) >= len(with) && slices.Equal(words[:len(with)], with)
}

// placed returns what a test uses of the type or module that what is around it is named after.
func (x *linker) placed(v *graph.Vertex) (out []target) {
	of, class := x.around(v)
	if len(of) == 0 {
		return nil
	}
	for _, t := range x.uses[v.ID] {
		if slices.Equal(t.name, of) || slices.Equal(t.typ, of) || !class && slices.Equal(t.room, of) {
			out = append(out, t)
		}
	}
	return out
}

// around returns what the class or module around a test is named after, or its file.
func (x *linker) around(v *graph.Vertex) (of []string, class bool) {
	s, err := graph.ParseSymbol(v.Key)
	if err != nil || v.Kind == graph.File {
		return x.file, false
	}
	for i := len(s.Descriptors) - 2; i >= 0; i-- {
		d := s.Descriptors[i]
		rest := subject(fileName(d.Name))
		switch {
		case len(rest) > 0:
			return rest, d.Kind == graph.TypeDesc
		case rest != nil && i > 0: // only tests: those of what holds it
			return camel.Words(fileName(s.Descriptors[i-1].Name)), false
		}
	}
	return x.file, false
}
