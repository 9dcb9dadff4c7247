//go:build compat

package compat

import (
	"context"
	"encoding/json"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/codegraphdb/codegraph"
	"github.com/codegraphdb/codegraph/internal/eventually"
	"github.com/codegraphdb/codegraph/internal/localcluster"
)

// release is the root of a built tree.
type release string

var (
	first    = release(os.Getenv("CODEGRAPH_FIRST"))    // f10c84a, with cluster version 1
	previous = release(os.Getenv("CODEGRAPH_PREVIOUS")) // a7d8172, with cluster version 2
	current  = release("..")
)

func (r release) String() string {
	if r == current {
		return "current"
	}
	return fmt.Sprintf("%.7s", filepath.Base(string(r)))
}

func (r release) mustExist(t *testing.T) {
	t.Helper()
	if r == "" {
		t.Fatal("CODEGRAPH_FIRST or CODEGRAPH_PREVIOUS is not set; run make compat")
	}
}

func (r release) path(parts ...string) string {
	path, _ := filepath.Abs(filepath.Join(append([]string{string(r)}, parts...)...))
	return path
}

// cluster is a set of real nodes, each running any release.
type cluster struct {
	*localcluster.Cluster
	t        *testing.T
	ctx      context.Context
	releases []release
	origin   release // of the last node when the cluster started
	home     string
	token    string // of all clients, once authentication is on
}

// start starts a cluster with one node for each release.
func start(t *testing.T, releases ...release) *cluster {
	t.Helper()
	if testing.Short() {
		t.Fatal("the short run is for single nodes; it leaves out tests named TestMixed...")
	}
	return startWithShards(t, 4, releases...)
}

func startWithShards(t *testing.T, shards int, releases ...release) *cluster {
	t.Helper()
	c := newCluster(t, shards, releases...)
	c.must(c.Start())
	c.must(c.WaitReady(c.ctx))
	return c
}

func newCluster(t *testing.T, shards int, releases ...release) *cluster {
	t.Helper()
	for _, r := range releases {
		r.mustExist(t)
	}
	ctx, cancel := context.WithTimeout(t.Context(), 10*time.Minute)
	t.Cleanup(cancel)
	c := &cluster{t: t, ctx: ctx, releases: releases, origin: releases[len(releases)-1],
		home: t.TempDir()}
	var err error
	c.Cluster, err = localcluster.New(t.TempDir(), localcluster.Options{Nodes: len(releases),
		Binary: current.path("bin", "codegraphd"), HTTP: true,
		Args: []string{fmt.Sprint("--shards=", shards), "--workers=0"},
		Launch: func(node int, cmd *exec.Cmd) error {
			cmd.Path = c.releases[node].path("bin", "codegraphd")
			cmd.Args[0] = cmd.Path
			cmd.Env = append(cmd.Environ(), "CODEGRAPH_SNAPSHOT_BYTES=64KiB")
			if node == 1 { // replicas must agree across instruction sets
				cmd.Env = append(cmd.Env, "CODEGRAPH_SIMD=go")
			}
			return cmd.Start()
		}})
	c.must(err)
	t.Cleanup(func() {
		_, err := c.Stop()
		c.must(err)
	})
	return c
}

func (c *cluster) must(err error) {
	c.t.Helper()
	if err != nil {
		c.t.Fatal(err)
	}
}

// restart stops a node and starts a release on its data directory.
func (c *cluster) restart(node int, r release) {
	c.t.Helper()
	_, err := c.StopNode(node)
	c.must(err)
	c.releases[node] = r
	c.must(c.StartNode(node))
}

func (c *cluster) roll(r release, nodes ...int) {
	c.t.Helper()
	for _, node := range nodes {
		c.restart(node, r)
		c.must(c.WaitNodeReady(c.ctx, node))
	}
}

// crashInto kills all nodes and starts a release, which must replay their logs.
func (c *cluster) crashInto(r release) {
	c.t.Helper()
	for node := range c.Size() {
		c.must(c.Kill(node))
		c.releases[node] = r
	}
	c.must(c.Start())
	c.must(c.WaitReady(c.ctx))
}

func (c *cluster) wantVersion(want int) {
	c.t.Helper()
	var status struct {
		Version int `json:"cluster_version"`
	}
	c.must(json.Unmarshal([]byte(c.cgctl(current, "upgrade", "status", "-o=json")), &status))
	if status.Version != want {
		c.t.Fatalf("the cluster is at version %d, want %d", status.Version, want)
	}
}

// wantExit waits for a node to fail with a message.
func (c *cluster) wantExit(node int, text string) {
	c.t.Helper()
	ctx, cancel := context.WithTimeout(c.ctx, time.Minute)
	defer cancel()
	code, err := c.ExitCode(ctx, node)
	c.must(err)
	log, err := os.ReadFile(c.LogFile(node))
	c.must(err)
	if tail := string(log[max(0, len(log)-4000):]); code == 0 || !strings.Contains(tail, text) {
		c.t.Fatalf("exit code %d; the log lacks %q:\n%s", code, text, tail)
	}
}

func (c *cluster) command(program string, args ...string) *exec.Cmd {
	cmd := exec.CommandContext(c.ctx, program, args...)
	cmd.Env = []string{"HOME=" + c.home, "PATH=" + os.Getenv("PATH"), "CGCTL_TOKEN=" + c.token,
		"CGCTL_ADDRESS=" + strings.Join(c.Addresses(), ",")}
	return cmd
}

func (c *cluster) run(program string, args ...string) (stdout, stderr string, err error) {
	cmd := c.command(program, args...)
	var out, diagnostics strings.Builder
	cmd.Stdout, cmd.Stderr = &out, &diagnostics
	err = cmd.Run()
	return out.String(), diagnostics.String(), err
}

// cgctl runs a command that must succeed and returns its standard output.
func (c *cluster) cgctl(r release, args ...string) string {
	c.t.Helper()
	stdout, stderr, err := c.run(r.path("bin", "cgctl"), args...)
	if err != nil {
		c.t.Fatalf("%s: cgctl %q: %v\n%s", r, args, err, stderr)
	}
	return stdout
}

// says checks the outcome and the diagnostics of the current cgctl.
func (c *cluster) says(succeeds bool, text string, args ...string) {
	c.t.Helper()
	_, stderr, err := c.run(current.path("bin", "cgctl"), args...)
	if (err == nil) != succeeds || !strings.Contains(stderr, text) {
		c.t.Fatalf("cgctl %q: %v; want success %v and %q:\n%s", args, err, succeeds, text, stderr)
	}
}

func (c *cluster) wantEqualDigests() {
	c.t.Helper()
	client, err := codegraph.Dial(c.ctx, codegraph.Options{Addresses: c.Addresses()})
	c.must(err)
	defer func() { c.must(client.Close()) }()
	eventually.Nil(c.t, "replicas have equal digests", func() error {
		resp, err := client.Shards(c.ctx, true)
		for _, s := range resp.GetShards() {
			for _, r := range s.GetReplicas() {
				if r.GetDigest() == "" || r.GetDigest() != s.GetReplicas()[0].GetDigest() {
					return fmt.Errorf("shard %d: %v", s.GetId(), s.GetReplicas())
				}
			}
		}
		return err
	})
}
