package main

import (
	"context"
	"strings"

	"github.com/spf13/cobra"

	"github.com/codegraphdb/codegraph"
	queryv1 "github.com/codegraphdb/codegraph/api/codegraph/query/v1"
	"github.com/codegraphdb/codegraph/cmd/cgctl/report"
	"github.com/codegraphdb/codegraph/graph/moment"
	"github.com/codegraphdb/codegraph/ingest"
	"github.com/codegraphdb/codegraph/internal/render"
)

func (a *app) diffCommand() *cobra.Command {
	req := &queryv1.DiffRevisionsRequest{}
	cmd := &cobra.Command{Use: "diff A..B", Short: "Compare two ingested revisions",
		Long: "Show the symbols and edges that differ between two ingested revisions, and breaking " +
			"API changes with their users in other repositories. A and B are commits, timestamps or " +
			"times; in a checkout, also branches and tags. B defaults to the current revision.",
		Example: "  cgctl diff v1.2.0..v1.3.0 --breaking\n  cgctl diff 3f2a91c.. --repo shop",
		Args:    cobra.ExactArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			req.Base, req.Head, _ = strings.Cut(args[0], "..")
			if req.GetBase() == "" || strings.HasPrefix(req.GetHead(), ".") {
				return invalid("%q is not a range", args[0]).WithRemedy("write A..B or A..")
			}
			return a.ask(cmd, func(ctx context.Context, c *codegraph.Client) error {
				return a.diff(ctx, c, req)
			})
		}}
	a.read.registerAnalysis(cmd)
	cmd.Flags().StringVar(&req.Repo, "repo", "", "repository (default: the one that has commit A)")
	cmd.Flags().BoolVar(&req.BreakingOnly, "breaking", false, "show only breaking changes")
	return cmd
}

// gitName reports whether a revision is written in a way that only git can resolve.
func gitName(revision string) bool {
	at := moment.Parse(revision)
	commit, _, _ := strings.Cut(at.Commit, "-dirty")
	return at.Repo == "" && strings.Trim(strings.TrimPrefix(commit, "tree."), "0123456789abcdef") != ""
}

func (a *app) diff(ctx context.Context, c *codegraph.Client,
	req *queryv1.DiffRevisionsRequest) error {
	for _, revision := range []*string{&req.Base, &req.Head} {
		if !gitName(*revision) {
			continue
		}
		if commit, ok := ingest.ResolveCommit(ctx, ".", *revision); ok {
			*revision = commit
		}
	}
	req.Options = a.read.options()
	resp, err := c.DiffRevisions(ctx, req)
	if err != nil {
		return err
	}
	a.note("%s: %s..%s", resp.GetBase().GetRepo(), render.ShortRevision(resp.GetBase().GetRevision()),
		render.ShortRevision(resp.GetHead().GetRevision()))
	edges := report.Section{Title: "Changed edges",
		Headers: []string{"Change", "Edge", "From", "To", "Location"}}
	for _, e := range resp.GetEdges() {
		edges.Rows = append(edges.Rows, []string{report.Word(e.GetKind()), e.GetType(), e.GetFrom(),
			e.GetTo(), report.Location(e.GetSite())})
	}
	err = a.printSections(resp, report.Breaking(resp.GetBreaking()), report.Changes(resp.GetSymbols()),
		edges)
	if err != nil {
		return err
	}
	return a.listsTrailer(len(resp.GetBreaking()), "breaking change", resp.GetTrailer())
}
