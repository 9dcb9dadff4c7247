package exec

import (
	"cmp"

	"github.com/codegraphdb/codegraph/query/plan"
	"github.com/codegraphdb/codegraph/query/value"
)

// aggregateStep groups rows. A group is its first row, with keys and results put in.
type aggregateStep struct {
	flow
	op     *plan.Aggregate
	need   *plan.Need
	around *body // gives the rows around a subquery: each has a group even if nothing came for it
	groups map[string]*group
	sorted []*group // in the order in which they came up
	held   int64
	owed   int64
}

type group struct {
	w     row
	state []value.Aggregate
}

func newAggregateStep(f flow, op *plan.Aggregate) *aggregateStep {
	exprs := plan.Assigned(op.Keys)
	for _, a := range op.Aggs {
		exprs = append(exprs, a.Args...)
	}
	return &aggregateStep{flow: f, op: op, need: plan.NeedOf(exprs...), around: f.x.around,
		groups: map[string]*group{}}
}

func (s *aggregateStep) push(b batch) error {
	if err := s.x.prepare(b, s.need); err != nil {
		return err
	}
	groups, err := s.groupsOf(b)
	for i := 0; err == nil && i < len(s.op.Aggs); i++ {
		err = s.add(i, b, groups)
	}
	return cmp.Or(err, s.pay())
}

// mostOwed is what a batch may add before it is charged. Below that the bound on memory ends the
// step between batches, so that a partial answer has the same rows in all aggregates.
const mostOwed = 4 << 20

func (s *aggregateStep) hold(bytes int64) error {
	if s.owed += bytes; s.owed < mostOwed {
		return nil
	}
	return s.pay()
}

func (s *aggregateStep) pay() error {
	bytes := s.owed
	s.held, s.owed = s.held+bytes, 0
	return s.x.r.Charge(bytes)
}

// groupsOf returns the group of each row.
func (s *aggregateStep) groupsOf(b batch) ([]*group, error) {
	keys, err := s.x.columns(plan.Assigned(s.op.Keys), b)
	if err != nil {
		return nil, err
	}
	if s.op.Row != nil {
		keys = append(keys, b.of(s.op.Row))
	}
	var key []byte
	out := make([]*group, b.n)
	for i := range out {
		key = key[:0]
		for _, c := range keys {
			key = value.AppendKey(key, c.at(i))
		}
		if out[i] = s.groups[string(key)]; out[i] != nil {
			continue
		}
		g := s.newGroup(b.row(i))
		for k, a := range s.op.Keys {
			g.w[a.To.N] = keys[k].at(i)
		}
		g.w = s.x.r.Keep(g.w)
		s.groups[string(key)], out[i] = g, g
		if err := s.hold(int64(2*len(key)) + rowBytes(g.w) + 96); err != nil {
			return nil, err
		}
	}
	return out, nil
}

func (s *aggregateStep) newGroup(w row) *group {
	g := &group{w: w, state: make([]value.Aggregate, len(s.op.Aggs))}
	for i := range s.op.Aggs {
		g.state[i] = s.op.Aggs[i].Fn.New(s.op.Aggs[i].Distinct)
	}
	s.sorted = append(s.sorted, g)
	return g
}

// add gives the rows of a batch to aggregate k of their groups.
func (s *aggregateStep) add(k int, b batch, groups []*group) error {
	a := &s.op.Aggs[k]
	cols, err := s.x.columns(a.Args, b)
	if err != nil {
		return err
	}
	var args []any
	for i, g := range groups {
		args = across(args[:0], cols, i)
		if a.Fn.Name != "count" {
			args = s.x.r.Keep(args)
		}
		if err := g.state[k].Add(args); err != nil {
			return err
		}
		if len(args) > 0 && args[0] != nil && (a.Distinct || a.Fn.Keeps) {
			if err := s.hold(40 + value.Size(args[0])); err != nil {
				return err
			}
		}
	}
	return nil
}

// finish passes on the groups. Without keys there is one even if no row came.
func (s *aggregateStep) finish() error {
	if len(s.op.Keys) == 0 {
		s.missing()
	}
	groups := s.sorted
	s.groups, s.sorted = map[string]*group{}, nil
	for _, g := range groups {
		for i := range s.op.Aggs {
			v, err := g.state[i].Result()
			if err != nil {
				return err
			}
			g.w[s.op.Aggs[i].To.N] = v
		}
		if err := s.emit(g.w); err != nil {
			if err == errDone {
				break
			}
			return err
		}
	}
	s.x.r.Release(s.held)
	s.held = 0
	return s.flow.finish()
}

// missing makes the groups of no rows.
func (s *aggregateStep) missing() {
	if s.around == nil {
		if len(s.sorted) == 0 {
			s.newGroup(make(row, s.x.width))
		}
		return
	}
	for i, number := range s.around.batch.of(s.op.Row) {
		if s.groups[string(value.AppendKey(nil, number))] == nil {
			s.newGroup(s.around.batch.row(i))
		}
	}
}

// rowsBytes is rowBytes of rows that follow another one, which may be nil. A list that a row shares
// with the one before it counts once.
func rowsBytes(before row, rows []row) (n int64) {
	var own row
	for _, w := range rows {
		own = append(own[:0], w...)
		for i := range min(len(before), len(own)) {
			if sameList(before[i], own[i]) {
				own[i] = nil
			}
		}
		n, before = n+rowBytes(own), w
	}
	return n
}

// lastRow returns the last of rows, or nil.
func lastRow(rows []row) row {
	if len(rows) == 0 {
		return nil
	}
	return rows[len(rows)-1]
}

// rowBytes is about how much memory a row takes.
func rowBytes(w row) int64 {
	n := int64(len(w))*16 + 24
	for _, v := range w {
		if v != nil {
			n += value.Size(v)
		}
	}
	return n
}
