package main

import (
	"context"
	"fmt"
	"math"
	"os"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/codegraphdb/codegraph"
	queryv1 "github.com/codegraphdb/codegraph/api/codegraph/query/v1"
	"github.com/codegraphdb/codegraph/cmd/cgctl/patch"
	"github.com/codegraphdb/codegraph/cmd/cgctl/report"
	"github.com/codegraphdb/codegraph/graph"
	"github.com/codegraphdb/codegraph/ingest"
	"github.com/codegraphdb/codegraph/internal/render"
)

// patchFlags are the flags of `cgctl plan rename --patch`.
type patchFlags struct {
	on, uncertain bool
	dir, repo     string
}

func (a *app) planCommand() *cobra.Command {
	var flags patchFlags
	verb := func(kind queryv1.Refactoring, args cobra.PositionalArgs,
		cmd *cobra.Command) *cobra.Command {
		cmd.Args, cmd.Long = args, cmd.Short+". It never edits files."+refHelp
		cmd.RunE = func(cmd *cobra.Command, args []string) error {
			req := &queryv1.PlanRefactoringRequest{Ref: a.read.ref(args[0]), Options: a.read.options(),
				Refactoring: kind, To: strings.Join(args[1:], "")}
			return a.ask(cmd, func(ctx context.Context, c *codegraph.Client) error {
				return a.plan(ctx, c, req, flags)
			})
		}
		a.read.registerAnalysis(cmd)
		cmd.Flags().StringVar(&a.read.repo, "repo", "", "only match symbols in this repository")
		return cmd
	}
	rename := verb(queryv1.Refactoring_REFACTORING_RENAME, cobra.ExactArgs(2), &cobra.Command{
		Use: "rename SYMBOL NEW_NAME", Short: "Plan renaming a symbol, with its overrides",
		Example: "  cgctl plan rename Store.Put Save\n" +
			"  cgctl plan rename Store.Put Save --patch"})
	f := rename.Flags()
	f.BoolVar(&flags.on, "patch", false, "print a diff for git apply instead of the plan")
	f.BoolVar(&flags.uncertain, "allow-uncertain", false,
		"print the patch although sites are uncertain; it leaves those unchanged")
	f.StringVar(&flags.dir, "dir", ".", "root of the checkout to patch")
	f.StringVar(&flags.repo, "patch-repo", "",
		"repository of that checkout (default: named as by cgctl ingest, else the symbol's)")
	return noun("plan", "Plan a refactoring across repositories", rename,
		verb(queryv1.Refactoring_REFACTORING_DELETE, cobra.ExactArgs(1), &cobra.Command{
			Use: "delete SYMBOL", Short: "Plan deleting a symbol",
			Example: "  cgctl plan delete Store.Put"}),
		verb(queryv1.Refactoring_REFACTORING_MOVE, cobra.ExactArgs(2), &cobra.Command{
			Use: "move SYMBOL DESTINATION", Short: "Plan moving a symbol to another file or directory",
			Example: "  cgctl plan move store.Open internal/db"}),
		verb(queryv1.Refactoring_REFACTORING_CHANGE_SIGNATURE, cobra.RangeArgs(1, 2), &cobra.Command{
			Use: "change-signature SYMBOL [SIGNATURE]", Short: "Plan changing a function's signature",
			Example: "  cgctl plan change-signature Store.Put '(ctx context.Context, key string) error'"}))
}

func (a *app) plan(ctx context.Context, c *codegraph.Client, req *queryv1.PlanRefactoringRequest,
	flags patchFlags) error {
	if flags.on {
		req.Options.MaxRows = math.MaxInt32
	}
	resp, err := c.PlanRefactoring(ctx, req)
	if err != nil {
		return err
	}
	a.subject(resp.GetSymbol())
	if flags.on {
		err = a.printPatch(ctx, c, resp, flags)
	} else {
		err = a.printPlan(resp)
	}
	if err != nil {
		return err
	}
	err = a.listsTrailer(len(resp.GetSteps()), "step", resp.GetTrailer())
	if blockers := resp.GetBlockers(); len(blockers) > 0 {
		return refusal("the plan is blocked: %s", strings.Join(blockers, "; "))
	}
	return err
}

func refusal(format string, args ...any) *graph.Error {
	return graph.Errorf("", graph.KindConflict, format, args...)
}

func (a *app) printPlan(resp *queryv1.PlanRefactoringResponse) error {
	if a.flags.output != formatTable {
		return a.printValue(render.Message{Proto: resp})
	}
	var b strings.Builder
	line := func(format string, args ...any) {
		fmt.Fprintln(&b, oneLine(fmt.Sprintf(format, args...)))
	}
	list := func(title string, items []string) {
		if len(items) > 0 {
			b.WriteString("\n" + oneLine(title) + "\n")
		}
		for _, item := range items {
			line("  %s", item)
		}
	}
	for i, step := range resp.GetSteps() {
		line("%d. %s: %s", i+1, step.GetRepo(), step.GetAction())
		for _, s := range step.GetSites() {
			line("   %s  %s", report.Location(s.GetSite()), s.GetEvidence())
		}
	}
	list("Blockers", resp.GetBlockers())
	list("Uncertain sites", texts(resp.GetUncertain(), uncertainSite))
	list("Risk: "+resp.GetRisk(), resp.GetRiskReasons())
	list("Tests to run", texts(resp.GetTests(), func(t *queryv1.AffectedSymbol) string {
		s := t.GetSymbol()
		return s.GetRepo() + ": " + report.Location(s) + "  " + s.GetName()
	}))
	list("Rollback", resp.GetRollback())
	_, err := fmt.Fprint(a.out, b.String())
	return err
}

func uncertainSite(s *queryv1.PlanSite) string {
	return s.GetRepo() + ": " + report.Location(s.GetSite()) + "  " + s.GetEvidence()
}

func (a *app) printPatch(ctx context.Context, c *codegraph.Client,
	plan *queryv1.PlanRefactoringResponse, flags patchFlags) error {
	switch {
	case len(plan.GetBlockers()) > 0:
		return refusal("no patch: %s", strings.Join(plan.GetBlockers(), "; "))
	case truncated(plan.GetTrailer()):
		return refusal("no patch: the plan is too large to be returned whole")
	}
	project, err := ingest.Discover(ctx, flags.dir, ingest.DiscoverOptions{})
	if err != nil {
		return err
	}
	defer func() { _ = project.Close() }()
	repos := slices.Compact(slices.Sorted(slices.Values(texts(plan.GetSteps(),
		(*queryv1.PlanStep).GetRepo))))
	repo := plan.GetSymbol().GetRepo()
	switch {
	case flags.repo != "" && !slices.Contains(repos, flags.repo):
		return invalid("the plan changes nothing in %q", flags.repo).
			WithRemedy("it changes %s", strings.Join(repos, ", "))
	case flags.repo != "":
		repo = flags.repo
	case slices.Contains(repos, project.Name):
		repo = project.Name
	}
	doubts := 0
	for _, s := range plan.GetUncertain() {
		if a.note("uncertain: %s", uncertainSite(s)); s.GetRepo() == repo {
			doubts++
		}
	}
	if doubts > 0 && !flags.uncertain {
		return refusal("no patch: %d of the sites are uncertain", doubts).
			WithRemedy("review them; --allow-uncertain prints a patch of the other sites")
	}
	root, err := os.OpenRoot(project.Root)
	if err != nil {
		return err
	}
	defer func() { _ = root.Close() }()
	p, err := patch.Rename(plan, repo, root.FS(),
		sourceFiles(project, plan.GetSymbol().GetLanguage()))
	if err != nil {
		return err
	}
	state := a.importer(c).OpenState(statePath(a.env), project.Root)
	defer func() { _ = state.Close() }()
	if err := p.Prove(ctx, project, state.Trees()); err != nil {
		return err
	}
	if others := slices.DeleteFunc(repos, func(r string) bool { return r == repo }); len(others) > 0 {
		a.note("this patch is for %s; also to change: %s", repo, strings.Join(others, ", "))
	}
	_, err = a.out.Write(p.Diff)
	return err
}

// sourceFiles lists the files that ingest reads in a language, or in another of the script family.
func sourceFiles(p *ingest.Project, language string) (paths []string) {
	scripts := []string{"javascript", "typescript", "tsx"}
	for _, f := range p.Files {
		if f.Skip == "" && !strings.HasSuffix(f.Path, ".ipynb") && (f.Language == language ||
			slices.Contains(scripts, f.Language) && slices.Contains(scripts, language)) {
			paths = append(paths, f.Path)
		}
	}
	return paths
}
