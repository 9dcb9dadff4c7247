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
func (r *archiveRun) restoreToScratch(ctx context.Context, m *backup.Manifest) (err error) {
	args := []string{"--workers=0", "--shards=4"}
	if r.keyFile != "" {
		key, err := filepath.Abs(r.keyFile)
		if err != nil {
			return err
		}
		args = append(args, "--backup-key-file="+key)
	}
	dir, err := os.MkdirTemp("", "codegraph-drill-*")
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, os.RemoveAll(dir)) }()
	scratch, err := localcluster.New(dir,
		localcluster.Options{Nodes: 1, Name: "drill", TLS: true, Args: args})
	if err != nil {
		return err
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
		return err
	}
	c, err := codegraph.Dial(ctx,
		codegraph.Options{Addresses: scratch.Addresses(), TLSCA: scratch.CA()})
	if err != nil {
		return err
	}
	return errors.Join(r.restoreAndCompare(ctx, c, m), c.Close())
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
