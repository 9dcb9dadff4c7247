package parse

import "github.com/codegraphdb/codegraph/query/ast"

// quantifier reads all(x IN list WHERE cond) and its kin.
func (p *parser) quantifier(kind ast.QuantifierKind) ast.Expr {
	start := p.at()
	p.advance()
	p.expect(tokLParen)
	q := &ast.Quantifier{Kind: kind, Var: p.variable()}
	p.expectWord(kwIn)
	q.List = p.expr()
	q.Where = p.where()
	p.expect(tokRParen)
	q.Span = p.span(start)
	return q
}

// reduce reads reduce(acc = init, x IN list | yield).
func (p *parser) reduce() ast.Expr {
	start := p.at()
	p.advance()
	p.expect(tokLParen)
	r := &ast.Reduce{Acc: p.variable()}
	p.expect(tokEq)
	r.Init = p.expr()
	p.expect(tokComma)
	r.Var = p.variable()
	p.expectWord(kwIn)
	r.List = p.beforeBar()
	p.expect(tokBar)
	r.Yield = p.expr()
	p.expect(tokRParen)
	r.Span = p.span(start)
	return r
}

// beforeBar reads an expression that "|" may end.
func (p *parser) beforeBar() ast.Expr {
	p.barStops = true
	e := p.expr()
	p.barStops = false
	return e
}

// whereBeforeBar reads an optional WHERE that "|" may end.
func (p *parser) whereBeforeBar() ast.Expr {
	if !p.acceptWord(kwWhere) {
		return nil
	}
	return p.beforeBar()
}

// bracketed reads a list, a list comprehension or a pattern comprehension. A comma before any "|"
// or WHERE makes it a list.
func (p *parser) bracketed() ast.Expr {
	start := p.at()
	separator := p.separator()
	list := separator == tokComma
	first := p.i + 1
	named := p.kindAt(first) == tokIdent && !p.keywordAt(first).reserved() ||
		p.kindAt(first) == tokQuoted
	switch {
	case list:
	case named && p.keywordAt(first+1) == kwIn:
		return p.listComp()
	case separator != tokBar:
	case p.patternAt(first):
		return p.patternComp()
	case named && p.kindAt(first+1) == tokEq && p.patternAt(first+2):
		return p.patternComp()
	}
	p.advance()
	items := p.exprs(tokRBracket)
	return &ast.List{Span: p.span(start), Items: items}
}

// separator is what comes first inside the current bracket: tokComma, or tokBar for "|" and WHERE,
// or tokEOF for neither.
func (p *parser) separator() tok {
	depth := 0
	for i := p.i; i < len(p.tokens); i++ {
		switch t := p.tokens[i]; t.kind {
		case tokLParen, tokLBracket, tokLBrace:
			depth++
		case tokRParen, tokRBracket, tokRBrace:
			if depth--; depth == 0 {
				return tokEOF
			}
		case tokComma, tokBar:
			if depth == 1 {
				return t.kind
			}
		case tokIdent:
			if t.kw == kwWhere && depth == 1 {
				return tokBar
			}
		}
	}
	return tokEOF
}

func (p *parser) listComp() ast.Expr {
	start := p.at()
	p.advance()
	c := &ast.ListComp{Var: p.variable()}
	p.expectWord(kwIn)
	c.List = p.beforeBar()
	c.Where = p.whereBeforeBar()
	if p.accept(tokBar) {
		c.Yield = p.expr()
	}
	p.expect(tokRBracket)
	c.Span = p.span(start)
	return c
}

func (p *parser) patternComp() ast.Expr {
	start := p.at()
	p.advance()
	c := &ast.PatternComp{}
	at := p.at()
	if p.cur.kind != tokLParen {
		c.Path.Var = p.variable()
		p.expect(tokEq)
	}
	p.chain(&c.Path, true)
	c.Path.Span = p.span(at)
	c.Where = p.whereBeforeBar()
	p.expect(tokBar)
	c.Yield = p.expr()
	p.expect(tokRBracket)
	c.Span = p.span(start)
	return c
}

// caseOf reads CASE ... END.
func (p *parser) caseOf() ast.Expr {
	start := p.at()
	p.advance()
	c := &ast.Case{}
	if p.cur.kw != kwWhen {
		p.wants.add(wordTerm(kwWhen))
		c.Subject = p.expr()
	}
	for p.cur.kw == kwWhen {
		at := p.at()
		p.advance()
		var w ast.When
		if c.Subject != nil {
			w = p.alternatives()
		} else {
			w.Cond = p.expr()
		}
		p.expectWord(kwThen)
		w.Then = p.expr()
		w.Span = p.span(at)
		c.Whens = append(c.Whens, w)
	}
	p.wants.add(wordTerm(kwWhen))
	if len(c.Whens) == 0 {
		p.unexpected()
	}
	if p.acceptWord(kwElse) {
		c.Else = p.expr()
	}
	p.expectWord(kwEnd)
	c.Span = p.span(start)
	return c
}

// subqueryKinds are the words before the braces of a subquery; it is never written.
var subqueryKinds = map[keyword]ast.SubqueryKind{
	kwExists: ast.ExistsIn, kwCount: ast.CountOf, kwCollect: ast.CollectOf,
}

// subquery reads EXISTS { }, COUNT { } or COLLECT { }.
func (p *parser) subquery() ast.Expr {
	start := p.at()
	s := &ast.Subquery{Kind: subqueryKinds[p.cur.kw]}
	p.advance()
	p.expect(tokLBrace)
	if p.clauseAhead() && p.ahead(1) != tokEq {
		s.Body = p.statement(ofExpr)
	} else {
		s.Body = p.bareBody()
	}
	p.expect(tokRBrace)
	s.Span = p.span(start)
	return s
}

// bareBody reads the body of a subquery that is only a pattern and its WHERE.
func (p *parser) bareBody() *ast.Statement {
	start := p.at()
	m := &ast.Match{Paths: p.paths()}
	m.Where = p.where()
	m.Span = p.span(start)
	part := ast.Part{Span: m.Span, Clauses: []ast.Clause{m}}
	return &ast.Statement{Span: m.Span, Parts: []ast.Part{part}, Text: p.text}
}
