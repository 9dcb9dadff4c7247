package parse

import (
	"slices"
	"strconv"
	"strings"

	"github.com/codegraphdb/codegraph/query/ast"
)

// precOf is how tightly the printed form of e binds.
func precOf(e ast.Expr) int {
	switch e := e.(type) {
	case *ast.Binary:
		return opPrec[e.Op]
	case *ast.Unary:
		return opPrec[e.Op]
	case *ast.Chain:
		return precCompare
	case *ast.IsNull:
		return precPredicate
	case *ast.IsTyped:
		return precNot // a "<" or "|" after it could be read as a part of the type
	case *ast.HasLabels:
		return precLabel
	case *ast.Pattern:
		if e.Path.Search == ast.AllPaths {
			return precCompare // inside arithmetic its dashes would be misread
		}
	case *ast.Int, *ast.Float:
		return precUnary // after a minus or before a dot a number needs parentheses
	}
	return precPrimary
}

// expr prints e, in parentheses if it binds weaker than least.
func (w *printer) expr(e ast.Expr, least int) {
	if precOf(e) >= least {
		w.bare(e)
		return
	}
	w.str("(")
	w.inside(func() { w.bare(e) })
	w.str(")")
}

// inside prints what stands in brackets, where "|" has no special meaning again.
func (w *printer) inside(print func()) {
	w.bars(false, print)
}

// bars prints with barStops set as given.
func (w *printer) bars(stops bool, print func()) {
	saved := w.barStops
	w.barStops = stops
	print()
	w.barStops = saved
}

// bare prints e without parentheses around it.
func (w *printer) bare(e ast.Expr) {
	switch e := e.(type) {
	case *ast.Unary:
		w.unary(e)
	case *ast.Binary:
		w.binary(e)
	case *ast.Chain:
		w.expr(e.First, precCompare+1)
		for _, t := range e.Rest {
			w.str(" " + t.Op.String() + " ")
			w.expr(t.X, precCompare+1)
		}
	case *ast.IsNull:
		w.expr(e.X, precPredicate)
		if e.Not {
			w.str(" IS NOT NULL")
		} else {
			w.str(" IS NULL")
		}
	case *ast.IsTyped:
		w.isTyped(e)
	case *ast.HasLabels:
		w.expr(e.Of, precPrimary)
		w.labels(&e.Labels)
	case *ast.Property:
		w.expr(e.Of, precPrimary)
		w.str(".")
		w.name(e.Key.Text)
	case *ast.Index:
		w.expr(e.Of, precPrimary)
		w.str("[")
		w.inside(func() { w.expr(e.Key, precOr) })
		w.str("]")
	case *ast.Slice:
		w.slice(e)
	default:
		w.inside(func() { w.primary(e) })
	}
}

func (w *printer) unary(e *ast.Unary) {
	w.str(e.Op.String())
	least := opPrec[e.Op]
	switch e.Op {
	case ast.Not:
		w.str(" ")
	case ast.Neg:
		switch e.X.(type) {
		case *ast.Int, *ast.Float:
			least = precPrimary // without parentheses the minus would be part of the number
		}
	}
	w.expr(e.X, least)
}

func (w *printer) binary(e *ast.Binary) {
	prec := opPrec[e.Op]
	if e.Op.Comparison() {
		w.expr(e.Left, prec+1)
	} else {
		w.expr(e.Left, prec)
	}
	w.str(" " + e.Op.String() + " ")
	w.expr(e.Right, prec+1)
}

func (w *printer) slice(e *ast.Slice) {
	w.expr(e.Of, precPrimary)
	w.str("[")
	w.inside(func() {
		if e.From != nil {
			w.expr(e.From, precOr)
		}
		w.str("..")
		if e.To != nil {
			w.expr(e.To, precOr)
		}
	})
	w.str("]")
}

// primary prints an expression without operators at its top.
func (w *printer) primary(e ast.Expr) {
	switch e := e.(type) {
	case *ast.Int:
		w.out = strconv.AppendInt(w.out, e.Value, 10)
	case *ast.Float:
		w.out = appendFloat(w.out, e.Value)
	case *ast.String:
		w.out = appendString(w.out, e.Value)
	case *ast.Bool:
		w.out = strconv.AppendBool(w.out, e.Value)
	case *ast.Null:
		w.str("null")
	case *ast.Param:
		w.param(e.Name)
	case *ast.Variable:
		w.variable(e.Name)
	case *ast.List:
		w.str("[")
		w.listItems(e.Items)
		w.str("]")
	case *ast.Map:
		w.mapLiteral(e)
	case *ast.Func:
		w.function(e)
	case *ast.Pattern:
		w.path(&e.Path)
	default:
		w.compound(e)
	}
}

// compound prints an expression that has clauses of its own.
func (w *printer) compound(e ast.Expr) {
	switch e := e.(type) {
	case *ast.Case:
		w.caseOf(e)
	case *ast.MapProjection:
		w.variable(e.Of.Name)
		at := len(w.out) + 1
		if w.mapLiteral(e.Map); e.All && len(e.Map.Entries) > 0 {
			w.out = slices.Insert(w.out, at, []byte(".*, ")...)
		} else if e.All {
			w.out = slices.Insert(w.out, at, []byte(".*")...)
		}
	case *ast.ListComp:
		w.listComp(e)
	case *ast.PatternComp:
		w.patternComp(e)
	case *ast.Quantifier:
		w.str(quantifierNames[e.Kind])
		w.variable(e.Var.Text)
		w.str(" IN ")
		w.expr(e.List, precOr)
		w.where(e.Where)
		w.str(")")
	case *ast.Reduce:
		w.reduce(e)
	case *ast.Subquery:
		w.str(subqueryNames[e.Kind])
		w.statement(e.Body)
		w.str(" }")
	}
}

var subqueryNames = [...]string{
	ast.ExistsIn: "EXISTS { ", ast.CountOf: "COUNT { ", ast.CollectOf: "COLLECT { ",
}

var quantifierNames = [...]string{
	ast.AllOf: "all(", ast.AnyOf: "any(", ast.NoneOf: "none(", ast.OneOf: "single(",
}

// param prints a parameter; unlike other names it may start with a digit.
func (w *printer) param(name string) {
	w.str("$")
	if name == "" || strings.ContainsFunc(name, func(r rune) bool { return !identPart(r) }) {
		name = quoteName(name)
	}
	w.str(name)
}

func (w *printer) list(items []ast.Expr) {
	for i, e := range items {
		w.sep(i)
		w.expr(e, precOr)
	}
}

// listItems prints the elements of a list. A single element must not read as a comprehension.
func (w *printer) listItems(items []ast.Expr) {
	least := precOr
	if len(items) == 1 && startsWithIn(items[0]) {
		least = precPrimary
	}
	w.bars(true, func() {
		for i, e := range items {
			w.sep(i)
			w.expr(e, least)
		}
	})
}

// startsWithIn tells whether e prints as a variable and IN, and perhaps more.
func startsWithIn(e ast.Expr) bool {
	for {
		switch x := e.(type) {
		case *ast.Binary:
			if v, ok := x.Left.(*ast.Variable); ok && v != nil && x.Op == ast.MemberOf {
				return true
			}
			e = x.Left
		case *ast.Chain:
			e = x.First
		case *ast.IsNull:
			e = x.X
		case *ast.IsTyped:
			e = x.X
		default:
			return false
		}
	}
}

func (w *printer) mapLiteral(m *ast.Map) {
	w.str("{")
	for i, entry := range m.Entries {
		w.sep(i)
		w.name(entry.Key.Text)
		w.str(": ")
		w.expr(entry.Value, precOr)
	}
	w.str("}")
}

func (w *printer) function(f *ast.Func) {
	w.str(f.Name.Text)
	w.str("(")
	if f.Distinct {
		w.str("DISTINCT ")
	}
	if f.Star {
		w.str("*")
	}
	w.list(f.Args)
	w.str(")")
}

func (w *printer) caseOf(c *ast.Case) {
	w.str("CASE")
	w.bound(" ", c.Subject)
	for _, when := range c.Whens {
		w.str(" WHEN ")
		w.alternatives(when.Cond, when.Test)
		w.str(" THEN ")
		w.expr(when.Then, precOr)
	}
	w.bound(" ELSE ", c.Else)
	w.str(" END")
}

func (w *printer) listComp(c *ast.ListComp) {
	w.str("[")
	w.variable(c.Var.Text)
	w.str(" IN ")
	w.bars(true, func() {
		w.expr(c.List, precOr)
		w.where(c.Where)
	})
	w.bound(" | ", c.Yield)
	w.str("]")
}

func (w *printer) patternComp(c *ast.PatternComp) {
	w.str("[")
	w.path(&c.Path)
	w.bars(true, func() { w.where(c.Where) })
	w.str(" | ")
	w.expr(c.Yield, precOr)
	w.str("]")
}

func (w *printer) reduce(r *ast.Reduce) {
	w.str("reduce(")
	w.variable(r.Acc.Text)
	w.str(" = ")
	w.expr(r.Init, precOr)
	w.str(", ")
	w.variable(r.Var.Text)
	w.str(" IN ")
	w.bars(true, func() { w.expr(r.List, precOr) })
	w.str(" | ")
	w.expr(r.Yield, precOr)
	w.str(")")
}

// alternatives prints what follows WHEN. An Operand prints as nothing.
func (w *printer) alternatives(cond ast.Expr, test bool) {
	if or, ok := cond.(*ast.Binary); ok && test && or.Op == ast.Or {
		w.alternatives(or.Left, true)
		w.str(",")
		cond = or.Right
	}
	w.expr(cond, precOr)
}

func (w *printer) isTyped(e *ast.IsTyped) {
	w.expr(e.X, precPredicate)
	w.str(" IS ")
	if e.Not {
		w.str("NOT ")
	}
	switch {
	case e.Form != "":
		w.str(e.Form + " NORMALIZED")
	case len(e.Types) > 1:
		w.str(":: ANY<" + TypeString(e.Types) + ">")
	default:
		w.str(":: " + TypeString(e.Types))
	}
}
