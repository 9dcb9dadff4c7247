package index

import (
	"maps"
	"slices"
	"sync"
	"testing"

	"github.com/codegraphdb/codegraph/graph"
	"github.com/codegraphdb/codegraph/internal/shardsearch"
	"github.com/codegraphdb/codegraph/shard"
)

const plenty = 1 << 30

// Random histories of new and old clients, aborts and garbage collection: a long-lived cache shows
// exactly the model's symbols at every timestamp, with the scores of a cache built from scratch.
func TestHistories(t *testing.T) {
	for seed := range uint64(6) {
		r, warm := newReplica(t, seed), newCache(t, Options{Budget: plenty, LargeRows: 200})
		files, history := map[int][]string{}, map[graph.Timestamp][]string{}
		check := func(at graph.View) {
			t.Helper()
			all := r.search(warm, at, "apple", shardsearch.Request{K: shardsearch.MaxK})
			if got := slices.Sorted(maps.Keys(all)); !slices.Equal(got, history[at.At]) {
				t.Fatalf("seed %d at %d: %d symbols, want %d", seed, at.At, len(got), len(history[at.At]))
			}
			req := shardsearch.Request{K: 5, Vector: r.vector()}
			got := r.search(warm, at, "pear", req)
			want := r.search(newCache(t, Options{Budget: plenty}), at, "pear", req)
			if !maps.Equal(got, want) {
				t.Fatalf("seed %d at %d: got %v, from scratch %v", seed, at.At, got, want)
			}
		}
		for range 40 {
			next, rows := r.randomChange(files)
			outcome := r.write(rows)
			if r.rng.IntN(5) == 0 {
				outcome.Commit = 0
			} else {
				files = next
			}
			history[r.now] = slices.Concat(slices.Collect(maps.Values(files))...)
			slices.Sort(history[r.now])
			check(graph.View{At: r.now, Outcomes: []graph.Outcome{outcome}}) // not delivered yet
			r.apply(shard.EncodeOutcome(1, 0, outcome))
			if r.rng.IntN(6) == 0 {
				r.collect()
				history = map[graph.Timestamp][]string{r.now: history[r.now]}
			}
			check(graph.View{At: slices.Sorted(maps.Keys(history))[r.rng.IntN(len(history))]})
		}
		r.checkReplayAndCleanUp()
	}
}

const historyFiles = 16

func (r *replica) randomChange(files map[int][]string) (next map[int][]string, rows []graph.Row) {
	next = maps.Clone(files)
	for _, n := range r.rng.Perm(historyFiles)[:1+r.rng.IntN(4)] {
		symbols := r.rng.IntN(8)
		if n < 3 && r.rng.IntN(2) == 0 {
			symbols = 300 // the vectors need two rows
		}
		more, names := r.file(n, symbols)
		switch r.rng.IntN(4) {
		case 0: // an old client
			more, names = []graph.Row{manifest(n)}, nil
		case 1: // only the document changes
			more = more[:len(more)-1]
		}
		next[n], rows = names, append(rows, more...)
	}
	return next, rows
}

// checkReplayAndCleanUp checks that batching entries changes nothing, and that an old client's
// deletion leaves no row behind.
func (r *replica) checkReplayAndCleanUp() {
	r.t.Helper()
	other := newReplica(r.t, 0)
	must(other.state.Apply(r.log))
	if got, want := other.state.Totals(), r.state.Totals(); got != want {
		r.t.Fatalf("applied in one call: %+v, one by one: %+v", got, want)
	}
	var rows []graph.Row
	for n := range historyFiles {
		rows = append(rows, graph.Row{Key: manifest(n).Key})
	}
	r.commit(rows)
	r.collect()
	if digest, n := r.state.Digest(); n != 0 || digest != (shard.Digest{}) {
		r.t.Fatalf("%d rows are left, digest %v", n, digest)
	}
}

// Garbage collection removes rows in a pending batch; the next write must not see them.
func TestWriteRightAfterCollection(t *testing.T) {
	r := newReplica(t, 1)
	r.files(1, 2, 1)
	rows, _ := r.file(0, 1)
	r.apply(shard.EncodeOutcome(1, 0, graph.Outcome{Import: r.write(rows).Import}))
	r.collect()
	r.commit([]graph.Row{manifest(0)})
	r.checkReplayAndCleanUp()
}

func TestReleasedCommandRefusesDocuments(t *testing.T) {
	r := newReplica(t, 1)
	b := graph.Batch{Import: 101, Attempt: 1, Seq: 1, Repo: 1}
	b.Rows, _ = r.file(0, 1)
	if err := r.try(shard.EncodeWrite(1, 0, b.Encode())); !graph.IsKind(err, graph.KindInvalid) {
		t.Fatalf("got %v; a released replica refuses this batch", err)
	}
}

func TestRecall(t *testing.T) {
	r, c := newReplica(t, 1), newCache(t, Options{Budget: plenty})
	check := func(what string) {
		t.Helper()
		for _, paths := range [][]string{nil, {"d7"}} { // d7 has 1 % of the files
			const queries = 50
			found := 0
			for range queries {
				req := shardsearch.Request{K: 10, Vector: r.vector(), Filter: shardsearch.Filter{Paths: paths}}
				got := r.search(c, graph.View{At: r.now}, "", req)
				req.Accuracy = shardsearch.AccuracyExact
				for name := range r.search(c, graph.View{At: r.now}, "", req) {
					if _, ok := got[name]; ok {
						found++
					}
				}
			}
			if recall := float64(found) / (10 * queries); recall < 0.99 {
				t.Errorf("%s, paths %v: recall@10 %.3f", what, paths, recall)
			}
		}
	}
	r.files(0, 500, 20)
	check("fresh")
	r.files(0, 100, 20)
	check("20 % replaced")
}

func TestGraphsAreEqualOnReplicas(t *testing.T) {
	opts := Options{Budget: plenty, LargeRows: 500}
	r, warm := newReplica(t, 1), newCache(t, opts)
	req := shardsearch.Request{K: 10, Vector: r.vector(), Accuracy: shardsearch.AccuracyFast}
	for i, step := range []func(){func() { r.files(0, 40, 20) }, func() { r.files(0, 5, 20) },
		r.collect} {
		step()
		cold, at := newCache(t, opts), graph.View{At: r.now}
		if got, want := r.search(warm, at, "", req), r.search(cold, at, "", req); !maps.Equal(got, want) {
			t.Errorf("step %d: got %v, from scratch %v", i, got, want)
		}
		a, b := warm.byRecency()[0].snap.parts[0], cold.byRecency()[0].snap.parts[0]
		if a.graph == nil || b.graph == nil || !slices.Equal(a.keys, b.keys) {
			t.Errorf("step %d: the graphs are missing or cover different rows", i)
		}
	}
}

func TestSmallCommitsReuseSegments(t *testing.T) {
	r, c := newReplica(t, 1), newCache(t, Options{Budget: plenty})
	r.files(0, 200, 5)
	var base *segment
	for n := range 64 {
		r.search(c, graph.View{At: r.now}, "apple", shardsearch.Request{K: 1})
		parts := c.byRecency()[0].snap.parts
		if n > 0 && parts[0].segment != base || len(parts) > 7 {
			t.Fatalf("commit %d: %d segments, base reused: %v", n, len(parts), parts[0].segment == base)
		}
		base = parts[0].segment
		r.files(n, n+1, 5)
	}
}

func TestBudget(t *testing.T) {
	r, probe := newReplica(t, 1), newCache(t, Options{Budget: plenty})
	req := shardsearch.Request{Op: shardsearch.OpStats, K: 1}
	r.files(0, 20, 20)
	before := graph.View{At: r.now}
	must(r.serve(probe, before, req))
	one := probe.Metrics().Bytes
	r.files(0, 20, 20)

	c := newCache(t, Options{Budget: one * 3 / 2})
	var wg sync.WaitGroup
	for _, at := range slices.Repeat([]graph.View{before, {At: r.now}}, 4) {
		wg.Go(func() {
			if got := must(r.serve(c, at, req)).Stats.Docs; got != 400 {
				t.Errorf("%d symbols at %d, want 400", got, at.At)
			}
		})
	}
	wg.Wait()
	if m := c.Metrics(); m.Bytes > one*3/2 || m.Evictions == 0 {
		t.Errorf("%+v with a budget of %d", m, one*3/2)
	}
	if c.Retain(func(uint64) bool { return false }); c.Metrics().Bytes != 0 {
		t.Errorf("%+v after the replica has gone", c.Metrics())
	}
	_, err := r.serve(newCache(t, Options{Budget: one / 2}), before, req)
	if !graph.IsKind(err, graph.KindLimit) {
		t.Errorf("a shard over the budget: %v", err)
	}
}

func TestMalformedDocumentIsReported(t *testing.T) {
	r, c := newReplica(t, 1), newCache(t, Options{Budget: plenty})
	r.commit([]graph.Row{{Key: fileRef(1).Key(graph.RowSymbols, 0), Value: []byte{1, 200, 7}}})
	req := shardsearch.Request{Op: shardsearch.OpRank, K: 9, Vector: r.vector()}
	for _, want := range []int{0, 3} {
		resp := must(r.serve(c, graph.View{At: r.now}, req))
		if resp.Damaged != 1 || len(resp.Candidates) != want {
			t.Errorf("%d damaged, %d candidates; want 1, %d", resp.Damaged, len(resp.Candidates), want)
		}
		r.files(0, 1, 3)
	}
}

func TestLocate(t *testing.T) {
	r, c := newReplica(t, 1), newCache(t, Options{Budget: plenty})
	r.files(0, 16, 1) // from the first slot to the last
	for n := range 17 {
		req := shardsearch.Request{Op: shardsearch.OpLocate}
		req.Document.Owner = fileRef(n).Owner
		resp := must(r.serve(c, graph.View{At: r.now}, req))
		if resp.Found != (n < 16) || resp.Found && resp.Slot != fileRef(n).Slot {
			t.Errorf("file %d: %+v", n, resp)
		}
	}
}
