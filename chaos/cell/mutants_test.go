package cell

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/codegraphdb/codegraph/chaos/check"
	"github.com/codegraphdb/codegraph/chaos/report"
	"github.com/codegraphdb/codegraph/internal/planted"
)

// mutants makes runs that do nothing but leave a verdict of one checker, and lists them.
func mutants(t *testing.T, trials []Trial, say func(of Trial, bug planted.Bug) check.Result) (
	m *Mutants, ran func() []string) {
	t.Helper()
	var mu sync.Mutex
	var all []string
	m = &Mutants{Trials: trials, Seeds: []uint64{1, 2}, Commit: "abc", Root: t.TempDir(),
		Out: &bytes.Buffer{},
		Run: func(_ context.Context, of Trial, bug planted.Bug, seed uint64, dir string) error {
			mu.Lock()
			defer mu.Unlock()
			all = append(all, fmt.Sprintf("%d %s %s", seed, of.Cell, bug))
			r := say(of, bug)
			text, err := json.Marshal(check.Verdict{Valid: r.Valid, Results: []check.Result{r}})
			if err != nil {
				return err
			}
			if err := os.MkdirAll(dir, 0o755); err != nil {
				return err
			}
			return os.WriteFile(filepath.Join(dir, report.VerdictFile), text, 0o600)
		}}
	return m, func() []string {
		mu.Lock()
		defer mu.Unlock()
		return slices.Clone(all)
	}
}

// found is what a checker says of a run with a bug, and of one without.
func found(by string, bug planted.Bug) check.Result {
	if bug == "" {
		return check.Result{Checker: by, Valid: check.True}
	}
	return check.Result{Checker: by, Valid: check.False}
}

// twoTrials are of one cell.
func twoTrials() []Trial {
	of := Cell{Workload: "W3", Nemesis: "none"}
	return []Trial{{planted.IgnoreLocks, of, time.Second, "bank"},
		{planted.LostUpdate, of, time.Second, "bank"}}
}

// TestTrialsShareCleanRuns wants whole seeds, one after the other, each with one run without a bug
// for all trials of a cell; but not for those whose faults last longer.
func TestTrialsShareCleanRuns(t *testing.T) {
	m, ran := mutants(t, twoTrials(), func(_ Trial, bug planted.Bug) check.Result {
		return found("bank", bug)
	})
	if good, err := m.Do(t.Context()); err != nil || !good {
		t.Fatalf("good %v, %v:\n%s", good, err, m.Out)
	}
	want := []string{"1 W3/none ignore-locks", "1 W3/none lost-update", "1 W3/none ",
		"2 W3/none ignore-locks", "2 W3/none lost-update", "2 W3/none "}
	if !slices.Equal(ran(), want) {
		t.Errorf("runs are %q, want %q", ran(), want)
	}
	m.Trials[0].Cell.Rounds = 3
	if good, err := m.Do(t.Context()); err != nil || !good || len(ran()) != len(want)+4 {
		t.Errorf("good %v, %v, runs are %q", good, err, ran())
	}
}

// TestCaughtByItsChecker wants a bug to be missed that another checker finds, or in one seed only
// (CE6).
func TestCaughtByItsChecker(t *testing.T) {
	times := 0
	for name, say := range map[string]func(planted.Bug) check.Result{
		"another": func(bug planted.Bug) check.Result { return found("logs", bug) },
		"one seed": func(bug planted.Bug) check.Result {
			if bug == planted.LostUpdate {
				if times++; times > 1 {
					bug = ""
				}
			}
			return found("bank", bug)
		},
	} {
		m, _ := mutants(t, twoTrials(), func(_ Trial, bug planted.Bug) check.Result {
			return say(bug)
		})
		good, err := m.Do(t.Context())
		if text := fmt.Sprint(m.Out); err != nil || good ||
			!strings.Contains(text[strings.LastIndex(text, `"missed"`):], "lost-update") {
			t.Errorf("%s: good %v, %v:\n%s", name, good, err, text)
		}
	}
}

// TestSlowCleanRunsAgain wants a run without a bug that stayed unknown to be tried once more, and
// one with a bug not.
func TestSlowCleanRunsAgain(t *testing.T) {
	for tries, want := range map[int]bool{1: true, 2: false} {
		slow := map[planted.Bug]int{"": tries}
		m, ran := mutants(t, twoTrials()[:1], func(_ Trial, bug planted.Bug) check.Result {
			if slow[bug]--; slow[bug] >= 0 {
				return check.Result{Checker: "rate", Valid: check.Unknown}
			}
			return found("bank", bug)
		})
		m.Parallel, m.Seeds = 2, m.Seeds[:1]
		if good, err := m.Do(t.Context()); err != nil || good != want || len(ran()) != 3 {
			t.Errorf("%d tries: good %v, %v, runs are %q", tries, good, err, ran())
		}
	}
}

func TestCleanOnlyFailsOnACellThatIsNotClean(t *testing.T) {
	for _, valid := range []check.Valid{check.True, check.False} {
		m, _ := mutants(t, Trials()[:1], func(_ Trial, bug planted.Bug) check.Result {
			if bug != "" {
				t.Errorf("%s was planted", bug)
			}
			return check.Result{Checker: "set", Valid: valid}
		})
		m.CleanOnly = true
		if good, err := m.Do(t.Context()); err != nil || good != (valid == check.True) {
			t.Errorf("a run that is %s: %v, %v", valid, good, err)
		}
	}
}
