package parse

import "github.com/codegraphdb/codegraph/query/ast"

// labels reads what follows the first colon of a condition on labels or types: names joined, from
// weak to strong, by "|", by "&" or ":", and by "!" before a name. "%" is any name.
func (p *parser) labels() ast.Labels {
	start := p.prevEnd - 1
	if p.text[start] != ':' { // after IS
		start = p.at()
	}
	l := p.labelsOr()
	l.Start = start
	return l
}

func (p *parser) labelsOr() ast.Labels {
	start := p.at()
	l := p.labelsAnd()
	for p.cur.kind == tokBar && !p.barStops {
		p.advance()
		if p.cur.kind == tokColon {
			p.advance()
		}
		l = joinLabels(ast.LabelOr, l, p.labelsAnd())
		l.Span = p.span(start)
	}
	p.wants.add(term(tokBar))
	return l
}

func (p *parser) labelsAnd() ast.Labels {
	start := p.at()
	l := p.label()
	for p.cur.kind == tokColon || p.cur.kind == tokAmp && p.ahead(1) != tokAmp {
		p.advance()
		l = joinLabels(ast.LabelAnd, l, p.label())
		l.Span = p.span(start)
	}
	return l
}

// joinLabels adds an operand; a chain of one operator stays flat.
func joinLabels(op ast.LabelOp, left, right ast.Labels) ast.Labels {
	if left.Op == op {
		left.Of = append(left.Of, right)
		return left
	}
	return ast.Labels{Op: op, Of: []ast.Labels{left, right}}
}

// label reads a name, "%", a negation or a condition in parentheses.
func (p *parser) label() ast.Labels {
	start := p.at()
	switch p.cur.kind {
	case tokPercent:
		p.advance()
		return ast.Labels{Span: p.span(start), Op: ast.LabelWild}
	case tokParam:
		return p.dynamicLabel()
	case tokBang:
		p.enter()
		p.advance()
		of := p.label()
		p.leave()
		return ast.Labels{Span: p.span(start), Op: ast.LabelNot, Of: []ast.Labels{of}}
	case tokLParen:
		p.enter()
		saved := p.barStops
		p.barStops = false
		p.advance()
		l := p.labelsOr()
		p.expect(tokRParen)
		p.barStops = saved
		p.leave()
		l.Span = p.span(start)
		return l
	}
	name := p.name()
	return ast.Labels{Span: name.Span, Op: ast.LabelIs, Name: name}
}

// dynamicLabel reads $(e), $all(e) or $any(e).
func (p *parser) dynamicLabel() ast.Labels {
	start, l := p.at(), ast.Labels{Op: ast.LabelAllOf}
	word := p.upper(p.cur)
	if p.ahead(1) != tokLParen || word != "$" && word != "$ALL" && word != "$ANY" {
		p.fail(start, CodeSyntax, "a parameter cannot stand for a label or type", "write :$($name)")
	}
	if word == "$ANY" {
		l.Op = ast.LabelAnyOf
	}
	p.advance()
	saved := p.barStops
	p.barStops = false
	p.enter()
	p.advance()
	l.Expr = p.expr()
	p.expect(tokRParen)
	p.leave()
	p.barStops, l.Span = saved, p.span(start)
	return l
}
