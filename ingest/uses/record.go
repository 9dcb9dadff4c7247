package uses

import (
	"slices"
	"strings"

	"github.com/codegraphdb/codegraph/graph"
	"github.com/codegraphdb/codegraph/graph/usage"
	"github.com/codegraphdb/codegraph/ingest/lang"
)

// recorder collects the entries of one file.
type recorder struct {
	facts    *graph.OwnerFacts
	src      string
	lines    []int             // offsets of the starts of lines
	families graph.LanguageSet // that the entries being added can reach
	entries  map[entry]int     // position in facts.Edges
	origins  map[usage.Origin]*lang.Symbol
}

// entry has either a name or a symbol.
type entry struct {
	way      usage.Way
	families graph.LanguageSet
	name     string
	symbol   graph.VertexID
}

// Reads reports whether a file that no analyzer reads is a template or configuration.
func Reads(file string, size int64) bool {
	return templateFamilies(file) != 0 || isConfig(file) && size <= maxConfigBytes
}

// IsTemplate reports whether the record covers the code that is embedded in a file.
func IsTemplate(file string) bool { return templateFamilies(file) != 0 }

// Record replaces the record in a file's facts. The language is empty if no analyzer read the file.
func Record(facts *graph.OwnerFacts, language string, text []byte, notes lang.Notes) {
	facts.Edges = slices.DeleteFunc(facts.Edges, func(e graph.Edge) bool {
		return usage.IsKey(e.DstKey)
	})
	r := &recorder{facts: facts, src: string(text), lines: []int{0}, entries: map[entry]int{},
		origins: map[usage.Origin]*lang.Symbol{}}
	for at := 0; ; {
		n := strings.IndexByte(r.src[at:], '\n')
		if n < 0 {
			break
		}
		at += n + 1
		r.lines = append(r.lines, at)
	}
	if d := dialects[language]; d != nil {
		r.families = graph.FamilyOf(language)
		code := r.src
		if lang.IsComponent(facts.Path) {
			script, _ := lang.ComponentScript(text)
			code = string(script)
		}
		newSource(r, d, code).record(notes)
	}
	if r.families = templateFamilies(facts.Path); r.families != 0 {
		r.template(0, len(r.src), markupOf(facts.Path))
	} else if language == "" {
		r.families = graph.AllFamilies
		r.config()
	}
}

func (r *recorder) name(way usage.Way, name string, at int) {
	if name != "" && len(name) <= usage.MaxName {
		r.add(entry{way: way, name: name}, at)
	}
}

func (r *recorder) symbol(way usage.Way, id graph.VertexID, at int) {
	r.add(entry{way: way, symbol: id}, at)
}

func (r *recorder) add(x entry, at int) {
	x.families = r.families
	i, ok := r.entries[x]
	if !ok {
		i = len(r.facts.Edges)
		r.entries[x] = i
		r.facts.Edges = append(r.facts.Edges, r.edge(x))
	}
	line := r.lineOf(at)
	e, site := &r.facts.Edges[i], graph.Site{Line: uint32(line), Column: uint32(at-r.lines[line]) + 1}
	if slices.Contains(e.Sites, site) {
		return
	}
	if e.Count++; len(e.Sites) < graph.MaxSites {
		e.Sites = append(e.Sites, site)
	}
}

func (r *recorder) edge(x entry) graph.Edge {
	e := r.edgeTo(usage.Origin{Path: r.facts.Path, Way: x.way, Families: x.families})
	if x.name != "" {
		e.Src = usage.OfName(r.facts.Repo, x.name)
	} else {
		e.Src = usage.OfSymbol(r.facts.Repo, x.symbol)
	}
	return e
}

func (r *recorder) edgeTo(origin usage.Origin) graph.Edge {
	to := r.origins[origin]
	if to == nil {
		to = lang.NewSymbol(origin.Key(r.facts.Repo))
		r.origins[origin] = to
	}
	return graph.Edge{Type: usage.EdgeType, Dst: to.ID, DstKey: to.Key, DstForeign: true,
		Resolution: graph.Dynamic, Provenance: graph.FromSyntax}
}

// lineOf returns the line of an offset, from 0.
func (r *recorder) lineOf(at int) int {
	line, exact := slices.BinarySearch(r.lines, at)
	if !exact {
		line--
	}
	return line
}

// offset returns where a line and a column are in the text, both from 1; -1 if outside of it.
func (r *recorder) offset(line, column uint32) int {
	if line == 0 || int(line) > len(r.lines) || column == 0 {
		return -1
	}
	return r.lines[line-1] + int(column) - 1
}

// source is the tokens of a file with what its facts say about them.
type source struct {
	*recorder
	*dialect
	registrations
	tokens   []token
	edges    []graph.Edge // of the resolver
	vertices map[graph.VertexID]*graph.Vertex
	resolved map[int]bool // offsets of calls into the repository, and of quoted types
	computed []int        // tokens that index a value by a computed name

	owners     []*graph.Vertex // by line; see ownerAt
	decorators map[int]int     // see decoratorBefore
}

func newSource(r *recorder, d *dialect, code string) *source {
	s := &source{recorder: r, dialect: d, edges: slices.Clip(r.facts.Edges),
		vertices: make(map[graph.VertexID]*graph.Vertex, len(r.facts.Vertices)),
		resolved: map[int]bool{}}
	if len(d.onlyWith) == 0 || slices.ContainsFunc(d.onlyWith, func(word string) bool {
		return strings.Contains(code, word)
	}) {
		s.tokens = lex(code, d)
	}
	for i := range r.facts.Vertices {
		if v := &r.facts.Vertices[i]; s.vertices[v.ID] == nil {
			s.vertices[v.ID] = v
		}
	}
	return s
}

func (s *source) record(notes lang.Notes) {
	s.readRegistrations()
	s.definitions()
	s.lifecycles()
	for i := range s.edges {
		if e := &s.edges[i]; !e.DstForeign && (e.Type == graph.Calls ||
			s.quotedTypes && e.Type == graph.UsesType) {
			s.eachSite(e, func(at int) { s.resolved[at] = true })
		}
	}
	s.callableValues()
	if len(s.tokens) == 0 {
		return
	}
	for i, t := range s.tokens {
		switch t.kind {
		case tokenString:
			s.text(i)
		case tokenSymbol:
			s.rubySymbol(i)
		default:
			s.reflection(i)
		}
	}
	s.values(notes)
}

func (s *source) eachSite(e *graph.Edge, visit func(at int)) {
	from := s.vertices[e.Src]
	for i := 0; from != nil && i < len(e.Sites); i++ {
		if at := s.offset(max(from.Span.Line, 1)+e.Sites[i].Line, e.Sites[i].Column); at >= 0 {
			visit(at)
		}
	}
}

// at returns the text of a token; empty outside of the file.
func (s *source) at(i int) string {
	if i < 0 || i >= len(s.tokens) {
		return ""
	}
	return s.src[s.tokens[i].start:s.tokens[i].end]
}

func (s *source) is(i int, texts ...string) bool { return slices.Contains(texts, s.at(i)) }

func (s *source) kind(i int) tokenKind {
	if i < 0 || i >= len(s.tokens) {
		return 0
	}
	return s.tokens[i].kind
}

func (s *source) start(i int) int { return int(s.tokens[i].start) }

// from returns the first token that does not start before an offset.
func (s *source) from(at int) int {
	i, _ := slices.BinarySearchFunc(s.tokens, at, func(t token, at int) int {
		return int(t.start) - at
	})
	return i
}

// open returns the bracket around a token, or -1.
func (s *source) open(i int) int {
	if i < 0 || i >= len(s.tokens) {
		return -1
	}
	return int(s.tokens[i].open)
}

// after returns the token that follows i, and follows its closing bracket if it opens one.
func (s *source) after(i int) int {
	if i < len(s.tokens) && s.tokens[i].close > 0 {
		return int(s.tokens[i].close) + 1
	}
	return i + 1
}

func (s *source) startsLine(i int) bool {
	return i <= 0 || i >= len(s.tokens) || s.tokens[i].first
}

// callee returns the token that names the function of which i is within an argument, or -1.
func (s *source) callee(i int) int {
	if open := s.open(i); s.at(open) == "(" && s.kind(open-1) == tokenWord {
		return open - 1
	}
	return -1
}

func (s *source) selects(i int) bool { return s.is(i, ".", "::", "->") }
