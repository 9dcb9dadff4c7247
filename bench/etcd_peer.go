package main

import (
	"context"
	_ "embed"
	"errors"
	"fmt"
	"io"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"syscall"
	"time"

	"github.com/codegraphdb/codegraph/bench/peers"
	"github.com/codegraphdb/codegraph/internal/pace"
)

// etcdVersion is the version that figures are compared with.
const etcdVersion = "v3.7.3"

//go:embed testdata/etcd/main.go.txt
var etcdSource []byte

// buildEtcd builds etcd and its load in one program.
func buildEtcd(ctx context.Context, log io.Writer) (string, error) {
	p := peers.Program{Name: "etcdpeer", Version: etcdVersion,
		Requires: []string{"go.etcd.io/etcd/server/v3@" + etcdVersion,
			"go.etcd.io/etcd/client/v3@" + etcdVersion},
		Files: map[string][]byte{"main.go": etcdSource}}
	return p.Build(ctx, log)
}

// startEtcd starts three processes of etcd as it comes, on free ports and in fresh directories.
func startEtcd(ctx context.Context, log io.Writer) (s *system, err error) {
	const nodes = 3
	program, err := buildEtcd(ctx, log)
	if err != nil {
		return nil, err
	}
	dir, err := os.MkdirTemp("", "codegraph-bench-*")
	if err != nil {
		return nil, err
	}
	ports, err := peers.FreePorts(2 * nodes)
	if err != nil {
		return nil, errors.Join(err, os.RemoveAll(dir))
	}
	client, peer := ports[:nodes], ports[nodes:]
	var all []string
	for i := range nodes {
		all = append(all, fmt.Sprintf("n%d=http://%s", i, peer[i]))
	}
	var cmds []*exec.Cmd
	s = &system{name: peerEtcd, syncs: sumOf(client, "etcd_disk_wal_fsync_duration_seconds_count",
		"etcd_disk_backend_commit_duration_seconds_count"),
		load: []string{program, "load", "-addresses", strings.Join(client, ",")}}
	s.stop = func() error {
		for _, cmd := range cmds {
			_ = cmd.Process.Kill()
			_ = cmd.Wait() // says that it was killed
		}
		return os.RemoveAll(dir)
	}
	for i := range nodes {
		cmd := exec.Command(program, "--name", fmt.Sprintf("n%d", i),
			"--data-dir", filepath.Join(dir, fmt.Sprint(i)), "--log-level", "error",
			"--listen-client-urls", "http://"+client[i], "--advertise-client-urls", "http://"+client[i],
			"--listen-peer-urls", "http://"+peer[i], "--initial-advertise-peer-urls", "http://"+peer[i],
			"--initial-cluster", strings.Join(all, ","), "--initial-cluster-state", "new")
		cmd.Stderr = log
		cmd.SysProcAttr = &syscall.SysProcAttr{Pdeathsig: syscall.SIGKILL}
		if err := cmd.Start(); err != nil {
			return nil, errors.Join(err, s.stop())
		}
		cmds, s.pids = append(cmds, cmd), append(s.pids, cmd.Process.Pid)
	}
	for _, addr := range client {
		if err := healthy(ctx, addr); err != nil {
			return nil, errors.Join(err, s.stop())
		}
	}
	return s, nil
}

// healthy waits until an etcd says that it is.
func healthy(ctx context.Context, addr string) error {
	ctx, cancel := context.WithTimeout(ctx, readyWithin)
	defer cancel()
	for {
		req, err := http.NewRequestWithContext(ctx, http.MethodGet, "http://"+addr+"/health", nil)
		if err != nil {
			return err
		}
		resp, err := http.DefaultClient.Do(req)
		if err == nil {
			_ = resp.Body.Close()
			if resp.StatusCode == http.StatusOK {
				return nil
			}
		}
		if err := pace.Sleep(ctx, 100*time.Millisecond); err != nil {
			return fmt.Errorf("etcd at %s: %w", addr, err)
		}
	}
}
