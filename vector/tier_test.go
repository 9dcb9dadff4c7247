package vector

import (
	"cmp"
	"crypto/sha256"
	"fmt"
	"os"
	"testing"

	"github.com/codegraphdb/codegraph/vector/kernel"
)

func TestTierFollowsTheEnvironment(t *testing.T) {
	want := cmp.Or(os.Getenv(tierVariable), kernel.Supported()[0].Name)
	if err := CheckTier(); err != nil || Tier() != want {
		t.Errorf("got tier %s and error %v, want %s", Tier(), err, want)
	}
}

// A fixed digest compares architectures, which cannot run in one process. If it changes, replicas
// that run different releases can return different approximate results.
func TestTiersAgree(t *testing.T) {
	const want = "caebe394bbc433dd"
	eachTier(t, func(t *testing.T) {
		var trace []byte
		for _, dim := range []int{5, 100, 300} {
			s := newSource(shape{dim: dim, cluster: 1}, 1)
			scanned, linked := s.segment(s.awkwardRecords(900)), s.segment(s.awkwardRecords(200))
			graph := must(linked.BuildGraph(t.Context()))
			trace = fmt.Appendf(trace, "%x %v %v", scanned.signs, scanned.inverses, graph.nodes)
			parts := []Part{{scanned, s.filter(900, 90), nil}, {linked, nil, graph}}
			for effort := range 10 {
				q := s.query()
				trace = fmt.Append(trace, q.codes, q.table, q.cutoff(ScoreOne/2, headMargin),
					results(t, q, parts, Options{K: 30, Effort: 5 * effort}))
			}
		}
		if got := fmt.Sprintf("%.8x", sha256.Sum256(trace)); got != want {
			t.Errorf("got digest %s, want %s", got, want)
		}
	})
}
