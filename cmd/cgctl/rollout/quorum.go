package rollout

import (
	"context"
	"errors"
	"fmt"
	"slices"

	adminv1 "github.com/codegraphdb/codegraph/api/codegraph/admin/v1"
)

// marks has, for each shard, the highest applied index when the shard was first seen. A replica
// that has reached it counts as caught up; under load it never equals its leader.
type marks map[uint64]uint64

func (m marks) caughtUp(s *adminv1.ShardInfo, r *adminv1.Replica) bool {
	if _, ok := m[s.GetId()]; !ok {
		for _, other := range s.GetReplicas() {
			m[s.GetId()] = max(m[s.GetId()], other.GetAppliedIndex())
		}
	}
	return r.GetError() == "" && r.GetAppliedIndex() >= m[s.GetId()]
}

// spare fails if a group would lose its quorum without a node (RO1).
func (m marks) spare(id string, nodes []*adminv1.Node, shards []*adminv1.ShardInfo) error {
	var meta tally
	for _, n := range nodes {
		if n.GetMetaVoter() {
			meta.add(n.GetId() == id, n.GetAlive())
		}
	}
	if meta.voters == 0 {
		return errors.New("the voters of the meta group are unknown")
	}
	if err := meta.check("the meta group"); err != nil {
		return err
	}
	for _, s := range shards {
		var t tally
		for _, r := range s.GetReplicas() {
			if !r.GetLearner() {
				t.add(r.GetNodeId() == id, m.caughtUp(s, r))
			}
		}
		if err := t.check(fmt.Sprint("shard ", s.GetId())); err != nil {
			return err
		}
	}
	return nil
}

// tally counts the voters of a group that would remain without one node.
type tally struct {
	voters, remaining int
	member            bool
}

func (t *tally) add(leaving, healthy bool) {
	t.voters++
	if leaving {
		t.member = true
	} else if healthy {
		t.remaining++
	}
}

func (t *tally) check(group string) error {
	if t.member && 2*t.remaining <= t.voters {
		return fmt.Errorf("%s would be left with %d of %d voters", group, t.remaining, t.voters)
	}
	return nil
}

// settled fails while a node other than the given one is down, or a replica is being moved.
func settled(id string, nodes []*adminv1.Node, shards []*adminv1.ShardInfo) error {
	for _, n := range nodes {
		if !n.GetAlive() && n.GetId() != id {
			return fmt.Errorf("node %s at %s does not respond", n.GetId(), n.GetClientAddress())
		}
	}
	for _, s := range shards {
		if slices.ContainsFunc(s.GetReplicas(), (*adminv1.Replica).GetLearner) {
			return fmt.Errorf("a replica of shard %d is being moved", s.GetId())
		}
	}
	return nil
}

func (r *Rollout) shards(ctx context.Context) ([]*adminv1.ShardInfo, error) {
	resp, err := call(ctx, func(ctx context.Context) (*adminv1.ListShardsResponse, error) {
		return r.Cluster.Shards(ctx, false)
	})
	if err == nil && len(resp.GetShards()) == 0 {
		err = errors.New("the shard map is not available")
	}
	return resp.GetShards(), err
}

// safeToStop fails unless the cluster can do without a node. A rollback needs only the quorums.
func (r *Rollout) safeToStop(ctx context.Context, in Instance, m marks, phase Phase) error {
	if err := r.refresh(ctx); err != nil {
		return err
	}
	shards, err := r.shards(ctx)
	if err == nil && phase == Upgrading {
		err = settled(in.Node.GetId(), r.nodes, shards)
	}
	if err != nil {
		return err
	}
	return m.spare(in.Node.GetId(), r.nodes, shards)
}

// caughtUp fails while a replica of the node is behind. The first release reports ready earlier.
func (r *Rollout) caughtUp(ctx context.Context, in Instance, m marks) error {
	shards, err := r.shards(ctx)
	for _, s := range shards {
		for _, replica := range s.GetReplicas() {
			if replica.GetNodeId() == in.Node.GetId() && !m.caughtUp(s, replica) {
				return fmt.Errorf("its replica of shard %d is behind", s.GetId())
			}
		}
	}
	return err
}

// drain moves leadership off a node. A failure is only reported: the node hands over again when it
// is stopped, and elections cover the rest.
func (r *Rollout) drain(ctx context.Context, in Instance) {
	req := &adminv1.TransferLeaderRequest{}
	for _, n := range r.nodes {
		req.Meta = req.GetMeta() || n.GetId() == in.Node.GetId() && n.GetMetaLeader()
	}
	r.transfer(ctx, req, func(s *adminv1.ShardInfo) bool {
		return slices.ContainsFunc(s.GetReplicas(), func(replica *adminv1.Replica) bool {
			return replica.GetLeader() && replica.GetNodeId() == in.Node.GetId()
		})
	})
}

// undrain gives a node the shards that prefer it as their leader, so that its soak tests leading.
func (r *Rollout) undrain(ctx context.Context, in Instance) {
	r.transfer(ctx, &adminv1.TransferLeaderRequest{NodeId: in.Node.GetId()},
		func(s *adminv1.ShardInfo) bool {
			return len(s.GetReplicas()) > 0 && s.GetReplicas()[0].GetNodeId() == in.Node.GetId()
		})
}

func (r *Rollout) transfer(ctx context.Context, req *adminv1.TransferLeaderRequest,
	selected func(*adminv1.ShardInfo) bool) {
	shards, err := r.shards(ctx)
	for _, s := range shards {
		if selected(s) {
			req.ShardIds = append(req.ShardIds, s.GetId())
		}
	}
	if err == nil && (len(req.GetShardIds()) > 0 || req.GetMeta()) {
		ctx, cancel := context.WithTimeout(ctx, 2*callTimeout)
		defer cancel()
		var resp *adminv1.TransferLeaderResponse
		resp, err = r.Cluster.TransferLeader(ctx, req)
		for _, t := range resp.GetTransfers() {
			if t.GetError() != "" {
				err = errors.New(t.GetError())
			}
		}
	}
	if err != nil {
		r.Log("warning: not all leaders moved: " + err.Error())
	}
}
