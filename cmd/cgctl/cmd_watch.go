package main

import (
	"context"
	"fmt"
	"strings"
	"sync"
	"time"

	"github.com/spf13/cobra"

	"github.com/codegraphdb/codegraph"
	ingestv1 "github.com/codegraphdb/codegraph/api/codegraph/ingest/v1"
	"github.com/codegraphdb/codegraph/cmd/cgctl/saves"
	"github.com/codegraphdb/codegraph/graph"
	"github.com/codegraphdb/codegraph/ingest"
	"github.com/codegraphdb/codegraph/internal/pace"
)

func (a *app) watchCommand() *cobra.Command {
	w := watch{app: a}
	cmd := &cobra.Command{Use: "watch [PATH]", Short: "Ingest files as they are saved",
		Example: "  cgctl watch ~/src/shop",
		Long: "Ingest the working tree at PATH (default: the current directory), then ingest each " +
			"file as it is saved and print a line per update. Resolution state stays in memory: about " +
			"0.8 GB for 1.8 million lines of Go.",
		Args: cobra.MaximumNArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			w.path = "."
			if len(args) == 1 {
				w.path = args[0]
			}
			return a.connect(cmd.Context(), func(ctx context.Context, c *codegraph.Client) error {
				w.client = c
				return w.run(ctx)
			})
		}}
	cmd.Flags().StringVar(&w.name, "name", "", "repository name (default: as for ingest)")
	noSourceFlag(cmd, &w.index)
	return cmd
}

// watch keeps a repository as its work tree is.
type watch struct {
	app     *app
	client  *codegraph.Client
	path    string
	name    string
	index   codegraph.SearchIndexing
	replace bool   // take the name even if the stored revision is unrelated
	ready   func() // if set, is called after the first ingest

	events  *saves.Watcher
	state   *ingest.State
	project *ingest.Project
	last    *revision // nil: nothing is known of what the cluster has
}

// revision is the last one that was taken in, and what is remembered of it.
type revision struct {
	memory *ingest.Memory
	repo   graph.RepoID
	at     graph.Timestamp
}

func (w *watch) run(ctx context.Context) error {
	defer w.close()
	if err := w.whole(ctx, &saves.Batch{First: time.Now()}); err != nil {
		return err
	}
	if w.ready != nil {
		w.ready()
	} else {
		fmt.Fprintln(w.app.err, "# watching; press Ctrl-C to stop")
	}
	for {
		b, err := w.events.Next(ctx)
		if err != nil {
			return err
		}
		if err := w.take(ctx, b); err != nil {
			return err
		}
	}
}

// take takes a batch in, however long the cluster is not able to.
func (w *watch) take(ctx context.Context, b *saves.Batch) (err error) {
	done := false
	for more := true; more && !done && err == nil && !b.Other && w.last != nil; {
		if done, err = w.saved(ctx, b); !done && err == nil { // the whole tree takes much longer
			more, err = w.events.Late(ctx, b)
		}
	}
	for !done {
		if err == nil {
			err = w.whole(ctx, b)
			done = err == nil
		}
		if err == nil {
			continue
		}
		if ctx.Err() != nil || !passes(err) && graph.ReasonOf(err) != graph.ReasonLocked {
			return err
		}
		w.app.note("ingest failed, retrying: %v", err)
		_ = pace.Sleep(ctx, lookAgain)
		err = nil
	}
	return nil
}

// close remembers the last revision for the next command.
func (w *watch) close() {
	if w.last != nil {
		if err := w.state.Remember(w.last.memory, w.last.repo, w.last.at); err != nil {
			w.app.note("cannot save incremental state; the next ingest will read every file: %v", err)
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

// whole looks at the whole tree and takes in what has changed.
func (w *watch) whole(ctx context.Context, b *saves.Batch) error {
	project, err := ingest.Discover(ctx, w.path, ingest.DiscoverOptions{})
	if err != nil {
		return err
	}
	last, old := w.last, w.project
	if w.last, w.project = nil, project; old != nil {
		defer old.Close()
	}
	if last != nil {
		defer last.memory.Close()
	}
	if w.events == nil {
		if w.events, err = saves.New(project.Root); err != nil {
			return err
		}
		if saves.Remote(project.Root) {
			w.app.note("%s is on a network file system: changes made on other machines are not noticed",
				project.Root)
		}
		w.state = w.app.openState(project.Root)
	}
	if err := w.events.Watch(ctx, project); err != nil { // before files are read: nothing is missed
		return err
	}
	if w.name == "" {
		w.name = project.Name
	}
	p := newProgress(w.app.err)
	done, err := w.app.takeIn(ctx, w.client, project, taking{open: codegraph.OpenOptions{
		Repo: w.name, Revision: project.Revision, MakeCurrent: true, Replace: w.replace, Index: w.index},
		show: p.show, state: w.state, last: last, live: true})
	p.end()
	if err != nil {
		return err
	}
	w.last = &revision{done.report.Memory, done.im.RepoID(), done.at}
	r := done.report
	return w.tell(b, &savedLine{Revision: project.Revision, Files: r.Again, Changed: r.Changed,
		Dependents: r.Dependents}, done.im)
}

// saved takes in files that concern no others. It returns false if there may be more to do.
func (w *watch) saved(ctx context.Context, b *saves.Batch) (bool, error) {
	edits, err := w.last.memory.Edits(ctx, b.Paths)
	if err != nil || edits == nil {
		return false, err
	}
	if edits.Len() == 0 {
		return true, nil
	}
	line := &savedLine{Revision: edits.Revision(), Files: edits.Len()}
	line.step("read", b)
	o := &opening{client: w.client, opts: codegraph.OpenOptions{Repo: w.name, Index: w.index,
		Revision: line.Revision, Commits: w.project.Lineage(), Edit: true, Expect: &w.last.at}}
	for _, p := range w.project.Packages {
		o.opts.Packages = append(o.opts.Packages, codegraph.Package{Manager: p.Manager, Name: p.Name})
	}
	at, err := w.write(ctx, edits, o, func(step string) { line.step(step, b) })
	if err != nil { // what the cluster has is not what the memory is of
		o.abort()
		w.last.memory.Close()
		w.last = nil
		if graph.ReasonOf(err) == graph.ReasonChanged {
			err = nil // somebody else has taken the repository in
		}
		return false, err
	}
	w.last.at = at
	return true, w.tell(b, line, o.im)
}

// write brings edits in and tells when each step has ended.
func (w *watch) write(ctx context.Context, edits *ingest.Edits, o *opening,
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

// opening is an import that is opened while files are resolved: what they say waits for it.
type opening struct {
	client *codegraph.Client
	opts   codegraph.OpenOptions
	done   sync.WaitGroup
	im     *codegraph.Import // after done
	err    error
}

// Edit implements ingest.Editor.
func (o *opening) Edit(ctx context.Context, owners []graph.OwnerRef) error {
	o.done.Go(func() {
		if o.im, o.err = o.client.OpenImport(ctx, o.opts); o.err == nil {
			o.err = o.im.Edit(ctx, owners)
		}
	})
	return nil
}

// Put implements ingest.Editor.
func (o *opening) Put(ctx context.Context, facts *graph.OwnerFacts) error {
	if o.done.Wait(); o.err != nil {
		return o.err
	}
	return o.im.Put(ctx, facts)
}

// PutSource implements ingest.SourceSink.
func (o *opening) PutSource(ctx context.Context, facts *graph.OwnerFacts, text []byte) error {
	if o.done.Wait(); o.err != nil {
		return o.err
	}
	return o.im.PutSource(ctx, facts, text)
}

// Drop implements ingest.Editor.
func (o *opening) Drop(ctx context.Context, owner graph.OwnerRef) error {
	if o.done.Wait(); o.err != nil {
		return o.err
	}
	return o.im.Drop(ctx, owner)
}

// abort gives the import up, if it was opened.
func (o *opening) abort() {
	if o.done.Wait(); o.im != nil {
		o.im.Abort("not committed")
	}
}

func totalStats(m *ingest.Memory) *ingestv1.Stats {
	t := m.Totals()
	return &ingestv1.Stats{Files: uint64(t.Files), SkippedFiles: uint64(t.Skipped),
		PartialFiles: uint64(t.Partial), Lines: uint64(t.Lines), Vertices: uint64(t.Vertices()),
		Edges: uint64(t.Edges), Unresolved: uint64(t.Unresolved),
		GapFamilies: uint32(t.GapFamilies())}
}

// savedLine is what is said of a save.
type savedLine struct {
	Revision   string   `json:"revision"`
	Timestamp  string   `json:"timestamp"`
	Saved      []string `json:"saved,omitempty"`
	Files      int      `json:"files"` // that were resolved
	Changed    []string `json:"changed_exports,omitempty"`
	Dependents int      `json:"dependents"`
	Gaps       []gap    `json:"gaps,omitempty"`
	Rows       uint64   `json:"rows"`
	Millis     float64  `json:"millis"`
	// Steps tell when each step of a save had ended, in milliseconds since the first event.
	Steps map[string]float64 `json:"steps,omitempty"`
}

// gap is a saved file that the graph does not have, or not whole.
type gap struct {
	Path   string `json:"path"`
	Status string `json:"status"`
	Reason string `json:"reason"`
}

func (l *savedLine) step(name string, b *saves.Batch) {
	if l.Steps == nil {
		l.Steps = map[string]float64{}
	}
	l.Steps[name] = millis(b)
}

// millis is how long ago the first event of a batch came.
func millis(b *saves.Batch) float64 { return float64(time.Since(b.First).Microseconds()) / 1000 }

func (w *watch) tell(b *saves.Batch, l *savedLine, im *codegraph.Import) error {
	l.Timestamp, l.Saved = fmt.Sprint(uint64(w.last.at)), b.Paths
	for _, path := range b.Paths {
		if status, why := w.last.memory.Gap(path); status != graph.StatusNone {
			l.Gaps = append(l.Gaps, gap{path, status.String(), why})
		}
	}
	l.Rows, l.Millis = im.Written().Rows.Load(), millis(b)
	if w.app.flags.output != formatTable {
		return w.app.printLine(l)
	}
	_, err := fmt.Fprintln(w.app.out, oneLine(l.String()))
	return err
}

// String is the line for people.
func (l *savedLine) String() string {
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
