package main

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/url"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/codegraphdb/codegraph/backup"
	"github.com/codegraphdb/codegraph/graph"
	"github.com/codegraphdb/codegraph/internal/localcluster"
)

// recoverRun is one `cgctl offline recover`.
type recoverRun struct {
	*app
	survivors []string
	to        string
	dryRun    bool
}

func (a *app) offlineCommand() *cobra.Command {
	r := &recoverRun{app: a}
	cmd := &cobra.Command{Use: "recover <data-dir>...", Args: cobra.MinimumNArgs(1),
		Short: "Make a new cluster from the data directories that survived a lost quorum",
		Long: "Make a new one-node cluster from the data directories that survived a lost quorum,\n" +
			"and print what is lost. Stop all nodes first. The directories are only read.",
		Example: "  cgctl offline recover /var/lib/codegraph --to /var/lib/codegraph-recovered",
		RunE: func(cmd *cobra.Command, dirs []string) error {
			r.survivors = dirs
			return r.recover(cmd.Context())
		}}
	cmd.Flags().StringVar(&r.to, "to", "", "new or empty data directory for the recovered node")
	cmd.Flags().BoolVar(&r.dryRun, "dry-run", false, "only print what would be recovered and lost")
	return noun("offline", "Work on the data directories of stopped nodes", cmd)
}

// recover works inside the target, which no node accepts before it has its identity file.
func (r *recoverRun) recover(ctx context.Context) (err error) {
	if err := r.prepareTarget(); err != nil {
		return err
	}
	work, err := os.MkdirTemp(r.to, "recovering-")
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, os.RemoveAll(work)) }()
	report, err := r.salvage(ctx, work)
	if err != nil {
		return err
	}
	if err := r.printReport(report); err != nil || r.dryRun {
		return err
	}
	from := (&url.URL{Scheme: "file", Path: filepath.Join(work, "backup")}).String()
	restore := &archiveRun{app: r.app, from: from}
	if err := restore.open(); err != nil {
		return err
	}
	m, err := restore.Find(ctx, "", 0)
	if err != nil {
		return err
	}
	// The long retention keeps all history until the node starts with its own setting.
	data, err := restore.restoreToNode(ctx, m, filepath.Join(work, "cluster"), report.ClusterName,
		fmt.Sprint("--shards=", report.Shards), "--raft-log="+report.RaftLog, "--retention=3650d")
	if err == nil {
		err = moveDataDir(data, r.to)
	}
	if err != nil {
		return err
	}
	r.note("recovered; start one node with --data-dir %s --cluster-name %s", r.to, report.ClusterName)
	r.note("then join empty nodes and run `cgctl rebalance set --replication-factor 3`")
	return nil
}

func (r *recoverRun) prepareTarget() (err error) {
	if r.to == "" && r.dryRun {
		return nil // work in the temporary directory
	}
	if r.to == "" {
		return invalid("--to is required: the data directory of the recovered node")
	}
	if r.to, err = filepath.Abs(r.to); err != nil {
		return err
	}
	for _, dir := range r.survivors {
		if contains(dir, r.to) {
			return invalid("--to must be outside %s, which is kept as it is", dir)
		}
	}
	if err := os.MkdirAll(r.to, 0o750); err != nil {
		return err
	}
	entries, err := os.ReadDir(r.to)
	for _, e := range entries {
		if e.Name() != "lost+found" {
			return graph.Errorf("", graph.KindExists, "%s is not empty", r.to).
				WithRemedy("choose a new or empty directory")
		}
	}
	return err
}

// contains reports whether an absolute path is a directory or is inside it.
func contains(dir, path string) bool {
	outer, err := os.Stat(dir)
	for ; err == nil && path != filepath.Dir(path); path = filepath.Dir(path) {
		if inner, err := os.Stat(path); err == nil && os.SameFile(outer, inner) {
			return true
		}
	}
	return false
}

// salvage has codegraphd write a backup of the survivors to work/backup.
func (r *recoverRun) salvage(ctx context.Context, work string) (*backup.Recovery, error) {
	binary, err := localcluster.FindBinary()
	if err != nil {
		return nil, err
	}
	copies := filepath.Join(work, "copies")
	args := []string{"salvage", "--work", copies}
	if !r.dryRun {
		args = append(args, "--to", filepath.Join(work, "backup"))
	}
	var stderr bytes.Buffer
	cmd := exec.CommandContext(ctx, binary, append(append(args, "--"), r.survivors...)...)
	cmd.Stderr = &stderr
	out, err := cmd.Output()
	if err != nil {
		kind, text := graph.KindOther, strings.TrimPrefix(stderr.String(), "codegraphd: ")
		if cmd.ProcessState.ExitCode() == exitUsage {
			kind = graph.KindInvalid
		}
		return nil, graph.Errorf("", kind, "%s", cmp.Or(strings.TrimSpace(text), err.Error()))
	}
	report := &backup.Recovery{}
	return report, errors.Join(json.Unmarshal(out, report), os.RemoveAll(copies))
}

func (r *recoverRun) printReport(report *backup.Recovery) error {
	t := newTable("REPOSITORY", "RECOVERED", "LOST")
	for _, repo := range report.Repositories {
		t.add(repo.Name, cmp.Or(repo.Revision, "-"), cmp.Or(repo.Lost, "-"))
	}
	if err := (&archiveRun{app: r.app}).output(report, t); err != nil {
		return err
	}
	r.note("read %d of %d nodes; writes after %s (timestamp %d) are lost", report.Survivors,
		report.Nodes, time.UnixMilli(report.At.UnixMilli()).UTC().Format(time.RFC3339Nano), report.At)
	if report.LostTransactions > 0 {
		r.note("at least %d committed transactions are among them", report.LostTransactions)
	}
	for _, w := range report.Warnings {
		r.note("%s", oneLine(w))
	}
	return nil
}

// moveDataDir moves the content of a data directory durably, the identity file last.
func moveDataDir(from, to string) error {
	const identity = "NODE"
	dir, err := os.Open(to)
	if err != nil {
		return err
	}
	defer func() { _ = dir.Close() }()
	move := func(name string) error {
		return errors.Join(os.Rename(filepath.Join(from, name), filepath.Join(to, name)), dir.Sync())
	}
	entries, err := os.ReadDir(from)
	for _, e := range entries {
		if err == nil && e.Name() != identity {
			err = move(e.Name())
		}
	}
	if err != nil {
		return err
	}
	return move(identity)
}
