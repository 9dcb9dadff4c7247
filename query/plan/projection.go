package plan

import (
	"slices"
	"strings"

	"github.com/codegraphdb/codegraph/query/ast"
	"github.com/codegraphdb/codegraph/query/check"
	"github.com/codegraphdb/codegraph/query/parse"
	"github.com/codegraphdb/codegraph/query/value"
)

// projected is a planned WITH or RETURN.
type projected struct {
	ops     []Op
	columns []column
	agg     *grouping        // nil without aggregates
	texts   map[string]*Slot // text of an item's expression -> its slot
	seen    *scope           // what ORDER BY and WHERE see
}

// grouping is the state while the expressions of a grouping projection are bound.
type grouping struct {
	op     *Aggregate
	before []Op // steps that arguments of aggregates need
	scope  *scope
}

// projection plans a WITH or RETURN up to its LIMIT. Afterwards the scope has the new names only.
func (b *binder) projection(p *ast.Projection) *projected {
	pr := &projected{texts: map[string]*Slot{}}
	old, next := b.scope, newScope()
	if p.Star {
		for _, name := range slices.Sorted(slices.Values(old.names)) {
			if b.kept != nil && b.kept.slots[name] == old.slots[name] {
				continue
			}
			b.lookups = append(b.lookups, old.slots[name])
			pr.columns = append(pr.columns, column{name, old.slots[name]})
			next.set(name, old.slots[name])
		}
	}
	if slices.ContainsFunc(p.Items, func(i ast.Item) bool { return check.HasAggregate(i.Expr) }) {
		b.grouping(p, pr, next)
	} else {
		b.plain(p, pr, next)
	}
	if p.Distinct {
		pr.ops = append(pr.ops, &Distinct{Slots: slotsOf(pr.columns), Row: b.row})
	}
	// ORDER BY and WHERE see the columns and, where no column hides them, the variables from before:
	// those of the first row where several became one.
	pr.seen = old.clone()
	for _, name := range next.names {
		pr.seen.set(name, next.slots[name])
	}
	b.order(p, pr)
	for i := 0; b.kept != nil && i < len(b.kept.names); i++ {
		if name := b.kept.names[i]; next.slots[name] == nil {
			next.set(name, b.kept.slots[name])
		}
	}
	b.scope = next
	b.bounds(p, pr)
	return pr
}

// after binds what do binds with what ORDER BY and WHERE see after a projection.
func (b *binder) after(pr *projected, do func()) {
	scope := b.scope
	b.scope, b.repeats, b.agg = pr.seen, pr.texts, pr.agg
	do()
	b.scope, b.repeats, b.agg = scope, nil, nil
}

func slotsOf(columns []column) []*Slot {
	out := make([]*Slot, len(columns))
	for i, c := range columns {
		out[i] = c.slot
	}
	return out
}

// column adds a column under its name.
func (b *binder) column(pr *projected, next *scope, item *ast.Item, slot *Slot) {
	name := b.columnName(item)
	pr.columns = append(pr.columns, column{name, slot})
	if _, plain := item.Expr.(*ast.Variable); !plain {
		pr.texts[parse.ExprString(item.Expr)] = slot
	}
	next.set(name, slot)
}

func (b *binder) columnName(item *ast.Item) string {
	if item.As.Present() {
		return item.As.Text
	}
	if v, ok := item.Expr.(*ast.Variable); ok {
		return v.Name
	}
	return strings.TrimSpace(b.text[item.Start:item.End])
}

// plain plans a projection without aggregates.
func (b *binder) plain(p *ast.Projection, pr *projected, next *scope) {
	op := &Project{}
	for i := range p.Items {
		item := &p.Items[i]
		e := b.expr(item.Expr)
		slot, same := e.(*Slot)
		if !same {
			slot = b.slot(b.columnName(item), exprKind(e))
			op.Items = append(op.Items, Assign{slot, e})
		}
		b.column(pr, next, item, slot)
	}
	pr.ops = append(pr.ops, b.takePending()...)
	if len(op.Items) > 0 {
		pr.ops = append(pr.ops, op)
	}
}

// exprKind is what is known of the value of an expression.
func exprKind(e Expr) VarKind {
	switch e := e.(type) {
	case *Slot:
		return e.Kind
	case *Call:
		if e.Fn.Name == "startNode" || e.Fn.Name == "endNode" {
			return VertexVar
		}
	}
	return Any
}

// grouping plans a projection with aggregates: the items without them are the keys.
func (b *binder) grouping(p *ast.Projection, pr *projected, next *scope) {
	agg := &Aggregate{Row: b.row}
	pr.agg = &grouping{op: agg, scope: b.scope}
	for _, c := range pr.columns { // of *
		agg.Keys = append(agg.Keys, Assign{c.slot, c.slot})
	}
	slots := make([]*Slot, len(p.Items))
	for i := range p.Items {
		item := &p.Items[i]
		if check.HasAggregate(item.Expr) {
			continue
		}
		e := b.expr(item.Expr)
		slots[i] = b.slot(b.columnName(item), exprKind(e))
		agg.Keys = append(agg.Keys, Assign{slots[i], e})
	}
	before := b.takePending()
	after := &Project{}
	b.agg = pr.agg
	for i := range p.Items {
		item := &p.Items[i]
		if slots[i] == nil {
			e := b.expr(item.Expr)
			slot, direct := e.(*Slot)
			if !direct {
				slot = b.slot(b.columnName(item), Any)
				after.Items = append(after.Items, Assign{slot, e})
			}
			slots[i] = slot
		}
		b.column(pr, next, item, slots[i])
	}
	b.agg = nil
	pr.ops = append(append(before, pr.agg.before...), agg)
	pr.ops = append(pr.ops, b.takePending()...)
	if len(after.Items) > 0 {
		pr.ops = append(pr.ops, after)
	}
}

// aggregate binds an aggregate and returns the slot of its result.
func (b *binder) aggregate(e *ast.Func, f *value.AggregateFunction) Expr {
	g, scope, repeats, pending := b.agg, b.scope, b.repeats, b.pending
	agg := Agg{To: b.hidden(f.Name, Any), Fn: f, Distinct: e.Distinct}
	b.agg, b.scope, b.repeats, b.pending = nil, g.scope, nil, nil
	for _, arg := range e.Args {
		agg.Args = append(agg.Args, b.expr(arg))
	}
	if len(b.pending) > 0 && repeats != nil {
		b.fail(e.Span, parse.CodeUnsupported, "return it under a name and order by the name",
			"an aggregate over a subquery is not allowed here")
	}
	b.spareShortest(&agg)
	g.before = append(g.before, b.pending...)
	b.agg, b.scope, b.repeats, b.pending = g, scope, repeats, pending
	g.op.Aggs = append(g.op.Aggs, agg)
	return agg.To
}

// order plans ORDER BY.
func (b *binder) order(p *ast.Projection, pr *projected) {
	if len(p.OrderBy) == 0 {
		return
	}
	sort := &Sort{}
	b.after(pr, func() {
		for _, k := range p.OrderBy {
			sort.Keys = append(sort.Keys, SortKey{b.expr(k.Expr), k.Descending})
		}
	})
	pr.ops = append(append(pr.ops, b.takePending()...), sort)
}

// bounds plans SKIP and LIMIT. Sorting keeps only the rows that are needed, except in a subquery,
// where that would be another number for each row around it.
func (b *binder) bounds(p *ast.Projection, pr *projected) {
	skip, limit := b.optional(p.Skip), b.optional(p.Limit)
	if n := len(pr.ops); n > 0 && limit != nil && b.row == nil {
		if s, ok := pr.ops[n-1].(*Sort); ok {
			s.Skip, s.Limit = skip, limit
		}
	}
	if skip != nil {
		pr.ops = append(pr.ops, &Skip{skip, b.row})
	}
	if limit != nil {
		pr.ops = append(pr.ops, &Limit{N: limit, Row: b.row})
	}
}
