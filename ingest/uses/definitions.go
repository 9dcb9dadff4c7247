package uses

import (
	"slices"
	"strings"

	"github.com/codegraphdb/codegraph/graph"
	"github.com/codegraphdb/codegraph/graph/usage"
)

// definitions records what is registered or called because of how it is defined.
func (s *source) definitions() {
	parents, overrides := map[graph.VertexID]graph.VertexID{}, map[graph.VertexID]bool{}
	for i := range s.edges {
		e := &s.edges[i]
		switch e.Type {
		case graph.Contains:
			if v := s.vertices[e.Dst]; v != nil && s.registries[v.Name] {
				parents[e.Dst] = e.Src
			}
			s.interfaceMember(s.vertices[e.Src], s.vertices[e.Dst])
		case graph.Overrides:
			overrides[e.Src] = true
		}
		if v := s.vertices[e.Src]; v != nil && e.DstForeign {
			s.foreignEdge(v, e)
		}
	}
	for i := range s.facts.Vertices {
		v := &s.facts.Vertices[i]
		at := s.offset(v.Span.Line, v.Span.Column)
		if at < 0 || !graph.SymbolKinds.Has(v.Kind) {
			continue
		}
		if s.isHook(v) {
			s.symbol(usage.Hook, v.ID, at)
		}
		if parent, ok := parents[v.ID]; ok {
			s.symbol(usage.Registry, parent, at)
		}
		if s.quotedTypes && v.Kind == graph.Class && strings.Contains(v.Signature, "metaclass") &&
			!strings.Contains(v.Signature, "ABCMeta") {
			s.symbol(usage.Registry, v.ID, at)
		}
		s.head(v, s.from(at), overrides[v.ID])
	}
}

// interfaceMember lists an interface that other types satisfy without saying so under the name of
// each member that can be called.
func (s *source) interfaceMember(of, m *graph.Vertex) {
	if !s.structural || of == nil || m == nil ||
		of.Kind != graph.Interface && of.Kind != graph.TypeAlias ||
		m.Kind != graph.Method && !strings.Contains(m.Signature, "=>") {
		return
	}
	e := s.edgeTo(usage.Origin{Path: of.ID.String(), Way: usage.Declares, Families: s.families})
	e.Src = usage.OfInterfaceMember(s.facts.Repo, m.Name)
	s.facts.Edges = append(s.facts.Edges, e)
}

func (s *source) foreignEdge(v *graph.Vertex, e *graph.Edge) {
	at := s.offset(v.Span.Line, v.Span.Column)
	switch {
	case at < 0:
	case e.Type == graph.Overrides:
		s.symbol(usage.Hook, v.ID, at)
	case e.Type == graph.Extends || e.Type == graph.Embeds ||
		e.Type == graph.Implements && s.strings != exportedString: // Go's are inferred, with overrides
		if base, err := graph.ParseSymbol(e.DstKey); err == nil && !plainBases[base.Name()] {
			s.symbol(usage.ForeignBase, v.ID, at)
		}
	case v.Kind == graph.Method && (e.Type == graph.Calls || e.Type == graph.UnresolvedCall):
		s.eachSite(e, func(site int) { // it extends a method of an outside base
			i := s.from(site)
			if s.at(i) == "super" || s.at(i) == v.Name && s.selects(i-1) &&
				(s.is(i-2, "super", "parent", "base") || s.at(i-2) == ")" && s.at(i-4) == "super") {
				s.symbol(usage.Hook, v.ID, at)
			}
		})
	}
}

func (s *source) isHook(v *graph.Vertex) bool {
	if v.Kind != graph.Method && (v.Kind != graph.Function || s.strings == exportedString ||
		s.hooks[v.Name]) {
		return false
	}
	private := s.quotedTypes && !strings.HasSuffix(v.Name, "__")
	return s.hooks[v.Name] || !private && slices.ContainsFunc(s.hookPrefixes, func(p string) bool {
		return strings.HasPrefix(v.Name, p)
	})
}

// head reads the decorators and modifiers of a definition that starts at token first. Depending on
// the language, its span includes them or follows them.
func (s *source) head(v *graph.Vertex, first int, overrides bool) {
	const longest = 64 // decorators and modifiers
	for n := 0; n < longest; n++ {
		before := s.decoratorBefore(first)
		if before < 0 {
			break
		}
		first = before
	}
	for i, n := first, 0; n < longest && i < len(s.tokens); n++ {
		name, next := s.decoratorAt(i)
		switch text := s.at(name); {
		case next == i && s.kind(i) == tokenWord && s.at(i) == v.Name:
			s.parameters(v, i+1)
			return
		case next == i && s.is(i, "{", ";", "=", ":"):
			return
		case next == i:
			if s.hookWords[s.at(i)] || s.at(i) == "__attribute__" && s.hookWords[s.at(i+3)] ||
				s.at(i) == "override" && !overrides && v.Kind == graph.Method {
				s.symbol(usage.Hook, v.ID, s.start(i))
			}
			next = s.after(i)
		case strings.EqualFold(text, "override") && !overrides:
			s.symbol(usage.Hook, v.ID, s.start(i))
		case text == "fixture" && !s.hasKeyword(name+1, "autouse", "name"):
			s.symbol(usage.Fixture, v.ID, s.start(i))
		case !inertDecorators[text] || s.at(name+1) == "(" && s.at(s.after(name+1)) == "," &&
			s.attributes != "@":
			s.decorated(v, i, name)
		}
		i = next
	}
}

// hasKeyword reports whether the arguments that open at a token have one of some keywords.
func (s *source) hasKeyword(open int, keywords ...string) bool {
	for i := open + 1; s.at(open) == "(" && i < s.after(open); i = s.after(i) {
		if s.is(i, keywords...) && s.at(i+1) == "=" {
			return true
		}
	}
	return false
}

// decoratorAt returns the last name of the decorator that starts at token i, and the token after
// the decorator; that is i if there is none.
func (s *source) decoratorAt(i int) (name, next int) {
	switch {
	case s.attributes == "@" && s.at(i) == "@":
		name = i + 1
	case s.attributes == "#[" && s.at(i) == "#" && s.at(i+1) == "[":
		name, next = i+2, s.after(i+1)
	case s.attributes == "[" && s.at(i) == "[" && s.kind(i+1) == tokenWord:
		name, next = i+1, s.after(i)
	default:
		return -1, i
	}
	for n := 0; n < 16 && (s.selects(name+1) || s.at(name+1) == `\`); n++ {
		name += 2
	}
	if next == 0 {
		if next = name + 1; s.at(next) == "(" {
			next = s.after(next)
		}
	}
	return name, min(next, len(s.tokens))
}

// decoratorBefore returns the start of the decorator that ends before token i, or -1.
func (s *source) decoratorBefore(i int) int {
	if s.decorators == nil {
		s.decorators = map[int]int{}
		for j := 0; s.attributes != "" && j < len(s.tokens); j++ {
			if s.src[s.tokens[j].start] != s.attributes[0] || s.attributes == "[" && !s.startsLine(j) ||
				s.quotedTypes && !s.startsLine(j) {
				continue
			}
			if _, next := s.decoratorAt(j); next > j {
				s.decorators[next] = j
			}
		}
	}
	if start, ok := s.decorators[i]; ok {
		return start
	}
	return -1
}

// parameters records the parameters of a Python test or fixture, which pytest fills by name.
func (s *source) parameters(v *graph.Vertex, open int) {
	if !s.quotedTypes || s.at(open) != "(" || !v.Kind.Callable() ||
		!v.Has(graph.FlagTest) && !strings.Contains(s.facts.Path, "conftest") {
		return
	}
	for i := open + 1; i < s.after(open)-1; i = s.after(i) {
		if s.is(i-1, "(", ",") && s.kind(i) == tokenWord && !selves[s.at(i)] {
			s.name(usage.Parameter, s.at(i), s.start(i))
		}
	}
}
