package e2e

import (
	"context"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/codegraphdb/codegraph"
	adminv1 "github.com/codegraphdb/codegraph/api/codegraph/admin/v1"
	queryv1 "github.com/codegraphdb/codegraph/api/codegraph/query/v1"
	"github.com/codegraphdb/codegraph/internal/localcluster"
)

const elasticShards = 6

// managed is a cluster that a test runs through cgctl, as an operator would.
type managed struct {
	*rig
	db *codegraph.Client
}

// newElastic starts one of five nodes, in zones 0, 1, 2, 0 and 1, that place replicas themselves.
func newElastic(t *testing.T) managed {
	founders := 1
	c, err := localcluster.New(filepath.Join(t.TempDir(), "cluster"), localcluster.Options{
		Nodes: 5, Name: "chaos", TLS: true, Binary: filepath.Join(programs, "codegraphd"),
		Args: []string{"--cache-size=32MiB", "--rebalance-interval=500ms",
			fmt.Sprint("--shards=", elasticShards)},
		Launch: func(node int, cmd *exec.Cmd) error {
			cmd.Args = append(cmd.Args, fmt.Sprint("--bootstrap-expect=", founders),
				fmt.Sprint("--locality=region=r,zone=", node%3))
			if founders == 1 { // it would wait for the others, which start later
				cmd.Args = append(cmd.Args, "--join=")
			}
			founders = 0
			return cmd.Start()
		}})
	if err != nil {
		t.Fatal(err)
	}
	r := &rig{Cluster: c, t: t}
	t.Cleanup(r.end)
	r.startNode(0)
	return managed{r, r.client()}
}

// command runs cgctl and checks its exit code and a part of its output.
func (e managed) command(code int, text string, args ...string) {
	e.t.Helper()
	ctx, cancel := context.WithTimeout(e.t.Context(), 3*time.Minute)
	defer cancel()
	if p := e.cgctl(ctx, args...); p.wait() != code || !strings.Contains(fmt.Sprint(p), text) {
		e.t.Fatalf("want exit code %d and %q: %v", code, text, p)
	}
}

func (e managed) id(node int) string {
	e.t.Helper()
	status, err := e.client(node).Status(e.t.Context())
	if err != nil {
		e.t.Fatal(err)
	}
	return status.GetNodeId()
}

func (e managed) placement() *adminv1.Placement {
	e.t.Helper()
	p, err := e.db.Placement(e.t.Context())
	if err != nil {
		e.t.Fatal(err)
	}
	return p
}

// wantShards checks how many shards each node has, as the map says; -1 stands for a stopped node.
func (e managed) wantShards(want ...int) {
	e.t.Helper()
	resp, err := e.db.Shards(e.t.Context(), false)
	held := map[string]int{}
	for _, s := range resp.GetShards() {
		for _, r := range s.GetReplicas() {
			held[r.GetNodeId()]++
		}
	}
	for node, n := range want {
		if n >= 0 && held[e.id(node)] != n {
			e.t.Fatalf("node %d has %d shards, want %d (%v): %v", node, held[e.id(node)], n, err,
				e.placement())
		}
	}
}

// startLoad searches and writes until end is called, which checks that every write is there once.
func (e managed) startLoad(repo string) (end func()) {
	search := func() string {
		resp, err := e.db.Search(e.t.Context(), &queryv1.SearchRequest{Text: "next step",
			Mode: queryv1.Ranking_RANKING_SEMANTIC, Filter: &queryv1.SearchFilter{Repo: repo}})
		if err != nil || len(resp.GetScores()) == 0 {
			e.t.Errorf("search: %v, %v", resp, err)
		}
		return fmt.Sprint(resp.GetSymbols(), resp.GetScores())
	}
	run := func(query string) *codegraph.Result {
		res, err := e.db.QueryAll(e.t.Context(), &queryv1.ExecuteRequest{Query: query})
		if err != nil {
			e.t.Errorf("%s: %v", query, err)
		}
		return res
	}
	ctx, stop := context.WithCancel(e.t.Context())
	want, written := search(), int64(0)
	var wg sync.WaitGroup
	wg.Go(func() {
		for ; ctx.Err() == nil && !e.t.Failed(); time.Sleep(50 * time.Millisecond) {
			run(fmt.Sprintf("CREATE (:Left {n: %d})-[:TO]->(:Right)", written))
			if written++; search() != want {
				e.t.Error("the search result changed")
			}
		}
	})
	e.t.Cleanup(wg.Wait)
	return func() {
		stop()
		wg.Wait()
		res := run("MATCH (a:Left)-[:TO]->(:Right) RETURN count(*), count(DISTINCT a.n)")
		if res != nil && (res.Rows[0][0].GetIntValue() != written ||
			res.Rows[0][1].GetIntValue() != written) {
			e.t.Errorf("%d writes were acknowledged; the graph has %v", written, res.Rows)
		}
		e.t.Logf("%d writes and searches", written)
	}
}

// TestRebalance grows, damages and shrinks a cluster under reads, searches, writes and ingests.
func TestRebalance(t *testing.T) {
	t.Parallel()
	e := newElastic(t)
	still, busy := newTree(t, "still", 12, 5), newTree(t, "busy", 12, 5)
	e.ingest(still)
	e.ingest(busy)
	reader, ingests, endLoad := e.startReader(busy), e.startSeries(busy), e.startLoad("still")
	for i, phase := range []func(){e.grow, e.reshard, e.wipe, e.loseZone, e.shrink} {
		began := time.Now()
		phase()
		t.Logf("phase %d took %v", i+1, time.Since(began).Round(time.Second))
	}
	endLoad()
	reader.end()
	if err := ingests.end(); err != nil {
		t.Error(err)
	}
	checkHistory(t, busy)
	e.checkContent(busy, e.db)
	e.checkContent(still, e.db)
	e.command(0, "", "shard", "verify", "all")
	e.command(0, "no problems", "doctor")

	e.kill(1, 2)
	wait(t, readyWithin, "an unavailable status", func() bool {
		s, err := e.db.Status(t.Context())
		return err == nil && !s.GetReady() && len(s.GetUnavailableShards()) == elasticShards+1
	})
	e.command(5, "unavailable", "status")
	e.command(1, "no quorum", "doctor")
}

func (e managed) grow() {
	e.command(0, "paused", "rebalance", "pause")
	e.startNode(1)
	e.startNode(2)
	e.command(7, "would lose its quorum", "node", "drain", e.id(0))
	e.command(0, "below the replication factor", "rebalance", "set", "--replication-factor=3",
		"--max-moves=8")
	e.wantShards(6, 0, 0)
	e.command(0, "", "rebalance", "run", "--wait")
	e.wantShards(6, 6, 6)

	e.command(0, "", "rebalance", "resume")
	e.start()
	wait(e.t, readyWithin, "a running move", func() bool {
		steps := e.placement().GetSteps()
		return len(steps) > 0 && steps[0].GetOperator() != nil
	})
	e.kill(0) // the founder leads the meta group, and gives up replicas
	e.startNode(0)
	e.command(0, "", "rebalance", "run", "--wait")
	e.wantShards(3, 3, 6, 3, 3)
}

// reshard splits two neighbors, and merges halves that are on different nodes, back to six shards.
func (e managed) reshard() {
	e.command(0, "split 1", "shard", "split", "1", "--dry-run")
	e.command(0, "split 1 into 7, 8", "shard", "split", "1", "--wait")
	e.command(4, "does not exist", "shard", "split", "1")
	e.command(0, "split 2 into 9, 10", "shard", "split", "2", "--wait")
	e.command(7, "not neighbors", "shard", "merge", "7", "10")
	e.command(0, "merge 8, 9 into 11", "shard", "merge", "8", "--wait")
	e.command(0, "merge 10, 3 into 12", "shard", "merge", "10", "3", "--wait")
	e.command(0, "", "rebalance", "run", "--wait")
	e.wantShards(3, 3, 6, 3, 3)
}

func (e managed) wipe() {
	e.kill(2)
	if err := os.RemoveAll(e.DataDir(2)); err != nil {
		e.t.Fatal(err)
	}
	e.startNode(2) // it is ready only when it is refilled
	e.wantShards(3, 3, 6, 3, 3)
}

func (e managed) loseZone() {
	e.kill(0, 3)
	e.command(1, "below the replication factor", "doctor")
	e.command(7, "would lose its quorum", "node", "drain", e.id(2))
	e.wantShards(-1, 3, 6, -1, 3) // within the grace period
	e.command(0, "", "rebalance", "set", "--dead-after=2s", "--wait")
	e.wantShards(-1, 6, 6, -1, 6)
	e.start()
	e.command(0, "", "rebalance", "run", "--wait")
	e.wantShards(3, 3, 6, 3, 3)
}

func (e managed) shrink() {
	leaving := []string{"node", "decommission", e.id(3), e.id(4)}
	e.command(0, "too few nodes", append(slices.Clone(leaving), e.id(2), "--dry-run")...)
	e.command(0, "", append(leaving, "--wait")...)
	e.wantShards(6, 6, 6, 0, 0)
	e.command(0, " decommissioned\n", "node", "list")
	for _, node := range []int{3, 4} {
		if _, err := e.StopNode(node); err != nil {
			e.t.Fatal(err)
		}
	}
	wait(e.t, readyWithin, "three members", func() bool { return len(e.placement().GetNodes()) == 3 })
	e.command(0, "", "node", "drain", e.id(0), "--wait")
	e.command(0, " drain", "node", "list")
	if n := e.metric(0, "codegraph_raft_leader") + e.metric(0, "codegraph_meta_leader"); n != 0 {
		e.t.Errorf("the drained node leads %v groups", n)
	}
}
