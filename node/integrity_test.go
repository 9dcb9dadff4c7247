package node

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	adminv1 "github.com/codegraphdb/codegraph/api/codegraph/admin/v1"
	peerv1 "github.com/codegraphdb/codegraph/api/codegraph/peer/v1"
	"github.com/codegraphdb/codegraph/cluster"
	"github.com/codegraphdb/codegraph/graph"
	"github.com/codegraphdb/codegraph/internal/eventually"
	"github.com/codegraphdb/codegraph/shard"
)

// leaderAmong waits for the node among nodes that leads a shard and can prove it.
func leaderAmong(t *testing.T, shard uint64, nodes ...*testNode) (found *testNode) {
	t.Helper()
	eventually.Nil(t, fmt.Sprintf("shard %d has a leader", shard), func() error {
		for _, n := range nodes {
			if r := n.groups.Get(shard); r != nil && r.LeaderTerm() != 0 {
				found = n
				return nil
			}
		}
		return fmt.Errorf("none of %d nodes leads it", len(nodes))
	})
	return found
}

// firstShard returns the shard that a repository's rows are in.
func firstShard(n *testNode) *cluster.Descriptor {
	return &n.meta.state.Snapshot().Map().Shards[0]
}

// replacedBy waits until a node has another replica of a shard than rep, and it votes.
func replacedBy(t *testing.T, nodes []*testNode, n *testNode, shard uint64, rep cluster.Replica) {
	t.Helper()
	eventually.Nil(t, "the corrupt replica is replaced", func() error {
		if r := n.groups.Get(shard); r == nil || r.Self() == rep {
			return fmt.Errorf("%v", n.groups.Corrupt())
		}
		for _, other := range nodes {
			d := other.meta.state.Snapshot().Map().Shard(shard)
			if now, ok := d.Replica(n.id()); !ok || now == rep || len(d.Replicas) != 3 {
				return fmt.Errorf("the map says %+v", d)
			}
		}
		return nil
	})
}

// TestDivergedReplica: a replica that differs from the other two is named, condemned by its own
// node and replaced; while it is there it does not win.
func TestDivergedReplica(t *testing.T) {
	t.Parallel()
	nodes := three(t)
	ingestFile(nodes[0], "r", "1", file("p", nil, "A", "B"))
	sameDigests(t, nodes...)
	id := firstShard(nodes[0]).ID
	bad := others(nodes, leaderAmong(t, id, nodes...))[0]
	rep := bad.groups.Get(id).Self()

	_, check := verified(t, nodes, id)
	if len(check.GetReplicas()) != 3 {
		t.Fatal(check)
	}
	for _, r := range check.GetReplicas() {
		if r.GetDiverged() || r.GetError() != "" || r.GetDigest() != check.Replicas[0].GetDigest() {
			t.Errorf("equal replicas: %v", r)
		}
	}
	allVerified(t, nodes)
	leader, check := skipped(t, nodes, bad, id)
	for _, r := range check.GetReplicas() {
		if r.GetDiverged() != (r.GetReplica() == rep.ServerID()) {
			t.Errorf("%v; the bad one is %s", r, rep.ServerID())
		}
	}
	if m := leader.integrity.Metrics(); m.Diverged != 1 {
		t.Errorf("metrics are %+v", m)
	}
	replacedBy(t, nodes, bad, id, rep)
	sameDigests(t, nodes...)
}

// skipped has a replica take an entry that is not in the log for the next one, and skip that. It
// does so again if the next one was there already or said nothing, until the replica differs.
func skipped(t *testing.T, nodes []*testNode, bad *testNode, id uint64) (leader *testNode,
	check *peerv1.VerifyResponse) {
	t.Helper()
	differs := func(r *peerv1.ReplicaDigest) bool { return r.GetDiverged() }
	for !slices.ContainsFunc(check.GetReplicas(), differs) {
		state := bad.groups.Get(id).State()
		applied, term := state.Applied()
		if _, err := state.Apply([]shard.Entry{{Index: applied + 1, Term: term}}); err != nil {
			t.Fatal(err)
		}
		writeRows(t, nodes, id)
		leader, check = verified(t, nodes, id)
	}
	return leader, check
}

// allVerified compares all shards through each node, whoever leads them.
func allVerified(t *testing.T, nodes []*testNode) {
	t.Helper()
	for _, n := range nodes {
		admin := &adminServer{node: n.Node}
		resp, err := admin.VerifyShards(call(t), &adminv1.VerifyShardsRequest{AllShards: true})
		want := len(n.meta.state.Snapshot().Map().Shards)
		if err != nil || len(resp.GetShards()) != want {
			t.Fatalf("%d shards of %d, %v", len(resp.GetShards()), want, err)
		}
		for _, s := range resp.GetShards() {
			if s.GetError() != "" || len(s.GetReplicas()) != 3 {
				t.Fatal(s)
			}
			for _, r := range s.GetReplicas() {
				if r.GetDiverged() || r.GetError() != "" ||
					r.GetDigest() != s.GetReplicas()[0].GetDigest() {
					t.Errorf("shard %d: %v", s.GetShardId(), r)
				}
			}
		}
	}
}

// verified compares the replicas of a shard at whichever node leads it.
func verified(t *testing.T, nodes []*testNode, id uint64) (at *testNode,
	found *peerv1.VerifyResponse) {
	t.Helper()
	eventually.Nil(t, "the replicas are compared", func() (err error) {
		at = leaderAmong(t, id, nodes...)
		found, err = at.integrity.Verify(call(t), &peerv1.VerifyRequest{ShardId: id})
		return err
	})
	return at, found
}

// writeRows writes something into a shard, so that replicas that skip it differ.
func writeRows(t *testing.T, nodes []*testNode, id uint64) {
	t.Helper()
	before := leaderAmong(t, id, nodes...).groups.Get(id).State().Totals().Rows
	for i := 0; ; i++ {
		ingestFile(nodes[0], fmt.Sprintf("w%d", i), "1", file(fmt.Sprintf("q%d", i), nil, "C", "D"))
		if leaderAmong(t, id, nodes...).groups.Get(id).State().Totals().Rows != before {
			return
		}
	}
}

// TestDamagedTable: a flipped byte in a table of one replica is found by a scrub; the replica is
// condemned and replaced, the node lives on, and serves.
func TestDamagedTable(t *testing.T) {
	t.Parallel()
	nodes := three(t)
	ingestFile(nodes[0], "r", "1", file("p", nil, "A", "B"))
	sameDigests(t, nodes...)
	id := firstShard(nodes[0]).ID
	bad := leaderAmong(t, id, nodes...)
	r := bad.groups.Get(id)
	if err := bad.integrity.Scrub(call(t), id); err != nil {
		t.Fatal(err)
	}
	if _, err := r.State().Flush(); err != nil {
		t.Fatal(err)
	}
	var err error
	eventually.Nil(t, "a scrub finds it", func() error { // a compaction may remove what was flipped
		flipTables(t, bad.dir.Shard(id, "db"))
		if err = bad.integrity.Scrub(call(t), id); err == nil {
			return fmt.Errorf("all is well")
		}
		return nil
	})
	if !graph.IsKind(err, graph.KindCorrupt) || !strings.Contains(err.Error(), ".sst") {
		t.Errorf("a scrub says %v", err)
	}
	replacedBy(t, nodes, bad, id, r.Self())
	sameDigests(t, nodes...)
	ingestFile(bad, "s", "1", file("q", nil, "C"))
	if m := bad.integrity.Metrics(); m.Damaged != 1 || m.Scrubs == 0 {
		t.Errorf("metrics are %+v", m)
	}
}

// flipTables flips a byte in the middle of every table below dir.
func flipTables(t *testing.T, dir string) {
	t.Helper()
	names, err := filepath.Glob(filepath.Join(dir, "*", "*.sst"))
	if err != nil || len(names) == 0 {
		t.Fatal("no tables", err)
	}
	for _, name := range names {
		f, err := os.OpenFile(name, os.O_RDWR, 0)
		if err != nil {
			continue // gone
		}
		one := make([]byte, 1)
		if _, err := f.ReadAt(one, 200); err == nil {
			one[0] ^= 1
			if _, err := f.WriteAt(one, 200); err != nil {
				t.Fatal(err)
			}
		}
		f.Close()
	}
}

// TestCorruptStaysOut: a replica that is condemned is not opened by the next process either.
func TestCorruptStaysOut(t *testing.T) {
	t.Parallel()
	nodes := three(t)
	ingestFile(nodes[0], "r", "1", file("p", nil, "A", "B"))
	id := firstShard(nodes[0]).ID
	bad := nodes[2]
	rep := bad.groups.Get(id).Self()
	bad.groups.Condemn(id, graph.Errorf("test", graph.KindCorrupt, "a test says so"))
	eventually.Nil(t, "the replica is condemned", func() error {
		if c := bad.groups.Corrupt(); len(c) != 1 || c[0].Replica != rep {
			return fmt.Errorf("%v", c)
		}
		return nil
	})
	bad.crash()
	nodes[2] = bad.again(gossipAddrs(nodes[:2]...)...)
	eventually.Nil(t, "it is replaced", func() error {
		r := nodes[2].groups.Get(id)
		switch {
		case r == nil:
			return fmt.Errorf("%v", nodes[2].groups.Corrupt())
		case r.Self() == rep:
			t.Fatal("it is opened again")
		}
		return nil
	})
	replacedBy(t, nodes, nodes[2], id, rep)
	sameDigests(t, nodes...)
}
