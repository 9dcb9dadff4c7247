package python

import (
	"strings"

	"github.com/codegraphdb/codegraph/ingest/lang"
)

// function visits a function or method; span is the node that holds its decorators. Functions
// inside of others are visited when those have ended: they run later.
func (w *walker) function(d, span int) {
	t := w.t
	name := t.FieldText(d, lang.FName)
	if name == "" {
		return
	}
	fn := w.m.functions[t.Start(d)]
	if w.r == nil {
		fn = w.declareFunction(d, span, name)
	}
	if fn == nil {
		return
	}
	outer, back := w.s, w.r.function(d, span, fn)
	s := newScope(outer, fn, nil)
	w.decorators(span, fn)
	if ps := t.Child(d, lang.FParameters); ps != 0 {
		w.parameters(ps, fn, s)
	}
	if rt := t.Child(d, lang.FReturnType); rt != 0 {
		if e := w.annotation(rt); w.r == nil {
			fn.declared = e
		}
	}
	from := w.r.enter(back)
	if outer.fn != nil && outer.inner == 0 || outer.class != nil {
		outer.set(name, &expr{op: opDef, fn: fn})
	}
	visit := func() {
		old, back := w.s, w.r.enter(from)
		w.s = s
		w.statement(t.Child(d, lang.FBody))
		w.endFunction(fn)
		w.s = old
		w.r.enter(back)
	}
	if f := w.fn(); f.fn != nil {
		f.later = append(f.later, visit)
		return
	}
	visit()
}

// endFunction visits the functions inside, and notes what a call gives.
func (w *walker) endFunction(fn *function) {
	s := w.s
	for len(s.later) > 0 {
		next := s.later[0]
		s.later = s.later[1:]
		next()
	}
	if w.r != nil {
		w.r.complexity(fn, s.complexity)
		return
	}
	e := fn.declared
	if e == nil {
		e = anyOf(s.returns...)
		switch {
		case len(s.yields) > 0:
			e = &expr{op: opMake, name: "typing.Generator", args: []*expr{anyOf(s.yields...)}}
		case e == nil && s.Dead: // it never returns: others will override it
			e = unknown
		case e == nil:
			e = none
		}
	}
	if fn.async && len(s.yields) == 0 {
		e = &expr{op: opMake, name: "typing.Coroutine", args: []*expr{e}}
	}
	if fn.context {
		e = &expr{op: opMake, name: "typing.ContextManager", args: []*expr{{op: opEach, x: e}}}
	}
	fn.result = e
}

func (w *walker) declareFunction(d, span int, name string) *function {
	t := w.t
	fn := &function{name: name, mod: w.m, class: w.s.class, async: t.ChildOf(d, lang.KTokAsync) != 0}
	fn.value = types{{kind: sFunc, fn: fn}}
	fn.outer = w.s.owner()
	w.m.functions[t.Start(d)] = fn
	w.m.inOrder = append(w.m.inOrder, fn)
	for _, dec := range decorators(t, span) {
		switch last := dec[strings.LastIndexByte(dec, '.')+1:]; last {
		case "overload":
			fn.overload = true
		case "staticmethod":
			fn.how = staticMethod
		case "classmethod", "abstractclassmethod":
			fn.how = classMethod
		case "contextmanager", "asynccontextmanager":
			fn.context = true
		default:
			if strings.HasSuffix(last, "property") || last == "getter" || last == "setter" {
				fn.how = property
			}
		}
	}
	switch name {
	case "__new__", "__init_subclass__", "__class_getitem__":
		fn.how = classMethod
	}
	switch {
	case fn.class != nil:
		fn.class.add(&member{name: name, fn: fn, at: t.Start(d), inBody: true})
	case w.s.fn == nil:
		w.enter(&object{kind: isFunc, name: name, fn: fn})
	}
	return fn
}

// owner returns the class or function of a scope, nil for the module.
func (s *scope) owner() any {
	switch {
	case s.fn != nil:
		return s.fn
	case s.class != nil:
		return s.class
	}
	return nil
}

// decorators returns the dotted names of a definition's decorators.
func decorators(t *lang.Tree, decorated int) []string {
	var out []string
	for c := range t.Kids(decorated) {
		if t.Kind(c) != lang.KDecorator {
			continue
		}
		e := t.First(c)
		if t.Kind(e) == lang.KCall {
			e = t.Child(e, lang.FFunction)
		}
		out = append(out, dotted(t, e))
	}
	return out
}

// decorators visits what stands before a definition.
func (w *walker) decorators(span int, fn *function) {
	var made []*expr
	for c := range w.t.Kids(span) {
		if w.t.Kind(c) == lang.KDecorator {
			decorator := w.value(w.t.First(c))
			made = append(made, decorator)
			w.see(applied, decorator, w.t.First(c))
		}
	}
	if w.r == nil && fn != nil && len(made) > 0 && fn.how == plainMethod && !fn.context {
		fn.decorated = &expr{op: opDecorated, fn: fn, args: made}
	}
}

// parameters declares parameters in a scope.
func (w *walker) parameters(ps int, fn *function, into *scope) {
	t := w.t
	n := 0
	for p := range t.Kids(ps) {
		name, star := parameterName(t, p)
		if name == "" {
			continue
		}
		typ, value := t.Child(p, lang.FType), t.Child(p, lang.FValue)
		x := &param{name: name, star: star}
		if typ != 0 {
			x.declared = w.annotation(typ)
		}
		if value != 0 {
			x.fallback = w.value(value)
		}
		if w.r != nil && n < len(fn.params) {
			x = fn.params[n]
		} else {
			w.typed(x, fn, n)
			fn.params = append(fn.params, x)
		}
		n++
		into.set(name, x.value)
	}
}

// parameterName returns the name of a parameter, and whether it takes several arguments.
func parameterName(t *lang.Tree, p int) (name string, star bool) {
	n := t.Child(p, lang.FName)
	if n == 0 {
		n = p
		if k := t.Kind(p); k == lang.KTypedParameter {
			n = t.First(p)
		}
	}
	if k := t.Kind(n); k == lang.KListSplatPattern || k == lang.KDictionarySplatPattern {
		n, star = t.First(n), true
	}
	if n == 0 || t.Kind(n) != lang.KIdentifier {
		return "", false
	}
	return t.Text(n), star
}

// typed says what a parameter is inside of its function.
func (w *walker) typed(p *param, fn *function, n int) {
	switch {
	case n == 0 && fn.class != nil && fn.how != staticMethod && !p.star:
		fn.self = p.name
		p.value = known(fn.class.self)
		if fn.how == classMethod {
			p.value = known(fn.class.cls)
		}
	case p.declared != nil && p.star:
		p.value = &expr{op: opMake, name: "list", args: []*expr{p.declared}}
	case p.declared != nil:
		p.value = p.declared
	case p.star:
		p.value = unknown
	default:
		p.value = &expr{op: opParam, name: p.name, fn: fn, n: int32(n), x: p.fallback,
			args: []*expr{known(types{{kind: sVariable}})}}
	}
}

// classDefinition visits a class; span is the node that holds its decorators.
func (w *walker) classDefinition(d, span int) {
	t := w.t
	name := t.FieldText(d, lang.FName)
	if name == "" {
		return
	}
	c := w.m.classes[t.Start(d)]
	if w.r == nil {
		c = w.declareClass(d, name)
	}
	if c == nil {
		return
	}
	outer, back := w.s, w.r.classDefinition(d, span, c)
	w.decorators(span, nil)
	w.bases(t.Child(d, lang.FSuperclasses), c)
	if outer.fn != nil || outer.class != nil {
		outer.set(name, &expr{op: opDef, name: name, t: c.whole})
	}
	w.r.enter(back)
	w.s = newScope(outer, nil, c)
	w.statement(t.Child(d, lang.FBody))
	w.s = outer
}

func (w *walker) declareClass(d int, name string) *class {
	c := &class{name: name, mod: w.m, members: map[string]*member{}, outer: w.s.owner()}
	c.whole = types{{kind: sClass, class: c}}
	c.one = types{{kind: sInstance, class: c}}
	c.cls = types{{kind: sClass, class: c, own: true}}
	c.self = types{{kind: sInstance, class: c, own: true}}
	w.m.classes[w.t.Start(d)] = c
	w.m.inOrder = append(w.m.inOrder, c)
	switch {
	case w.s.class != nil:
		w.s.class.add(&member{name: name, class: c, inBody: true})
	case w.s.fn == nil:
		w.enter(&object{kind: isClass, name: name, class: c})
	}
	return c
}

// bases visits what stands in the parentheses of a class.
func (w *walker) bases(args int, c *class) {
	if args == 0 {
		return
	}
	for b := range w.t.Kids(args) {
		switch w.t.Kind(b) {
		case lang.KComment:
		case lang.KKeywordArgument:
			e := w.value(w.t.Child(b, lang.FValue))
			if w.r == nil && w.t.FieldText(b, lang.FName) == "metaclass" {
				c.meta = e
			}
		default:
			e := w.typeName(b, derived)
			if w.r == nil {
				c.bases = append(c.bases, e)
				c.protocol = c.protocol || e.name == "Protocol" || e.op == opIndex && e.x.name == "Protocol"
			}
		}
	}
}
