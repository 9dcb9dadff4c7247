package main

import (
	"context"
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/codegraphdb/codegraph"
	queryv1 "github.com/codegraphdb/codegraph/api/codegraph/query/v1"
	"github.com/codegraphdb/codegraph/cmd/cgctl/report"
)

// formatsKey is the annotation that lists a command's further output formats.
const formatsKey = "formats"

func (a *app) checkFormat(cmd *cobra.Command) error {
	more := strings.Fields(cmd.Annotations[formatsKey])
	switch {
	case len(more) == 0:
		return checkOutput(a.flags.output)
	case a.flags.output == "text":
		a.flags.output = formatTable
	case !slices.Contains(more, a.flags.output) && checkOutput(a.flags.output) != nil:
		return invalid("unknown output format %q", a.flags.output).
			WithRemedy("use table, json, yaml, %s", strings.Join(more, " or "))
	}
	return nil
}

// registerAnalysis adds the read flags that apply to analyses.
func (r *readFlags) registerAnalysis(cmd *cobra.Command) {
	r.register(cmd)
	cmd.Flags().Lookup("limit").Usage = "maximum number of rows in each list (default 10000)"
	cmd.Flags().Lookup("allow-partial").Hidden = true // an analysis is whole or fails
}

// analysisCommand completes a command that analyzes one repository.
func (a *app) analysisCommand(cmd *cobra.Command,
	run func(context.Context, *codegraph.Client, *queryv1.AnalysisScope) error) *cobra.Command {
	scope := &queryv1.AnalysisScope{}
	cmd.Args = cobra.NoArgs
	cmd.RunE = func(cmd *cobra.Command, _ []string) error {
		return a.ask(cmd, func(ctx context.Context, c *codegraph.Client) error {
			return run(ctx, c, scope)
		})
	}
	a.read.registerAnalysis(cmd)
	f := cmd.Flags()
	f.StringVar(&scope.Repo, "repo", "", "repository (default: the only one)")
	f.StringArrayVar(&scope.Paths, "path", nil, "only report this file, directory or glob; repeatable")
	f.BoolVar(&scope.IncludeTests, "tests", false, "also report test code")
	return cmd
}

func (a *app) analyzeCommand() *cobra.Command {
	return noun("analyze", "Find dead code, cycles, hotspots, clones and the architecture",
		a.deadCodeCommand(), a.cyclesCommand(), a.hotspotsCommand(), a.clonesCommand(),
		a.architectureCommand())
}

func (a *app) deadCodeCommand() *cobra.Command {
	req := &queryv1.FindDeadCodeRequest{}
	cmd := &cobra.Command{Use: "dead-code", Short: "List definitions that nothing reaches",
		Long: "List definitions that no entry point, endpoint, test or exported API reaches. " +
			"Results marked certain can be deleted together; the others need a review.",
		Example: "  cgctl analyze dead-code --repo shop --certain"}
	f := cmd.Flags()
	f.BoolVar(&req.CertainOnly, "certain", false, "leave out what is only possibly dead")
	f.BoolVar(&req.IncludeExported, "exported", false,
		"also report exported API that no ingested repository uses")
	f.StringArrayVar(&req.EntryPoints, "entry", nil, "name of a further entry point; repeatable")
	return a.analysisCommand(cmd, func(ctx context.Context, c *codegraph.Client,
		scope *queryv1.AnalysisScope) error {
		req.Scope, req.Options = scope, a.read.options()
		resp, err := c.FindDeadCode(ctx, req)
		if err != nil {
			return err
		}
		t := newTable("DEAD", "KIND", "NAME", "LOCATION", "EVIDENCE")
		for _, d := range resp.GetSymbols() {
			s, how := d.GetSymbol(), "possibly"
			if d.GetCertain() {
				how = "certain"
			}
			t.add(how, s.GetKind(), report.Name(s), report.Location(s), d.GetEvidence())
		}
		return a.printResult(resp, t, len(t.rows), "symbol")
	})
}

func (a *app) cyclesCommand() *cobra.Command {
	var level string
	cmd := &cobra.Command{Use: "cycles", Short: "List dependency cycles and how to break them",
		Example: "  cgctl analyze cycles --level file"}
	cmd.Flags().StringVar(&level, "level", "package", "package (a directory), file or function")
	return a.analysisCommand(cmd, func(ctx context.Context, c *codegraph.Client,
		scope *queryv1.AnalysisScope) error {
		value := queryv1.CycleLevel_value["CYCLE_LEVEL_"+strings.ToUpper(level)]
		if value == 0 {
			return invalid("unknown level %q", level).WithRemedy("use package, file or function")
		}
		resp, err := c.FindCycles(ctx, &queryv1.FindCyclesRequest{Scope: scope,
			Options: a.read.options(), Level: queryv1.CycleLevel(value)})
		if err != nil {
			return err
		}
		t := newTable("CYCLE", "SIZE", "MEMBERS").numbers(0, 1)
		for i, cycle := range resp.GetCycles() {
			t.add(i+1, len(cycle.GetMembers()), strings.Join(cycle.GetMembers(), ", "))
			for _, d := range cycle.GetBreaks() {
				t.addBelow(oneLine(fmt.Sprintf("  remove %s -> %s (references: %d), e.g. %s: %s", d.GetFrom(),
					d.GetTo(), d.GetReferences(), report.Location(d.GetSite()), d.GetEvidence())) + "\n")
			}
		}
		return a.printResult(resp, t, len(t.rows), "cycle")
	})
}

func (a *app) hotspotsCommand() *cobra.Command {
	cmd := a.analysisCommand(&cobra.Command{Use: "hotspots",
		Short:   "Rank functions by complexity, centrality and lack of tests",
		Example: "  cgctl analyze hotspots --limit 10"},
		func(ctx context.Context, c *codegraph.Client, scope *queryv1.AnalysisScope) error {
			resp, err := c.FindHotspots(ctx, &queryv1.FindHotspotsRequest{Scope: scope,
				Options: a.read.options()})
			if err != nil {
				return err
			}
			t := newTable("SCORE", "COMPLEXITY", "CALLERS", "CENTRALITY", "TESTED", "NAME", "LOCATION").
				numbers(0, 1, 2, 3)
			for _, h := range resp.GetHotspots() {
				t.add(fmt.Sprintf("%.1f", h.GetScore()), h.GetComplexity(), h.GetCallers(),
					fmt.Sprintf("%.2f", h.GetCentrality()), h.GetTested(), report.Name(h.GetSymbol()),
					report.Location(h.GetSymbol()))
			}
			return a.printResult(resp, t, len(t.rows), "hotspot")
		})
	cmd.Flags().Lookup("limit").Usage = "number of hotspots (default 20)"
	return cmd
}

func (a *app) clonesCommand() *cobra.Command {
	req := &queryv1.FindClonesRequest{}
	cmd := &cobra.Command{Use: "clones", Short: "Group functions with equal or similar bodies",
		Example: "  cgctl analyze clones --min-lines 10"}
	cmd.Flags().Uint32Var(&req.MinLines, "min-lines", 6, "ignore shorter functions")
	cmd.Flags().Float64Var(&req.MinSimilarity, "min-similarity", 0.95,
		"cosine similarity of vectors, from 0.8; 1 finds only equal bodies")
	return a.analysisCommand(cmd, func(ctx context.Context, c *codegraph.Client,
		scope *queryv1.AnalysisScope) error {
		req.Scope, req.Options = scope, a.read.options()
		resp, err := c.FindClones(ctx, req)
		if err != nil {
			return err
		}
		t := newTable("GROUP", "MATCH", "LINES", "NAME", "LOCATION").numbers(0, 2)
		for i, g := range resp.GetGroups() {
			match := fmt.Sprintf("%.3f", g.GetSimilarity())
			if g.GetExact() {
				match = "exact"
			}
			for _, s := range g.GetSymbols() {
				t.add(i+1, match, s.GetEndLine()-s.GetLine()+1, report.Name(s), report.Location(s))
			}
		}
		return a.printResult(resp, t, len(resp.GetGroups()), "group")
	})
}

func (a *app) architectureCommand() *cobra.Command {
	req := &queryv1.GetArchitectureRequest{}
	cmd := &cobra.Command{Use: "architecture", Short: "Show packages, dependencies and communities",
		Long: "Show packages, their dependencies and the communities they form. " +
			"-o mermaid and -o dot print a diagram.",
		Example:     "  cgctl analyze architecture --depth 2 -o mermaid",
		Annotations: map[string]string{formatsKey: "mermaid dot"}}
	cmd.Flags().Uint32Var(&req.Depth, "depth", 0, "merge deeper directories into their parents")
	return a.analysisCommand(cmd, func(ctx context.Context, c *codegraph.Client,
		scope *queryv1.AnalysisScope) error {
		req.Scope, req.Options = scope, a.read.options()
		resp, err := c.GetArchitecture(ctx, req)
		if err != nil {
			return err
		}
		switch a.flags.output {
		case "mermaid":
			_, err = io.WriteString(a.out, report.Mermaid(resp))
		case "dot":
			_, err = io.WriteString(a.out, report.DOT(resp))
		default:
			err = a.printSections(resp, architectureSections(resp)...)
		}
		if err != nil {
			return err
		}
		return a.listsTrailer(len(resp.GetPackages()), "package", resp.GetTrailer())
	})
}

func architectureSections(resp *queryv1.GetArchitectureResponse) []report.Section {
	packages := report.Section{Title: "Packages",
		Headers: []string{"Community", "Package", "Files", "Symbols", "Fan-in", "Fan-out"}}
	for _, p := range resp.GetPackages() {
		packages.Rows = append(packages.Rows, cellsOf(p.GetCommunity(), p.GetPath(), p.GetFiles(),
			p.GetSymbols(), p.GetFanIn(), p.GetFanOut()))
	}
	dependencies := report.Section{Title: "Dependencies",
		Headers: []string{"From", "To", "References", "Example"}}
	for _, d := range resp.GetDependencies() {
		dependencies.Rows = append(dependencies.Rows, cellsOf(d.GetFrom(), d.GetTo(), d.GetReferences(),
			report.Location(d.GetSite())))
	}
	return []report.Section{packages, dependencies}
}
