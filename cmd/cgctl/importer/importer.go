package importer

import (
	"context"
	"time"

	"github.com/codegraphdb/codegraph"
	ingestv1 "github.com/codegraphdb/codegraph/api/codegraph/ingest/v1"
	"github.com/codegraphdb/codegraph/graph"
	"github.com/codegraphdb/codegraph/ingest"
)

// awaitFor bounds how long an ingest waits until queries show what it has committed.
const awaitFor = 5 * time.Second

// Importer ingests source trees.
type Importer struct {
	Client ImportClient
	Logf   func(format string, args ...any) // receives warnings and status lines
}

// Request says how the files of a project become a revision.
type Request struct {
	Open     codegraph.OpenOptions // Commits and Packages come from the project
	Workers  int
	Progress func(ingest.Progress)
	State    *ingest.State // incremental state; with nil, every file is read and compared

	ready func(context.Context) error // has the last word before the commit; may be nil
	last  *revision                   // what is remembered in this process; goes before State
	live  bool                        // the memory of this one is for files that are saved
}

// Result describes a committed revision.
type Result struct {
	Import *codegraph.Import
	Report *ingest.Report
	Stats  *ingestv1.Stats
	At     graph.Timestamp
}

// revision is a committed revision with its incremental state.
type revision struct {
	memory *ingest.Memory
	repo   graph.RepoID
	at     graph.Timestamp
}

// OpenState opens a tree's incremental state in dir. It returns nil if dir is empty or unusable.
func (i Importer) OpenState(dir, root string) *ingest.State {
	if dir == "" {
		return nil
	}
	s, err := ingest.OpenState(dir, root)
	if err != nil {
		i.Logf("incremental state unavailable, reading every file: %v", err)
		return nil
	}
	return s
}

// remembered returns what is remembered of the last revision; nil if nothing is.
func (t *Request) remembered() *revision {
	if t.last != nil {
		return t.last
	}
	if repo, at, ok := t.State.Commit(); ok {
		if m := t.State.Recall(repo, at); m != nil {
			return &revision{m, repo, at}
		}
	}
	return nil
}

// begin opens the import: as an edit of the revision that is remembered, if that is still the
// repository's last one.
func (t *Request) begin(ctx context.Context, c ImportClient) (*codegraph.Import,
	*ingest.Memory, error) {
	last := t.remembered()
	if last != nil && (t.Open.Expect == nil || *t.Open.Expect == last.at) {
		edit := t.Open
		edit.Edit, edit.Expect = true, &last.at
		im, err := c.OpenImport(ctx, edit)
		switch {
		case err == nil && im.RepoID() == last.repo:
			return im, last.memory, nil
		case err == nil:
			im.Abort("it is another repository than the one remembered")
		case graph.ReasonOf(err) != graph.ReasonChanged:
			return nil, nil, err
		}
	}
	im, err := c.OpenImport(ctx, t.Open)
	return im, nil, err
}

// Ingest takes the repository's lock, reads the files, and commits.
func (i Importer) Ingest(ctx context.Context, project *ingest.Project, t Request) (*Result, error) {
	t.Open.Commits = project.Lineage()
	for _, p := range project.Packages {
		t.Open.Packages = append(t.Open.Packages, codegraph.Package{Manager: p.Manager, Name: p.Name})
	}
	im, since, err := t.begin(ctx, i.Client)
	if err != nil {
		return nil, err
	}
	defer im.Abort("cgctl ended")
	report, err := i.readFiles(ctx, im, project, t, since)
	if err != nil {
		return nil, err
	}
	if err := im.Seal(ctx); err != nil {
		return nil, err
	}
	i.logSkipped(report)
	i.logProblems(report)
	if t.ready != nil {
		if err := t.ready(ctx); err != nil {
			return nil, err
		}
	}
	stats := ingestStats(report)
	at, err := im.Commit(ctx, stats)
	if err != nil {
		return nil, err
	}
	if t.live { // it is stored in the end
		t.State = nil
	}
	if err := t.State.Remember(report.Memory, im.RepoID(), at); err != nil {
		i.Logf("cannot save incremental state; the next ingest will read every file: %v",
			err)
	}
	i.awaitReads(ctx, uint64(at))
	return &Result{im, report, stats, at}, nil
}

// awaitReads waits until queries through every node show what was committed, and says so if they do
// not in time: it is committed all the same.
func (i Importer) awaitReads(ctx context.Context, token uint64) {
	ctx, cancel := context.WithTimeout(ctx, awaitFor)
	defer cancel()
	behind, err := i.Client.Await(ctx, token)
	if err != nil {
		behind = append(behind, err.Error())
	}
	for _, b := range behind {
		i.Logf("committed, but queries may not show it yet: %s", b)
	}
}

// readFiles turns files into facts and hands them to the import.
func (i Importer) readFiles(ctx context.Context, im *codegraph.Import, project *ingest.Project,
	t Request, since *ingest.Memory) (*ingest.Report, error) {
	foreign := map[codegraph.Package]bool{}
	for _, p := range im.Foreign() {
		foreign[p] = true
		i.Logf("package %s %s belongs to another repository; its symbols are stored separately",
			p.Manager, p.Name)
	}
	return ingest.Run(ctx, project, ingest.Options{Repo: im.RepoID(), Workers: t.Workers,
		Foreign: func(manager, name string) bool {
			return foreign[codegraph.Package{Manager: manager, Name: name}]
		},
		Progress: t.Progress, Remember: t.State != nil || t.live, Since: since, Live: t.live,
		Trees: t.State.Trees()}, im)
}
