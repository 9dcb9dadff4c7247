package plan

import (
	"slices"

	"github.com/codegraphdb/codegraph/graph"
)

// cut finds the steps behind a scan that a shard can take by itself (L6).
type cut struct {
	*binder
	home    slotSet // have the vertex that was scanned
	bound   []*Slot
	grouped bool // rows were held back: the scan has gone on, and no more edges are followed
}

// distribute puts the first steps of a part into an Exchange, if they make less of what a scan
// finds. Out are the slots that the part returns.
func (b *binder) distribute(ops []Op, out []*Slot) []Op {
	c := &cut{binder: b, home: slotSet{}}
	// Shards plan a fragment again, and have no catalog for that.
	if len(ops) == 0 || b.indexes || !c.scans(ops[0]) {
		return ops
	}
	// Edges that are only followed make more rows: such steps at the end stay out.
	n, worth, bound := 1, 1, len(c.bound)
	for ; n < len(ops) && c.takes(ops[n]); n++ {
		switch ops[n].(type) {
		case *Expand, *Optional:
		default:
			worth, bound = n+1, len(c.bound)
		}
	}
	shares := c.share(ops[n:])
	if len(shares) == 0 {
		n, c.bound = worth, c.bound[:bound]
	}
	x := &Exchange{Ops: slices.Concat(ops[:n], shares)}
	if len(x.Ops) == 1 {
		return ops
	}
	read := readBy(ops[n:], out)
	for _, s := range c.bound {
		if (read[lastOfAll] || read[s.N]) && !slices.Contains(x.Passes, s) {
			x.Passes = append(x.Passes, s)
		}
	}
	return append([]Op{x}, ops[n:]...)
}

// scans tells whether a step may find much, all of it in the indexes of shards.
func (c *cut) scans(op Op) bool {
	switch op := op.(type) {
	case *LabelScan:
		c.home[op.To.N], c.bound = true, []*Slot{op.To}
		return op.Key == nil && c.computes(op.Repo)
	case *IndexScan:
		c.home[op.To.N], c.bound = true, []*Slot{op.To}
		return op.Match != graph.MatchExact && c.computes(op.Repo, op.By)
	}
	return false
}

// computes tells whether a shard can compute expressions.
func (c *cut) computes(list ...Expr) bool {
	need := NeedOf(list...)
	// What was held back is no longer on the scan's page, so its edges cannot be read there.
	anywhere := c.options.Local && !c.grouped
	away := func(slot int) bool { return !c.home[slot] && !anywhere }
	return !slices.ContainsFunc(need.Vertices, away) && !slices.ContainsFunc(need.Edges, away) &&
		!slices.ContainsFunc(list, unforeseeable)
}

// unforeseeable tells whether an expression goes by chance, or may read more than its Need says.
func unforeseeable(e Expr) bool {
	switch e := e.(type) {
	case *Steps, *Reduce:
		return true
	case *Call:
		if e.byChance() {
			return true
		}
	}
	return slices.ContainsFunc(Children(e), unforeseeable)
}

// takes tells whether a shard can take a step for all rows that come of its vertices.
func (c *cut) takes(op Op) bool {
	if !c.computes(operands(op)...) {
		return false
	}
	switch op := op.(type) {
	case *Filter:
		return true
	case *Project:
		c.assign(op.Items)
		return true
	case *Expand:
		if c.bound = append(c.bound, op.To); op.Edge != nil {
			c.bound = append(c.bound, op.Edge)
		}
		return !op.Variable && !c.grouped && (c.home[op.From.N] || c.options.Local)
	case *Optional:
		return c.takesAll(op.Body)
	case *Collect:
		outside := len(c.bound)
		ok := c.takesAll(op.Body) && c.computes(op.Yield)
		c.bound = append(c.bound[:outside], op.To)
		return ok
	case *Aggregate: // whole, if no group has rows of two shards
		if op.Row != nil || !slices.ContainsFunc(op.Keys, c.isHome) {
			return false
		}
		c.group(op)
		return true
	}
	return false
}

func (c *cut) takesAll(b *Body) bool {
	return len(b.Parts) == 1 && !slices.ContainsFunc(b.Parts[0], func(op Op) bool {
		return !c.takes(op)
	})
}

func (c *cut) isHome(a Assign) bool {
	s, ok := a.Expr.(*Slot)
	return ok && c.home[s.N]
}

func (c *cut) assign(items []Assign) {
	for _, a := range items {
		c.home[a.To.N], c.bound = c.isHome(a), append(c.bound, a.To)
	}
}

func (c *cut) group(op *Aggregate) {
	c.grouped = true
	c.assign(op.Keys)
	for _, a := range op.Aggs {
		c.bound = append(c.bound, a.To)
	}
}

// share returns what each shard does towards the first of the remaining steps, which sees the rows
// of all. An Aggregate is changed to go on from there.
func (c *cut) share(rest []Op) []Op {
	if len(rest) == 0 || !c.computes(operands(rest[0])...) {
		return nil
	}
	switch op := rest[0].(type) {
	case *Aggregate:
		return c.split(op)
	case *Distinct:
		return append([]Op{new(*op)}, c.limit(rest[1:])...)
	case *Sort:
		if op.Limit != nil {
			return []Op{new(*op)}
		}
	}
	return c.limit(rest)
}

// limit returns the step that keeps as many rows as the first steps of rest may need.
func (c *cut) limit(rest []Op) []Op {
	own := &Limit{}
	for _, op := range rest {
		if skip, ok := op.(*Skip); ok && own.Skip == nil {
			own.Skip = skip.N
			continue
		}
		if limit, ok := op.(*Limit); ok && c.computes(limit.N, own.Skip) {
			own.N = limit.N
			return []Op{own}
		}
		break
	}
	return nil
}

// split has shards aggregate their own rows, and op their results. Where an aggregate needs all
// values, shards compute only these.
func (c *cut) split(op *Aggregate) []Op {
	partial := &Aggregate{Keys: slices.Clone(op.Keys), Aggs: slices.Clone(op.Aggs)}
	for i, k := range op.Keys {
		op.Keys[i].Expr = k.To
	}
	if slices.ContainsFunc(op.Aggs, func(a Agg) bool { return a.Distinct || a.Fn.Keeps }) {
		return c.arguments(op, partial.Keys)
	}
	for i := range op.Aggs {
		own, all := &partial.Aggs[i], &op.Aggs[i]
		own.To = c.hidden(own.Fn.Name, Any)
		own.Fn, all.Fn = own.Fn.Split()
		all.Args = []Expr{own.To}
	}
	c.group(partial)
	return []Op{partial}
}

// arguments has shards compute the keys and arguments of op.
func (c *cut) arguments(op *Aggregate, keys []Assign) []Op {
	project, distinct := &Project{Items: keys}, &Distinct{}
	for _, a := range op.Aggs {
		for i, arg := range a.Args {
			to := c.hidden("value", Any)
			project.Items, a.Args[i] = append(project.Items, Assign{to, arg}), to
		}
	}
	c.assign(project.Items)
	if slices.ContainsFunc(op.Aggs, func(a Agg) bool { return !a.Distinct }) {
		return []Op{project}
	}
	for _, a := range project.Items {
		distinct.Slots = append(distinct.Slots, a.To)
	}
	return []Op{project, distinct}
}

// operands returns the expressions of a step that only computes; nil for other steps.
func operands(op Op) (out []Expr) {
	switch op := op.(type) {
	case *Filter:
		return op.Conds
	case *Project:
		return Assigned(op.Items)
	case *Aggregate:
		out = Assigned(op.Keys)
		for _, a := range op.Aggs {
			out = append(out, a.Args...)
		}
	case *Distinct:
		for _, s := range op.Slots {
			out = append(out, s)
		}
	case *Sort:
		out = []Expr{op.Skip, op.Limit}
		for _, k := range op.Keys {
			out = append(out, k.Expr)
		}
	case *Skip:
		return []Expr{op.N}
	case *Limit:
		return []Expr{op.N}
	case *Unwind:
		return []Expr{op.List}
	}
	return out
}

// readBy returns the slots that steps and the answer read; with lastOfAll, they may read any.
func readBy(ops []Op, out []*Slot) slotSet {
	read := slotSet{}
	for _, s := range out {
		read[s.N] = true
	}
	for _, op := range ops {
		list := operands(op)
		if list == nil {
			read[lastOfAll] = true
		}
		for _, e := range list {
			read.uses(e)
		}
	}
	return read
}
