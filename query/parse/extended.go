package parse

import (
	"strings"

	"github.com/codegraphdb/codegraph/query/ast"
)

// variableOrProjection reads a variable, and the map projection of it if one follows.
func (p *parser) variableOrProjection() ast.Expr {
	n := p.name()
	v := &ast.Variable{Span: n.Span, Name: n.Text}
	if p.cur.kind != tokLBrace {
		return v
	}
	e, start := &ast.MapProjection{Of: v, Map: &ast.Map{}}, p.at()
	p.advance()
	for more := p.cur.kind != tokRBrace; more; more = p.accept(tokComma) {
		at, entry := p.at(), ast.MapEntry{}
		dot := p.accept(tokDot)
		if dot && p.accept(tokStar) {
			e.All = true
			continue
		}
		switch entry.Key = p.name(); {
		case dot:
			of := &ast.Variable{Span: ast.Span{Start: at, End: at + 1}, Name: v.Name}
			entry.Value = &ast.Property{Span: p.span(at), Of: of, Key: entry.Key}
		case p.accept(tokColon):
			entry.Value = p.expr()
		default:
			entry.Value = &ast.Variable{Span: entry.Key.Span, Name: entry.Key.Text}
		}
		e.Map.Entries = append(e.Map.Entries, entry)
	}
	p.expect(tokRBrace)
	e.Span, e.Map.Span = p.span(n.Start), p.span(start)
	return e
}

// alternatives reads what follows WHEN in a CASE with a subject: values, or the right parts of
// comparisons, separated by commas.
func (p *parser) alternatives() (w ast.When) {
	for {
		at := ast.Span{Start: p.at(), End: int(p.cur.end)}
		var test ast.Expr
		if op := p.operator(); p.cur.kw == kwIs || p.typeAhead() || op >= ast.Eq && op <= ast.Regex {
			test = p.operatorsAfter(at.Start, &ast.Operand{Span: at}, precCompare)
		} else if v := p.expr(); w.Cond == nil && p.cur.kind != tokComma {
			return ast.When{Cond: v}
		} else {
			test = &ast.Binary{Span: p.span(at.Start), Op: ast.Eq, Left: &ast.Operand{Span: at}, Right: v}
		}
		if w.Test {
			p.countOperator()
			test = &ast.Binary{Span: p.span(w.Cond.Bounds().Start), Op: ast.Or, Left: w.Cond, Right: test}
		}
		if w.Cond, w.Test = test, true; !p.accept(tokComma) {
			return w
		}
	}
}

// wordArguments reads the arguments of trim(BOTH 'x' FROM s) and normalize(s, NFC), which become
// ordinary calls. It reports whether f is one of the two.
func (p *parser) wordArguments(f *ast.Func) bool {
	switch name := strings.ToLower(f.Name.Text); {
	case p.cur.kind == tokRParen:
		return false
	case name == "trim":
		p.trimArguments(f)
	case name == "normalize":
		f.Args = []ast.Expr{p.expr()}
		if p.accept(tokComma) {
			if at := p.at(); p.cur.kind == tokIdent {
				form := p.expectPhrase(normalForms...)
				f.Args = append(f.Args, &ast.String{Span: p.span(at), Value: form})
			} else {
				f.Args = append(f.Args, p.expr())
			}
		}
	default:
		return false
	}
	for p.accept(tokComma) {
		f.Args = append(f.Args, p.expr())
	}
	p.expect(tokRParen)
	return true
}

func (p *parser) trimArguments(f *ast.Func) {
	side := ""
	if next := p.ahead(1); next == tokString || next == tokIdent || next == tokParam {
		side = p.acceptPhrase("BOTH", "LEADING", "TRAILING")
	}
	if !p.spells(0, "FROM") || side == "" && p.ahead(1) != tokString && p.ahead(1) != tokIdent {
		f.Args = []ast.Expr{p.expr()}
	}
	if side == "" && !p.spells(0, "FROM") {
		return
	}
	p.expectPhrase("FROM")
	f.Args = append([]ast.Expr{p.expr()}, f.Args...)
	f.Name.Text = map[string]string{"": "btrim", "BOTH": "btrim", "LEADING": "ltrim",
		"TRAILING": "rtrim"}[side]
}

// foreach reads FOREACH (x IN list | clauses) as a subquery that unwinds the list.
func (p *parser) foreach() ast.Clause {
	start := p.at()
	p.enter()
	p.advance()
	p.expect(tokLParen)
	u := &ast.Unwind{As: p.variable()}
	p.expectWord(kwIn)
	u.List = p.beforeBar()
	u.Span = p.span(start)
	p.expect(tokBar)
	var clauses []ast.Clause
	for len(clauses) == 0 || p.cur.kind != tokRParen {
		if !p.cur.kw.write() {
			p.fail(p.at(), CodeComposition, "FOREACH takes only clauses that write",
				"use UNWIND or CALL { } to read for each element")
		}
		clauses = append(clauses, p.write())
	}
	p.advance()
	p.leave()
	call := func(body []ast.Clause) ast.Clause {
		at := p.span(start)
		return &ast.CallQuery{Span: at, Scoped: true, Star: true,
			Body: &ast.Statement{Span: at, Parts: []ast.Part{{Span: at, Clauses: body}}, Text: p.text}}
	}
	if len(clauses) > 1 { // all of them run for one element before the next
		clauses = []ast.Clause{call(clauses)}
	}
	return call(append([]ast.Clause{u}, clauses...))
}

// batches reads IN [n CONCURRENT] TRANSACTIONS and its options. The transactions always run one
// after the other.
func (p *parser) batches() *ast.Batches {
	start, b := p.at(), &ast.Batches{}
	p.advance()
	if !p.spells(0, "TRANSACTIONS") {
		if !p.spells(0, "CONCURRENT") {
			p.expr()
		}
		p.expectPhrase("CONCURRENT")
	}
	p.expectPhrase("TRANSACTIONS")
	for {
		switch p.acceptPhrase("OF", "ON ERROR", "REPORT STATUS AS") {
		case "OF":
			b.Rows = p.expr()
			p.expectPhrase("ROWS", "ROW")
		case "ON ERROR":
			b.OnError = map[string]ast.OnError{"CONTINUE": ast.OnErrorContinue,
				"BREAK": ast.OnErrorBreak}[p.expectPhrase("CONTINUE", "BREAK", "FAIL")]
		case "REPORT STATUS AS":
			b.Status = p.variable()
		default:
			b.Span = p.span(start)
			return b
		}
	}
}

// orderAhead reports whether ORDER BY, SKIP, OFFSET or LIMIT stands here.
func (p *parser) orderAhead() bool {
	return p.cur.kw == kwOrder || p.cur.kw == kwSkip || p.cur.kw == kwLimit || p.spells(0, "OFFSET")
}

// bareOrder reads ORDER BY, SKIP and LIMIT without a projection before them.
func (p *parser) bareOrder() *ast.With {
	start, w := p.at(), &ast.With{Projection: ast.Projection{Star: true}}
	p.order(&w.Projection)
	w.Span = p.span(start)
	return w
}

// plannerHints passes USING INDEX, USING SCAN and USING JOIN, which change no result.
func (p *parser) plannerHints() {
	for p.acceptPhrase("USING") != "" {
		p.acceptPhrase("RANGE", "TEXT", "POINT")
		kind := p.expectPhrase("INDEX SEEK", "INDEX", "SCAN", "JOIN ON")
		p.variable()
		if kind != "JOIN ON" {
			p.expect(tokColon)
			p.name()
		}
		if kind != "JOIN ON" && kind != "SCAN" {
			p.expect(tokLParen)
			p.name()
		}
		for p.accept(tokComma) {
			p.name()
		}
		if kind != "JOIN ON" && kind != "SCAN" {
			p.expect(tokRParen)
		}
	}
}

// options passes CYPHER 5 and the runtime options after it, which change no result.
func (p *parser) options() {
	if p.acceptPhrase("CYPHER") == "" {
		return
	}
	if p.cur.kind == tokInt && p.upper(p.cur) != "5" {
		p.fail(p.at(), CodeUnsupported, "only CYPHER 5 is supported", "")
	}
	p.accept(tokInt)
	for p.cur.kind == tokIdent && p.ahead(1) == tokEq {
		p.advance()
		p.advance()
		p.name()
	}
}
