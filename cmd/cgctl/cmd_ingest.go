package main

import (
	"context"
	"fmt"
	"maps"
	"path/filepath"
	"slices"
	"strconv"
	"time"

	"github.com/spf13/cobra"

	"github.com/codegraphdb/codegraph"
	"github.com/codegraphdb/codegraph/cmd/cgctl/importer"
	"github.com/codegraphdb/codegraph/ingest"
	"github.com/codegraphdb/codegraph/internal/render"
)

// ingestJob is one `cgctl ingest`.
type ingestJob struct {
	root    string
	name    string
	replace bool
	current bool
	workers int
	fresh   bool
	indexes []string
	index   codegraph.SearchIndexing
}

func (a *app) ingestCommand() *cobra.Command {
	var job ingestJob
	cmd := &cobra.Command{Use: "ingest [PATH]", Short: "Ingest a repository's working tree",
		Example: "  cgctl ingest .\n" +
			"  cgctl ingest ~/src/shop --name shop --scip index.scip",
		Long: "Ingest the working tree at PATH (default: the current directory). The new revision " +
			"becomes visible atomically. Later runs write only what changed.",
		Args: cobra.MaximumNArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			job.root = "."
			if len(args) == 1 {
				job.root = args[0]
			}
			ctx := cmd.Context()
			if a.flags.timeout > 0 {
				var cancel context.CancelFunc
				ctx, cancel = context.WithTimeout(ctx, a.flags.timeout)
				defer cancel()
			}
			return a.connect(ctx, func(ctx context.Context, c *codegraph.Client) error {
				return a.ingest(ctx, c, job)
			})
		}}
	f := cmd.Flags()
	f.StringVar(&job.name, "name", "",
		"repository name (default: from the git remote, the manifest or the directory)")
	f.BoolVar(&job.replace, "replace", false,
		"overwrite an unrelated repository with the same name")
	f.BoolVar(&job.current, "make-current", false,
		"allow a commit older than the current revision")
	f.StringArrayVar(&job.indexes, "scip", nil,
		"SCIP index file with compiler-resolved references; repeatable")
	f.IntVar(&job.workers, "workers", 0, "files to parse in parallel (default: number of CPUs)")
	f.BoolVar(&job.fresh, "fresh", false,
		"ignore cached incremental state and analyze every file")
	noSourceFlag(cmd, &job.index)
	return cmd
}

// noSourceFlag adds --no-source. Without it a repository keeps its earlier choice.
func noSourceFlag(cmd *cobra.Command, index *codegraph.SearchIndexing) {
	*index = codegraph.IndexDefault
	cmd.Flags().BoolFunc("no-source", "store no source text, and search only names, signatures and "+
		"documentation; the repository remembers this until --no-source=false", func(v string) error {
		off, err := strconv.ParseBool(v)
		if *index = codegraph.IndexWithSource; off {
			*index = codegraph.IndexWithoutSource
		}
		return err
	})
}

// ingest finds the files, takes the repository's lock, reads them, and commits.
func (a *app) ingest(ctx context.Context, c *codegraph.Client, job ingestJob) error {
	began := time.Now()
	project, err := ingest.Discover(ctx, job.root, ingest.DiscoverOptions{})
	if err != nil {
		return err
	}
	defer project.Close()
	for _, name := range job.indexes {
		if err := project.AddIndex(name); err != nil {
			return err
		}
	}
	if job.name == "" {
		job.name = project.Name
	}
	a.note("%s at %s: %d files in %s", job.name, render.ShortRevision(project.Revision),
		len(project.Files), project.Root)
	job.current = job.current || switchedBranch(ctx, c, project, job.name)
	p, state := newProgress(a.err), (*ingest.State)(nil)
	if !job.fresh && len(job.indexes) == 0 {
		state = a.importer(c).OpenState(statePath(a.env), project.Root)
		defer state.Close()
	}
	done, err := a.importer(c).Ingest(ctx, project, importer.Request{
		Open: codegraph.OpenOptions{Repo: job.name, Revision: project.Revision, Replace: job.replace,
			MakeCurrent: job.current, Index: job.index},
		Workers: job.workers, Progress: p.show, State: state})
	p.end()
	if err != nil {
		return err
	}
	im, report, stats := done.Import, done.Report, done.Stats
	if !im.Indexed() {
		a.note("not indexed for code search: upgrade every node, run `cgctl upgrade finalize`, " +
			"then ingest again")
	}
	return a.printSummary(&ingestSummary{Repo: job.name, Revision: project.Revision,
		Timestamp: fmt.Sprint(uint64(done.At)), Files: stats.Files, Lines: stats.Lines,
		Vertices: stats.Vertices, Edges: stats.Edges, Unresolved: stats.Unresolved,
		SkippedFiles: allSkipped(report), Skipped: report.Skipped, PartialFiles: stats.PartialFiles,
		Generated: report.Generated, RowsWritten: im.Written().Rows.Load(),
		BytesWritten: im.Written().Bytes.Load(), Foreign: packageNames(im.Foreign()),
		Defects: len(report.Defects), Touched: len(report.Touched),
		ElapsedMillis: time.Since(began).Milliseconds(),
		indexSummary:  indexSummary{report.Documents, report.LeftOut, report.Resolved, report.Odd}})
}

func (a *app) importer(c importer.ImportClient) importer.Importer {
	return importer.Importer{Client: c, Logf: a.note}
}

// statePath is the directory for incremental state, or empty if there is none.
func statePath(env func(string) string) string {
	if d := env("XDG_STATE_HOME"); d != "" {
		return filepath.Join(d, "cgctl", "trees")
	}
	if d := env("HOME"); d != "" {
		return filepath.Join(d, ".local", "state", "cgctl", "trees")
	}
	return ""
}

// switchedBranch reports whether the working tree has moved to a branch from the repository's
// current revision. Errors are left to the import, which reports them.
func switchedBranch(ctx context.Context, c *codegraph.Client, p *ingest.Project, name string) bool {
	if p.Commit == "" {
		return false
	}
	resp, err := c.Repositories(ctx, name)
	repos := resp.GetRepositories()
	return err == nil && len(repos) == 1 && p.SwitchedFrom(ctx, repos[0].GetRevision())
}

// allSkipped counts the skipped files, with or without code.
func allSkipped(r *ingest.Report) (total uint64) {
	for _, n := range r.Skipped {
		total += uint64(n)
	}
	return total
}

func packageNames(packages []codegraph.Package) []string {
	var out []string
	for _, p := range packages {
		out = append(out, p.Manager+" "+p.Name)
	}
	return out
}

// ingestSummary is what `cgctl ingest -o json` prints.
type ingestSummary struct {
	Repo          string         `json:"repo"`
	Revision      string         `json:"revision"`
	Timestamp     string         `json:"timestamp"`
	Files         uint64         `json:"files"`
	Lines         uint64         `json:"lines"`
	Vertices      uint64         `json:"vertices"`
	Edges         uint64         `json:"edges"`
	Unresolved    uint64         `json:"unresolved"`
	SkippedFiles  uint64         `json:"skipped_files"`
	Skipped       map[string]int `json:"skipped"`
	PartialFiles  uint64         `json:"partial_files"`
	Generated     int            `json:"generated_files"`
	RowsWritten   uint64         `json:"rows_written"`
	BytesWritten  uint64         `json:"bytes_written"`
	Foreign       []string       `json:"foreign_packages,omitempty"`
	Defects       int            `json:"defects,omitempty"`
	Touched       int            `json:"changed_meanwhile,omitempty"`
	ElapsedMillis int64          `json:"elapsed_millis"`
	indexSummary
}

// indexSummary is what came of the SCIP indexes.
type indexSummary struct {
	Documents int            `json:"index_documents,omitempty"`
	LeftOut   map[string]int `json:"index_documents_left_out,omitempty"`
	Resolved  int            `json:"calls_resolved_by_index,omitempty"`
	Odd       int            `json:"index_places_ignored,omitempty"`
}

func (a *app) printSummary(s *ingestSummary) error {
	if a.flags.output != formatTable {
		return a.printValue(s)
	}
	seconds := float64(s.ElapsedMillis) / 1000
	t := newTable("INGESTED", s.Repo+"@"+render.ShortRevision(s.Revision))
	t.add("files", s.Files)
	for _, reason := range slices.Sorted(maps.Keys(s.Skipped)) {
		t.add("  skipped", fmt.Sprintf("%d %s", s.Skipped[reason], reason))
	}
	if s.PartialFiles > 0 {
		t.add("  partially parsed", s.PartialFiles)
	}
	if s.Generated > 0 {
		t.add("  generated", s.Generated)
	}
	if s.Documents+len(s.LeftOut) > 0 {
		t.add("index documents", s.Documents)
	}
	for _, reason := range slices.Sorted(maps.Keys(s.LeftOut)) {
		t.add("  ignored", fmt.Sprintf("%d: %s", s.LeftOut[reason], reason))
	}
	if s.Odd > 0 {
		t.add("  invalid ranges", s.Odd)
	}
	t.add("lines", s.Lines)
	t.add("vertices", s.Vertices)
	t.add("edges", s.Edges)
	t.add("unresolved calls", s.Unresolved)
	if s.Resolved > 0 {
		t.add("  resolved by an index", s.Resolved)
	}
	t.add("rows changed", fmt.Sprintf("%d (%s)", s.RowsWritten, bytesText(s.BytesWritten)))
	t.add("time", fmt.Sprintf("%.1f s, %.0f lines/s", seconds, float64(s.Lines)/max(seconds, 0.001)))
	return a.printTable(t)
}
