package recovery

import (
	"maps"
	"math/rand/v2"
	"strings"
	"testing"

	"github.com/codegraphdb/codegraph/cluster"
	"github.com/codegraphdb/codegraph/graph"
	"github.com/codegraphdb/codegraph/shard"
)

func (r *rig) lengths() [2]int { return [2]int{len(r.logs[0]), len(r.logs[1])} }

// TestAnyPrefixesRecoverWhole cuts the three logs at random. Every commit must be recovered whole
// or not at all, and the catalog must list exactly the revisions whose rows are there.
func TestAnyPrefixesRecoverWhole(t *testing.T) {
	r := newRig(t)
	r.ingest("a", 0, 1)
	first, firstMeta := r.lengths(), len(r.meta)
	r.transact(0)
	r.ingest("b", 0)
	r.ingest("a", 0, 1)
	r.transact(1)
	r.ingest("b", 1)
	whole, err := r.recover(r.survive(2, len(r.meta), r.lengths()))
	if err != nil || len(whole.versions) != 6 {
		t.Fatalf("complete logs give %v, %v", whole.versions, err)
	}
	random, cuts := rand.New(rand.NewPCG(1, 2)), map[graph.Timestamp]bool{}
	between := func(lo, hi int) int { return lo + random.IntN(hi-lo+1) }
	for range 120 {
		meta := between(firstMeta, len(r.meta))
		base := between(2, meta)
		logs := [2]int{between(first[0], len(r.logs[0])), between(first[1], len(r.logs[1]))}
		got, err := r.recover(r.survive(base, meta, logs))
		check(t, err)
		want := maps.Clone(whole.versions)
		maps.DeleteFunc(want, func(at graph.Timestamp, _ int64) bool {
			if told, ok := r.told[at]; ok {
				return at > got.at || logs[0] < told[0] && logs[1] < told[1]
			}
			listed := false
			for _, repo := range got.state.Repositories() {
				rev, _ := repo.At(at)
				listed = listed || rev.Commit == at
			}
			return !listed
		})
		if !maps.Equal(got.versions, want) || len(want) == 0 {
			t.Fatalf("meta %d..%d, logs %v, cut %d: recovered %v, want %v", base, meta, logs, got.at,
				got.versions, want)
		}
		for _, repo := range got.state.Repositories() {
			if at := repo.Current().Commit; got.versions[at] != r.rows[at] {
				t.Fatalf("meta %d..%d, logs %v: %s has no rows at %d", base, meta, logs, repo.Name, at)
			}
		}
		cuts[got.at] = true
	}
	if len(cuts) < 6 {
		t.Errorf("only %d different cuts", len(cuts))
	}
}

func TestNothingCompleteIsDropped(t *testing.T) {
	for name, c := range map[string]struct {
		write   func(*rig)
		missing [2]int // entries at the end of each log
	}{
		"outcomes":            {func(r *rig) { r.ingest("a", 0, 1) }, [2]int{1, 1}},
		"an untouched shard":  {func(r *rig) { r.ingest("a", 0) }, [2]int{0, 0}},
		"resolutions":         {func(r *rig) { r.transact(0) }, [2]int{1, 1}},
		"the commit decision": {func(r *rig) { r.transact(0) }, [2]int{2, 0}},
	} {
		r := newRig(t)
		r.ingest("a", 0, 1)
		c.write(r)
		logs := [2]int{len(r.logs[0]) - c.missing[0], len(r.logs[1]) - c.missing[1]}
		if got, err := r.recover(r.survive(2, len(r.meta), logs)); err != nil || got.at != r.now ||
			len(got.versions) != 2 {
			t.Errorf("without %s: %v at %d, %v", name, got.versions, got.at, err)
		}
	}
}

func TestCollectedHistoryIsRefused(t *testing.T) {
	r := newRig(t)
	r.ingest("a", 0, 1)
	behind := len(r.logs[1])
	r.ingest("a", 0, 1)
	r.propose(&cluster.AdvanceSafepoint{To: r.now})
	r.write(0, shard.EncodeGC(1, 1, shard.GC{Safepoint: r.now, MaxRows: 100}))
	_, err := r.recover(r.survive(2, len(r.meta), [2]int{len(r.logs[0]), behind}))
	if err == nil || !strings.Contains(err.Error(), "garbage collected") {
		t.Fatal(err)
	}
}
