package main

import (
	"context"
	"fmt"
	"strings"

	"github.com/spf13/cobra"

	"github.com/codegraphdb/codegraph"
	"github.com/codegraphdb/codegraph/cmd/cgctl/importer"
	"github.com/codegraphdb/codegraph/ingest"
)

func (a *app) watchCommand() *cobra.Command {
	var name string
	var index codegraph.SearchIndexing
	cmd := &cobra.Command{Use: "watch [PATH]", Short: "Ingest files as they are saved",
		Example: "  cgctl watch ~/src/shop",
		Long: "Ingest the working tree at PATH (default: the current directory), then ingest each " +
			"file as it is saved and print a line per update. Resolution state stays in memory: about " +
			"0.8 GB for 1.8 million lines of Go.",
		Args: cobra.MaximumNArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			path := "."
			if len(args) == 1 {
				path = args[0]
			}
			return a.connect(cmd.Context(), func(ctx context.Context, c *codegraph.Client) error {
				w := a.watcher(c, path)
				w.Name, w.Index, w.OnUpdate = name, index, a.printUpdate
				w.OnReady = func() { a.note("watching; press Ctrl-C to stop") }
				return w.Run(ctx)
			})
		}}
	cmd.Flags().StringVar(&name, "name", "", "repository name (default: as for ingest)")
	noSourceFlag(cmd, &index)
	return cmd
}

func (a *app) watcher(c *codegraph.Client, path string) *importer.Watcher {
	return &importer.Watcher{Importer: a.importer(c), Path: path, StateDir: statePath(a.env),
		StartProgress: func() (func(ingest.Progress), func()) {
			p := newProgress(a.err)
			return p.show, p.end
		}}
}

func (a *app) printUpdate(u *importer.Update) error {
	if a.flags.output != formatTable {
		return a.printLine(u)
	}
	_, err := fmt.Fprintln(a.out, oneLine(updateText(u)))
	return err
}

// updateText is the line for people.
func updateText(l *importer.Update) string {
	const most = 3
	what := listed(l.Saved, most)
	if what == "" {
		what = "whole tree"
	}
	s := fmt.Sprintf("%s: %d files resolved, %d rows, %.0f ms", what, l.Files, l.Rows, l.Millis)
	if len(l.Changed) > 0 {
		s += fmt.Sprintf("; changed exports: %s (%d dependent files)", listed(l.Changed, most),
			l.Dependents)
	}
	for _, g := range l.Gaps {
		s += fmt.Sprintf("; %s is %s: %s", g.Path, g.Status, g.Reason)
	}
	return s
}

// listed names the first of a list.
func listed(names []string, most int) string {
	if len(names) <= most {
		return strings.Join(names, ", ")
	}
	return fmt.Sprintf("%s and %d more", strings.Join(names[:most], ", "), len(names)-most)
}
