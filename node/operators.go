package node

import (
	"context"
	"errors"
	"time"

	peerv1 "github.com/codegraphdb/codegraph/api/codegraph/peer/v1"
	"github.com/codegraphdb/codegraph/cluster"
	"github.com/codegraphdb/codegraph/graph"
	"github.com/codegraphdb/codegraph/node/operators"
)

// stepOnce is how long one node may take for a step: one that hangs is not the only one.
const stepOnce = 3 * time.Second

// forOperators is the node as the driver of operators sees it.
type forOperators struct{ *Node }

// Leads implements operators.Cluster.
func (n forOperators) Leads() bool { return n.meta.leading.Term() != 0 }

// Alive implements operators.Cluster.
func (n forOperators) Alive(node string) bool { return n.alive(node) }

// Propose implements operators.Cluster.
func (n forOperators) Propose(ctx context.Context, c cluster.Command) error {
	_, err := n.proposeMeta(ctx, c)
	return err
}

// Carry implements operators.Cluster.
func (n forOperators) Carry(ctx context.Context, o *cluster.Operator, nodes []string) (
	last uint64, err error) {
	req := operators.Caller(o)
	err = n.toLeader(ctx, o.Shard, nodes, func(ctx context.Context, node string) error {
		resp, err := n.carryStepAt(ctx, node, req)
		last = resp.GetLastIndex()
		return err
	})
	return last, err
}

// Applied implements operators.Cluster.
func (n forOperators) Applied(ctx context.Context, o *cluster.Operator) (uint64, error) {
	if o.Shard == cluster.MetaShard {
		st, err := n.metaStatus(ctx, o.Node)
		if err == nil && st.GetIncarnation() == o.New.Incarnation {
			return st.GetAppliedIndex(), nil
		}
		return 0, errors.Join(err, notOpen(o))
	}
	resp, err := (&adminServer{node: n.Node}).askOne(ctx, o.Node, &peerv1.ReplicaStatusRequest{})
	if err != nil {
		return 0, err
	}
	d := n.meta.state.Snapshot().Map().Shard(o.Shard)
	for _, st := range resp.GetReplicas() {
		if d != nil && st.GetShardId() == o.Shard && st.GetEpoch() >= d.Epoch {
			return st.GetAppliedIndex(), nil
		}
	}
	return 0, notOpen(o)
}

func notOpen(o *cluster.Operator) error {
	return graph.Errorf("node.operate", graph.KindUnavailable, "replica %s is not open on its node",
		o.New.ServerID())
}

func (n *Node) carryStepAt(ctx context.Context, node string, req *peerv1.CarryStepRequest) (
	*peerv1.CarryStepResponse, error) {
	if node == n.id() {
		return n.carryStepHere(ctx, req)
	}
	client, err := n.replicaClient(node)
	if err != nil {
		return nil, err
	}
	ctx, cancel := context.WithTimeout(ctx, stepOnce)
	defer cancel()
	resp, err := client.CarryStep(ctx, req)
	return resp, fromPeer(err)
}

// carryStepHere does a step in this node's replica. It asks meta anew: the caller may be a leader
// of old.
func (n *Node) carryStepHere(ctx context.Context, req *peerv1.CarryStepRequest) (
	*peerv1.CarryStepResponse, error) {
	current := func(ctx context.Context) (*cluster.Operator, error) {
		if err := n.waitReadIndex(ctx); err != nil {
			return nil, err
		}
		return operators.Current(n.meta.state.Snapshot(), req)
	}
	if req.GetShardId() == cluster.MetaShard {
		last, err := n.meta.Carry(ctx, current)
		return &peerv1.CarryStepResponse{LastIndex: last}, err
	}
	if req.GetStep() == string(cluster.StepDrain) && !req.GetReshard() { // asked of every node
		o, err := current(ctx)
		if err != nil {
			return nil, err
		}
		return &peerv1.CarryStepResponse{}, n.txns.Drain(ctx, o.Sources())
	}
	if req.GetStep() == string(cluster.StepCheck) && !req.GetReshard() {
		if o, err := current(ctx); err == nil && o.Reshards() { // also asked of every node
			return &peerv1.CarryStepResponse{}, n.groups.Flush(o.Sources())
		}
	}
	r := n.groups.Get(req.GetShardId())
	if r == nil || r.LeaderTerm() == 0 {
		return nil, n.notLeader("node.CarryStep", r)
	}
	if req.GetReshard() {
		cut, frozen, err := r.Reshard(ctx, current)
		return &peerv1.CarryStepResponse{CutSlot: uint32(cut), FrozenIndex: frozen}, err
	}
	last, err := r.Carry(ctx, current)
	return &peerv1.CarryStepResponse{LastIndex: last}, err
}

func (n *Node) replicaClient(node string) (peerv1.ReplicaServiceClient, error) {
	conn, err := n.peers.conn(node)
	if err != nil {
		return nil, err
	}
	return peerv1.NewReplicaServiceClient(conn), nil
}

// metaStatus asks a node about its replica of the meta group.
func (n *Node) metaStatus(ctx context.Context, node string) (*peerv1.MetaStatusResponse, error) {
	if node == n.id() {
		last, applied := n.meta.Indexes()
		return &peerv1.MetaStatusResponse{NodeId: n.id(), Incarnation: n.meta.Self().Incarnation,
			LastIndex: last, AppliedIndex: applied, ProcessId: n.process,
			PeerAddress: n.advertised(n.servers.peerL)}, nil
	}
	client, err := n.replicaClient(node)
	if err != nil {
		return nil, err
	}
	ctx, cancel := context.WithTimeout(ctx, askNode)
	defer cancel()
	resp, err := client.MetaStatus(ctx, &peerv1.MetaStatusRequest{})
	return resp, fromPeer(err)
}

// troubles asks the meta leader why operators do not go on.
func (n *Node) troubles(ctx context.Context) (map[string]string, error) {
	leader := n.meta.leader()
	switch leader {
	case n.id():
		return n.meta.operators.Troubles(), nil
	case "":
		return nil, errors.New("the meta group has no leader")
	}
	client, err := n.replicaClient(leader)
	if err != nil {
		return nil, err
	}
	ctx, cancel := context.WithTimeout(ctx, askNode)
	defer cancel()
	resp, err := client.Troubles(ctx, &peerv1.TroublesRequest{})
	return resp.GetErrors(), fromPeer(err)
}

// corruptReplicas returns the replicas of this node that are to be replaced.
func (n *Node) corruptReplicas() []operators.Corrupt {
	var out []operators.Corrupt
	for _, c := range n.groups.Corrupt() {
		if !c.Diverged() {
			out = append(out, operators.Corrupt{Shard: c.Shard, Replica: c.Replica,
				Reason: c.Err.Error()})
		}
	}
	return out
}

// runReports tells the meta leader of corrupt replicas as long as there are any.
func (n *Node) runReports(ctx context.Context) {
	pulse := time.NewTicker(operators.ReportEvery)
	defer pulse.Stop()
	for {
		if list := n.corruptReplicas(); len(list) > 0 {
			if err := n.reportCorrupt(ctx, list); err != nil {
				n.logger.Warn("reporting corrupt replicas", "replicas", len(list), "err", err)
			}
		}
		select {
		case <-ctx.Done():
			return
		case <-pulse.C:
		}
	}
}

func (n *Node) reportCorrupt(ctx context.Context, list []operators.Corrupt) error {
	leader := n.meta.leader()
	switch leader {
	case n.id():
		n.meta.operators.Report(list)
		return nil
	case "":
		return errors.New("the meta group has no leader")
	}
	client, err := n.replicaClient(leader)
	if err != nil {
		return err
	}
	req := &peerv1.ReportCorruptRequest{NodeId: n.id()}
	for _, c := range list {
		req.Replicas = append(req.Replicas, &peerv1.CorruptReplica{ShardId: c.Shard,
			Incarnation: c.Replica.Incarnation, Reason: c.Reason})
	}
	ctx, cancel := context.WithTimeout(ctx, askNode)
	defer cancel()
	_, err = client.ReportCorrupt(ctx, req)
	return fromPeer(err)
}
