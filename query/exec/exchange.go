package exec

import (
	"io"
	"slices"

	"github.com/codegraphdb/codegraph/graph"
	"github.com/codegraphdb/codegraph/query/fragment"
	"github.com/codegraphdb/codegraph/query/plan"
	"github.com/codegraphdb/codegraph/query/read"
)

// ahead is how many shards on other nodes work at a time, while the rows of the first are taken.
const ahead = 8

// exchangeStep gives the rows of one shard after the other. They are the same whether it runs the
// steps itself or another node does (X7).
type exchangeStep struct {
	flow
	op      *plan.Exchange
	steps   step
	running bool // steps are in the middle of a shard
	enough  bool // the next step wants no more

	// Of the shard at hand: rows that were passed on, and those that its present run has given.
	passed, given int64
}

func newExchangeStep(f flow, op *plan.Exchange) (*exchangeStep, error) {
	s := &exchangeStep{flow: f, op: op}
	var err error
	s.steps, err = f.x.build(op.Ops, (*exchangeEnd)(s))
	return s, err
}

func (s *exchangeStep) push(batch) error {
	src, ok := s.x.r.Source().(read.Sharded)
	if !ok {
		return s.here(0)
	}
	shards := src.Shards()
	request := s.request(shards)
	cores := s.cores(len(shards))
	replies := make([]read.Replies, 0, len(shards)) // nil for what runs here
	defer func() {
		for _, r := range replies {
			if r != nil {
				r.Close()
			}
		}
	}()
	for i, shard := range shards {
		for _, next := range shards[len(replies):min(i+max(ahead, cap(cores)), len(shards))] {
			var r read.Replies
			if next.Remote && request != nil {
				r = src.Send(s.x.ctx, next.ID, request)
			} else if !next.Remote && cores != nil {
				r = s.x.fork(next.ID, cores)
			}
			replies = append(replies, r)
		}
		if err := s.shard(shard.ID, replies[i]); err != nil || s.enough {
			return err
		}
	}
	return nil
}

// request returns what other nodes are sent; nil if none is asked.
func (s *exchangeStep) request(shards []read.Shard) []byte {
	if !slices.ContainsFunc(shards, func(s read.Shard) bool { return s.Remote }) {
		return nil
	}
	x := s.x
	q := x.opts.Request()
	q.Plan, q.Part = x.query.String(), slices.Index(x.query.Parts, x.part)
	q.Params, q.Now = x.opts.Params, x.opts.Env.Now()
	q.Limits, q.Revisions = x.r.Limits(), x.r.Snapshot().Revisions
	b, _ := q.Encode() // what cannot be sent runs here
	return b
}

// shard passes on the rows of one shard.
func (s *exchangeStep) shard(id uint64, replies read.Replies) error {
	s.passed = 0
	if replies == nil {
		return s.here(id)
	}
	var spent read.Cost
	for {
		b, err := replies.Next()
		switch {
		case err == io.EOF:
			return nil
		case graph.IsKind(err, graph.KindUnsupported):
			return s.here(id)
		case err != nil:
			return read.SourceError(s.x.ctx, err)
		}
		if err := s.take(id, b, &spent); err != nil {
			return err
		}
	}
}

// here runs the steps for a shard.
func (s *exchangeStep) here(id uint64) error {
	defer s.x.r.Paged(s.x.r.Paged(true))
	s.x.shard, s.given, s.running = id, 0, true
	if err := s.x.push(s.steps, nulls(s.x.width)); err != nil && err != errDone {
		return err
	}
	s.running = false
	return s.steps.finish()
}

// take takes in a reply of another node. Spent is what its earlier ones have cost.
func (s *exchangeStep) take(shard uint64, data []byte, spent *read.Cost) error {
	x := s.x
	p, err := fragment.DecodeReply(data, x.r, x.opts.Env)
	if err != nil {
		return err
	}
	if p.First > s.passed || len(p.Columns) != len(s.op.Passes) || len(p.Met) != len(x.query.Doubts) {
		return graph.Errorf("query.Exchange", graph.KindCorrupt,
			"shard %d replies with rows that do not fit the query", shard)
	}
	for i, d := range x.query.Doubts {
		if p.Met[i] {
			x.r.Note(d.Kind, d.Name)
		}
	}
	x.profile.add(x.query, shard, p.Steps)
	more := read.Cost{VerticesRead: max(p.Cost.VerticesRead-spent.VerticesRead, 0),
		EdgesVisited: max(p.Cost.EdgesVisited-spent.EdgesVisited, 0)}
	spent.VerticesRead += more.VerticesRead
	spent.EdgesVisited += more.EdgesVisited
	if err := x.r.Spent(more); err != nil {
		return err
	}
	b := batch{int(p.Rows), make([]column, x.width)}
	for i, slot := range s.op.Passes {
		b.cols[slot.N] = p.Columns[i]
	}
	s.given = p.First
	return s.give(b)
}

// give passes on those of a shard's next rows that no earlier run has given.
func (s *exchangeStep) give(b batch) error {
	had := s.passed - s.given
	s.given += int64(b.n)
	if s.passed = max(s.passed, s.given); had > 0 {
		b = b.where(func(i int) bool { return int64(i) >= had })
	}
	err := s.x.r.CheckMemory()
	if err == nil {
		err = s.pass(b)
	}
	s.enough = err == errDone
	return err
}

// finish takes what the steps have held back, if a bound has ended them and a partial answer is
// allowed.
func (s *exchangeStep) finish() error {
	if s.running {
		s.running = false
		s.x.r.Paged(true)
		err := s.steps.finish()
		if s.x.r.Paged(false); err != nil {
			return err
		}
	}
	return s.flow.finish()
}

// exchangeEnd is where the steps of an exchangeStep lead.
type exchangeEnd exchangeStep

func (s *exchangeEnd) push(b batch) error {
	out := batch{b.n, make([]column, len(b.cols))}
	for _, slot := range s.op.Passes {
		out.cols[slot.N] = s.x.r.Keep(b.of(slot))
	}
	defer s.x.r.Paged(s.x.r.Paged(false))
	return (*exchangeStep)(s).give(out)
}

func (s *exchangeEnd) finish() error { return nil }
