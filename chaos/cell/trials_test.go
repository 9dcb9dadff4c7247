//go:build linux

package cell

import (
	"go/ast"
	"go/parser"
	"go/token"
	"os"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/codegraphdb/codegraph/chaos/check"
	"github.com/codegraphdb/codegraph/chaos/nemesis"
	"github.com/codegraphdb/codegraph/chaos/workload"
	"github.com/codegraphdb/codegraph/internal/planted"
)

// plantedBugs reads the names of all planted bugs from their source.
func plantedBugs(t *testing.T) (out []planted.Bug) {
	t.Helper()
	file, err := parser.ParseFile(token.NewFileSet(), "../../internal/planted/bugs.go", nil, 0)
	if err != nil {
		t.Fatal(err)
	}
	ast.Inspect(file, func(n ast.Node) bool {
		if lit, ok := n.(*ast.BasicLit); ok && lit.Kind == token.STRING {
			if name, err := strconv.Unquote(lit.Value); err == nil {
				out = append(out, planted.Bug(name))
			}
		}
		return true
	})
	return out
}

// TestEveryTrialIsInASlice keeps continuous integration running each cell that catches a bug.
func TestEveryTrialIsInASlice(t *testing.T) {
	steps, err := os.ReadFile("../../.ci/steps")
	if err != nil {
		t.Fatal(err)
	}
	var listed []string
	for _, m := range regexp.MustCompile(`BUGS=(\S+)`).FindAllSubmatch(steps, -1) {
		listed = append(listed, strings.Split(string(m[1]), ",")...)
	}
	for _, trial := range Trials() {
		if !slices.Contains(listed, string(trial.Bug)) {
			t.Errorf("no slice in .ci/steps runs the cell of %s", trial.Bug)
		}
	}
}

// TestPL3EveryBugHasATrial wants each planted bug to have one trial, in a cell that there is and
// that is judged by the checkers that are to find it.
func TestPL3EveryBugHasATrial(t *testing.T) {
	// No history shows a leak; its trial is TestSecurityCatchesPlantedLeak in make e2e-security.
	tried := []planted.Bug{planted.UnscopedInEdges}
	for _, trial := range Trials() {
		tried = append(tried, trial.Bug)
		_, simulated := trial.Simulated()
		if _, err := nemesis.NeedsDisks(trial.Cell.Nemesis); err != nil && !simulated {
			t.Errorf("%s: %v", trial.Bug, err)
		}
		if (trial.Within == 0) == (trial.Cell.Rounds == 0) {
			t.Errorf("%s has to be found within %v and %d rounds", trial.Bug, trial.Within,
				trial.Cell.Rounds)
		}
		w, err := workload.New(trial.Cell.Workload)
		if err != nil {
			t.Fatal(err)
		}
		checkers, err := check.For(w.Checkers())
		if err != nil {
			t.Fatal(err)
		}
		checkers = append(checkers, check.EveryRun()...)
		for _, by := range strings.Fields(trial.By) {
			if !slices.ContainsFunc(checkers, func(c check.Checker) bool { return c.Name() == by }) {
				t.Errorf("%s: %s is not judged by %q", trial.Bug, trial.Cell, by)
			}
		}
	}
	bugs := plantedBugs(t)
	slices.Sort(bugs)
	slices.Sort(tried)
	if len(bugs) == 0 || !slices.Equal(bugs, tried) {
		t.Errorf("planted are %v, tried are %v", bugs, tried)
	}
}
