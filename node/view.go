package node

import (
	"context"
	"time"

	peerv1 "github.com/codegraphdb/codegraph/api/codegraph/peer/v1"
	queryv1 "github.com/codegraphdb/codegraph/api/codegraph/query/v1"
	"github.com/codegraphdb/codegraph/cluster"
	"github.com/codegraphdb/codegraph/graph"
	"github.com/codegraphdb/codegraph/internal/pace"
	"github.com/codegraphdb/codegraph/node/group"
	"github.com/codegraphdb/codegraph/node/views"
)

// viewFor makes the view that a read asks for.
func (n *Node) viewFor(ctx context.Context, o *queryv1.ReadOptions) (*views.Read, error) {
	if !n.meta.running() {
		return nil, graph.Errorf("node.view", graph.KindUnavailable,
			"this node is not part of a cluster yet")
	}
	view, err := n.viewForCaller(ctx, o)
	if err == nil { // making the view may have brought news of a restore
		err = n.meta.state.Snapshot().Restoring()
	}
	return view, err
}

// confirmWithin is how long a leader of the meta group may take to confirm that it leads. One that
// was deposed while it waits is never confirmed.
const confirmWithin = time.Second

// leaderWithin is how long a strong read waits for a leader of the meta group: several elections.
const leaderWithin = 10 * time.Second

// readIndex asks the leader of the meta group for the index that covers all that was acknowledged
// before the call, and for the timestamp above which nothing was granted.
func (n *Node) readIndex(ctx context.Context) (index uint64, granted graph.Timestamp, err error) {
	err = n.askMeta(ctx, "node.readIndex", func(ctx context.Context, node string) error {
		resp, err := n.readIndexAt(ctx, node)
		index, granted = resp.GetIndex(), graph.Timestamp(resp.GetGranted())
		return err
	})
	return index, granted, err
}

// waitReadIndex waits until this node has applied everything that was acknowledged before the call.
func (n *Node) waitReadIndex(ctx context.Context) error {
	index, _, err := n.readIndex(ctx)
	if err != nil {
		return err
	}
	_, err = n.meta.state.Wait(ctx, func(s *cluster.Snapshot) bool {
		return s.AppliedIndex() >= index
	})
	return err
}

// refreshMeta is waitReadIndex for administrative calls, which must also work on a damaged cluster:
// if there is no meta leader, or this node cannot catch up in time, they use the local state.
func (n *Node) refreshMeta(ctx context.Context) {
	limit := leaderWithin
	if deadline, ok := ctx.Deadline(); ok {
		limit = min(limit, time.Until(deadline)/2)
	}
	ctx, cancel := context.WithTimeout(ctx, limit)
	defer cancel()
	for n.current.Load() { // a meta replica that is being replaced knows no members for a moment
		if voters, _ := n.meta.members(); len(voters) > 0 || pace.Sleep(ctx, retryPause) != nil {
			break
		}
	}
	soon, cancelSoon := context.WithTimeout(ctx, confirmWithin)
	defer cancelSoon()
	index, _, err := n.readIndex(soon)
	if err == nil {
		_, err = n.meta.state.Wait(ctx, func(s *cluster.Snapshot) bool {
			return s.AppliedIndex() >= index
		})
	}
	if err != nil {
		n.logger.Debug("answering from this node's copy of the cluster state", "err", err)
	}
}

// askMeta asks the leader of the meta group, which has to confirm that it leads.
func (n *Node) askMeta(ctx context.Context, op string,
	ask func(ctx context.Context, node string) error) error {
	members, _ := n.meta.members()
	elected, cancel := context.WithTimeout(ctx, leaderWithin)
	defer cancel()
	return n.toLeader(elected, metaGroup, members, func(ctx context.Context, node string) error {
		soon, cancel := context.WithTimeout(ctx, confirmWithin)
		defer cancel()
		err := ask(soon, node)
		if cutShort(err, soon, ctx) { // it may lead no more: ask again
			err = graph.Errorf(op, graph.KindUnavailable,
				"node %s does not confirm that it leads: %w", node, err)
		}
		return err
	})
}

// notCurrent says why a node that has just started takes no request.
const notCurrent = "has not caught up with the cluster yet"

// catchUp lets requests in once this node knows what the cluster had committed when it started.
// Before that its replica of the meta group is empty, or as old as its last snapshot: it would
// deny shards and repositories that are there.
func (n *Node) catchUp(ctx context.Context) {
	for ctx.Err() == nil {
		soon, cancel := context.WithTimeout(ctx, 2*time.Second)
		err := n.waitReadIndex(soon)
		cancel()
		if err == nil && len(n.meta.state.Snapshot().Map().Shards) > 0 {
			n.current.Store(true)
			return
		}
		select {
		case <-ctx.Done():
		case <-time.After(retryPause):
		}
	}
}

func (n *Node) readIndexAt(ctx context.Context, node string) (*peerv1.ReadIndexResponse, error) {
	if node == n.id() {
		index, err := n.readIndexHere(ctx)
		return &peerv1.ReadIndexResponse{Index: index, Granted: uint64(n.meta.oracle.Last())}, err
	}
	client, err := n.peers.client(node)
	if err != nil {
		return nil, err
	}
	resp, err := client.ReadIndex(ctx, &peerv1.ReadIndexRequest{})
	if err != nil {
		return nil, fromPeer(err)
	}
	return resp, nil
}

// readIndexHere returns the index of the last command that a confirmed leader has applied, which
// covers everything acknowledged before the call: this leader acknowledges what it has applied, and
// the barrier of its term came after what leaders before it acknowledged. Raft's own applied index
// would not do: it counts entries that are still on their way to the state.
func (n *Node) readIndexHere(ctx context.Context) (uint64, error) {
	if !n.meta.running() {
		return 0, group.NotLeader("node.readIndex", "", "this node is not part of a cluster yet")
	}
	err := n.meta.Confirm(ctx)
	if graph.IsKind(err, graph.KindNotLeader) {
		return 0, group.NotLeader("node.readIndex", n.meta.leader(),
			"this node does not lead the meta group")
	}
	return n.meta.state.Snapshot().AppliedIndex(), err
}
