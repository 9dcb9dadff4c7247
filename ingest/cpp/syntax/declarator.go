package syntax

import "github.com/codegraphdb/codegraph/ingest/lang"

// specifiers reads what stands before the declarators: a type, and words about it.
func (p *parser) specifiers(d *declaring) {
	for p.i < p.stop && !d.call {
		k := p.op()
		switch k {
		case kwQualifier, kwTypename:
			p.constant(d.node)
			p.i++
		case kwStatic, kwExtern, kwVirtual, kwFriend:
			p.b.Add(d.node, lang.FNone, p.leaf(modifiers[k], p.i, p.i+1))
			p.i++
		case kwTypedef:
			d.alias = true
			p.i++
		case kwAlign, '[':
			before := p.i
			p.attributes()
			if p.i == before {
				return
			}
		case kwBuiltin, kwAuto:
			if d.typ == 0 || d.weak {
				d.weak = false
				d.typ = p.leaf(lang.KPredefinedType, p.i, p.i+1)
			}
			p.b.End(d.typ, p.t[p.i].end)
			p.i++
		case kwTypeof:
			p.typeOfValue(d)
		case kwStruct, kwClass, kwUnion, kwEnum:
			d.typ = p.tagged()
		default:
			if d.typ != 0 && !d.weak || !p.name(p.i) && k != opScope || !p.typeName(d) {
				return
			}
		}
	}
}

// constant notes a const, which tells overloads apart.
func (p *parser) constant(n node) {
	if p.cpp && p.op() == kwQualifier && p.word(p.i) == "const" {
		p.b.Add(n, lang.FNone, p.leaf(lang.KTokConst, p.i, p.i+1))
	}
}

var modifiers = map[op]lang.Kind{kwStatic: lang.KTokStatic, kwExtern: lang.KTokExtern,
	kwVirtual: lang.KTokVirtual, kwFriend: lang.KTokFriend}

// typeOfValue reads typeof(x) or decltype(x).
func (p *parser) typeOfValue(d *declaring) {
	n := p.leaf(lang.KTypeQuery, p.i, p.i+1)
	p.i++
	if p.op() == '(' {
		p.between(p.i, func() { p.b.Add(n, lang.FValue, p.expression()) })
	}
	d.typ = n
}

// row is names that stand side by side: a type, what is declared, macros that say something.
type row struct {
	at  [8]int // where each begins
	n   int
	end int // behind the last
}

func (p *parser) row(i int) row {
	r := row{end: i}
	for r.n < len(r.at) {
		e := p.qualified(r.end, inType)
		if e == r.end {
			break
		}
		r.at[r.n] = r.end
		r.n++
		r.end = e
	}
	return r
}

// until returns where name k of a row ends.
func (r *row) until(k int) int {
	if k+1 < r.n {
		return r.at[k+1]
	}
	return r.end
}

// choose returns the last of the first n names that does not look like a macro, else the last.
func (p *parser) choose(r *row, n int) int {
	for k := n - 1; k >= 0; k-- {
		if !p.attribute(r.at[k]) {
			return k
		}
	}
	return n - 1
}

// typeName reads the names before a declarator, one of which is the type. It returns false if what
// stands here is declared without one.
func (p *parser) typeName(d *declaring) bool {
	r := p.row(p.i)
	if r.n == 0 {
		return false
	}
	types, next := r.n-1, none // the last name is what is declared
	if r.end < p.stop {
		next = p.t[r.end].op
	}
	switch next {
	case '*', '&', opAnd, opScope, opDots:
		types = r.n
	case kwAlign:
		types = max(r.n-1, 1)
	case kwQualifier, kwBuiltin, kwStruct, kwUnion, kwEnum, kwClass, kwStatic, kwExtern, kwVirtual,
		kwTypedef, kwFriend, kwTypename, kwTypeof, kwAuto:
		if next != kwQualifier || p.typeFollows(r.end) { // macros before the type
			p.i = r.end
			return true
		}
		types = r.n
	case '(':
		switch {
		case r.n > 1 && p.t[r.end+1].op == '(' && p.attribute(r.at[r.n-1]): // T f OF((int a))
			types = r.n - 2
		case r.n > 2 && p.attribute(r.at[r.n-1]) && !p.attribute(r.at[r.n-2]) &&
			!p.attribute(r.at[r.n-3]) && d.class != "": // T x GUARDED_BY(mu)
			types = r.n - 2
		case r.n > 1 && p.renames(r.at[r.n-1]) && p.t[r.end].start == p.t[r.end-1].end:
		case p.wraps(r.end) && (r.n > 1 || !p.attribute(r.at[0]) || p.star(r.end+1) > 0):
			types = r.n
		case r.n == 1 && !d.param:
			return p.called(d, &r)
		}
	}
	if d.param && types == 0 {
		types = 1
	}
	if types == 0 {
		return false
	}
	k := p.choose(&r, types)
	d.weak = false
	d.typ = p.path(r.at[k], r.until(k), lang.KTypeIdentifier)
	p.i = r.until(types - 1)
	return true
}

// wraps tells whether a declarator stands in parentheses: (*f)(int), (f)(int), (*a)[3].
func (p *parser) wraps(open int) bool {
	end := int(p.t[open].pair)
	after := p.t[end+1].op
	return p.star(open+1) > 0 && (after == '(' || after == '[' ||
		p.name(end+1) && p.t[end+2].op == '(' && p.t[end+3].op == '(') || // (*f) OF((int a))
		p.name(open+1) && end == open+2 && after == '('
}

// typeFollows tells whether a type stands behind qualifiers: MACRO const char *x.
func (p *parser) typeFollows(i int) bool {
	for i < p.stop && p.t[i].op == kwQualifier {
		i++
	}
	switch p.t[i].op {
	case kwBuiltin, kwStruct, kwUnion, kwEnum, kwClass, kwAuto:
		return true
	}
	e := p.qualified(i, inType)
	return e > i && e < p.stop && (p.name(e) || p.t[e].op == '*' || p.t[e].op == '&')
}

// called reads a name that parentheses follow, where no type stands before it: a constructor, a
// function without a type, a type with a declarator in parentheses, or a macro.
func (p *parser) called(d *declaring, r *row) bool {
	open := r.end
	end := int(p.t[open].pair)
	after := &p.t[end+1]
	plain := p.t[r.at[0]].op == none && r.end == r.at[0]+1
	switch {
	case d.weak, !plain, p.word(r.at[0]) == d.class, // ~A, operator bool, A::A
		after.op == '{', after.op == ':' && p.cpp, after.op == kwQualifier && d.class != "",
		p.oldStyle(open):
		return false
	case end+1 < p.stop && after.form == word && !after.fresh, // MACRO(x) int f();
		!d.local && d.class == "" && p.heads(end+1): // API(int), and f(void); in the next line
		d.typ, d.weak = p.path(r.at[0], r.end, lang.KTypeIdentifier), true
		p.i = end + 1
		return true
	}
	d.call = true
	return false
}

// renames tells whether a macro at i stands around the name of a function: PREFIX(f)(int a).
func (p *parser) renames(i int) bool {
	return i+4 < p.stop && p.t[i+1].op == '(' && p.name(i+2) && p.t[i+3].op == ')' &&
		p.t[i+4].op == '(' && p.attribute(i)
}

// heads tells whether the name and the parameters of a function stand at i, right below the line
// before.
func (p *parser) heads(i int) bool {
	if i+2 >= p.stop || !p.name(i) || p.attribute(i) || p.t[i+1].op != '(' || p.gap(i) {
		return false
	}
	first, second := p.t[i+2], p.t[i+3]
	return first.form == word && (first.op != none || second.form == word || second.op == '*')
}

// declarator is a name with what belongs to its type.
type declarator struct {
	node     node
	function bool
	pointer  bool // to a function
	open     int  // where its parameters begin
}

// declarator reads a name with what stands around it into a node.
func (p *parser) declarator(n node, d *declaring) declarator {
	x := declarator{node: n}
	p.pointers(n)
	if p.op() == '(' && (!d.param || p.nests(p.i+1)) {
		p.nested(&x, d)
	} else if r := p.row(p.i); r.n > 0 && p.renames(r.at[r.n-1]) {
		p.i = r.end
		p.nested(&x, d)
	} else if p.i < p.stop {
		p.declared(&x)
	}
	for p.suffix(&x, d) {
	}
	p.b.End(n, p.t[p.i-1].end)
	return x
}

// star returns the place of the sign that makes a declarator in parentheses a pointer or reference,
// 0 if there is none: *f, CALLBACK *f.
func (p *parser) star(i int) int {
	if p.name(i) && p.attribute(i) {
		i++
	}
	switch p.t[i].op {
	case '*', '&', '^', opAnd:
		return i
	}
	return 0
}

// nests tells whether what stands in parentheses is a declarator, not parameters.
func (p *parser) nests(i int) bool {
	return p.star(i) > 0 || p.name(i) && p.t[i+1].op == ')' && p.t[i+2].op == '('
}

func (p *parser) pointers(n node) {
	for p.i < p.stop {
		switch p.op() {
		case '*', '^':
			p.b.Add(n, lang.FNone, p.leaf(lang.KTokStar, p.i, p.i+1))
		case '&', opAnd:
			p.b.Add(n, lang.FNone, p.leaf(lang.KTokReference, p.i, p.i+1))
		case opDots:
			p.b.Add(n, lang.FNone, p.leaf(lang.KSpreadElement, p.i, p.i+1))
		case kwQualifier, opScope:
		case kwAlign:
			p.i++
			p.skipParens()
			continue
		default:
			if r := p.row(p.i); r.n > 0 && r.end < p.stop && (p.t[r.end].op == '*' ||
				p.t[r.end].op == opScope) { // FAR *x, A::*x
				p.i = r.end
				continue
			}
			return
		}
		p.i++
	}
}

// nested reads a declarator in parentheses: (*f)(int), (name)(int).
func (p *parser) nested(x *declarator, d *declaring) {
	open := p.i
	behind := p.t[p.t[open].pair+1].op
	p.between(open, func() {
		if behind == '(' && p.star(p.i) > 0 {
			p.b.Add(x.node, lang.FNone, p.leaf(lang.KFunctionType, p.i, p.i+1))
			x.pointer = true
			p.i = p.star(p.i) + 1
		}
		p.pointers(x.node)
		if p.op() == '(' {
			p.nested(x, d)
		} else {
			p.declared(x)
		}
		for p.suffix(x, d) {
		}
	})
}

// declared reads the name.
func (p *parser) declared(x *declarator) {
	r := p.row(p.i)
	if r.n == 0 {
		return
	}
	k := p.choose(&r, r.n)
	p.b.Add(x.node, lang.FName, p.path(r.at[k], r.until(k), lang.KIdentifier))
	p.i = r.end
	if k < r.n-1 && p.op() == '(' {
		if p.t[p.i+1].op == '(' { // int f OF((int a));
			p.i++
			return
		}
		p.skipParens() // int x ALIGNED(8);
	}
}

// suffix reads one thing behind a name; false if there is none.
func (p *parser) suffix(x *declarator, d *declaring) bool {
	called := x.function || x.pointer
	switch k := p.op(); {
	case k == '[' && p.t[p.i+1].op == '[', k == kwAlign:
		p.attributes()
	case k == '[':
		p.b.Add(x.node, lang.FNone, p.leaf(lang.KTokStar, p.i, p.i+1))
		p.step()
	case k == '(' && called:
		p.skipParens()
	case x.pointer && p.i < p.stop && p.name(p.i) && p.t[p.i+1].op == '(': // (*f) OF((int a))
		p.i++
		p.skipParens()
	case k == '(' && d.param:
		p.b.Add(x.node, lang.FNone, p.leaf(lang.KFunctionType, p.i, p.i+1))
		x.pointer = true
		p.skipParens()
	case k == '(' && p.parametersAt(p.i, d):
		x.function, x.open = true, p.i
		p.b.Add(x.node, lang.FParameters, p.parameters())
	case k == kwAsm:
		p.i++
		p.skipParens()
	case called && (k == kwQualifier || k == '&' || k == opAnd):
		p.constant(x.node)
		p.i++
	case called && (k == kwNoexcept || k == kwThrow):
		p.i++
		p.skipParens()
	case x.function && k == kwRequires:
		p.requires()
	case x.function && k == opArrow:
		p.i++
		p.b.Add(x.node, lang.FReturnType, p.parameter())
	case x.function && p.i < p.stop && p.name(p.i) && !p.t[p.i].fresh || // override, a macro
		x.function && p.i < p.stop && p.name(p.i) && p.attribute(p.i):
		if !p.cpp && p.oldStyle(x.open) {
			return false
		}
		p.i++
		p.skipParens()
	default:
		return false
	}
	return true
}

// parametersAt tells whether the parentheses behind a name hold parameters, not values.
func (p *parser) parametersAt(open int, d *declaring) bool {
	end := int(p.t[open].pair)
	if end == open+1 || !p.cpp {
		return end == open+1 || !d.local || !p.valuesAt(open+1, end)
	}
	if d.typ == 0 && !d.local { // a constructor, a function without a type
		return true
	}
	return !p.valuesAt(open+1, end) && (!d.local || p.declares(open+1, end))
}

// valuesAt tells whether what stands in parentheses begins like no parameter can.
func (p *parser) valuesAt(i, end int) bool {
	switch t := &p.t[i]; t.op {
	case kwBuiltin: // int(x) is a value
		return p.t[i+1].op == '('
	case none:
		if t.form != word {
			return true
		}
		e := p.qualified(i, inType)
		switch p.t[e].op {
		case '.', opArrow, '+', '-', '/', '%', '?', opEqual, opOrder, opStep, opOr, opShift:
			return true
		case '(':
			return p.t[e+1].op != '*' && e+1 < end
		}
	case '&', '*', '-', '+', '!', '~', '(', '{', kwThis, kwNew, kwConst, kwSizeof, kwCast, opStep:
		return true
	}
	return false
}

// declares tells whether the first thing in parentheses is a parameter with a name, or a type that
// cannot be a value.
func (p *parser) declares(i, end int) bool {
	switch p.t[i].op {
	case kwBuiltin, kwQualifier, kwStruct, kwClass, kwUnion, kwEnum, kwTypename, kwAuto, opDots:
		return true
	}
	e := p.qualified(i, inType)
	if e == i || e >= end {
		return false
	}
	for p.t[e].op == '*' || p.t[e].op == '&' || p.t[e].op == opAnd || p.t[e].op == kwQualifier {
		e++
	}
	return p.name(e) && (p.t[e+1].op == ',' || e+1 == end || p.t[e+1].op == '=') ||
		e == end && p.t[e-1].form == punct && p.t[e-1].op != '>'
}

func (p *parser) parameters() node {
	open := p.i
	list := p.leaf(lang.KParameters, open, int(p.t[open].pair)+1)
	p.between(open, func() {
		for p.i < p.stop {
			before := p.i
			switch {
			case p.op() == opDots:
				p.b.Add(list, lang.FNone, p.leaf(lang.KSpreadElement, p.i, p.i+1))
			case p.word(p.i) == "void" && p.i+1 == p.stop:
				p.i++
			default:
				p.b.Add(list, lang.FNone, p.parameter())
			}
			p.toComma(before)
		}
	})
	return list
}

// parameter reads a type with or without a name.
func (p *parser) parameter() node {
	if p.i >= p.stop {
		return 0
	}
	start := p.t[p.i].start
	n := p.b.Node(lang.KParameterDeclaration, start, start)
	d := &declaring{node: n, param: true}
	p.specifiers(d)
	p.b.Add(n, lang.FType, d.typ)
	if p.i < p.stop {
		p.declarator(n, d)
	}
	if p.op() == '=' {
		p.i++
		p.b.Add(n, lang.FValue, p.assignment())
	}
	return n
}

// initial reads a value behind a name: = x, {x}, (x), or the width of a field.
func (p *parser) initial(n node) {
	switch p.op() {
	case '=':
		p.i++
		p.b.Add(n, lang.FValue, p.assignment())
	case '{', '(':
		p.b.Add(n, lang.FArguments, p.arguments())
	case ':':
		p.i++
		p.assignment()
	}
}
