//go:build compat && e2e

package compat

import (
	"bufio"
	"encoding/json"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/codegraphdb/codegraph/internal/localcluster"
)

// TestMain also serves as an operator's restart command, when cgctl calls it as one.
func TestMain(m *testing.M) {
	if os.Getenv("UPGRADE_RELEASE") == "" {
		os.Exit(m.Run())
	}
	c, err := localcluster.Open(os.Args[1])
	if err == nil {
		node := slices.Index(c.Addresses(), os.Getenv("UPGRADE_ADDRESS"))
		program := filepath.Join(os.Args[2], os.Getenv("UPGRADE_RELEASE"))
		if program, err = filepath.EvalSymlinks(program); err == nil {
			if err = c.SetBinary(node, program); err == nil {
				err = c.Restart(node)
			}
		}
	}
	if err != nil {
		fmt.Fprintln(os.Stderr, err)
		os.Exit(1)
	}
}

// restartCommand returns the flag for TestMain's command, and the current release's version.
func (c *cluster) restartCommand() (flag, version string) {
	programs := c.t.TempDir()
	for _, r := range []release{previous, current} {
		out, _, err := c.run(r.path("bin", "codegraphd"), "version")
		c.must(err)
		version = strings.TrimSpace(out)
		c.must(os.Symlink(r.path("bin", "codegraphd"), filepath.Join(programs, version)))
	}
	return fmt.Sprintf("--restart-command=%q %q %q", os.Args[0], c.Dir(), programs), version
}

// watch runs cgctl and calls action at the n-th line of diagnostics that contains a text.
func (c *cluster) watch(args []string, n int, text string, action func(*os.Process)) error {
	cmd := c.command(current.path("bin", "cgctl"), args...)
	stderr, err := cmd.StderrPipe()
	c.must(err)
	c.must(cmd.Start())
	for lines := bufio.NewScanner(stderr); lines.Scan(); {
		c.t.Log(lines.Text())
		if strings.Contains(lines.Text(), text) {
			if n--; n == 0 {
				action(cmd.Process)
			}
		}
	}
	if n > 0 {
		c.t.Fatalf("cgctl %q did not print %q often enough", args, text)
	}
	return cmd.Wait()
}

func TestE2ERollsUnderLoad(t *testing.T) {
	c := start(t, previous, previous, previous)
	r := c.newRepository()
	r.commit(previous)
	l := c.startLoad()
	roll := func(phase string, to release, run func()) {
		l.begin(phase)
		began := time.Now()
		run()
		took := time.Since(began).Round(time.Second)
		t.Logf("%s took %v", phase, took)
		if took >= 5*time.Minute {
			t.Errorf("%s took %v", phase, took)
		}
		c.wantRunning(to, to, to)
		r.commit(to)
		c.cgctl(current, "shard", "verify", "all")
	}

	roll("upgrade", current, func() { // with the default gates, and a cgctl that is killed
		args := c.upgradeArgs("start", current.path("bin", "codegraphd"))
		if c.watch(args, 2, "catching up", func(p *os.Process) { c.must(p.Kill()) }) == nil {
			t.Fatal("cgctl was not killed")
		}
		c.says(false, "unfinished", "upgrade", "finalize")
		c.wantRunning(current, current, previous)
		c.cgctl(current, "upgrade", "resume", "--dir", c.Dir())
	})
	roll("rollback", previous, func() {
		c.cgctl(current, "upgrade", "rollback", "--dir", c.Dir())
		c.wantState("rolled back")
	})
	roll("again", current, func() { // through a restart command, with a pause
		flag, version := c.restartCommand()
		args := []string{"upgrade", "start", flag, "--to", version, "--canary-soak=25s", "--soak=5s"}
		err := c.watch(args, 1, "soaking", func(*os.Process) {
			c.cgctl(current, "upgrade", "pause")
			c.wantState("upgrading, pausing")
			c.says(false, "a rollout is running", "upgrade", "resume", flag)
		})
		if fmt.Sprint(err) != "exit status 7" {
			t.Fatalf("the paused cgctl ended with %v", err)
		}
		c.wantState("upgrading, paused")
		c.says(false, "--restart-command", "upgrade", "resume")
		c.cgctl(current, "upgrade", "resume", flag)
	})
	roll("finalize", current, func() {
		c.cgctl(current, "upgrade", "finalize")
		c.says(true, "cluster version 3", "upgrade", "status")
		c.says(false, "finalized", "upgrade", "rollback", "--dir", c.Dir())
	})
	l.verify()
	c.wantEqualDigests()
}

// badReleases builds this tree with a defect on the request path, which starts with the first
// query. The program's name chooses the defect.
func (c *cluster) badReleases(dir string, names ...string) {
	const site = "func (n *Node) refuse(method string) error {"
	serve := current.path("node", "serve.go")
	source, err := os.ReadFile(serve)
	c.must(err)
	if !strings.Contains(string(source), site) {
		c.t.Fatalf("%s lacks %q", serve, site)
	}
	patched, overlay := filepath.Join(dir, "serve.go"), filepath.Join(dir, "overlay.json")
	c.must(os.WriteFile(patched, []byte(strings.Replace(string(source), site,
		site+"\nif err := defect(method); err != nil { return err }", 1)), 0o600))
	replace, err := json.Marshal(map[string]any{"Replace": map[string]string{serve: patched,
		current.path("node", "defect.go"): current.path("compat", "testdata", "defect.go")}})
	c.must(err)
	c.must(os.WriteFile(overlay, replace, 0o600))
	built := filepath.Join(dir, "codegraphd")
	out, err := exec.CommandContext(c.ctx, current.path("scripts", "go.sh"), "build",
		"-ldflags=-s -w", "-overlay", overlay, "-o", built, "../cmd/codegraphd").CombinedOutput()
	if err != nil {
		c.t.Fatalf("%v\n%s", err, out)
	}
	for _, name := range names {
		c.must(os.Link(built, filepath.Join(dir, name)))
	}
}

func TestE2EBadReleasesAreRolledBack(t *testing.T) {
	c := start(t, previous, previous, previous)
	past := c.newRepository().commit(previous)
	cases := [][2]string{{"exits", "has exited"}, {"crashes", "has exited"},
		{"freezes", "cannot read its metrics"}, {"hangs", "probe queries failed"},
		{"errs", "failed, more than 1%"}}
	dir := t.TempDir()
	c.badReleases(dir, "exits", "crashes", "freezes", "hangs", "errs")
	for _, bad := range cases {
		began := time.Now()
		c.unchanged("a release that "+bad[0], past, func() {
			_, stderr, err := c.run(current.path("bin", "cgctl"),
				c.upgradeArgs("start", filepath.Join(dir, bad[0]))...)
			_, reason, _ := strings.Cut(stderr, "failed and is rolled back: node-1: ")
			if err == nil || !strings.Contains(reason, bad[1]) || strings.Contains(stderr, "node-2") {
				t.Fatalf("a release that %s: %v\n%s", bad[0], err, stderr)
			}
			t.Logf("a release that %s was rolled back after %v: %s", bad[0],
				time.Since(began).Round(time.Second), reason)
		})
		c.wantRunning(previous, previous, previous)
		c.wantState("rolled back")
		c.wantEqualDigests()
	}
}
