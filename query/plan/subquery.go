package plan

import (
	"slices"

	"github.com/codegraphdb/codegraph/query/ast"
	"github.com/codegraphdb/codegraph/query/value"
)

// collect plans a subquery in an expression, as a step that runs for all rows before it. The slot
// of its result stands for the expression.
func (b *binder) collect(mode CollectMode, plan func(inner *binder, c *Collect)) *Slot {
	c := &Collect{To: b.hidden("pattern", Any), Mode: mode}
	touched := b.touched
	b.touched = false
	b.subquery(b.scope.clone(), func(inner *binder) {
		inner.unique = mode == CollectExists
		plan(inner, c)
		if c.Body == nil {
			c.Body = &Body{}
		}
		c.Body.Row = inner.row
	})
	c.local, b.touched = b.touched, touched || b.touched
	b.pending = append(b.pending, c)
	if mode == CollectExists {
		b.deferred = append(b.deferred, func(func(*Slot) bool) { stopAtFirst(c.Body) })
	}
	return c.To
}

// pattern binds a path pattern in an expression: whether it matches, or the path or paths found.
func (b *binder) pattern(e *ast.Pattern) Expr {
	if e.Path.Search == ast.AllPaths {
		return b.collect(CollectExists, func(inner *binder, c *Collect) {
			ops, _ := inner.match([]ast.Path{e.Path}, nil)
			c.Body = &Body{Parts: [][]Op{ops}}
		})
	}
	list := b.collect(CollectList, func(inner *binder, c *Collect) {
		path := e.Path
		path.Var = ast.Name{Span: e.Span, Text: "path#"}
		ops, _ := inner.match([]ast.Path{path}, nil)
		c.Body, c.Yield = &Body{Parts: [][]Op{ops}}, inner.scope.slots[path.Var.Text]
	})
	if e.Path.Search == ast.AllShortestPaths {
		return list
	}
	return &Call{value.FindFunction("head"), []Expr{list}}
}

// patternComp binds [pattern WHERE cond | yield].
func (b *binder) patternComp(e *ast.PatternComp) Expr {
	return b.collect(CollectList, func(inner *binder, c *Collect) {
		ops, _ := inner.match([]ast.Path{e.Path}, e.Where)
		c.Yield = inner.expr(e.Yield)
		c.Body = &Body{Parts: [][]Op{append(ops, inner.takePending()...)}}
	})
}

// subqueryExpr binds EXISTS { }, COUNT { } and COLLECT { }.
func (b *binder) subqueryExpr(e *ast.Subquery) Expr {
	mode := [...]CollectMode{ast.ExistsIn: CollectExists, ast.CountOf: CollectCount,
		ast.CollectOf: CollectList}[e.Kind]
	return b.collect(mode, func(inner *binder, c *Collect) {
		var columns []column
		inner.kept = inner.scope
		c.Body, columns = inner.body(e.Body, func(*ast.Part) *scope { return inner.scope })
		if mode == CollectList {
			c.Yield = columns[0].slot
		}
	})
}

// body plans the parts of a subquery and returns its columns. start gives the scope that a part
// begins with.
func (b *binder) body(st *ast.Statement, start func(*ast.Part) *scope) (*Body, []column) {
	out := &Body{Row: b.row}
	var columns []column
	for i := range st.Parts {
		p := &st.Parts[i]
		inner := &binder{shared: b.shared, scope: start(p).clone(), row: b.row, local: b.local,
			unique: b.unique, kept: b.kept}
		ops, own := inner.part(p)
		b.touched = b.touched || inner.touched
		if len(st.Parts) == 1 {
			columns = own
		} else if len(own) > 0 {
			op := &Project{}
			for j, c := range own {
				if i == 0 {
					columns = append(columns, column{c.name, b.slot(c.name, Any)})
				}
				op.Items = append(op.Items, Assign{columns[j].slot, c.slot})
			}
			ops = append(ops, op)
		}
		out.Parts = append(out.Parts, ops)
	}
	if len(st.Parts) > 1 && !st.UnionAll {
		out.Distinct = slotsOf(columns)
	}
	return out, columns
}

// callQuery plans CALL { }, after the steps that there are.
func (b *binder) callQuery(ops []Op, c *ast.CallQuery) []Op {
	op := &CallQuery{}
	outer, wrote := b.scope, b.writes
	b.writes = false
	var columns []column
	b.subquery(newScope(), func(inner *binder) {
		if c.Scoped {
			inner.kept = imported(c, &c.Body.Parts[0], outer)
		}
		op.Body, columns = inner.body(c.Body, func(p *ast.Part) *scope { return imported(c, p, outer) })
		op.Unit = len(columns) == 0
		for _, col := range columns {
			b.scope.set(col.name, col.slot)
		}
	})
	op.Writes, b.writes = b.writes, b.writes || wrote
	var step Op = op
	if c.Optional {
		step = b.orNulls([]Op{op}, columns)[0]
	}
	if c.Batches != nil {
		return gated(ops, b.transactions(c.Batches, step))
	}
	if op.Writes {
		return gated(ops, step)
	}
	return append(ops, step)
}

// orNulls makes the steps of OPTIONAL CALL keep the rows for which they give none.
func (b *binder) orNulls(ops []Op, columns []column) []Op {
	if len(columns) == 0 {
		return ops
	}
	body := &Body{Parts: [][]Op{ops}, Row: b.hidden("row", Any)}
	return []Op{&Optional{Body: body, Nulls: slotsOf(columns)}}
}

func (b *binder) transactions(c *ast.Batches, call Op) Op {
	const defaultRows = int64(1000)
	op := &Transactions{Ops: []Op{&Gate{Relies: true}, call}, Rows: &Const{defaultRows},
		OnError: c.OnError}
	if c.Rows != nil {
		op.Rows = b.expr(c.Rows)
	}
	if c.Status.Present() {
		op.Status = b.slot(c.Status.Text, Any)
		b.scope.set(c.Status.Text, op.Status)
	}
	return op
}

// imported is what a part of a subquery sees: what is listed, or, where nothing is, everything for
// a part that begins with WITH.
func imported(c *ast.CallQuery, p *ast.Part, outer *scope) *scope {
	_, with := p.Clauses[0].(*ast.With)
	s := newScope()
	for _, name := range outer.names {
		named := slices.ContainsFunc(c.Imports, func(n ast.Name) bool { return n.Text == name })
		if c.Star || named || !c.Scoped && with {
			s.set(name, outer.slots[name])
		}
	}
	return s
}
