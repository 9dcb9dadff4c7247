package plan

import (
	"slices"

	"github.com/codegraphdb/codegraph/graph"
	"github.com/codegraphdb/codegraph/graph/statistics"
	"github.com/codegraphdb/codegraph/query/ast"
	"github.com/codegraphdb/codegraph/query/check"
	"github.com/codegraphdb/codegraph/query/parse"
)

// Options say what is known beside the text, and how to plan.
type Options struct {
	check.Options
	// Plain leaves out what makes a query fast: indexes but that of all vertices, searches that meet
	// each vertex once, counting without reading, steps on shards. The rows are the same, so tests
	// compare the two.
	Plain bool
	// Statistics say what the graph is like; nil: nothing is known of it.
	Statistics *statistics.Graph
	// Catalog has the declared indexes.
	Catalog graph.Catalog
	// Local says that all shards are on this node, so the steps of an Exchange may read any of them.
	Local bool
}

// Make judges a parsed query and plans it. The error is a *parse.Error.
func Make(stmt *ast.Statement, o Options) (q *Query, err error) {
	info, err := check.Query(stmt, o.Options)
	if err != nil {
		return nil, err
	}
	defer func() {
		if r := recover(); r != nil {
			e, ok := r.(*parse.Error)
			if !ok {
				panic(r)
			}
			q, err = nil, e
		}
	}()
	q = &Query{Columns: info.Columns, Distinct: len(stmt.Parts) > 1 && !stmt.UnionAll,
		Explain: stmt.Mode == ast.Explain, Profile: stmt.Mode == ast.Profile, Writes: info.Writes,
		Batches: info.Batches}
	s := &shared{text: stmt.Text, options: &o, spared: map[*Slot]int{}, writing: info.Writes}
	if o.Statistics != nil && !o.Plain {
		s.known = newEstimator(o.Statistics)
	}
	if stmt.AsOf != nil {
		b := &binder{shared: s, scope: newScope()}
		if q.AsOf = b.expr(stmt.AsOf); q.Writes {
			b.fail(stmt.AsOf.Bounds(), parse.CodeComposition, "remove AS OF",
				"cannot write to a past state")
		}
	}
	for i := range stmt.Parts {
		s.width = 0
		b := &binder{shared: s, scope: newScope()}
		b.unique = q.Distinct && !q.Writes
		ops, columns := b.part(&stmt.Parts[i])
		b.settle(slotsOf(columns))
		ops = shareReach(prune(ops))
		if !q.Writes { // it searches when all rows have come, and would see what they change
			ops = countReached(ops)
		}
		if !q.Writes && !o.Plain { // shards do not know what a query has changed
			out := slotsOf(columns)
			ops = fuse(b.distribute(ops, out), out)
			markBare(ops, out)
		}
		part := &Part{Ops: ops, Width: s.width}
		for _, c := range columns {
			part.Out = append(part.Out, c.slot.N)
		}
		q.Parts = append(q.Parts, part)
	}
	q.Calls, q.Doubts, q.Keyed, q.Indexes = s.calls, s.doubts, s.keyed, s.indexes
	q.estimate(o.Statistics)
	return q, nil
}

// column is a name and where its value is.
type column struct {
	name string
	slot *Slot
}

// part plans the clauses of one part and returns its columns: those of RETURN, or of a procedure
// that is called alone.
func (b *binder) part(p *ast.Part) (ops []Op, columns []column) {
	atEnd := b.unique
	for i, c := range p.Clauses {
		b.unique = duplicatesDoNotCount(p.Clauses[i+1:], atEnd)
		switch c := c.(type) {
		case *ast.Match:
			ops = append(ops, b.matchClause(c)...)
		case *ast.Unwind:
			ops = append(ops, b.unwind(c)...)
		case *ast.With:
			ops = append(ops, b.with(c)...)
		case *ast.Return:
			pr := b.projection(&c.Projection)
			ops, columns = append(ops, pr.ops...), pr.columns
		case *ast.Call:
			steps, slots := b.procedure(c)
			if c.Optional {
				steps = b.orNulls(steps, slots)
			}
			ops = append(ops, steps...)
			if len(p.Clauses) == 1 {
				columns = slots
			}
		case *ast.CallQuery:
			ops = b.callQuery(ops, c)
		case *ast.Finish:
		default:
			ops = b.write(ops, c)
		}
	}
	if !b.options.Plain {
		ops = countOnly(ops)
	}
	return ops, columns
}

// duplicatesDoNotCount tells whether clauses give the same for equal rows as for one; atEnd is the
// answer for the rows that they end with.
func duplicatesDoNotCount(clauses []ast.Clause, atEnd bool) bool {
	for _, c := range clauses {
		var p *ast.Projection
		switch c := c.(type) {
		case *ast.With:
			p = &c.Projection
		case *ast.Return:
			p = &c.Projection
		case *ast.Match, *ast.Unwind:
			continue
		default:
			return false
		}
		if decided, ok := dedups(p); decided {
			return ok
		}
	}
	return atEnd
}

// dedups tells whether a projection gives the same for equal rows as for one. It is not decided for
// one that passes each row on.
func dedups(p *ast.Projection) (decided, ok bool) {
	grouped, safe := false, true
	visit := func(e ast.Expr) bool {
		f, ok := e.(*ast.Func)
		if !ok {
			return true
		}
		if known, ok := check.FindFunction(f.Name.Text); ok {
			grouped = grouped || known.Aggregate
			safe = safe && !known.Random &&
				(!known.Aggregate || f.Distinct || known.Name == "min" || known.Name == "max")
		}
		return true
	}
	for _, item := range p.Items {
		ast.Walk(item.Expr, visit)
	}
	if grouped || p.Distinct || !safe {
		return true, safe
	}
	return p.Skip != nil || p.Limit != nil, false
}

func (b *binder) matchClause(c *ast.Match) []Op {
	if !c.Optional {
		ops, _ := b.match(c.Paths, c.Where)
		return ops
	}
	op := &Optional{}
	b.subquery(b.scope, func(inner *binder) {
		inner.unique = b.unique
		ops, fresh := inner.match(c.Paths, c.Where)
		op.Body, op.Nulls = &Body{Parts: [][]Op{ops}, Row: inner.row}, fresh
	})
	return []Op{op}
}

func (b *binder) unwind(c *ast.Unwind) []Op {
	list := b.expr(c.List)
	ops := b.takePending()
	kind := Any
	if s, ok := list.(*Slot); ok && s.Kind == EdgeListVar {
		kind = EdgeVar
	}
	to := b.slot(c.As.Text, kind)
	b.scope.set(c.As.Text, to)
	return append(ops, &Unwind{To: to, List: list})
}

func (b *binder) with(c *ast.With) []Op {
	pr := b.projection(&c.Projection)
	if c.Where == nil {
		return pr.ops
	}
	var cond Expr
	b.after(pr, func() { cond = b.expr(c.Where) })
	return append(append(pr.ops, b.takePending()...), &Filter{Conds: splitAnd(cond)})
}

// splitAnd returns the operands of a chain of ANDs.
func splitAnd(e Expr) []Expr {
	if and, ok := e.(*Binary); ok && and.Op == ast.And {
		return append(splitAnd(and.L), splitAnd(and.R)...)
	}
	return []Expr{e}
}

// procedure plans CALL of a procedure and returns the columns that it binds.
func (b *binder) procedure(c *ast.Call) ([]Op, []column) {
	var known *check.Procedure
	if find := b.options.Procedures; find != nil {
		known, _ = find(c.Procedure.Text)
	}
	if known == nil {
		b.fail(c.Procedure.Span, check.CodeProcedure, "", "unknown procedure %s", c.Procedure.Text)
	}
	op := &Procedure{Signature: known, Args: b.exprs(c.Args)}
	if c.Implicit {
		for _, in := range known.In[:known.Least] {
			op.Args = append(op.Args, &Param{in.Name})
		}
	}
	ops := append(b.takePending(), op)
	var columns []column
	yield := func(i int, name string) {
		to := b.slot(name, fieldKind(known.Out[i].Type))
		b.scope.set(name, to)
		op.Yield = append(op.Yield, ProcedureColumn{i, to})
		columns = append(columns, column{name, to})
	}
	for _, y := range c.Yield {
		as := y.As
		if !as.Present() {
			as = y.Field
		}
		yield(slices.IndexFunc(known.Out, func(f check.Field) bool { return f.Name == y.Field.Text }),
			as.Text)
	}
	for i, out := range known.DefaultOut() {
		if len(c.Yield) == 0 {
			yield(i, out.Name)
		}
	}
	if c.Where != nil {
		cond := b.expr(c.Where)
		ops = append(append(ops, b.takePending()...), &Filter{Conds: splitAnd(cond)})
	}
	return ops, columns
}

// fieldKind is what is known of a column of a procedure.
func fieldKind(t check.Type) VarKind {
	switch t.Is {
	case check.Vertex:
		return VertexVar
	case check.Edge:
		return EdgeVar
	case check.Path:
		return PathVar
	}
	return Any
}
