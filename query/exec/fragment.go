package exec

import (
	"context"

	"github.com/codegraphdb/codegraph/query/fragment"
	"github.com/codegraphdb/codegraph/query/plan"
	"github.com/codegraphdb/codegraph/query/read"
)

// Fragment is the Exchange of a plan, as another node asks for it.
type Fragment struct {
	Query *plan.Query
	Part  int
	Reply func([]byte) error

	shard uint64 // of a source that has several
}

// Run runs the steps on a source of one shard. Of opts it needs Params, Env and Profile.
func (f *Fragment) Run(ctx context.Context, r *read.Reader, opts RunOptions) error {
	var op *plan.Exchange
	if f.Part < len(f.Query.Parts) && len(f.Query.Parts[f.Part].Ops) > 0 {
		op, _ = f.Query.Parts[f.Part].Ops[0].(*plan.Exchange)
	}
	if op == nil {
		return fragment.Refuse("part %d of the query has no steps for shards", f.Part+1)
	}
	x := newRun(ctx, r, f.Query, f.Query.Parts[f.Part], &opts)
	x.within, x.shard = op, f.shard
	first, err := x.build(op.Ops, &replyStep{x: x, op: op, send: f.Reply})
	if err != nil {
		return err
	}
	r.Paged(true)
	if err := x.push(first, nulls(x.width)); err != nil && err != errDone {
		return err
	}
	return first.finish()
}

// replyStep is the last step of a fragment.
type replyStep struct {
	x    *run
	op   *plan.Exchange
	send func([]byte) error
	rows int64 // sent
}

func (s *replyStep) push(b batch) error { return s.reply(b, nil) }

func (s *replyStep) finish() error {
	return s.reply(batch{cols: make([]column, s.x.width)}, s.x.profile.lines(s.x.query))
}

func (s *replyStep) reply(b batch, steps []fragment.Step) error {
	p := fragment.Reply{First: s.rows, Rows: int64(b.n), Cost: s.x.r.Cost(), Steps: steps}
	for _, d := range s.x.query.Doubts {
		p.Met = append(p.Met, s.x.r.Met(d))
	}
	for _, slot := range s.op.Passes {
		p.Columns = append(p.Columns, b.of(slot))
	}
	data, err := p.Encode()
	if err != nil {
		return err
	}
	s.rows += p.Rows
	return s.send(data)
}
