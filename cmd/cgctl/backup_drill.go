package main

import (
	"context"
	"errors"
	"os"
	"path/filepath"
	"slices"
	"time"

	"github.com/codegraphdb/codegraph"
	adminv1 "github.com/codegraphdb/codegraph/api/codegraph/admin/v1"
	"github.com/codegraphdb/codegraph/backup"
	"github.com/codegraphdb/codegraph/graph"
	"github.com/codegraphdb/codegraph/internal/localcluster"
)

// restoreToScratch restores a backup into a temporary node. The restore checks the rows.
func (r *archiveRun) restoreToScratch(ctx context.Context, m *backup.Manifest) error {
	dir, err := os.MkdirTemp("", "codegraph-drill-*")
	if err != nil {
		return err
	}
	_, err = r.restoreToNode(ctx, m, dir, "drill", "--shards=4")
	return errors.Join(err, os.RemoveAll(dir))
}

// restoreToNode restores a backup into a new one-node cluster below dir, stops the node and returns
// its data directory.
func (r *archiveRun) restoreToNode(ctx context.Context, m *backup.Manifest, dir, name string,
	args ...string) (data string, err error) {
	key := r.keyFile
	if key != "" {
		if key, err = filepath.Abs(key); err != nil {
			return "", err
		}
	}
	// Empty flags override the settings of a real node in the environment.
	args = append(args, "--workers=0", "--backup-key-file="+key, "--backup-locations=",
		"--auth-bootstrap-token-file=", "--auth-worker-token-file=", "--audit-log-file=")
	scratch, err := localcluster.New(dir,
		localcluster.Options{Nodes: 1, Name: name, TLS: true, Args: args})
	if err != nil {
		return "", err
	}
	defer func() {
		_, stopErr := scratch.Stop()
		err = errors.Join(err, stopErr)
	}()
	starting, cancel := context.WithTimeout(ctx, time.Minute)
	defer cancel()
	if err = scratch.Start(); err == nil {
		err = scratch.WaitReady(starting)
	}
	if err != nil {
		return "", err
	}
	c, err := codegraph.Dial(ctx,
		codegraph.Options{Addresses: scratch.Addresses(), TLSCA: scratch.CA()})
	if err != nil {
		return "", err
	}
	return scratch.DataDir(0), errors.Join(r.restoreAndCompare(ctx, c, m), c.Close())
}

func (r *archiveRun) restoreAndCompare(ctx context.Context, c *codegraph.Client,
	m *backup.Manifest) error {
	task, err := c.RestoreBackup(ctx, &adminv1.RestoreBackupRequest{Location: r.from, BackupId: m.ID})
	if err == nil {
		_, err = r.awaitTask(ctx, c, task)
	}
	if err != nil {
		return err
	}
	listed, err := c.Repositories(ctx, "")
	same := func(got *adminv1.Repository, want backup.Repository) bool {
		return got.GetName() == want.Name && got.GetRevision() == want.Revision
	}
	if err == nil && !slices.EqualFunc(listed.GetRepositories(), m.Repositories, same) {
		return graph.Errorf("", graph.KindCorrupt, "the restored revisions differ from backup %s", m.ID)
	}
	return err
}
