package resolve

import (
	"context"
	"encoding/json"
	"fmt"
	"io"
	"path/filepath"
	"slices"
	"strings"
	"text/tabwriter"
)

// Options says what is compared and what is printed.
type Options struct {
	Out io.Writer
	Log io.Writer // says which tree is compared
	// Show lists, separated by commas, of what mismatches are printed: definitions, keys, calls,
	// external, references, implements, imports, callers, incomplete.
	Show string
	// Each is the number of examples printed per cause; 0 prints all.
	Each int
	// Cause restricts what is printed to causes that contain it.
	Cause string
	// DropReceivers plants a mistake into the resolvers, which the figures must show.
	DropReceivers bool
}

// Run compares trees and prints a table whose last line is JSON. A tree is given as LANGUAGE=DIR,
// where DIR/src is the tree and DIR/oracle.jsonl what the oracle wrote; LANGUAGE-app=DIR is an
// application, which has other bars. Run returns how many bars were missed.
func Run(ctx context.Context, opts Options, trees []string) (int, error) {
	var results []*Result
	totals := map[string]*Result{}
	var groups []string
	for _, arg := range trees {
		group, dir, ok := strings.Cut(arg, "=")
		language, application := strings.CutSuffix(group, "-app")
		if _, known := bars[language]; !ok || !known {
			return 0, fmt.Errorf("%q is not LANGUAGE=DIR with a language that has bars", arg)
		}
		fmt.Fprintf(opts.Log, "eval-resolve: comparing %s\n", filepath.Base(dir))
		r, err := compareTree(ctx, opts, language, dir)
		if err != nil {
			return 0, fmt.Errorf("%s: %w", dir, err)
		}
		r.Application = application
		results = append(results, r)
		if totals[group] == nil {
			totals[group] = &Result{Language: language, Application: application}
			groups = append(groups, group)
		}
		totals[group].add(r)
	}
	missed := []string{}
	for _, r := range results {
		if r.Files == 0 { // the others' figures would pass for its own
			missed = append(missed, r.Repository+"_not_graded")
		}
	}
	var sums []*Result
	for _, group := range groups {
		sums = append(sums, totals[group])
		missed = append(missed, totals[group].missed()...)
	}
	printTable(opts.Out, results, sums)
	last, err := json.Marshal(map[string]any{"repositories": results, "languages": rates(sums),
		"missed": missed})
	if err == nil {
		_, err = fmt.Fprintf(opts.Out, "%s\n", last)
	}
	return len(missed), err
}

// compareTree compares one tree and prints its mismatches.
func compareTree(ctx context.Context, opts Options, language, dir string) (*Result, error) {
	src, err := filepath.EvalSymlinks(filepath.Join(dir, "src"))
	if err != nil {
		return nil, err
	}
	t, err := readTruth(filepath.Join(dir, "oracle.jsonl"))
	if err != nil {
		return nil, err
	}
	ours, err := ingestTree(ctx, src, opts.DropReceivers)
	if err != nil {
		return nil, err
	}
	c := &comparison{truth: t, ours: ours,
		Result: Result{Language: language, Repository: filepath.Base(dir)}}
	c.run()
	if err := c.answers(ctx, src); err != nil {
		return nil, err
	}
	r := &report{out: opts.Out, dir: src, each: opts.Each, cause: opts.Cause, src: map[string][]byte{}}
	for what := range strings.SplitSeq(opts.Show, ",") {
		r.print(what, c.mismatches)
	}
	return &c.Result, nil
}

// languageRates are the figures of a language as the last line has them.
type languageRates struct {
	Result
	Rates map[string]float64 `json:"rates"`
}

func rates(sums []*Result) []languageRates {
	var out []languageRates
	for _, s := range sums {
		of := map[string]float64{}
		for name, score := range map[string]Score{"call": s.Calls, "external": s.External,
			"implements": s.Implements, "imports": s.Imports, "references": s.References} {
			put(of, name+"_precision", score.Right, score.Wrong)
			put(of, name+"_recall", score.Right, score.Missed)
		}
		put(of, "definitions", s.Found.Right, s.Found.Missed)
		put(of, "keys", s.Keys.Right, s.Keys.Wrong)
		put(of, "callers_complete", s.Answers.Complete, s.Answers.Functions-s.Answers.Complete)
		put(of, "callers_lacking", s.Answers.Lacking, s.Answers.Complete-s.Answers.Lacking)
		out = append(out, languageRates{*s, of})
	}
	return out
}

// put adds a rate, unless nothing was graded: what is not known is not 0.
func put(of map[string]float64, name string, right, other int) {
	if right+other > 0 {
		of[name] = rate(right, other)
	}
}

// printTable writes a line for every tree and one for every language. P is precision, R recall.
func printTable(w io.Writer, results, sums []*Result) {
	t := tabwriter.NewWriter(w, 0, 0, 2, ' ', tabwriter.AlignRight)
	fmt.Fprintln(t, "\nlanguage\trepository\tfiles\tdefs\tfound\tkeys\tcalls\tP\tR\t"+
		"external\tP\tR\tunbound\timpl P\tR\timport P\tR\trefs\tP\tR\tleft out\t"+
		"functions\tcomplete\tlacking\t")
	for _, r := range slices.Concat(results, sums) {
		name := r.Repository
		if name == "" && r.Application {
			name = "applications"
		} else if name == "" {
			name = "all"
		}
		fmt.Fprintf(t, "%s\t%s\t%d\t%d\t%s\t%s\t", r.Language, name, r.Files,
			r.Found.Right+r.Found.Missed, percent(r.Found.Right, r.Found.Missed),
			percent(r.Keys.Right, r.Keys.Wrong))
		fmt.Fprintf(t, "%s\t%s\t%d\t%s\t%s\t", sites(r.Calls), sites(r.External), r.Unbound,
			pair(r.Implements), pair(r.Imports))
		fmt.Fprintf(t, "%s\t%d\t", sites(r.References), r.LeftOut)
		a := r.Answers
		fmt.Fprintf(t, "%d\t%s\t%s\t\n", a.Functions, percent(a.Complete, a.Functions-a.Complete),
			percent(a.Lacking, a.Complete-a.Lacking))
	}
	t.Flush()
	fmt.Fprintln(w, "\nP precision, R recall, in percent; external: the callee is outside of the "+
		"tree;\nunbound: the compiler binds no callee; left out: parameters and members of unnamed "+
		"types;\ncomplete: functions whose callers have no gap; lacking: those of them of which the "+
		"compiler knows another call.")
}

// percent writes a rate, "-" if nothing was graded.
func percent(right, other int) string {
	if right+other == 0 {
		return "-"
	}
	return fmt.Sprintf("%.1f", 100*rate(right, other))
}

func pair(s Score) string { return percent(s.Right, s.Wrong) + "\t" + percent(s.Right, s.Missed) }

func sites(s Score) string { return fmt.Sprintf("%d\t%s", s.Right+s.Missed, pair(s)) }
