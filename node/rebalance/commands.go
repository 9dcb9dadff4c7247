package rebalance

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/codegraphdb/codegraph/cluster"
	"github.com/codegraphdb/codegraph/cluster/placement"
	"github.com/codegraphdb/codegraph/graph"
	"github.com/codegraphdb/codegraph/node/operators"
)

// abandonAfter is how long a move waits for a target that is down, as during a restart.
const abandonAfter = 30 * time.Second

// Commands returns what the meta leader should propose now.
func (s *Survey) Commands(nowMillis int64) []cluster.Command {
	policy := s.State.Policy()
	open, _ := s.State.Operators()
	out, busy, free := s.forgetNodes(), map[uint64]bool{}, policy.MaxMoves
	for _, o := range open {
		for _, id := range o.Sources() {
			if o.Occupies(id) {
				busy[id] = true
			}
		}
		if !o.Reshards() && s.quorate(o.Shard) { // a stuck group does not hold up the others
			free--
		}
		if s.abandoned(o) {
			out = append(out, &cluster.CancelOperator{ID: o.ID, NowMillis: nowMillis,
				Reason: "the target node does not respond, or its disk is full"})
		}
	}
	if policy.Mode == cluster.RebalancePaused {
		return out
	}
	steps := s.Plan().Steps
	for _, step := range steps {
		switch {
		case step.Leader:
			if len(busy) == 0 { // moves change the leaders anyway
				out = append(out, &cluster.PreferLeader{Shard: step.Group, Node: step.To})
			}
		case !busy[step.Group] && free > 0:
			busy[step.Group] = true
			free--
			out = append(out, s.operator(step, nowMillis))
		}
	}
	split := s.nextSplit(nowMillis)
	if split != nil {
		out = append(out, split)
	}
	if policy.Mode == cluster.RebalanceOnce && split == nil && len(steps)+len(open) == 0 {
		out = append(out, &cluster.SetPolicy{Mode: cluster.RebalancePaused, IfMode: policy.Mode})
	}
	return out
}

func (s *Survey) quorate(shard uint64) bool {
	d := s.State.Descriptor(shard)
	return 2*s.Serving(d) > len(d.Replicas)
}

func (s *Survey) operator(step placement.Step, nowMillis int64) *cluster.StartOperator {
	kind := cluster.ReplaceReplica
	switch {
	case step.From == "":
		kind = cluster.AddReplica
	case step.To == "":
		kind = cluster.RemoveReplica
	}
	return &cluster.StartOperator{Op: kind, Shard: step.Group, Node: step.To, From: step.From,
		ID:     fmt.Sprintf("%s%d-%d", operators.PlannedPrefix, step.Group, nowMillis),
		Reason: step.Reason, Epoch: s.State.Descriptor(step.Group).Epoch, NowMillis: nowMillis}
}

func (s *Survey) abandoned(o *cluster.Operator) bool {
	cancellable := o.Node != "" && o.Cancelled == "" && o.Step != cluster.StepRemove
	planned := strings.HasPrefix(o.ID, operators.PlannedPrefix)
	if report := s.Reports[o.Node]; !cancellable || report != nil {
		return cancellable && planned && report.GetDiskFull()
	}
	return s.node(o.Node).Health == placement.Dead || planned && s.DownFor[o.Node] >= abandonAfter
}

// forgetNodes removes empty nodes that will not return: decommissioned and stopped, or wiped.
func (s *Survey) forgetNodes() (out []cluster.Command) {
	for _, id := range s.State.Members() {
		n, down := s.node(id), s.DownFor[id]
		gone := n.Role == cluster.RoleLeaving && down > 0 ||
			n.Successor != "" && down >= s.State.Policy().DeadAfter
		if gone && n.Health != placement.Up && Holds(s.State, id) == 0 {
			out = append(out, &cluster.ForgetNode{ID: id})
		}
	}
	return out
}

// Check refuses a command, already applied to the survey's state, that needs or would lose a
// quorum.
func (s *Survey) Check(c cluster.Command) error {
	switch c := c.(type) {
	case *cluster.StartOperator:
		if c.Node != "" && (s.Reports[c.Node] == nil || s.node(c.Node).Role != cluster.RoleActive) {
			return refusal("node %s is not up and active", c.Node)
		}
		if !s.quorate(c.Shard) {
			return refusal("%s has no quorum", cluster.GroupName(c.Shard))
		}
	case *cluster.StartReshard:
		return s.checkReshard(c)
	case *cluster.SetPolicy:
		if len(c.Nodes) > 0 && c.Role != cluster.RoleActive {
			return s.checkStoppable(c)
		}
	}
	return nil
}

// checkStoppable checks that each group of some nodes keeps a quorum of active nodes. A drained
// node is stopped as it is, a leaving one after the plan has run.
func (s *Survey) checkStoppable(c *cluster.SetPolicy) error {
	groups := s.Plan().Groups
	if c.Role == cluster.RoleDrained {
		groups = nil
		for _, d := range s.State.Groups() { // before and after the running moves
			groups = append(groups, placement.Group{ID: d.ID, Voters: currentVoters(&d)},
				placement.Group{ID: d.ID, Voters: s.futureVoters(&d)})
		}
	}
	for _, g := range groups {
		affected, active := false, 0
		for _, id := range g.Voters {
			affected = affected || slices.Contains(c.Nodes, id)
			if n := s.node(id); n.Health == placement.Up && n.Role == cluster.RoleActive {
				active++
			}
		}
		if affected && 2*active <= len(g.Voters) {
			return refusal("%s would lose its quorum: %d of %d voters would be up and active",
				cluster.GroupName(g.ID), active, len(g.Voters))
		}
	}
	return nil
}

func refusal(format string, args ...any) error {
	return graph.Errorf("", graph.KindConflict, format, args...).
		WithRemedy("`cgctl rebalance status` shows the nodes")
}
