package txns

import (
	"context"
	"time"

	peerv1 "github.com/codegraphdb/codegraph/api/codegraph/peer/v1"
	"github.com/codegraphdb/codegraph/graph"
	"github.com/codegraphdb/codegraph/internal/pace"
	"github.com/codegraphdb/codegraph/txn"
)

const opMutate = "txns.Mutate"

const (
	// driveFor is how long a transaction is driven; what is left then is for those who meet its locks.
	driveFor  = 20 * time.Second
	stepFor   = 5 * time.Second
	stepAgain = 25 * time.Millisecond
)

// run is a transaction that this node coordinates.
type run struct {
	local   *Local
	id      txn.ID
	primary graph.Slot
	start   graph.Timestamp
	parts   []txn.Part
	main    int      // the part of the primary
	shards  []uint64 // of a two-phase commit that has begun; guarded by local.mu
	moved   bool     // the shard of a one-phase commit was replaced

	events chan func(*txn.Coordinator) []txn.Action
	held   *txn.Request // the primary's resolution, which comes last
	open   int          // parts besides that are not resolved

	began    time.Time
	answered chan struct{}
	out      txn.Outcome // once answered
	failed   error       // once answered: it did not begin
}

// do carries a transaction out. It goes on when ctx ends; asking again joins it.
func (l *Local) do(ctx context.Context, id txn.ID, start graph.Timestamp, part *graph.TxnPart) (
	graph.Timestamp, error) {
	l.mu.Lock()
	r := l.running[id]
	if r == nil {
		l.counts.add(&l.counts.now.Started)
		r = &run{local: l, id: id, primary: part.Primary(), start: start, began: time.Now(),
			answered: make(chan struct{}), events: make(chan func(*txn.Coordinator) []txn.Action)}
		l.running[id] = r
		l.tasks.Go(func() {
			r.carry(part)
			l.mu.Lock()
			delete(l.running, id)
			l.mu.Unlock()
		})
	}
	l.mu.Unlock()
	select {
	case <-r.answered:
	case <-ctx.Done():
		return 0, r.unknown()
	}
	switch {
	case r.failed != nil:
		return 0, r.failed
	case r.out.Err != nil:
		return 0, r.out.Err
	}
	return r.out.Commit, nil
}

func (r *run) unknown() error {
	return graph.Errorf(opMutate, graph.KindUnknown,
		"the outcome of transaction %s is not known yet", r.id).
		WithRemedy("retry with the same id")
}

// answer tells those who wait.
func (r *run) answer() {
	err := r.failed
	if err == nil {
		err = r.out.Err
	}
	r.local.counts.end(err, time.Since(r.began))
	close(r.answered)
}

// carry drives the transaction to its end.
func (r *run) carry(part *graph.TxnPart) {
	ctx, cancel := context.WithTimeout(r.local.ctx, driveFor)
	defer cancel()
	for r.drive(ctx, part); r.moved; r.drive(ctx, part) {
		r.moved = false
	}
}

// drive runs a coordinator until the transaction ends or has to be divided again.
func (r *run) drive(ctx context.Context, part *graph.TxnPart) {
	c, err := r.begin(ctx, part)
	if err != nil {
		r.failed = err
		r.answer()
		return
	}
	renew := time.NewTicker(r.local.ttl / 4)
	defer renew.Stop()
	r.act(ctx, c.Start())
	for !c.Ended() && !r.moved {
		select {
		case event := <-r.events:
			r.act(ctx, event(c))
		case <-renew.C:
			if c.Renews() {
				r.renew(ctx)
			}
		case <-ctx.Done():
			if _, decided := c.Outcome(); !decided {
				r.failed = r.unknown()
				r.answer()
			}
			return
		}
	}
}

// begin splits the transaction. What runs across shards and is not the first try takes up where the
// other one is.
func (r *run) begin(ctx context.Context, part *graph.TxnPart) (*txn.Coordinator, error) {
	if err := r.split(ctx, part); err != nil {
		return nil, err
	}
	if len(r.parts) == 0 {
		return nil, graph.Errorf(opMutate, graph.KindInvalid, "transaction %s is empty", r.id)
	}
	for i := range r.parts {
		if r.parts[i].Slots.Has(r.primary) {
			r.main = i
		}
	}
	if len(r.parts) > 1 && r.start == 0 {
		if err := r.draw(ctx); err != nil {
			return nil, err
		}
	}
	return txn.NewCoordinator(txn.Begin{ID: r.id, Participants: len(r.parts), Primary: r.main})
}

// draw takes the start from the record, if there is one, else from the oracle.
func (r *run) draw(ctx context.Context) error {
	resp, err := r.local.ask(ctx, r.primary, &peerv1.TransactRequest{TransactionId: r.id[:],
		Step: peerv1.TransactionStep_TRANSACTION_STEP_STATUS, Slot: uint32(r.primary)})
	if err != nil {
		return err
	}
	rec, err := decoded(resp)
	if err != nil {
		return err
	}
	if rec != nil {
		r.start = rec.Start
		return nil
	}
	r.start, err = r.local.cluster.Draw(ctx)
	return err
}

// act carries out what the coordinator wants.
func (r *run) act(ctx context.Context, actions []txn.Action) {
	for _, a := range actions {
		switch {
		case a.Answer != nil:
			r.out, r.open = *a.Answer, len(r.parts)-1
			r.answer()
		case a.AskTime:
			r.local.tasks.Go(func() { r.event(ctx, r.time(ctx)) })
		case a.Send.Op == txn.Resolve && a.Send.Part == r.main && r.open > 0:
			r.held = a.Send
		default:
			r.send(ctx, a.Send)
		}
	}
}

func (r *run) send(ctx context.Context, req *txn.Request) {
	r.local.tasks.Go(func() {
		reply, gone := r.step(ctx, req)
		r.event(ctx, func(c *txn.Coordinator) []txn.Action {
			if gone {
				r.moved = true
				return nil
			}
			next := c.Step(reply)
			if req.Op == txn.Resolve && !reply.Lost && req.Part != r.main {
				if r.open--; r.open == 0 && r.held != nil {
					next = append(next, txn.Action{Send: r.held})
				}
			}
			return next
		})
	})
}

// event gives the coordinator something, unless it is gone.
func (r *run) event(ctx context.Context, e func(*txn.Coordinator) []txn.Action) {
	select {
	case r.events <- e:
	case <-ctx.Done():
	}
}

// time draws the commit timestamp, now that all have prepared (T5).
func (r *run) time(ctx context.Context) func(*txn.Coordinator) []txn.Action {
	at, err := r.local.cluster.Draw(ctx)
	if err != nil {
		_ = pace.Sleep(ctx, stepAgain)
		return (*txn.Coordinator).TimeLost
	}
	return func(c *txn.Coordinator) []txn.Action { return c.Time(at) }
}

// step sends a request and waits for what became of it. gone says that a one-phase commit has to
// be divided again.
func (r *run) step(ctx context.Context, req *txn.Request) (reply txn.Reply, gone bool) {
	reply = txn.Reply{Op: req.Op, Part: req.Part}
	within, cancel := context.WithTimeout(ctx, stepFor)
	defer cancel()
	var resp *peerv1.TransactResponse
	var err error
	if req.Op == txn.OnePhase || req.Op == txn.Prepare {
		resp, err = r.local.cluster.Transact(within, r.request(req))
	} else { // records follow their slots into new shards
		resp, err = r.local.ask(within, graph.Anchor(r.primary, r.parts[req.Part].Slots), r.request(req))
	}
	if moved(err) {
		reply.Refused = r.errResharded()
		return reply, req.Op == txn.OnePhase
	}
	if graph.IsKind(err, graph.KindDiskFull) && (req.Op == txn.OnePhase || req.Op == txn.Prepare) {
		reply.Refused = err // the abort that follows finds out whether an earlier attempt committed
		return reply, false
	}
	var rec *graph.TxnRecord
	if err == nil {
		rec, err = decoded(resp)
	}
	if err != nil {
		r.local.logger.Debug("a step of a transaction is lost", "transaction", r.id, "step", req.Op,
			"part", req.Part, "err", err)
		_ = pace.Sleep(ctx, stepAgain)
		reply.Lost = true
		return reply, false
	}
	reply.Record, reply.Refused = recordOf(rec), refusal(resp)
	if req.Op == txn.Prepare && req.Part == r.main && reply.Refused == nil &&
		reply.Record.Status == txn.Pending && !r.samePartition(rec) {
		reply.Refused = r.errResharded()
	}
	return reply, false
}

// request makes the bytes of a request.
func (r *run) request(req *txn.Request) *peerv1.TransactRequest {
	p := &r.parts[req.Part]
	id := graph.TxnID(r.id)
	out := &peerv1.TransactRequest{ShardId: p.Shard, TransactionId: r.id[:]}
	switch req.Op {
	case txn.OnePhase:
		t := &graph.OnePhase{Txn: id, Primary: r.primary, Start: r.start, Part: p.Part}
		out.Step, out.Body = peerv1.TransactionStep_TRANSACTION_STEP_ONE_PHASE, t.Encode()
	case txn.Prepare:
		t := &graph.Prepare{Txn: id, Primary: r.primary, Slots: p.Slots, Start: r.start, Part: p.Part}
		if req.Part == r.main {
			for i := range r.parts {
				t.Participants = append(t.Participants, r.parts[i].Slots)
			}
		}
		out.Step, out.Body = peerv1.TransactionStep_TRANSACTION_STEP_PREPARE, t.Encode()
	case txn.Decide:
		t := &graph.Decide{Txn: id, Primary: r.primary, Start: r.start, Commit: req.Outcome.Commit}
		out.Step, out.Body = peerv1.TransactionStep_TRANSACTION_STEP_DECIDE, t.Encode()
	case txn.Resolve:
		t := &graph.Resolve{Txn: id, Primary: r.primary, Slots: p.Slots, Start: r.start,
			Commit: req.Outcome.Commit, Final: req.Part == r.main}
		out.Step, out.Body = peerv1.TransactionStep_TRANSACTION_STEP_RESOLVE, t.Encode()
	}
	return out
}

// renew tells the primary that the transaction goes on.
func (r *run) renew(ctx context.Context) {
	r.local.tasks.Go(func() {
		within, cancel := context.WithTimeout(ctx, stepFor)
		defer cancel()
		_, err := r.local.ask(within, r.primary, &peerv1.TransactRequest{TransactionId: r.id[:],
			Step: peerv1.TransactionStep_TRANSACTION_STEP_RENEW, Slot: uint32(r.primary)})
		if err != nil {
			r.local.logger.Debug("a transaction is not renewed", "transaction", r.id, "err", err)
		}
	})
}
