package importer

import (
	"context"
	"errors"
	"os"
	"path/filepath"
	"slices"
	"sync"
	"testing"

	"github.com/fsnotify/fsnotify"

	"github.com/codegraphdb/codegraph/ingest"
	"github.com/codegraphdb/codegraph/internal/eventually"
)

// watched is a running watch and what it has said.
type watched struct {
	*Watcher
	mu    sync.Mutex
	lines []Update // guarded by mu
}

func (w *watched) record(u *Update) error {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.lines = append(w.lines, *u)
	return nil
}

// said returns what was said after the first n lines.
func (w *watched) said(n int) []Update {
	w.mu.Lock()
	defer w.mu.Unlock()
	return slices.Clone(w.lines[n:])
}

// watching watches a tree for a cluster, from when it was first taken in until the test ends.
func watching(t *testing.T, dir string, k *keptIngest) *watched {
	t.Helper()
	w := &watched{}
	w.Watcher = &Watcher{Importer: testImporter(t, k), Path: dir, Name: "demo", OnReady: func() {},
		OnUpdate: w.record, StartProgress: func() (func(ingest.Progress), func()) {
			return func(ingest.Progress) {}, func() {}
		}}
	ctx, cancel := context.WithCancel(t.Context())
	ended := make(chan error, 1)
	go func() { ended <- w.Run(ctx) }()
	t.Cleanup(func() {
		cancel()
		if err := <-ended; !errors.Is(err, context.Canceled) {
			t.Errorf("watch ended: %v", err)
		}
	})
	eventually.True(t, "the tree is taken in", func() bool { return len(w.said(0)) > 0 })
	return w
}

// edited is a tree that a test edits.
type edited struct {
	t   *testing.T
	dir string
}

func (e edited) path(name string) string { return filepath.Join(e.dir, filepath.FromSlash(name)) }

func (e edited) do(err error) {
	e.t.Helper()
	if err != nil {
		e.t.Fatal(err)
	}
}

func (e edited) write(name, text string) {
	e.t.Helper()
	e.do(os.MkdirAll(filepath.Dir(e.path(name)), 0o700))
	e.do(os.WriteFile(e.path(name), []byte(text), 0o600))
}

// TestWatchEqualsClean edits a watched tree in the ways that people and programs do, also where the
// watcher is not told or somebody else has taken the repository in, and compares every row with
// what a clean ingest makes of the tree.
func TestWatchEqualsClean(t *testing.T) {
	e, k := edited{t, project(t)}, &keptIngest{}
	e.write("lib/lib.go", "package lib\n\nfunc Get() int { return 1 }\n\nvar one = Get()\n")
	e.write("use/use.go", "package use\n\nimport \"example.org/demo/lib\"\n\nvar got = lib.Get()\n")
	w := watching(t, e.dir, k)
	for _, s := range []struct {
		name string
		do   func()
		want func(l Update) bool // of one of the lines; nil: none is looked for
	}{
		{"an edit of a body", func() {
			e.write("lib/lib.go", "package lib\n\nfunc Get() int {\n\tprintln()\n\treturn 1\n}\n\n"+
				"var one = Get()\n")
		}, func(l Update) bool { return l.Files == 1 && l.Steps != nil && len(l.Changed) == 0 }},
		{"a changed export", func() {
			e.write("lib/lib.go", "package lib\n\nfunc Get() bool { return true }\n\nvar one = Get()\n")
		}, func(l Update) bool { return slices.Contains(l.Changed, "Get") && l.Dependents == 1 }},
		{"a new file", func() { e.write("lib/more.go", "package lib\n\nfunc More() { Get() }\n") },
			func(l Update) bool { return slices.Contains(l.Changed, "More") }},
		{"a new directory", func() {
			n := len(w.said(0))
			e.do(os.MkdirAll(e.path("new/deep"), 0o700))
			eventually.True(t, "the directory is seen", func() bool { return len(w.said(n)) > 0 })
			e.write("new/deep/x.go", "package deep\n")
		}, nil},
		{"a renamed file", func() { e.do(os.Rename(e.path("lib/lib.go"), e.path("lib/b.go"))) }, nil},
		{"a removed directory", func() { e.do(os.RemoveAll(e.path("new"))) }, nil},
		{"it comes back", func() { e.write("new/deep/x.go", "package deep\n\nfunc X() {}\n") }, nil},
		{"a manifest", func() { e.write("go.mod", "module example.org/other\n\ngo 1.26\n") }, nil},
		{"a syntax error", func() { e.write("lib/more.go", "package lib\n\nfunc More() { Get( }\n") },
			func(l Update) bool { return len(l.Gaps) == 1 && l.Gaps[0].Status == "partial" }},
		{"no text any more", func() { e.write("lib/more.go", "package lib\n\x00") },
			func(l Update) bool { return len(l.Gaps) == 1 && l.Gaps[0].Status == "skipped" }},
		{"somebody else's ingest", func() {
			take(t, k, project(t))
			e.write("main.go", "package main\n\nfunc main() { help(); help() }\n\nfunc help() {}\n")
		}, nil},
		{"lost events", func() {
			e.do(w.events.Source.Remove(w.events.Root))
			e.write("main.go", "package main\n\nfunc main() {}\n")
			w.events.Source.Errors <- fsnotify.ErrEventOverflow
		}, nil},
		{"an edit after them", func() { e.write("main.go", "package main\n\nfunc main() { main() }\n") },
			func(l Update) bool { return l.Steps != nil }},
	} {
		n := len(w.said(0))
		s.do()
		want := clean(t, e.dir)
		eventually.True(t, s.name, func() bool { return k.has(want) })
		if s.want != nil {
			eventually.True(t, s.name+" is said", func() bool {
				return slices.ContainsFunc(w.said(n), s.want)
			})
		}
	}
}
