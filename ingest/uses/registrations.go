package uses

import (
	"path"
	"strings"

	"github.com/codegraphdb/codegraph/graph"
	"github.com/codegraphdb/codegraph/graph/usage"
)

// registrations is what a file says about the frameworks that it uses.
type registrations struct {
	imports   map[string]string          // modules by imported name
	wildcards []string                   // Java packages
	own       map[int]bool               // offsets of the names that lead into the repository
	routes    map[route]bool             // see isRouted
	managed   map[graph.VertexID]hookSet // the lifecycle methods of each class
	takers    map[int]bool               // offsets of the calls of callbackTakers
	// foreignTemplates is set if a string of the file is a template, but not of a known component.
	foreignTemplates bool
}

type hookSet = map[string]bool

// route is a handler, and the bracket around the arguments that register it.
type route struct {
	handler graph.VertexID
	open    int
}

func (s *source) readRegistrations() {
	s.routes, s.managed, s.own = map[route]bool{}, map[graph.VertexID]hookSet{}, map[int]bool{}
	s.takers = map[int]bool{}
	if len(frameworks[s.families]) > 0 {
		s.readImports()
	}
	for i := 0; s.dialect == script && len(s.imports) > 0 && i < len(s.tokens); i++ {
		if s.kind(i) == tokenString && s.isTemplate(i) {
			decorator := s.callee(s.open(i))
			s.foreignTemplates = s.foreignTemplates || s.at(i-2) != "template" || decorator < 0 ||
				s.frameworkOf(decorator).component != s.at(decorator)
		}
	}
	for i := range s.edges {
		e := &s.edges[i]
		if v := s.vertices[e.Dst]; e.Type == graph.Handles && v != nil {
			if open := s.open(s.from(s.offset(v.Span.Line, v.Span.Column))); s.at(open) == "(" {
				s.routes[route{e.Src, open}] = true
			}
		} else if len(s.wildcards) > 0 && !e.DstForeign {
			s.eachSite(e, func(at int) { s.own[at] = true })
		} else if e.DstForeign && (s.quotedTypes || s.strings == exportedString) {
			s.libraryEdge(e)
		}
	}
}

// libraryEdge notes the bases and the calls of which the facts know something.
func (s *source) libraryEdge(e *graph.Edge) {
	switch e.Type {
	case graph.Extends:
		if hooks := baseLifecycles[outsideOf(e.DstKey)]; hooks != nil {
			s.managed[e.Src] = hooks
		}
	case graph.Calls, graph.Instantiates:
		if o := outsideOf(e.DstKey); callbackTakers[o.library][o.name] {
			s.eachSite(e, func(at int) { s.takers[at] = true })
		}
	}
}

// readImports reads the imports of frameworks: import {A, B} from "m", and import p.A.
func (s *source) readImports() {
	s.imports = map[string]string{}
	for i := range s.tokens {
		if s.at(i) != "import" || s.open(i) >= 0 {
			continue
		}
		if from := s.after(i + 1); s.at(i+1) == "{" && s.at(from) == "from" {
			for j := i + 2; j < from; j++ {
				if s.is(j-1, "{", ",") && s.is(j+1, ",", "}") {
					s.imports[s.at(j)] = strings.Trim(s.at(from+1), `"'`)
				}
			}
			continue
		}
		last := i + 1
		for s.at(last+1) == "." && s.at(last) != "import" && last+2 < len(s.tokens) {
			last += 2
		}
		if last == i+1 || s.at(last+1) == "as" {
			continue
		}
		if module := s.src[s.start(i+1):s.start(last)]; s.at(last) != "*" {
			s.imports[s.at(last)] = module
		} else if s.frameworkAt(module) != nil && len(s.wildcards) < 64 {
			s.wildcards = append(s.wildcards, module)
		}
	}
}

func (s *source) frameworkAt(module string) *framework {
	list := frameworks[s.families]
	for i := range list {
		if hasAnyPrefix(module, list[i].modules...) {
			return &list[i]
		}
	}
	return nil
}

// frameworkOf returns the framework from which the name at token i is imported, or an empty one.
func (s *source) frameworkOf(i int) *framework {
	name := s.at(i)
	if s.kind(i) != tokenWord || s.selects(i-1) {
		return &noFramework
	}
	if module, ok := s.imports[name]; ok {
		if f := s.frameworkAt(module); f != nil {
			return f
		}
		return &noFramework
	}
	for _, module := range s.wildcards {
		f := s.frameworkAt(module)
		if !s.own[s.start(i)] &&
			(f.entries[name] || f.descriptions[name] || f.classes[name] || f.injectors[name]) {
			return f
		}
	}
	return &noFramework
}

var noFramework framework

// decorated records a decorator of v that starts at token first and has its name at token name.
func (s *source) decorated(v *graph.Vertex, first, name int) {
	f, text, way := s.frameworkOf(name), s.at(name), usage.Decorated
	switch callable := v.Kind.Callable(); {
	case callable && f.descriptions[text]:
		return
	case callable && (f.entries[text] || s.routes[route{v.ID, name + 1}]):
		way = usage.Entry
	case v.Kind == graph.Class && f.classes[text]:
		if way = usage.Managed; len(f.lifecycle) > 0 {
			s.managed[v.ID] = f.lifecycle
		}
		if text == f.component {
			s.component(v, name+2)
		}
	case v.Kind == graph.Function && s.isTemplateTag(first, name):
		way = usage.Tag
	}
	s.symbol(way, v.ID, s.start(first))
}

// isTemplateTag reports whether a decorator offers a function to Django's templates under the
// function's own name.
func (s *source) isTemplateTag(first, name int) bool {
	if !s.quotedTypes || !templateTags[s.at(name)] || name != first+3 || s.at(first+1) != "register" ||
		path.Base(path.Dir(s.facts.Path)) != "templatetags" {
		return false
	}
	open := name + 1
	if s.at(open) != "(" {
		return true
	}
	positional := 0
	for i := open + 1; i < s.after(open)-1; i = s.after(i) {
		if s.is(i-1, "(", ",") && s.at(i+1) != "=" {
			if positional++; s.at(name) != "inclusion_tag" || positional > 1 || s.at(i) == "*" {
				return false
			}
		}
	}
	return !s.hasKeyword(open, "name")
}

// component records the template of a class, whose options open at a token.
func (s *source) component(v *graph.Vertex, open int) {
	for i := open + 1; s.at(open) == "{" && i < s.after(open); i = s.after(i) {
		if !s.is(i, "template", "templateUrl") || !s.is(i-1, "{", ",") {
			continue
		}
		file, way := s.facts.Path, usage.Shares
		switch {
		case s.at(i+1) != ":" || s.kind(i+2) != tokenString || !s.is(i+3, ",", "}"):
			s.symbol(usage.Computed, v.ID, s.start(i)) // any template may be its own
			continue
		case s.at(i) == "templateUrl":
			file = path.Join(path.Dir(file), strings.Trim(s.at(i+2), "\"'`"))
		}
		if !s.extends(s.after(open)) && (file != s.facts.Path || !s.foreignTemplates) {
			way = usage.Renders
		}
		link := entry{way: way, name: file, symbol: v.ID}
		if _, again := s.entries[link]; again {
			continue
		}
		s.entries[link] = len(s.facts.Edges)
		e := s.edgeTo(usage.Origin{Path: v.ID.String(), Way: way, Families: s.families})
		e.Src = usage.OfTemplate(s.facts.Repo, file)
		s.facts.Edges = append(s.facts.Edges, e)
	}
}

// extends reports whether the class whose head continues at a token may have a base class.
func (s *source) extends(i int) bool {
	const longest = 64
	for n := 0; n < longest && !s.is(i, "extends", "<", ""); n, i = n+1, s.after(i) {
		if s.at(i) == "{" {
			return false
		}
	}
	return true
}

// lifecycles records the methods that a framework calls because of their class and name.
func (s *source) lifecycles() {
	for i := range s.edges {
		e := &s.edges[i]
		class, m := s.vertices[e.Src], s.vertices[e.Dst]
		if e.Type != graph.Contains || class == nil || m == nil || m.Kind != graph.Method {
			continue
		}
		hooks := s.managed[class.ID]
		if _, base, ok := strings.Cut(class.Signature, "< "); ok && s.symbols {
			base, _, _ = strings.Cut(base, "[")
			library, name, _ := strings.Cut(strings.TrimSpace(base), "::")
			hooks = baseLifecycles[outside{library, name}]
		}
		prefix, _, _ := strings.Cut(m.Name, "_")
		if at := s.offset(m.Span.Line, m.Span.Column); at >= 0 &&
			(hooks[m.Name] || prefix != m.Name && hooks[prefix+"_*"]) {
			s.symbol(usage.Lifecycle, m.ID, at)
		}
	}
}

// isRouted reports whether the name at token i gives a handler straight to a framework's router,
// or to a library function that only calls it.
func (s *source) isRouted(handler graph.VertexID, i int) bool {
	open := s.open(i)
	if callee := s.callee(i); callee >= 0 && s.takers[s.start(callee)] {
		first, next, _ := s.extent(i, object)
		return s.is(first-1, "(", ",", "=") && s.is(next, ",", ")")
	}
	if s.at(open-1) == "HandlerFunc" && !s.routes[route{handler, open}] {
		open = s.open(open)
	}
	return s.routes[route{handler, open}] && s.is(i+1, ",", ")")
}

// isProvided reports whether the class that starts at a token is given to a framework to construct.
func (s *source) isProvided(first int) bool {
	if callee := s.callee(first); callee >= 0 && callee == first-2 {
		f, _ := s.frameworkOfCall(callee)
		return f.injectors[s.at(callee)]
	}
	list := s.open(first)
	decorator := s.callee(s.open(list))
	f, container := s.frameworkOfCall(decorator)
	return s.at(list) == "[" && s.at(list-1) == ":" && f.lists[s.at(list-2)] &&
		(container || f.classes[s.at(decorator)]) && s.is(first-1, "[", ",")
}

// frameworkOfCall is frameworkOf, and also knows the methods of a framework's container.
func (s *source) frameworkOfCall(callee int) (f *framework, container bool) {
	if f = s.frameworkOf(callee - 2); s.at(callee-1) == "." && f.container != "" &&
		s.at(callee-2) == f.container {
		return f, true
	}
	return s.frameworkOf(callee), false
}
