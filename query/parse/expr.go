package parse

import (
	"fmt"

	"github.com/codegraphdb/codegraph/query/ast"
)

// The binding powers, weakest first.
const (
	precOr = iota + 1
	precXor
	precAnd
	precNot
	precCompare
	precPredicate
	precAdd
	precMul
	precPow
	precUnary
	precLabel
	precPrimary
)

var opPrec = [...]int{
	ast.Or: precOr, ast.Xor: precXor, ast.And: precAnd, ast.Not: precNot,
	ast.Eq: precCompare, ast.Neq: precCompare, ast.Lt: precCompare, ast.Le: precCompare,
	ast.Gt: precCompare, ast.Ge: precCompare, ast.MemberOf: precPredicate,
	ast.StartsWith: precPredicate, ast.EndsWith: precPredicate, ast.Contains: precPredicate,
	ast.Regex: precPredicate, ast.Add: precAdd, ast.Sub: precAdd, ast.Concat: precAdd,
	ast.Mul: precMul, ast.Div: precMul, ast.Mod: precMul, ast.Pow: precPow, ast.Neg: precUnary,
	ast.Pos: precUnary,
}

// expr reads an expression.
func (p *parser) expr() ast.Expr { return p.operators(precOr) }

// operators reads operands joined by operators that bind at least as tightly as least.
func (p *parser) operators(least int) ast.Expr {
	start := p.at()
	return p.operatorsAfter(start, p.prefix(least), least)
}

// operatorsAfter is operators when the first operand has been read.
func (p *parser) operatorsAfter(start int, left ast.Expr, least int) ast.Expr {
	var compared ast.Expr // left, if it is a comparison that a further one would chain to
	for {
		if (p.cur.kw == kwIs || p.typeAhead()) && least <= precPredicate {
			p.countOperator()
			left = p.is(start, left)
			continue
		}
		op := p.operator()
		if op == ast.NoOp || opPrec[op] < least {
			p.wants.add(termOperator)
			return left
		}
		p.countOperator()
		p.advance()
		if op == ast.StartsWith || op == ast.EndsWith {
			p.expectWord(kwWith)
		}
		right := p.operators(opPrec[op] + 1)
		switch {
		case !op.Comparison():
			left = &ast.Binary{Span: p.span(start), Op: op, Left: left, Right: right}
		case compared == left:
			left = chainOn(left, ast.ChainTerm{Op: op, X: right}, p.span(start))
			compared = left
		default:
			left = &ast.Binary{Span: p.span(start), Op: op, Left: left, Right: right}
			compared = left
		}
	}
}

// countOperator bounds the depth of the tree: operators that follow each other nest to the left.
func (p *parser) countOperator() {
	p.operatorCount++
	if p.operatorCount > MaxOperators {
		p.fail(p.at(), CodeTooLarge, fmt.Sprintf("the query has more than %d operators", MaxOperators),
			"pass a list as a parameter and use IN or UNWIND")
	}
}

// chainOn adds a term to a comparison: a < b becomes a < b < c.
func chainOn(left ast.Expr, t ast.ChainTerm, span ast.Span) ast.Expr {
	if c, ok := left.(*ast.Chain); ok {
		c.Rest = append(c.Rest, t)
		c.Span = span
		return c
	}
	b := left.(*ast.Binary)
	return &ast.Chain{Span: span, First: b.Left, Rest: []ast.ChainTerm{{Op: b.Op, X: b.Right}, t}}
}

// operator is the binary operator at the current token.
func (p *parser) operator() ast.Op {
	switch p.cur.kind {
	case tokIdent:
		return wordOperator(p.cur.kw)
	case tokEq:
		return ast.Eq
	case tokNeq:
		return ast.Neq
	case tokLt:
		return ast.Lt
	case tokLe:
		return ast.Le
	case tokGt:
		return ast.Gt
	case tokGe:
		return ast.Ge
	case tokRegex:
		return ast.Regex
	}
	return arithmetic(p.cur.kind)
}

func wordOperator(kw keyword) ast.Op {
	switch kw {
	case kwAnd:
		return ast.And
	case kwOr:
		return ast.Or
	case kwXor:
		return ast.Xor
	case kwIn:
		return ast.MemberOf
	case kwStarts:
		return ast.StartsWith
	case kwEnds:
		return ast.EndsWith
	case kwContains:
		return ast.Contains
	}
	return ast.NoOp
}

func arithmetic(kind tok) ast.Op {
	switch kind {
	case tokPlus:
		return ast.Add
	case tokMinus:
		return ast.Sub
	case tokConcat:
		return ast.Concat
	case tokStar:
		return ast.Mul
	case tokSlash:
		return ast.Div
	case tokPercent:
		return ast.Mod
	case tokCaret:
		return ast.Pow
	}
	return ast.NoOp
}

// prefix reads an operand with the operators before it.
func (p *parser) prefix(least int) ast.Expr {
	start, op := p.at(), ast.NoOp
	switch {
	case p.cur.kw == kwNot:
		op = ast.Not
		if least > precNot {
			p.fail(start, CodeSyntax, "NOT has lower precedence than the operator before it",
				"put the negation in parentheses")
		}
	case p.cur.kind == tokMinus:
		if e := p.negative(); e != nil {
			return e
		}
		op = ast.Neg
	case p.cur.kind == tokPlus:
		op = ast.Pos
	default:
		return p.postfix(start, p.primary())
	}
	p.enter()
	p.advance()
	u := &ast.Unary{Op: op}
	if op == ast.Not {
		u.X = p.operators(precNot)
	} else {
		u.X = p.prefix(precUnary)
	}
	u.Span = p.span(start)
	p.leave()
	return u
}

// negative reads a minus and the number right after it as one literal; nil if there is none.
func (p *parser) negative() ast.Expr {
	if k := p.ahead(1); k != tokInt && k != tokFloat {
		return nil
	}
	switch p.ahead(2) {
	case tokDot, tokLBracket, tokColon:
		return nil
	}
	start := p.at()
	p.advance()
	return p.number(start, true)
}

// postfix reads the properties, indexes, slices and labels after an operand.
func (p *parser) postfix(start int, e ast.Expr) ast.Expr {
	for {
		switch p.cur.kind {
		case tokDot:
			p.countOperator()
			p.advance()
			key := p.name()
			e = &ast.Property{Span: p.span(start), Of: e, Key: key}
		case tokLBracket:
			p.countOperator()
			e = p.index(start, e)
		case tokColon:
			if p.typeAhead() {
				return e
			}
			p.advance()
			labels := p.labels()
			return &ast.HasLabels{Span: p.span(start), Of: e, Labels: labels}
		default:
			return e
		}
	}
}

// index reads [key] or [from..to] after its operand.
func (p *parser) index(start int, of ast.Expr) ast.Expr {
	p.enter()
	saved := p.barStops
	p.barStops = false
	p.advance()
	var from, to ast.Expr
	if p.cur.kind != tokDotDot {
		from = p.expr()
	}
	slice := p.accept(tokDotDot)
	if slice && p.cur.kind != tokRBracket {
		to = p.expr()
	}
	p.expect(tokRBracket)
	p.barStops = saved
	p.leave()
	if slice {
		return &ast.Slice{Span: p.span(start), Of: of, From: from, To: to}
	}
	return &ast.Index{Span: p.span(start), Of: of, Key: from}
}
