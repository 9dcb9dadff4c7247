package node

import (
	"context"

	"golang.org/x/sync/errgroup"

	adminv1 "github.com/codegraphdb/codegraph/api/codegraph/admin/v1"
	peerv1 "github.com/codegraphdb/codegraph/api/codegraph/peer/v1"
	"github.com/codegraphdb/codegraph/cluster"
	"github.com/codegraphdb/codegraph/graph"
)

// verifyAtOnce is how many shards are compared at a time.
const verifyAtOnce = 4

// VerifyShards implements AdminService.
func (s *adminServer) VerifyShards(ctx context.Context, req *adminv1.VerifyShardsRequest) (
	*adminv1.VerifyShardsResponse, error) {
	s.node.refreshMeta(ctx)
	table := s.node.meta.state.Snapshot().Map()
	ids := req.GetShardIds()
	if req.GetAllShards() {
		ids = nil
		for _, d := range table.Shards {
			ids = append(ids, d.ID)
		}
	}
	resp := &adminv1.VerifyShardsResponse{Shards: make([]*adminv1.VerifiedShard, len(ids))}
	var all errgroup.Group
	all.SetLimit(verifyAtOnce)
	for i, id := range ids {
		desc := table.Shard(id)
		if desc == nil {
			return nil, graph.Errorf("admin.VerifyShards", graph.KindNotFound, "there is no shard %d", id)
		}
		all.Go(func() error {
			resp.Shards[i] = s.node.verifyShard(ctx, desc)
			return nil
		})
	}
	return resp, all.Wait()
}

// verifyShard has the leader of a shard compare its replicas.
func (n *Node) verifyShard(ctx context.Context, d *cluster.Descriptor) *adminv1.VerifiedShard {
	out := &adminv1.VerifiedShard{ShardId: d.ID}
	var members []string
	for _, r := range d.Replicas {
		members = append(members, r.Node)
	}
	var found *peerv1.VerifyResponse
	err := n.toLeader(ctx, d.ID, members, func(ctx context.Context, at string) (err error) {
		found, err = n.verifyAt(ctx, at, &peerv1.VerifyRequest{ShardId: d.ID})
		return err
	})
	if err != nil {
		out.Error = err.Error()
		return out
	}
	out.Index = found.GetIndex()
	for _, r := range found.GetReplicas() {
		rep, _ := cluster.ParseServerID(r.GetReplica())
		out.Replicas = append(out.Replicas, &adminv1.VerifiedReplica{NodeId: rep.Node,
			Digest: r.GetDigest(), Rows: r.GetRows(), Diverged: r.GetDiverged(), Error: r.GetError()})
	}
	return out
}

func (n *Node) verifyAt(ctx context.Context, at string, req *peerv1.VerifyRequest) (
	*peerv1.VerifyResponse, error) {
	if at == n.id() {
		return n.integrity.Verify(ctx, req)
	}
	conn, err := n.peers.conn(at)
	if err != nil {
		return nil, err
	}
	resp, err := peerv1.NewIntegrityServiceClient(conn).Verify(ctx, req)
	return resp, fromPeer(err)
}
