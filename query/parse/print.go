package parse

import "github.com/codegraphdb/codegraph/query/ast"

// Print writes the query on one line, with only the parentheses it needs (invariant P4). The names
// of columns without AS may differ, since they are texts of expressions.
func Print(s *ast.Statement) string {
	var w printer
	switch s.Mode {
	case ast.Explain:
		w.str("EXPLAIN ")
	case ast.Profile:
		w.str("PROFILE ")
	}
	if s.AsOf != nil {
		w.str("AS OF ")
		w.expr(s.AsOf, precOr)
		w.str(" ")
	}
	w.statement(s)
	return string(w.out)
}

// ExprString prints an expression.
func ExprString(e ast.Expr) string {
	var w printer
	w.expr(e, precOr)
	return string(w.out)
}

// PathString prints a path pattern.
func PathString(path *ast.Path) string {
	var w printer
	w.path(path)
	return string(w.out)
}

// printer collects text. barStops is the parser's: where it is set, alternatives of labels need
// parentheses.
type printer struct {
	out      []byte
	barStops bool
}

func (w *printer) str(s string) { w.out = append(w.out, s...) }

// sep prints a comma before all but the first element.
func (w *printer) sep(i int) {
	if i > 0 {
		w.str(", ")
	}
}

// variable prints the name of a variable.
func (w *printer) variable(name string) {
	if !plainName(name, true) {
		name = quoteName(name)
	}
	w.str(name)
}

// name prints a label, type, property or key.
func (w *printer) name(name string) {
	if !plainName(name, false) {
		name = quoteName(name)
	}
	w.str(name)
}

func (w *printer) statement(s *ast.Statement) {
	for i := range s.Parts {
		if i > 0 && s.UnionAll {
			w.str(" UNION ALL ")
		} else if i > 0 {
			w.str(" UNION ")
		}
		for j, c := range s.Parts[i].Clauses {
			if j > 0 {
				w.str(" ")
			}
			w.clause(c)
		}
	}
}

func (w *printer) clause(c ast.Clause) {
	switch c := c.(type) {
	case *ast.Match:
		w.match(c)
	case *ast.Unwind:
		w.str("UNWIND ")
		w.expr(c.List, precOr)
		w.as(c.As)
	case *ast.Call:
		w.call(c)
	case *ast.CallQuery:
		w.callQuery(c)
	case *ast.Finish:
		w.str("FINISH")
	case *ast.With:
		w.str("WITH")
		w.projection(&c.Projection)
		w.where(c.Where)
	case *ast.Return:
		w.str("RETURN")
		w.projection(&c.Projection)
	default:
		w.write(c)
	}
}

func (w *printer) match(m *ast.Match) {
	if m.Optional {
		w.str("OPTIONAL ")
	}
	w.str("MATCH ")
	w.paths(m.Paths)
	w.where(m.Where)
}

func (w *printer) paths(paths []ast.Path) {
	for i := range paths {
		w.sep(i)
		w.path(&paths[i])
	}
}

func (w *printer) where(e ast.Expr) {
	if e != nil {
		w.str(" WHERE ")
		w.expr(e, precOr)
	}
}

func (w *printer) as(n ast.Name) {
	if n.Present() {
		w.str(" AS ")
		w.variable(n.Text)
	}
}

func (w *printer) call(c *ast.Call) {
	if c.Optional {
		w.str("OPTIONAL ")
	}
	w.str("CALL ")
	w.str(c.Procedure.Text)
	if !c.Implicit {
		w.str("(")
		w.list(c.Args)
		w.str(")")
	}
	if c.Star {
		w.str(" YIELD *")
	}
	for i, y := range c.Yield {
		if i == 0 {
			w.str(" YIELD ")
		}
		w.sep(i)
		w.variable(y.Field.Text)
		w.as(y.As)
	}
	w.where(c.Where)
}

func (w *printer) projection(p *ast.Projection) {
	if p.Distinct {
		w.str(" DISTINCT")
	}
	w.str(" ")
	if p.Star {
		w.str("*")
	}
	for i, item := range p.Items {
		if i > 0 || p.Star {
			w.str(", ")
		}
		w.expr(item.Expr, precOr)
		w.as(item.As)
	}
	for i, item := range p.OrderBy {
		if i == 0 {
			w.str(" ORDER BY ")
		}
		w.sep(i)
		w.expr(item.Expr, precOr)
		if item.Descending {
			w.str(" DESC")
		}
	}
	w.bound(" SKIP ", p.Skip)
	w.bound(" LIMIT ", p.Limit)
}

func (w *printer) bound(word string, e ast.Expr) {
	if e != nil {
		w.str(word)
		w.expr(e, precOr)
	}
}
