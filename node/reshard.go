package node

import (
	"context"
	"slices"
	"sync"
	"time"

	peerv1 "github.com/codegraphdb/codegraph/api/codegraph/peer/v1"
	"github.com/codegraphdb/codegraph/cluster"
	"github.com/codegraphdb/codegraph/graph"
	"github.com/codegraphdb/codegraph/node/operators"
)

// drainWithin is how long a split or merge waits for a node to finish its transactions. One that
// takes longer is aborted, or delays the freeze.
const drainWithin = 2 * time.Second

// CarryIn implements operators.Cluster.
func (n forOperators) CarryIn(ctx context.Context, o *cluster.Operator, shard uint64) (
	resp *peerv1.CarryStepResponse, err error) {
	req := operators.Caller(o)
	req.ShardId = shard
	err = n.toLeaderOf(ctx, shard, func(ctx context.Context, node string) (err error) {
		resp, err = n.carryStepAt(ctx, node, req)
		return err
	})
	return resp, err
}

// Drain implements operators.Cluster.
func (n forOperators) Drain(ctx context.Context, o *cluster.Operator) {
	ctx, cancel := context.WithTimeout(ctx, drainWithin)
	defer cancel()
	req := operators.Caller(o)
	req.Reshard = false
	var wg sync.WaitGroup
	for _, node := range n.meta.state.Snapshot().Nodes() {
		if !n.alive(node.ID) {
			continue
		}
		wg.Go(func() {
			if _, err := n.carryStepAt(ctx, node.ID, req); err != nil {
				n.logger.Info("a node did not drain its transactions", "peer", node.ID, "err", err)
			}
		})
	}
	wg.Wait()
}

// Held implements txns.Resharding.
func (f forTxns) Held(shards []uint64) <-chan struct{} {
	state := f.node.meta.state.Snapshot()
	if slices.ContainsFunc(shards, state.Map().Replaced) {
		now := make(chan struct{})
		close(now)
		return now
	}
	return cutover(state, shards...)
}

// cutover returns nil unless a split or merge holds the writes of one of the shards. Then the
// channel is closed when that may have ended.
func cutover(state *cluster.Snapshot, shards ...uint64) <-chan struct{} {
	open, _ := state.Operators()
	for _, o := range open {
		if o.HoldsWrites() && slices.ContainsFunc(shards, o.Occupies) {
			return state.Changed()
		}
	}
	return nil
}

// findShard returns a shard that has replicas. The caller may have seen a newer map than this node.
func (n *Node) findShard(ctx context.Context, id uint64) (*cluster.Descriptor, error) {
	for caughtUp := false; ; caughtUp = true {
		m := n.meta.state.Snapshot().Map()
		switch d := m.Find(id); {
		case d != nil:
			return d, nil
		case m.Replaced(id):
			return nil, cluster.ErrMoved(id)
		case caughtUp:
			return nil, graph.Errorf("node.route", graph.KindNotFound, "there is no shard %d", id)
		}
		if err := n.waitReadIndex(ctx); err != nil {
			return nil, err
		}
	}
}
