package retention

import (
	"context"
	"log/slog"
	"slices"
	"time"

	"github.com/codegraphdb/codegraph/cluster"
	"github.com/codegraphdb/codegraph/graph"
	"github.com/codegraphdb/codegraph/shard"
)

// Replica is a replica of a shard on this node.
type Replica interface {
	// LeaderTerm returns the term that it leads, once a barrier of it is applied; else zero.
	LeaderTerm() uint64
	// Propose returns what became of a command.
	Propose(ctx context.Context, encode func(term, epoch uint64) []byte) (shard.Result, error)
	// State returns the state that it has applied.
	State() *shard.Shard
	// Logger returns a logger that names it.
	Logger() *slog.Logger
}

const (
	passRows  = 20_000 // versions that one command looks at
	passPause = 20 * time.Millisecond
)

// collector remembers when it had shards collected. Another leader begins anew.
type collector struct {
	every  time.Duration
	passed map[uint64]time.Time // by shard
}

// collect runs a pass in each shard that this node leads and that has something to collect.
func (c *collector) collect(ctx context.Context, s *cluster.Snapshot, replicas []Replica) {
	safepoint, pins := s.Retained()
	pins = below(pins, safepoint)
	for _, r := range replicas {
		st := r.State().Stats()
		id := st.Descriptor.ID
		if r.LeaderTerm() == 0 || !due(&st, safepoint, pins) || time.Since(c.passed[id]) < c.every {
			continue
		}
		c.passed[id] = time.Now()
		if err := pass(ctx, r, safepoint, pins); err != nil && ctx.Err() == nil {
			r.Logger().Info("collecting versions", "err", err)
			delete(c.passed, id)
		}
	}
}

// due tells whether a pass would find something (G4). The meta state that safepoint and pins are of
// may be older than what the shard has heard of.
func due(st *shard.Stats, safepoint graph.Timestamp, pins []graph.Timestamp) bool {
	if safepoint < st.Safepoint {
		return false
	}
	gone := func(p graph.Timestamp) bool {
		_, kept := slices.BinarySearch(pins, p)
		return !kept
	}
	return st.Due != 0 && st.Due <= safepoint || slices.ContainsFunc(st.Pins, gone)
}

// below returns the pins below the safepoint; both are sorted. The others keep nothing that a read
// at the safepoint does not keep.
func below(pins []graph.Timestamp, safepoint graph.Timestamp) []graph.Timestamp {
	n, _ := slices.BinarySearch(pins, safepoint)
	return pins[:n]
}

// pass has all rows of a shard looked at.
func pass(ctx context.Context, r Replica, safepoint graph.Timestamp, pins []graph.Timestamp) error {
	var cursor []byte
	removed := 0
	for {
		step, cancel := context.WithTimeout(ctx, proposeWithin)
		res, err := r.Propose(step, func(term, epoch uint64) []byte {
			return shard.EncodeGC(term, epoch, shard.GC{Safepoint: safepoint, Pins: pins,
				Cursor: cursor, MaxRows: passRows})
		})
		cancel()
		if err != nil {
			return err
		}
		removed += res.Removed
		if res.Done {
			r.Logger().Info("collected versions", "removed", removed, "safepoint", safepoint,
				"pins", len(pins))
			return nil
		}
		cursor = res.Cursor
		select {
		case <-ctx.Done():
			return ctx.Err()
		case <-time.After(passPause):
		}
	}
}
