package node

import (
	"fmt"
	"testing"

	adminv1 "github.com/codegraphdb/codegraph/api/codegraph/admin/v1"
	"github.com/codegraphdb/codegraph/graph"
	"github.com/codegraphdb/codegraph/internal/eventually"
)

// leads waits until one node leads a shard, or the meta group, and all of them know.
func leads(t *testing.T, nodes []*testNode, leader *testNode, shard uint64) {
	t.Helper()
	eventually.Nil(t, fmt.Sprintf("%s leads shard %d", leader.id(), shard), func() error {
		for _, n := range nodes {
			if got := n.leaderGuess(shard); got != leader.id() {
				return fmt.Errorf("%s thinks that %q does", n.id(), got)
			}
		}
		return nil
	})
}

// An operator moves the leader of a shard, of the meta group and of all shards through any node; it
// stays where it was moved although the balance of leaders would have it elsewhere.
func TestTransferLeader(t *testing.T) {
	t.Parallel()
	nodes := three(t)
	d := nodes[0].meta.state.Snapshot().Map().Shards[0]
	for i, to := range append(nodes, nodes[0]) {
		via := nodes[(i+1)%3]
		resp, err := via.admin().TransferLeader(call(t),
			&adminv1.TransferLeaderRequest{ShardIds: []uint64{d.ID}, NodeId: to.id()})
		if err != nil {
			t.Fatalf("to node %d: %v", i, told(err))
		}
		m := resp.GetTransfers()[0]
		if len(resp.GetTransfers()) != 1 || m.GetToNodeId() != to.id() || m.GetShardId() != d.ID ||
			m.GetMeta() || m.GetFromNodeId() == "" {
			t.Errorf("to node %d: %v", i, resp)
		}
		leads(t, nodes, to, d.ID)
		for _, n := range nodes {
			n.groups.Balance(call(t), n.alive)
		}
		leads(t, nodes, to, d.ID)
	}
	for i, to := range nodes {
		resp, err := nodes[(i+1)%3].admin().TransferLeader(call(t),
			&adminv1.TransferLeaderRequest{Meta: true, AllShards: true, NodeId: to.id()})
		if err != nil || len(resp.GetTransfers()) != testShards+1 {
			t.Fatalf("all to node %d: %v, %v", i, resp, told(err))
		}
		for _, m := range resp.GetTransfers() {
			if m.GetError() != "" || m.GetToNodeId() != to.id() {
				t.Errorf("all to node %d: %v", i, m)
			}
			leads(t, nodes, to, m.GetShardId())
		}
	}
	im := begin(nodes[0], "r", "1")
	im.put(file("p", nil, "A"))
	im.commit()
	var moved uint64
	for _, n := range nodes {
		moved += n.groups.Get(d.ID).Transfers()
	}
	if moved < 3 {
		t.Errorf("%d transfers of shard %d are counted", moved, d.ID)
	}
}

// Without a node in the request any other one gets the lead.
func TestTransferLeaderToAny(t *testing.T) {
	t.Parallel()
	nodes := three(t)
	d := nodes[0].meta.state.Snapshot().Map().Shards[0]
	before, _ := leaderOf(t, nodes, d.ID)
	resp, err := nodes[0].admin().TransferLeader(call(t),
		&adminv1.TransferLeaderRequest{ShardIds: []uint64{d.ID}})
	if err != nil {
		t.Fatal(told(err))
	}
	m := resp.GetTransfers()[0]
	if m.GetFromNodeId() != before.id() || m.GetToNodeId() == before.id() || m.GetToNodeId() == "" {
		t.Errorf("%s led: %v", before.id(), m)
	}
}

// What cannot be is refused with the reason, in bounded time.
func TestTransferLeaderRefusals(t *testing.T) {
	t.Parallel()
	nodes := three(t)
	d := nodes[0].meta.state.Snapshot().Map().Shards[0]
	leads(t, nodes, metaLeader(t, nodes...), metaGroup)
	var gone *testNode
	for _, n := range nodes {
		if n.meta.leading.Term() == 0 && n.groups.Get(d.ID).LeaderTerm() == 0 {
			gone = n
		}
	}
	gone.crash()
	alive := others(nodes, gone)
	for what, c := range map[string]struct {
		req  *adminv1.TransferLeaderRequest
		kind graph.ErrorKind
	}{
		"no such shard": {&adminv1.TransferLeaderRequest{ShardIds: []uint64{4711}},
			graph.KindNotFound},
		"no such node": {&adminv1.TransferLeaderRequest{ShardIds: []uint64{d.ID}, NodeId: "x"},
			graph.KindConflict},
		"a dead node": {&adminv1.TransferLeaderRequest{ShardIds: []uint64{d.ID},
			NodeId: gone.id()}, graph.KindConflict},
		"a dead node, meta": {&adminv1.TransferLeaderRequest{Meta: true, NodeId: gone.id()},
			graph.KindConflict},
	} {
		_, err := alive[0].admin().TransferLeader(call(t), c.req)
		if graph.KindOf(told(err)) != c.kind {
			t.Errorf("%s: %v", what, told(err))
		}
	}
}
