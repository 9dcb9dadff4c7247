package rebalance

import (
	"slices"
	"time"

	peerv1 "github.com/codegraphdb/codegraph/api/codegraph/peer/v1"
	"github.com/codegraphdb/codegraph/cluster"
	"github.com/codegraphdb/codegraph/cluster/placement"
)

// Survey is the meta state together with what the nodes report.
type Survey struct {
	State      *cluster.Snapshot
	Reports    map[string]*peerv1.ReplicaStatusResponse // by node; absent if it did not respond
	DownFor    map[string]time.Duration                 // by node, according to gossip
	MetaLeader string
}

func (s *Survey) replica(node string, shard uint64) *peerv1.ReplicaState {
	for _, r := range s.Reports[node].GetReplicas() {
		if r.GetShardId() == shard {
			return r
		}
	}
	return nil
}

// Leader returns the node that leads a group, and its applied index if it is a shard.
func (s *Survey) Leader(d *cluster.Descriptor) (node string, applied uint64) {
	if d.ID == cluster.MetaShard {
		return s.MetaLeader, 0
	}
	for _, r := range slices.Concat(d.Replicas, d.Learners) {
		if state := s.replica(r.Node, d.ID); state.GetLeader() {
			return r.Node, state.GetAppliedIndex()
		}
	}
	return "", 0
}

// Serving counts the voters of a group whose node responds and has the replica open.
func (s *Survey) Serving(d *cluster.Descriptor) (n int) {
	for _, r := range d.Replicas {
		if s.replica(r.Node, d.ID) != nil || d.ID == cluster.MetaShard && s.Reports[r.Node] != nil {
			n++
		}
	}
	return n
}

// Health lists the groups without a leader and those with too few working replicas.
func (s *Survey) Health() (unavailable, underReplicated []uint64) {
	for _, d := range s.State.Groups() {
		if leader, _ := s.Leader(&d); leader == "" {
			unavailable = append(unavailable, d.ID)
		}
		if s.Serving(&d) < s.State.ReplicationFactor() {
			underReplicated = append(underReplicated, d.ID)
		}
	}
	return unavailable, underReplicated
}

// Electing reports whether a group has a quorum but no leader, which soon passes.
func (s *Survey) Electing() bool {
	return slices.ContainsFunc(s.State.Groups(), func(d cluster.Descriptor) bool {
		leader, _ := s.Leader(&d)
		return leader == "" && 2*s.Serving(&d) > len(d.Replicas)
	})
}

func (s *Survey) bytes(shard uint64) (size uint64) {
	for _, r := range s.State.Descriptor(shard).Replicas {
		size = max(size, s.sizeOf(s.replica(r.Node, shard)))
	}
	return size
}

// sizeOf leaves out what a replica still shares with the other half of a split, and replicas of
// shards that are not in the map.
func (s *Survey) sizeOf(r *peerv1.ReplicaState) uint64 {
	switch d := s.State.Map().Shard(r.GetShardId()); {
	case d == nil:
		return 0
	case len(d.From) > 0:
		return r.GetLiveBytes()
	}
	return r.GetDiskBytes()
}

func (s *Survey) node(id string) placement.Node {
	policy := s.State.Policy()
	registered, known := s.State.Node(id)
	out := placement.Node{ID: id, Locality: registered.Locality, Role: policy.Role(id)}
	if report := s.Reports[id]; report != nil {
		// Half, because a snapshot and a compaction each need space for a second copy.
		if out.Room = int64(report.GetDiskFreeBytes() / 2); report.GetDiskFull() {
			out.Room = -1
		}
		open, _ := s.State.Operators()
		for _, o := range open {
			if o.Node == id && o.Cancelled == "" {
				out.Room -= int64(s.bytes(o.Shard))
			}
		}
		return out
	}
	if next, wiped := s.State.Successor(registered); known && wiped && s.Reports[next] != nil {
		out.Successor = next
	}
	if out.Health = placement.Down; out.Successor != "" || s.DownFor[id] >= policy.DeadAfter {
		out.Health = placement.Dead
	}
	return out
}

// Plan returns what remains to be done once the open operators have finished.
func (s *Survey) Plan() placement.Result {
	var nodes []placement.Node
	for _, id := range s.State.Members() {
		nodes = append(nodes, s.node(id))
	}
	var groups []placement.Group
	for _, d := range s.State.Groups() {
		groups = append(groups, placement.Group{ID: d.ID, Bytes: int64(s.bytes(d.ID)),
			Voters: s.futureVoters(&d),
			Pinned: slices.Contains(s.State.Policy().Pinned, d.ID) || s.resharding(d.ID)})
	}
	return placement.Plan(nodes, groups, s.State.ReplicationFactor())
}

func currentVoters(d *cluster.Descriptor) (voters []string) {
	for _, r := range d.Replicas {
		voters = append(voters, r.Node)
	}
	return voters
}

func (s *Survey) futureVoters(d *cluster.Descriptor) []string {
	voters := currentVoters(d)
	open, _ := s.State.Operators()
	for _, o := range open {
		if o.Shard != d.ID || o.Cancelled != "" {
			continue
		}
		at := slices.Index(voters, o.From)
		voters = slices.DeleteFunc(voters, func(n string) bool { return n == o.From || n == o.Node })
		if at < 0 || at > len(voters) {
			at = len(voters)
		}
		if o.Node != "" {
			voters = slices.Insert(voters, at, o.Node)
		}
	}
	return voters
}

// Holds counts the groups in which a node votes.
func Holds(state *cluster.Snapshot, node string) (n int) {
	for _, d := range state.Groups() {
		if _, ok := d.Replica(node); ok {
			n++
		}
	}
	return n
}

// Replaceable counts the groups in which a node votes and whose other voters can form a quorum.
func Replaceable(state *cluster.Snapshot, node string) (n int) {
	for _, d := range state.Groups() {
		if _, ok := d.Replica(node); ok && len(d.Replicas) > 2 {
			n++
		}
	}
	return n
}
