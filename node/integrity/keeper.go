package integrity

import (
	"context"
	"sync"
	"sync/atomic"
	"time"

	peerv1 "github.com/codegraphdb/codegraph/api/codegraph/peer/v1"
	"github.com/codegraphdb/codegraph/graph"
	"github.com/codegraphdb/codegraph/internal/pace"
)

// Keeper looks after the replicas of a node.
type Keeper struct {
	peerv1.UnimplementedIntegrityServiceServer
	opts Options

	scrubbing sync.Mutex // held while a replica is scrubbed
	counts    struct {
		scrubs, bytes, tables, damaged, verified, diverged, lastScrub atomic.Int64
	}
}

// New makes a Keeper.
func New(opts Options) *Keeper { return &Keeper{opts: opts.withDefaults()} }

// Metrics are the figures of a Keeper since the start.
type Metrics struct {
	Scrubs    int64     // replicas scrubbed to the end
	Bytes     int64     // read for that
	Tables    int64     // files read for that
	Damaged   int64     // scrubs that found damage
	Verified  int64     // shards compared
	Diverged  int64     // of these, such with replicas that differ
	LastScrub time.Time // end of the last scrub; zero: none
}

// Metrics returns the figures.
func (k *Keeper) Metrics() Metrics {
	c := &k.counts
	m := Metrics{Scrubs: c.scrubs.Load(), Bytes: c.bytes.Load(), Tables: c.tables.Load(),
		Damaged: c.damaged.Load(), Verified: c.verified.Load(), Diverged: c.diverged.Load()}
	if at := c.lastScrub.Load(); at != 0 {
		m.LastScrub = time.Unix(0, at)
	}
	return m
}

// Run scrubs and compares until ctx ends. A node that is often started anew is scrubbed, too: the
// first scrub comes soon.
func (k *Keeper) Run(ctx context.Context) {
	var wg sync.WaitGroup
	wg.Go(func() { every(ctx, k.opts.ScrubEvery/24, k.opts.ScrubEvery, k.scrubAll) })
	wg.Go(func() { every(ctx, k.opts.VerifyEvery, k.opts.VerifyEvery, k.verifyAll) })
	wg.Wait()
}

func every(ctx context.Context, first, then time.Duration, do func(context.Context)) {
	t := time.NewTimer(first)
	defer t.Stop()
	for {
		select {
		case <-ctx.Done():
			return
		case <-t.C:
		}
		do(ctx)
		t.Reset(then)
	}
}

func (k *Keeper) scrubAll(ctx context.Context) {
	open, _ := k.opts.Set.List()
	for _, r := range open {
		if ctx.Err() != nil {
			return
		}
		if err := k.Scrub(ctx, r.Desc().ID); err != nil && ctx.Err() == nil {
			k.opts.Logger.Error("scrub", "shard", r.Desc().ID, "err", err)
		}
	}
}

// Scrub scrubs the replica of a shard, after one that is under way. What it finds condemns it.
func (k *Keeper) Scrub(ctx context.Context, shard uint64) error {
	k.scrubbing.Lock()
	defer k.scrubbing.Unlock()
	r := k.opts.Set.Get(shard)
	if r == nil {
		return noReplica("Scrub", shard)
	}
	began := time.Now()
	done, err := r.State().Scrub(ctx, pacer(k.opts.ScrubRate))
	k.counts.bytes.Add(done.Bytes)
	k.counts.tables.Add(int64(done.Tables))
	if graph.IsKind(err, graph.KindCorrupt) {
		k.counts.damaged.Add(1)
	}
	if err != nil {
		return err
	}
	k.counts.scrubs.Add(1)
	k.counts.lastScrub.Store(time.Now().UnixNano())
	k.opts.Logger.Debug("scrubbed", "shard", shard, "bytes", done.Bytes, "took", time.Since(began))
	return nil
}

func noReplica(op string, shard uint64) error {
	return graph.Errorf("integrity."+op, graph.KindUnavailable,
		"shard %d: no replica is open on this node", shard)
}

// pacer returns a function that waits so that no more than rate bytes a second are read.
func pacer(rate int64) func(context.Context, int) error {
	const ahead = 50 * time.Millisecond // of reading without a wait
	due := time.Now()
	return func(ctx context.Context, bytes int) error {
		now := time.Now()
		if due.Before(now) {
			due = now
		}
		due = due.Add(time.Duration(int64(bytes) * int64(time.Second) / rate))
		wait := due.Sub(now)
		if wait < ahead {
			return ctx.Err()
		}
		return pace.Sleep(ctx, wait)
	}
}
