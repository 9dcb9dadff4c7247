package reference

import (
	"maps"
	"slices"

	"github.com/codegraphdb/codegraph/query/ast"
	"github.com/codegraphdb/codegraph/query/value"
)

// run is one query under way.
type run struct {
	graph *Graph
	in    Input
	text  *ast.Statement // what the spans of the tree point into
}

// row holds the variables.
type row map[string]any

// with returns a row that has one variable more, or another value for it.
func (r row) with(name string, v any) row {
	out := maps.Clone(r)
	out[name] = v
	return out
}

// table is what flows from clause to clause.
type table struct {
	names    []string // the variables; after RETURN the columns in their order
	rows     []row
	kept     row  // variables around a subquery, which no projection in it drops
	returned bool // the last clause was a RETURN, or a CALL that stands alone
}

// add returns the names with those that are new.
func (t table) add(names []string) []string {
	out := slices.Clone(t.names)
	for _, n := range names {
		if n != "" && !slices.Contains(out, n) {
			out = append(out, n)
		}
	}
	return out
}

// statement runs all parts on the rows of start and puts their results together.
func (x *run) statement(st *ast.Statement, start table) (table, error) {
	return x.parts(st, func(*ast.Part) table { return start })
}

func (x *run) parts(st *ast.Statement, start func(*ast.Part) table) (table, error) {
	outer := x.text
	x.text = st
	defer func() { x.text = outer }()
	var out table
	for i := range st.Parts {
		t, err := x.part(&st.Parts[i], start(&st.Parts[i]))
		if err != nil {
			return table{}, err
		}
		t.rows = append(out.rows, t.rows...)
		out = t
	}
	if len(st.Parts) > 1 && !st.UnionAll {
		out.rows = distinct(out.rows, out.names)
	}
	return out, nil
}

func (x *run) part(p *ast.Part, t table) (table, error) {
	for _, c := range p.Clauses {
		next, err := x.clause(c, t)
		if err != nil {
			return table{}, err
		}
		if call, ok := c.(*ast.Call); ok && len(p.Clauses) == 1 {
			next.names = x.columns(call)
			next.returned = len(next.names) > 0
		}
		for name, v := range t.kept {
			for i, r := range next.rows {
				if _, has := r[name]; !has {
					next.rows[i] = r.with(name, v)
				}
			}
		}
		next.kept = t.kept
		t = next
	}
	return t, nil
}

func (x *run) clause(c ast.Clause, t table) (table, error) {
	switch c := c.(type) {
	case *ast.Match:
		return x.match(c, t)
	case *ast.Unwind:
		return x.unwind(c, t)
	case *ast.With:
		return x.project(&c.Projection, c.Where, t)
	case *ast.Return:
		out, err := x.project(&c.Projection, nil, t)
		out.returned = true
		return out, err
	case *ast.Call:
		return x.call(c, t)
	case *ast.Finish:
		return table{}, nil
	case *ast.CallQuery:
		return x.callQuery(c, t)
	}
	return x.write(c, t)
}

// each replaces every row by what f makes of it.
func (t table) each(names []string, f func(row) ([]row, error)) (table, error) {
	out := table{names: t.add(names)}
	for _, r := range t.rows {
		rows, err := f(r)
		if err != nil {
			return table{}, err
		}
		out.rows = append(out.rows, rows...)
	}
	return out, nil
}

// unwind makes a row of each element. Null has none; what is no list counts as its only element.
func (x *run) unwind(c *ast.Unwind, t table) (table, error) {
	return t.each([]string{c.As.Text}, func(r row) ([]row, error) {
		v, err := x.eval(c.List, scope{row: r})
		if v == nil || err != nil {
			return nil, err
		}
		items, ok := v.([]any)
		if !ok {
			items = []any{v}
		}
		var out []row
		for _, item := range items {
			out = append(out, r.with(c.As.Text, item))
		}
		return out, nil
	})
}

// callQuery runs a subquery for each row and joins what it returns to the row. A subquery that
// returns nothing leaves the rows as they are.
func (x *run) callQuery(c *ast.CallQuery, t table) (table, error) {
	if c.Batches != nil {
		return table{}, value.Errorf(value.Unsupported, value.NotOffered,
			"IN TRANSACTIONS is not offered")
	}
	names, err := x.returnedNames(c, t)
	if err != nil {
		return table{}, err
	}
	return t.each(names, func(r row) ([]row, error) {
		result, err := x.body(c, tableOf(r))
		if err != nil || !result.returned {
			return []row{r}, err
		}
		if c.Optional && len(result.rows) == 0 {
			result.rows = []row{{}}
		}
		var out []row
		for _, inner := range result.rows {
			joined := maps.Clone(r)
			for _, n := range names {
				joined[n] = inner[n]
			}
			out = append(out, joined)
		}
		return out, nil
	})
}

// returnedNames runs the body without a row, on a copy of the graph, to see which columns it has.
func (x *run) returnedNames(c *ast.CallQuery, t table) ([]string, error) {
	trial := &run{graph: x.graph.clone(), in: x.in}
	result, err := trial.body(c, table{names: t.names})
	if err != nil || !result.returned {
		return nil, err
	}
	return result.names, nil
}

// body runs a subquery on a table of which it sees what it imports. Where no list of names says
// what, that is all for a part that begins with WITH, and nothing for others.
func (x *run) body(c *ast.CallQuery, outer table) (table, error) {
	return x.parts(c.Body, func(p *ast.Part) table {
		_, imports := p.Clauses[0].(*ast.With)
		in := table{}
		for _, name := range outer.names {
			named := slices.ContainsFunc(c.Imports, func(n ast.Name) bool { return n.Text == name })
			if c.Star || named || (!c.Scoped && imports) {
				in.names = append(in.names, name)
			}
		}
		for _, r := range outer.rows {
			inner := row{}
			for _, name := range in.names {
				inner[name] = r[name]
			}
			if in.rows = append(in.rows, inner); c.Scoped {
				in.kept = inner
			}
		}
		if c.Scoped {
			in.names = nil // a star does not stand for them
		}
		return in
	})
}

// tableOf is the table that a subquery begins with.
func tableOf(r row) table {
	return table{names: slices.Sorted(maps.Keys(r)), rows: []row{r}}
}

// distinct keeps the first of the rows that are the same in the named variables.
func distinct(rows []row, names []string) []row {
	seen := map[string]bool{}
	var out []row
	for _, r := range rows {
		if key := r.key(names); !seen[key] {
			seen[key] = true
			out = append(out, r)
		}
	}
	return out
}

func (r row) key(names []string) string {
	values := make([]any, len(names))
	for i, n := range names {
		values[i] = r[n]
	}
	return value.Key(values...)
}
