package node

import (
	"context"
	"fmt"
	"os"
	"slices"
	"sync"
	"testing"
	"time"

	"github.com/google/uuid"

	"github.com/codegraphdb/codegraph"
	adminv1 "github.com/codegraphdb/codegraph/api/codegraph/admin/v1"
	queryv1 "github.com/codegraphdb/codegraph/api/codegraph/query/v1"
	writev1 "github.com/codegraphdb/codegraph/api/codegraph/write/v1"
	"github.com/codegraphdb/codegraph/cluster"
	"github.com/codegraphdb/codegraph/graph"
	"github.com/codegraphdb/codegraph/internal/eventually"
	"github.com/codegraphdb/codegraph/node/reads"
	"github.com/codegraphdb/codegraph/node/views"
)

func tryReshard(n *testNode, shards ...uint64) (string, error) {
	req := &adminv1.ReshardRequest{Id: uuid.NewString(), ShardIds: shards}
	_, err := adminv1.NewPlacementServiceClient(n.conn).UpdatePlacement(call(n.t),
		&adminv1.UpdatePlacementRequest{Reshard: req})
	return req.GetId(), told(err)
}

func startReshard(n *testNode, shards ...uint64) string {
	n.t.Helper()
	id, err := tryReshard(n, shards...)
	if err != nil {
		n.t.Fatal(err)
	}
	return id
}

// resharded waits for a split or merge to succeed, and returns the new shards.
func resharded(n *testNode, id string) []uint64 {
	n.t.Helper()
	over(n, id)
	o, err := operator(n, id)
	if err != nil || o.GetCancelled() != "" {
		n.t.Fatalf("%v: %v", o, err)
	}
	return o.GetReshard().GetTargetShardIds()
}

func reshard(n *testNode, shards ...uint64) []uint64 {
	n.t.Helper()
	return resharded(n, startReshard(n, shards...))
}

func shardIDs(n *testNode) (ids []uint64) {
	for _, d := range n.meta.state.Snapshot().Map().Shards {
		ids = append(ids, d.ID)
	}
	return ids
}

func (s searcher) count(query string, o *queryv1.ReadOptions) int64 {
	s.t.Helper()
	res, err := s.QueryAll(call(s.t), &queryv1.ExecuteRequest{Query: query, Options: o})
	if err != nil {
		s.t.Fatalf("%s: %v", query, err)
	}
	return res.Rows[0][0].GetIntValue()
}

const countFunctions = "MATCH (f:Function) RETURN count(f)"

func manyFiles(prefix string, n int) (facts []*graph.OwnerFacts) {
	for i := range n {
		facts = append(facts, file(fmt.Sprint(prefix, i), nil, "F"))
	}
	return facts
}

// Search results, history and concurrent transactions are the same across splits and merges.
func TestSplitAndMergeUnderLoad(t *testing.T) {
	t.Parallel()
	nodes := three(t, twoShards)
	n, s := nodes[0], newSearcher(t, nodes...)
	first := s.ingest("r", randomTree(1, 8), codegraph.IndexDefault)
	token := s.ingest("r", randomTree(2, 12), codegraph.IndexDefault)
	want := s.fingerprint(token, queryv1.Accuracy_ACCURACY_EXACT)
	b := openBank(n)

	ctx, stop := context.WithCancel(t.Context())
	var wg sync.WaitGroup
	defer wg.Wait()
	defer stop()
	var created [2]int64
	for i, query := range []string{"CREATE (:One)", "CREATE (:Two)-[:TO]->(:Other)"} {
		wg.Go(func() {
			for ; ctx.Err() == nil; created[i]++ {
				if _, err := s.QueryAll(call(t), &queryv1.ExecuteRequest{Query: query}); err != nil {
					t.Errorf("%s: %v", query, err)
					return
				}
			}
		})
	}
	wg.Go(func() {
		for ctx.Err() == nil {
			b.transfer(nodes[1])
			b.audit(nodes[2], b.snapshot())
		}
	})
	check := func(shards int) {
		t.Helper()
		if got := shardIDs(n); len(got) != shards {
			t.Fatalf("the shards are %v, want %d", got, shards)
		}
		if s.fingerprint(token, queryv1.Accuracy_ACCURACY_EXACT) != want {
			t.Errorf("search results differ with %d shards", shards)
		}
		if got := s.count(countFunctions, &queryv1.ReadOptions{AsOf: first}); got != 8*12 {
			t.Errorf("the first revision has %d functions with %d shards", got, shards)
		}
	}
	halves := reshard(n, 1)
	check(3)
	merged := reshard(n, 2, halves[1])
	check(2)
	reshard(n, halves[0], merged[0])
	check(1)
	reshard(n, shardIDs(n)[0])
	check(2)
	stop()
	wg.Wait()
	for i, query := range []string{"MATCH (a:One) RETURN count(a)",
		"MATCH (:Two)-[e:TO]->(:Other) RETURN count(e)"} {
		if got := s.count(query, strong()); got != created[i] || got == 0 {
			t.Errorf("%s: %d, but %d writes were acknowledged", query, got, created[i])
		}
	}
	sameDigests(t, nodes...)
}

// An import keeps addressing the shards that it was opened with, as released clients do.
func TestImportAcrossSplits(t *testing.T) {
	t.Parallel()
	nodes := three(t, twoShards, short)
	n, s := nodes[0], newSearcher(t, nodes...)
	im, sealedEarly := begin(n, "r", "r1"), begin(nodes[1], "early", "r1")
	defer im.hold()()
	defer sealedEarly.hold()()
	im.put(manyFiles("a", 20)...)
	sealedEarly.put(manyFiles("early", 10)...)
	early := sealedEarly.sealed()

	halves := reshard(n, 1)
	im.put(manyFiles("b", 20)...)
	quarters := reshard(n, halves[0])
	im.put(manyFiles("c", 20)...)
	merge := startReshard(n, quarters...)
	eventually.Nil(t, "the merge waits for the imports", func() error {
		if o, err := operator(n, merge); err != nil || o.GetError() == "" {
			return fmt.Errorf("%v: %v", o, err)
		}
		return nil
	})
	if got := s.count(countFunctions, strong()); got != 0 {
		t.Fatalf("%d functions are visible before the commit", got)
	}
	im.commit()
	if _, err := sealedEarly.via.Commit(call(t), early); err != nil {
		t.Fatal(err)
	}
	resharded(n, merge)
	for _, node := range nodes {
		if got := newSearcher(t, node).count(countFunctions, strong()); got != 70 {
			t.Errorf("%d functions, want 70", got)
		}
		eventually.Nil(t, "the replaced shards are destroyed", func() error {
			left, err := os.ReadDir(node.dir.Join("shards"))
			if err != nil || len(left) != 3 {
				return fmt.Errorf("%v: %v", left, err)
			}
			return nil
		})
	}
	_, err := im.send(im.open.GetShards()[0], im.batch(im.open.GetShards()[0], nil))
	wantError(t, "a batch after the commit", err, graph.KindConflict, "has ended")
}

// A query that began before a split reads the old shard while it exists, and then fails: it is
// never told that a vertex is absent.
func TestReadAcrossSplit(t *testing.T) {
	t.Parallel()
	n := single(t, short, func(o *Options) { o.Shards = 1 })
	blocker := begin(n, "blocker", "r1") // keeps the retired shard
	release := blocker.hold()
	key := n.mustMutate(newTxn(0, createVertex("A", 1))).GetResults()[0].GetKey()
	view, err := n.viewFor(call(t), strong())
	if err != nil {
		t.Fatal(err)
	}
	stale := n.meta.state.Snapshot().Map()
	lookUp := func(view *views.Read) ([]graph.Vertex, error) {
		src := n.reads.Open(view, reads.Options{Shards: stale})
		defer src.Close()
		return src.Lookup(call(t), []graph.VertexID{graph.IDOf(key)}, false)
	}
	reshard(n, 1)
	n.mustMutate(newTxn(0, setBalance(key, 2)))
	n.wantBalance(key, 2)
	if _, err := n.txns.Latest(call(t), 1, []graph.VertexID{graph.IDOf(key)}); err == nil {
		t.Error("a frozen shard answered a read without a timestamp")
	}
	if vs, err := lookUp(view); err != nil || vs[0].Kind == graph.KindNone {
		t.Errorf("from the retired shard: %v, %v", vs, err)
	}
	release()
	if err := blocker.abort(); err != nil {
		t.Fatal(err)
	}
	eventually.Nil(t, "the retired shard is gone", func() error {
		if vs, err := lookUp(view); !graph.IsKind(err, graph.KindUnavailable) {
			return fmt.Errorf("%v, %v", vs, err)
		}
		return nil
	})
}

// A transaction that is sent again meets other shards than the first time.
func TestRetryAcrossSplitAndMerge(t *testing.T) {
	t.Parallel()
	n := single(t, func(o *Options) { o.Shards = 1 })
	var ops []*writev1.Operation
	for range 40 {
		ops = append(ops, createVertex("A", 1))
	}
	send := func() func() {
		req := newTxn(n.mustMutate(newTxn(0, createVertex("B", 0))).GetToken(), ops[0])
		req.Validate = true // a read of a label has a part in every shard
		req.Reads = []*writev1.ReadEntry{{What: &writev1.ReadEntry_Label{Label: "Absent"}}}
		wide := newTxn(0, ops...)
		want := []uint64{n.mustMutate(req).GetCommitTimestamp(), n.mustMutate(wide).GetCommitTimestamp()}
		return func() {
			got := []uint64{n.mustMutate(req).GetCommitTimestamp(), n.mustMutate(wide).GetCommitTimestamp()}
			if !slices.Equal(got, want) {
				t.Errorf("committed at %v, and again at %v", want, got)
			}
		}
	}
	first := send()
	halves := reshard(n, 1)
	first()
	second := send()
	reshard(n, reshard(n, halves[0])[1], halves[1]) // each waits until no lock is left
	first()
	second()
	reshard(n, shardIDs(n)...)
	first()
	second()
	if got := newSearcher(t, n).count("MATCH (a:A) RETURN count(a)", strong()); got != 82 {
		t.Errorf("%d vertices, want 82", got)
	}
}

// awaitStep returns as soon as the meta leader has an operator at a step, or beyond it.
func awaitStep(n *testNode, id string, steps []cluster.OperatorStep) {
	n.t.Helper()
	_, err := n.meta.state.Wait(call(n.t), func(s *cluster.Snapshot) bool {
		o, ok := s.Operator(id)
		return ok && (slices.Contains(steps, o.Step) || o.Step == cluster.StepDone)
	})
	if err != nil {
		n.t.Fatal(err)
	}
}

// At every step the meta leader dies, or the leader of a source, and returns after the cutover.
func TestReshardSurvivesKills(t *testing.T) {
	t.Parallel()
	nodes := three(t, func(o *Options) { o.Shards = 1 })
	im := begin(nodes[0], "r", "r1")
	im.put(manyFiles("p", 30)...)
	im.commit()
	steps := []cluster.OperatorStep{cluster.StepCheck, cluster.StepDrain, cluster.StepFreeze,
		cluster.StepBuild}
	for round := range 4 * len(steps) { // splits and merges take turns
		victim := metaLeader(t, nodes...)
		sources := shardIDs(victim)
		if round%4 >= 2 { // a participant, the leader of a source if possible
			rest := others(nodes, victim)
			if victim = rest[0]; rest[1].txns.Leads(sources[0]) {
				victim = rest[1]
			}
		}
		rest := others(nodes, victim)
		id := startReshard(rest[0], sources...)
		awaitStep(victim, id, steps[round/4:])
		victim.crash()
		resharded(rest[0], id)
		rest[0].mustMutate(newTxn(0, createVertex("A", 1)))
		nodes = append(rest, victim.again(gossipAddrs(rest...)...))
		ready(t, nodes...)
		const countAll = "MATCH (a) WHERE a:A OR a:Function RETURN count(a)"
		if got := newSearcher(t, nodes[2]).count(countAll, strong()); got != int64(31+round) {
			t.Fatalf("round %d: %d vertices", round, got)
		}
	}
	sameDigests(t, nodes...)
}

// A cancelled split gives the shard back to writers.
func TestCancelSplit(t *testing.T) {
	t.Parallel()
	n := single(t, func(o *Options) { o.Shards = 1 })
	obstacle := n.dir.Shard(2, "CORRUPT") // the first target cannot be opened
	if err := os.MkdirAll(obstacle, 0o755); err != nil {
		t.Fatal(err)
	}
	id := startReshard(n, 1)
	reach(n, id, cluster.StepBuild)
	_, err := tryReshard(n, 1)
	wantError(t, "a second split", err, graph.KindConflict, "already part of a split")
	if err := cancelOperator(n, id); err != nil {
		t.Fatal(err)
	}
	n.mustMutate(newTxn(0, createVertex("A", 1)))
	over(n, id)
	if got := reshard(n, 1); !slices.Equal(got, []uint64{4, 5}) {
		t.Errorf("the next split made shards %v", got)
	}
	if got := newSearcher(t, n).count("MATCH (a:A) RETURN count(a)", strong()); got != 1 {
		t.Errorf("%d vertices", got)
	}
}

func TestReshardRefusals(t *testing.T) {
	t.Parallel()
	n := single(t, func(o *Options) { o.Shards = 3 })
	for _, c := range []struct {
		shards []uint64
		kind   graph.ErrorKind
		says   string
	}{
		{nil, graph.KindInvalid, "one shard"},
		{[]uint64{0}, graph.KindInvalid, "one shard"},
		{[]uint64{1, 1}, graph.KindInvalid, "different"},
		{[]uint64{1, 2, 3}, graph.KindInvalid, "one shard"},
		{[]uint64{9}, graph.KindNotFound, "shard 9"},
		{[]uint64{1, 3}, graph.KindConflict, "not neighbors"},
	} {
		_, err := tryReshard(n, c.shards...)
		wantError(t, fmt.Sprint(c.shards), err, c.kind, c.says)
	}
	old := single(t, twoShards, func(o *Options) { o.MaxClusterVersion = 1 })
	_, err := tryReshard(old, 1)
	wantError(t, "before finalize", err, graph.KindConflict, "cluster version 2")
}

func TestSplitBySize(t *testing.T) {
	t.Parallel()
	n := single(t, func(o *Options) { o.Shards, o.RebalanceInterval = 1, 50*time.Millisecond })
	s := newSearcher(t, n)
	s.ingest("r", randomTree(1, 60), codegraph.IndexDefault)
	state := n.groups.Get(1).State()
	_, err := state.Flush()
	size, sizeErr := state.LiveBytes()
	if err != nil || sizeErr != nil {
		t.Fatal(err, sizeErr)
	}
	limit := &adminv1.UpdatePlacementRequest{SplitSize: int64(size) * 4 / 5}
	if _, err := s.UpdatePlacement(call(t), limit); err != nil {
		t.Fatal(err)
	}
	eventually.Nil(t, "the shard is split once", func() error {
		p, err := s.Placement(call(t))
		if ids := shardIDs(n); err != nil || len(p.GetSteps()) > 0 || len(ids) != 2 {
			return fmt.Errorf("shards %v, %v: %v", ids, p, err)
		}
		return nil
	})
	_, err = tryReshard(n, shardIDs(n)...)
	wantError(t, "a merge above the split size", err, graph.KindConflict, "split again")
}
