package main

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"

	"github.com/spf13/cobra"

	"github.com/codegraphdb/codegraph"
	queryv1 "github.com/codegraphdb/codegraph/api/codegraph/query/v1"
	"github.com/codegraphdb/codegraph/cmd/cgctl/policy"
	"github.com/codegraphdb/codegraph/cmd/cgctl/report"
	"github.com/codegraphdb/codegraph/graph"
	"github.com/codegraphdb/codegraph/internal/render"
)

// checkJob is one `cgctl check`.
type checkJob struct {
	root, repo, base, policy string
	omitExcepted             bool
}

func (a *app) checkCommand() *cobra.Command {
	job := checkJob{root: "."}
	cmd := &cobra.Command{Use: "check [PATH]",
		Short: "Check a working tree's changes against a policy",
		Long: "Compare the working tree at PATH with an ingested revision, without storing anything. " +
			"Report the changed symbols, what they affect, the tests to run, and violations of the " +
			"policy. -o markdown and -o sarif are for pull requests. The exit code is 8 if a rule " +
			"fails or cannot be evaluated.",
		Example:     "  cgctl check\n  cgctl check --base origin/main -o sarif --sarif-omit-excepted",
		Args:        cobra.MaximumNArgs(1),
		Annotations: map[string]string{formatsKey: "markdown sarif"},
		RunE: func(cmd *cobra.Command, args []string) error {
			if len(args) == 1 {
				job.root = args[0]
			}
			rules, err := job.readPolicy()
			if err != nil {
				return err
			}
			return a.askLong(cmd, func(ctx context.Context, c *codegraph.Client) error {
				return a.check(ctx, c, job, rules)
			})
		}}
	a.read.registerAnalysis(cmd)
	f := cmd.Flags()
	f.StringVar(&job.repo, "repo", "", "repository (default: named as by cgctl ingest)")
	f.StringVar(&job.base, "base", "", "branch, tag or commit; its merge base with HEAD must be "+
		"ingested (default: the repository's current revision)")
	f.StringVar(&job.policy, "policy", "", "policy file (default: "+policy.DefaultFile+" in PATH)")
	f.BoolVar(&job.omitExcepted, "sarif-omit-excepted", false, "leave excepted violations out of "+
		"SARIF; GitHub ignores suppressions and would show them as open alerts")
	return cmd
}

func (job checkJob) readPolicy() (*policy.Policy, error) {
	name := cmp.Or(job.policy, filepath.Join(job.root, policy.DefaultFile))
	text, err := os.ReadFile(name)
	if _, missing := os.Lstat(name); job.policy == "" && errors.Is(missing, fs.ErrNotExist) {
		return &policy.Policy{}, nil
	}
	if err != nil {
		return nil, invalid("cannot read the policy: %w", err)
	}
	return policy.Parse(name, text)
}

func (a *app) check(ctx context.Context, c *codegraph.Client, job checkJob,
	p *policy.Policy) error {
	if err := checkQueries(ctx, c, p); err != nil {
		return err
	}
	req, err := a.workingTreeChange(ctx, c, job)
	if err != nil {
		return err
	}
	req.Rules, req.Exceptions = p.Rules, p.Exceptions
	resp, err := c.CheckChange(ctx, req)
	if err != nil {
		return err
	}
	if len(resp.GetRules()) != len(p.Rules) {
		return graph.Errorf("", graph.KindInternal, "the server evaluated %d of %d rules",
			len(resp.GetRules()), len(p.Rules))
	}
	for _, r := range resp.GetRules() {
		if r.GetError() != "" {
			r.Error = fmt.Sprintf("%s:%d: %s", p.File, p.Lines[r.GetId()], r.GetError())
		}
	}
	if err := a.printCheck(resp, job, p); err != nil {
		return err
	}
	for _, w := range resp.GetWarnings() {
		a.note("warning: %s", w)
	}
	err = a.listsTrailer(len(resp.GetSymbols()), "changed symbol", resp.GetTrailer())
	verdict := report.Verdict(resp)
	if len(p.Rules) == 0 {
		verdict = "has no rules: there is no " + policy.DefaultFile
	}
	a.note("check of %d changed files against %s@%s %s", len(req.GetFiles()),
		resp.GetBase().GetRepo(), render.ShortRevision(resp.GetBase().GetRevision()), verdict)
	if !resp.GetPassed() {
		return errPolicy
	}
	return err
}

// checkQueries reports a mistake in a Cypher rule at its line in the policy.
func checkQueries(ctx context.Context, c *codegraph.Client, p *policy.Policy) error {
	for _, r := range p.Rules {
		if r.GetCypher() == nil {
			continue
		}
		_, err := c.Explain(ctx, r.GetCypher().GetQuery())
		var answer *codegraph.Error
		var cause *graph.Error
		if errors.As(err, &answer) && answer.Detail.GetLine() > 0 && errors.As(err, &cause) {
			return invalid("%s:%d: in the query: %s", p.File,
				p.QueryLines[r.GetId()]+int(answer.Detail.GetLine())-1, message(cause))
		}
	}
	return nil // any other failure recurs in the check itself
}

func (a *app) printCheck(resp *queryv1.CheckChangeResponse, job checkJob, p *policy.Policy) error {
	switch a.flags.output {
	case "markdown":
		_, err := io.WriteString(a.out, report.Markdown(resp))
		return err
	case "sarif":
		file, err := filepath.Rel(job.root, p.File)
		if err != nil {
			file = filepath.Base(p.File)
		}
		a.flags.output = formatJSON
		return a.printValue(report.SARIF(resp, report.Policy{File: filepath.ToSlash(file), Rules: p.Rules,
			Lines: p.Lines, OmitExcepted: job.omitExcepted}, version))
	}
	const shownAffected = 50
	if n := len(resp.GetAffected()); n > shownAffected && a.flags.output == formatTable &&
		a.read.limit == 0 {
		a.note("showing the nearest %d of %d affected symbols; --limit shows more", shownAffected, n)
		resp.Affected = resp.Affected[:shownAffected]
	}
	return a.printSections(resp, report.Sections(resp)...)
}
