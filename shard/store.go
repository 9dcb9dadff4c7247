package shard

import (
	"errors"
	"sync/atomic"

	"github.com/cockroachdb/pebble/v2"

	"github.com/codegraphdb/codegraph/shard/disk"
	"github.com/codegraphdb/codegraph/shard/mvcc"
)

// Shared is what the replicas of a node share: caches and the right to compact.
type Shared = disk.Shared

// NewShared returns caches with so many bytes of blocks.
func NewShared(cacheBytes int64) *Shared { return disk.NewShared(cacheBytes) }

// store is one open Pebble with the views that use it; the last user closes it.
type store struct {
	db       *pebble.DB
	name     string
	refs     atomic.Int64
	outcomes atomic.Pointer[mvcc.Outcomes]
	closed   func() error // after the database is closed
	recent   *disk.Recent // guarded by Shard.apply
}

// acquire takes a reference; it fails if the store is closed already.
func (s *store) acquire() bool {
	for {
		n := s.refs.Load()
		if n == 0 {
			return false
		}
		if s.refs.CompareAndSwap(n, n+1) {
			return true
		}
	}
}

// release gives a reference back; the last one closes the store.
func (s *store) release() error {
	if s.refs.Add(-1) > 0 {
		return nil
	}
	err := s.db.Close()
	if s.closed != nil {
		err = errors.Join(err, s.closed())
	}
	return err
}

// store returns the options of the replica's stores.
func (o *Options) store() *disk.Options {
	return &disk.Options{Shard: o.ID, Comparer: newComparer(), Shared: o.Shared, FS: o.FS,
		MemTableSize: o.MemTableSize, Logger: o.Logger, OnFatal: o.OnFatal, OnCorrupt: o.OnCorrupt}
}

// blame makes an error of kind corrupt of one that says that the store is damaged.
func (s *Shard) blame(op string, cur *store, err error) error {
	if !disk.Damaged(err) {
		return err
	}
	return s.opts.store().Error(op, s.opts.FS.PathJoin(s.dir, cur.name), err)
}
