package parse

import "github.com/codegraphdb/codegraph/query/ast"

func (p *parser) match() *ast.Match {
	m := &ast.Match{}
	start := p.at()
	if p.acceptWord(kwOptional) {
		m.Optional = true
	}
	p.expectWord(kwMatch)
	m.Paths = p.paths()
	p.plannerHints()
	m.Where = p.where()
	m.Span = p.span(start)
	return m
}

// where reads an optional WHERE.
func (p *parser) where() ast.Expr {
	if !p.acceptWord(kwWhere) {
		return nil
	}
	return p.expr()
}

func (p *parser) unwind() *ast.Unwind {
	start := p.at()
	p.advance()
	u := &ast.Unwind{List: p.expr()}
	p.expectWord(kwAs)
	u.As = p.variable()
	u.Span = p.span(start)
	return u
}

// call reads CALL of a procedure or of a subquery.
func (p *parser) call(in body) ast.Clause {
	start := p.at()
	optional := p.acceptWord(kwOptional)
	p.advance()
	if p.cur.kind == tokLBrace || p.cur.kind == tokLParen {
		c := p.callQuery(start, in)
		c.Optional = optional
		return c
	}
	c := &ast.Call{Procedure: p.dotted(), Implicit: true, Optional: optional}
	if p.accept(tokLParen) {
		c.Implicit = false
		c.Args = p.exprs(tokRParen)
	}
	p.yield(c)
	c.Span = p.span(start)
	return c
}

// yield reads an optional YIELD with its WHERE.
func (p *parser) yield(c *ast.Call) {
	if !p.acceptWord(kwYield) {
		return
	}
	if c.Star = p.accept(tokStar); !c.Star {
		c.Yield = p.yields()
	}
	c.Where = p.where()
}

// callQuery reads what follows CALL: (names) { query }, or only the braces.
func (p *parser) callQuery(start int, in body) *ast.CallQuery {
	c := &ast.CallQuery{}
	if p.accept(tokLParen) {
		c.Scoped = true
		if c.Star = p.accept(tokStar); !c.Star && p.variableAhead() {
			c.Imports = append(c.Imports, p.variable())
			for p.accept(tokComma) {
				c.Imports = append(c.Imports, p.variable())
			}
		}
		p.expect(tokRParen)
	}
	outermost := in == wholeQuery
	if in != ofExpr {
		in = ofCall
	}
	p.enter()
	p.expect(tokLBrace)
	c.Body = p.statement(in)
	p.expect(tokRBrace)
	p.leave()
	if p.cur.kw == kwIn {
		if !outermost {
			p.fail(p.at(), CodeComposition, "IN TRANSACTIONS cannot be used inside a subquery", "")
		}
		c.Batches = p.batches()
	}
	c.Span = p.span(start)
	return c
}

func (p *parser) yields() []ast.YieldItem {
	var items []ast.YieldItem
	for {
		start := p.at()
		item := ast.YieldItem{Field: p.variable()}
		if p.acceptWord(kwAs) {
			item.As = p.variable()
		}
		item.Span = p.span(start)
		items = append(items, item)
		if !p.accept(tokComma) {
			return items
		}
	}
}

func (p *parser) with() *ast.With {
	start := p.at()
	p.advance()
	w := &ast.With{}
	p.projection(&w.Projection)
	w.Where = p.where()
	w.Span = p.span(start)
	return w
}

func (p *parser) ret() *ast.Return {
	start := p.at()
	p.advance()
	r := &ast.Return{}
	p.projection(&r.Projection)
	r.Span = p.span(start)
	return r
}

// projection reads what follows WITH or RETURN.
func (p *parser) projection(out *ast.Projection) {
	out.Distinct = p.acceptWord(kwDistinct)
	out.Star = p.accept(tokStar)
	if !out.Star || p.accept(tokComma) {
		out.Items = p.items()
	}
	p.order(out)
}

// order reads ORDER BY, SKIP and LIMIT, all optional.
func (p *parser) order(out *ast.Projection) {
	if p.acceptWord(kwOrder) {
		p.expectWord(kwBy)
		out.OrderBy = p.sortItems()
	}
	if p.acceptWord(kwSkip) || p.acceptPhrase("OFFSET") != "" {
		out.Skip = p.expr()
	}
	if p.acceptWord(kwLimit) {
		out.Limit = p.expr()
	}
}

func (p *parser) items() []ast.Item {
	items := make([]ast.Item, 0, 2)
	for {
		start := p.at()
		item := ast.Item{Expr: p.expr()}
		p.refusePattern(item.Expr)
		if p.acceptWord(kwAs) {
			item.As = p.variable()
		} else if e, ok := item.Expr.(*ast.MapProjection); ok { // n{.name} is called n
			item.As = ast.Name{Span: e.Of.Span, Text: e.Of.Name}
		}
		item.Span = p.span(start)
		items = append(items, item)
		if !p.accept(tokComma) {
			return items
		}
	}
}

// refusePattern fails if e is a pattern predicate: it can be tested, but is not a value.
func (p *parser) refusePattern(e ast.Expr) {
	if pattern, ok := e.(*ast.Pattern); ok && pattern.Path.Search == ast.AllPaths {
		p.fail(e.Bounds().Start, CodeSyntax, "a pattern can be tested, but is not a value",
			"write EXISTS { (a)-->(b) }, or collect what it finds with [(a)-->(b) | b]")
	}
}

func (p *parser) sortItems() []ast.SortItem {
	var items []ast.SortItem
	for {
		start := p.at()
		item := ast.SortItem{Expr: p.expr()}
		switch {
		case p.acceptWord(kwDesc), p.acceptWord(kwDescending):
			item.Descending = true
		case p.acceptWord(kwAsc), p.acceptWord(kwAscending):
		}
		item.Span = p.span(start)
		items = append(items, item)
		if !p.accept(tokComma) {
			return items
		}
	}
}
