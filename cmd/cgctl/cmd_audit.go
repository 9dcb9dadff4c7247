package main

import (
	"context"
	"math/rand/v2"

	"github.com/spf13/cobra"

	"github.com/codegraphdb/codegraph"
	"github.com/codegraphdb/codegraph/cmd/cgctl/importer"
	"github.com/codegraphdb/codegraph/graph"
	"github.com/codegraphdb/codegraph/ingest"
)

func (a *app) repoAuditCommand() *cobra.Command {
	var name string
	var files int
	var seed uint64
	cmd := &cobra.Command{Use: "audit [PATH]",
		Example: "  cgctl repo audit ~/src/shop --files 500",
		Short:   "Check the stored graph against the source files",
		Long: "Analyze a random sample of the files at PATH (default: the current directory) from " +
			"scratch and compare the result with the stored graph. The working tree must be unchanged " +
			"since it was ingested. Files that differ are listed and counted in the cluster's metrics, " +
			"and the exit code is 1.",
		Args: cobra.MaximumNArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			path := "."
			if len(args) == 1 {
				path = args[0]
			}
			return a.connect(cmd.Context(), func(ctx context.Context, c *codegraph.Client) error {
				project, err := ingest.Discover(ctx, path, ingest.DiscoverOptions{})
				if err != nil {
					return err
				}
				defer func() { _ = project.Close() }()
				if name == "" {
					name = project.Name
				}
				found, err := importer.Audit(ctx, c, project,
					importer.AuditRequest{Repo: name, Files: files, Seed: seed})
				if err != nil {
					return err
				}
				return a.tellAudit(found)
			})
		}}
	f := cmd.Flags()
	f.StringVar(&name, "name", "", "repository name (default: as for ingest)")
	f.IntVar(&files, "files", importer.AuditFiles, "number of files to check; 0 checks all")
	f.Uint64Var(&seed, "seed", rand.Uint64(), "seed for the sample (default: random)")
	f.Lookup("seed").DefValue = "0" // keeps the random value out of the help
	return cmd
}

func (a *app) tellAudit(found *importer.AuditResult) error {
	if a.flags.output != formatTable {
		if err := a.printValue(found); err != nil {
			return err
		}
	} else {
		t := newTable("FILE", "ROWS THAT DIFFER").numbers(1)
		for _, d := range found.Drifted {
			t.add(d.Path, d.Rows)
		}
		if err := a.printTable(t); err != nil {
			return err
		}
		a.note("checked %d files of %s (--seed %d), %d differ", found.Files,
			found.Repo, found.Seed, len(found.Drifted))
	}
	if len(found.Drifted) > 0 {
		return graph.Errorf("", graph.KindCorrupt, "the graph has drifted from %d of %d files",
			len(found.Drifted), found.Files).
			WithRemedy("repair it with `cgctl ingest --fresh`, and please report this bug")
	}
	return nil
}
