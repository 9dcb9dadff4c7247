package ingest

import (
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/codegraphdb/codegraph/graph"
)

func committed(t *testing.T, files map[string]string) string {
	t.Helper()
	root := writeTree(t, files)
	runGit(t, root, "init", "-q", "-b", "main")
	runGit(t, root, "add", ".")
	runGit(t, root, "commit", "-qm", "one")
	return root
}

func TestShallowClonesShareLineage(t *testing.T) {
	clone := func(source string) []string {
		dir := filepath.Join(t.TempDir(), "clone")
		runGit(t, source, "clone", "-q", "--depth", "1", "file://"+source, dir)
		return discover(t, dir).Lineage()
	}
	source := committed(t, map[string]string{"a.py": ""})
	first := clone(source)
	runGit(t, source, "commit", "--allow-empty", "-qm", "two")
	related := func(other []string) bool {
		return slices.ContainsFunc(other, func(id string) bool { return slices.Contains(first, id) })
	}
	if second := clone(source); second[0] == first[0] || !related(second) {
		t.Errorf("clones of one remote: %v and %v", first, second)
	}
	if other := clone(committed(t, map[string]string{"b.py": ""})); related(other) {
		t.Errorf("clones of two remotes: %v and %v", first, other)
	}
	id := originID("git@host.example:o/r.git", "")
	if id != originID("https://me:secret@host.example/o/r", "") ||
		id == originID("https://b.example/o/r", "") {
		t.Error("the host and path do not identify a remote")
	}
}

func TestSwitchedFrom(t *testing.T) {
	root := committed(t, map[string]string{"a.py": ""})
	runGit(t, root, "checkout", "-qb", "feature")
	runGit(t, root, "commit", "--allow-empty", "-qm", "two")
	feature := runGit(t, root, "rev-parse", "HEAD")
	runGit(t, root, "checkout", "-q", "main")
	p := discover(t, root)
	if !p.SwitchedFrom(t.Context(), feature+"-dirty.1") ||
		p.SwitchedFrom(t.Context(), strings.Repeat("a", 40)) {
		t.Error("on a branch, only a commit that was checked out counts")
	}
	runGit(t, root, "checkout", "-q", "--detach")
	if discover(t, root).SwitchedFrom(t.Context(), feature) {
		t.Error("a detached HEAD counts as a branch")
	}
}

func TestCommitIsNoSwitch(t *testing.T) {
	root := committed(t, map[string]string{"a.py": ""})
	parent := runGit(t, root, "rev-parse", "HEAD")
	runGit(t, root, "commit", "--allow-empty", "-qm", "two")
	p := discover(t, root)
	for _, revision := range []string{parent, parent + "-dirty.1", p.Commit} {
		if p.SwitchedFrom(t.Context(), revision) {
			t.Errorf("%s is in the history of HEAD, but counts as a switch", revision)
		}
	}
}

func TestSparseCheckout(t *testing.T) {
	root := committed(t, map[string]string{"in/a.py": "", "out/b.py": ""})
	runGit(t, root, "sparse-checkout", "set", "in")
	_, err := Discover(t.Context(), root, DiscoverOptions{})
	if !graph.IsKind(err, graph.KindInvalid) || !strings.Contains(err.Error(), "out/b.py") {
		t.Errorf("a sparse checkout: %v", err)
	}
	discover(t, filepath.Join(root, "in"))
	write(t, root, ".codegraphignore", "out/\n")
	discover(t, root)
}

func TestIgnoreCharacterClass(t *testing.T) {
	p := discover(t, writeTree(t, map[string]string{".codegraphignore": "v[[:digit:]].py\n",
		"v1.py": "", "vd.py": ""}))
	_, digit := p.File("v1.py")
	if _, letter := p.File("vd.py"); digit || !letter {
		t.Errorf("files: %v", p.Files)
	}
}
