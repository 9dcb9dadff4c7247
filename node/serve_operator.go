package node

import (
	"context"
	"slices"
	"strings"

	adminv1 "github.com/codegraphdb/codegraph/api/codegraph/admin/v1"
	peerv1 "github.com/codegraphdb/codegraph/api/codegraph/peer/v1"
	"github.com/codegraphdb/codegraph/cluster"
	"github.com/codegraphdb/codegraph/graph"
	"github.com/codegraphdb/codegraph/node/operators"
)

// ChangeReplicas implements AdminService.
func (s *adminServer) ChangeReplicas(ctx context.Context, req *adminv1.ChangeReplicasRequest) (
	*adminv1.ChangeReplicasResponse, error) {
	cmd, err := operatorCommand(req)
	if err != nil {
		return nil, err
	}
	data, err := s.node.proposeMeta(ctx, cmd)
	if o := s.node.plannedInstead(ctx, cmd, err); o != nil {
		return &adminv1.ChangeReplicasResponse{Operator: operators.Out(o)}, nil
	}
	if err != nil {
		return nil, err
	}
	res, err := cluster.DecodeResult[cluster.OperatorResult](data)
	return &adminv1.ChangeReplicasResponse{Operator: operators.Out(&res.Operator)}, err
}

func operatorCommand(req *adminv1.ChangeReplicasRequest) (*cluster.StartOperator, error) {
	kind, ok := operators.Changes[req.GetChange()]
	if !ok {
		return nil, graph.Errorf("admin.ChangeReplicas", graph.KindInvalid, "unknown change %v",
			req.GetChange())
	}
	if (req.GetShardId() == cluster.MetaShard) != req.GetMetaGroup() {
		return nil, graph.Errorf("admin.ChangeReplicas", graph.KindInvalid,
			"shard %d, meta group %v: specify exactly one", req.GetShardId(), req.GetMetaGroup())
	}
	return &cluster.StartOperator{ID: req.GetId(), Op: kind, Shard: req.GetShardId(),
		Node: req.GetNodeId(), From: req.GetFromNodeId(), NowMillis: nowMillis()}, nil
}

// plannedInstead returns the planner's operator if a request was refused only because the planner
// had already made the same change. Scripts that replace a wiped node by hand thus keep working.
func (n *Node) plannedInstead(ctx context.Context, c *cluster.StartOperator,
	refusal error) *cluster.Operator {
	kind := graph.KindOf(refusal)
	if kind != graph.KindConflict && kind != graph.KindNotFound || n.waitReadIndex(ctx) != nil {
		return nil
	}
	open, ended := n.meta.state.Snapshot().Operators()
	for _, o := range slices.Backward(slices.Concat(ended, open)) {
		if o.Shard != c.Shard {
			continue
		}
		if strings.HasPrefix(o.ID, operators.PlannedPrefix) && o.Cancelled == "" && o.Node == c.Node &&
			o.From == c.From {
			return o
		}
		break
	}
	return nil
}

// ForgetNode implements AdminService.
func (s *adminServer) ForgetNode(ctx context.Context, req *adminv1.ForgetNodeRequest) (
	*adminv1.ForgetNodeResponse, error) {
	node := req.GetNodeId()
	if s.node.alive(node) || s.answers(ctx, node) {
		return nil, graph.Errorf("admin.ForgetNode", graph.KindConflict, "node %s is alive", node).
			WithRemedy("stop it first; only a dead node can be removed")
	}
	_, err := s.node.proposeMeta(ctx, &cluster.ForgetNode{ID: node})
	if err == nil {
		s.node.logger.Warn("a node was removed for good", "forgotten", node)
	}
	return &adminv1.ForgetNodeResponse{}, err
}

// answers tells whether a node that is registered answers, whatever gossip believes.
func (s *adminServer) answers(ctx context.Context, node string) bool {
	if _, known := s.node.meta.state.Snapshot().Node(node); !known {
		return false
	}
	ctx, cancel := context.WithTimeout(ctx, askNode)
	defer cancel()
	_, err := s.askOne(ctx, node, &peerv1.ReplicaStatusRequest{})
	return err == nil
}
