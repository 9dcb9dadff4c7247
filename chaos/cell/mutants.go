package cell

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"maps"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/codegraphdb/codegraph/chaos/check"
	"github.com/codegraphdb/codegraph/chaos/report"
	"github.com/codegraphdb/codegraph/internal/planted"
)

// Mutants runs trials: each seed with the bug, which its checker must find, and without it, which
// must be found clean. It resumes: what has a verdict is not run again.
type Mutants struct {
	Trials   []Trial
	Seeds    []uint64
	Commit   string
	Root     string
	Parallel int // how many run side by side; default 1
	Out      io.Writer
	Results  string        // file whose tables get the verdicts of runs with a bug; empty for none
	Budget   time.Duration // after it no further run begins; 0 for none
	// CleanOnly leaves out the runs with a bug.
	CleanOnly bool
	// Run makes one run with a bug, or with none.
	Run func(ctx context.Context, t Trial, bug planted.Bug, seed uint64, dir string) error
}

// attempt is a run of a trial, with the bug or with none.
type attempt struct {
	trial Trial
	bug   planted.Bug
	seed  uint64
}

// Do runs all, prints a table and one JSON object, and says whether every bug was caught in every
// seed and every run without one was clean.
func (m *Mutants) Do(ctx context.Context) (bool, error) {
	began := time.Now()
	all := m.run(ctx)
	missed := []string{}
	fmt.Fprintf(m.Out, "\n%-16s %-12s %-12s %7s  %s\n", "bug", "cell", "checker", "caught",
		"without it")
	for _, t := range m.Trials {
		missed = append(missed, m.judge(t, all)...)
	}
	if err := m.keep(all); err != nil {
		return false, err
	}
	last, err := json.Marshal(map[string]any{"trials": len(m.Trials), "seeds": len(m.Seeds),
		"commit": m.Commit, "seconds": int(time.Since(began).Seconds()), "missed": missed})
	if err != nil {
		return false, err
	}
	fmt.Fprintln(m.Out, string(last))
	return len(missed) == 0, nil
}

// campaign is the campaign of one run, whose commit is a directory for the bug.
func (m *Mutants) campaign(a attempt) *Campaign {
	name := string(a.bug)
	if name == "" {
		name = "clean"
	}
	return &Campaign{Seed: a.seed, Commit: m.Commit + "/" + name, Root: m.Root, Time: a.trial.Within,
		Budget: m.Budget,
		Run: func(ctx context.Context, _ Cell, seed uint64, dir string) error {
			return m.Run(ctx, a.trial, a.bug, seed, dir)
		}}
}

// dir is where an attempt is stored; trials with the same cell and time share the runs without a
// bug.
func (m *Mutants) dir(a attempt) string { return m.campaign(a).Dir(a.trial.Cell) }

// attempts lists what there is to run, seed by seed: whoever is cut off has whole seeds.
func (m *Mutants) attempts() (out []attempt) {
	seen := map[string]bool{}
	for _, seed := range m.Seeds {
		for _, t := range m.Trials {
			if !m.CleanOnly {
				out = append(out, attempt{t, t.Bug, seed})
			}
		}
		for _, t := range m.Trials {
			if a := (attempt{t, "", seed}); !seen[m.dir(a)] {
				seen[m.dir(a)] = true
				out = append(out, a)
			}
		}
	}
	return out
}

// run makes all attempts that have no verdict, and returns what came out by directory. What has no
// bug and stayed unknown is tried once more beside half as many: it may have been too slow for the
// gate.
func (m *Mutants) run(ctx context.Context) map[string]outcome {
	began := time.Now()
	todo := m.attempts()
	out := m.pass(ctx, began, todo, m.Parallel)
	slow := slices.DeleteFunc(todo, func(a attempt) bool {
		o := out[m.dir(a)]
		return a.bug != "" || rank(&o) != rankUnknown
	})
	if m.Parallel > 1 {
		maps.Copy(out, m.pass(ctx, began, slow, m.Parallel/2))
	}
	return out
}

// pass makes some of the attempts, so many at a time.
func (m *Mutants) pass(ctx context.Context, began time.Time, todo []attempt,
	parallel int) map[string]outcome {
	found := make([]outcome, len(todo))
	var printing sync.Mutex
	sideBySide(len(todo), parallel, func(i int) {
		a := todo[i]
		late := m.Budget > 0 && time.Since(began) > m.Budget
		found[i] = m.campaign(a).outcome(ctx, a.trial.Cell, late)
		printing.Lock()
		defer printing.Unlock()
		fmt.Fprintf(m.Out, "%s, seed %d: %v\n", cmp.Or(string(a.bug), "no bug"), a.seed, &found[i])
	})
	out := map[string]outcome{}
	for i, a := range todo {
		out[m.dir(a)] = found[i]
	}
	return out
}

// judge prints the row of a trial with what is not as it should be, and returns what is missed.
func (m *Mutants) judge(t Trial, all map[string]outcome) (missed []string) {
	caught, clean := 0, 0
	var reasons strings.Builder
	for _, seed := range m.Seeds {
		with, without := all[m.dir(attempt{t, t.Bug, seed})], all[m.dir(attempt{t, "", seed})]
		if t.caught(with.verdict) {
			caught++
		} else if !m.CleanOnly {
			fmt.Fprintf(&reasons, "  seed %d: %v\n%s", seed, &with, problems(with.verdict))
		}
		if without.good() {
			clean++
		} else {
			fmt.Fprintf(&reasons, "  seed %d without it: %v\n%s", seed, &without,
				problems(without.verdict))
		}
	}
	found := fmt.Sprintf("%2d of %d", caught, len(m.Seeds))
	if m.CleanOnly {
		found = "not run"
	}
	fmt.Fprintf(m.Out, "%-16s %-12s %-12s %s  %d of %d clean\n%s", t.Bug, t.Cell, t.By, found, clean,
		len(m.Seeds), reasons.String())
	if caught < len(m.Seeds) && !m.CleanOnly {
		missed = append(missed, string(t.Bug))
	}
	if clean < len(m.Seeds) {
		missed = append(missed, string(t.Bug)+": without it")
	}
	return missed
}

// keep puts the runs with a bug into the table of kills.
func (m *Mutants) keep(all map[string]outcome) error {
	var kills []check.Verdict
	for _, o := range all {
		if o.verdict != nil && o.verdict.Head.Bug != "" {
			kills = append(kills, *o.verdict)
		}
	}
	if m.Results == "" || len(kills) == 0 {
		return nil
	}
	return report.Merge(m.Results, kills)
}
