package rebalance

import (
	"fmt"
	"strings"
	"testing"
	"time"

	peerv1 "github.com/codegraphdb/codegraph/api/codegraph/peer/v1"
	"github.com/codegraphdb/codegraph/cluster"
	"github.com/codegraphdb/codegraph/graph"
)

// world is eight shards on nodes a, b and c, with an empty node d.
type world struct {
	Survey
	t   *testing.T
	now int64
}

func newWorld(t *testing.T) *world {
	w := &world{Survey{State: cluster.NewState().Snapshot(), DownFor: map[string]time.Duration{},
		Reports: map[string]*peerv1.ReplicaStatusResponse{}}, t, 1}
	w.apply(&cluster.Init{ClusterID: "c", Name: "c", Nodes: []string{"a", "b", "c"}, Shards: 8,
		ReplicationFactor: 3, Version: cluster.VersionPlacement, NowMillis: 1})
	for _, id := range []string{"a", "b", "c", "d"} {
		w.apply(&cluster.RegisterNode{ID: id, PeerAddr: id + ":1", NowMillis: 1})
		w.Reports[id] = &peerv1.ReplicaStatusResponse{}
		for shard := range uint64(8) {
			w.Reports[id].Replicas = append(w.Reports[id].Replicas,
				&peerv1.ReplicaState{ShardId: shard + 1})
		}
	}
	return w
}

func (w *world) apply(commands ...cluster.Command) {
	w.t.Helper()
	for _, c := range commands {
		var err error
		if w.State, err = w.State.Preview(c); err != nil {
			w.t.Fatalf("%+v: %v", c, err)
		}
	}
}

// settle runs the controller, finishing its operators, until it has nothing to do.
func (w *world) settle() {
	w.t.Helper()
	for range 100 {
		w.now++
		commands := w.Commands(w.now)
		w.apply(commands...)
		open, _ := w.State.Operators()
		if len(open) > w.State.Policy().MaxMoves {
			w.t.Fatalf("%d operators at once", len(open))
		}
		if len(commands)+len(open) == 0 {
			return
		}
		for _, o := range open {
			w.apply(&cluster.AdvanceOperator{ID: o.ID, Step: o.Step, NowMillis: 1})
		}
	}
	w.t.Fatalf("still moving:\n%s", w.State.Map())
}

func (w *world) want(shards string) {
	w.t.Helper()
	w.settle()
	var got []string
	for _, id := range w.State.Members() {
		got = append(got, fmt.Sprint(id, len(w.State.Map().OnNode(id))))
	}
	if strings.Join(got, " ") != shards {
		w.t.Errorf("shards per node: %v, want %s", got, shards)
	}
}

func (w *world) stop(node string, since time.Duration) {
	delete(w.Reports, node)
	w.DownFor[node] = since
}

func TestManualChangesStay(t *testing.T) {
	w := newWorld(t)
	w.want("a6 b6 c6 d6")
	for _, d := range w.State.Map().OnNode("d")[:1] {
		w.apply(&cluster.StartOperator{ID: "mine", Op: cluster.RemoveReplica, Shard: d.ID, From: "d",
			NowMillis: 1})
	}
	w.want("a6 b6 c6 d5")
	if got := fmt.Sprint(w.Report(nil).GetProblems()); !strings.Contains(got, "pinned below") {
		t.Errorf("problems: %s", got)
	}
	w.apply(&cluster.SetPolicy{Unpin: true})
	w.want("a6 b6 c6 d6")
}

func TestPauseAndRunOnce(t *testing.T) {
	w := newWorld(t)
	late := w.Commands(1)[0]
	w.apply(&cluster.SetPolicy{Mode: cluster.RebalancePaused})
	if _, err := w.State.Preview(late); !graph.IsKind(err, graph.KindConflict) {
		t.Errorf("a step planned before the pause: %v", err)
	}
	w.want("a8 b8 c8 d0")
	w.apply(&cluster.SetPolicy{Mode: cluster.RebalanceOnce})
	if w.want("a6 b6 c6 d6"); w.State.Policy().Mode != cluster.RebalancePaused {
		t.Errorf("mode %s after one run", w.State.Policy().Mode)
	}
}

func TestMovesToADeadNodeAreCancelled(t *testing.T) {
	w := newWorld(t)
	w.apply(w.Commands(1)...)
	w.stop("d", abandonAfter)
	w.want("a8 b8 c8 d0")
}

func TestGracePeriodAndDecommission(t *testing.T) {
	w := newWorld(t)
	w.stop("c", time.Minute)
	w.want("a8 b8 c8 d0")
	w.stop("c", time.Hour)
	w.want("a8 b8 c0 d8")
	w.apply(&cluster.SetPolicy{Nodes: []string{"c"}, Role: cluster.RoleLeaving})
	w.want("a8 b8 d8")
}

func TestConcurrentDrainsCannotBothPass(t *testing.T) {
	w := newWorld(t)
	w.apply(&cluster.SetPolicy{Nodes: []string{"a"}, Role: cluster.RoleDrained})
	second := &cluster.SetPolicy{Nodes: []string{"b"}, Role: cluster.RoleDrained}
	if _, err := w.State.Preview(second); err == nil {
		t.Error("a drain that was checked before the first one applied")
	}
	second.IfRoles = w.State.Policy().Roles
	if w.apply(second); !graph.IsKind(w.Check(second), graph.KindConflict) {
		t.Error("two of three voters may be drained")
	}
}

func TestDrainDoesNotCountUnfinishedMoves(t *testing.T) {
	w := newWorld(t)
	w.stop("c", time.Hour)
	w.apply(&cluster.SetPolicy{MaxMoves: 16})
	w.apply(w.Commands(1)...)
	drain := &cluster.SetPolicy{Nodes: []string{"a"}, Role: cluster.RoleDrained}
	if w.apply(drain); w.Check(drain) == nil {
		t.Error("one of two live voters may be drained")
	}
}

func TestRunningMovesReserveDiskSpace(t *testing.T) {
	w := newWorld(t)
	for _, r := range w.Reports["a"].GetReplicas() {
		r.DiskBytes = 10e9
	}
	w.Reports["d"].DiskFreeBytes = 25e9
	for now := range int64(4) {
		w.apply(w.Commands(now + 1)...)
	}
	if open, _ := w.State.Operators(); len(open) != 1 {
		t.Errorf("%d moves to a node with room for one", len(open))
	}
	w.Reports["d"].DiskFull = true
	w.want("a8 b8 c8 d0")
}

func TestReusedAddressIsNotAWipe(t *testing.T) {
	w := newWorld(t)
	w.stop("a", time.Second)
	w.Reports["e"] = &peerv1.ReplicaStatusResponse{}
	w.apply(&cluster.RegisterNode{ID: "e", PeerAddr: "e:1", NowMillis: 2},
		&cluster.RegisterNode{ID: "e", PeerAddr: "a:1", NowMillis: 3})
	w.want("a8 b8 c8 d0 e0")
}
