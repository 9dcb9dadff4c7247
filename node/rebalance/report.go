package rebalance

import (
	"fmt"
	"strings"
	"time"

	adminv1 "github.com/codegraphdb/codegraph/api/codegraph/admin/v1"
	"github.com/codegraphdb/codegraph/cluster"
	"github.com/codegraphdb/codegraph/cluster/placement"
	"github.com/codegraphdb/codegraph/node/operators"
)

var healthNames = [...]string{placement.Up: "up", placement.Down: "down", placement.Dead: "dead"}

// Report describes the survey and its plan. Errors says, by id, why operators do not progress.
func (s *Survey) Report(errors map[string]string) *adminv1.Placement {
	policy, plan := s.State.Policy(), s.Plan()
	out := &adminv1.Placement{Mode: string(policy.Mode), PinnedShards: policy.Pinned,
		ReplicationFactor: uint32(s.State.ReplicationFactor()), MaxMoves: uint32(policy.MaxMoves),
		DeadAfterSeconds: uint32(policy.DeadAfter / time.Second), Nodes: s.nodeReports(),
		SplitSize: policy.SplitSize,
		Problems:  s.problems(&plan), Blocked: len(plan.Blocked) > 0 || plan.Deferred}
	open, _ := s.State.Operators()
	for _, o := range open {
		step := s.stepReport(placement.Step{Group: o.Shard, From: o.From, To: o.Node, Reason: o.Reason})
		step.Operator = operators.Out(o)
		step.Operator.Error = errors[o.ID]
		if step.Reshard = step.Operator.GetReshard(); o.Reshards() {
			step.Bytes = s.liveBytes(o.Sources()...)
		}
		out.Steps = append(out.Steps, step)
	}
	for _, step := range plan.Steps {
		out.Steps = append(out.Steps, s.stepReport(step))
	}
	for _, id := range s.oversized() {
		out.Steps = append(out.Steps, &adminv1.PlacementStep{ShardId: id, Reason: splitReason,
			Bytes: s.liveBytes(id), Reshard: &adminv1.Reshard{SourceShardIds: []uint64{id}}})
	}
	return out
}

func (s *Survey) stepReport(step placement.Step) *adminv1.PlacementStep {
	out := &adminv1.PlacementStep{ShardId: step.Group, FromNodeId: step.From, ToNodeId: step.To,
		Leader: step.Leader, Reason: step.Reason}
	if step.To != "" && !step.Leader {
		out.Bytes = s.bytes(step.Group)
	}
	return out
}

func (s *Survey) nodeReports() (out []*adminv1.PlacementNode) {
	leads := map[string]uint32{}
	for _, d := range s.State.Groups() {
		leader, _ := s.Leader(&d)
		leads[leader]++
	}
	for _, id := range s.State.Members() {
		n := s.node(id)
		report := &adminv1.PlacementNode{Id: id, Health: healthNames[n.Health], Role: string(n.Role),
			Locality: n.Locality, Replicas: uint32(Holds(s.State, id)), Leaders: leads[id]}
		if n.Health == placement.Up {
			report.Bytes = new(uint64)
			for _, r := range s.Reports[id].GetReplicas() {
				*report.Bytes += s.sizeOf(r)
			}
		}
		out = append(out, report)
	}
	return out
}

// Membership says how far a node has come in being drained or decommissioned.
func Membership(state *cluster.Snapshot, node string, leads bool) string {
	switch role := state.Policy().Role(node); {
	case role == cluster.RoleLeaving && Holds(state, node) > 0:
		return "decommissioning"
	case role == cluster.RoleLeaving:
		return "decommissioned"
	case role == cluster.RoleDrained && leads:
		return "draining"
	default:
		return string(role)
	}
}

// GroupNames lists groups for people, e.g. "the meta group and shards 1, 4". They are sorted.
func GroupNames(ids []uint64) string {
	switch {
	case len(ids) == 1:
		return cluster.GroupName(ids[0])
	case ids[0] == cluster.MetaShard:
		return cluster.GroupName(ids[0]) + " and " + GroupNames(ids[1:])
	}
	return "shards " + strings.ReplaceAll(strings.Trim(fmt.Sprint(ids), "[]"), " ", ", ")
}

func (s *Survey) problems(plan *placement.Result) (out []*adminv1.Problem) {
	add := func(text, remedy string) {
		out = append(out, &adminv1.Problem{Text: text, Remedy: remedy})
	}
	unavailable, underReplicated := s.Health()
	if len(unavailable) > 0 {
		add("no leader: "+GroupNames(unavailable), "bring back a majority of their nodes")
	}
	if len(underReplicated) > 0 {
		add("below the replication factor: "+GroupNames(underReplicated),
			"`cgctl rebalance plan` shows the repairs")
	}
	for _, id := range s.State.Members() {
		if shards := s.Reports[id].GetDivergedShards(); len(shards) > 0 {
			add("node "+id+" has acknowledged writes that the leaders of "+GroupNames(shards)+" lack",
				"copy its data directory; see \"Copied and rolled-back volumes\" in docs/operations.md")
		}
		switch n := s.node(id); {
		case s.Reports[id].GetDiskFull():
			add("node "+id+" refuses writes: its disk is full", "free space or add a node")
		case n.Health != placement.Up && n.Successor == "" && n.Role != cluster.RoleLeaving:
			add("node "+id+" does not respond", "restart it, or run `cgctl node decommission "+id+"`")
		}
	}
	groups := map[string][]uint64{}
	for _, p := range plan.Blocked {
		groups[p.Text] = append(groups[p.Text], p.Group)
	}
	for _, p := range plan.Blocked {
		if groups[p.Text][0] == p.Group {
			add(GroupNames(groups[p.Text])+": "+p.Text, p.Remedy)
		}
	}
	if len(plan.Steps) > 0 && s.State.Policy().Mode == cluster.RebalancePaused {
		add("rebalancing is paused", "run `cgctl rebalance resume` or `cgctl rebalance run`")
	}
	if s.State.Version() < cluster.VersionPlacement {
		add("rebalancing and code search are not enabled",
			"upgrade every node, then run `cgctl upgrade finalize`")
	}
	return out
}
