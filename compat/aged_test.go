//go:build compat && aged

package compat

import (
	"strings"
	"testing"
	"time"
)

// TestAged takes one cluster through its history. After each step, every read must give what it
// gives on a fresh cluster that was handed only the outcome. The short form has one node, and
// compares only at the checkpoints.
func TestAged(t *testing.T) {
	nodes := []release{previous, previous, previous}
	if testing.Short() {
		nodes = nodes[:1]
	}
	aged := newAged(startWithShards(t, 2, nodes...))
	var outcomes []func(*agedFixture)
	var want []result
	for _, step := range history {
		began := time.Now()
		step.age(aged)
		if step.outcome != nil {
			outcomes, want = append(outcomes, step.outcome), nil
		}
		if testing.Short() && !step.checkpoint {
			continue
		}
		if want == nil {
			want = freshResults(t, outcomes)
		}
		aged.wantResults(step.name, want)
		t.Logf("%s: %d reads compared, in %.0f s", step.name, len(want), time.Since(began).Seconds())
	}
}

// freshResults starts a node of this tree, applies outcomes and returns the results of all reads.
func freshResults(t *testing.T, outcomes []func(*agedFixture)) []result {
	t.Helper()
	fresh := newAged(startWithShards(t, 1, current))
	for _, outcome := range outcomes {
		outcome(fresh)
	}
	results := fresh.results()
	fresh.must(fresh.Kill(0))
	return results
}

func (f *agedFixture) wantResults(step string, fresh []result) {
	f.t.Helper()
	for i, got := range f.results() {
		if differences := got.differences(fresh[i], f.released); len(differences) > 0 {
			f.t.Errorf("after %s: %s differs from a fresh cluster:\n%s", step, got.name,
				strings.Join(differences[:min(len(differences), 6)], "\n"))
		}
	}
}
