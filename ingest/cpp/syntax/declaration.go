package syntax

import "github.com/codegraphdb/codegraph/ingest/lang"

// declarations reads declarations up to the end of the list. class is the name of the class that
// they stand in.
func (p *parser) declarations(parent node, class string) {
	for p.i < p.stop {
		before := p.i
		p.flush(parent, p.t[p.i].start)
		p.declaration(parent, class)
		if p.i == before {
			p.step()
		}
	}
	p.flush(parent, p.t[p.stop].start)
}

func (p *parser) declaration(parent node, class string) {
	next := p.t[p.i+1]
	switch p.op() {
	case ';', ',':
		p.i++
	case '{': // behind a macro that begins something
		p.between(p.i, func() { p.declarations(parent, class) })
	case kwAccess:
		for p.i++; p.i < p.stop && (p.name(p.i) || p.op() == ':'); p.i++ {
			if p.op() == ':' {
				p.i++
				return
			}
		}
	case kwNamespace:
		p.namespace(parent, false)
	case kwTemplate:
		p.template(parent, class)
	case kwUsing:
		p.using(parent)
	case kwAssert, kwAsm, kwConcept:
		p.semicolon(true)
	case kwQualifier:
		if next.op == kwNamespace { // inline namespace
			p.i++
			p.namespace(parent, true)
			return
		}
		p.simple(parent, class)
	case kwExtern:
		switch {
		case next.form == text:
			p.linkage(parent, class)
		case next.op == kwTemplate:
			p.semicolon(true)
		default:
			p.simple(parent, class)
		}
	default:
		if class != "" && p.name(p.i) && next.op == ':' && p.i+2 < p.stop && p.t[p.i+2].fresh {
			p.i += 2 // signals:
			return
		}
		if p.alone() && next.form == word && p.gap(p.i+1) {
			p.b.Add(parent, lang.FNone, p.lone())
			return
		}
		p.simple(parent, class)
	}
}

// semicolon goes behind the next semicolon. What begins a new line begins a new declaration, unless
// all is to be passed over.
func (p *parser) semicolon(all bool) {
	for p.i < p.stop && p.op() != ';' && (all || !p.t[p.i].fresh) {
		p.step()
	}
	if p.op() == ';' {
		p.i++
	}
}

// linkage reads extern "C".
func (p *parser) linkage(parent node, class string) {
	n := p.leaf(lang.KAmbientDeclaration, p.i, p.i+2)
	p.i += 2
	if p.op() == '{' {
		p.between(p.i, func() { p.declarations(n, class) })
	} else {
		p.declaration(n, class)
	}
	p.b.Add(parent, lang.FNone, n)
}

// namespace reads a namespace; what an inline one holds belongs to the one around it, too.
func (p *parser) namespace(parent node, inline bool) {
	start := p.i
	p.i++
	n := p.b.Node(lang.KInternalModule, p.t[start].start, p.t[start].end)
	if inline {
		p.b.Add(n, lang.FNone, p.leaf(lang.KTokConst, start, start+1))
	}
	p.attributes()
	if e := p.qualified(p.i, inType); e > p.i {
		p.b.Add(n, lang.FName, p.path(p.i, e, lang.KIdentifier))
		p.i = e
	}
	p.b.Add(parent, lang.FNone, n)
	if p.op() == '=' {
		p.i++
		p.b.Become(n, lang.KImportAlias)
		if e := p.qualified(p.i, inType); e > p.i {
			p.b.Add(n, lang.FModule, p.path(p.i, e, lang.KIdentifier))
		}
		p.semicolon(true)
		return
	}
	for p.name(p.i) && p.i < p.stop { // a macro
		p.i++
		p.skipParens()
	}
	if p.op() == '{' {
		body := p.leaf(lang.KStatementBlock, p.i, int(p.t[p.i].pair)+1)
		p.between(p.i, func() { p.declarations(body, "") })
		p.b.Add(n, lang.FBody, body)
	}
}

// attributes goes past __attribute__((...)), alignas(...) and [[...]].
func (p *parser) attributes() {
	for {
		switch {
		case p.op() == kwAlign:
			p.i++
			p.skipParens()
		case p.op() == '[' && p.t[p.i+1].op == '[':
			p.step()
		default:
			return
		}
	}
}

// template reads the parameters of a template. What follows gets them.
func (p *parser) template(parent node, class string) {
	open := p.i + 1
	end := 0
	if p.t[open].op == '<' {
		end = p.closing(open, inType)
	}
	if end == 0 { // template class A<int>;
		p.semicolon(true)
		return
	}
	list := p.leaf(lang.KTypeParameters, open, end)
	p.angled(open, end, func() {
		for p.i < p.stop {
			before := p.i
			p.b.Add(list, lang.FNone, p.templateParameter())
			p.toComma(before)
		}
	})
	p.i = end
	if p.op() == kwRequires {
		p.requires()
	}
	p.pending = append(p.pending, list)
	p.declaration(parent, class)
	p.pending = p.pending[:0]
}

// templateParameter reads `typename T`, `class T = X` or `int N`.
func (p *parser) templateParameter() node {
	if p.op() == kwTemplate { // template <class> class T
		if e := p.closing(p.i+1, inType); e > 0 {
			p.i = e
		}
	}
	k := p.op()
	if k != kwTypename && k != kwClass {
		return p.parameter()
	}
	n := p.leaf(lang.KTypeParameter, p.i, p.i+1)
	p.i++
	if p.op() == opDots {
		p.i++
	}
	if p.i < p.stop && p.name(p.i) {
		p.b.Add(n, lang.FName, p.leaf(lang.KTypeIdentifier, p.i, p.i+1))
		p.i++
	}
	return n
}

// requires goes past a constraint: names and parentheses between && and ||.
func (p *parser) requires() {
	p.i++
	for p.i < p.stop {
		if e := p.qualified(p.i, inType); e > p.i {
			p.i = e
		}
		p.skipParens()
		if p.op() != opAnd && p.op() != opOr {
			return
		}
		p.i++
	}
}

func (p *parser) using(parent node) {
	n := p.leaf(lang.KImportAlias, p.i, p.i+1)
	p.i++
	f := lang.FValue
	if p.op() == kwNamespace {
		f = lang.FModule
		p.i++
	}
	if p.name(p.i) && p.t[p.i+1].op == '=' {
		p.b.Become(n, lang.KTypeAliasDeclaration)
		p.takePending(n)
		x := p.leaf(lang.KVariableDeclarator, p.i, p.i+1)
		p.b.Add(x, lang.FName, p.leaf(lang.KTypeIdentifier, p.i, p.i+1))
		p.i += 2
		p.b.Add(x, lang.FValue, p.parameter())
		p.b.Add(n, lang.FNone, x)
	} else {
		for p.i < p.stop && p.op() != ';' {
			for p.op() == kwTypename || p.op() == kwEnum || p.op() == ',' {
				p.i++
			}
			e := p.qualified(p.i, inType)
			if e == p.i {
				break
			}
			p.b.Add(n, f, p.path(p.i, e, lang.KTypeIdentifier))
			p.i = e
		}
	}
	p.semicolon(true)
	p.b.Add(parent, lang.FNone, n)
}

// takePending gives a declaration the parameters of its template.
func (p *parser) takePending(n node) {
	for _, list := range p.pending {
		p.b.Add(n, lang.FTypeParameters, list)
	}
	p.pending = p.pending[:0]
}

// declaring is a declaration that is being read.
type declaring struct {
	node  node
	typ   node
	weak  bool   // the type is what a macro with arguments may have made
	class string // what it stands in
	param bool   // a parameter, or a type in parentheses: a lone name is the type
	local bool   // it stands in a function
	alias bool   // typedef
	call  bool   // it is none, but the use of a macro
}

// simple reads a declaration that begins with a type, or has none.
func (p *parser) simple(parent node, class string) {
	start := p.t[p.i].start
	d := &declaring{node: p.b.Node(lang.KVariableDeclaration, start, start), class: class}
	p.takePending(d.node)
	p.read(d)
	p.b.Add(parent, lang.FNone, d.node)
}

// read reads specifiers and declarators.
func (p *parser) read(d *declaring) {
	p.specifiers(d)
	if d.call {
		p.b.Become(d.node, lang.KExpressionStatement)
		p.b.Add(d.node, lang.FNone, p.expression())
		p.semicolon(false)
		return
	}
	p.b.Add(d.node, lang.FType, d.typ)
	if d.alias {
		p.b.Become(d.node, lang.KTypeAliasDeclaration)
	}
	for p.i < p.stop && p.op() != ';' {
		start := p.t[p.i].start
		n := p.b.Node(lang.KVariableDeclarator, start, start)
		x := p.declarator(n, d)
		if x.function && p.definition(d, x) {
			return
		}
		if d.typ == 0 && !x.function { // a macro that stands alone
			p.b.Become(d.node, lang.KExpressionStatement)
		}
		p.initial(n)
		p.b.Add(d.node, lang.FNone, n)
		if p.op() != ',' {
			break
		}
		p.i++
	}
	p.semicolon(false)
}

// definition reads the body of a function with what stands before it. It returns false if there is
// none.
func (p *parser) definition(d *declaring, x declarator) bool {
	old := !p.cpp && x.open > 0 && p.op() != '{' && p.oldStyle(x.open)
	if p.op() == kwTry {
		p.i++
	}
	init := p.cpp && p.op() == ':'
	if !old && !init && p.op() != '{' {
		return false
	}
	p.b.Become(d.node, lang.KFunctionDefinition)
	p.b.Add(d.node, lang.FNone, x.node)
	for old && p.i < p.stop && p.op() != '{' {
		before := p.i
		start := p.t[p.i].start
		param := &declaring{node: p.b.Node(lang.KVariableDeclaration, start, start), local: true}
		p.read(param)
		p.b.Add(d.node, lang.FParameter, param.node)
		if p.i == before {
			p.step()
		}
	}
	if init {
		p.b.Add(d.node, lang.FInitializer, p.initializers())
	}
	if p.op() == '{' {
		p.b.Add(d.node, lang.FBody, p.body())
	}
	for p.op() == kwCatch {
		p.i++
		p.skipParens()
		p.step()
	}
	return true
}

// oldStyle tells whether declarations of parameters stand between the list of their names, which
// begins at open, and the body of a function.
func (p *parser) oldStyle(open int) bool {
	const longest = 500
	end := int(p.t[open].pair)
	if after := p.t[end+1].op; after == ';' || after == ')' {
		return false
	}
	for i := open + 1; i < end; i += 2 {
		if !p.name(i) || i+1 != end && p.t[i+1].op != ',' {
			return false
		}
	}
	for i := end + 1; end > open+1 && i < min(p.stop, end+longest); i = max(i, int(p.t[i].pair)) + 1 {
		switch p.t[i].op {
		case '{':
			return p.t[i-1].op == ';'
		case '=', '}':
			return false
		}
	}
	return false
}

// initializers reads what a constructor initialises.
func (p *parser) initializers() node {
	list := p.leaf(lang.KExtendsClause, p.i, p.i+1)
	for p.op() == ':' || p.op() == ',' {
		p.i++
		e := p.qualified(p.i, inType)
		if e == p.i {
			break
		}
		call := p.b.Node(lang.KCallExpression, p.t[p.i].start, p.t[e-1].end)
		p.b.Add(call, lang.FFunction, p.path(p.i, e, lang.KIdentifier))
		p.i = e
		if p.op() == '(' || p.op() == '{' {
			p.b.Add(call, lang.FArguments, p.arguments())
		}
		if p.op() == opDots {
			p.i++
		}
		p.b.Add(list, lang.FNone, call)
	}
	for p.i < p.stop && p.op() != '{' && p.op() != ';' {
		p.step()
	}
	return list
}

func (p *parser) body() node {
	if p.outline {
		n := p.leaf(lang.KStatementBlock, p.i, int(p.t[p.i].pair)+1)
		p.step()
		return n
	}
	return p.block()
}
