package node

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	adminv1 "github.com/codegraphdb/codegraph/api/codegraph/admin/v1"
	"github.com/codegraphdb/codegraph/graph"
	"github.com/codegraphdb/codegraph/internal/eventually"
	"github.com/codegraphdb/codegraph/node/group"
	"github.com/codegraphdb/codegraph/shard"
)

// copyOf copies a directory of a stopped node.
func copyOf(t *testing.T, dir string) string {
	t.Helper()
	to := filepath.Join(t.TempDir(), "copy")
	if err := os.CopyFS(to, os.DirFS(dir)); err != nil {
		t.Fatal(err)
	}
	return to
}

func awaitFatal(n *testNode) (err error) {
	n.t.Helper()
	select {
	case err = <-n.Fatal():
	case <-call(n.t).Done():
		n.t.Fatal("the node keeps running")
	}
	n.crash()
	return err
}

func TestCopiedDirectoryDoesNotStart(t *testing.T) {
	t.Parallel()
	nodes := three(t, twoShards)
	nodes[2].stop()
	o := testOptions(t, "twin")
	o.DataDir, o.Join = copyOf(t, nodes[2].opts.DataDir), gossipAddrs(nodes[:2]...)
	o.BootstrapExpect = 3
	nodes[2] = nodes[2].again(o.Join...)
	ready(t, nodes...)

	twin := launch(t, o)
	wantError(t, "the copy", awaitFatal(twin), graph.KindConflict, "is already running at")
	if open, _ := twin.groups.List(); len(open) > 0 || twin.meta.running() {
		t.Error("the copy opened Raft groups")
	}
	nodes[2].mustMutate(newTxn(0, createVertex("A", 1)))
}

// Two volumes are rolled back and elect a leader without an acknowledged write. The third node
// keeps the write.
func TestRolledBackVolumes(t *testing.T) {
	t.Parallel()
	nodes := three(t, func(o *Options) { o.Shards = 1 })
	var old [2]string
	for i := range old {
		nodes[i].stop()
		old[i] = copyOf(t, nodes[i].opts.DataDir)
		nodes[i] = nodes[i].again(gossipAddrs(others(nodes, nodes[i])...)...)
		ready(t, nodes...)
	}
	for range 3 {
		nodes[0].mustMutate(newTxn(0, createVertex("A", 1)))
	}
	sameDigests(t, nodes...)
	witness := nodes[2]
	digest, _ := witness.groups.Get(1).State().Digest()
	term := witness.groups.Get(1).Term()
	seeds := gossipAddrs(nodes[:2]...)
	for _, n := range []*testNode{witness, nodes[0], nodes[1]} {
		if _, err := n.groups.Get(1).State().Flush(); err != nil {
			t.Fatal(err)
		}
		n.crash()
	}
	for i := range old {
		nodes[i].opts.DataDir = old[i]
		nodes[i] = nodes[i].again(seeds...)
	}
	ready(t, nodes[:2]...)
	// Raft cannot tell two entries with one index and term apart, so the term must rise first.
	eventually.Nil(t, "the new history has a higher term", func() error {
		_, _ = nodes[0].admin().TransferLeader(call(t), &adminv1.TransferLeaderRequest{AllShards: true})
		if now := nodes[0].groups.Get(1).Term(); now <= term {
			return fmt.Errorf("term %d", now)
		}
		return nil
	})
	for range 5 {
		nodes[0].mustMutate(newTxn(0, createVertex("B", 1)))
	}

	witness = witness.again(seeds...)
	eventually.Nil(t, "the conflict is reported", func() error {
		p, err := client(t, nodes[0]).Placement(call(t))
		if err != nil || !strings.Contains(p.String(), "writes that the leaders of shard 1") {
			return fmt.Errorf("%v: %v", p, err)
		}
		return nil
	})
	if repairs := witness.corruptReplicas(); len(repairs) > 0 {
		t.Errorf("the replica is reported for replacement: %v", repairs)
	}
	witness.crash()
	kept, err := shard.Open(witness.dir.Shard(1, "db"), shard.Options{ID: 1})
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = kept.Close() }()
	if now, _ := kept.Digest(); now != digest {
		t.Error("the replica's rows have changed")
	}
}

func TestDivergedMetaGroupStopsTheNode(t *testing.T) {
	t.Parallel()
	n := single(t, twoShards)
	n.fatal(fmt.Errorf("meta group: %w", group.ErrDiverged))
	if err := awaitFatal(n); !errors.Is(err, group.ErrDiverged) {
		t.Fatal(err)
	}
	_, err := Start(n.opts)
	wantError(t, "a restart", err, graph.KindConflict, "the cluster has lost")
}
