package reference

import (
	"github.com/codegraphdb/codegraph/query/ast"
	"github.com/codegraphdb/codegraph/query/value"
)

// scope is what an expression may refer to.
type scope struct {
	row     row
	group   *group         // for aggregates; nil where there are none
	operand any            // the subject of the CASE around
	columns map[string]any // values of expressions by their text, after a projection
}

// with is the scope inside a comprehension.
func (s scope) with(name string, v any) scope {
	s.row = s.row.with(name, v)
	return s
}

// holds says whether a condition is true; null counts as false. A missing one holds.
func (x *run) holds(cond ast.Expr, s scope) (bool, error) {
	if cond == nil {
		return true, nil
	}
	v, err := x.truth(cond, s, "a condition")
	return v == true, err
}

// truth computes an expression that must be true, false or null.
func (x *run) truth(e ast.Expr, s scope, where string) (any, error) {
	v, err := x.eval(e, s)
	if err != nil {
		return nil, err
	}
	return value.Truth(v, where)
}

func (x *run) eval(e ast.Expr, s scope) (any, error) {
	if s.columns != nil {
		if v, ok := s.columns[x.text.Source(e.Bounds())]; ok {
			return v, nil
		}
	}
	switch e := e.(type) {
	case *ast.Null:
		return nil, nil
	case *ast.Bool:
		return e.Value, nil
	case *ast.Int:
		return e.Value, nil
	case *ast.Float:
		return e.Value, nil
	case *ast.String:
		return e.Value, nil
	case *ast.Variable:
		return s.row[e.Name], nil
	case *ast.Param:
		return x.param(e.Name)
	case *ast.List:
		return x.evalAll(e.Items, s)
	case *ast.Map:
		return x.evalMap(e, s)
	case *ast.Unary:
		return x.unary(e, s)
	case *ast.Binary:
		return x.binary(e, s)
	case *ast.Chain:
		return x.chain(e, s)
	case *ast.Func:
		return x.function(e, s)
	case *ast.Case:
		return x.cases(e, s)
	case *ast.Property, *ast.Index, *ast.Slice, *ast.HasLabels, *ast.IsNull:
		return x.access(e, s)
	}
	return x.compound(e, s)
}

func (x *run) param(name string) (any, error) {
	v, ok := x.in.Params[name]
	if !ok {
		return nil, value.Errorf(value.ParameterMissing, value.MissingParameter,
			"the query uses $%s, which was not given", name)
	}
	return v, nil
}

func (x *run) evalAll(list []ast.Expr, s scope) ([]any, error) {
	out := make([]any, len(list))
	for i, e := range list {
		v, err := x.eval(e, s)
		if err != nil {
			return nil, err
		}
		out[i] = v
	}
	return out, nil
}

func (x *run) evalMap(e *ast.Map, s scope) (any, error) {
	out := map[string]any{}
	for i := range e.Entries {
		v, err := x.eval(e.Entries[i].Value, s)
		if err != nil {
			return nil, err
		}
		out[e.Entries[i].Key.Text] = v
	}
	return out, nil
}

func (x *run) unary(e *ast.Unary, s scope) (any, error) {
	if e.Op == ast.Not {
		v, err := x.truth(e.X, s, "NOT")
		return value.Not(v), err
	}
	v, err := x.eval(e.X, s)
	if err != nil {
		return nil, err
	}
	if e.Op == ast.Neg {
		return value.Negate(v)
	}
	return value.Arithmetic("+", int64(0), v)
}

func (x *run) binary(e *ast.Binary, s scope) (any, error) {
	switch e.Op {
	case ast.And, ast.Or, ast.Xor:
		return x.logic(e, s)
	}
	operands, err := x.evalAll([]ast.Expr{e.Left, e.Right}, s)
	if err != nil {
		return nil, err
	}
	return value.Operate(e.Op, operands[0], operands[1])
}

// logic does not compute the right side where the left one decides (R1).
func (x *run) logic(e *ast.Binary, s scope) (any, error) {
	left, err := x.truth(e.Left, s, e.Op.String())
	if err != nil || (e.Op == ast.And && left == false) || (e.Op == ast.Or && left == true) {
		return left, err
	}
	right, err := x.truth(e.Right, s, e.Op.String())
	if err != nil {
		return nil, err
	}
	switch e.Op {
	case ast.And:
		return value.And(left, right), nil
	case ast.Or:
		return value.Or(left, right), nil
	}
	return value.Xor(left, right), nil
}

// chain is a < b <= c: every comparison holds. Each operand is computed once.
func (x *run) chain(e *ast.Chain, s scope) (any, error) {
	left, err := x.eval(e.First, s)
	if err != nil {
		return nil, err
	}
	var result any = true
	for _, term := range e.Rest {
		right, err := x.eval(term.X, s)
		if err != nil {
			return nil, err
		}
		one, err := value.Operate(term.Op, left, right)
		if err != nil {
			return nil, err
		}
		result = value.And(result, one)
		left = right
	}
	return result, nil
}

func (x *run) function(e *ast.Func, s scope) (any, error) {
	if f := value.FindAggregate(e.Name.Text); f != nil {
		return x.aggregate(f, e, s)
	}
	f := value.FindFunction(e.Name.Text)
	if f == nil {
		return nil, value.Errorf(value.SyntaxError, value.UnknownFunction, "there is no function %s",
			e.Name.Text)
	}
	args, err := x.evalAll(e.Args, s)
	if err != nil {
		return nil, err
	}
	return f.Call(x.in.Env, args)
}

// aggregate goes over the rows of the group, which have the variables from before the projection.
func (x *run) aggregate(f *value.AggregateFunction, e *ast.Func, s scope) (any, error) {
	a := f.New(e.Distinct)
	for _, r := range s.group.rows {
		args, err := x.evalAll(e.Args, scope{row: r})
		if err != nil {
			return nil, err
		}
		if err := a.Add(args); err != nil {
			return nil, err
		}
	}
	return a.Result()
}

func (x *run) cases(e *ast.Case, s scope) (any, error) {
	var subject any
	var err error
	if e.Subject != nil {
		if subject, err = x.eval(e.Subject, s); err != nil {
			return nil, err
		}
	}
	for _, w := range e.Whens {
		test := s
		test.operand = subject
		if w.Test { // WHEN x stands for a comparison, not for a column x
			test.columns = nil
		}
		v, err := x.eval(w.Cond, test)
		if err != nil {
			return nil, err
		}
		if e.Subject != nil && !w.Test {
			v = value.Equal(subject, v)
		}
		if v == true {
			return x.eval(w.Then, s)
		}
	}
	if e.Else == nil {
		return nil, nil
	}
	return x.eval(e.Else, s)
}

// access reads something of one value, the first operand.
func (x *run) access(e ast.Expr, s scope) (any, error) {
	var of ast.Expr
	ast.Children(e, func(c ast.Expr) {
		if of == nil {
			of = c
		}
	})
	v, err := x.eval(of, s)
	if err != nil {
		return nil, err
	}
	switch e := e.(type) {
	case *ast.Property:
		return value.Property(v, e.Key.Text)
	case *ast.Index:
		key, err := x.eval(e.Key, s)
		if err != nil {
			return nil, err
		}
		return value.Index(v, key)
	case *ast.Slice:
		return x.slice(e, v, s)
	case *ast.HasLabels:
		labels, err := x.static(&e.Labels, s)
		if err != nil {
			return nil, err
		}
		return labelled(&ast.HasLabels{Labels: labels}, v)
	}
	return (v == nil) != e.(*ast.IsNull).Not, nil
}

func (x *run) slice(e *ast.Slice, v any, s scope) (any, error) {
	var bounds [2]value.Bound
	for i, b := range []ast.Expr{e.From, e.To} {
		if b == nil {
			continue
		}
		at, err := x.eval(b, s)
		if err != nil {
			return nil, err
		}
		bounds[i] = value.Bound{Written: true, Value: at}
	}
	return value.Slice(v, bounds[0], bounds[1])
}

// labelled judges n:Label, and r:TYPE.
func labelled(e *ast.HasLabels, v any) (any, error) {
	switch v := v.(type) {
	case nil:
		return nil, nil
	case *value.Vertex:
		return hasLabels(&e.Labels, v.Labels), nil
	case *value.Edge:
		return hasLabels(&e.Labels, []string{v.Type}), nil
	}
	return nil, value.Errorf(value.TypeError, value.InvalidArgumentType,
		"only nodes and relationships have labels, not %s", value.KindOf(v))
}

// elements computes a list for a comprehension; ok is false for null.
func (x *run) elements(e ast.Expr, s scope) (items []any, ok bool, err error) {
	v, err := x.eval(e, s)
	if err != nil {
		return nil, false, err
	}
	return value.Elements(v)
}
