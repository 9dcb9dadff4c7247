package reference

import (
	"slices"

	"github.com/codegraphdb/codegraph/query/ast"
	"github.com/codegraphdb/codegraph/query/check"
	"github.com/codegraphdb/codegraph/query/value"
)

// Procedure is what CALL can run.
type Procedure struct {
	check.Procedure
	// Run returns rows with one value for each column, Out.
	Run func(args []any) ([][]any, error)
}

// call runs a procedure for each row and joins what it yields. One without columns keeps the row.
func (x *run) call(c *ast.Call, t table) (table, error) {
	p := x.in.Procedures[c.Procedure.Text]
	if p == nil {
		return table{}, value.Errorf(value.ProcedureError, value.ProcedureNotFound,
			"there is no procedure %s", c.Procedure.Text)
	}
	yields := x.yields(c, p)
	return t.each(x.columns(c), func(r row) ([]row, error) {
		args, err := x.arguments(c, p, r)
		if err != nil {
			return nil, err
		}
		results, err := p.Run(args)
		if err != nil {
			return nil, err
		}
		if len(p.Out) == 0 {
			return []row{r}, nil
		}
		var out []row
		for _, values := range results {
			joined := r
			for _, y := range yields {
				joined = joined.with(y.as, values[y.column])
			}
			ok, err := x.holds(c.Where, scope{row: joined})
			if err != nil {
				return nil, err
			}
			if ok {
				out = append(out, joined)
			}
		}
		if c.Optional && len(out) == 0 {
			for _, y := range yields {
				r = r.with(y.as, nil)
			}
			return []row{r}, nil
		}
		return out, nil
	})
}

// yield is a column of a procedure and the variable that it becomes.
type yield struct {
	column int
	as     string
}

// yields lists what a call binds; without YIELD that is everything.
func (x *run) yields(c *ast.Call, p *Procedure) []yield {
	var out []yield
	for _, y := range c.Yield {
		as := y.As
		if !as.Present() {
			as = y.Field
		}
		column := slices.IndexFunc(p.Out, func(f check.Field) bool { return f.Name == y.Field.Text })
		out = append(out, yield{column, as.Text})
	}
	if len(c.Yield) == 0 {
		for i, f := range p.Out {
			out = append(out, yield{i, f.Name})
		}
	}
	return out
}

// columns lists the variables that a call binds.
func (x *run) columns(c *ast.Call) []string {
	var out []string
	for _, y := range x.yields(c, x.in.Procedures[c.Procedure.Text]) {
		out = append(out, y.as)
	}
	return out
}

// arguments computes what is written, or takes the parameters with the arguments' names.
func (x *run) arguments(c *ast.Call, p *Procedure, r row) ([]any, error) {
	if !c.Implicit {
		return x.evalAll(c.Args, scope{row: r})
	}
	var out []any
	for _, f := range p.In[:p.Least] {
		v, err := x.param(f.Name)
		if err != nil {
			return nil, err
		}
		out = append(out, v)
	}
	return out, nil
}
