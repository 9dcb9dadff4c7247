package saves

import (
	"context"
	"errors"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"time"

	"github.com/fsnotify/fsnotify"

	"github.com/codegraphdb/codegraph/graph"
	"github.com/codegraphdb/codegraph/ingest"
)

// Watcher watches the directories of a tree. Editors write a file in several steps, so events are
// gathered until there are none for a moment.
type Watcher struct {
	Root    string
	Source  *fsnotify.Watcher // the system's events
	project *ingest.Project
	headLog string // relative to Root
}

const (
	quietFor = 8 * time.Millisecond   // no event: a save has ended
	gatherTo = 100 * time.Millisecond // whatever comes
	emptyFor = 2 * time.Second        // that long a file is empty only if it is meant to be
)

// headLog returns the file that git writes whenever it moves to another commit. In a linked
// worktree or a submodule, .git is a file that names the directory.
func headLog(root string) string {
	dir := filepath.Join(root, ".git")
	if info, err := os.Lstat(dir); err == nil && info.Mode().IsRegular() {
		text, _ := os.ReadFile(dir) // without it, commits are noticed with the next save
		if linked, ok := strings.CutPrefix(strings.TrimSpace(string(text)), "gitdir: "); ok {
			if dir = linked; !filepath.IsAbs(linked) {
				dir = filepath.Join(root, linked)
			}
		}
	}
	return filepath.Join(dir, "logs", "HEAD")
}

// Batch is what was written together.
type Batch struct {
	Paths  []string  // relative, sorted
	Other  bool      // and more than that: the whole tree has to be looked at
	First  time.Time // when it began
	events int
}

// New watches nothing yet.
func New(root string) (*Watcher, error) {
	w, err := fsnotify.NewWatcher()
	if err != nil {
		return nil, graph.Errorf("", graph.KindOther, "files cannot be watched: %w", err)
	}
	return &Watcher{Root: root, Source: w}, nil
}

// Close ends it.
func (t *Watcher) Close() { _ = t.Source.Close() }

// Watch makes sure that the directories of a project's files are watched, and those below them that
// may get some.
func (t *Watcher) Watch(ctx context.Context, p *ingest.Project) error {
	t.project = p
	dirs := map[string]bool{"": true}
	for _, f := range p.Files {
		for d := path.Dir(f.Path); d != "." && !dirs[d]; d = path.Dir(d) {
			dirs[d] = true
		}
	}
	for _, d := range t.Source.WatchList() {
		rel, err := filepath.Rel(t.Root, d)
		if err != nil {
			continue
		}
		delete(dirs, strings.TrimPrefix(filepath.ToSlash(rel), "."))
	}
	if rel, err := filepath.Rel(t.Root, headLog(t.Root)); err == nil {
		t.headLog = filepath.ToSlash(rel)
		if err := t.add(path.Dir(t.headLog)); err != nil && !errors.Is(err, syscall.ENOTDIR) {
			return err
		}
	}
	for d := range dirs {
		if err := t.cover(ctx, d, p.Dir); err != nil {
			return err
		}
	}
	return nil
}

func (t *Watcher) add(dir string) error {
	err := t.Source.Add(filepath.Join(t.Root, filepath.FromSlash(dir)))
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return graph.Errorf("", graph.KindLimit, "%s cannot be watched: %w", dir, err).
			WithRemedy("raise fs.inotify.max_user_watches")
	}
	return nil
}

// cover watches a directory and those below it, but for those that are known to be watched. It
// looks into a directory once that is watched: whatever comes later is an event.
func (t *Watcher) cover(ctx context.Context, dir string, known func(dir string) bool) error {
	if err := t.add(dir); err != nil {
		return err
	}
	entries, err := os.ReadDir(filepath.Join(t.Root, filepath.FromSlash(dir)))
	if err != nil {
		return nil // it is gone, which is an event of the one above
	}
	for _, e := range entries {
		rel := path.Join(dir, e.Name())
		_, closed := t.project.File(rel) // a submodule, say
		if !e.IsDir() || e.Name() == ".git" || closed || known(rel) || t.project.Ignores(ctx, rel) {
			continue
		}
		if err := t.cover(ctx, rel, known); err != nil {
			return err
		}
	}
	return nil
}

// Next waits for the next batch.
func (t *Watcher) Next(ctx context.Context) (*Batch, error) {
	b := &Batch{}
	return b, t.gather(ctx, b, nil)
}

// Late tells whether more came after a batch, and adds it: a large file may have been read while it
// was written.
func (t *Watcher) Late(ctx context.Context, b *Batch) (bool, error) {
	n := b.events
	err := t.gather(ctx, b, time.After(gatherTo))
	return b.events > n, err
}

// gather adds events to a batch until there are none for a moment, or until most.
func (t *Watcher) gather(ctx context.Context, b *Batch, most <-chan time.Time) error {
	var quiet <-chan time.Time
	for {
		select {
		case <-ctx.Done():
			return context.Cause(ctx)
		case err := <-t.Source.Errors:
			b.Other = true // events were lost
			if !errors.Is(err, fsnotify.ErrEventOverflow) {
				return graph.Errorf("", graph.KindOther, "files cannot be watched: %w", err)
			}
		case e := <-t.Source.Events:
			switch taken, err := t.take(ctx, b, e); {
			case err != nil:
				return err
			case !taken:
				continue
			}
		case <-quiet:
			if t.halfWritten(b) {
				quiet = time.After(gatherTo)
				continue
			}
			return nil
		case <-most:
			if t.halfWritten(b) && time.Since(b.First) < emptyFor {
				most = time.After(gatherTo)
				continue
			}
			return nil
		}
		if b.events++; most == nil {
			b.First, most = time.Now(), time.After(gatherTo)
		}
		quiet = time.After(quietFor)
	}
}

// halfWritten tells whether a file is empty that was not: who writes it has only begun.
func (t *Watcher) halfWritten(b *Batch) bool {
	return slices.ContainsFunc(b.Paths, func(rel string) bool {
		f, _ := t.project.File(rel)
		info, err := os.Stat(filepath.Join(t.Root, filepath.FromSlash(rel)))
		return err == nil && info.Size() == 0 && f.Size > 0
	})
}

// take adds an event to a batch; false if it is none of the tree's.
func (t *Watcher) take(ctx context.Context, b *Batch, e fsnotify.Event) (bool, error) {
	rel, err := filepath.Rel(t.Root, e.Name)
	if err != nil || e.Op == fsnotify.Chmod {
		return false, nil
	}
	rel = filepath.ToSlash(rel)
	_, known := t.project.File(rel)
	if e.Has(fsnotify.Rename) && !known {
		t.forget(e.Name)
	}
	switch {
	case known:
		if !slices.Contains(b.Paths, rel) {
			b.Paths = append(b.Paths, rel)
			slices.Sort(b.Paths)
		}
	case rel == t.headLog:
		b.Other = true
	case strings.HasPrefix(rel, ".git/"), !filepath.IsLocal(rel), ofEditor(rel), t.gone(rel),
		t.project.Ignores(ctx, rel):
		return false, nil
	default:
		b.Other = true
		if info, err := os.Lstat(e.Name); err == nil && info.IsDir() {
			return true, t.cover(ctx, rel, func(string) bool { return false })
		}
	}
	return true, nil
}

// forget removes the watches below a directory that was renamed. They would keep reporting the old
// paths, and prevent new watches of the same directories.
func (t *Watcher) forget(dir string) {
	for _, watched := range t.Source.WatchList() {
		if watched == dir || strings.HasPrefix(watched, dir+string(filepath.Separator)) {
			_ = t.Source.Remove(watched) // the system may have removed it already
		}
	}
}

// gone tells whether nothing of the project is or was at a path: a file that came and went.
func (t *Watcher) gone(rel string) bool {
	_, err := os.Lstat(filepath.Join(t.Root, filepath.FromSlash(rel)))
	return errors.Is(err, fs.ErrNotExist) && !t.project.Dir(rel)
}

// ofEditor tells whether an editor has a file beside the one that is edited.
func ofEditor(rel string) bool {
	name := path.Base(rel)
	ext := path.Ext(name)
	return strings.HasSuffix(name, "~") || strings.HasPrefix(name, ".#") || ext == ".swp" ||
		ext == ".swx" || name == "4913"
}
