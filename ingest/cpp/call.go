package cpp

import (
	"strings"

	"github.com/codegraphdb/codegraph/graph"
	"github.com/codegraphdb/codegraph/ingest/lang"
)

// call goes through a call and returns the type of its result.
func (r *resolver) call(i int) *typ {
	t := r.t
	fn, list := t.Child(i, lang.FFunction), t.Child(i, lang.FArguments)
	v, at, cast := r.callee(fn)
	if v.macro != nil {
		r.macroCall(v.macro, site{name: at, list: list})
		return nil
	}
	r.parts(at)
	args := r.arguments(list, nil)
	if cast && v.of == nil && !v.local {
		return nil // (T)(x), where T is not in the tree
	}
	if v.of == nil && !v.local && v.recv.name == "" {
		if e := r.byArguments(v.name, args); e != nil {
			v = r.valueOf(e, nil)
		}
	}
	if v.of == nil || v.of.kind == isVariable {
		if x := r.applied(r.follow(v.typ), "operator()", list, args...); x != nil {
			r.refer(v.of, at)
			return x
		}
	}
	return r.invoke(v, at, args)
}

// byArguments finds a function that only the classes of its arguments make known: it stands in
// their namespace.
func (r *resolver) byArguments(name string, args []*typ) *entity {
	if !r.f.cpp || strings.Contains(name, "::") {
		return nil
	}
	for _, x := range args {
		of := r.follow(x).of
		for of != nil && of.kind != isNamespace {
			of = of.scope
		}
		if of == nil {
			continue
		}
		if e := r.within(of, name, values, 0); e != nil && e.kind == isFunction {
			return e
		}
	}
	return nil
}

// callee finds what is called, and where its name is. cast tells that it stands in parentheses,
// like a type.
func (r *resolver) callee(fn int) (v value, at int, cast bool) {
	t := r.t
	switch t.Kind(fn) {
	case lang.KIdentifier, lang.KNestedTypeIdentifier, lang.KGenericType, lang.KTypeIdentifier:
		return r.name(fn), fn, false
	case lang.KMemberExpression, lang.KSelectorExpression:
		return r.member(fn), fn, false
	case lang.KParenthesizedExpression:
		inner := t.First(fn)
		switch t.Kind(inner) {
		case lang.KIdentifier, lang.KNestedTypeIdentifier, lang.KGenericType:
			return r.name(inner), inner, true
		case lang.KUnaryExpression: // (*f)(x)
			return value{typ: r.expr(inner), local: true}, inner, false
		}
	}
	return value{typ: r.expr(fn), local: true}, fn, false
}

// arguments goes through arguments and returns their types.
func (r *resolver) arguments(list int, out []*typ) []*typ {
	for c := range r.t.Kids(list) {
		if r.t.Field(c) == lang.FBody { // of a macro that is not known
			r.statement(c)
			continue
		}
		if r.t.Kind(c) == lang.KStatementBlock {
			r.statement(c)
			out = append(out, nil)
			continue
		}
		out = append(out, r.operand(c))
	}
	return out
}

// invoke adds a call of v and returns the type of its result.
func (r *resolver) invoke(v value, at int, args []*typ) *typ {
	switch {
	case v.of == nil && v.local:
		ev := lang.NoEvidence
		if s := r.follow(v.typ); s.fn != nil || s.of != nil {
			ev = lang.ByDynamic
		}
		r.out.Unresolved(r.from, v.name, ev, at)
	case v.of == nil:
		r.foreignCall(v, at)
		return r.foreignResult(v, args)
	case v.of.kind == isFunction && v.of.makes():
		r.construct(v.of.scope, at, args)
		return &typ{of: v.of.scope}
	case v.of.kind == isFunction:
		if v.recv.of == nil && v.of.scope != nil && v.of.scope.kind == isClass {
			v.recv = r.follow(r.this())
		}
		e := r.overload(v, args)
		if e == nil {
			e = r.alone(v.of, len(args))
		}
		if e == nil {
			r.out.Unresolved(r.from, v.of.name, lang.NoEvidence, at)
			return r.result(v, v.of, args)
		}
		r.out.Edge(r.from, graph.Calls, r.symbol(e), lang.ByType, at)
		return r.result(v, e, args)
	case v.of.kind.isType():
		if s := r.follow(v.typ); s.of != nil && s.of.kind == isClass && s.ptr == 0 {
			r.construct(s.of, at, args)
		}
		return v.typ
	default: // a variable or field that holds a function
		r.out.Edge(r.from, graph.CallReference, r.symbol(v.of), lang.ByDynamic, at)
	}
	if s := r.follow(v.typ); s.fn != nil {
		return s.fn
	}
	return nil
}

// makes tells whether a function is a constructor.
func (e *entity) makes() bool {
	return e.scope != nil && e.scope.kind == isClass && e.name == e.scope.name
}

// construct says that a value of a class is made, and by which constructor if one fits.
func (r *resolver) construct(class *entity, at int, args []*typ) {
	r.out.Edge(r.from, graph.Instantiates, r.symbol(class), lang.ByType, at)
	if first := r.pick(class, class.name, values); first != nil && first.kind == isFunction {
		if e := r.overload(value{of: first}, args); e != nil {
			r.out.Edge(r.from, graph.Calls, r.symbol(e), lang.ByType, at)
		}
	}
}

// result returns the type of what a function returns.
func (r *resolver) result(v value, e *entity, args []*typ) *typ {
	x := e.typed.typ
	if v.of == e && v.typ != nil {
		x = v.typ
	}
	if x == nil || x.fn == nil {
		return nil
	}
	x = x.fn
	if s := v.recv; s.of != nil {
		x = bind(x, s.of.shape().templates, s.args)
	}
	shape := e.typed.shape()
	if len(shape.templates) == 0 {
		return x
	}
	bound := make([]*typ, len(shape.templates))
	for i, name := range shape.templates {
		for n, p := range shape.params {
			if p.name == name && n < len(args) && args[n] != nil && bound[i] == nil {
				c := *args[n]
				c.ptr = max(c.ptr-p.ptr, 0)
				bound[i] = &c
			}
		}
	}
	return bind(x, shape.templates, bound)
}

// memberInitializer goes through one entry of a constructor's list: a base or a field.
func (r *resolver) memberInitializer(i int) {
	t := r.t
	fn := t.Child(i, lang.FFunction)
	args := r.arguments(t.Child(i, lang.FArguments), nil)
	name, _ := pathOf(t, fn)
	if r.scope == nil || r.scope.kind != isClass {
		return
	}
	if e := r.pick(r.scope, name, values); e != nil && e.kind == isVariable {
		r.refer(e, fn)
		if s := r.follow(e.typed.typ); s.of != nil && s.of.kind == isClass && s.ptr == 0 &&
			!e.typed.typ.ref {
			r.construct(s.of, fn, args)
		}
		return
	}
	if e := r.outward(r.scope, name, types); e != nil {
		r.refer(e, fn)
		if s := r.follow(&typ{of: e}); s.of != nil && s.of.kind == isClass {
			r.construct(s.of, fn, args)
		}
	}
}

// allocation goes through new T(...).
func (r *resolver) allocation(i int) *typ {
	t := r.t
	for c := range t.Kids(i) {
		if f := t.Field(c); f == lang.FArgument || f == lang.FIndex {
			r.rest(c)
		}
	}
	args := r.arguments(t.Child(i, lang.FArguments), nil)
	tn := t.Child(i, lang.FConstructor)
	if tn == 0 {
		return nil
	}
	r.typeNames(tn, graph.References)
	x := r.reader().plain(tn)
	if x == nil {
		return nil
	}
	x = r.reader().keep(x)
	stars := t.ChildOf(i, lang.KTokStar) != 0
	if s := r.follow(x); s.of != nil && s.of.kind == isClass && s.ptr == 0 && !stars {
		r.construct(s.of, tn, args)
	}
	out := *x
	out.ptr++
	return &out
}

// applied adds the call of an operator that belongs to the class of a value, and returns its
// result's type; nil if the class has none.
func (r *resolver) applied(s followed, name string, at int, args ...*typ) *typ {
	if at == 0 || !r.f.cpp || s.of == nil || s.of.kind != isClass || s.ptr > 0 || s.fn != nil {
		return nil
	}
	e := r.within(s.of, name, values, 0)
	if e == nil || e.kind != isFunction {
		return nil
	}
	o := r.overload(value{of: e, recv: s}, args)
	if o == nil {
		return nil
	}
	r.out.Edge(r.from, graph.Calls, r.symbol(o), lang.ByType, at)
	return r.result(value{recv: s}, o, args)
}

// operator adds the call of an operator function between two values, and returns its result's type.
func (r *resolver) operator(left, right *typ, sign int) *typ {
	if !r.f.cpp {
		return left
	}
	a, b := r.follow(left), r.follow(right)
	if (a.of == nil || a.ptr > 0) && (b.of == nil || b.ptr > 0) {
		return left
	}
	name := "operator" + r.t.Text(sign)
	if a.of != nil && a.ptr == 0 {
		if e := r.within(a.of, name, values, 0); e != nil && e.kind == isFunction {
			v := value{of: e, recv: a}
			if o := r.overload(v, []*typ{right}); o != nil {
				r.out.Edge(r.from, graph.Calls, r.symbol(o), lang.ByType, sign)
				return r.result(v, o, []*typ{right})
			}
			return left
		}
	}
	for _, s := range []followed{a, b} {
		if s.of == nil {
			continue
		}
		e := r.outward(s.of.scope, name, values)
		if e == nil || e.kind != isFunction {
			continue
		}
		args := []*typ{left, right}
		if o := r.overload(value{of: e}, args); o != nil && r.meant(o, a, b) {
			r.out.Edge(r.from, graph.Calls, r.symbol(o), lang.ByType, sign)
			return r.result(value{}, o, args)
		}
	}
	return left
}

// meant tells whether an operator function is one for these operands: it names the class or the
// enum of one of them. Else the language's own operator is meant, or one of a library.
func (r *resolver) meant(operator *entity, operands ...followed) bool {
	shape := operator.typed.shape()
	for i, x := range operands[:min(len(operands), len(shape.params))] {
		if x.of == nil || x.ptr > 0 {
			continue
		}
		if to := r.follow(shape.params[i]).of; to != nil && r.derives(x.of, to, 0) {
			return true
		}
	}
	return false
}
