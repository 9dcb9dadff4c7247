package reference

import (
	"maps"
	"slices"

	"github.com/codegraphdb/codegraph/query/ast"
	"github.com/codegraphdb/codegraph/query/value"
)

// group is what becomes one row of a projection: the rows that went into it and what came out. With
// aggregates these are all rows that agree in the other items; else it is a single row.
type group struct {
	rows []row
	out  row
}

// first is the row that stands for the group where an expression is the same for all of its rows.
func (g *group) first() row {
	if len(g.rows) == 0 {
		return row{}
	}
	return g.rows[0]
}

// project is WITH and RETURN.
func (x *run) project(p *ast.Projection, where ast.Expr, t table) (table, error) {
	items := x.items(p, t.names)
	groups, err := x.groups(items, t.rows)
	if err != nil {
		return table{}, err
	}
	out := table{}
	for _, item := range items {
		out.names = append(out.names, item.name)
	}
	for _, g := range groups {
		for _, item := range items {
			if _, known := g.out[item.name]; known {
				continue
			}
			v, err := x.eval(item.expr, scope{row: g.first(), group: g})
			if err != nil {
				return table{}, err
			}
			g.out[item.name] = v
		}
	}
	if p.Distinct {
		groups = distinctGroups(groups, out.names)
	}
	after := func(g *group) scope { return x.after(items, g) }
	if groups, err = x.sort(p.OrderBy, groups, after); err != nil {
		return table{}, err
	}
	if groups, err = x.cut(p, groups); err != nil {
		return table{}, err
	}
	for _, g := range groups {
		ok, err := x.holds(where, after(g))
		if err != nil {
			return table{}, err
		}
		if ok {
			out.rows = append(out.rows, g.out)
		}
	}
	return out, nil
}

// item is a column of a projection.
type item struct {
	name string
	expr ast.Expr
}

// items lists the columns; a star stands for all variables, sorted.
func (x *run) items(p *ast.Projection, names []string) []item {
	var out []item
	if p.Star {
		for _, n := range slices.Sorted(slices.Values(names)) {
			out = append(out, item{n, &ast.Variable{Name: n}})
		}
	}
	for i := range p.Items {
		it := &p.Items[i]
		name := x.text.Source(it.Span)
		if v, ok := it.Expr.(*ast.Variable); ok {
			name = v.Name // without backticks
		}
		if it.As.Present() {
			name = it.As.Text
		}
		out = append(out, item{name, it.Expr})
	}
	return out
}

// groups divides the rows and computes the items that they are divided by. Without any row there
// still is a group if all items are aggregates.
func (x *run) groups(items []item, rows []row) ([]*group, error) {
	var keys []item
	for _, it := range items {
		if !aggregates(it.expr) {
			keys = append(keys, it)
		}
	}
	var out []*group
	if len(keys) == len(items) {
		for _, r := range rows {
			out = append(out, &group{rows: []row{r}, out: row{}})
		}
		return out, nil
	}
	if len(keys) == 0 {
		return []*group{{rows: rows, out: row{}}}, nil
	}
	byKey := map[string]*group{}
	for _, r := range rows {
		values := row{}
		var names []string
		for _, k := range keys {
			v, err := x.eval(k.expr, scope{row: r})
			if err != nil {
				return nil, err
			}
			values[k.name] = v
			names = append(names, k.name)
		}
		key := values.key(names)
		if byKey[key] == nil {
			byKey[key] = &group{out: values}
			out = append(out, byKey[key])
		}
		byKey[key].rows = append(byKey[key].rows, r)
	}
	return out, nil
}

// aggregates says whether an expression contains an aggregate function.
func aggregates(e ast.Expr) bool {
	found := false
	ast.Walk(e, func(e ast.Expr) bool {
		if f, ok := e.(*ast.Func); ok && value.FindAggregate(f.Name.Text) != nil {
			found = true
		}
		return !found
	})
	return found
}

func distinctGroups(groups []*group, names []string) []*group {
	seen := map[string]bool{}
	return slices.DeleteFunc(groups, func(g *group) bool {
		key := g.out.key(names)
		known := seen[key]
		seen[key] = true
		return known
	})
}

// after is what ORDER BY and WHERE see: the columns and, where no column hides them, the variables
// from before. An expression that is written as a column's is that column.
func (x *run) after(items []item, g *group) scope {
	all := maps.Clone(g.first())
	maps.Copy(all, g.out)
	columns := map[string]any{}
	for _, it := range items {
		if _, plain := it.expr.(*ast.Variable); !plain {
			columns[x.text.Source(it.expr.Bounds())] = g.out[it.name]
		}
	}
	return scope{row: all, group: g, columns: columns}
}

func (x *run) sort(by []ast.SortItem, groups []*group, after func(*group) scope) ([]*group, error) {
	if len(by) == 0 {
		return groups, nil
	}
	keys := map[*group][]any{}
	for _, g := range groups {
		for i := range by {
			v, err := x.eval(by[i].Expr, after(g))
			if err != nil {
				return nil, err
			}
			keys[g] = append(keys[g], v)
		}
	}
	slices.SortStableFunc(groups, func(a, b *group) int {
		for i := range by {
			c := value.Order(keys[a][i], keys[b][i])
			if by[i].Descending {
				c = -c
			}
			if c != 0 {
				return c
			}
		}
		return 0
	})
	return groups, nil
}

// cut applies SKIP and LIMIT.
func (x *run) cut(p *ast.Projection, groups []*group) ([]*group, error) {
	skip, err := x.amount("SKIP", p.Skip, 0)
	if err != nil {
		return nil, err
	}
	groups = groups[min(skip, len(groups)):]
	limit, err := x.amount("LIMIT", p.Limit, len(groups))
	if err != nil {
		return nil, err
	}
	return groups[:min(limit, len(groups))], nil
}

// amount computes a number of rows.
func (x *run) amount(clause string, e ast.Expr, absent int) (int, error) {
	if e == nil {
		return absent, nil
	}
	v, err := x.eval(e, scope{row: row{}})
	if err != nil {
		return 0, err
	}
	n, err := value.RowCount(clause, v)
	return int(n), err
}
