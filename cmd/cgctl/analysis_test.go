package main

import (
	"cmp"
	"context"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/cockroachdb/datadriven"

	"github.com/codegraphdb/codegraph/internal/localcluster"
)

// startRealNode starts the codegraphd in CODEGRAPH_BIN and returns its client address.
func startRealNode(t *testing.T) string {
	t.Helper()
	bin, err := filepath.Abs(cmp.Or(os.Getenv("CODEGRAPH_BIN"), "../../bin"))
	if err != nil {
		t.Fatal(err)
	}
	c, err := localcluster.New(filepath.Join(t.TempDir(), "cluster"), localcluster.Options{Nodes: 1,
		Name: "test", Insecure: true, Binary: filepath.Join(bin, "codegraphd")})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		if _, err := c.Stop(); err != nil {
			t.Error(err)
		}
	})
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()
	if err = c.Start(); err == nil {
		err = c.WaitReady(ctx)
	}
	if err != nil {
		t.Fatal(err)
	}
	return c.Addresses()[0]
}

var (
	fileHeader = regexp.MustCompile(`(?m)^-- (.*) --\n`)
	commitHash = regexp.MustCompile(`\b([0-9a-f]{40}|[0-9a-f]{12})\b(, at \d+ .*)?`)
	shownNotes = regexp.MustCompile(
		`^(cgctl|# (warning|uncertain|this|gap: (limit|not indexed))|  \S)`)
)

// TestAnalysis runs the transcripts in testdata/analysis against a real node; -rewrite updates
// them. "files" writes the files that follow it. "run" takes lines of cgctl arguments, of "cd DIR",
// or of shell commands after "!"; these find the output of the last cgctl command in $OUT.
func TestAnalysis(t *testing.T) {
	dir, err := filepath.Abs("testdata/analysis")
	if err != nil {
		t.Fatal(err)
	}
	datadriven.Walk(t, dir, func(t *testing.T, path string) {
		s := &scenario{root: t.TempDir(), cgctl: invocation{env: map[string]string{
			"CGCTL_ADDRESS": startRealNode(t)}}}
		t.Chdir(s.root)
		datadriven.RunTest(t, path, func(t *testing.T, d *datadriven.TestData) string {
			if d.Cmd == "files" {
				s.write(t, d.Input+"\n")
				return ""
			}
			var out strings.Builder
			for line := range strings.Lines(d.Input) {
				out.WriteString(s.run(t, strings.TrimSpace(line)))
			}
			return strings.ReplaceAll(commitHash.ReplaceAllString(out.String(), "COMMIT"), "\n\n", "\n")
		})
	})
}

type scenario struct {
	root, last string
	cgctl      invocation
}

func (s *scenario) write(t *testing.T, text string) {
	contents := fileHeader.Split(text, -1)[1:]
	for i, m := range fileHeader.FindAllStringSubmatch(text, -1) {
		err := os.MkdirAll(filepath.Dir(m[1]), 0o700)
		if err := cmp.Or(err, os.WriteFile(m[1], []byte(contents[i]), 0o600)); err != nil {
			t.Fatal(err)
		}
	}
}

func (s *scenario) run(t *testing.T, line string) string {
	if dir, ok := strings.CutPrefix(line, "cd "); ok {
		t.Chdir(filepath.Join(s.root, dir))
		return ""
	}
	if script, ok := strings.CutPrefix(line, "!"); ok {
		cmd := exec.Command("sh", "-ec", script)
		cmd.Env = append(os.Environ(), "OUT="+s.last, "GIT_CONFIG_GLOBAL=/dev/null",
			"GIT_AUTHOR_NAME=test", "GIT_AUTHOR_EMAIL=test@example.com", "GIT_COMMITTER_NAME=test",
			"GIT_COMMITTER_EMAIL=test@example.com")
		out, err := cmd.CombinedOutput()
		if err != nil {
			t.Fatalf("%s: %v\n%s", script, err, out)
		}
		return string(out)
	}
	line, quiet := strings.CutSuffix(line, " >")
	out, notes, code := s.cgctl.run(split(line)...)
	if s.last = out; quiet {
		out = ""
	}
	for note := range strings.Lines(notes) {
		if shownNotes.MatchString(note) {
			out += "! " + note
		}
	}
	if code != 0 {
		out += fmt.Sprintf("exit %d\n", code)
	}
	return out
}
