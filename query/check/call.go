package check

import (
	"fmt"

	"github.com/codegraphdb/codegraph/query/ast"
	"github.com/codegraphdb/codegraph/query/parse"
)

// call judges CALL of a procedure. alone says that it is the whole query, which returns what the
// procedure yields. Without Options.Procedures only names are judged.
func (c *checker) call(call *ast.Call, alone bool) []Field {
	for _, arg := range call.Args {
		c.expr(arg)
	}
	var known *Procedure
	if find := c.options.Procedures; find != nil {
		var ok bool
		if known, ok = find(call.Procedure.Text); !ok {
			c.failClass(ProcedureError, call.Procedure.Span, CodeProcedure,
				"unknown procedure "+call.Procedure.Text, "")
		}
		c.given(call, known, alone)
	}
	shown := call.Star && parse.Shown(call.Procedure.Text)
	if call.Star && !alone && !shown {
		c.fail(call.Span, parse.CodeSyntax, "YIELD * works only where the call is the whole query",
			"name the columns")
	}
	var columns []Field
	if known != nil && len(call.Yield) == 0 && (alone || shown) {
		columns = known.DefaultOut()
		for _, out := range columns {
			c.scope.bind(out.Name, out.Type)
		}
	}
	for i := range call.Yield {
		columns = append(columns, c.yield(&call.Yield[i], known))
	}
	c.where(call.Where)
	return columns
}

// given judges the number and types of what a procedure is given.
func (c *checker) given(call *ast.Call, known *Procedure, alone bool) {
	if call.Implicit {
		if !alone && known.Least > 0 {
			c.fail(call.Procedure.Span, CodeArgumentsMode,
				known.Name+" needs its arguments in parentheses here", "")
		}
		for _, in := range known.In[:known.Least] {
			if given := c.options.Params; given != nil && !given(in.Name) {
				c.failClass(ParameterMissing, call.Procedure.Span, CodeMissing,
					"parameter $"+in.Name+" is missing", "")
			}
		}
		return
	}
	if n := len(call.Args); n < known.Least || n > len(known.In) {
		c.fail(call.Span, CodeArguments,
			fmt.Sprintf("%s takes %s, not %d", known.Name, counted(known.Least, len(known.In)), n), "")
	}
	for i, arg := range call.Args {
		want := known.In[i].Type.Is
		if want&Float != 0 {
			want |= Integer
		}
		c.need(arg, want, "argument "+known.In[i].Name)
	}
}

// yield binds one column of a procedure.
func (c *checker) yield(y *ast.YieldItem, known *Procedure) Field {
	column := Field{Name: y.Field.Text, Type: unknown}
	if known != nil {
		found := false
		for _, out := range known.Out {
			if out.Name == y.Field.Text {
				column, found = out, true
			}
		}
		if !found {
			c.fail(y.Field.Span, CodeVariable, known.Name+" yields no "+y.Field.Text, "")
		}
	}
	name := y.Field
	if y.As.Present() {
		name = y.As
	}
	column.Name = name.Text
	c.declare(name, column.Type)
	return column
}

// callQuery judges CALL { } and binds what it returns.
func (c *checker) callQuery(q *ast.CallQuery) {
	at := c.imported
	if q.Scoped {
		outer := newScope(nil)
		if q.Star {
			outer = c.scope
		}
		for _, n := range q.Imports {
			outer.bind(n.Text, c.lookup(n.Span, n.Text))
		}
		at = func(*ast.Part) *scope { return newScope(outer) }
	}
	wrote := c.plainWrites
	for _, col := range c.statement(q.Body, at) {
		c.declare(ast.Name{Span: q.Span, Text: col.Name}, col.Type)
	}
	b := q.Batches
	if b == nil {
		return
	}
	c.plainWrites, c.batches = wrote, b
	c.bound(b.Rows, "the number of rows")
	if b.Status.Present() {
		if b.OnError == ast.OnErrorFail {
			c.fail(b.Status.Span, parse.CodeSyntax, "REPORT STATUS needs ON ERROR CONTINUE or BREAK", "")
		}
		c.declare(b.Status, a(Map))
	}
}

// imported is the scope of a part of CALL { }. A WITH of plain names at its start sees the
// variables around the call; otherwise the part sees nothing.
func (c *checker) imported(p *ast.Part) *scope {
	with, ok := p.Clauses[0].(*ast.With)
	for i := 0; ok && i < len(with.Items); i++ {
		v, plain := with.Items[i].Expr.(*ast.Variable)
		ok = plain && (!with.Items[i].As.Present() || with.Items[i].As.Text == v.Name)
	}
	if !ok {
		return newScope(nil)
	}
	s := newScope(nil)
	for _, name := range c.scope.visible() {
		t, _ := c.scope.find(name)
		s.bind(name, t)
	}
	return s
}

// failClass leaves with an error that is not a SyntaxError.
func (c *checker) failClass(class parse.Class, at ast.Span, code parse.Code, message, hint string) {
	e := parse.ErrorAt(c.text, at, code, message, hint)
	e.Class = class
	panic(e)
}
