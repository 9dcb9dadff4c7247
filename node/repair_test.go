package node

import (
	"bytes"
	"context"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"cloud.google.com/go/longrunning/autogen/longrunningpb"
	"golang.org/x/sync/errgroup"

	adminv1 "github.com/codegraphdb/codegraph/api/codegraph/admin/v1"
	"github.com/codegraphdb/codegraph/cluster"
	"github.com/codegraphdb/codegraph/graph"
	"github.com/codegraphdb/codegraph/internal/eventually"
)

// flip changes bytes in the middle of the largest file below a directory with a suffix.
func flip(t *testing.T, dir, suffix string) {
	t.Helper()
	best, most := "", int64(-1)
	err := filepath.Walk(dir, func(name string, st fs.FileInfo, err error) error {
		if err == nil && strings.HasSuffix(name, suffix) && st.Size() > most {
			best, most = name, st.Size()
		}
		return err
	})
	if err != nil || most < 1 {
		t.Fatalf("no %s in %s: %v", suffix, dir, err)
	}
	flipAt(t, best, most/2)
}

func flipAt(t *testing.T, name string, at int64) {
	t.Helper()
	f, err := os.OpenFile(name, os.O_RDWR, 0)
	if err != nil {
		t.Fatal(err)
	}
	defer f.Close()
	b := make([]byte, 32)
	n, err := f.ReadAt(b, at)
	if n == 0 {
		t.Fatal(err)
	}
	for i := range b[:n] {
		b[i] ^= 0xa5
	}
	if _, err := f.WriteAt(b[:n], at); err != nil {
		t.Fatal(err)
	}
}

// repaired waits until no replica of the nodes is corrupt and each has another incarnation of the
// shards named.
func repaired(t *testing.T, nodes []*testNode, hurt *testNode, shards ...uint64) {
	t.Helper()
	eventually.Nil(t, "corrupt replicas are replaced", func() error {
		if c := hurt.groups.Corrupt(); len(c) > 0 {
			return fmt.Errorf("%d corrupt, %v", len(c), c[0].Err)
		}
		for _, n := range nodes {
			if open, _ := n.meta.state.Snapshot().Operators(); len(open) > 0 {
				return fmt.Errorf("%v", *open[0])
			}
		}
		for _, s := range shards {
			r := hurt.groups.Get(s)
			if r == nil || r.Self().Incarnation < 2 {
				return fmt.Errorf("shard %d: not replaced", s)
			}
		}
		return nil
	})
}

// repairsOf lists the operators that the cluster started by itself.
func repairsOf(n *testNode) (out []*adminv1.Operator, err error) {
	resp, err := n.longRunning().ListOperations(call(n.t), &longrunningpb.ListOperationsRequest{})
	for _, op := range resp.GetOperations() {
		o := &adminv1.Operator{}
		if op.GetMetadata().UnmarshalTo(o) == nil && o.GetReason() != "" {
			out = append(out, o)
		}
	}
	return out, err
}

// damage stops a node, has its files damaged, starts it again and wants it repaired, while the
// others go on and nobody gives a wrong answer.
func damage(t *testing.T, shards []uint64, hurt func(n *testNode)) {
	nodes := three(t)
	for i := range 8 {
		name := fmt.Sprintf("p%d", i)
		ingestFile(nodes[0], "r"+name, "1", file(name, nil, "A", "B"))
	}
	bad := others(nodes, metaLeader(t, nodes...))[0]
	rest := others(nodes, bad)
	for _, s := range shards { // what lies in files, not in the log alone
		if err := bad.groups.Get(s).State().Persist(bad.groups.Get(s).AppliedIndex()); err != nil {
			t.Fatal(err)
		}
	}
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	var g errgroup.Group
	for _, n := range rest {
		eventually.Nil(t, "it is there", func() error { return visible(n, "p7.B") })
		g.Go(func() error { return readUntil(ctx, n, "p7.B") })
	}
	bad.crash()
	hurt(bad)
	bad = bad.again(gossipAddrs(rest...)...)
	eventually.Nil(t, "the node comes up", func() error {
		if p := bad.unready(); len(p) > 0 {
			return fmt.Errorf("%q", p)
		}
		return visible(bad, "p7.B")
	})
	g.Go(func() error { return readUntil(ctx, bad, "p7.B") })
	nodes = append(rest, bad)
	repaired(t, nodes, bad, shards...)
	ingestFile(bad, "later", "1", file("later", nil, "L"))
	cancel()
	if err := g.Wait(); err != nil {
		t.Errorf("a read: %v", err)
	}
	sameDigests(t, nodes...)
	list, err := repairsOf(rest[0])
	if err != nil || len(list) < len(shards) || !strings.HasPrefix(list[0].GetReason(), "corrupt: ") {
		t.Errorf("%v, %v", list, err)
	}
}

// A replica with a damaged file is replaced by itself.
func TestCorruptTableIsRepaired(t *testing.T) {
	t.Parallel()
	damage(t, []uint64{3}, func(n *testNode) { flip(t, n.dir.Shard(3), ".sst") })
}

// A record of the log that is not its torn tail is damaged: the replicas that it concerns never
// vote again, and are replaced (rule 5.3).
func TestRule5_3DamagedLogRecord(t *testing.T) {
	t.Parallel()
	damage(t, nil, func(n *testNode) {
		name := segments(t, n)[0]
		data, err := os.ReadFile(name)
		if err != nil {
			t.Fatal(err)
		}
		flipAt(t, name, int64(len(bytes.TrimRight(data, "\x00")))/2) // the file is preallocated
	})
}

// The log of a whole node cannot be read: all its replicas are replaced, a few at a time.
func TestRule5_3DamagedLog(t *testing.T) {
	t.Parallel()
	var all []uint64
	for s := uint64(1); s <= testShards; s++ {
		all = append(all, s)
	}
	damage(t, all, func(n *testNode) {
		for _, name := range segments(t, n) {
			flipAt(t, name, 0)
			flipAt(t, name, 4096)
		}
	})
}

// segments returns the files of a node's Raft log that have content, oldest first.
func segments(t *testing.T, n *testNode) (out []string) {
	t.Helper()
	names, err := filepath.Glob(n.dir.Join("raftlog", "*.seg"))
	for _, name := range names {
		if st, err := os.Stat(name); err == nil && st.Size() > 0 {
			out = append(out, name)
		}
	}
	if err != nil || len(out) == 0 {
		t.Fatalf("%q, %v", names, err)
	}
	return out
}

// An operator that is removing a replica cannot be cancelled: the replica may be gone.
func TestCancelWhileRemoving(t *testing.T) {
	t.Parallel()
	nodes := three(t)
	gone := others(nodes, metaLeader(t, nodes...))[0]
	rest := others(nodes, gone)
	over(rest[1], change(rest[0], takeReplica, 1, "", rest[0].id()))
	id := change(rest[0], takeReplica, 1, "", gone.id())
	reach(rest[0], id, cluster.StepRemove)
	err := cancelOperator(rest[1], id)
	if o, oerr := operator(rest[0], id); oerr == nil && o.GetStep() == string(cluster.StepRemove) {
		wantError(t, "at remove", err, graph.KindConflict, "is removing the replica",
			"cannot be cancelled", "let it finish")
	} else {
		wantError(t, "done meanwhile", err, graph.KindConflict)
	}
	over(rest[0], id)
}
