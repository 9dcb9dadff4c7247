package txns

import (
	"context"
	"slices"

	"github.com/codegraphdb/codegraph/graph"
	"github.com/codegraphdb/codegraph/internal/pace"
	"github.com/codegraphdb/codegraph/txn"
)

// Resharding is what a Cluster whose shards are split and merged has in addition.
type Resharding interface {
	// Held returns nil if a two-phase commit over the shards may begin. Otherwise it returns a
	// channel that is closed when it is worth asking again.
	Held(shards []uint64) <-chan struct{}
}

// moved reports whether a step failed because its shard was replaced by a split or merge.
func moved(err error) bool { return graph.ReasonOf(err) == graph.ReasonShardMoved }

// split divides the transaction by the current map. A two-phase commit waits while one of its
// shards is being split or merged, because a shard is frozen only without prepared transactions.
func (r *run) split(ctx context.Context, part *graph.TxnPart) error {
	gate, _ := r.local.cluster.(Resharding)
	for {
		var err error
		r.parts, err = txn.Split(part, r.local.cluster.Shards())
		if err != nil || len(r.parts) < 2 || gate == nil {
			return err
		}
		shards := make([]uint64, len(r.parts))
		for i := range r.parts {
			shards[i] = r.parts[i].Shard
		}
		r.setShards(shards) // before asking: either Drain sees this run, or the run sees the hold
		again := gate.Held(shards)
		if again == nil {
			return nil
		}
		r.setShards(nil)
		select {
		case <-again:
		case <-ctx.Done():
			return graph.Errorf(opMutate, graph.KindUnavailable,
				"a shard of transaction %s is being split or merged", r.id).WithRemedy("try again")
		}
	}
}

func (r *run) setShards(shards []uint64) {
	r.local.mu.Lock()
	defer r.local.mu.Unlock()
	r.shards = shards
}

// Drain waits until this node coordinates no two-phase commit on some shards that are held.
func (l *Local) Drain(ctx context.Context, shards []uint64) error {
	for l.coordinates(shards) {
		if pace.Sleep(ctx, stepAgain) != nil {
			return graph.Errorf(opStep, graph.KindUnavailable, "transactions are still running")
		}
	}
	return nil
}

func (l *Local) coordinates(shards []uint64) bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	for _, r := range l.running {
		if slices.ContainsFunc(r.shards, func(id uint64) bool { return slices.Contains(shards, id) }) {
			return true
		}
	}
	return false
}

// errResharded aborts a two-phase commit whose parts no longer match the shards.
func (r *run) errResharded() error {
	return graph.Errorf(opMutate, graph.KindConflict,
		"a shard of transaction %s was split or merged while it ran", r.id).
		WithReason(graph.ReasonEnded).WithRemedy("retry with a new id")
}

// samePartition reports whether the primary's record lists this run's parts. An earlier attempt
// may have divided the transaction by another map, and only the recorded parts may commit.
func (r *run) samePartition(rec *graph.TxnRecord) bool {
	return slices.EqualFunc(rec.Participants, r.parts, func(slots graph.SlotRange, p txn.Part) bool {
		return slots == p.Slots
	})
}

// clip restricts a resolution to a shard. A part that a split has cut was resolved before, or
// never prepared.
func clip(t *graph.Resolve, to graph.SlotRange) {
	if to.Has(graph.Anchor(t.Primary, t.Slots)) {
		t.Slots = graph.SlotRange{Lo: max(t.Slots.Lo, to.Lo), Hi: min(t.Slots.Hi, to.Hi)}
	}
}

// preparedTooLate reports whether a part was prepared after its transaction had committed: by a
// retry that met other shards. It has to be dropped.
func preparedTooLate(t *graph.Resolve, rec *graph.TxnRecord) bool {
	return rec != nil && rec.Status == graph.TxnPrepared && !rec.Slots.Has(rec.Primary) &&
		t.Commit != 0 && t.Commit <= rec.Prepare
}
