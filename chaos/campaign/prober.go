//go:build linux

package campaign

import (
	"context"
	"fmt"
	"slices"
	"sync"
	"time"

	"github.com/codegraphdb/codegraph"
	adminv1 "github.com/codegraphdb/codegraph/api/codegraph/admin/v1"
	writev1 "github.com/codegraphdb/codegraph/api/codegraph/write/v1"
	"github.com/codegraphdb/codegraph/chaos/rig"
	"github.com/codegraphdb/codegraph/chaos/workload"
	"github.com/codegraphdb/codegraph/graph"
	"github.com/codegraphdb/codegraph/internal/pace"
)

const (
	probeEvery  = 50 * time.Millisecond // of each shard
	probeWithin = time.Second
	// perShard is how many vertices probes of one shard write in turn: one is written again only
	// when the probe before is over (CP3).
	perShard = int(probeWithin/probeEvery) + 2
	property = "probe"
)

// prober writes to every shard by a fixed schedule (CP1).
type prober struct {
	client   *codegraph.Client
	shards   []uint64
	vertices map[uint64][]string

	mu      sync.Mutex
	acked   map[uint64][]acked // of the round
	sent    int
	failed  int
	changed chan struct{} // closed and made anew with each success
}

// acked is a write that was acknowledged.
type acked struct{ sent, done time.Time }

// shardOf says which shard holds a slot.
func shardOf(shards []*adminv1.ShardInfo) func(graph.Slot) uint64 {
	return func(s graph.Slot) uint64 {
		for _, i := range shards {
			if uint32(s) >= i.GetSlotLo() && uint32(s) <= i.GetSlotHi() {
				return i.GetId()
			}
		}
		return 0
	}
}

// newProber makes the vertices. Close it.
func newProber(ctx context.Context, r *rig.Rig) (*prober, error) {
	infos, err := r.Shards(ctx, false)
	if err != nil {
		return nil, err
	}
	p := &prober{vertices: map[uint64][]string{}, acked: map[uint64][]acked{},
		changed: make(chan struct{})}
	for _, s := range infos {
		p.shards = append(p.shards, s.GetId())
	}
	keys, err := workload.Spread(ctx, r.Client(), perShard*len(p.shards), p.shards, shardOf(infos))
	if err != nil {
		return nil, err
	}
	for i, key := range keys {
		shard := p.shards[i%len(p.shards)]
		p.vertices[shard] = append(p.vertices[shard], key)
	}
	p.client, err = r.Dial(codegraph.Options{RetryFor: probeWithin, ConnectFor: probeWithin})
	return p, err
}

func (p *prober) close() { _ = p.client.Close() } // there is nothing left to lose

// run sends probes until ctx ends, and waits for the last.
func (p *prober) run(ctx context.Context) {
	var under sync.WaitGroup
	defer under.Wait()
	start := time.Now()
	for n := 0; ; n++ {
		if pace.Sleep(ctx, time.Until(start.Add(time.Duration(n)*probeEvery))) != nil {
			return
		}
		for _, shard := range p.shards {
			under.Go(func() { p.probe(context.WithoutCancel(ctx), shard, n) })
		}
	}
}

func (p *prober) probe(ctx context.Context, shard uint64, n int) {
	ctx, cancel := context.WithTimeout(ctx, probeWithin)
	defer cancel()
	began := time.Now()
	_, err := p.client.Mutate(ctx, &writev1.MutateRequest{Operations: []*writev1.Operation{
		workload.SetNumber(p.vertices[shard][n%perShard], property, int64(n))}})
	p.mu.Lock()
	defer p.mu.Unlock()
	p.sent++
	if err != nil {
		p.failed++
		return
	}
	p.acked[shard] = append(p.acked[shard], acked{began, time.Now()})
	close(p.changed)
	p.changed = make(chan struct{})
}

// forget begins a round.
func (p *prober) forget() {
	p.mu.Lock()
	defer p.mu.Unlock()
	clear(p.acked)
}

// after waits for the first write to a shard that was sent after a moment and acknowledged, and
// returns how long after it that was.
func (p *prober) after(ctx context.Context, shard uint64, t time.Time) (time.Duration, error) {
	for {
		p.mu.Lock()
		first := time.Duration(-1)
		for _, a := range p.acked[shard] {
			if took := a.done.Sub(t); a.sent.After(t) && (first < 0 || took < first) {
				first = took
			}
		}
		changed := p.changed
		p.mu.Unlock()
		if first >= 0 {
			return first, nil
		}
		select {
		case <-ctx.Done():
			return 0, fmt.Errorf("shard %d acknowledged no write: %w", shard, context.Cause(ctx))
		case <-changed:
		}
	}
}

// warm waits until every shard acknowledges writes.
func (p *prober) warm(ctx context.Context) error {
	now := time.Now()
	for _, shard := range p.shards {
		if _, err := p.after(ctx, shard, now); err != nil {
			return err
		}
	}
	return nil
}

// ledBy lists the shards that a node leads.
func ledBy(leaders map[uint64]int, node int) (out []uint64) {
	for shard, leader := range leaders {
		if leader == node {
			out = append(out, shard)
		}
	}
	slices.Sort(out)
	return out
}
