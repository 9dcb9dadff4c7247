package node

import (
	"context"
	"sync"
	"time"

	peerv1 "github.com/codegraphdb/codegraph/api/codegraph/peer/v1"
	"github.com/codegraphdb/codegraph/cluster"
	"github.com/codegraphdb/codegraph/internal/pace"
	"github.com/codegraphdb/codegraph/node/rebalance"
)

// outages remembers since when gossip has not seen each node. Every node tracks this, so a new meta
// leader does not restart the grace periods.
type outages struct {
	mu    sync.Mutex
	since map[string]time.Time
}

// downFor updates the outages and returns their durations.
func (n *Node) downFor() map[string]time.Duration {
	n.outages.mu.Lock()
	defer n.outages.mu.Unlock()
	now, since, out := time.Now(), map[string]time.Time{}, map[string]time.Duration{}
	for _, id := range n.meta.state.Snapshot().Members() {
		if n.alive(id) {
			continue
		}
		if since[id] = n.outages.since[id]; since[id].IsZero() {
			since[id] = now
		}
		out[id] = now.Sub(since[id])
	}
	n.outages.since = since
	return out
}

// survey polls all nodes.
func (n *Node) survey(ctx context.Context) *rebalance.Survey {
	s := &rebalance.Survey{Reports: map[string]*peerv1.ReplicaStatusResponse{}}
	for id, a := range (&adminServer{node: n}).ask(ctx, false) {
		if a.err == nil {
			s.Reports[id] = a.resp
		}
	}
	s.State, s.DownFor, s.MetaLeader = n.meta.state.Snapshot(), n.downFor(), n.meta.leader()
	return s
}

// settledSurvey gives a leader transfer a moment to finish before it counts as an outage.
func (n *Node) settledSurvey(ctx context.Context) *rebalance.Survey {
	for began := time.Now(); ; {
		s := n.survey(ctx)
		if !s.Electing() || time.Since(began) > time.Second || pace.Sleep(ctx, longRetryPause) != nil {
			return s
		}
	}
}

func (n *Node) rebalances(snap *cluster.Snapshot) bool {
	return n.opts.RebalanceInterval > 0 && snap.Version() >= cluster.VersionPlacement
}

// runPlacement starts planned steps while this node leads the meta group.
func (n *Node) runPlacement(ctx context.Context) {
	for n.opts.RebalanceInterval > 0 && pace.Sleep(ctx, n.opts.RebalanceInterval) == nil {
		n.downFor()
		if n.meta.leading.Term() == 0 || !n.rebalances(n.meta.state.Snapshot()) {
			continue
		}
		for _, c := range n.survey(ctx).Commands(nowMillis()) {
			soon, cancel := context.WithTimeout(ctx, stepOnce)
			_, err := n.proposeMeta(soon, c)
			cancel()
			n.logger.Info("rebalancing", "command", c.Kind(), "change", c, "err", err)
		}
	}
}

// mayLead reports whether leadership should be given to a node.
func (n *Node) mayLead(node string) bool {
	return n.space.HasRoom(node) && n.meta.state.Snapshot().Policy().Role(node) == cluster.RoleActive
}

// shedLeadership hands over the groups that a drained, leaving or full node leads.
func (n *Node) shedLeadership(ctx context.Context) {
	if n.mayLead(n.id()) {
		return
	}
	snap := n.meta.state.Snapshot()
	for _, d := range snap.Groups() {
		if snap.Policy().Role(n.id()) == cluster.RoleActive && !n.space.CanMove(&d) {
			continue
		}
		for _, r := range d.Replicas {
			if n.leaderGuess(d.ID) != n.id() || !n.mayLead(r.Node) {
				continue
			}
			if _, err := n.moveLeaderHere(ctx, d.ID, r.Node); err == nil {
				break
			}
		}
	}
}
