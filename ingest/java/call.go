package java

import (
	"strings"

	"github.com/codegraphdb/codegraph/graph"
	"github.com/codegraphdb/codegraph/ingest/lang"
)

// call evaluates a call of a method.
func (r *resolver) call(i int, want *typ) *typ {
	t := r.t
	name, object := t.Child(i, lang.FName), t.Child(i, lang.FObject)
	var scopes [][]candidate
	of := unknown
	if object == 0 {
		scopes = r.around(t.Text(name))
	} else {
		of = r.receiver(i, object)
		if all := r.a.methods(of, t.Text(name)); len(all) > 0 {
			scopes = [][]candidate{all}
		}
	}
	given := r.typeArguments(i)
	args := r.arguments(t.Child(i, lang.FArguments))
	c, sure := r.pick(scopes, args)
	if c == nil {
		r.abandon(args)
		r.unresolved(object == 0, of, name)
		return unknown
	}
	r.called(c, sure, name)
	result := r.bind(c, &passing{args: args, given: given, want: want, params: c.m.params})
	if c.m.name == "getClass" && len(c.m.args) == 0 && object != 0 {
		return r.a.jdkType("java/lang/Class", &typ{form: fWildcard, elem: erased(of)})
	}
	if of.form == fArray && c.m.name == "clone" {
		return of
	}
	return result
}

// receiver evaluates what a method is called on.
func (r *resolver) receiver(i, object int) *typ {
	v := r.expr(object, nil)
	of := orUnknown(v.typ)
	if s := r.t.ChildOf(i, lang.KSuper); s != 0 && s != object { // Outer.super.m()
		if of.form != fClass || !of.class.isInterface() {
			of = r.superOf(of)
		}
	}
	if r.a.base.DropReceivers && !v.isType {
		return unknown
	}
	return of
}

// around returns the methods of a name that are seen without a receiver, class by class from the
// inside out, then those that are imported.
func (r *resolver) around(name string) (scopes [][]candidate) {
	for n := len(r.stack) - 1; n >= 0; n-- {
		if c := r.stack[n].class; c != nil {
			if all := r.a.methods(c.self, name); len(all) > 0 {
				scopes = append(scopes, all)
			}
		}
	}
	var imports []candidate
	for _, all := range []bool{false, true} {
		for _, imp := range r.f.imports {
			if imp.static && imp.class != nil && imp.all == all && (all || last(imp.name) == name) {
				imports = append(imports, r.a.methods(imp.class.typeOf(nil), name)...)
			}
		}
	}
	if len(imports) > 0 {
		scopes = append(scopes, imports)
	}
	return scopes
}

// pick returns the method that a call binds: of the first class where one takes the arguments, else
// the only one that takes so many.
func (r *resolver) pick(scopes [][]candidate, args []argument) (*candidate, bool) {
	if len(scopes) == 1 {
		if few := countFits(scopes[0], len(args)); len(few) == 1 {
			return &few[0], true
		}
	}
	for _, all := range scopes {
		if c, sure := r.choose(all, args); c != nil {
			return c, sure
		}
	}
	for _, all := range scopes {
		if few := countFits(all, len(args)); len(few) > 0 {
			return &few[0], len(few) == 1
		}
	}
	return nil, false
}

// abandon evaluates the arguments of a call whose method is not known.
func (r *resolver) abandon(args []argument) {
	for i := range args {
		if args[i].when != atOnce {
			r.value(args[i].node, nil)
		}
	}
}

// unresolved reports a call of a method that is not known. What is called on a type from outside of
// the tree, or on nothing where one lies above, is most likely a method of that type.
func (r *resolver) unresolved(bare bool, of *typ, name int) {
	if r.out == nil {
		return
	}
	text := r.t.Text(name)
	c := r.outsider(bare, of, text)
	if c == nil || r.a.ownPackage(c) {
		r.out.Unresolved(r.from, text, lang.NoEvidence, name)
		return
	}
	m := method{name: text}
	r.out.Edge(r.from, graph.Calls, r.out.Foreign(m.key(c.sym.Key)), lang.ByGuess, name)
}

// ownPackage reports whether a missing class is in a package of the tree. The build generates it or
// its file was not read, so it is no dependency.
func (a *analyzer) ownPackage(c *class) bool {
	return len(a.packages[front(strings.ReplaceAll(c.lazy.name, "/", "."))]) > 0
}

// outsider returns the only class from outside of the tree that a method not found elsewhere can be
// of, nil if there are none or several.
func (r *resolver) outsider(bare bool, of *typ, name string) *class {
	var found []*class
	if !bare {
		for _, h := range r.a.holders(of) {
			found = append(found, r.missingAbove(h.class)...)
		}
	} else {
		for _, imp := range r.f.imports {
			if imp.static && imp.class != nil && imp.class.missing && last(imp.name) == name && !imp.all {
				return imp.class
			}
		}
		for _, e := range r.stack {
			if e.class != nil {
				found = append(found, r.missingAbove(e.class)...)
			}
		}
		for _, imp := range r.f.imports {
			if imp.static && imp.all && imp.class != nil {
				found = append(found, r.missingAbove(imp.class)...)
			}
		}
	}
	if len(found) != 1 {
		return nil
	}
	return found[0]
}

// missingAbove returns the classes from outside of the tree that a class has methods of.
func (r *resolver) missingAbove(c *class) (out []*class) {
	for _, s := range r.a.climb(c) {
		if s.class.missing && s.class.lazy.name[0] != '?' {
			out = append(out, s.class)
		}
	}
	return out
}

// called reports the call of a method.
func (r *resolver) called(c *candidate, sure bool, at int) {
	if c.m.generated && r.out != nil {
		r.generatedCall(c.m, at)
	} else if sym := r.symbol(c.m); sym != nil {
		r.out.Edge(r.from, graph.Calls, sym, evidence(sure), at)
	}
}

// symbol returns the symbol of a method, nil if it has none or nothing is reported now.
func (r *resolver) symbol(m *method) *lang.Symbol {
	switch {
	case r.out == nil:
		return nil
	case m.class.file == nil:
		return r.out.Foreign(m.key(m.class.sym.Key))
	}
	return m.sym
}

func evidence(sure bool) lang.Evidence {
	if sure {
		return lang.ByType
	}
	return lang.Evidence{Resolution: graph.OverloadSet, Provenance: graph.FromType, Confidence: 80}
}

// typeArguments evaluates the type arguments that a call gives: <T>f(x).
func (r *resolver) typeArguments(i int) []*typ {
	var out []*typ
	for x := range r.t.Kids(r.t.Child(i, lang.FTypeArguments)) {
		if r.t.Kind(x) != lang.KComment {
			out = append(out, r.typeAt(x, graph.References))
		}
	}
	return out
}

// passing is what is known of a call besides its method.
type passing struct {
	args   []argument
	given  []*typ // type arguments
	want   *typ
	params []*param // to be found out
}

// bind evaluates the arguments that depend on the method, and returns what the call gives.
func (r *resolver) bind(c *candidate, p *passing) *typ {
	f := r.a.newInference(p.params)
	if len(p.given) == len(c.m.params) {
		for i, g := range p.given {
			at := len(p.params) - len(p.given) + i
			f.to[at], f.fixed[at] = g, true
		}
	}
	for i := range p.args {
		if p.args[i].when == atOnce {
			f.learn(r.taken(c, p.args, i), p.args[i].typ, false)
		}
	}
	result := bindingOf(c.of).apply(c.m.result)
	if c.m.name == constructor {
		result = c.of
	}
	f.wanted(result, p.want)
	for i := range p.args {
		formal := r.taken(c, p.args, i)
		switch p.args[i].when {
		case later:
			f.learn(formal, r.value(p.args[i].node, f.apply(formal)), false)
		case lastly:
			takes, _ := r.a.function(f.apply(formal))
			gives := r.functional(p.args[i].node, takes)
			if open, ok := r.a.function(formal); ok && gives != voidType {
				f.learn(open.result, gives, false)
			}
		}
	}
	return f.apply(result)
}

// taken returns the type that a method wants for the argument at i, nil if it takes none there.
func (r *resolver) taken(c *candidate, args []argument, i int) *typ {
	last := len(c.m.args) - 1
	switch {
	case i < last || i == last && !c.m.has(isVariable):
		return c.arg(i)
	case !c.m.has(isVariable):
		return nil
	}
	t := c.arg(last)
	if len(args) == last+1 && args[i].when == atOnce && args[i].typ.form == fArray &&
		t.form == fArray && (t.elem.form != fArray || args[i].typ.elem.form == fArray) {
		return t
	}
	return elementOf(t)
}

// creation evaluates new T(...), with or without a body.
func (r *resolver) creation(i int, want *typ) *typ {
	t := r.t
	n := t.Child(i, lang.FType)
	if x := t.First(i); x != n && t.Field(x) == lang.FNone && t.Kind(x) != lang.KMarkerAnnotation &&
		t.Kind(x) != lang.KAnnotation { // outer.new Inner()
		if outer := r.value(x, nil); outer.form == fClass {
			r.stack = append(r.stack, entry{class: outer.class})
			defer func(top int) { r.stack = r.stack[:top] }(len(r.stack) - 1)
		}
	}
	r.base = base{t.NameOf(n), graph.Instantiates}
	made := r.typeAt(n, graph.References)
	r.base = base{}
	r.typeArguments(i)
	diamond := t.Kind(n) == lang.KGenericType && t.First(t.ChildOf(n, lang.KTypeArguments)) == 0
	args := r.arguments(t.Child(i, lang.FArguments))
	if made.form != fClass {
		r.abandon(args)
		return made
	}
	made = r.construct(made, args, t.NameOf(n), &passing{args: args, want: want}, diamond)
	if body := t.ChildOf(i, lang.KClassBody); body != 0 {
		return r.anonymous(body, made).self
	}
	return made
}

// construct reports the call of a constructor and returns the type that is made.
func (r *resolver) construct(made *typ, args []argument, at int, p *passing, diamond bool) *typ {
	if params := made.class.open().params; diamond && len(params) > 0 {
		p.params = params
		made = made.class.typeOf(paramTypes(params))
	}
	all := r.a.methods(newBinding(p.params).apply(made), constructor)
	if len(all) == 0 {
		r.abandon(args)
		if !diamond {
			return made
		}
		f := r.a.newInference(p.params)
		f.wanted(made, p.want)
		return f.apply(made)
	}
	c, sure := r.pick([][]candidate{all}, args)
	if c == nil {
		r.abandon(args)
		return made
	}
	r.called(c, sure, at)
	c.of = made
	p.params = append(p.params[:len(p.params):len(p.params)], c.m.params...)
	return r.bind(c, p)
}

func paramTypes(params []*param) []*typ {
	out := make([]*typ, len(params))
	for i, p := range params {
		out[i] = &typ{form: fParam, param: p}
	}
	return out
}

// invocation evaluates this(...) and super(...) in a constructor.
func (r *resolver) invocation(i int) {
	t := r.t
	at := t.Child(i, lang.FConstructor)
	if x := t.Child(i, lang.FObject); x != 0 {
		r.value(x, nil)
	}
	of := r.this()
	if t.Kind(at) == lang.KSuper {
		of = r.superOf(of)
	}
	args := r.arguments(t.Child(i, lang.FArguments))
	if of.form != fClass {
		r.abandon(args)
		return
	}
	r.construct(of, args, at, &passing{args: args}, false)
}
