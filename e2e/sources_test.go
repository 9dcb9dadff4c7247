package e2e

import (
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
)

func TestBareShallowAndPartialSources(t *testing.T) {
	t.Parallel()
	s := newSecured(t, filepath.Join(programs, "codegraphd"), 1, 1, "--workers=0")
	worker := run(t.Context(), "cgctl", s.as("admin", "job", "work", "--cache", t.TempDir())...)
	t.Cleanup(func() { worker.wait() })
	source := &tree{dir: t.TempDir(), repo: "origin", base: 1}
	commits := source.commit(t, 3)
	origin := filepath.Join(source.dir, "origin")
	git := func(dir string, args ...string) {
		t.Helper()
		out, err := exec.Command("git", append([]string{"-C", dir}, args...)...).CombinedOutput()
		if err != nil {
			t.Fatalf("git %q: %v: %s", args, err, out)
		}
	}
	git(origin, "config", "uploadpack.allowFilter", "true")
	git(origin, "branch", "old", commits[1])
	wantAt := func(name, commit string, args ...string) {
		t.Helper()
		s.tool(s.as("admin", append(args, "--wait")...)...)
		if shown := s.tool(s.as("admin", "repo", "show", name)...); !strings.Contains(shown, commit[:7]) {
			t.Errorf("%q: want %s in:\n%s", args, commit, shown)
		}
	}
	for name, flags := range map[string]string{"bare": "--bare", "shallow": "--depth=1",
		"partial": "--filter=blob:none"} {
		git(s.dir, "clone", "-q", "--branch=old", flags, "file://"+origin, name)
		wantAt(name, commits[1], "repo", "add", s.path(name), "--name", name)
	}
	git(s.dir, "clone", "-q", "--bare", origin, "shop.git")
	git(s.path("shop.git"), "remote", "remove", "origin")
	wantAt("shop", commits[2], "repo", "add", s.path("shop.git"))

	// As in CI, the shallow clone moves to a commit whose parents it does not know.
	git(s.path("shallow"), "fetch", "-q", "--depth=1", "origin", "main")
	git(s.path("shallow"), "reset", "-q", "--hard", "FETCH_HEAD")
	p := run(t.Context(), "cgctl", s.as("admin", "repo", "sync", "shallow", "--wait")...)
	if p.wait() == 0 || !strings.Contains(p.err.String(), "source is shallow") {
		t.Errorf("want the cause of the refusal: %v", p)
	}
	wantAt("shallow", commits[2], "repo", "add", s.path("shallow"), "--name=shallow", "--replace")
}
