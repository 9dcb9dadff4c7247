package main

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
	"syscall"
	"time"

	"github.com/codegraphdb/codegraph/bench/resolve"
)

// peerName is the code graph that ingests are compared with; scripts/peers.sh has its version.
const peerName = "@colbymchenry/codegraph"

// dumpPeer prints the number of edges, the vertices and the distinct pairs of calls of the peer's
// database, with vertices by number.
const dumpPeer = `
import sqlite3, sys
db = sqlite3.connect("file:" + sys.argv[1] + "?mode=ro", uri=True)
print(db.execute("SELECT count(*) FROM edges").fetchone()[0])
number = {}
for id, path, name, line, last in db.execute(
        "SELECT id, file_path, name, start_line, end_line FROM nodes"):
    number[id] = len(number)
    print("v", path, name.replace("\t", " ").replace("\n", " "), line, last, sep="\t")
for source, target in db.execute("SELECT DISTINCT source, target FROM edges WHERE kind = 'calls'"):
    print("c", number[source], number[target], sep="\t")
`

// runPeer lets the peer index a copy of the input: it keeps its graph in the tree.
func runPeer(ctx context.Context, in input, peers string) (c cost, err error) {
	dir, err := os.MkdirTemp("", "codegraph-bench-*")
	if err != nil {
		return c, err
	}
	defer func() { err = errors.Join(err, os.RemoveAll(dir)) }()
	tree := filepath.Join(dir, in.name)
	if err := copyTree(in.dir, tree); err != nil {
		return c, err
	}
	cmd, err := peerCommand(ctx, peers, tree, "init", "--yes")
	if err != nil {
		return c, err
	}
	if c, err = watch(cmd); err != nil {
		return c, err
	}
	c.Name = "peer"
	disk, err := diskUsage(filepath.Join(tree, ".codegraph"))
	if err != nil {
		return c, err
	}
	c.DiskMB = megabytes(disk)
	return c, c.readPeer(ctx, filepath.Join(tree, ".codegraph"))
}

// peerCommand runs the peer in a tree, with the tree's parent as its home.
func peerCommand(ctx context.Context, peers, tree string, args ...string) (*exec.Cmd, error) {
	program, err := filepath.Abs(filepath.Join(peers, "codegraph/node_modules/.bin/codegraph"))
	if err != nil {
		return nil, err
	}
	if _, err := os.Stat(program); err != nil {
		return nil, fmt.Errorf("%s is not there: %w; remedy: scripts/peers.sh installs it", peerName, err)
	}
	cmd := exec.CommandContext(ctx, program, args...)
	cmd.Dir = tree
	cmd.Env = append(os.Environ(), "HOME="+filepath.Dir(tree), "CODEGRAPH_TELEMETRY=0",
		"CODEGRAPH_NO_DAEMON=1", "CODEGRAPH_NO_WATCHDOG=1") // which ends it under load
	return cmd, nil
}

// copyTree copies the regular files of a tree that may be read-only, so that they can be changed.
func copyTree(from, to string) error {
	if err := os.CopyFS(to, os.DirFS(from)); err != nil {
		return err
	}
	return filepath.WalkDir(to, func(path string, d os.DirEntry, err error) error {
		if err != nil || !d.IsDir() {
			return err
		}
		return os.Chmod(path, 0o755)
	})
}

// watch runs a program with whatever it starts, and ends what it leaves behind.
func watch(cmd *exec.Cmd) (c cost, err error) {
	var said bytes.Buffer
	cmd.Stdout, cmd.Stderr, cmd.WaitDelay = &said, &said, 10*time.Second
	cmd.SysProcAttr = &syscall.SysProcAttr{Setpgid: true, Pdeathsig: syscall.SIGKILL}
	before, err := machineSeconds()
	if err != nil {
		return c, err
	}
	began := time.Now()
	if err := cmd.Start(); err != nil {
		return c, err
	}
	group := cmd.Process.Pid
	memory := watchMemoryOf(func() []int { return processesOf(group) })
	err = cmd.Wait()
	c.WallS, c.PeakMB = time.Since(began).Seconds(), megabytes(memory.end())
	_ = syscall.Kill(-group, syscall.SIGKILL) // says if nobody is left
	if err != nil {
		return c, fmt.Errorf("%s: %w\n%s", cmd, err, said.String())
	}
	after, err := machineSeconds()
	c.CPUS, _ = clientUsage(cmd)
	c.OthersS = max(0, after-before-c.CPUS)
	return c, err
}

// processesOf lists the processes of a group.
func processesOf(group int) []int {
	var out []int
	dirs, _ := filepath.Glob("/proc/[0-9]*")
	for _, dir := range dirs {
		var pid int
		if _, err := fmt.Sscan(filepath.Base(dir), &pid); err != nil {
			continue
		}
		if g, err := syscall.Getpgid(pid); err == nil && g == group {
			out = append(out, pid)
		}
	}
	return out
}

// readPeer reads what the peer has stored.
func (c *cost) readPeer(ctx context.Context, dir string) error {
	stores, err := filepath.Glob(filepath.Join(dir, "*.db"))
	if err != nil || len(stores) != 1 {
		return fmt.Errorf("the peer's stores are %v, %w", stores, err)
	}
	out, err := exec.CommandContext(ctx, "python3", "-c", dumpPeer, stores[0]).Output()
	if err != nil {
		return fmt.Errorf("python3 cannot read %s: %w", stores[0], err)
	}
	c.claims = &resolve.Claims{Calls: map[[2]int]bool{}}
	for line := range strings.Lines(string(out)) {
		f := strings.Split(strings.TrimSuffix(line, "\n"), "\t")
		n := make([]int, len(f)) // of the fields that are numbers
		for i := range f {
			n[i], _ = strconv.Atoi(f[i])
		}
		switch {
		case f[0] == "v" && len(f) == 5:
			c.claims.Vertices = append(c.claims.Vertices, resolve.Claim{Path: f[1], Name: f[2],
				Line: n[3], Last: n[4]})
		case f[0] == "c" && len(f) == 3:
			c.claims.Calls[[2]int{n[1], n[2]}] = true
		case len(f) == 1:
			c.Edges = int64(n[0])
		default:
			return fmt.Errorf("the peer's store gave %q", line)
		}
	}
	c.Vertices, c.Calls = int64(len(c.claims.Vertices)), int64(len(c.claims.Calls))
	return nil
}
