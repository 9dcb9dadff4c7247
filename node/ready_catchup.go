package node

import (
	"context"
	"fmt"
	"time"

	"github.com/codegraphdb/codegraph/cluster"
	"github.com/codegraphdb/codegraph/internal/pace"
	"github.com/codegraphdb/codegraph/node/rebalance"
)

const catchUpPoll = 100 * time.Millisecond

// awaitReplicas holds back the first readiness until the node can count toward quorums: its
// replicas have what their leaders had applied after it started and, after a wipe, it is refilled.
// Otherwise a rolling restart would take the next node down too early.
func (n *Node) awaitReplicas(ctx context.Context) {
	targets := map[uint64]uint64{}
	for pause := catchUpPoll; ; pause = min(pause+pause/8, time.Second) {
		if _, registered := n.meta.state.Snapshot().Node(n.id()); registered && n.current.Load() {
			lag := n.lag(n.survey(ctx), targets)
			if n.lagging.Store(&lag); lag == "" {
				return
			}
		}
		if pace.Sleep(ctx, pause) != nil {
			return
		}
	}
}

// lag says what the node still waits for; empty if nothing. It does not wait for a group without a
// leader, nor for a replica that failed to open: judgeShard reports those.
func (n *Node) lag(s *rebalance.Survey, targets map[uint64]uint64) (reason string) {
	_, failed := n.groups.List()
	for _, d := range s.State.Map().OnNode(n.id()) {
		leader, index := s.Leader(&d)
		if _, known := targets[d.ID]; !known && leader != "" {
			targets[d.ID] = index
		}
		var applied uint64
		if r := n.groups.Get(d.ID); r != nil {
			applied, _ = r.State().Applied()
		}
		if leader != "" && failed[d.ID] == nil && applied < targets[d.ID] {
			reason = fmt.Sprintf("shard %d is catching up: %d of %d entries", d.ID, applied, targets[d.ID])
		}
	}
	if !n.rebalances(s.State) || s.State.Policy().Mode == cluster.RebalancePaused {
		return reason
	}
	for _, old := range s.State.Nodes() {
		next, wiped := s.State.Successor(old)
		if !wiped || next != n.id() || s.Reports[old.ID] != nil {
			continue
		}
		if left := rebalance.Replaceable(s.State, old.ID); left > 0 {
			return fmt.Sprintf("refilling: %d replicas of the wiped node %s are left", left, old.ID)
		}
	}
	return reason
}
