package cpp

import (
	"strings"

	"github.com/codegraphdb/codegraph/graph"
	"github.com/codegraphdb/codegraph/ingest/lang"
)

var (
	intType    = &typ{name: "int", basic: true}
	zeroType   = &typ{name: "int", basic: true} // of 0, which is a pointer, too
	sizeType   = &typ{name: "unsigned long int", basic: true}
	doubleType = &typ{name: "double", basic: true}
	floatType  = &typ{name: "float", basic: true}
	boolType   = &typ{name: "bool", basic: true}
	charType   = &typ{name: "char", basic: true}
	textType   = &typ{name: "char", basic: true, ptr: 1, con: true}
	nullType   = &typ{name: "nullptr", basic: true, ptr: 1}
)

// value is what an expression gives.
type value struct {
	typ   *typ
	of    *entity // what its name stands for
	macro *macro
	local bool   // a variable of the function
	name  string // as it is written, if nothing in the tree has it
	recv  followed
}

// expr goes through an expression and returns the type of its value, nil if it is not known.
func (r *resolver) expr(i int) *typ {
	t := r.t
	switch t.Kind(i) {
	case lang.KIdentifier, lang.KNestedTypeIdentifier, lang.KGenericType, lang.KTypeIdentifier:
		v := r.name(i)
		r.use(v, i)
		return v.typ
	case lang.KMemberExpression, lang.KSelectorExpression:
		v := r.member(i)
		r.use(v, i)
		return v.typ
	case lang.KCallExpression:
		return r.call(i)
	case lang.KNewExpression:
		return r.allocation(i)
	case lang.KThis:
		return r.this()
	case lang.KNumber, lang.KRuneLiteral, lang.KString, lang.KNull, lang.KInteger:
		return r.constant(i)
	case lang.KUnaryExpression:
		return r.unary(i)
	case lang.KBinaryExpression, lang.KComparisonOperator, lang.KAssignmentExpression:
		return r.binary(i)
	case lang.KTernaryExpression:
		r.expr(t.Child(i, lang.FCondition))
		x := r.expr(t.Child(i, lang.FConsequence))
		if y := r.expr(t.Child(i, lang.FAlternative)); x == nil || x == nullType {
			return y
		}
		return x
	case lang.KTypeAssertion:
		return r.cast(i)
	case lang.KSubscriptExpression:
		return r.subscript(i)
	case lang.KLambda:
		return r.lambda(i)
	case lang.KLiteralValue:
		r.literal(i, nil)
		return nil
	case lang.KParameterDeclaration:
		return r.typeAsValue(i)
	case lang.KNone, lang.KTokOperator:
		return nil
	}
	return r.rest(i)
}

// rest goes through what has no rule of its own, and returns the type of the last part.
func (r *resolver) rest(i int) (last *typ) {
	for c := range r.t.Kids(i) {
		switch k := r.t.Kind(c); {
		case k >= lang.KTokAsync:
		case r.t.Field(c) == lang.FBody:
			r.statement(c)
		default:
			last = r.expr(c)
		}
	}
	return last
}

// typeAsValue goes through a type where a value may stand: sizeof(x), the argument of a macro.
func (r *resolver) typeAsValue(i int) *typ {
	tn := r.t.Child(i, lang.FType)
	if r.t.Kind(tn) == lang.KTypeIdentifier {
		if l := r.localNamed(r.t.Text(tn)); l != nil {
			return l.typ
		}
		if v := r.name(tn); v.of != nil && !v.of.kind.isType() || v.macro != nil {
			r.use(v, tn)
			return v.typ
		}
	}
	r.typeNames(tn, graph.References)
	return r.reader().of(i, i)
}

func (r *resolver) constant(i int) *typ {
	switch r.t.Kind(i) {
	case lang.KString:
		for c := range r.t.Kids(i) {
			r.expr(c)
		}
		return textType
	case lang.KRuneLiteral:
		return charType
	case lang.KNull:
		if r.t.Text(i) == "nullptr" {
			return nullType
		}
		return boolType
	case lang.KInteger: // sizeof
		r.rest(i)
		return sizeType
	default:
		text := r.t.Text(i)
		if strings.ContainsAny(text, ".") || !strings.HasPrefix(text, "0x") &&
			strings.ContainsAny(text, "eE") {
			if strings.HasSuffix(strings.ToLower(text), "f") {
				return floatType
			}
			return doubleType
		}
		return integerType(text)
	}
}

// integerType returns the type of an integer as its last letters say it: 1, 2u, 3ull.
func integerType(text string) *typ {
	last := strings.ToLower(text[len(strings.TrimRight(text, "uUlL")):])
	switch {
	case text == "0":
		return zeroType
	case last == "":
		return intType
	}
	name := strings.Repeat("long ", strings.Count(last, "l")) + "int"
	if strings.Contains(last, "u") {
		name = "unsigned " + name
	}
	return &typ{name: name, basic: true}
}

// this returns the type of the object that a method belongs to.
func (r *resolver) this() *typ {
	if r.scope == nil || r.scope.kind != isClass {
		return nil
	}
	return &typ{of: r.scope, ptr: 1, con: r.fn != nil && r.fn.has(isConst)}
}

// name finds what a name stands for.
func (r *resolver) name(i int) value {
	path, last := pathOf(r.t, i)
	if l := r.localNamed(path); l != nil {
		if l.is != nil {
			return value{typ: &typ{of: l.is}, of: l.is}
		}
		return value{typ: l.typ, local: true, name: path}
	}
	if m := r.macros.named(path, r.t.Start(i)); m != nil {
		return value{macro: m, name: path}
	}
	e := r.outward(r.scope, path, anything)
	if e == nil {
		return value{name: path, typ: r.foreignType(i, path), local: r.ambiguous(path)}
	}
	v := r.valueOf(e, r.templateArguments(i, last))
	if e.kind == isVariable && e.scope != nil && e.scope.kind == isClass && r.this().isConst() {
		v.typ = r.constField(v.typ)
	}
	return v
}

func (x *typ) isConst() bool { return x != nil && x.con }

// constField returns the type of a field of an object that does not change.
func (r *resolver) constField(x *typ) *typ {
	if s := r.follow(x); s.of != nil && s.of.kind == isClass && s.ptr == 0 && !x.ref {
		return &typ{of: s.of, args: s.args, con: true}
	}
	return x
}

// ambiguous tells whether the tree has a name more than once, none nearer than the others.
func (r *resolver) ambiguous(name string) bool {
	e := r.a.names.find(nameIn{name: name})
	return e != nil && e.many
}

// templateArguments returns those that a name is followed by.
func (r *resolver) templateArguments(i, last int) []*typ {
	if c := r.t.Child(i, lang.FName); c != 0 {
		i = c
	}
	if last == i || r.t.Kind(i) != lang.KGenericType {
		return nil
	}
	return r.reader().arguments(r.t.Child(i, lang.FTypeArguments))
}

// valueOf returns the value of an entity.
func (r *resolver) valueOf(e *entity, args []*typ) value {
	v := value{of: e}
	switch {
	case e.kind.isType():
		v.typ = &typ{of: e, args: args}
	case e.kind == isFunction:
		v.typ = bind(e.typed.typ, e.typed.shape().templates, args)
	default:
		v.typ = e.typed.typ
	}
	return v
}

// use refers to what a name stands for where it is not called.
func (r *resolver) use(v value, at int) {
	switch {
	case v.macro != nil:
		r.expand(v.macro, site{name: at})
	case v.of != nil && !v.local:
		r.refer(v.of, at)
	}
	r.parts(at)
}

// parts refers to what else stands in a name: classes that qualify it, and types among its template
// arguments.
func (r *resolver) parts(i int) {
	r.qualifiers(i)
	each(r.t, i, func(part int) {
		if r.t.Kind(part) != lang.KGenericType {
			return
		}
		for c := range r.t.Kids(r.t.Child(part, lang.FTypeArguments)) {
			r.expr(c)
		}
	})
}

// qualifiers refers to the classes in front of the last part of a name.
func (r *resolver) qualifiers(i int) {
	if r.t.Kind(i) != lang.KNestedTypeIdentifier {
		return
	}
	path := ""
	for c := range r.t.Kids(i) {
		if r.t.Field(c) == lang.FName {
			return
		}
		part, last := pathOf(r.t, c)
		path += part
		if e := r.outward(r.scope, path, scopes); e != nil && e.kind.isType() {
			r.refer(e, last)
		}
		path += "::"
	}
}

// member finds the field or method in a.b or a->b.
func (r *resolver) member(i int) value {
	t := r.t
	arrow := t.Kind(i) == lang.KSelectorExpression
	object := r.expr(t.Child(i, lang.FObject))
	at := t.Last(i)
	name, last := pathOf(t, at)
	if r.a.base.DropReceivers {
		return value{name: name, local: true}
	}
	s := r.follow(object)
	if arrow && s.ptr == 0 && s.fn == nil {
		r.applied(s, "operator->", t.Child(i, lang.FOperator))
		s = r.follow(r.pointee(s))
	}
	if s.of == nil {
		v := value{name: name, recv: s, typ: r.foreignMember(s, name)}
		v.local = s.name == "" || s.basic
		return v
	}
	e := r.memberOf(s, name)
	if e == nil {
		return value{name: name, local: true}
	}
	v := r.valueOf(e, r.templateArguments(at, last))
	v.recv = s
	v.typ = bind(v.typ, s.of.shape().templates, s.args)
	if s.con && e.kind == isVariable {
		v.typ = r.constField(v.typ)
	}
	return v
}

// memberOf finds a member of a class, by its name or as Base::name.
func (r *resolver) memberOf(s followed, name string) *entity {
	if qual, plain := cut(name); qual != "" {
		base := r.outward(r.scope, qual, scopes)
		if base == nil {
			base = r.within(s.of, qual, scopes, 0)
		}
		if base == nil {
			return nil
		}
		return r.within(base, plain, anything, 0)
	}
	return r.within(s.of, name, anything, 0)
}

func (r *resolver) unary(i int) *typ {
	sign := r.t.Child(i, lang.FOperator)
	op := r.t.Slice(r.t.Start(i), r.t.Start(i)+1)[0]
	var args []*typ
	if sign != 0 {
		op = r.t.Bytes(sign)[0]
		if r.t.Start(sign) > r.t.Start(i) { // x++
			args = []*typ{intType}
		}
	}
	x := r.rest(i)
	if sign != 0 {
		if y := r.applied(r.follow(x), "operator"+r.t.Text(sign), sign, args...); y != nil {
			return y
		}
	}
	switch op {
	case '!':
		return boolType
	case '*':
		return r.indexed(x)
	case '&':
		if x == nil {
			return nil
		}
		c := *x
		c.ptr++
		return &c
	}
	return x
}

func (r *resolver) subscript(i int) *typ {
	x := r.expr(r.t.Child(i, lang.FObject))
	index := r.expr(r.t.Child(i, lang.FIndex))
	if y := r.applied(r.follow(x), "operator[]", r.t.Child(i, lang.FOperator), index); y != nil {
		return y
	}
	return r.indexed(x)
}

// binary goes through operands side by side, and through both sides of an assignment.
func (r *resolver) binary(i int) *typ {
	t := r.t
	var left *typ
	sign := 0
	for c := range t.Kids(i) {
		if t.Kind(c) == lang.KTokOperator {
			sign = c
			continue
		}
		if t.Kind(c) == lang.KLiteralValue {
			r.literal(c, left)
			continue
		}
		x := r.operand(c)
		if sign == 0 {
			left = x
			continue
		}
		left = r.operator(left, x, sign)
	}
	if t.Kind(i) == lang.KComparisonOperator {
		return boolType
	}
	return left
}

func (r *resolver) cast(i int) *typ {
	t := r.t
	tn := t.Child(i, lang.FType)
	if t.Kind(tn) != lang.KParameterDeclaration {
		r.expr(t.Child(i, lang.FValue))
		return r.reader().plain(tn)
	}
	r.typeNames(t.Child(tn, lang.FType), graph.References)
	x := r.reader().of(tn, tn)
	if v := t.Child(i, lang.FValue); t.Kind(v) == lang.KLiteralValue {
		r.literal(v, x)
	} else {
		r.expr(v)
	}
	return x
}

func (r *resolver) lambda(i int) *typ {
	t, n := r.t, len(r.locals)
	for c := range t.Kids(i) {
		if t.Field(c) != lang.FArgument {
			continue
		}
		x := r.expr(c)
		if t.Kind(c) == lang.KAssignmentExpression { // [x = f()]
			r.locals = append(r.locals, local{name: t.FieldText(c, lang.FLeft), typ: x})
		}
	}
	r.parameters(t.Child(i, lang.FParameters))
	if body := t.Child(i, lang.FBody); body != 0 {
		r.statement(body)
	}
	r.locals = r.locals[:n]
	out := &typ{}
	if result := t.Child(i, lang.FReturnType); result != 0 {
		r.typeNames(result, graph.References)
		out = r.reader().of(result, result)
	}
	return &typ{fn: out}
}

// literal goes through {a, .b = c}, which makes a value of type x.
func (r *resolver) literal(i int, x *typ) {
	t := r.t
	s := r.follow(x)
	for c := range t.Kids(t.Child(i, lang.FArguments)) {
		inner := x
		v := c
		if t.Kind(c) == lang.KKeyedElement {
			inner, v = nil, t.Child(c, lang.FValue)
			if k := t.Child(c, lang.FKey); s.of != nil {
				if e := r.within(s.of, t.Text(k), anything, 0); e != nil {
					r.refer(e, k)
					inner = e.typed.typ
				}
			}
		} else if s.ptr > 0 {
			c := *x
			c.ptr = max(c.ptr-1, 0)
			inner = &c
		}
		if t.Kind(v) == lang.KLiteralValue {
			r.literal(v, inner)
		} else {
			r.statement(v)
		}
	}
}
