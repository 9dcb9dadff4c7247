package main

import (
	"context"
	"path/filepath"
	"time"

	"github.com/codegraphdb/codegraph"
	ingestv1 "github.com/codegraphdb/codegraph/api/codegraph/ingest/v1"
	"github.com/codegraphdb/codegraph/graph"
	"github.com/codegraphdb/codegraph/ingest"
)

// awaitFor bounds how long an ingest waits until queries show what it has committed.
const awaitFor = 5 * time.Second

// taking says how the files of a project become a revision.
type taking struct {
	open    codegraph.OpenOptions // without what the project tells
	workers int
	show    func(ingest.Progress)
	ready   func(context.Context) error // has the last word before the commit; may be nil
	state   *ingest.State               // what the last one remembered; nil: all is read and compared
	last    *revision                   // what is remembered in this process; goes before state
	live    bool                        // the memory of this one is for files that are saved
}

// taken is a revision that was taken in.
type taken struct {
	im     *codegraph.Import
	report *ingest.Report
	stats  *ingestv1.Stats
	at     graph.Timestamp
}

// openState opens what runs over a tree remember; nil, and why, if there is no place for it.
func (a *app) openState(root string) *ingest.State {
	return a.openStateIn(statePath(a.env), root)
}

func (a *app) openStateIn(dir, root string) *ingest.State {
	if dir == "" {
		return nil
	}
	s, err := ingest.OpenState(dir, root)
	if err != nil {
		a.note("incremental state unavailable, reading every file: %v", err)
		return nil
	}
	return s
}

func statePath(env func(string) string) string {
	if d := env("XDG_STATE_HOME"); d != "" {
		return filepath.Join(d, "cgctl", "trees")
	}
	if d := env("HOME"); d != "" {
		return filepath.Join(d, ".local", "state", "cgctl", "trees")
	}
	return ""
}

// remembered returns what is remembered of the last revision; nil if nothing is.
func (t *taking) remembered() *revision {
	if t.last != nil {
		return t.last
	}
	if repo, at, ok := t.state.Commit(); ok {
		if m := t.state.Recall(repo, at); m != nil {
			return &revision{m, repo, at}
		}
	}
	return nil
}

// begin opens the import: as an edit of the revision that is remembered, if that is still the
// repository's last one.
func (t *taking) begin(ctx context.Context, c *codegraph.Client) (*codegraph.Import,
	*ingest.Memory, error) {
	last := t.remembered()
	if last != nil && (t.open.Expect == nil || *t.open.Expect == last.at) {
		edit := t.open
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
	im, err := c.OpenImport(ctx, t.open)
	return im, nil, err
}

// takeIn takes the repository's lock, reads the files, and commits.
func (a *app) takeIn(ctx context.Context, c *codegraph.Client, project *ingest.Project, t taking) (
	*taken, error) {
	t.open.Commits = project.Lineage()
	for _, p := range project.Packages {
		t.open.Packages = append(t.open.Packages, codegraph.Package{Manager: p.Manager, Name: p.Name})
	}
	im, since, err := t.begin(ctx, c)
	if err != nil {
		return nil, err
	}
	defer im.Abort("cgctl ended")
	report, err := a.readFiles(ctx, im, project, t, since)
	if err != nil {
		return nil, err
	}
	if err := im.Seal(ctx); err != nil {
		return nil, err
	}
	a.tellLeftOut(report)
	a.tellTrouble(report)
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
		t.state = nil
	}
	if err := t.state.Remember(report.Memory, im.RepoID(), at); err != nil {
		a.note("cannot save incremental state; the next ingest will read every file: %v",
			err)
	}
	a.awaitReads(ctx, c, uint64(at))
	return &taken{im, report, stats, at}, nil
}

// awaitReads waits until queries through every node show what was committed, and says so if they do
// not in time: it is committed all the same.
func (a *app) awaitReads(ctx context.Context, c *codegraph.Client, token uint64) {
	ctx, cancel := context.WithTimeout(ctx, awaitFor)
	defer cancel()
	behind, err := c.Await(ctx, token)
	if err != nil {
		behind = append(behind, err.Error())
	}
	for _, b := range behind {
		a.note("committed, but queries may not show it yet: %s", b)
	}
}

// readFiles turns files into facts and hands them to the import.
func (a *app) readFiles(ctx context.Context, im *codegraph.Import, project *ingest.Project,
	t taking, since *ingest.Memory) (*ingest.Report, error) {
	foreign := map[codegraph.Package]bool{}
	for _, p := range im.Foreign() {
		foreign[p] = true
		a.note("package %s %s belongs to another repository; its symbols are stored separately",
			p.Manager, p.Name)
	}
	return ingest.Run(ctx, project, ingest.Options{Repo: im.RepoID(), Workers: t.workers,
		Foreign: func(manager, name string) bool {
			return foreign[codegraph.Package{Manager: manager, Name: name}]
		},
		Progress: t.show, Remember: t.state != nil || t.live, Since: since, Live: t.live,
		Trees: t.state.Trees()}, im)
}
