package node

import (
	"fmt"
	"os"
	"slices"
	"testing"

	adminv1 "github.com/codegraphdb/codegraph/api/codegraph/admin/v1"
	"github.com/codegraphdb/codegraph/cluster"
	"github.com/codegraphdb/codegraph/graph"
	"github.com/codegraphdb/codegraph/internal/eventually"
)

// changeMeta starts an operator of the meta group.
func changeMeta(n *testNode, id string, kind adminv1.ReplicaChange, to, from string) string {
	n.t.Helper()
	_, err := n.admin().ChangeReplicas(call(n.t), &adminv1.ChangeReplicasRequest{Id: id,
		Change: kind, MetaGroup: true, NodeId: to, FromNodeId: from})
	if err != nil {
		n.t.Fatal(told(err))
	}
	return id
}

// wantMeta waits until exactly some nodes vote in the meta group, as all see it, and the others
// that are up follow it.
func wantMeta(t *testing.T, up []*testNode, voters ...*testNode) {
	t.Helper()
	var want []string
	for _, n := range voters {
		want = append(want, n.id())
	}
	slices.Sort(want)
	for _, n := range up {
		eventually.Nil(t, "the meta group has its voters", func() error {
			got, _ := n.meta.members()
			slices.Sort(got)
			if !slices.Equal(got, want) {
				return fmt.Errorf("voters %q, want %q", got, want)
			}
			snap := n.meta.state.Snapshot()
			if r, _ := snap.Meta().Placed(n.id()); r != n.meta.Self() {
				return fmt.Errorf("it is %v, the state says %v", n.meta.Self(), snap.Meta())
			}
			return n.waitReadIndex(call(t))
		})
	}
}

// metaServes waits until the meta group takes commands through a node.
func metaServes(n *testNode) {
	n.t.Helper()
	eventually.Nil(n.t, "the meta group serves", func() error {
		if !n.register(call(n.t)) {
			return fmt.Errorf("it does not")
		}
		return n.waitReadIndex(call(n.t))
	})
}

// A voter of the meta group that is gone for good is replaced: then another may die (rule 5.3: the
// new one has a name of its own). The old one, if it comes back after all, does not vote.
func TestRule5_3MetaVoterIsReplaced(t *testing.T) {
	t.Parallel()
	nodes := four(t)
	d := nodes[3]
	leader := metaLeader(t, nodes[:3]...)
	gone := others(nodes[:3], leader)[0]
	stays := others(others(nodes[:3], leader), gone)[0]
	before := gone.meta.Self()
	gone.crash()
	over(d, changeMeta(d, "m", moveReplica, d.id(), gone.id()))
	wantMeta(t, []*testNode{leader, stays, d}, leader, stays, d)
	leader.crash()
	metaServes(d)
	metaServes(stays)

	leader = leader.again(gossipAddrs(stays, d)...)
	gone = gone.again(gossipAddrs(stays, d)...)
	wantMeta(t, []*testNode{leader, stays, d, gone}, leader, stays, d)
	if now := gone.meta.Self(); now.Incarnation <= before.Incarnation {
		t.Errorf("a replica that was removed as %v is %v", before, now)
	}
	ready(t, leader, stays, d, gone)

	// One that lives loses its vote, goes on as a learner, and gets it back.
	over(d, changeMeta(d, "r", takeReplica, "", stays.id()))
	wantMeta(t, []*testNode{leader, stays, d, gone}, leader, d)
	over(d, changeMeta(d, "a", giveReplica, stays.id(), ""))
	over(d, changeMeta(d, "s", giveReplica, gone.id(), ""))
	wantMeta(t, []*testNode{leader, stays, d, gone}, leader, stays, d, gone)
	ingestFile(stays, "r", "1", file("p", nil, "A", "B"))
	sameDigests(t, leader, stays, d, gone)
}

// Whoever leads the meta group dies in the middle of each step of a change of that group.
func TestMetaOperatorOutlivesItsLeader(t *testing.T) {
	t.Parallel()
	nodes := four(t)
	out := nodes[3] // does not vote
	steps := []cluster.OperatorStep{cluster.StepCheck, cluster.StepLearner, cluster.StepCatchUp,
		cluster.StepVoter, cluster.StepRemove, cluster.StepUndo}
	for i, step := range steps {
		voters := others(nodes, out)
		leader := metaLeader(t, voters...)
		from := others(voters, leader)[i%2]
		id := changeMeta(out, fmt.Sprint("op-", i), moveReplica, out.id(), from.id())
		if step == cluster.StepUndo {
			reach(out, id, cluster.StepCatchUp)
			if err := cancelOperator(out, id); err != nil {
				t.Fatal(err)
			}
		} else {
			reach(out, id, step)
		}
		leader.crash()
		over(out, id)
		at := slices.Index(nodes, leader)
		nodes[at] = leader.again(gossipAddrs(others(nodes, leader)...)...)
		ready(t, nodes...)
		if step != cluster.StepUndo {
			out = from
		}
		wantMeta(t, nodes, others(nodes, out)...)
	}
	ingestFile(out, "r", "1", file("p", nil, "A", "B"))
	sameDigests(t, nodes[:3]...)
}

// A node whose log of the meta group is lost or damaged does not vote under its old name: the
// cluster replaces its replica by itself.
func TestRule5_3MetaLogLost(t *testing.T) {
	for name, hurt := range map[string]func(t *testing.T, file string){
		"gone": func(t *testing.T, file string) {
			if err := os.Remove(file); err != nil {
				t.Fatal(err)
			}
		},
		"damaged": func(t *testing.T, file string) {
			for at := range int64(8) {
				flipAt(t, file, at*1024)
			}
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			nodes := three(t)
			gone := others(nodes, metaLeader(t, nodes...))[0]
			rest := others(nodes, gone)
			before := gone.meta.Self()
			gone.crash()
			hurt(t, gone.dir.Join("meta", "raft.db"))
			gone = gone.again(gossipAddrs(rest...)...)
			nodes = append(rest, gone)
			wantMeta(t, nodes, nodes...)
			if now := gone.meta.Self(); now.Incarnation <= before.Incarnation {
				t.Errorf("a replica that lost its log as %v is %v", before, now)
			}
			ready(t, nodes...)
			ingestFile(gone, "r", "1", file("p", nil, "A", "B"))
			sameDigests(t, nodes...)
		})
	}
}

// A node is forgotten only if it is dead and has nothing; then its uuid is refused.
func TestForgetNode(t *testing.T) {
	t.Parallel()
	nodes := four(t)
	d := nodes[3]
	leader := metaLeader(t, nodes[:3]...)
	gone := others(nodes[:3], leader)[0]
	rest := others(nodes, gone)
	forget := func(who string) error {
		_, err := d.admin().ForgetNode(call(t), &adminv1.ForgetNodeRequest{NodeId: who})
		return told(err)
	}
	wantError(t, "a live node", forget(gone.id()), graph.KindConflict, "is alive")
	wantError(t, "a stranger", forget("stranger"), graph.KindNotFound, "not registered")
	gone.crash()
	eventually.Nil(t, "its death is known", func() error {
		if d.alive(gone.id()) {
			return fmt.Errorf("it is not")
		}
		return nil
	})
	wantError(t, "a voter", forget(gone.id()), graph.KindConflict, "voter of the meta group",
		"replica replace meta")
	over(d, changeMeta(d, "m", moveReplica, d.id(), gone.id()))
	wantError(t, "one with replicas", forget(gone.id()), graph.KindConflict,
		fmt.Sprint(testShards, " replicas"))
	var ids []string
	for s := uint64(1); s <= testShards; s++ {
		ids = append(ids, change(d, moveReplica, s, d.id(), gone.id()))
	}
	over(d, ids...)
	if err := forget(gone.id()); err != nil {
		t.Fatal(err)
	}
	if err := forget(gone.id()); err != nil {
		t.Errorf("again: %v", err)
	}
	for _, n := range rest {
		eventually.Nil(t, "it is not listed", func() error {
			resp, err := n.admin().ListNodes(call(t), &adminv1.ListNodesRequest{})
			for _, o := range resp.GetNodes() {
				if o.GetId() == gone.id() {
					return fmt.Errorf("%v", o)
				}
			}
			if _, known := n.founding.peerAddr(gone.id()); known {
				return fmt.Errorf("its pledge counts")
			}
			return err
		})
	}
	back := gone.again(gossipAddrs(rest...)...)
	back.over = true // it ends by itself
	wantError(t, "it comes back", <-back.Fatal(), graph.KindForbidden, gone.id(),
		"removed from the cluster", "empty its data directory")
	back.over = false
	for _, n := range rest {
		if snap := n.meta.state.Snapshot(); len(snap.Nodes()) != 3 {
			t.Errorf("%d nodes", len(snap.Nodes()))
		}
	}
	ready(t, rest...)
}
