package views

import (
	"context"
	"sync/atomic"
	"time"

	queryv1 "github.com/codegraphdb/codegraph/api/codegraph/query/v1"
	"github.com/codegraphdb/codegraph/cluster"
	"github.com/codegraphdb/codegraph/graph"
	"github.com/codegraphdb/codegraph/internal/planted"
	"github.com/codegraphdb/codegraph/node/closed"
	"github.com/codegraphdb/codegraph/node/oracle"
)

const op = "node.view"

// By says who can serve a read.
type By uint8

// See the table of the package.
const (
	Any By = iota
	Closed
	Leaders
)

// Grace is how long the own replica of a shard may take to catch up before another node is asked.
// What an import needs is applied where its shards are led, and the others hear of it when the next
// entry comes: there is little to wait for.
func (b By) Grace() time.Duration {
	if b == Any {
		return 2 * time.Millisecond
	}
	return 20 * time.Millisecond
}

// Read is a view and who can serve it.
type Read struct {
	*cluster.ViewInfo
	By   By
	Late []closed.Late // shards that the timestamp did not wait for

	Scope *graph.Scope // nil if the caller may read everything
}

// Deps are what choosing takes from the node.
type Deps struct {
	State  *cluster.State
	Grants *oracle.Batcher
	Closed *closed.Known
	// Hurry makes closed timestamps come faster for a while.
	Hurry func()
	// Applied tells how far this node's own replica of a shard is, if it has one.
	Applied func(shard uint64) (index uint64, own bool)
	// ReadIndex returns, of the confirmed leader of the meta group, the index that covers all that is
	// acknowledged, and the timestamp above which nothing has been granted.
	ReadIndex func(ctx context.Context) (index uint64, granted graph.Timestamp, err error)
}

// Chooser chooses views. It may be used by many goroutines.
type Chooser struct {
	Deps
	last atomic.Pointer[made]
}

// made is the last view at a closed timestamp: many reads see the same.
type made struct {
	state *cluster.Snapshot
	view  *cluster.ViewInfo
}

// New returns the chooser of a node.
func New(d Deps) *Chooser { return &Chooser{Deps: d} }

// For makes the view that a read asks for.
func (c *Chooser) For(ctx context.Context, o *queryv1.ReadOptions) (*Read, error) {
	token, s := graph.Timestamp(o.GetToken()), c.State.Snapshot()
	if planted.On(planted.IgnoreFloor) {
		token = 0
	}
	switch {
	case o.GetAsOf() != 0 || o.GetAsOfCommit() != "":
		return c.asOf(ctx, s, o)
	case o.GetMode() == queryv1.ReadMode_READ_MODE_STRONG:
		return c.fresh(ctx, token)
	case s.Transactions():
		return c.closed(ctx, s, token)
	case token > s.Settled():
		return c.fresh(ctx, token)
	}
	view, err := s.View(0)
	return &Read{ViewInfo: view}, err
}

// At makes a view of the rows that imports had written at a timestamp: an import's base, or that of
// a read. After a transaction, reads are later than the last import, which is then the view.
func (c *Chooser) At(ctx context.Context, at graph.Timestamp) (*cluster.ViewInfo, error) {
	s := c.State.Snapshot()
	if at <= s.Settled() {
		return s.View(at)
	}
	index, granted, err := c.ReadIndex(ctx)
	if err != nil {
		return nil, err
	}
	if s, err = c.applied(ctx, index); err != nil {
		return nil, err
	}
	couldBeRead := s.Transactions() && at <= granted && !at.IsImport()
	if at > s.Settled() && !couldBeRead {
		return nil, foreign(at)
	}
	return s.View(min(at, s.Settled()))
}

// minimum returns the timestamp at which this node can read all shards without asking anybody.
func (c *Chooser) minimum(s *cluster.Snapshot) (graph.Timestamp, []closed.Late) {
	m := s.Map()
	ids := make([]uint64, len(m.Shards))
	for i := range m.Shards {
		ids[i] = m.Shards[i].ID
	}
	at, late := c.Closed.Minimum(ids, c.Applied)
	return min(at, c.Closed.Decided(s.AppliedIndex())), late
}

// Minimum returns the timestamp at which this node makes snapshot reads beside transactions; zero
// if it is not known yet.
func (c *Chooser) Minimum() graph.Timestamp {
	at, _ := c.minimum(c.State.Snapshot())
	return at
}

// closed makes the view of a snapshot read beside transactions.
func (c *Chooser) closed(ctx context.Context, s *cluster.Snapshot, token graph.Timestamp) (
	*Read, error) {
	at, late := c.minimum(s)
	switch {
	case token > at:
		c.Hurry()
		view, err := c.session(ctx, s, token)
		return &Read{ViewInfo: view, By: Closed, Late: late}, err
	case at == 0: // this node has just begun, or the cluster with transactions
		return c.fresh(ctx, token)
	}
	if m := c.last.Load(); m != nil && m.state == s && m.view.At == at {
		return &Read{ViewInfo: m.view, By: Closed, Late: late}, nil
	}
	view, err := s.ViewDecided(at, 0) // Decided has seen to it
	if graph.IsKind(err, graph.KindNotFound) {
		return c.fresh(ctx, token) // it has stood still for longer than the retention
	}
	if err == nil {
		c.last.Store(&made{s, view})
	}
	return &Read{ViewInfo: view, By: Closed, Late: late}, err
}

// session makes the view at a token that is not closed yet, without the oracle.
func (c *Chooser) session(ctx context.Context, s *cluster.Snapshot, token graph.Timestamp) (
	*cluster.ViewInfo, error) {
	view, err := c.decided(s, token)
	if !graph.IsKind(err, graph.KindUnavailable) {
		return view, err
	}
	return c.known(ctx, token)
}

// decided makes the view at a timestamp if this node knows every revision at or below it;
// KindUnavailable if it does not.
func (c *Chooser) decided(s *cluster.Snapshot, at graph.Timestamp) (*cluster.ViewInfo, error) {
	if at <= c.Closed.Decided(s.AppliedIndex()) {
		return s.ViewDecided(at, 0)
	}
	return s.View(at)
}

// known makes the view at a timestamp of an answer, when this node has what the meta leader has
// acknowledged: when the timestamp was granted, it was settled for every revision below it.
func (c *Chooser) known(ctx context.Context, token graph.Timestamp) (*cluster.ViewInfo, error) {
	index, granted, err := c.ReadIndex(ctx)
	if err != nil {
		return nil, err
	}
	if token > granted {
		return nil, foreign(token)
	}
	s, err := c.applied(ctx, index)
	if err != nil {
		return nil, err
	}
	return s.ViewDecided(token, index)
}

func (c *Chooser) applied(ctx context.Context, index uint64) (*cluster.Snapshot, error) {
	return c.State.Wait(ctx, func(s *cluster.Snapshot) bool { return s.AppliedIndex() >= index })
}

func foreign(token graph.Timestamp) error {
	return graph.Errorf(op, graph.KindInvalid,
		"session token %d is newer than this cluster's last commit", uint64(token)).
		WithRemedy("it may come from another cluster; omit it to start a new session")
}

// fresh makes the view of everything acknowledged before the call: at a timestamp of its own where
// there may be transactions, else at the last commit, so that any replica may serve it.
func (c *Chooser) fresh(ctx context.Context, token graph.Timestamp) (*Read, error) {
	g, err := c.Grants.Draw(ctx)
	if err != nil {
		return nil, err
	}
	s, err := c.applied(ctx, g.Index)
	if err != nil {
		return nil, err
	}
	at, by := s.Settled(), Any
	if s.Transactions() {
		at, by = g.At, Leaders
	}
	if token > at {
		return nil, foreign(token)
	}
	view, err := s.ViewDecided(at, g.Index)
	return &Read{ViewInfo: view, By: by}, err
}

// awaitLook is how often Await looks.
const awaitLook = 20 * time.Millisecond

// Await returns when snapshot reads through this node show what a token names.
func (c *Chooser) Await(ctx context.Context, token graph.Timestamp) error {
	tick := time.NewTicker(awaitLook)
	defer tick.Stop()
	for {
		s := c.State.Snapshot()
		at := s.Settled()
		var late []closed.Late
		if s.Transactions() {
			c.Hurry()
			at, late = c.minimum(s)
		}
		if at >= token {
			return nil
		}
		select {
		case <-tick.C:
		case <-ctx.Done():
			e := graph.Errorf(op, graph.KindUnavailable, "snapshot reads are at %s, not at %s: %w", at,
				token, ctx.Err())
			if len(late) > 0 {
				e = e.WithRemedy("some shards are stalled; see `cgctl shard list`")
			}
			return e
		}
	}
}
