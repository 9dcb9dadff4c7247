package e2e

import (
	"crypto/rand"
	"os"
	"path/filepath"
	"strings"
	"testing"
)

func TestSecurityWorkerToken(t *testing.T) {
	t.Parallel()
	token, tokens := rand.Text()+rand.Text(), filepath.Join(t.TempDir(), "tokens")
	must(t, os.WriteFile(tokens, []byte(token), 0o600))
	s := newSecured(t, filepath.Join(programs, "codegraphd"), 1, 1, "--workers=0",
		"--auth-worker-token-file="+tokens)
	s.write("worker.token", token)
	source := &tree{dir: t.TempDir(), repo: "shop", base: 2}
	commits := source.commit(t, 2)

	worker := run(t.Context(), "cgctl", s.as("worker", "job", "work", "--cache", t.TempDir())...)
	s.tool(s.as("admin", "repo", "add", filepath.Join(source.dir, "shop"), "--name=shop",
		"--history=2", "--wait")...)
	if list := s.tool(s.as("admin", "repo", "list")...); !strings.Contains(list, commits[1][:7]) {
		t.Errorf("the job did not ingest the last commit:\n%s", list)
	}
	must(t, worker.cmd.Process.Signal(os.Interrupt))
	if worker.wait(); !strings.Contains(worker.err.String(), "files audited") ||
		strings.Contains(s.logs(), `"outcome":"denied"`) {
		t.Errorf("a step of the job was refused: %v\n%s", worker, s.logs())
	}

	for _, command := range [][]string{{"auth", "token", "create", "admin"}, {"node", "list"},
		{"auth", "grant", "system:worker", "admin"}, {"repo", "delete", "shop"},
		{"repo", "sync", "shop"}, {"query", "MATCH (n) RETURN n"}, {"ingest", source.dir},
		{"backup", "create", "--to", "file://" + t.TempDir()}} {
		p := run(t.Context(), "cgctl", s.as("worker", command...)...)
		if p.wait() != 3 || !strings.Contains(p.err.String(), "worker token") {
			t.Errorf("want a refusal: %v", p)
		}
	}
	if !strings.Contains(s.logs(), `"outcome":"denied"`) {
		t.Errorf("the refusals were not audited:\n%s", s.logs())
	}
}
