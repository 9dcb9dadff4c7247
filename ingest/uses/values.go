package uses

import (
	"strings"

	"github.com/codegraphdb/codegraph/graph"
	"github.com/codegraphdb/codegraph/graph/usage"
	"github.com/codegraphdb/codegraph/ingest/lang"
)

// values records the classes, objects and modules that are passed on or indexed.
func (s *source) values(notes lang.Notes) {
	known := map[int]bool{} // receivers of reflection whose owner is known
	visit := func(at int, of graph.VertexID, what operand) {
		if i := s.from(at); i < len(s.tokens) && s.start(i) == at {
			known[s.value(i, of, what)] = true
		}
	}
	for i := range s.edges {
		e := &s.edges[i]
		what, ok := s.operandOf(e)
		if !ok {
			continue
		}
		s.eachSite(e, func(at int) {
			if visit(at, e.Dst, what); int(e.Count) > len(e.Sites) && s.classValues && what != created {
				s.symbol(usage.Passed, e.Dst, at) // one of the sites that were not kept may do so
			}
		})
	}
	for _, v := range notes.Values {
		what := object
		if v.Instance {
			what = instance
		}
		visit(int(v.At), v.Of.ID, what)
	}
	for _, at := range notes.UnknownMembers {
		s.name(usage.UnknownMember, s.src[at:wordEnd(s.src, int(at))], int(at))
	}
	for _, i := range s.computed {
		if !known[i] {
			s.name(usage.Computed, usage.AnyOwner, s.start(i))
		}
	}
}

// callableValues records the callables that are used as values, unless that only exports them or
// the resolver has a call there too.
func (s *source) callableValues() {
	for i := range s.edges {
		e := &s.edges[i]
		from := s.vertices[e.Src]
		if e.Type != graph.CallReference || e.DstForeign || e.Resolution == graph.Dynamic ||
			from == nil {
			continue
		}
		if int(e.Count) > len(e.Sites) {
			s.symbol(usage.Value, e.Dst, max(s.offset(from.Span.Line, from.Span.Column), 0))
		}
		s.eachSite(e, func(at int) {
			switch i := s.from(at); {
			case s.resolved[at] || s.exports(i):
			case s.isRouted(e.Dst, i):
				s.symbol(usage.Routed, e.Dst, at)
			default:
				s.symbol(usage.Value, e.Dst, at)
			}
		})
	}
}

// exports reports whether a name is all that a JavaScript module exports under one name.
func (s *source) exports(i int) bool {
	if s.dialect != script || !s.is(i+1, ",", "}", ";") && !s.startsLine(i+1) {
		return false
	}
	if open := s.open(i); s.at(open) == "{" && s.is(i-1, "{", ",") {
		return s.at(open-1) == "=" && s.at(open-2) == "exports"
	}
	return s.at(i-1) == "default" || s.at(i-1) == "=" && (s.is(i-2, "exports", "export") ||
		s.at(i-4) == "exports" && s.at(i-2) == s.at(i))
}

// operand is what a name stands for.
type operand uint8

const (
	class    operand = iota
	object           // a module, or a variable that may have functions as members
	instance         // a variable that holds one
	created          // a class of which an instance is made here
)

func (s *source) operandOf(e *graph.Edge) (operand, bool) {
	switch {
	case e.DstForeign || len(e.Sites) == 0:
		return 0, false
	case e.Type == graph.Instantiates:
		return created, true
	case e.Type != graph.References && e.Type != graph.UsesType:
		return 0, false
	case strings.HasSuffix(e.DstKey, "#"):
		return class, e.Type == graph.References || !s.classValues
	}
	return object, s.indexByName && e.Type == graph.References && !strings.Contains(e.DstKey, "#")
}

// value records what happens to the operand whose name is token i. It returns the token that
// indexes it by a computed name, or -1.
func (s *source) value(i int, of graph.VertexID, what operand) int {
	first, next, isValue := s.extent(i, what)
	if by := s.indexedBy(first, next); by >= 0 {
		s.symbol(usage.Computed, of, s.start(i))
		return by
	}
	callee := s.callee(first)
	switch {
	case !isValue || !s.standsAlone(first, next) || inspectors[s.at(callee)]:
	case s.at(s.open(first)) == "(" && s.is(s.open(first)-1, ",") && // isinstance(x, (A, B))
		inspectors[s.at(s.callee(s.open(first)))]:
	case what == class && s.isProvided(first):
		s.symbol(usage.Provided, of, s.start(i))
	case what == class || what == object:
		s.symbol(usage.Passed, of, s.start(i))
	case s.leavesRepository(first):
		s.symbol(usage.Instance, of, s.start(i))
	}
	return -1
}

// extent returns the first token of the operand with the name i and the token after it, and whether
// it is a value and not a type.
func (s *source) extent(i int, what operand) (first, next int, isValue bool) {
	const longest = 16
	first, next = i, i+1
	for i-first < longest && s.kind(first-2) == tokenWord && (s.selects(first-1) ||
		s.at(first-1) == `\`) {
		first -= 2
	}
	switch {
	case what == created:
		if s.is(first-1, "new", "&") {
			first--
		}
		if s.is(next, "(", "{") {
			next = s.after(next)
		}
	case what == class && s.selects(next) && s.is(next+1, "class", "self"):
		if next += 2; s.at(next) == "." && s.at(next+1) == "java" {
			next += 2
		}
	case what == class && s.at(first-2) == "typeof" && s.at(first-1) == "(":
		first, next = first-2, next+1
	case what == class:
		return first, next, s.classValues
	}
	return first, next, true
}

// standsAlone reports whether the tokens are a whole argument, element or assigned value.
func (s *source) standsAlone(first, next int) bool {
	ends := s.is(next, ")", ",", "]", "}", ";", "as") || s.startsLine(next) && !s.selects(next)
	switch before := s.at(first - 1); before {
	case "(", ",", "{", "return", "=>", "?", "|", "or", "else", "in", "of", "yield":
		return ends && (before != "|" || s.at(first-2) == "|")
	case "[": // not List[A]
		return ends && (s.start(first-1) == 0 || !s.endsOperand(s.start(first-1)-1))
	case ".":
		return ends && s.at(first-2) == "."
	case "=":
		return ends && !s.is(first-2, "=", "!", "exports")
	case ":": // not the type of a parameter
		return ends && (s.at(s.open(first)) == "{" && s.at(next) != ";" || s.symbols)
	}
	// A call without parentheses.
	return ends && s.symbols && s.kind(first-1) == tokenWord && !s.startsLine(first) &&
		!inspectors[s.at(first-1)] && !s.is(first-1, "when", "class", "module", "include", "extend")
}

// leavesRepository reports whether a token is within an argument of a call that was not resolved to
// the repository.
func (s *source) leavesRepository(i int) bool {
	const depth = 3
	for n := 0; n < depth && s.is(s.open(i), "[", "{") && s.at(s.open(i)-1) != ")" &&
		s.at(s.open(i)-1) != "=>"; n++ {
		i = s.open(i)
	}
	callee := s.callee(i)
	return callee >= 0 && !s.resolved[s.start(callee)] && !inspectors[s.at(callee)]
}

// indexedBy returns the token that takes a member of an operand by a computed name, or -1.
func (s *source) indexedBy(first, next int) int {
	if s.at(next) == "?" && s.at(next+1) == "." && s.at(next+2) == "[" {
		next += 2
	}
	if s.at(next) == "as" && s.at(first-1) == "(" { // (x as any)[name]
		next = s.after(first - 1)
	}
	if s.selects(next) && s.is(next+1, "getClass", "GetType") {
		next = s.after(next + 2)
	}
	switch {
	case s.at(next) == "[" && s.indexByName && s.computes(next+1):
		return next
	case s.selects(next) && s.reflects(next+1) == next-1:
		return next + 1
	case s.at(first-1) == "(" && s.reflects(first-2) == first && s.is(next, ",", ")"):
		return first - 2
	}
	return -1
}

// computes reports whether the argument or index that starts at a token is not a literal.
func (s *source) computes(i int) bool {
	text := s.at(i)
	literal := s.kind(i) == tokenSymbol || text != "" && isDigit(text[0]) ||
		s.kind(i) == tokenString && !strings.ContainsAny(text, "{$")
	return !literal || !s.is(i+1, ",", ")", "]") && !s.startsLine(i+1)
}

// reflects returns the token of the operand whose member a function at token i takes by a computed
// name: i itself if the operand is implicit, and -1 if it does nothing of the kind.
func (s *source) reflects(i int) int {
	if s.kind(i) != tokenWord {
		return -1
	}
	name, selected := s.at(i), s.selects(i-1)
	switch called := s.at(i+1) == "("; {
	case s.variableCall && name[0] == '$' && selected && called:
		return i - 2
	case !called && !s.implicitSelf:
	case memberReflectors[name] && (s.implicitSelf || name != "send") && s.at(i-1) != "def":
		argument := i + 1
		if called {
			argument++
		}
		if !s.computes(argument) {
			return -1
		}
		if selected {
			return i - 2
		}
		return i
	case reflectors[name] && called ||
		objectReflectors[name] && selected && s.is(i-2, "Object", "Reflect"):
		const longest = 16
		comma := i + 2
		for n := 0; n < longest && !s.is(comma, ",", ")", ""); n++ {
			comma = s.after(comma)
		}
		if s.at(comma) != "," || s.computes(comma+1) {
			return i + 2
		}
	}
	return -1
}

// reflection looks at token i for a computed name on self, on the file or on an unknown value.
func (s *source) reflection(i int) {
	switch text := s.at(i); {
	case text == "[":
		if s.indexByName && s.start(i) > 0 && s.endsOperand(s.start(i)-1) && s.computes(i+1) &&
			s.at(s.after(i)) == "(" && !selves[s.at(i-1)] {
			s.computed = append(s.computed, i)
			if s.tableModules {
				s.symbol(usage.Computed, s.ownerAt(i), s.start(i))
			}
		}
		if s.is(i-1, "window", "globalThis", "_G") && s.computes(i+1) ||
			s.at(i-1) == "modules" && s.at(i+1) == "__name__" {
			s.symbol(usage.Computed, s.facts.Vertices[0].ID, s.start(i))
		}
	case s.kind(i) != tokenWord:
	case selves[text]:
		assigned := s.at(s.after(i+1)) == "=" && s.at(s.after(i+1)+1) != "="
		if s.indexedBy(i, i+1) >= 0 && !assigned ||
			s.variableCall && s.at(i-1) == "[" && s.at(i+1) == "," && s.computes(i+2) {
			s.symbol(usage.Computed, s.ownerAt(i), s.start(i))
		}
	case s.at(i+1) != "(" && !s.implicitSelf:
	case scopeReflectors[text] && s.at(i+1) == "(" && !s.selects(i-1):
		if s.at(i+3) != "[" || s.computes(i+4) {
			s.symbol(usage.Computed, s.facts.Vertices[0].ID, s.start(i))
		}
	default:
		switch operand := s.reflects(i); {
		case operand == i || operand >= 0 && s.is(operand-2, "getClass", "GetType") &&
			!s.selects(operand-3):
			s.symbol(usage.Computed, s.ownerAt(i), s.start(i))
		case operand >= 0 && !selves[s.at(operand)] && !objectReflectors[text]:
			s.computed = append(s.computed, i)
		}
	}
}

// ownerAt returns the innermost type or object around a token, or else the file.
func (s *source) ownerAt(i int) graph.VertexID {
	if s.owners == nil {
		s.owners = make([]*graph.Vertex, len(s.lines))
		const mostSteps = 1 << 22 // U2, for definitions that are nested very deeply
		steps := 0
		for j := range s.facts.Vertices { // an owner comes before what it contains
			v := &s.facts.Vertices[j]
			if !graph.TypeKinds.Has(v.Kind) && v.Kind != graph.Module &&
				(!s.indexByName || v.Kind != graph.Variable && v.Kind != graph.Constant) {
				continue
			}
			end := min(int(v.Span.EndLine), len(s.owners))
			for line := max(int(v.Span.Line), 1); line <= end && steps < mostSteps; line++ {
				s.owners[line-1] = v
				steps++
			}
		}
	}
	if v := s.owners[s.lineOf(s.start(i))]; v != nil {
		return v.ID
	}
	return s.facts.Vertices[0].ID
}
