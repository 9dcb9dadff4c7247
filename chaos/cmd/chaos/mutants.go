//go:build linux

package main

import (
	"bytes"
	"context"
	"flag"
	"fmt"
	"os"
	"path/filepath"
	"strconv"
	"strings"

	"github.com/codegraphdb/codegraph/chaos/cell"
	"github.com/codegraphdb/codegraph/internal/planted"
)

// bugVariable hands a planted bug to the nodes; CODEGRAPH_BIN_BUG is the directory of a codegraphd
// that was built with the tag chaosbug.
const (
	bugVariable = "CHAOS_BUG"
	bugBin      = "CODEGRAPH_BIN_BUG"
	bin         = "CODEGRAPH_BIN"
)

// mutants runs trials of planted bugs.
func (c *command) mutants(ctx context.Context, args []string) int {
	var bugs, part string
	var seeds int
	m := cell.Mutants{Out: c.out}
	set := flag.NewFlagSet("chaos mutants", flag.ContinueOnError)
	set.SetOutput(c.errs)
	set.StringVar(&bugs, "bugs", "", "bugs, separated by commas; all by default")
	set.StringVar(&part, "part", "1/1", "part of the trials")
	plant := set.Bool("plant", true, "also run each cell with its bug")
	set.IntVar(&seeds, "seeds", 3, "runs of each")
	set.StringVar(&m.Commit, "commit", "unknown", "commit of the code")
	set.StringVar(&m.Root, "root", ".chaos", "directory of all runs")
	set.StringVar(&m.Results, "results", "", "file whose tables get the verdicts")
	set.IntVar(&m.Parallel, "parallel", 1, "runs side by side")
	set.DurationVar(&m.Budget, "budget", 0, "after this time no further run begins")
	if err := set.Parse(args); err != nil {
		return exitUsage
	}
	m.CleanOnly = !*plant
	for seed := range seeds {
		m.Seeds = append(m.Seeds, uint64(seed)+1)
	}
	var err error
	if m.Trials, err = trials(bugs, part); err == nil && *plant {
		err = checkBins()
	}
	if err != nil {
		fmt.Fprintln(c.errs, "chaos:", err)
		return exitUsage
	}
	m.Run = func(ctx context.Context, t cell.Trial, bug planted.Bug, seed uint64, dir string) error {
		if _, ok := t.Simulated(); ok {
			return simulate(ctx, &t, headOf(&t, bug, seed, m.Commit), dir)
		}
		f, err := c.parse("run", []string{"--time", t.Within.String(), "--commit", m.Commit,
			"--workload", t.Cell.Workload, "--nemesis", t.Cell.Nemesis, "--out", dir,
			"--seed", strconv.FormatUint(seed, 10), "--rounds", strconv.Itoa(t.Cell.Rounds)})
		if err != nil {
			return err
		}
		label, env := t.Cell.String(), []string(nil)
		if bug != "" {
			label = string(bug)
			env = []string{bugVariable + "=" + label, bin + "=" + os.Getenv(bugBin)}
		}
		_, err = c.sandbox(ctx, &f.Options, label, env...)
		return err
	}
	good, err := m.Do(ctx)
	if err != nil || !good {
		return max(c.result(err), exitWrong)
	}
	return exitTrue
}

// trials picks trials by name and part.
func trials(bugs, part string) ([]cell.Trial, error) {
	var k, n int
	if _, err := fmt.Sscanf(part, "%d/%d", &k, &n); err != nil || k < 1 || k > n {
		return nil, fmt.Errorf("%q is no part (remedy: 1/3 for the first of three)", part)
	}
	var out []cell.Trial
	known := map[string]bool{}
	for i, t := range cell.Trials() {
		known[string(t.Bug)] = true
		if i%n == k-1 && (bugs == "" || strings.Contains(","+bugs+",", ","+string(t.Bug)+",")) {
			out = append(out, t)
		}
	}
	for _, b := range strings.Split(bugs, ",") {
		if b != "" && !known[b] {
			return nil, fmt.Errorf("there is no planted bug %q (remedy: see chaos/cell/trials.go)", b)
		}
	}
	return out, nil
}

// checkBins wants a server and a simulation that can be told to make mistakes, and such that
// cannot.
func checkBins() error {
	for _, v := range []string{bugBin, bin} {
		for _, name := range []string{"codegraphd", simBin} {
			file := filepath.Join(os.Getenv(v), name)
			data, err := os.ReadFile(file)
			if err != nil {
				return fmt.Errorf("%s: %w", v, err)
			}
			if has := bytes.Contains(data, []byte(bugVariable)); has != (v == bugBin) {
				return fmt.Errorf("%s: %s can be told to make mistakes: %v (remedy: build one with and "+
					"one without -tags chaosbug)", v, file, has)
			}
		}
	}
	return nil
}
