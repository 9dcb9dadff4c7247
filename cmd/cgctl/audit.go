package main

import (
	"context"
	"math/rand/v2"
	"slices"
	"strings"
	"sync"

	"github.com/spf13/cobra"

	"github.com/codegraphdb/codegraph"
	adminv1 "github.com/codegraphdb/codegraph/api/codegraph/admin/v1"
	"github.com/codegraphdb/codegraph/graph"
	"github.com/codegraphdb/codegraph/ingest"
)

// auditFiles is how many files an audit derives again if nobody says how many.
const auditFiles = 50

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
				defer project.Close()
				if name == "" {
					name = project.Name
				}
				found, err := audit(ctx, c, project, auditing{repo: name, files: files, seed: seed})
				if err != nil {
					return err
				}
				return a.tellAudit(found)
			})
		}}
	f := cmd.Flags()
	f.StringVar(&name, "name", "", "repository name (default: as for ingest)")
	f.IntVar(&files, "files", auditFiles, "number of files to check; 0 checks all")
	f.Uint64Var(&seed, "seed", rand.Uint64(), "seed for the sample (default: random)")
	f.Lookup("seed").DefValue = "0" // keeps the random value out of the help
	return cmd
}

// auditing says what to audit.
type auditing struct {
	repo  string
	files int
	seed  uint64
	state *ingest.State // has what files parse to; nil: they are parsed
}

// audited is what an audit has found.
type audited struct {
	Repo     string    `json:"repo"`
	Revision string    `json:"revision"`
	Seed     uint64    `json:"seed"`
	Files    int       `json:"files"`
	Drifted  []drifted `json:"drifted"`
}

// drifted is a file of which the graph says something else.
type drifted struct {
	Path string `json:"path"`
	Rows int    `json:"rows"`
}

// audit derives random files again and compares them with the graph.
func audit(ctx context.Context, c *codegraph.Client, project *ingest.Project, w auditing) (
	*audited, error) {
	repo, err := oneRepository(ctx, c, w.repo)
	if err != nil {
		return nil, err
	}
	record, err := c.Record(ctx, graph.RepoID(repo.GetId()), graph.Timestamp(repo.GetTimestamp()))
	if err != nil {
		return nil, err
	}
	x := &auditor{record: record, repo: graph.RepoID(repo.GetId()), chosen: w.choose(project),
		found: &audited{Repo: w.repo, Revision: repo.GetRevision(), Seed: w.seed, Drifted: []drifted{}}}
	if _, err := ingest.Run(ctx, project, ingest.Options{Repo: x.repo, Only: x.only,
		Foreign: foreignTo(repo), Trees: w.state.Trees()}, x); err != nil {
		return nil, err
	}
	if len(x.other) > 0 {
		slices.Sort(x.other)
		return nil, graph.Errorf("", graph.KindConflict,
			"%d files changed since the last ingest, including %s; other files may depend on them",
			len(x.other), x.other[0]).
			WithRemedy("run `cgctl ingest` first")
	}
	slices.SortFunc(x.found.Drifted, func(a, b drifted) int { return strings.Compare(a.Path, b.Path) })
	return x.found, c.Audited(ctx, w.repo, x.found.Files, len(x.found.Drifted))
}

// choose returns the paths of random files; nil for all.
func (w auditing) choose(p *ingest.Project) map[string]bool {
	if w.files <= 0 || w.files >= len(p.Files) {
		return nil
	}
	out := map[string]bool{}
	for _, i := range rand.New(rand.NewPCG(w.seed, 0)).Perm(len(p.Files))[:w.files] {
		out[p.Files[i].Path] = true
	}
	return out
}

// foreignTo tells which packages were another repository's when the last revision was taken in.
func foreignTo(repo *adminv1.Repository) func(manager, name string) bool {
	foreign := map[string]bool{}
	for _, f := range repo.GetForeign() {
		foreign[f.GetPackage()] = true
	}
	return func(manager, name string) bool { return foreign[manager+" "+name] }
}

// auditor is a sink that compares.
type auditor struct {
	record *codegraph.Record
	repo   graph.RepoID
	chosen map[string]bool

	mu    sync.Mutex // guards what follows
	found *audited
	other []string // files with other contents
}

// only chooses files, and looks whether all are what they were.
func (x *auditor) only(path string, contents [16]byte) bool {
	hash, ok, err := x.record.Contents(graph.OwnerOf(x.repo, graph.SourceTreeSitter, path))
	if err != nil || !ok || hash != contents {
		x.mu.Lock()
		defer x.mu.Unlock()
		x.other = append(x.other, path)
	}
	_, indexed, _ := x.record.Contents(graph.OwnerOf(x.repo, graph.SourceSCIP, path))
	return !indexed && (x.chosen == nil || x.chosen[path]) // an index may know better than we do
}

// Put implements ingest.Sink.
func (x *auditor) Put(_ context.Context, f *graph.OwnerFacts) error {
	rows, err := x.record.Differences(f)
	x.mu.Lock()
	defer x.mu.Unlock()
	x.found.Files++
	if rows > 0 {
		x.found.Drifted = append(x.found.Drifted, drifted{f.Path, rows})
	}
	return err
}

func (a *app) tellAudit(found *audited) error {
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
