package exec

import (
	"errors"
	"math"
	"slices"

	"github.com/codegraphdb/codegraph/graph"
	"github.com/codegraphdb/codegraph/query/plan"
	"github.com/codegraphdb/codegraph/query/read"
	"github.com/codegraphdb/codegraph/query/value"
)

// step is a running step: it takes batches of rows and pushes what it makes of them to the next
// step. Whoever pushes a batch gives it away.
type step interface {
	// push takes a batch of at least one row. errDone says that no more rows are wanted.
	push(b batch) error
	// finish says that there are no more rows; the step passes on what it held back and is as it was
	// before the first row: a subquery begins anew with the next batch around it.
	finish() error
}

// errDone ends the reading of a query that has all its rows.
var errDone = errors.New("done")

// build makes the chain of steps that ends in last.
func (x *run) build(ops []plan.Op, last step) (step, error) {
	next, after, around := last, x.within, x.within
	defer func() { x.within = around }()
	for _, op := range slices.Backward(ops) {
		x.within = op
		s, err := x.step(op, flow{x: x, next: x.profile.between(op, after, next)})
		if err != nil {
			return nil, err
		}
		next, after = s, op
	}
	return x.profile.between(nil, after, next), nil
}

func (x *run) step(op plan.Op, f flow) (step, error) {
	switch op := op.(type) {
	case *plan.Seek:
		return &seekStep{flow: f, op: op, need: plan.NeedOf(op.By), user: unindexed{x: x}}, nil
	case *plan.IndexScan:
		return newScanStep(f, &plan.LabelScan{To: op.To, Labels: op.Labels, Repo: op.Repo}, op), nil
	case *plan.LabelScan:
		if op.Key != nil {
			return newKeyStep(f, op), nil
		}
		if len(op.Join) > 0 {
			return newJoinStep(f, op), nil
		}
		return newScanStep(f, op, nil), nil
	case *plan.Exchange:
		return newExchangeStep(f, op)
	case *plan.CountScan:
		return &countStep{flow: f, op: op}, nil
	case *plan.Expand:
		switch {
		case op.Reach:
			return newReachStep(f, op), nil
		case op.For != nil:
			return &fusedStep{flow: f, op: op}, nil
		case op.Variable:
			return &trailStep{flow: f, op: op, adj: newAdjacency(x, op)}, nil
		case op.Keys != nil:
			return newKeyedExpandStep(f, op), nil
		}
		return &expandStep{flow: f, op: op}, nil
	case *plan.CountReach:
		return newCountReachStep(f, op), nil
	case *plan.Ends:
		return &endsStep{flow: f, op: op}, nil
	case *plan.Shortest:
		return newShortestStep(f, op)
	case *plan.Repeat:
		return newRepeatStep(f, op)
	case *plan.Choose:
		return newChooseStep(f, op)
	case *plan.MakePath:
		return &pathStep{flow: f, op: op}, nil
	case *plan.Filter:
		return &filterStep{flow: f, conds: op.Conds, need: plan.NeedOf(op.Conds...)}, nil
	}
	return x.projectionStep(op, f)
}

func (x *run) projectionStep(op plan.Op, f flow) (step, error) {
	switch op := op.(type) {
	case *plan.Project:
		return newProjectStep(f, op.Items), nil
	case *plan.Aggregate:
		return newAggregateStep(f, op), nil
	case *plan.Distinct:
		return newDistinctStep(f, op.Slots, op.Row), nil
	case *plan.Sort:
		return newSortStep(f, op)
	case *plan.Skip:
		n, err := x.count(op.N, "SKIP")
		return &skipStep{flow: f, n: n, counts: counts{row: op.Row}}, err
	case *plan.Limit:
		n, err := x.wanted(op.Skip, op.N)
		return &limitStep{flow: f, n: n, counts: counts{row: op.Row}}, err
	case *plan.Unwind:
		return &unwindStep{flow: f, op: op, need: plan.NeedOf(op.List)}, nil
	case *plan.Optional:
		return newOptionalStep(f, op)
	case *plan.Collect:
		return newCollectStep(f, op)
	case *plan.CallQuery:
		return newCallStep(f, op)
	case *plan.Procedure:
		return newProcedureStep(f, op)
	}
	if s, err := x.writeStep(op, f); s != nil || err != nil {
		return s, err
	}
	return nil, graph.Errorf("query.Run", graph.KindInternal, "cannot execute %T", op)
}

// count computes a number of rows.
func (x *run) count(e plan.Expr, clause string) (int64, error) {
	v, err := x.eval(e, make(row, x.width))
	if err != nil {
		return 0, err
	}
	return value.RowCount(clause, v)
}

// wanted computes how many rows SKIP, which may be nil, and LIMIT take together.
func (x *run) wanted(skip, limit plan.Expr) (int64, error) {
	n, err := x.count(limit, "LIMIT")
	if err != nil || skip == nil {
		return n, err
	}
	skipped, err := x.count(skip, "SKIP")
	return n + min(skipped, math.MaxInt64-n), err
}

// filterStep keeps the rows for which all conditions are true.
type filterStep struct {
	flow
	conds []plan.Expr
	need  *plan.Need
}

func (s *filterStep) push(b batch) error {
	if err := s.x.prepare(b, s.need); err != nil {
		return err
	}
	for _, c := range s.conds {
		holds, err := s.x.column(c, b)
		for i := 0; err == nil && i < len(holds); i++ {
			_, err = value.Truth(holds[i], "a condition")
		}
		if err != nil {
			return err
		}
		b = b.where(func(i int) bool { return holds.at(i) == true })
	}
	return s.pass(b)
}

// pathStep puts paths together.
type pathStep struct {
	flow
	op *plan.MakePath
}

func (s *pathStep) push(b batch) error {
	paths, w := make(column, b.n), make(row, s.x.width)
	for i := range paths {
		paths[i] = makePath(b.load(w, i), s.op)
	}
	b.cols[s.op.To.N] = paths
	return s.pass(b)
}

// makePath walks the edges from the start of a path; nil if a part of it is null.
func makePath(w row, op *plan.MakePath) any {
	at, ok := w[op.Start.N].(*value.Vertex)
	if !ok {
		return nil
	}
	p := &value.Path{Vertices: []*value.Vertex{at}}
	for _, slot := range op.Edges {
		var edges []any
		switch v := w[slot.N].(type) {
		case *value.Edge:
			edges = []any{v}
		case []any:
			edges = v
		default:
			return nil
		}
		for _, v := range edges {
			e := v.(*value.Edge)
			if e.From == at {
				at = e.To
			} else {
				at = e.From
			}
			p.Edges = append(p.Edges, e)
			p.Vertices = append(p.Vertices, at)
		}
	}
	return p
}

// projectStep computes values.
type projectStep struct {
	flow
	items []plan.Assign
	need  *plan.Need
}

func newProjectStep(f flow, items []plan.Assign) *projectStep {
	return &projectStep{flow: f, items: items, need: plan.NeedOf(plan.Assigned(items)...)}
}

func (s *projectStep) push(b batch) error {
	if err := s.x.prepare(b, s.need); err != nil {
		return err
	}
	values, err := s.x.columns(plan.Assigned(s.items), b)
	if err != nil {
		return err
	}
	for i, a := range s.items {
		b.cols[a.To.N] = values[i]
	}
	return s.pass(b)
}

// unwindStep makes a row of each element of a list. Null has none; what is no list counts as its
// only element.
type unwindStep struct {
	flow
	op   *plan.Unwind
	need *plan.Need
}

// mostUnwound is how many bytes of lists may wait for their last rows to be passed on.
const mostUnwound = 256 << 10

func (s *unwindStep) push(b batch) error {
	if err := s.x.prepare(b, s.need); err != nil {
		return err
	}
	s.begin(b, s.op.To)
	w, before := make(row, s.x.width), s.x.r.Computed()
	for i := range b.n {
		if s.x.r.Computed()-before > mostUnwound {
			if err := s.flush(); err != nil {
				return err
			}
			s.x.r.Discard(before)
		}
		v, err := s.x.eval(s.op.List, b.load(w, i))
		if err != nil {
			return err
		}
		list, ok := v.([]any)
		if !ok && v != nil {
			list = []any{v}
		}
		for _, e := range list {
			if err := s.branch(i, e); err != nil {
				return err
			}
		}
	}
	return s.flush()
}

// counts has numbers of rows: one for each row around a subquery, or a single one.
type counts struct {
	row *plan.Slot
	all int64
	of  map[int64]int64
}

// next returns how many rows came before one of a batch.
func (c *counts) next(b batch, at int) int64 {
	if c.row == nil {
		c.all++
		return c.all - 1
	}
	if c.of == nil {
		c.of = map[int64]int64{}
	}
	i := b.of(c.row)[at].(int64)
	c.of[i]++
	return c.of[i] - 1
}

func (c *counts) reset() { c.all, c.of = 0, nil }

// skipStep leaves out the first rows.
type skipStep struct {
	flow
	counts counts
	n      int64
}

func (s *skipStep) push(b batch) error {
	return s.pass(b.where(func(i int) bool { return s.counts.next(b, i) >= s.n }))
}

func (s *skipStep) finish() error {
	s.counts.reset()
	return s.flow.finish()
}

// limitStep keeps the first rows.
type limitStep struct {
	flow
	counts counts
	n      int64
}

func (s *limitStep) push(b batch) error {
	if err := s.pass(b.where(func(i int) bool { return s.counts.next(b, i) < s.n })); err != nil {
		return err
	}
	if s.counts.row == nil && s.counts.all >= s.n {
		return errDone
	}
	return nil
}

func (s *limitStep) finish() error {
	s.counts.reset()
	return s.flow.finish()
}

// distinctStep keeps the first of equal rows.
type distinctStep struct {
	flow
	slots []int
	seen  rowSet
}

// newDistinctStep compares the slots; row, if not nil, is compared too.
func newDistinctStep(f flow, slots []*plan.Slot, row *plan.Slot) *distinctStep {
	s := &distinctStep{flow: f}
	if row != nil {
		s.slots = append(s.slots, row.N)
	}
	for _, slot := range slots {
		s.slots = append(s.slots, slot.N)
	}
	return s
}

func (s *distinctStep) push(b batch) error {
	b, err := s.seen.add(s.x.r, b, s.slots)
	if err != nil {
		return err
	}
	return s.pass(b)
}

func (s *distinctStep) finish() error {
	s.x.r.Release(s.seen.held)
	s.seen = rowSet{}
	return s.flow.finish()
}

// rowSet has rows by their keys.
type rowSet struct {
	keys map[string]struct{}
	held int64
}

// add returns the rows whose values in some slots are new. Each is charged to r as it comes.
func (set *rowSet) add(r *read.Reader, b batch, slots []int) (fresh batch, err error) {
	if set.keys == nil {
		set.keys = map[string]struct{}{}
	}
	var key []byte
	fresh = b.where(func(i int) bool {
		if err != nil {
			return false
		}
		key = key[:0]
		for _, slot := range slots {
			key = value.AppendKey(key, b.cols[slot].at(i))
		}
		_, had := set.keys[string(key)]
		if !had {
			bytes := int64(len(key)) + 40
			set.keys[string(key)], set.held = struct{}{}, set.held+bytes
			err = r.Charge(bytes)
		}
		return !had
	})
	return fresh, err
}
