package main

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"strings"

	"github.com/spf13/cobra"

	"github.com/codegraphdb/codegraph"
	ingestv1 "github.com/codegraphdb/codegraph/api/codegraph/ingest/v1"
)

func (a *app) modelCommand() *cobra.Command {
	show := &cobra.Command{Use: "show", Short: "Show the embedding model", Args: cobra.NoArgs,
		Example: "  cgctl model show",
		RunE: func(cmd *cobra.Command, _ []string) error {
			return a.ask(cmd, func(ctx context.Context, c *codegraph.Client) error {
				return a.printModel(c.Model(ctx))
			})
		}}
	set := &cobra.Command{Use: "set MODEL", Short: "Change the embedding model",
		Long: "Change the embedding model to builtin, model2vec:DIR, model2vec:ORG/NAME (from " +
			"huggingface.co) or openai:MODEL@URL. The nodes load the model. New vectors are computed " +
			"from stored text while the old model keeps serving. Run the command again to resume, or " +
			"name the old model to cancel.",
		Example: "  cgctl model set model2vec:/srv/models/code\n" +
			"  cgctl model set openai:all-MiniLM-L6-v2@http://127.0.0.1:8080/v1",
		Args: cobra.ExactArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			return a.askLong(cmd, func(ctx context.Context, c *codegraph.Client) error {
				return a.printModel(a.setModel(ctx, c, absoluteSpec(args[0])))
			})
		}}
	return noun("model", "Manage the embedding model of semantic search", show, set)
}

// absoluteSpec resolves a relative model directory: nodes have another working directory.
func absoluteSpec(spec string) string {
	const scheme = "model2vec:"
	dir, ok := strings.CutPrefix(spec, scheme)
	if _, err := os.Stat(dir); ok && err == nil && !filepath.IsAbs(dir) {
		if abs, err := filepath.Abs(dir); err == nil {
			return scheme + abs
		}
	}
	return spec
}

func (a *app) setModel(ctx context.Context, c *codegraph.Client, spec string) (
	*ingestv1.ModelStatus, error) {
	bar := newProgress(a.err)
	defer bar.end()
	return c.SetModel(ctx, spec, func(p codegraph.ModelProgress) {
		if p.Waiting {
			bar.line(fmt.Sprintf("# %s: waiting for an ingest to finish", p.Repo))
		} else {
			bar.line(fmt.Sprintf("# %s: embedding, %d%% done", p.Repo, 100*p.Done/p.Total))
		}
	})
}

func (a *app) printModel(s *ingestv1.ModelStatus, err error) error {
	if err != nil {
		return err
	}
	if s.GetNext() != nil {
		defer a.note("a change is in progress (pending: [%s]); `cgctl model set %s` resumes it",
			strings.Join(s.GetPending(), ", "), s.GetNext().GetSpec())
	}
	if names := s.GetNotIndexed(); len(names) > 0 {
		defer a.note("not indexed until their next ingest: %s", strings.Join(names, ", "))
	}
	return a.print(s, func() *table {
		t := newTable("STATE", "MODEL", "ID", "DIMENSIONS").numbers(3)
		m := s.GetServing()
		t.add("serving", m.GetSpec(), m.GetId(), m.GetDimensions())
		if m = s.GetNext(); m != nil {
			t.add("next", m.GetSpec(), m.GetId(), m.GetDimensions())
		}
		return t
	})
}
