package java

import (
	"github.com/codegraphdb/codegraph/graph"
	"github.com/codegraphdb/codegraph/ingest/lang"
)

// statements visits the children of i as statements.
func (r *resolver) statements(i int) {
	for x := range r.t.Kids(i) {
		r.statement(x)
	}
}

// scoped visits the children of i; what they declare ends with them.
func (r *resolver) scoped(i int) {
	top := len(r.stack)
	r.statements(i)
	r.stack = r.stack[:top]
}

// statement visits a statement or, where one stands, an expression.
func (r *resolver) statement(i int) {
	t := r.t
	switch k := t.Kind(i); k {
	case lang.KComment, lang.KBreakStatement, lang.KContinueStatement:
	case lang.KBlock, lang.KConstructorBody, lang.KFinallyClause,
		lang.KThrowStatement, lang.KExpressionStatement, lang.KError,
		lang.KTryStatement, lang.KTryWithResourcesStatement:
		r.scoped(i)
	case lang.KResourceSpecification:
		r.statements(i)
	case lang.KForStatement, lang.KDoStatement, lang.KCatchClause:
		r.complexity++
		r.scoped(i)
	case lang.KIfStatement, lang.KWhileStatement:
		r.conditional(i)
	case lang.KLabeledStatement:
		r.statement(t.Last(i))
	case lang.KLocalVariableDeclaration:
		r.local(i)
	case lang.KResource, lang.KCatchFormalParameter, lang.KEnhancedForStatement:
		r.single(i)
	case lang.KReturnStatement, lang.KYieldStatement:
		r.give(t.First(i))
	case lang.KExplicitConstructorInvocation:
		r.invocation(i)
	default:
		if declares(k) {
			r.localClass(i)
			return
		}
		r.value(i, nil)
	}
}

// conditional visits if and while. What its condition names stays known after it if the way through
// its body does not come back: if (!(x instanceof T t)) return;
func (r *resolver) conditional(i int) {
	t := r.t
	r.complexity++
	top := len(r.stack)
	r.value(t.Child(i, lang.FCondition), nil)
	named := len(r.stack)
	for _, f := range []lang.Field{lang.FConsequence, lang.FBody, lang.FAlternative} {
		if x := t.Child(i, f); x != 0 {
			r.statement(x)
			r.stack = r.stack[:named]
		}
	}
	if t.Child(i, lang.FAlternative) != 0 || !leaves(t, t.Child(i, lang.FConsequence)) {
		r.stack = r.stack[:top]
	}
}

// leaves tells whether the code after a statement is not reached through it.
func leaves(t *lang.Tree, i int) bool {
	switch t.Kind(i) {
	case lang.KReturnStatement, lang.KThrowStatement, lang.KBreakStatement, lang.KContinueStatement,
		lang.KYieldStatement:
		return true
	case lang.KBlock:
		return leaves(t, t.Last(i))
	}
	return false
}

// give visits what a method, lambda or switch gives.
func (r *resolver) give(x int) {
	if x == 0 {
		return
	}
	if r.body == nil {
		r.value(x, nil)
		return
	}
	b := r.body
	given := r.value(x, b.want)
	b.given = r.a.common(b.given, given)
}

// local visits the declaration of local variables.
func (r *resolver) local(i int) {
	t := r.t
	r.annotations(i)
	written := t.Child(i, lang.FType)
	s := readType(t, written)
	var typ *typ
	if s.form != fClass || s.name != "var" {
		r.useTypes(written, graph.References)
		typ = r.typ(s)
	}
	for d := range t.Kids(i) {
		if t.Kind(d) == lang.KVariableDeclarator {
			r.variable(d, typ)
		}
	}
}

// variable declares a local variable; without a type it has that of its value.
func (r *resolver) variable(d int, of *typ) {
	t := r.t
	for range dimensions(t, d) {
		of = &typ{form: fArray, elem: of}
	}
	name, value := t.Child(d, lang.FName), t.Child(d, lang.FValue)
	if of != nil {
		r.declare(name, of) // a lambda may refer to it
	}
	if value != 0 {
		if given := r.value(value, of); of == nil {
			r.declare(name, given)
		}
	}
}

// single visits what declares one variable and has its own form: for (T x : xs), a resource, what
// is caught.
func (r *resolver) single(i int) {
	t := r.t
	top := len(r.stack)
	r.annotations(i)
	name, value, written := t.Child(i, lang.FName), t.Child(i, lang.FValue), t.Child(i, lang.FType)
	if name == 0 { // try (x)
		r.implicitCall(r.value(t.First(i), nil), "close", t.First(i))
		return
	}
	if t.Kind(i) == lang.KCatchFormalParameter {
		r.declare(name, r.caught(t.ChildOf(i, lang.KCatchType)))
		return
	}
	given := unknown
	if value != 0 {
		given = r.value(value, nil)
	}
	if t.Kind(i) == lang.KEnhancedForStatement {
		r.implicitCall(given, "iterator", value)
		given = r.each(given)
	}
	if s := readType(t, written); s.form != fClass || s.name != "var" {
		r.useTypes(written, graph.References)
		given = r.typ(arrayOf(s, dimensions(t, i)))
	}
	r.declare(name, given)
	if t.Kind(i) == lang.KResource {
		r.implicitCall(given, "close", name)
	}
	if t.Kind(i) == lang.KEnhancedForStatement {
		r.complexity++
		r.statement(t.Child(i, lang.FBody))
		r.stack = r.stack[:top]
	}
}

// implicitCall reports a method of the tree, without parameters, that a statement calls.
func (r *resolver) implicitCall(on *typ, name string, at int) {
	if r.out == nil || at == 0 {
		return
	}
	if found := countFits(r.a.methods(on, name), 0); len(found) > 0 && found[0].m.class.file != nil {
		r.out.EdgeAt(r.from, graph.Calls, found[0].m.sym, lang.ByDynamic, r.out.SiteOf(at))
	}
}

// caught returns what all the types are that a clause catches.
func (r *resolver) caught(list int) *typ {
	var out *typ
	for x := range r.t.Kids(list) {
		if r.t.Kind(x) != lang.KComment {
			out = r.a.common(out, r.typeAt(x, graph.References))
		}
	}
	return orUnknown(out)
}

// each returns what a loop over something gives.
func (r *resolver) each(over *typ) *typ {
	if over.form == fArray {
		return over.elem
	}
	iterable := r.a.jdkType("java/lang/Iterable").class
	if s := r.a.super(over, iterable); s != nil {
		if s == iterable.self || len(iterable.open().params) == 0 {
			return unknown
		}
		return bindingOf(s).apply(&typ{form: fParam, param: iterable.params[0]})
	}
	return unknown
}

// switchOver visits a switch, as a statement or for its value.
func (r *resolver) switchOver(i int, want *typ) *typ {
	t := r.t
	over := r.value(t.Child(i, lang.FCondition), nil)
	outer := r.body
	yields := &body{want: want}
	for x := range t.Kids(t.Child(i, lang.FBody)) {
		top := len(r.stack)
		for s := range t.Kids(x) {
			switch k := t.Kind(s); {
			case k == lang.KSwitchLabel:
				r.complexity++
				r.label(s, over)
			case k == lang.KExpressionStatement && t.Kind(x) == lang.KSwitchRule:
				yields.given = r.a.common(yields.given, r.value(t.First(s), want))
			default:
				r.inSwitch(s, yields)
			}
		}
		if t.Kind(x) == lang.KSwitchRule {
			r.stack = r.stack[:top]
		}
	}
	r.body = outer
	return orUnknown(yields.given)
}

// inSwitch visits a statement of a switch: return leaves the method, yield the switch.
func (r *resolver) inSwitch(s int, yields *body) {
	outer := r.body
	if r.yieldsIn(s) {
		r.body = yields
	}
	r.statement(s)
	r.body = outer
}

// yieldsIn tells whether a yield stands in a statement.
func (r *resolver) yieldsIn(s int) bool {
	for n := s; n < r.t.Next(s); n++ {
		if r.t.Kind(n) == lang.KYieldStatement {
			return true
		}
	}
	return false
}

// label visits case x, y: constants of an enum have no qualifier there.
func (r *resolver) label(i int, over *typ) {
	t := r.t
	for x := range t.Kids(i) {
		switch t.Kind(x) {
		case lang.KPattern, lang.KTypePattern, lang.KRecordPattern:
			r.pattern(x)
		case lang.KIdentifier:
			if over.form == fClass && over.class.kind == graph.Enum {
				r.member(operand{typ: over, isType: true}, x)
				continue
			}
			r.value(x, nil)
		case lang.KGuard:
			r.value(t.First(x), nil)
		case lang.KComment:
		default:
			r.value(x, nil)
		}
	}
}

// pattern declares what a pattern names.
func (r *resolver) pattern(i int) {
	t := r.t
	switch t.Kind(i) {
	case lang.KTypePattern, lang.KRecordPatternComponent:
		written, name := t.First(i), t.Last(i)
		if written == 0 || name == written {
			return
		}
		if s := readType(t, written); s.name == "var" && s.form == fClass {
			r.declare(name, unknown)
			return
		}
		r.declare(name, r.typeAt(written, graph.References))
		return
	case lang.KRecordPattern:
		r.recordPattern(i)
		return
	}
	for x := range t.Kids(i) {
		r.pattern(x)
	}
}

// recordPattern declares what R(var a, T b) names: var has the type of its component.
func (r *resolver) recordPattern(i int) {
	t := r.t
	head := t.First(i)
	of := unknown
	if t.Kind(head) == lang.KIdentifier {
		if c := r.simple(t.Text(head)); c != nil {
			of = c
			r.useType(c, graph.References, head)
		}
	} else {
		of = r.typeAt(head, graph.References)
	}
	n := 0
	for x := range t.Kids(t.ChildOf(i, lang.KRecordPatternBody)) {
		if t.Kind(x) == lang.KComment {
			continue
		}
		written := t.First(x)
		if t.Kind(x) == lang.KRecordPatternComponent && t.Text(written) == "var" {
			r.declare(t.Last(x), r.component(of, n))
		} else {
			r.pattern(x)
		}
		n++
	}
}

// component returns the type of the nth component of a record.
func (r *resolver) component(of *typ, n int) *typ {
	if of.form != fClass {
		return unknown
	}
	for _, m := range of.class.open().methods[constructor] {
		if n < len(m.args) && len(m.args) == len(of.class.record) {
			return bindingOf(of).apply(m.args[n])
		}
	}
	return unknown
}

// localClass declares a type of a function and visits it.
func (r *resolver) localClass(i int) {
	c := reader{t: r.t, f: r.f}.class(i, nil)
	r.stack = append(r.stack, entry{name: c.name, isType: true, typ: c.typeOf(nil)})
	r.enterLocal(c)
	r.heritage(i, c)
	r.classBody(i, c)
}

// anonymous visits the body of new T() { ... } and returns its class.
func (r *resolver) anonymous(body int, of *typ) *class {
	c := newClass("", nil, r.f)
	reader{t: r.t, f: r.f}.members(body, c)
	c.number()
	c.link, c.supers = linked, []*typ{of}
	if of.class.isInterface() {
		c.supers = []*typ{r.a.jdkType("java/lang/Object"), of}
	}
	r.enterLocal(c)
	r.visit(body, c)
	return c
}

// enterLocal looks up the names in a type of a function.
func (r *resolver) enterLocal(c *class) {
	top := len(r.stack)
	if c.link != linked {
		r.a.linkAbove(c, &r.names)
		r.stack = r.stack[:top]
	}
	r.stack = append(r.stack, entry{class: c})
	r.a.membersOf(c, &r.names)
	for _, inner := range c.nested {
		r.enterLocal(inner)
	}
	r.stack = r.stack[:top]
}
