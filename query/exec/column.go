package exec

import (
	"github.com/codegraphdb/codegraph/query/ast"
	"github.com/codegraphdb/codegraph/query/plan"
)

// column computes an expression for all rows of a batch: operator by operator if it is flat, else
// row by row.
func (x *run) column(e plan.Expr, b batch) (column, error) {
	if flat(e) {
		switch e := e.(type) {
		case *plan.Slot:
			return b.of(e), nil
		case *plan.Prop:
			return x.mapped(e.Of, b, func(of any) (any, error) { return x.property(e, of) })
		case *plan.HasLabels:
			return x.mapped(e.Of, b, func(of any) (any, error) { return hasLabels(of, e.Labels) })
		case *plan.Binary:
			return x.binaryColumn(e, b)
		}
	}
	w := make(row, x.width)
	return fill(b.n, func(i int) (any, error) { return x.eval(e, b.load(w, i)) })
}

// flat tells whether an expression computes all its operands for every row, and makes neither lists
// nor strings, of which a column may be too much.
func flat(e plan.Expr) bool {
	switch e := e.(type) {
	case *plan.Slot, *plan.Const, *plan.Param:
		return true
	case *plan.Prop:
		return flat(e.Of)
	case *plan.HasLabels:
		return flat(e.Of)
	case *plan.Binary:
		return e.Op != ast.And && e.Op != ast.Or && e.Op != ast.Xor && e.Op != ast.Add &&
			flat(e.L) && flat(e.R)
	}
	return false
}

func (x *run) columns(list []plan.Expr, b batch) (out []column, err error) {
	out = make([]column, len(list))
	for i, e := range list {
		if out[i], err = x.column(e, b); err != nil {
			return nil, err
		}
	}
	return out, nil
}

func (x *run) binaryColumn(e *plan.Binary, b batch) (column, error) {
	switch e.R.(type) {
	case *plan.Const, *plan.Param:
		r, err := x.eval(e.R, nil)
		if err != nil {
			return nil, err
		}
		return x.mapped(e.L, b, func(l any) (any, error) { return x.operate(e.Op, l, r) })
	}
	sides, err := x.columns([]plan.Expr{e.L, e.R}, b)
	if err != nil {
		return nil, err
	}
	return fill(b.n, func(i int) (any, error) {
		return x.operate(e.Op, sides[0].at(i), sides[1].at(i))
	})
}

// mapped computes an operand, and fn of each of its values.
func (x *run) mapped(operand plan.Expr, b batch, fn func(any) (any, error)) (column, error) {
	in, err := x.column(operand, b)
	if err != nil {
		return nil, err
	}
	return fill(b.n, func(i int) (any, error) { return fn(in.at(i)) })
}

// fill makes a column of n values.
func fill(n int, at func(i int) (any, error)) (out column, err error) {
	out = make(column, n)
	for i := range out {
		if out[i], err = at(i); err != nil {
			return nil, err
		}
	}
	return out, nil
}

// across appends what some columns have in row i.
func across(out []any, cols []column, i int) []any {
	for _, c := range cols {
		out = append(out, c.at(i))
	}
	return out
}
