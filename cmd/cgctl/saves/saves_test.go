package saves

import (
	"context"
	"os"
	"path/filepath"
	"slices"
	"testing"
	"time"

	"github.com/codegraphdb/codegraph/ingest"
)

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// watched returns a function that scans the tree again, and one that waits for a batch.
func watched(t *testing.T, root string) (scan func(), until func(func(*Batch) bool)) {
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	t.Cleanup(cancel)
	w, err := New(root)
	must(t, err)
	t.Cleanup(w.Close)
	scan = func() {
		p, err := ingest.Discover(ctx, root, ingest.DiscoverOptions{NoGit: true})
		must(t, err)
		t.Cleanup(func() { must(t, p.Close()) })
		must(t, w.Watch(ctx, p))
	}
	scan()
	return scan, func(done func(*Batch) bool) {
		for {
			b, err := w.Next(ctx)
			if must(t, err); done(b) {
				return
			}
		}
	}
}

func save(t *testing.T, file string) {
	t.Helper()
	must(t, os.MkdirAll(filepath.Dir(file), 0o755))
	must(t, os.WriteFile(file, []byte("x = 1\n"), 0o644))
}

func TestSaveBelowRenamedDirectory(t *testing.T) {
	root := t.TempDir()
	save(t, filepath.Join(root, "old/deep/a.py"))
	scan, until := watched(t, root)
	must(t, os.Rename(filepath.Join(root, "old"), filepath.Join(root, "new")))
	until(func(b *Batch) bool { return b.Other })
	scan()
	save(t, filepath.Join(root, "new/deep/a.py"))
	until(func(b *Batch) bool { return slices.Contains(b.Paths, "new/deep/a.py") })
}

func TestCommitInLinkedWorktree(t *testing.T) {
	root, gitDir := t.TempDir(), t.TempDir()
	save(t, filepath.Join(root, "a.py"))
	save(t, filepath.Join(gitDir, "logs/HEAD"))
	must(t, os.WriteFile(filepath.Join(root, ".git"), []byte("gitdir: "+gitDir+"\n"), 0o644))
	_, until := watched(t, root)
	save(t, filepath.Join(gitDir, "logs/HEAD"))
	until(func(b *Batch) bool { return b.Other })
}
