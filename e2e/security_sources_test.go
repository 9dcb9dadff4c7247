package e2e

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
)

func TestSecuritySources(t *testing.T) {
	t.Parallel()
	root := t.TempDir()
	s := newSecured(t, filepath.Join(programs, "codegraphd"), 1, 1, "--source-roots="+root)
	repository := func(dir string) string {
		must(t, os.MkdirAll(dir, 0o700))
		must(t, os.WriteFile(filepath.Join(dir, "a.py"), []byte("def f(): pass\n"), 0o600))
		for _, args := range [][]string{{"init", "-q"}, {"add", "."}, {"commit", "-qm", "one"}} {
			checked(exec.Command("git", append([]string{"-C", dir, "-c", "user.name=test", "-c",
				"user.email=test@example.com"}, args...)...).Output())(t)
		}
		return dir
	}
	fails := func(code int, text, user string, args ...string) {
		t.Helper()
		p := run(t.Context(), "cgctl", s.as(user, args...)...)
		if p.wait() != code || !strings.Contains(p.out.String()+p.err.String(), text) {
			t.Errorf("want exit code %d and %q: %v", code, text, p)
		}
	}
	inside, outside := repository(filepath.Join(root, "shop")), repository(s.path("private"))
	s.addUser("ci", "writer", "shop")
	fails(3, "admin role", "ci", "repo", "add", inside)
	fails(3, "--source-roots", "admin", "repo", "add", outside)

	s.tool(s.as("admin", "repo", "add", inside, "--wait")...) // the node's worker authenticates
	s.tool(s.as("ci", "repo", "sync", "shop", "--wait")...)
	clones := func() []string {
		return checked(filepath.Glob(filepath.Join(s.DataDir(0), "workers", "*", "*", "shop")))(t)
	}
	if len(clones()) != 1 {
		t.Fatalf("clones: %v", clones())
	}
	checked(s.StopNode(0))(t) // ends the worker, so that the node has to remove the clone
	s.startNode(0)
	s.tool(s.as("ci", "repo", "delete", "shop")...)
	wait(t, readyWithin, "the removal of the clone", func() bool { return len(clones()) == 0 })

	// The node's own ops port stands in for a git server that has no such repository.
	fails(4, "REDACTED", "admin", "repo", "add", "--wait",
		fmt.Sprintf("http://%s/gone.git?token=hunter2", s.OpsAddress(0)))
	for _, text := range []string{s.logs(), s.tool(s.as("admin", "job", "list", "-o", "json")...),
		s.tool(s.as("admin", "repo", "list", "-o", "json")...)} {
		if strings.Contains(text, "hunter2") {
			t.Errorf("a secret of the URL shows in %s", text)
		}
	}
	if jobs := s.tool(s.as("ci", "job", "list", "-o", "json")...); strings.Contains(jobs, "gone") {
		t.Errorf("a writer sees the job of another repository: %s", jobs)
	}
}
