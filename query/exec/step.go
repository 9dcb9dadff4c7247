package exec

import (
	"errors"
	"slices"

	"github.com/codegraphdb/codegraph/graph"
	"github.com/codegraphdb/codegraph/query/plan"
	"github.com/codegraphdb/codegraph/query/read"
	"github.com/codegraphdb/codegraph/query/value"
)

// step is a running step: it takes batches of rows and pushes what it makes of them to the next
// step. Whoever pushes a row gives it away.
type step interface {
	// push takes a batch. errDone says that no more rows are wanted.
	push(rows []row) error
	// finish says that there are no more rows; the step passes on what it held back and is as it was
	// before the first row: a subquery begins anew with the next batch around it.
	finish() error
}

// errDone ends the reading of a query that has all its rows.
var errDone = errors.New("done")

// flow collects rows for the next step.
type flow struct {
	x    *run
	next step
	rows []row
	last int // how many rows went on together; the next ones may be as many
}

// emit adds a row and pushes a full batch.
func (f *flow) emit(w row) error {
	if f.rows == nil {
		f.rows = make([]row, 0, max(f.last, 4))
	}
	f.rows = append(f.rows, w)
	if len(f.rows) < read.BatchRows {
		return nil
	}
	return f.flush()
}

// flush pushes what there is. Steps that read nothing learn here that the query has no more time.
func (f *flow) flush() error {
	if len(f.rows) == 0 {
		return nil
	}
	if _, err := f.x.r.Live(f.x.ctx); err != nil {
		return err
	}
	rows := f.rows
	f.rows, f.last = nil, len(rows)
	return f.next.push(rows)
}

// finish pushes what there is and ends the next step. That nobody wants more is no error here.
func (f *flow) finish() error {
	if err := f.flush(); err != nil && err != errDone {
		return err
	}
	return f.next.finish()
}

func clone(w row) row { return slices.Clone(w) }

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
		return &seekStep{flow: f, op: op, need: plan.NeedOf(op.By)}, nil
	case *plan.IndexScan:
		return newScanStep(f, &plan.LabelScan{To: op.To, Labels: op.Labels, Repo: op.Repo}, op), nil
	case *plan.LabelScan:
		return newScanStep(f, op, nil), nil
	case *plan.CountScan:
		return &countStep{flow: f, op: op}, nil
	case *plan.Expand:
		switch {
		case op.Reach:
			return &reachStep{flow: f, op: op, adj: newAdjacency(x, op)}, nil
		case op.Variable:
			return &trailStep{flow: f, op: op, adj: newAdjacency(x, op)}, nil
		}
		return &expandStep{flow: f, op: op}, nil
	case *plan.CountReach:
		return newCountReachStep(f, op), nil
	case *plan.Ends:
		return &endsStep{flow: f, op: op}, nil
	case *plan.Shortest:
		return newShortestStep(f, op), nil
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
		return &projectStep{flow: f, items: op.Items, need: plan.NeedOf(assigned(op.Items)...)}, nil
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
		n, err := x.count(op.N, "LIMIT")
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
	return nil, graph.Errorf("query.Run", graph.KindInternal, "no way to run %T", op)
}

func assigned(items []plan.Assign) []plan.Expr {
	out := make([]plan.Expr, len(items))
	for i, a := range items {
		out[i] = a.Expr
	}
	return out
}

// count computes a number of rows.
func (x *run) count(e plan.Expr, clause string) (int64, error) {
	v, err := x.eval(e, make(row, x.width))
	if err != nil {
		return 0, err
	}
	return value.RowCount(clause, v)
}

// filterStep keeps the rows for which all conditions are true.
type filterStep struct {
	flow
	conds []plan.Expr
	need  *plan.Need
}

func (s *filterStep) push(rows []row) error {
	if err := s.x.prepare(rows, s.need); err != nil {
		return err
	}
	kept := make([]row, 0, len(rows))
	for _, w := range rows {
		keep := true
		for _, c := range s.conds {
			v, err := s.x.holds(c, w)
			if err != nil {
				return err
			}
			if v != true {
				keep = false
				break
			}
		}
		if keep {
			kept = append(kept, w)
		}
	}
	if len(kept) == 0 {
		return nil
	}
	return s.next.push(kept)
}

// pathStep puts paths together.
type pathStep struct {
	flow
	op *plan.MakePath
}

func (s *pathStep) push(rows []row) error {
	for _, w := range rows {
		w[s.op.To.N] = makePath(w, s.op)
	}
	return s.next.push(rows)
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

func (s *projectStep) push(rows []row) error {
	if err := s.x.prepare(rows, s.need); err != nil {
		return err
	}
	values := make([]any, len(s.items))
	for _, w := range rows {
		for i, a := range s.items {
			v, err := s.x.eval(a.Expr, w)
			if err != nil {
				return err
			}
			values[i] = v
		}
		for i, a := range s.items {
			w[a.To.N] = values[i]
		}
	}
	return s.next.push(rows)
}

// unwindStep makes a row of each element of a list. Null has none; what is no list counts as its
// only element.
type unwindStep struct {
	flow
	op   *plan.Unwind
	need *plan.Need
}

func (s *unwindStep) push(rows []row) error {
	if err := s.x.prepare(rows, s.need); err != nil {
		return err
	}
	for _, w := range rows {
		v, err := s.x.eval(s.op.List, w)
		if err != nil {
			return err
		}
		list, ok := v.([]any)
		if !ok && v != nil {
			list = []any{v}
		}
		for _, e := range list {
			out := clone(w)
			out[s.op.To.N] = e
			if err := s.emit(out); err != nil {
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

// next returns how many rows came before w.
func (c *counts) next(w row) int64 {
	if c.row == nil {
		c.all++
		return c.all - 1
	}
	if c.of == nil {
		c.of = map[int64]int64{}
	}
	i := w[c.row.N].(int64)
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

func (s *skipStep) push(rows []row) error {
	rows = slices.DeleteFunc(rows, func(w row) bool { return s.counts.next(w) < s.n })
	if len(rows) == 0 {
		return nil
	}
	return s.next.push(rows)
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

func (s *limitStep) push(rows []row) error {
	rows = slices.DeleteFunc(rows, func(w row) bool { return s.counts.next(w) >= s.n })
	if len(rows) > 0 {
		if err := s.next.push(rows); err != nil {
			return err
		}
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
	slots []*plan.Slot
	seen  map[string]struct{}
	key   []byte
	held  int64
}

// newDistinctStep compares the slots; row, if not nil, is compared too.
func newDistinctStep(f flow, slots []*plan.Slot, row *plan.Slot) *distinctStep {
	if row != nil {
		slots = append([]*plan.Slot{row}, slots...)
	}
	return &distinctStep{flow: f, slots: slots, seen: map[string]struct{}{}}
}

func (s *distinctStep) push(rows []row) error {
	kept := make([]row, 0, len(rows))
	var charge int64
	for _, w := range rows {
		s.key = s.key[:0]
		for _, slot := range s.slots {
			s.key = value.AppendKey(s.key, w[slot.N])
		}
		if _, dup := s.seen[string(s.key)]; dup {
			continue
		}
		s.seen[string(s.key)] = struct{}{}
		charge += int64(len(s.key)) + 40
		kept = append(kept, w)
	}
	s.held += charge
	if err := s.x.r.Charge(charge); err != nil {
		return err
	}
	if len(kept) == 0 {
		return nil
	}
	return s.next.push(kept)
}

func (s *distinctStep) finish() error {
	s.seen = map[string]struct{}{}
	s.x.r.Release(s.held)
	s.held = 0
	return s.flow.finish()
}
