package exec

import (
	"github.com/codegraphdb/codegraph/query/plan"
	"github.com/codegraphdb/codegraph/query/value"
)

// body runs a subquery for batches of rows. What its steps give finds its row by the number in the
// slot op.Row.
type body struct {
	x     *run
	op    *plan.Body
	parts []step
	batch batch    // at hand
	keyed *keyStep // its first lookup by key, if any
	// nested has the same of each MERGE in it.
	nested []*keyStep
}

// announce looks up at once the keys of rows that are going to come one by one.
func (b *body) announce(batches ...batch) error {
	for _, s := range append([]*keyStep{b.keyed}, b.nested...) {
		if s == nil {
			continue
		}
		if err := s.announce(batches); err != nil {
			return err
		}
	}
	return nil
}

// newBody builds the steps of a subquery; they lead to end.
func (x *run) newBody(op *plan.Body, end step) (*body, error) {
	b := &body{x: x, op: op}
	around := x.around
	x.around = b
	defer func() { x.around = around }()
	if op.Distinct != nil {
		end = newDistinctStep(flow{x: x, next: end}, op.Distinct, op.Row)
	}
	for _, ops := range op.Parts {
		part, err := x.build(ops, (*bodyEnd)(&flow{x: x, next: end}))
		if err != nil {
			return nil, err
		}
		b.parts = append(b.parts, part)
	}
	if op.Distinct != nil {
		b.parts = append(b.parts, end) // its end is that of the whole
	}
	return b, nil
}

// run runs all parts for a batch, which stays with the caller.
func (b *body) run(in batch) error {
	numbers := make(column, in.n)
	for i := range numbers {
		numbers[i] = int64(i)
	}
	in.cols[b.op.Row.N], b.batch = numbers, in
	for i, part := range b.parts {
		if i < len(b.op.Parts) {
			if err := b.x.push(part, in.shared()); err != nil {
				return err
			}
		}
		if err := part.finish(); err != nil {
			return err
		}
	}
	return nil
}

// bodyEnd passes on the rows of a part, but not its end.
type bodyEnd flow

func (e *bodyEnd) push(b batch) error { return e.next.push(b) }

func (e *bodyEnd) finish() error { return nil }

// number returns the number of the row that w came from.
func (b *body) number(w row) int64 { return w[b.op.Row.N].(int64) }

// optionalStep runs steps for a batch and keeps the rows for which they give none.
type optionalStep struct {
	flow
	op      *plan.Optional
	sub     *body
	matched []bool
}

func newOptionalStep(f flow, op *plan.Optional) (*optionalStep, error) {
	s := &optionalStep{flow: f, op: op}
	var err error
	s.sub, err = f.x.newBody(op.Body, (*optionalEnd)(s))
	return s, err
}

func (s *optionalStep) push(b batch) error {
	s.matched = make([]bool, b.n)
	if err := s.sub.run(b); err != nil {
		return err
	}
	b = b.where(func(i int) bool { return !s.matched[i] })
	for _, slot := range s.op.Nulls {
		b.cols[slot.N] = nil
	}
	return s.pass(b)
}

// optionalEnd is where the steps of an optionalStep lead.
type optionalEnd optionalStep

func (s *optionalEnd) push(b batch) error {
	for _, number := range b.of(s.op.Body.Row) {
		s.matched[number.(int64)] = true
	}
	return s.pass(b)
}

func (s *optionalEnd) finish() error { return nil }

// callStep runs a subquery for a batch and goes on with its rows.
type callStep struct {
	flow
	op  *plan.CallQuery
	sub *body
}

func newCallStep(f flow, op *plan.CallQuery) (*callStep, error) {
	s := &callStep{flow: f, op: op}
	var err error
	s.sub, err = f.x.newBody(op.Body, (*callEnd)(s))
	return s, err
}

func (s *callStep) push(b batch) (err error) {
	if s.op.Writes { // a row sees what the subquery did for those before it
		err = s.sub.announce(b)
		for i := 0; err == nil && i < b.n; i++ {
			err = s.sub.run(batchOf(b.row(i)))
		}
	} else {
		err = s.sub.run(b)
	}
	if err != nil || !s.op.Unit {
		return err
	}
	return s.pass(b)
}

// callEnd is where the steps of a callStep lead.
type callEnd callStep

func (s *callEnd) push(b batch) error {
	if s.op.Unit {
		return nil
	}
	return s.pass(b)
}

func (s *callEnd) finish() error { return nil }

// collectStep runs steps for a batch and stores in each row what they give for it.
type collectStep struct {
	flow
	op    *plan.Collect
	sub   *body
	need  *plan.Need
	count []int64
	lists [][]any
	held  int64 // by lists
}

func newCollectStep(f flow, op *plan.Collect) (*collectStep, error) {
	s := &collectStep{flow: f, op: op, need: plan.NeedOf()}
	if op.Yield != nil {
		s.need = plan.NeedOf(op.Yield)
	}
	var err error
	s.sub, err = f.x.newBody(op.Body, (*collectEnd)(s))
	return s, err
}

func (s *collectStep) push(b batch) error {
	defer func() { s.x.r.Release(s.held); s.held = 0 }()
	s.count, s.lists = make([]int64, b.n), make([][]any, b.n)
	if err := s.sub.run(b); err != nil {
		return err
	}
	found := make(column, b.n)
	b.cols[s.op.To.N] = found
	for i := range found {
		switch s.op.Mode {
		case plan.CollectExists:
			found[i] = s.count[i] > 0
		case plan.CollectCount:
			found[i] = s.count[i]
		case plan.CollectList:
			found[i] = append([]any{}, s.lists[i]...)
		}
	}
	return s.pass(b)
}

// collectEnd is where the steps of a collectStep lead.
type collectEnd collectStep

func (s *collectEnd) push(b batch) error {
	numbers := b.of(s.op.Body.Row)
	if s.op.Mode != plan.CollectList {
		for _, number := range numbers {
			s.count[number.(int64)]++
		}
		return nil
	}
	if err := s.x.prepare(b, s.need); err != nil {
		return err
	}
	values, err := s.x.column(s.op.Yield, b)
	for i := 0; err == nil && i < b.n; i++ {
		list := &s.lists[numbers[i].(int64)]
		*list = append(*list, values.at(i))
		bytes := 24 + value.Size(values.at(i))
		s.held += bytes
		err = s.x.r.Charge(bytes)
	}
	return err
}

func (s *collectEnd) finish() error { return nil }

// elementSteps run for one element of a comprehension at a time.
type elementSteps struct {
	first step
	out   row
}

// push keeps the row that the steps have completed.
func (s *elementSteps) push(b batch) error {
	s.out = b.row(0)
	return nil
}

func (s *elementSteps) finish() error { return nil }

// elementValue computes an expression that needs steps before it.
func (x *run) elementValue(e *plan.Steps, w row) (any, error) {
	s := x.steps[e]
	if s == nil {
		s = &elementSteps{}
		var err error
		profile := x.profile
		x.profile = nil // they are a part of the step that computes the expression
		s.first, err = x.build(e.Ops, s)
		if x.profile = profile; err != nil {
			return nil, err
		}
		if x.steps == nil {
			x.steps = map[*plan.Steps]*elementSteps{}
		}
		x.steps[e] = s
	}
	if err := s.first.push(batchOf(w)); err != nil {
		return nil, err
	}
	return x.eval(e.Value, s.out)
}
