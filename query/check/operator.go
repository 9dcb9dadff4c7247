package check

import (
	"regexp"
	"strings"

	"github.com/codegraphdb/codegraph/query/ast"
	"github.com/codegraphdb/codegraph/query/parse"
)

// operation judges operators, and what has variables of its own.
func (c *checker) operation(e ast.Expr) Type {
	switch e := e.(type) {
	case *ast.Unary:
		if e.Op == ast.Not {
			c.need(e.X, Boolean, "the operand of NOT")
			return a(Boolean)
		}
		return c.need(e.X, Number|Temporal, "the operand of "+e.Op.String())
	case *ast.Binary:
		return c.binary(e)
	case *ast.Chain:
		c.expr(e.First)
		for i := range e.Rest {
			c.expr(e.Rest[i].X)
		}
		return a(Boolean)
	case *ast.IsNull:
		c.expr(e.X)
		return a(Boolean)
	case *ast.IsTyped:
		c.expr(e.X)
		return a(Boolean)
	case *ast.MapProjection:
		c.need(e.Of, Map|Entity, "the subject of a map projection")
		return c.expr(e.Map)
	case *ast.Func:
		return c.function(e)
	case *ast.Case:
		return c.caseOf(e)
	}
	return c.compound(e)
}

func (c *checker) binary(e *ast.Binary) Type {
	operands := "an operand of " + e.Op.String()
	switch e.Op {
	case ast.And, ast.Or, ast.Xor:
		c.need(e.Left, Boolean, operands)
		c.need(e.Right, Boolean, operands)
	case ast.MemberOf:
		c.expr(e.Left)
		c.need(e.Right, List, "the right operand of IN")
	case ast.Regex:
		c.expr(e.Left)
		c.regex(e.Right)
	case ast.Sub, ast.Mul, ast.Div, ast.Mod, ast.Pow:
		return numeric(c.need(e.Left, Number|Temporal, operands),
			c.need(e.Right, Number|Temporal, operands), e.Op)
	case ast.Add:
		return sum(c.expr(e.Left), c.expr(e.Right))
	case ast.Concat:
		return c.need(e.Left, List|String, operands).or(c.need(e.Right, List|String, operands))
	default:
		c.expr(e.Left)
		c.expr(e.Right)
	}
	return a(Boolean)
}

// numeric is the type of the result of arithmetic.
func numeric(left, right Type, op ast.Op) Type {
	switch both := left.Is | right.Is; {
	case op == ast.Pow:
		return a(Float)
	case both == Integer:
		return a(Integer)
	case both&^Number != 0:
		return unknown
	case left.Is == Float || right.Is == Float:
		return a(Float)
	}
	return a(Number)
}

// sum is the type of left + right, which adds numbers and joins strings and lists.
func sum(left, right Type) Type {
	switch both := left.Is | right.Is; {
	case both&^Number == 0:
		return numeric(left, right, ast.Add)
	case both == String:
		return a(String)
	case left.Is == List && right.Is == List:
		return left.or(right)
	case left.Is == List || right.Is == List:
		return a(List)
	}
	return unknown
}

// regex judges what stands after =~.
func (c *checker) regex(e ast.Expr) {
	c.expr(e)
	text, ok := e.(*ast.String)
	if !ok {
		return
	}
	if _, err := regexp.Compile(text.Value); err != nil {
		c.fail(e.Bounds(), CodeArgument, "not a regular expression: "+
			strings.TrimPrefix(err.Error(), "error parsing regexp: "), "the syntax is RE2's")
	}
}

func (c *checker) caseOf(e *ast.Case) Type {
	c.exprs(e.Subject)
	var t Type
	for i := range e.Whens {
		if e.Subject == nil {
			c.need(e.Whens[i].Cond, Boolean, "the condition of WHEN")
		} else {
			c.expr(e.Whens[i].Cond)
		}
		t = t.or(c.expr(e.Whens[i].Then))
	}
	if e.Else != nil {
		t = t.or(c.expr(e.Else))
	}
	return t
}

// compound judges expressions that bind variables.
func (c *checker) compound(e ast.Expr) Type {
	switch e := e.(type) {
	case *ast.ListComp:
		list := c.need(e.List, List, "the input of a list comprehension")
		yield := a(list.Of)
		c.each(func() {
			c.scope.bind(e.Var.Text, yield)
			c.where(e.Where)
			if e.Yield != nil {
				yield = c.expr(e.Yield)
			}
		})
		return Type{List, yield.Is}
	case *ast.Quantifier:
		list := c.need(e.List, List, "the input of a quantifier")
		c.each(func() {
			c.scope.bind(e.Var.Text, a(list.Of))
			c.where(e.Where)
		})
		return a(Boolean)
	case *ast.Reduce:
		c.expr(e.Init)
		list := c.need(e.List, List, "the input of reduce")
		c.each(func() {
			c.scope.bind(e.Acc.Text, unknown)
			c.scope.bind(e.Var.Text, a(list.Of))
			c.expr(e.Yield)
		})
		return unknown
	case *ast.PatternComp:
		var yield Type
		c.each(func() {
			c.match([]ast.Path{e.Path})
			c.where(e.Where)
			yield = c.expr(e.Yield)
		})
		return Type{List, yield.Is}
	case *ast.Pattern:
		return c.pattern(e)
	case *ast.Subquery:
		return c.subquery(e)
	}
	return unknown
}

// each judges what is computed for each element: it sees further variables, and cannot aggregate.
func (c *checker) each(do func()) {
	around := c.aggregates
	if around == allowed {
		c.aggregates = forbidden
	}
	c.within(newScope(c.scope), do)
	c.aggregates = around
}

// pattern judges a path pattern that is a predicate or a search for shortest paths.
func (c *checker) pattern(e *ast.Pattern) Type {
	c.noNew(&e.Path)
	c.each(func() { c.match([]ast.Path{e.Path}) })
	switch e.Path.Search {
	case ast.ShortestPath:
		return a(Path)
	case ast.AllShortestPaths:
		return Type{List, Path}
	}
	return a(Boolean)
}

// noNew refuses the variables that a pattern in an expression would bind.
func (c *checker) noNew(p *ast.Path) {
	known := func(n ast.Name) {
		if _, ok := c.scope.find(n.Text); n.Present() && !ok {
			c.fail(n.Span, CodeVariable,
				"variable "+n.Text+" is not defined, and a pattern expression cannot introduce variables",
				"leave the name out, or use EXISTS { }")
		}
	}
	known(p.Start.Var)
	for i := range p.Hops {
		known(p.Hops[i].Edge.Var)
		known(p.Hops[i].To.Var)
	}
}

func (c *checker) subquery(e *ast.Subquery) Type {
	outer, around, repeats := c.scope, c.aggregates, c.repeats
	c.aggregates, c.repeats = forbidden, nil
	columns := c.statement(e.Body, func(*ast.Part) *scope { return newScope(outer) })
	c.aggregates, c.repeats = around, repeats
	switch {
	case e.Kind == ast.CountOf:
		return a(Integer)
	case e.Kind == ast.ExistsIn:
		return a(Boolean)
	case len(columns) != 1:
		c.fail(e.Span, parse.CodeSyntax, "COLLECT needs one column", "end it with RETURN and one value")
	}
	return Type{List, columns[0].Type.Is}
}
