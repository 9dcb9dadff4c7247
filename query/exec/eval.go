package exec

import (
	"context"
	"slices"

	"github.com/codegraphdb/codegraph/graph"
	"github.com/codegraphdb/codegraph/query/ast"
	"github.com/codegraphdb/codegraph/query/plan"
	"github.com/codegraphdb/codegraph/query/read"
	"github.com/codegraphdb/codegraph/query/value"
)

// run is one running part of a query.
type run struct {
	r        *read.Reader
	opts     *RunOptions
	ctx      context.Context // of the call; a query ends with it
	query    *plan.Query
	part     *plan.Part
	shard    uint64 // that the Exchange of the part is at; zero: all that the source has
	width    int    // slots of a row
	patterns value.Patterns
	members  value.Members
	edgeEnds []graph.VertexID // see findEdgeEnds
	around   *body            // the subquery whose steps are being built; nil outside of one
	steps    map[*plan.Steps]*elementSteps
	profile  *Profile // nil if nobody asks what the steps take
	within   any      // the step around those that are being built, or the part
}

// eval computes an expression for a row. Its value counts against the memory of the query until
// the step is done with the batch (X6).
func (x *run) eval(e plan.Expr, w row) (any, error) {
	switch e := e.(type) {
	case *plan.Const:
		return e.Value, nil
	case *plan.Slot:
		return w[e.N], nil
	case *plan.Param:
		return x.param(e.Name)
	}
	if _, err := x.r.Live(x.ctx); err != nil {
		return nil, err
	}
	before := x.r.Computed()
	v, err := x.compute(e, w)
	switch v.(type) {
	case nil, bool, int64, float64:
		x.r.Discard(before)
	default:
		if err == nil && allocates(e) {
			err = x.r.Compute(before + value.Size(v))
		} else if x.r.Computed() > before {
			x.r.Discard(before + value.Size(v))
		}
	}
	return v, err
}

// allocates tells whether the value of an expression is a new one, not a part of an operand.
func allocates(e plan.Expr) bool {
	switch e := e.(type) {
	case *plan.Call:
		return !slices.Contains([]string{"coalesce", "head", "last", "tail"}, e.Fn.Name)
	case *plan.Binary, *plan.List, *plan.Map, *plan.ListComp, *plan.Slice, *plan.Reduce:
		return true
	}
	return false
}

func (x *run) compute(e plan.Expr, w row) (any, error) {
	switch e := e.(type) {
	case *plan.Prop:
		of, err := x.eval(e.Of, w)
		if err != nil {
			return nil, err
		}
		return x.property(e, of)
	case *plan.HasLabels:
		of, err := x.eval(e.Of, w)
		if err != nil {
			return nil, err
		}
		return hasLabels(of, e.Labels)
	case *plan.IsVertex:
		_, ok := w[e.X.N].(*value.Vertex)
		return ok, nil
	case *plan.Unary:
		return x.unary(e, w)
	case *plan.Binary:
		return x.binary(e, w)
	case *plan.IsNull:
		v, err := x.eval(e.X, w)
		return (v == nil) != e.Not, err
	case *plan.Call:
		args, err := x.evalAll(e.Args, w)
		if err != nil {
			return nil, err
		}
		return e.Fn.Call(x.opts.Env, args)
	case *plan.Case:
		return x.caseOf(e, w)
	}
	return x.compound(e, w)
}

func (x *run) evalAll(list []plan.Expr, w row) ([]any, error) {
	out := make([]any, 0, len(list))
	for _, e := range list {
		v, err := x.eval(e, w)
		if err != nil {
			return nil, err
		}
		out = append(out, v)
	}
	return out, nil
}

func (x *run) param(name string) (any, error) {
	v, ok := x.opts.Params[name]
	if !ok {
		return nil, value.Errorf(value.ParameterMissing, value.MissingParameter,
			"parameter $%s is missing", name)
	}
	return v, nil
}

func (x *run) property(e *plan.Prop, of any) (any, error) {
	v, err := value.Property(of, e.Key)
	if e.Doubts && v != nil {
		x.r.Note(plan.DoubtProperty, e.Key)
	}
	return v, err
}

// hasLabels judges v:Label and r:TYPE.
func hasLabels(of any, labels *plan.Labels) (any, error) {
	if of == nil {
		return nil, nil
	}
	if v, ok := read.VertexOf(of); ok {
		if v.Deleted {
			_, err := value.LabelsOf(&v.Vertex)
			return nil, err
		}
		p, err := v.Read(false)
		if err != nil {
			return nil, err
		}
		return labels.Meets(p), nil
	}
	if h, ok := of.(*value.Edge); ok {
		return labels.MeetsType(h.Type), nil
	}
	return nil, value.Errorf(value.TypeError, value.InvalidArgumentType,
		"only nodes and relationships have labels, not %s", value.KindOf(of))
}

func (x *run) unary(e *plan.Unary, w row) (any, error) {
	v, err := x.eval(e.X, w)
	if err != nil {
		return nil, err
	}
	switch e.Op {
	case ast.Not:
		v, err = value.Truth(v, "NOT")
		return value.Not(v), err
	case ast.Neg:
		return value.Negate(v)
	}
	return value.Arithmetic("+", int64(0), v)
}

func (x *run) binary(e *plan.Binary, w row) (any, error) {
	l, err := x.eval(e.L, w)
	if err != nil {
		return nil, err
	}
	switch e.Op {
	case ast.And, ast.Or, ast.Xor:
		return x.logic(e, l, w)
	}
	r, err := x.eval(e.R, w)
	if err != nil {
		return nil, err
	}
	return x.operate(e.Op, l, r)
}

func (x *run) operate(op ast.Op, l, r any) (any, error) {
	if _, err := x.r.Live(x.ctx); err != nil { // operands may be long
		return nil, err
	}
	if op == ast.MemberOf {
		return x.members.In(l, r)
	}
	if op == ast.Regex {
		return x.patterns.Matches(l, r)
	}
	return value.Operate(op, l, r)
}

// logic does not compute the right side where the left one decides.
func (x *run) logic(e *plan.Binary, l any, w row) (any, error) {
	l, err := value.Truth(l, e.Op.String())
	if err != nil || e.Op == ast.And && l == false || e.Op == ast.Or && l == true {
		return l, err
	}
	r, err := x.eval(e.R, w)
	if err != nil {
		return nil, err
	}
	if r, err = value.Truth(r, e.Op.String()); err != nil {
		return nil, err
	}
	switch e.Op {
	case ast.And:
		return value.And(l, r), nil
	case ast.Or:
		return value.Or(l, r), nil
	}
	return value.Xor(l, r), nil
}

func (x *run) caseOf(e *plan.Case, w row) (any, error) {
	var subject any
	if e.Subject != nil {
		var err error
		if subject, err = x.eval(e.Subject, w); err != nil {
			return nil, err
		}
	}
	if e.Operand != nil {
		w[e.Operand.N] = subject
	}
	for i, when := range e.When {
		v, err := x.eval(when, w)
		if err != nil {
			return nil, err
		}
		if e.Subject != nil && e.Operand == nil {
			v = value.Equal(subject, v)
		}
		if v == true {
			return x.eval(e.Then[i], w)
		}
	}
	if e.Else == nil {
		return nil, nil
	}
	return x.eval(e.Else, w)
}

// compound computes lists, maps and what goes through a list.
func (x *run) compound(e plan.Expr, w row) (any, error) {
	switch e := e.(type) {
	case *plan.List:
		return x.evalAll(e.Items, w)
	case *plan.Map:
		out := make(map[string]any, len(e.Keys))
		for i, k := range e.Keys {
			v, err := x.eval(e.Values[i], w)
			if err != nil {
				return nil, err
			}
			out[k] = v
		}
		return out, nil
	case *plan.Index:
		of, err := x.eval(e.Of, w)
		if err != nil {
			return nil, err
		}
		key, err := x.eval(e.Key, w)
		if err != nil {
			return nil, err
		}
		return value.Index(of, key)
	case *plan.Slice:
		return x.slice(e, w)
	case *plan.ListComp:
		return x.listComp(e, w)
	case *plan.Quantifier:
		return x.quantifier(e, w)
	case *plan.Reduce:
		return x.reduce(e, w)
	case *plan.Steps:
		return x.elementValue(e, w)
	}
	return nil, value.Errorf(value.Unsupported, value.NotOffered, "cannot evaluate %T", e)
}

func (x *run) slice(e *plan.Slice, w row) (any, error) {
	of, err := x.eval(e.Of, w)
	if err != nil {
		return nil, err
	}
	var bounds [2]value.Bound
	for i, b := range []plan.Expr{e.From, e.To} {
		if b == nil {
			continue
		}
		at, err := x.eval(b, w)
		if err != nil {
			return nil, err
		}
		bounds[i] = value.Bound{Written: true, Value: at}
	}
	return value.Slice(of, bounds[0], bounds[1])
}

// elements computes a list that a comprehension goes through; ok is false for null.
func (x *run) elements(e plan.Expr, w row) ([]any, bool, error) {
	v, err := x.eval(e, w)
	if err != nil {
		return nil, false, err
	}
	return value.Elements(v)
}

// holds tells whether a condition is true for a row; a nil one holds.
func (x *run) holds(cond plan.Expr, w row) (any, error) {
	if cond == nil {
		return true, nil
	}
	v, err := x.eval(cond, w)
	if err != nil {
		return nil, err
	}
	return value.Truth(v, "a condition")
}

func (x *run) listComp(e *plan.ListComp, w row) (any, error) {
	items, ok, err := x.elements(e.List, w)
	if !ok || err != nil {
		return nil, err
	}
	out := []any{}
	for _, item := range items {
		before := x.r.Computed()
		w[e.Slot.N] = item
		ok, err := x.holds(e.Where, w)
		if err != nil {
			return nil, err
		}
		if ok != true {
			continue
		}
		if e.Yield != nil {
			if item, err = x.eval(e.Yield, w); err != nil {
				return nil, err
			}
		}
		out = append(out, item)
		if err := x.r.Compute(before + value.CellBytes + value.Size(item)); err != nil {
			return nil, err
		}
	}
	return out, nil
}

func (x *run) quantifier(e *plan.Quantifier, w row) (any, error) {
	items, ok, err := x.elements(e.List, w)
	if !ok || err != nil {
		return nil, err
	}
	yes, unknown := 0, 0
	for _, item := range items {
		v := item
		if e.Where != nil {
			w[e.Slot.N] = item
			if v, err = x.holds(e.Where, w); err != nil {
				return nil, err
			}
		}
		switch v {
		case true:
			yes++
		case nil:
			unknown++
		}
	}
	return value.Quantify(e.Kind, len(items), yes, unknown), nil
}

func (x *run) reduce(e *plan.Reduce, w row) (any, error) {
	acc, err := x.eval(e.Init, w)
	if err != nil {
		return nil, err
	}
	items, ok, err := x.elements(e.List, w)
	if !ok || err != nil {
		return nil, err
	}
	before := x.r.Computed()
	for _, item := range items {
		x.r.Discard(before) // what was folded so far becomes a part of the next value, or is gone
		w[e.Acc.N], w[e.Slot.N] = acc, item
		if acc, err = x.eval(e.Yield, w); err != nil {
			return nil, err
		}
	}
	return acc, nil
}
