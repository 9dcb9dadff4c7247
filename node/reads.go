package node

import (
	"context"

	peerv1 "github.com/codegraphdb/codegraph/api/codegraph/peer/v1"
	"github.com/codegraphdb/codegraph/cluster"
	"github.com/codegraphdb/codegraph/graph"
	"github.com/codegraphdb/codegraph/node/reads"
)

// forReads implements reads.Cluster.
type forReads struct{ node *Node }

// Map implements reads.Cluster.
func (f forReads) Map() cluster.Map { return f.node.meta.state.Snapshot().Map() }

// Replica implements reads.Replicas.
func (f forReads) Replica(shard uint64) reads.Replica {
	if r := f.node.ownReplica(shard); r != nil {
		return r
	}
	return nil
}

// Strong implements reads.Replicas.
func (f forReads) Strong(ctx context.Context, shard uint64, view graph.View) (reads.Reader, error) {
	return f.node.txns.Strong(ctx, shard, view, 0)
}

// ClosedIndex implements reads.Replicas.
func (f forReads) ClosedIndex(shard uint64, at graph.Timestamp) (uint64, bool) {
	return f.node.views.Closed.Needs(shard, at)
}

// Peer implements reads.Peers.
func (f forReads) Peer(node string) (peerv1.PeerServiceClient, error) {
	return f.node.peers.client(node)
}

// PeerError implements reads.Peers.
func (f forReads) PeerError(err error) error { return fromReplica(err) }

// Alive implements reads.Peers.
func (f forReads) Alive(node string) bool { return f.node.alive(node) }

// Leader implements reads.Peers.
func (f forReads) Leader(shard uint64) string { return f.node.leaderGuess(shard) }

// AskLeader implements reads.Peers. Each node gets confirmWithin to confirm that it leads.
func (f forReads) AskLeader(ctx context.Context, shard uint64,
	ask func(ctx context.Context, node string) error) error {
	return f.node.toLeaderOf(ctx, shard, func(ctx context.Context, node string) error {
		soon, cancel := context.WithTimeout(ctx, confirmWithin)
		defer cancel()
		err := ask(soon, node)
		if cutShort(err, soon, ctx) { // it may have lost the leadership, so try again
			err = graph.Errorf("node.read", graph.KindUnavailable,
				"shard %d: node %s does not confirm that it leads: %w", shard, node, err)
		}
		return err
	})
}
