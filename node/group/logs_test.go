package group

import (
	"context"
	"os"
	"path/filepath"
	"slices"
	"testing"

	"github.com/codegraphdb/codegraph/internal/eventually"
	"github.com/codegraphdb/codegraph/raftlog"
)

// cutLogs cuts before and after the steps of a destruction that the logs see.
type cutLogs struct {
	Logs
	cut func()
}

// Open implements Logs.
func (c cutLogs) Open(group uint64) (Log, error) {
	log, err := c.Logs.Open(group)
	if group == graves && err == nil {
		log = cutLog{log, c.cut}
	}
	return log, err
}

// Destroy implements Logs.
func (c cutLogs) Destroy(group uint64) error {
	c.cut()
	defer c.cut()
	return c.Logs.Destroy(group)
}

type cutLog struct {
	Log
	cut func()
}

// Set implements raft.StableStore.
func (l cutLog) Set(key, val []byte) error {
	l.cut()
	defer l.cut()
	return l.Log.Set(key, val)
}

// boltHost opens a node whose logs are raft-boltdb files.
func boltHost(t *testing.T, path string, cut func()) *host {
	t.Helper()
	var files Logs
	h := newHost(t, nil, path, "a", map[string]string{}, func(d *Deps) {
		b, err := raftlog.OpenBolts(d.Dir.Join("bolt"), raftlog.Options{Logger: d.Logger})
		if err != nil {
			t.Fatal(err)
		}
		files = boltLogs{b}
		d.Logs = cutLogs{files, cut}
	})
	t.Cleanup(func() {
		h.end()
		if err := files.Close(); err != nil {
			t.Error(err)
		}
	})
	return h
}

// TestBoltTombstoneComesFirst: with files of their own, too, a replica whose destruction was cut is
// whole before its tombstone, and dead for good from then on (G7).
func TestBoltTombstoneComesFirst(t *testing.T) {
	t.Parallel()
	from, old, gone := t.TempDir(), planOf("a"), planOf("a")
	gone.dead[gone.desc.Replicas[0]] = true
	var cuts []string
	var on bool
	h := boltHost(t, from, func() {
		if !on {
			return
		}
		to := filepath.Join(t.TempDir(), "copy")
		if err := os.CopyFS(to, os.DirFS(from)); err != nil {
			t.Error(err)
		}
		cuts = append(cuts, to)
	})
	h.Reconcile(old)
	ctx, cancel := context.WithTimeout(context.Background(), eventually.Patience)
	defer cancel()
	if err := write(ctx, batchOf(1), h); err != nil {
		t.Fatal(err)
	}
	on = true
	h.Reconcile(gone)
	h.burials.Wait()
	on = false
	if len(cuts) != 4 {
		t.Fatalf("%d cuts", len(cuts))
	}
	for i, path := range cuts {
		h := boltHost(t, path, func() {})
		h.Reconcile(old)
		if _, failed := h.List(); (h.Get(theShard) != nil) != (i == 0) || len(failed) > 0 {
			t.Errorf("cut %d, with the old map: open %v, failed %v", i, h.Get(theShard) != nil, failed)
		}
		h.Reconcile(gone)
		h.burials.Wait()
		_, err := os.Stat(h.dir.Shard(theShard))
		if ids := h.deps.Logs.Groups(); !slices.Equal(ids, []uint64{graves}) || !os.IsNotExist(err) {
			t.Errorf("cut %d, with the new map: logs %d, the state: %v", i, ids, err)
		}
	}
}
