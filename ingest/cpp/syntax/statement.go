package syntax

import "github.com/codegraphdb/codegraph/ingest/lang"

// block reads statements in braces.
func (p *parser) block() node {
	n := p.leaf(lang.KStatementBlock, p.i, int(p.t[p.i].pair)+1)
	p.between(p.i, func() {
		for p.i < p.stop {
			before := p.i
			p.b.Add(n, lang.FNone, p.statement())
			if p.i == before {
				p.step()
			}
		}
	})
	return n
}

// statement reads one statement; 0 stands for one that says nothing.
func (p *parser) statement() node {
	p.depth++
	defer func() { p.depth-- }()
	if p.depth > deepest {
		p.b.TooDeep()
		p.semicolon(true)
		return 0
	}
	switch p.op() {
	case ';', ':', kwElse:
		p.i++
		return 0
	case '{':
		return p.block()
	case kwIf, kwWhile, kwSwitch, kwFor, kwCatch:
		return p.headed()
	case kwDo, kwTry:
		n := p.leaf(blocks[p.op()], p.i, p.i+1)
		p.i++
		p.b.Add(n, lang.FBody, p.statement())
		return n
	case kwCase, kwDefault:
		n := p.leaf(lang.KSwitchCase, p.i, p.i+1)
		p.i++
		p.b.Add(n, lang.FValue, p.expression())
		if p.op() == ':' {
			p.i++
		}
		return n
	case kwReturn, kwThrow:
		n := p.leaf(lang.KReturnStatement, p.i, p.i+1)
		p.i++
		p.b.Add(n, lang.FNone, p.expression())
		p.semicolon(false)
		return n
	case kwGoto, kwJump, kwAsm:
		p.semicolon(true)
		return 0
	case kwAssert, kwUsing, kwNamespace, kwTemplate:
		n := p.leaf(lang.KStatementBlock, p.i, p.i+1)
		p.declaration(n, "")
		return n
	}
	return p.plain()
}

var blocks = map[op]lang.Kind{kwIf: lang.KIfStatement, kwWhile: lang.KWhileStatement,
	kwSwitch: lang.KSwitchStatement, kwFor: lang.KForStatement, kwCatch: lang.KCatchClause,
	kwDo: lang.KDoStatement, kwTry: lang.KTryStatement}

// headed reads a statement with a head in parentheses and what it governs.
func (p *parser) headed() node {
	n := p.leaf(blocks[p.op()], p.i, p.i+1)
	k := p.op()
	for p.i++; p.i < p.stop && p.op() != '(' && (p.form() == word || p.op() == '!'); p.i++ {
	}
	if p.op() != '(' {
		return n
	}
	p.between(p.i, func() { p.head(n) })
	if p.op() == ';' {
		p.i++
	} else if p.i < p.stop {
		p.b.Add(n, lang.FBody, p.statement())
	}
	if k == kwIf && p.op() == kwElse {
		p.i++
		p.b.Add(n, lang.FAlternative, p.statement())
	}
	return n
}

func (p *parser) form() form { return p.t[p.i].form }

// head reads what stands in the parentheses of if, while, switch, for and catch.
func (p *parser) head(n node) {
	for p.i < p.stop {
		before := p.i
		switch {
		case p.op() == ';' || p.op() == ',':
			p.i++
		case p.declaresHere():
			x := p.local()
			p.b.Add(n, lang.FNone, x)
			if p.op() == ':' { // for (T x : all)
				p.i++
				p.b.Become(n, lang.KForInStatement)
				p.b.Add(n, lang.FRight, p.expression())
			}
		default:
			p.b.Add(n, lang.FNone, p.expression())
		}
		if p.i == before {
			p.step()
		}
	}
}

// plain reads a declaration or an expression.
func (p *parser) plain() node {
	p.attributes()
	if p.name(p.i) && p.t[p.i+1].op == ':' { // a label
		p.i += 2
		return 0
	}
	if p.alone() && p.t[p.i+1].form == word {
		return p.lone()
	}
	if p.declaresHere() {
		n := p.local()
		p.semicolon(false)
		return n
	}
	begin := p.i
	n := p.leaf(lang.KExpressionStatement, p.i, p.i+1)
	p.b.Add(n, lang.FNone, p.expression())
	switch {
	case p.op() == '{': // behind a macro that loops
		p.b.Add(n, lang.FBody, p.block())
	case p.op() == ';':
		p.i++
	case p.i > begin && p.i < p.stop && !p.t[p.i].fresh && p.form() == word: // each(x) f(x);
		p.b.Add(n, lang.FBody, p.statement())
	default:
		p.semicolon(false)
	}
	return n
}

// local reads a declaration up to its semicolon, or up to the colon in for (T x : all).
func (p *parser) local() node {
	start := p.t[p.i].start
	d := &declaring{node: p.b.Node(lang.KVariableDeclaration, start, start), local: true}
	p.specifiers(d)
	if d.call {
		p.b.Become(d.node, lang.KExpressionStatement)
		p.b.Add(d.node, lang.FNone, p.expression())
		return d.node
	}
	p.b.Add(d.node, lang.FType, d.typ)
	if d.alias {
		p.b.Become(d.node, lang.KTypeAliasDeclaration)
	}
	for p.i < p.stop && p.op() != ';' && p.op() != ':' {
		at := p.t[p.i].start
		n := p.b.Node(lang.KVariableDeclarator, at, at)
		if p.op() == '&' || p.op() == opAnd {
			p.pointers(n)
		}
		if p.op() == '[' { // auto [a, b]
			p.bindings(n)
		} else {
			p.declarator(n, d)
		}
		if p.op() != ':' {
			p.initial(n)
		}
		p.b.Add(d.node, lang.FNone, n)
		if p.op() != ',' {
			break
		}
		p.i++
	}
	return d.node
}

// bindings reads the names in auto [a, b] = x.
func (p *parser) bindings(n node) {
	list := p.leaf(lang.KArrayPattern, p.i, int(p.t[p.i].pair)+1)
	p.between(p.i, func() {
		for ; p.i < p.stop; p.i++ {
			if p.name(p.i) {
				p.b.Add(list, lang.FNone, p.leaf(lang.KIdentifier, p.i, p.i+1))
			}
		}
	})
	p.b.Add(n, lang.FPattern, list)
}

// declaresHere tells whether what stands here declares something, as far as its shape tells: two
// names side by side, or a type's keyword.
func (p *parser) declaresHere() bool {
	t := &p.t[p.i]
	switch t.op {
	case kwBuiltin, kwAuto:
		next := p.t[p.i+1].op
		return next != '(' || p.t[p.i+2].op == '*'
	case kwStatic, kwExtern, kwTypedef, kwQualifier, kwStruct, kwUnion, kwEnum, kwClass, kwTypename:
		return true
	case kwTypeof:
		return p.t[p.i+1].op == '(' && p.declaratorAt(int(p.t[p.i+1].pair)+1)
	case none, opScope:
		if t.form != word {
			return false
		}
	default:
		return false
	}
	e := p.qualified(p.i, inDoubt)
	if e == p.i || e >= p.stop {
		return false
	}
	if p.name(e) { // T x, but not MACRO and a new line
		return !p.t[e].fresh || !p.attribute(p.i) || p.declaratorAt(e)
	}
	return p.declaratorAt(e)
}

// declaratorAt tells whether signs of a pointer or reference and a name stand at i, and what can
// follow a declared name.
func (p *parser) declaratorAt(i int) bool {
	begin := i
	for i < p.stop && (p.t[i].op == '*' || p.t[i].op == '&' || p.t[i].op == opAnd ||
		p.t[i].op == kwQualifier || p.t[i].op == kwAlign) {
		if p.t[i].op == kwAlign {
			i = max(i, int(p.t[i+1].pair))
		}
		i++
	}
	if i >= p.stop {
		return false
	}
	if p.t[i].op == '(' && i == begin { // T (*f)(int)
		end := int(p.t[i].pair)
		return p.t[i+1].op == '*' && p.name(i+2) && (i+3 == end || p.t[i+3].op == '[') &&
			p.t[end+1].op == '('
	}
	if p.t[i].op == '[' { // T &[a, b]
		return i > begin && p.t[i-1].op != '*'
	}
	if !p.name(i) {
		return false
	}
	head := p.t[p.stop].op == ')' // there a * b is a value
	if i+1 >= p.stop {
		return i == begin || !head
	}
	switch p.t[i+1].op {
	case '=', ':':
		return true
	case ';', ',', '[', '{', '(':
		return i == begin || !head
	}
	return p.name(i+1) && p.attribute(i+1) || p.t[i+1].op == kwAlign
}
