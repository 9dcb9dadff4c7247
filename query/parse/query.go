package parse

import (
	"strings"

	"github.com/codegraphdb/codegraph/query/ast"
)

// body says where the clauses of a part stand, which decides how they may end.
type body uint8

const (
	wholeQuery body = iota
	ofCall          // CALL { }
	ofExpr          // EXISTS { } and its kin, which only read and need not return
)

// query reads a whole query up to the end of the text.
func (p *parser) query() *ast.Statement {
	start, mode := p.at(), ast.Run
	p.options()
	switch p.cur.kw {
	case kwExplain:
		mode = ast.Explain
	case kwProfile:
		mode = ast.Profile
	}
	if mode != ast.Run {
		p.advance()
	}
	p.options()
	asOf := p.asOf()
	var s *ast.Statement
	if p.cur.kw == kwShow || p.cur.kw == kwKill {
		s = p.admin()
	} else {
		s = p.statement(wholeQuery)
	}
	s.Mode, s.AsOf = mode, asOf
	s.Span = p.span(start)
	p.accept(tokSemicolon)
	p.expect(tokEOF)
	return s
}

// asOf reads AS OF and what names the state of the graph that the query reads; nil if absent.
func (p *parser) asOf() ast.Expr {
	if p.cur.kw != kwAs {
		return nil
	}
	p.advance()
	p.expectWord(kwOf)
	switch p.cur.kind {
	case tokString:
		return p.stringLiteral()
	case tokInt:
		return p.number(p.at(), false)
	case tokParam:
		return p.param()
	}
	p.wants.add(term(tokString))
	p.wants.add(term(tokInt))
	p.wants.add(term(tokParam))
	p.unexpected()
	return nil
}

// statement reads parts joined by UNION.
func (p *parser) statement(in body) *ast.Statement {
	s := &ast.Statement{Text: p.text}
	start := p.at()
	s.Parts = append(s.Parts, p.part(in))
	for p.cur.kw == kwUnion {
		at := p.at()
		p.advance()
		all := !p.acceptWord(kwDistinct) && p.acceptWord(kwAll)
		if len(s.Parts) > 1 && all != s.UnionAll {
			p.fail(at, CodeComposition, "UNION and UNION ALL cannot be mixed in one query", "")
		}
		s.UnionAll = all
		s.Parts = append(s.Parts, p.part(in))
	}
	p.wants.add(wordTerm(kwUnion))
	s.Span = p.span(start)
	return s
}

// part reads clauses up to RETURN or to a token that starts none.
func (p *parser) part(in body) ast.Part {
	part := ast.Part{Clauses: make([]ast.Clause, 0, 2)}
	start, written := p.at(), ""
	for {
		first := p.cur
		c := p.clause(in)
		if c == nil {
			break
		}
		part.Clauses = append(part.Clauses, c)
		switch c.(type) {
		case *ast.Return, *ast.Finish:
			p.afterReturn()
			part.Span = p.span(start)
			return part
		case *ast.With:
			written = ""
		case *ast.Create, *ast.Merge, *ast.Set, *ast.Remove, *ast.Delete:
			written = p.upper(first)
		case *ast.CallQuery:
			if first.kw == kwForeach {
				written = p.upper(first)
			}
		default:
			if written != "" {
				p.fail(int(first.start), CodeComposition, p.upper(first)+" cannot follow "+written,
					"put a WITH, such as WITH *, between a writing and a reading clause")
			}
		}
	}
	part.Span = p.span(start)
	p.checkEnd(in, part.Clauses)
	return part
}

// upper is the text of a token in capitals.
func (p *parser) upper(t token) string { return strings.ToUpper(p.text[t.start:t.end]) }

// checkEnd fails if a part cannot end with the last of its clauses, after which no clause stands.
func (p *parser) checkEnd(in body, clauses []ast.Clause) {
	p.wants.add(termClause)
	if len(clauses) == 0 {
		p.unexpected()
	}
	if in == ofExpr || canEnd(clauses) {
		return
	}
	switch {
	case p.cur.kind == tokEOF, p.cur.kind == tokSemicolon, p.cur.kw == kwUnion:
	case in == ofCall && p.cur.kind == tokRBrace:
	default:
		p.unexpected()
	}
	what := "query"
	if in == ofCall {
		what = "subquery"
	}
	e := newError(p.text, p.at(), CodeComposition, "the "+what+" does not end with RETURN")
	e.Expected = p.wants.words()
	e.Hint = p.hint()
	panic(e)
}

// canEnd tells whether a query may end with the last of its clauses: one that writes, CALL { }
// without rows of its own, or the only clause, if it calls a procedure.
func canEnd(clauses []ast.Clause) bool {
	switch c := clauses[len(clauses)-1].(type) {
	case *ast.Create, *ast.Merge, *ast.Set, *ast.Remove, *ast.Delete:
		return true
	case *ast.Call:
		return len(clauses) == 1
	case *ast.CallQuery:
		return !Returns(c.Body)
	}
	return false
}

// Returns tells whether a statement ends with RETURN.
func Returns(s *ast.Statement) bool {
	clauses := s.Parts[0].Clauses
	_, ok := clauses[len(clauses)-1].(*ast.Return)
	return ok
}

// clauseAhead tells whether the current word starts a clause.
func (p *parser) clauseAhead() bool {
	switch p.cur.kw {
	case kwLoad, kwUse, kwFinish:
		return true
	}
	return clauseWord(p.cur.kw)
}

// clause reads one clause; nil if the current token starts none.
func (p *parser) clause(in body) ast.Clause {
	switch p.cur.kw {
	case kwMatch, kwOptional:
		if p.cur.kw == kwOptional && p.keywordAt(p.i+1) == kwCall {
			return p.call(in)
		}
		return p.match()
	case kwFinish:
		start := p.at()
		p.advance()
		return &ast.Finish{Span: p.span(start)}
	case kwUnwind:
		return p.unwind()
	case kwCall:
		return p.call(in)
	case kwWith:
		return p.with()
	case kwReturn:
		return p.ret()
	case kwLoad, kwUse:
		p.fail(p.at(), CodeUnsupported, p.upper(p.cur)+" is not supported", "")
	}
	if p.orderAhead() {
		return p.bareOrder()
	}
	if !p.cur.kw.write() {
		return nil
	}
	if in == ofExpr {
		p.fail(p.at(), CodeComposition,
			"a subquery in an expression cannot write: "+p.upper(p.cur), "write with CALL { }")
	}
	return p.write()
}

// afterReturn fails if another clause follows RETURN.
func (p *parser) afterReturn() {
	if p.clauseAhead() {
		p.fail(p.at(), CodeComposition, "RETURN must be the last clause",
			"pass rows on to further clauses with WITH")
	}
}
