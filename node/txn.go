package node

import (
	"context"

	peerv1 "github.com/codegraphdb/codegraph/api/codegraph/peer/v1"
	"github.com/codegraphdb/codegraph/cluster"
	"github.com/codegraphdb/codegraph/graph"
	"github.com/codegraphdb/codegraph/node/txns"
)

// forTxns is the node as its transactions see it.
type forTxns struct{ node *Node }

// Draw implements txns.Cluster.
func (f forTxns) Draw(ctx context.Context) (graph.Timestamp, error) {
	g, err := f.node.meta.grants.Draw(ctx)
	return g.At, err
}

// DrawMany implements txns.Bulk.
func (f forTxns) DrawMany(ctx context.Context, n int) (graph.Timestamp, error) {
	g, err := f.node.meta.grants.DrawMany(ctx, n)
	return g.At, err
}

// Claim implements txns.Claimer.
func (f forTxns) Claim(ctx context.Context, at graph.Timestamp, part *graph.TxnPart) (
	graph.Timestamp, error) {
	return f.node.queries.Claim(ctx, at, part)
}

// Room implements txns.Bulk.
func (f forTxns) Room() error { return f.node.disk.Check() }

// Shards implements txns.Cluster.
func (f forTxns) Shards() []graph.ShardRange {
	m := f.node.meta.state.Snapshot().Map()
	out := make([]graph.ShardRange, len(m.Shards))
	for i, d := range m.Shards {
		out[i] = graph.ShardRange{ID: d.ID, Slots: d.Slots()}
	}
	return out
}

// Replica implements txns.Cluster.
func (f forTxns) Replica(shard uint64) txns.Replica {
	if r := f.node.groups.Get(shard); r != nil {
		return r
	}
	return nil
}

// Enable implements txns.Cluster.
func (f forTxns) Enable(ctx context.Context) error {
	if f.node.meta.state.Snapshot().Transactions() {
		return nil
	}
	_, err := f.node.proposeMeta(ctx, &cluster.EnableTransactions{})
	return err
}

// Transact implements txns.Cluster.
func (f forTxns) Transact(ctx context.Context, req *peerv1.TransactRequest) (
	*peerv1.TransactResponse, error) {
	var resp *peerv1.TransactResponse
	err := f.node.toLeaderOf(ctx, req.GetShardId(), func(ctx context.Context, node string) error {
		var err error
		resp, err = f.node.transactAt(ctx, node, req)
		return err
	})
	return resp, err
}

// toLeaderOf is toLeader for the group of a shard.
func (n *Node) toLeaderOf(ctx context.Context, shard uint64,
	try func(ctx context.Context, node string) error) error {
	d, err := n.findShard(ctx, shard)
	if err != nil {
		return err
	}
	return n.toLeader(ctx, d.ID, d.Nodes(), try)
}

func (n *Node) transactAt(ctx context.Context, node string, req *peerv1.TransactRequest) (
	*peerv1.TransactResponse, error) {
	if node == n.id() {
		return n.transactHere(ctx, req)
	}
	client, err := n.peers.client(node)
	if err != nil {
		return nil, err
	}
	resp, err := client.Transact(ctx, req)
	if err != nil {
		return nil, fromPeer(err)
	}
	return resp, nil
}

// transactHere takes a step as the leader of a shard. A full disk refuses what makes it fuller.
func (n *Node) transactHere(ctx context.Context, req *peerv1.TransactRequest) (
	*peerv1.TransactResponse, error) {
	if err := n.space.CheckStep(req); err != nil {
		return nil, err
	}
	return n.txns.Step(ctx, req)
}
