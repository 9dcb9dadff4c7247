package exec

import (
	"context"

	"github.com/codegraphdb/codegraph/query/fragment"
	"github.com/codegraphdb/codegraph/query/plan"
	"github.com/codegraphdb/codegraph/query/read"
	"github.com/codegraphdb/codegraph/query/value"
)

// RunOptions are what Run needs beside the plan.
type RunOptions struct {
	Params     map[string]any
	Env        *value.Env                   // what functions ask of the outside
	Procedures func(name string) *Procedure // nil if there is none of the name
	Sink       func(read.Batch) error
	OnBound    func(error) error // nil to go on with a partial answer
	// Fork, if not nil, opens the source for another goroutine.
	Fork func() (src read.Source, close func())
	// Request returns the text and the statistics that the plan was made of, for other nodes.
	Request      func() *fragment.Request
	Profile      *Profile     // nil unless the query is profiled
	Transactions Transactions // for a query with IN TRANSACTIONS
}

// Run runs a plan and passes its rows to sink in batches. It returns errors of bounds as they are:
// with a partial answer allowed, OnBound turns them into nil and the query finishes what it has.
func Run(ctx context.Context, r *read.Reader, q *plan.Query, opts RunOptions) error {
	out := &output{left: r.Limits().MaxRows}
	if q.Distinct {
		out.seen = &rowSet{}
	}
	for _, part := range q.Parts {
		x := newRun(ctx, r, q, part, &opts)
		out.x, out.slots, out.need = x, part.Out, plan.NeedRows(part.Out)
		out.sink = opts.Profile.returned(part, opts.Sink)
		first, err := x.build(part.Ops, out)
		if err != nil {
			return err
		}
		err = x.push(first, nulls(part.Width))
		if err == errDone {
			err = nil
		}
		if err == nil {
			err = first.finish()
		}
		if err == nil {
			continue
		}
		if err = opts.OnBound(err); err != nil {
			return err
		}
		if out.left > 0 {
			return first.finish()
		}
		return nil
	}
	return nil
}

func newRun(ctx context.Context, r *read.Reader, q *plan.Query, part *plan.Part,
	opts *RunOptions) *run {
	r.Begin(ctx, opts.Env)
	if opts.Profile != nil {
		opts.Profile.reader = r
	}
	return &run{r: r, opts: opts, ctx: ctx, query: q, part: part, width: part.Width,
		profile: opts.Profile, within: part}
}

// output is the last step: it makes values of an answer out of rows.
type output struct {
	x     *run
	sink  func(read.Batch) error
	slots []int // none for a query that returns nothing
	need  *plan.Need
	left  int     // rows until the bound
	seen  *rowSet // for UNION
}

func (o *output) push(b batch) error {
	if len(o.slots) == 0 {
		return nil
	}
	if o.seen != nil {
		var err error
		if b, err = o.seen.add(o.x.r, b, o.slots); err != nil {
			return err
		}
	}
	over := b.n > o.left
	if over {
		b = b.where(func(i int) bool { return i < o.left })
	}
	if b.n > 0 {
		if err := o.answer(b); err != nil {
			return err
		}
	}
	if over {
		return read.RowLimit(o.x.r.Limits().MaxRows)
	}
	return nil
}

func (o *output) finish() error { return nil }

// answerBytes is the size from which a batch of an answer ends early: rows may share a long list,
// of which the answer has a copy for each.
const answerBytes = 1 << 20

// answer passes the columns that are returned to the sink.
func (o *output) answer(b batch) error {
	err := o.x.prepare(b, o.need)
	for from, to := 0, 0; err == nil && to < b.n; from = to {
		bytes := int64(0)
		for ; to < b.n && bytes < answerBytes; to++ {
			for _, slot := range o.slots {
				bytes += value.Size(b.cols[slot].at(to))
			}
		}
		err = o.send(b, from, to)
	}
	return err
}

func (o *output) send(b batch, from, to int) (err error) {
	out := make(read.Batch, len(o.slots))
	for j, slot := range o.slots {
		c := b.cols[slot]
		out[j], err = fill(to-from, func(i int) (any, error) { return read.Answer(c.at(from + i)) })
		if err != nil {
			return err
		}
	}
	o.left -= to - from
	return o.sink(out)
}
