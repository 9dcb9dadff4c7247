package parse

import (
	"slices"

	"github.com/codegraphdb/codegraph/query/ast"
)

// shows lists what SHOW can show: each is a call of a procedure without arguments.
var shows = []struct {
	phrases   []string // after SHOW
	procedure string
}{
	{[]string{"QUERIES"}, "dbms.listQueries"},
	{[]string{"PROCEDURES", "PROCEDURE"}, "dbms.procedures"},
	{[]string{"FUNCTIONS", "FUNCTION", "ALL FUNCTIONS", "BUILT IN FUNCTIONS"}, "dbms.functions"},
	{[]string{"INDEXES", "INDEX", "ALL INDEXES", "RANGE INDEXES"}, "db.indexes"},
	{[]string{"CONSTRAINTS", "CONSTRAINT", "ALL CONSTRAINTS", "UNIQUE CONSTRAINTS",
		"UNIQUENESS CONSTRAINTS"}, "db.constraints"},
}

// Shown reports whether a procedure is what a SHOW command stands for.
func Shown(procedure string) bool {
	for _, s := range shows {
		if s.procedure == procedure {
			return true
		}
	}
	return false
}

// admin reads SHOW and KILL QUERY, which are calls of procedures by another name.
func (p *parser) admin() *ast.Statement {
	start := p.at()
	var clauses []ast.Clause
	if p.acceptWord(kwShow) {
		clauses = p.show(start)
	} else {
		p.advance()
		p.expectWord(kwQuery)
		c := &ast.Call{Procedure: ast.Name{Span: p.span(start), Text: "dbms.killQuery"}}
		c.Args = []ast.Expr{p.expr()}
		c.Span = p.span(start)
		clauses = []ast.Clause{c}
	}
	part := ast.Part{Span: p.span(start), Clauses: clauses}
	return &ast.Statement{Span: part.Span, Parts: []ast.Part{part}, Text: p.text}
}

// show reads what follows SHOW: a name, then WHERE or YIELD [ORDER BY ...] [WHERE] [RETURN].
func (p *parser) show(start int) []ast.Clause {
	c := &ast.Call{Procedure: ast.Name{Text: p.shown()}}
	c.Procedure.Span = p.span(start)
	p.acceptPhrase("EXECUTABLE BY CURRENT USER", "EXECUTABLE")
	if !p.acceptWord(kwYield) {
		c.Where = p.where()
		c.Star, c.Span = c.Where != nil, p.span(start)
		return []ast.Clause{c}
	}
	if c.Star = p.accept(tokStar); !c.Star {
		c.Yield = p.yields()
	}
	c.Span = p.span(start)
	clauses := []ast.Clause{c}
	if p.orderAhead() {
		with := p.bareOrder()
		with.Where = p.where()
		with.Span = p.span(with.Start)
		clauses = append(clauses, with)
	} else {
		c.Where = p.where()
		c.Span = p.span(start)
	}
	if p.wants.add(wordTerm(kwReturn)); p.cur.kw == kwReturn {
		return append(clauses, p.ret())
	}
	if len(clauses) == 1 {
		return clauses
	}
	all := ast.Projection{Span: c.Span, Star: c.Star}
	for _, y := range c.Yield {
		name := y.As
		if !name.Present() {
			name = y.Field
		}
		all.Items = append(all.Items,
			ast.Item{Span: name.Span, Expr: &ast.Variable{Span: name.Span, Name: name.Text}})
	}
	return append(clauses, &ast.Return{Projection: all})
}

// shown reads what is to be shown and returns its procedure.
func (p *parser) shown() string {
	var known []string
	for _, s := range shows {
		if p.acceptPhrase(s.phrases...) != "" {
			return s.procedure
		}
		known = append(known, s.phrases[0])
	}
	slices.Sort(known)
	p.expectPhrase(known...)
	return ""
}
