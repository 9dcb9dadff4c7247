package operators

import (
	"context"
	"fmt"
	"slices"
	"time"

	"golang.org/x/sync/errgroup"

	peerv1 "github.com/codegraphdb/codegraph/api/codegraph/peer/v1"
	"github.com/codegraphdb/codegraph/cluster"
	"github.com/codegraphdb/codegraph/graph"
)

const (
	// holdWithin is how long a split or merge may hold writes in one step before it is cancelled. It
	// outlasts the locks of a dead coordinator.
	holdWithin = 30 * time.Second

	freezePause = 10 * time.Millisecond
)

// reshard takes a split or merge as far as it can go now. The steps follow each other without a
// pause, because writes are waiting.
func (d *Driver) reshard(ctx context.Context, id string) error {
	for {
		state := d.state.Snapshot()
		o, ok := state.Operator(id)
		if !ok || o.Step == cluster.StepDone {
			return nil
		}
		now := time.Now().UnixMilli()
		advance := &cluster.AdvanceOperator{ID: id, Step: o.Step, NowMillis: now}
		err := d.reshardStep(ctx, state, o, &advance.ReshardResult)
		if err == nil {
			err = d.node.Propose(ctx, advance)
		}
		if err != nil {
			return err
		}
	}
}

// cancelOverdue gives up a split or merge that has held writes for too long.
func (d *Driver) cancelOverdue(ctx context.Context, id string, why error) {
	state := d.state.Snapshot()
	o, ok := state.Operator(id)
	if !ok || d.heldFor(state, o) < holdWithin {
		return
	}
	d.propose(ctx, &cluster.CancelOperator{ID: id, NowMillis: time.Now().UnixMilli(),
		Reason: shorten(fmt.Sprintf("step %s took more than %s: %v", o.Step, holdWithin, why))})
}

// heldFor returns how long writes or new imports have waited for the operator's current step.
func (d *Driver) heldFor(state *cluster.Snapshot, o *cluster.Operator) time.Duration {
	if o.HoldsWrites() {
		return time.Since(time.UnixMilli(o.ChangedMillis))
	}
	d.mu.Lock()
	defer d.mu.Unlock()
	if !state.HoldsImports(o) {
		delete(d.holding, o.ID)
		return 0
	}
	if _, ok := d.holding[o.ID]; !ok {
		d.holding[o.ID] = time.Now()
	}
	return time.Since(d.holding[o.ID])
}

// dropRetired gives up the replaced shards that nothing needs any more.
func (d *Driver) dropRetired(ctx context.Context) {
	if until := d.state.Snapshot().Droppable(time.Now().Add(-d.RetiredFor).UnixMilli()); until != 0 {
		d.propose(ctx, &cluster.DropRetired{Until: until})
	}
}

// propose is for commands that are proposed again later if they fail.
func (d *Driver) propose(ctx context.Context, c cluster.Command) {
	ctx, cancel := context.WithTimeout(ctx, stepWithin)
	defer cancel()
	if err := d.node.Propose(ctx, c); err != nil {
		d.logger.Info("proposal failed", "command", c.Kind(), "err", err)
	}
}

func (d *Driver) reshardStep(ctx context.Context, state *cluster.Snapshot, o *cluster.Operator,
	result *cluster.ReshardResult) error {
	shards := o.Sources()
	switch o.Step {
	case cluster.StepCheck:
		if move := colocate(state, o, d.node.Alive); move != nil {
			d.propose(ctx, move)
		}
		if err := state.ReshardDelay(o); err != nil {
			return err
		}
		if state.Version() >= cluster.VersionEarlyFlush {
			d.node.Drain(ctx, o)
		}
	case cluster.StepDrain:
		d.node.Drain(ctx, o)
	case cluster.StepBuild:
		shards = o.Into
	}
	replies := make([]*peerv1.CarryStepResponse, len(shards))
	var g errgroup.Group
	for i, id := range shards {
		g.Go(func() (err error) {
			replies[i], err = d.carryUnlocked(ctx, o, id)
			return err
		})
	}
	if err := g.Wait(); err != nil {
		return err
	}
	for i, id := range shards {
		if index := replies[i].GetFrozenIndex(); index != 0 {
			result.Frozen = append(result.Frozen, cluster.ShardIndex{Shard: id, Index: index})
		}
	}
	result.Cut = graph.Slot(replies[0].GetCutSlot())
	return nil
}

// carryUnlocked repeats a step while prepared transactions are in its way.
func (d *Driver) carryUnlocked(ctx context.Context, o *cluster.Operator, shard uint64) (
	*peerv1.CarryStepResponse, error) {
	for pause := freezePause; ; pause = min(2*pause, tick) {
		reply, err := d.node.CarryIn(ctx, o, shard)
		if graph.ReasonOf(err) != graph.ReasonLocked {
			return reply, err
		}
		select {
		case <-ctx.Done():
			return nil, err
		case <-time.After(pause):
		}
	}
}

// colocate returns the next move that brings the second shard of a merge to the nodes of the
// first; nil if there is none to start now. It waits for the first shard to be repaired.
func colocate(state *cluster.Snapshot, merge *cluster.Operator,
	alive func(node string) bool) *cluster.StartOperator {
	open, _ := state.Operators()
	moving := func(o *cluster.Operator) bool {
		return slices.ContainsFunc(merge.Sources(), o.Occupies)
	}
	if merge.Kind != cluster.MergeShards || slices.ContainsFunc(open, moving) {
		return nil
	}
	want, have := state.Map().Shard(merge.Shard).Nodes(), state.Map().Shard(merge.Other).Nodes()
	unfit := func(node string) bool {
		return !alive(node) || state.Policy().Role(node) != cluster.RoleActive
	}
	if slices.ContainsFunc(want, unfit) || len(want) < min(len(have), state.ReplicationFactor()) {
		return nil
	}
	firstOnlyIn := func(a, b []string) string {
		for _, node := range a {
			if !slices.Contains(b, node) {
				return node
			}
		}
		return ""
	}
	now := time.Now().UnixMilli()
	move := &cluster.StartOperator{Op: cluster.ReplaceReplica, Shard: merge.Other, NowMillis: now,
		ID:   fmt.Sprintf("%s%d-%d", PlannedPrefix, merge.Other, now),
		Node: firstOnlyIn(want, have), From: firstOnlyIn(have, want),
		Reason: fmt.Sprintf("merge with shard %d", merge.Shard)}
	switch {
	case move.Node == "" && move.From == "":
		return nil
	case move.From == "":
		move.Op = cluster.AddReplica
	case move.Node == "":
		move.Op = cluster.RemoveReplica
	}
	return move
}
