package python

import (
	"strings"

	"github.com/codegraphdb/codegraph/graph"
	"github.com/codegraphdb/codegraph/ingest/lang"
)

// use is how something is used at a place.
type use uint8

const (
	used use = iota
	called
	typed
	derived // as a base class
	implied // a method that the language calls
	applied // as a decorator without arguments, or as a dependency
	given   // as an argument of a call: e is an opKeyword whose args hold the callee
)

// event is a use. It is told when the file was walked through: a loop's end says what stands at its
// beginning.
type event struct {
	e    *expr
	at   int
	how  use
	from lang.Scope
}

// reporter turns what the second walk finds into facts.
type reporter struct {
	a      *analyzer
	v      *evaluator
	m      *module
	t      *lang.Tree
	out    *lang.Facts
	from   lang.Scope
	events []event
	scopes map[string]lang.Scope // by key, of what has a vertex
	places map[string]int        // of callables, in out.Owner.Vertices

	implemented map[string]bool // see isOverload
}

func (r *reporter) flush() {
	for _, x := range r.events {
		r.from = x.from
		switch x.how {
		case given:
			r.noteArgument(x)
			continue
		case implied:
			r.implicitCall(x)
			continue
		}
		b := r.v.bind(x.e)
		switch x.how {
		case used:
			r.use(b, x.at)
			r.noteUse(x, b)
			r.alternatives(x, b)
		case applied:
			if b.ref == rFunc {
				r.furtherEdge(graph.Calls, b.sym, lang.ByDynamic, x.at)
			}
		case called:
			if b.ref != rNone || !r.dispatch(x.e, x.at) {
				r.call(b, x.at)
			}
			r.alternatives(x, b)
		case typed:
			r.useType(b, x.at)
		case derived:
			r.extend(b, x.at)
		}
	}
}

// use reports a reference to what a name stands for.
func (r *reporter) use(b value, at int) {
	switch b.ref {
	case rFunc:
		r.out.Edge(r.from, graph.CallReference, b.sym, b.ev, at)
	case rVar, rClass:
		if b.sym != r.from.Sym {
			r.out.Edge(r.from, graph.References, b.sym, b.ev, at)
		}
	}
}

func (r *reporter) useType(b value, at int) {
	switch {
	case b.ref == rClass, b.ref == rVar && b.object != nil:
		r.out.Edge(r.from, graph.UsesType, b.sym, b.ev, at)
	case b.ref == rForeign && looksLikeClass(b.path):
		r.out.Edge(r.from, graph.UsesType, r.foreignClass(b.path), r.a.importEvidence(b.path), at)
	}
}

// extend reports a base class.
func (r *reporter) extend(b value, at int) {
	switch {
	case b.ref == rClass:
		r.out.Edge(r.from, graph.Extends, b.sym, lang.ByImport, at)
	case len(b.t) == 1 && b.t[0].kind == sClass:
		r.use(b, at)
		r.out.Edge(r.from, graph.Extends, b.t[0].class.sym, lang.ByType, 0)
	case b.ref == rForeign && !plainBases[lastPart(b.path)]:
		r.out.Edge(r.from, graph.Extends, r.foreignClass(b.path), r.a.importEvidence(b.path), at)
	default:
		r.use(b, at)
	}
}

// plainBases are bases that say what kind of class it is, not what it has.
var plainBases = wordSet(`object Generic Protocol`)

// call reports a call of what a name stands for.
func (r *reporter) call(b value, at int) {
	switch b.ref {
	case rFunc:
		r.out.Edge(r.from, graph.Calls, b.sym, b.ev, at)
	case rClass:
		r.construct(b.class, b.ev, at)
	case rVar, rLocal:
		r.callValue(b, at)
	case rForeign:
		r.foreignCall(b, at)
	case rForeignMember:
		if !r.a.external(b.path) {
			r.out.Unresolved(r.from, b.name, lang.NoEvidence, at)
			return
		}
		r.out.Edge(r.from, graph.Calls, r.foreignSymbol(b.path, true, b.name, graph.MethodDesc),
			memberEvidence(b.path), at)
	case rNone:
		r.callValue(b, at) // self.__class__()
	}
}

func (r *reporter) construct(c *class, ev lang.Evidence, at int) {
	r.out.Edge(r.from, graph.Instantiates, c.sym, ev, at)
	if init := r.v.method(c, "__init__"); init != nil {
		r.out.Edge(r.from, graph.Calls, init.sym, ev, at)
	}
}

// callValue reports a call of what a variable or an expression holds.
func (r *reporter) callValue(b value, at int) {
	for _, s := range b.t {
		if r.callShape(b, s, at) {
			return
		}
	}
	switch {
	case b.ref == rVar && b.fn != nil: // the property runs, and gives what is called
		r.out.Edge(r.from, graph.Calls, b.sym, b.ev, at)
	case b.ref == rVar:
		r.out.Edge(r.from, graph.CallReference, b.sym, lang.ByDynamic, at)
	default:
		if b.name == "" {
			b.name = r.spelled(at)
		}
		r.out.Unresolved(r.from, b.name, lang.NoEvidence, at)
	}
}

// callShape reports a call of one thing that a value can be, if that says what runs. What a field
// or a variable of a module holds may be another function each time.
func (r *reporter) callShape(b value, s *shape, at int) bool {
	switch {
	case s.kind == sInstance:
		fn := r.v.method(s.class, "__call__")
		if fn == nil {
			return false
		}
		r.out.Edge(r.from, graph.Calls, fn.sym, lang.ByType, at)
	case b.ref == rVar:
		return false
	case s.kind == sClass:
		r.construct(s.class, lang.ByType, at)
	case s.kind == sForeign && s.on == nil:
		r.foreignCall(foreign(s.path), at)
	case s.kind == sFunc && s.fn.sym != nil:
		r.out.Edge(r.from, graph.Calls, s.fn.sym, lang.ByType, at)
	default:
		return false
	}
	return true
}

// spelled returns the name at a place.
func (r *reporter) spelled(at int) string {
	if r.t.Kind(at) == lang.KIdentifier {
		return r.t.Text(at)
	}
	return ""
}

// memberEvidence tells how sure a method of a class outside of the tree is: those of built-in
// classes are their own, others may be inherited.
func memberEvidence(class string) lang.Evidence {
	if strings.HasPrefix(class, builtinModule+".") {
		return lang.ByType
	}
	return lang.ByGuess
}

// foreignCall reports a call of something outside of the tree, by its path.
func (r *reporter) foreignCall(b value, at int) {
	dot := strings.LastIndexByte(b.path, '.')
	if dot < 0 || !r.a.external(b.path) || !r.a.standard(b.path) && throughValue(b.path[:dot]) {
		r.out.Unresolved(r.from, lastPart(b.path), lang.NoEvidence, at)
		return
	}
	owner, name := b.path[:dot], b.path[dot+1:]
	ev := lang.ByImport
	if strings.HasPrefix(b.path, builtinModule+".") {
		return
	}
	if looksLikeClass(b.path) {
		r.out.Edge(r.from, graph.Instantiates, r.foreignSymbol(owner, false, name, graph.TypeDesc),
			lang.ByGuess, at)
		return
	}
	inClass := looksLikeClass(owner)
	if inClass {
		ev = lang.ByGuess
	}
	r.out.Edge(r.from, graph.Calls, r.foreignSymbol(owner, inClass, name, graph.MethodDesc), ev, at)
}

// throughValue reports whether a dotted owner is a constant or an attribute of a class, such as
// settings.BACKEND or User.objects. Its type is unknown.
func throughValue(owner string) bool {
	parts := strings.Split(owner, ".")
	for i, part := range parts[1:] { // packages such as PIL are capitalized
		last := i == len(parts)-2
		if part != "" && part[0] >= 'A' && part[0] <= 'Z' && !(last && looksLikeClass(part)) {
			return true
		}
	}
	return false
}

// importEvidence is the evidence that a name is outside the tree: a guess, unless it is of the
// standard library or a dependency.
func (a *analyzer) importEvidence(name string) lang.Evidence {
	if a.external(name) {
		return lang.ByImport
	}
	return lang.ByGuess
}

// dispatch reports task.delay() and the like as a call of the task.
func (r *reporter) dispatch(e *expr, at int) bool {
	if e.op != opMember || !taskDispatchers[e.name] {
		return false
	}
	task := r.v.bind(e.x)
	if task.ref != rFunc || task.fn.how != plainMethod || len(task.t) != 1 || task.t[0].kind != sFunc {
		return false
	}
	r.out.Edge(r.from, graph.Calls, task.sym, lang.ByDynamic, at)
	return true
}

// foreignClass returns the symbol of a class outside of the tree.
func (r *reporter) foreignClass(p string) *lang.Symbol {
	dot := strings.LastIndexByte(p, '.')
	if dot < 0 {
		return r.foreignSymbol(p, false, "", graph.TypeDesc)
	}
	return r.foreignSymbol(p[:dot], false, p[dot+1:], graph.TypeDesc)
}

// foreignSymbol returns the symbol of name in a module, or in a class, outside of the tree.
func (r *reporter) foreignSymbol(owner string, inClass bool, name string,
	kind graph.DescriptorKind) *lang.Symbol {
	s := graph.Symbol{Manager: graph.ManagerPython}
	module, class := owner, ""
	if inClass {
		module = builtinModule
		if dot := strings.LastIndexByte(owner, '.'); dot >= 0 {
			module, class = owner[:dot], owner[dot+1:]
		} else {
			class = owner
		}
	}
	s.Package = r.a.distribution(module)
	s.Descriptors = []graph.Descriptor{{Kind: graph.NamespaceDesc, Name: module}}
	if class != "" {
		s.Descriptors = append(s.Descriptors, graph.Descriptor{Kind: graph.TypeDesc, Name: class})
	}
	if name != "" {
		s.Descriptors = append(s.Descriptors, graph.Descriptor{Kind: kind, Name: name})
	}
	return r.out.Foreign(s.String())
}

// distribution returns the package that a module outside of the tree belongs to, as far as the
// module's name tells.
func (a *analyzer) distribution(module string) string {
	if a.standard(module) {
		return "python-stdlib"
	}
	top, _, _ := strings.Cut(module, ".")
	return top
}

// imports adds the edges of an import statement.
func (r *reporter) imports(t *lang.Tree, i int) {
	from := r.out.FileScope()
	for _, imp := range imports(t, i) {
		m, full := r.a.find(r.m, imp.ref)
		if m == nil {
			if imp.ref.level == 0 && full != "" {
				r.out.Edge(from, graph.Imports, r.foreignSymbol(full, false, "", 0),
					r.a.importEvidence(full), imp.node)
			}
		} else if m != r.m {
			r.out.Edge(from, graph.Imports, m.sym, lang.ByImport, imp.node)
		}
		if imp.ref.name == "" || imp.star {
			continue
		}
		if b := r.v.reference(r.m, imp.ref); b.ref == rModule && b.t[0].mod != r.m {
			r.out.Edge(from, graph.Imports, b.sym, lang.ByImport, imp.node)
		}
	}
}
