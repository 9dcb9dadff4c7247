package node

import (
	"fmt"
	"time"

	"github.com/codegraphdb/codegraph/cluster"
	"github.com/codegraphdb/codegraph/graph"
)

// leadersWithin is how long after its start a node waits for its shards to have leaders before it
// says that it is ready all the same.
const leadersWithin = 10 * time.Second

// startupProblems says why the node has not started up yet.
func (n *Node) startupProblems() []string {
	if !n.meta.running() {
		return []string{n.founding.waitsFor()}
	}
	return nil
}

// unready says what keeps the node from serving; empty means ready. What is wrong elsewhere, and
// what the cluster mends by itself, does not: the node then serves what it can.
func (n *Node) unready() []string {
	out, _ := n.judge()
	return out
}

// Problems says what an operator should look at; empty means that all is well.
func (n *Node) Problems() []string {
	here, elsewhere := n.judge()
	if n.disk.Full() { // reads go on
		here = append(here, n.disk.Check().Error())
	}
	return append(here, elsewhere...)
}

// judge tells what is wrong with this node, and what else is wrong that concerns it.
func (n *Node) judge() (here, elsewhere []string) {
	if n.draining.Load() {
		return []string{"shutting down"}, nil
	}
	if err := n.expiredCertificate(); err != nil {
		return []string{err.Error()}, nil
	}
	if p := n.startupProblems(); p != nil {
		return p, nil
	}
	if n.meta.leader() == "" {
		elsewhere = append(elsewhere, "the meta group has no leader")
	}
	snap := n.meta.state.Snapshot()
	if len(snap.Map().Shards) == 0 {
		return []string{"the shard map is not available yet"}, elsewhere
	}
	if !n.current.Load() {
		here = append(here, notCurrent)
	}
	if _, ok := snap.Node(n.id()); !ok {
		here = append(here, "this node is not registered yet")
	}
	_, failed := n.groups.List()
	for _, d := range snap.Map().OnNode(n.id()) {
		switch p, mine := n.judgeShard(&d, failed[d.ID]); {
		case p == "":
		case mine:
			here = append(here, p)
		default:
			elsewhere = append(elsewhere, p)
		}
	}
	if lag := n.lagging.Load(); lag == nil && len(here) == 0 {
		here = append(here, "checking whether the replicas have caught up")
	} else if lag != nil && *lag != "" {
		here = append(here, *lag)
	}
	if len(here) == 0 {
		n.meta.complete.Store(true)
	}
	return here, elsewhere
}

// judgeShard tells what is wrong with a shard that has a replica here, and whether that makes the
// node unready.
func (n *Node) judgeShard(d *cluster.Descriptor, failed error) (problem string, mine bool) {
	r := n.groups.Get(d.ID)
	switch {
	case failed != nil: // a corrupt one is replaced
		return fmt.Sprintf("shard %d: %v", d.ID, failed), !graph.IsKind(failed, graph.KindCorrupt)
	case r == nil:
		return fmt.Sprintf("shard %d is not open yet", d.ID), !n.meta.complete.Load()
	case r.Leader() == "":
		soon := time.Since(n.meta.began) < leadersWithin
		return fmt.Sprintf("shard %d has no leader", d.ID), soon && !n.meta.complete.Load()
	}
	return "", false
}
