package exec

import (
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
	args   []any // of the aggregate at hand
}

type group struct {
	w     row
	state []value.Aggregate
}

func newAggregateStep(f flow, op *plan.Aggregate) *aggregateStep {
	exprs := assigned(op.Keys)
	for _, a := range op.Aggs {
		exprs = append(exprs, a.Args...)
	}
	return &aggregateStep{flow: f, op: op, need: plan.NeedOf(exprs...), around: f.x.around,
		groups: map[string]*group{}}
}

func (s *aggregateStep) push(rows []row) error {
	if err := s.x.prepare(rows, s.need); err != nil {
		return err
	}
	var key []byte
	keys := make([]any, len(s.op.Keys))
	for _, w := range rows {
		key = key[:0]
		if s.op.Row != nil {
			key = value.AppendKey(key, w[s.op.Row.N])
		}
		for i, k := range s.op.Keys {
			v, err := s.x.eval(k.Expr, w)
			if err != nil {
				return err
			}
			keys[i] = v
			key = value.AppendKey(key, v)
		}
		g := s.groups[string(key)]
		if g == nil {
			g = s.newGroup(clone(w))
			for i, k := range s.op.Keys {
				g.w[k.To.N] = keys[i]
			}
			s.groups[string(key)] = g
			if err := s.charge(int64(2*len(key)) + rowBytes(g.w) + 96); err != nil {
				return err
			}
		}
		if err := s.add(g, w); err != nil {
			return err
		}
	}
	return nil
}

func (s *aggregateStep) charge(n int64) error {
	s.held += n
	return s.x.r.Charge(n)
}

func (s *aggregateStep) newGroup(w row) *group {
	g := &group{w: w, state: make([]value.Aggregate, len(s.op.Aggs))}
	for i := range s.op.Aggs {
		g.state[i] = s.op.Aggs[i].Fn.New(s.op.Aggs[i].Distinct)
	}
	s.sorted = append(s.sorted, g)
	return g
}

func (s *aggregateStep) add(g *group, w row) error {
	for i := range s.op.Aggs {
		a := &s.op.Aggs[i]
		args, err := s.x.evalInto(s.args[:0], a.Args, w)
		if s.args = args; err != nil {
			return err
		}
		if err := g.state[i].Add(args); err != nil {
			return err
		}
		if len(args) == 0 || args[0] == nil || !a.Distinct && !a.Fn.Keeps {
			continue
		}
		if err := s.charge(40 + value.Size(args[0])); err != nil {
			return err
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
	for _, w := range s.around.rows {
		if s.groups[string(value.AppendKey(nil, w[s.op.Row.N]))] == nil {
			s.newGroup(clone(w))
		}
	}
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
