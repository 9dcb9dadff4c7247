package reference

import (
	"github.com/codegraphdb/codegraph/query/ast"
	"github.com/codegraphdb/codegraph/query/value"
)

// compound are the expressions that bind variables of their own or search the graph.
func (x *run) compound(e ast.Expr, s scope) (any, error) {
	switch e := e.(type) {
	case *ast.ListComp:
		return x.listComp(e, s)
	case *ast.Quantifier:
		return x.quantifier(e, s)
	case *ast.Operand:
		return s.operand, nil
	case *ast.IsTyped:
		v, err := x.eval(e.X, s)
		if err != nil {
			return nil, err
		}
		return value.TypeTest(e, "").Call(nil, []any{v})
	case *ast.MapProjection:
		args := []ast.Expr{e.Of, e.Map}
		if e.All {
			args = append(args, &ast.Func{Name: ast.Name{Text: "properties"}, Args: args[:1]})
		}
		values, err := x.evalAll(args, s)
		if err != nil {
			return nil, err
		}
		return value.MapProjection.Call(nil, values)
	case *ast.Reduce:
		return x.reduce(e, s)
	case *ast.PatternComp:
		return x.patternComp(e, s)
	case *ast.Pattern:
		return x.pattern(e, s)
	case *ast.Subquery:
		t, err := x.statement(e.Body, table{rows: []row{s.row}, kept: s.row})
		switch e.Kind {
		case ast.ExistsIn:
			return len(t.rows) > 0, err
		case ast.CountOf:
			return int64(len(t.rows)), err
		}
		out := []any{}
		for _, r := range t.rows {
			out = append(out, r[t.names[0]])
		}
		return out, err
	}
	return nil, value.Errorf(value.Unsupported, value.NotOffered, "%T is not offered", e)
}

func (x *run) listComp(e *ast.ListComp, s scope) (any, error) {
	items, ok, err := x.elements(e.List, s)
	if !ok || err != nil {
		return nil, err
	}
	out := []any{}
	for _, item := range items {
		inner := s.with(e.Var.Text, item)
		ok, err := x.holds(e.Where, inner)
		if err != nil {
			return nil, err
		}
		if !ok {
			continue
		}
		if e.Yield != nil {
			if item, err = x.eval(e.Yield, inner); err != nil {
				return nil, err
			}
		}
		out = append(out, item)
	}
	return out, nil
}

// quantifier counts for how many elements the condition is true and for how many it is not known.
func (x *run) quantifier(e *ast.Quantifier, s scope) (any, error) {
	items, ok, err := x.elements(e.List, s)
	if !ok || err != nil {
		return nil, err
	}
	yes, unknown := 0, 0
	for _, item := range items {
		v := item
		if e.Where != nil {
			if v, err = x.truth(e.Where, s.with(e.Var.Text, item), "a condition"); err != nil {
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

func (x *run) reduce(e *ast.Reduce, s scope) (any, error) {
	acc, err := x.eval(e.Init, s)
	if err != nil {
		return nil, err
	}
	items, ok, err := x.elements(e.List, s)
	if !ok || err != nil {
		return nil, err
	}
	for _, item := range items {
		if acc, err = x.eval(e.Yield, s.with(e.Acc.Text, acc).with(e.Var.Text, item)); err != nil {
			return nil, err
		}
	}
	return acc, nil
}

func (x *run) patternComp(e *ast.PatternComp, s scope) (any, error) {
	rows, err := x.matches([]ast.Path{e.Path}, e.Where, s.row)
	if err != nil {
		return nil, err
	}
	out := []any{}
	for _, r := range rows {
		v, err := x.eval(e.Yield, scope{row: r})
		if err != nil {
			return nil, err
		}
		out = append(out, v)
	}
	return out, nil
}

// pattern says whether a pattern matches; a path search gives the path, or the list of paths.
func (x *run) pattern(e *ast.Pattern, s scope) (any, error) {
	const found = " path" // no variable of a query begins with a space
	p := e.Path
	p.Var = ast.Name{Text: found}
	rows, err := x.matches([]ast.Path{p}, nil, s.row)
	if err != nil || p.Search == ast.AllPaths {
		return len(rows) > 0, err
	}
	paths := []any{}
	for _, r := range rows {
		paths = append(paths, r[found])
	}
	switch {
	case p.Search == ast.AllShortestPaths:
		return paths, nil
	case len(paths) == 0:
		return nil, nil
	}
	return paths[0], nil
}
