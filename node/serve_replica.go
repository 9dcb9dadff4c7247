package node

import (
	"cmp"
	"context"

	peerv1 "github.com/codegraphdb/codegraph/api/codegraph/peer/v1"
	"github.com/codegraphdb/codegraph/cluster"
	"github.com/codegraphdb/codegraph/graph"
	"github.com/codegraphdb/codegraph/node/group"
	"github.com/codegraphdb/codegraph/node/operators"
)

// replicaServer changes the replicas of shards and of the meta group.
type replicaServer struct {
	peerv1.UnimplementedReplicaServiceServer
	node *Node
}

// CarryStep implements ReplicaService.
func (s *replicaServer) CarryStep(ctx context.Context, req *peerv1.CarryStepRequest) (
	*peerv1.CarryStepResponse, error) {
	return s.node.carryStepHere(ctx, req)
}

// Troubles implements ReplicaService.
func (s *replicaServer) Troubles(context.Context, *peerv1.TroublesRequest) (
	*peerv1.TroublesResponse, error) {
	return &peerv1.TroublesResponse{Errors: s.node.meta.operators.Troubles()}, nil
}

// Enrol implements ReplicaService.
func (s *replicaServer) Enrol(ctx context.Context, req *peerv1.EnrolRequest) (
	*peerv1.EnrolResponse, error) {
	if err := s.node.admitVersion(req.GetNodeId(), req.GetMaxClusterVersion()); err != nil {
		return nil, err
	}
	inc, err := s.node.enrolHere(ctx, req.GetNodeId(), req.GetLost())
	return &peerv1.EnrolResponse{Incarnation: inc}, err
}

// MetaStatus implements ReplicaService.
func (s *replicaServer) MetaStatus(ctx context.Context, req *peerv1.MetaStatusRequest) (
	*peerv1.MetaStatusResponse, error) {
	return s.node.metaStatus(ctx, cmp.Or(req.GetRelayTo(), s.node.id()))
}

// ReportCorrupt implements ReplicaService.
func (s *replicaServer) ReportCorrupt(_ context.Context, req *peerv1.ReportCorruptRequest) (
	*peerv1.ReportCorruptResponse, error) {
	var list []operators.Corrupt
	for _, c := range req.GetReplicas() {
		list = append(list, operators.Corrupt{Shard: c.GetShardId(), Reason: c.GetReason(),
			Replica: cluster.Replica{Node: req.GetNodeId(), Incarnation: c.GetIncarnation()}})
	}
	s.node.meta.operators.Report(list)
	return &peerv1.ReportCorruptResponse{}, nil
}

// enrolHere tells a node which replica of the meta group it is, if this node leads that group.
func (n *Node) enrolHere(ctx context.Context, node string, lost uint64) (uint64, error) {
	if n.meta.leading.Term() == 0 {
		return 0, group.NotLeader("node.Enrol", n.meta.leader(),
			"this node does not lead the meta group")
	}
	if _, err := n.readIndexHere(ctx); err != nil {
		return 0, err
	}
	snap := n.meta.state.Snapshot()
	if snap.Forgotten(node) {
		return 0, cluster.ForgottenError(node)
	}
	if r, ok := snap.Meta().Placed(node); ok && r.Incarnation > lost {
		return r.Incarnation, nil
	}
	if r, votes := snap.Meta().Replica(node); votes { // it has to leave before a new one comes
		n.meta.operators.Report([]operators.Corrupt{{Shard: cluster.MetaShard, Replica: r,
			Reason: "its node says that its log is lost"}})
	}
	data, err := n.proposeMeta(ctx, &cluster.EnrolMeta{Node: node, Lost: lost})
	if err != nil {
		return 0, err
	}
	res, err := cluster.DecodeResult[cluster.EnrolResult](data)
	return res.Replica.Incarnation, err
}

// enrol asks the leader of the meta group, wherever it is, which replica of it this node is to be.
// Any member may know the leader.
func (n *Node) enrol(ctx context.Context, lost uint64) (uint64, error) {
	var err error = graph.Errorf("node.enrol", graph.KindUnavailable,
		"no node of cluster %s is known", n.clusterID())
	for _, m := range n.gossip.Members() {
		if m.ID == n.id() || !m.Alive() || m.Meta.ClusterID != n.clusterID() {
			continue
		}
		var inc uint64
		if inc, err = n.enrolAt(ctx, m.ID, lost); err == nil || graph.IsKind(err, graph.KindForbidden) {
			return inc, err
		}
	}
	return 0, err
}

func (n *Node) enrolAt(ctx context.Context, node string, lost uint64) (uint64, error) {
	client, err := n.replicaClient(node)
	if err != nil {
		return 0, err
	}
	ctx, cancel := context.WithTimeout(ctx, askNode)
	defer cancel()
	resp, err := client.Enrol(ctx, &peerv1.EnrolRequest{NodeId: n.id(), Lost: lost,
		MaxClusterVersion: uint32(n.supportedVersion())})
	return resp.GetIncarnation(), fromPeer(err)
}
