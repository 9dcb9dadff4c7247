package importer

import (
	"context"
	"time"

	"github.com/codegraphdb/codegraph"
	ingestv1 "github.com/codegraphdb/codegraph/api/codegraph/ingest/v1"
	"github.com/codegraphdb/codegraph/cmd/cgctl/saves"
	"github.com/codegraphdb/codegraph/graph"
	"github.com/codegraphdb/codegraph/ingest"
	"github.com/codegraphdb/codegraph/internal/pace"
)

// Watcher keeps a repository equal to its working tree.
type Watcher struct {
	Importer
	Path     string
	Name     string // of the repository; defaults to the project's
	Index    codegraph.SearchIndexing
	Replace  bool   // take the name even if the stored revision is unrelated
	StateDir string // for incremental state; may be empty

	// StartProgress is called for each ingest of the whole tree.
	StartProgress func() (show func(ingest.Progress), end func())
	// OnReady is called after the first ingest.
	OnReady func()
	// OnUpdate is called after each commit. An error from it ends Run.
	OnUpdate func(*Update) error

	events  *saves.Watcher
	state   *ingest.State
	project *ingest.Project
	last    *revision // nil if the cluster's revision is unknown
}

// Run ingests the tree, and then each change, until ctx ends or an ingest fails permanently.
func (w *Watcher) Run(ctx context.Context) error {
	defer w.close()
	if err := w.ingestTree(ctx, &saves.Batch{First: time.Now()}); err != nil {
		return err
	}
	w.OnReady()
	for {
		b, err := w.events.Next(ctx)
		if err != nil {
			return err
		}
		if err := w.ingestBatch(ctx, b); err != nil {
			return err
		}
	}
}

// ingestBatch ingests a batch of changes, and retries while the cluster is unavailable or locked.
func (w *Watcher) ingestBatch(ctx context.Context, b *saves.Batch) (err error) {
	done := false
	for more := true; more && !done && err == nil && !b.Other && w.last != nil; {
		if done, err = w.ingestSaved(ctx, b); !done && err == nil { // the whole tree takes much longer
			more, err = w.events.Late(ctx, b)
		}
	}
	for !done {
		if err == nil {
			err = w.ingestTree(ctx, b)
			done = err == nil
		}
		if err == nil {
			continue
		}
		if ctx.Err() != nil || !passes(err) && graph.ReasonOf(err) != graph.ReasonLocked {
			return err
		}
		w.Logf("ingest failed, retrying: %v", err)
		_ = pace.Sleep(ctx, lookAgain)
		err = nil
	}
	return nil
}

// close saves the incremental state for the next command.
func (w *Watcher) close() {
	if w.last != nil {
		if err := w.state.Remember(w.last.memory, w.last.repo, w.last.at); err != nil {
			w.Logf("cannot save incremental state; the next ingest will read every file: %v", err)
		}
		w.last.memory.Close()
	}
	_ = w.state.Close()
	if w.project != nil {
		_ = w.project.Close()
	}
	if w.events != nil {
		w.events.Close()
	}
}

// ingestTree scans the whole tree and ingests what has changed.
func (w *Watcher) ingestTree(ctx context.Context, b *saves.Batch) error {
	project, err := ingest.Discover(ctx, w.Path, ingest.DiscoverOptions{})
	if err != nil {
		return err
	}
	last, old := w.last, w.project
	if w.last, w.project = nil, project; old != nil {
		defer func() { _ = old.Close() }()
	}
	if last != nil {
		defer last.memory.Close()
	}
	if w.events == nil {
		if w.events, err = saves.New(project.Root); err != nil {
			return err
		}
		if saves.Remote(project.Root) {
			w.Logf("%s is on a network file system: changes made on other machines are not noticed",
				project.Root)
		}
		w.state = w.OpenState(w.StateDir, project.Root)
	}
	if err := w.events.Watch(ctx, project); err != nil { // before files are read: nothing is missed
		return err
	}
	if w.Name == "" {
		w.Name = project.Name
	}
	show, end := w.StartProgress()
	done, err := w.Ingest(ctx, project, Request{Open: codegraph.OpenOptions{Repo: w.Name,
		Revision: project.Revision, MakeCurrent: true, Replace: w.Replace, Index: w.Index},
		Progress: show, State: w.state, last: last, live: true})
	end()
	if err != nil {
		return err
	}
	w.last = &revision{done.Report.Memory, done.Import.RepoID(), done.At}
	r := done.Report
	return w.report(b, &Update{Revision: project.Revision, Files: r.Again, Changed: r.Changed,
		Dependents: r.Dependents}, done.Import)
}

// ingestSaved ingests files that affect no others. It returns false if there may be more to do.
func (w *Watcher) ingestSaved(ctx context.Context, b *saves.Batch) (bool, error) {
	edits, err := w.last.memory.Edits(ctx, b.Paths)
	if err != nil || edits == nil {
		return false, err
	}
	if edits.Len() == 0 {
		return true, nil
	}
	line := &Update{Revision: edits.Revision(), Files: edits.Len()}
	line.step("read", b)
	o := &pendingImport{client: w.Client, opts: codegraph.OpenOptions{Repo: w.Name, Index: w.Index,
		Revision: line.Revision, Commits: w.project.Lineage(), Edit: true, Expect: &w.last.at}}
	for _, p := range w.project.Packages {
		o.opts.Packages = append(o.opts.Packages, codegraph.Package{Manager: p.Manager, Name: p.Name})
	}
	at, err := w.write(ctx, edits, o, func(step string) { line.step(step, b) })
	if err != nil { // the incremental state no longer matches the cluster
		o.abort()
		w.last.memory.Close()
		w.last = nil
		if graph.ReasonOf(err) == graph.ReasonChanged {
			err = nil // another client has ingested the repository
		}
		return false, err
	}
	w.last.at = at
	return true, w.report(b, line, o.im)
}

// write commits the edits, and calls ended after each step.
func (w *Watcher) write(ctx context.Context, edits *ingest.Edits, o *pendingImport,
	ended func(step string)) (at graph.Timestamp, err error) {
	if err = edits.Put(ctx, o); err != nil {
		return 0, err
	}
	ended("resolve")
	if err = o.im.Seal(ctx); err != nil {
		return 0, err
	}
	ended("write")
	if at, err = o.im.Commit(ctx, totalStats(w.last.memory)); err == nil {
		ended("commit")
	}
	return at, err
}

func totalStats(m *ingest.Memory) *ingestv1.Stats {
	t := m.Totals()
	return &ingestv1.Stats{Files: uint64(t.Files), SkippedFiles: uint64(t.Skipped),
		PartialFiles: uint64(t.Partial), Lines: uint64(t.Lines), Vertices: uint64(t.Vertices()),
		Edges: uint64(t.Edges), Unresolved: uint64(t.Unresolved),
		GapFamilies: uint32(t.GapFamilies()), UsesRecorded: true,
		UnrecordedFamilies: uint32(t.UnrecordedFamilies())}
}
