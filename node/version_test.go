package node

import (
	"testing"

	"github.com/codegraphdb/codegraph"
	ingestv1 "github.com/codegraphdb/codegraph/api/codegraph/ingest/v1"
	"github.com/codegraphdb/codegraph/cluster"
	"github.com/codegraphdb/codegraph/graph"
	"github.com/codegraphdb/codegraph/graph/document"
	"github.com/codegraphdb/codegraph/internal/eventually"
)

func TestFinalize(t *testing.T) {
	t.Parallel()
	nodes := three(t, twoShards, func(o *Options) {
		if len(o.Join) == 2 {
			o.MaxClusterVersion = 1
		}
	})
	s, old := newSearcher(t, nodes[0]), nodes[2]
	s.ingest("shop", shopTree(), codegraph.IndexDefault)
	_, err := s.Search(call(t), byText("calendar"))
	wantKind(t, err, graph.KindConflict, "cgctl upgrade finalize")
	refusesNewFormats(t, nodes[0])

	_, err = s.FinalizeUpgrade(call(t))
	wantKind(t, err, graph.KindConflict, old.id()+" (test) supports only version 1")
	old.stop()
	_, err = s.FinalizeUpgrade(call(t))
	wantKind(t, err, graph.KindConflict, old.id()+" does not respond")
	_, err = nodes[0].proposeMeta(call(t), &cluster.Finalize{Version: cluster.VersionSearch,
		Members: []string{nodes[0].id(), nodes[1].id()}})
	wantKind(t, err, graph.KindConflict, old.id()+" joined")

	old.opts.MaxClusterVersion = 0
	upgraded := old.again(gossipAddrs(nodes[:2]...)...)
	eventually.Nil(t, "finalize", func() error {
		_, err := s.FinalizeUpgrade(call(t))
		return err
	})
	if s.want(byText("calendar"), "").GetTrailer().GetComplete() {
		t.Error("a repository without an index is not reported")
	}
	s.ingest("shop", shopTree(), codegraph.IndexDefault)
	s.want(byText("calendar"), "ParseDate")
	sameDigests(t, nodes[0], nodes[1], upgraded)

	eventually.True(t, "the data directory has the version", func() bool {
		return upgraded.dir.ClusterVersion() == uint32(cluster.LatestVersion)
	})
	upgraded.stop()
	upgraded.opts.MaxClusterVersion = 1
	_, err = Start(upgraded.opts)
	wantKind(t, err, graph.KindForbidden, "supports cluster version 1")

	o := testOptions(t, "d")
	o.BootstrapExpect, o.Join, o.MaxClusterVersion = 0, gossipAddrs(nodes[:2]...), 1
	select {
	case err := <-launch(t, o).Fatal():
		wantKind(t, err, graph.KindForbidden, "supports cluster version 1")
	case <-call(t).Done():
		t.Error("an old node was not refused")
	}
}

func TestFinalizeInSteps(t *testing.T) {
	n := single(t, twoShards, func(o *Options) { o.MaxClusterVersion = 1 })
	for _, step := range []struct{ limit, from, to uint32 }{{2, 1, 2}, {0, 2, 3}, {0, 3, 3}} {
		n.stop()
		n.opts.MaxClusterVersion = int(step.limit)
		n = n.again()
		s := newSearcher(t, n)
		eventually.Nil(t, "the node serves", func() error {
			_, err := s.ClusterVersion(call(t))
			return err
		})
		resp, err := s.FinalizeUpgrade(call(t))
		if err != nil || resp.GetPreviousVersion() != step.from || resp.GetClusterVersion() != step.to {
			t.Fatalf("finalize with %+v: %v, %v", step, resp, err)
		}
	}
}

// refusesNewFormats sends what a client must not send before finalize.
func refusesNewFormats(t *testing.T, n *testNode) {
	t.Helper()
	im := begin(n, "early", "1")
	row := graph.Row{Key: document.Ref{Owner: 1}.Key(graph.RowVectors, 0), Value: []byte{1}}
	commit := im.sealed()
	commit.Search = &ingestv1.SearchCoverage{}
	_, commitErr := n.ingest().Commit(call(t), commit)
	target := im.shardOf(row.Key)
	_, writeErr := im.send(target, im.batch(target, []graph.Row{row}))
	_, openErr := n.ingest().Open(call(t), &ingestv1.OpenRequest{Repo: "shop", Reindex: true})
	_, modelErr := newSearcher(t, n).SetModel(call(t), "builtin", nil)
	for _, err := range []error{told(commitErr), writeErr, told(openErr), modelErr} {
		wantKind(t, err, graph.KindConflict, "needs cluster version 2")
	}
	if err := im.abort(); err != nil {
		t.Fatal(err)
	}
}
