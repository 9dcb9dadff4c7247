package node

import (
	"fmt"
	"strings"
	"testing"

	"github.com/codegraphdb/codegraph/internal/eventually"
)

// Every pod of a chart with bootstrapExpect=1 has that flag, and the first pod as its join address.
func TestAddedNodeDoesNotBootstrap(t *testing.T) {
	t.Parallel()
	first := single(t)
	add := func(name string) *testNode {
		o := testOptions(t, name)
		o.Join = gossipAddrs(first)
		return launch(t, o)
	}
	wantJoined := func(n *testNode) {
		t.Helper()
		eventually.True(t, "the node belongs to a cluster", func() bool { return n.clusterID() != "" })
		if n.clusterID() != first.clusterID() {
			t.Fatal("the added node started a cluster of its own")
		}
	}
	wantJoined(add("b"))

	first.crash()
	late := add("c")
	eventually.Nil(t, "the node says what it waits for", func() error {
		if p := fmt.Sprint(late.Problems()); !strings.Contains(p, "no answer from "+late.opts.Join[0]) {
			return fmt.Errorf("cluster %q, problems %s", late.clusterID(), p)
		}
		return nil
	})
	first = first.again()
	wantJoined(late)
}

// The first pod of such a chart names only itself, and may lose its volume.
func TestWipedFirstNodeDoesNotBootstrap(t *testing.T) {
	t.Parallel()
	nodes := three(t)
	wiped, rest := nodes[0], nodes[1:]
	cluster, addr := wiped.clusterID(), gossipAddrs(wiped)
	for i := range rest {
		rest[i].crash()
		rest[i] = rest[i].again(addr...)
	}
	ready(t, rest...)
	wiped.crash()
	o := testOptions(t, "new")
	o.Join, o.ListenGossip = addr, addr[0]
	back := launch(t, o)
	eventually.True(t, "the node belongs to a cluster", func() bool { return back.clusterID() != "" })
	if back.clusterID() != cluster {
		t.Fatal("the wiped node started a cluster of its own")
	}
}
