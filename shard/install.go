package shard

import (
	"context"
	"errors"

	"github.com/cockroachdb/pebble/v2"

	"github.com/codegraphdb/codegraph/graph"
	"github.com/codegraphdb/codegraph/shard/disk"
)

// Checkpoint makes everything applied durable and puts a copy of the store into dir, which must not
// exist, by hard links where it can. It returns the index that the copy holds.
func (s *Shard) Checkpoint(dir string) (index uint64, err error) {
	if _, err := s.Flush(); err != nil { // most of it while Apply goes on
		return 0, err
	}
	s.apply.Lock()
	defer s.apply.Unlock()
	if s.dead != nil {
		return 0, s.dead
	}
	if err := s.store.Load().db.Flush(); err != nil {
		return 0, s.fail(errorf("Checkpoint", graph.KindOther, "shard %d: %w", s.opts.ID, err))
	}
	if err := s.store.Load().db.Checkpoint(dir); err != nil {
		return 0, errorf("Checkpoint", graph.KindOther, "shard %d: %w", s.opts.ID, err)
	}
	return s.st.applied.index, nil
}

// Inspect reads every block of every table in a checkpoint that was just made, and what lies beside
// the tables of the store. The checkpoint has the store's own files: damage is the replica's, an
// error of kind corrupt, which OnCorrupt is told of, too.
func (s *Shard) Inspect(ctx context.Context, checkpoint string) error {
	cur, err := s.current("Inspect")
	if err != nil {
		return err
	}
	opts := s.opts.store()
	err = disk.Verify(s.opts.FS.PathJoin(s.dir, cur.name), opts)
	if err == nil {
		err = disk.ScrubTables(ctx, checkpoint, opts)
	}
	if graph.IsKind(err, graph.KindCorrupt) {
		s.opts.OnCorrupt(err)
	}
	return errors.Join(err, cur.release())
}

// Install replaces the state by the one of a checkpoint, as a snapshot at a log index. It is what
// Raft's Restore calls. put makes a directory of the checkpoint's files: tables may be hard links,
// what lies beside them is written to. If base is already at the index nothing
// is done; else, when it returns nil, the new state is durable and base is the index; when it
// fails, or the process dies in it, the old state is untouched (5.1). Views that are open keep the
// old state. A checkpoint may hold entries after the index, which the leader applied before it was
// made: base is then the last of them, and Apply skips them when they come.
func (s *Shard) Install(put func(dir string) error, index uint64) error {
	s.apply.Lock()
	defer s.apply.Unlock()
	cur := s.store.Load()
	if cur == nil {
		return s.dead
	}
	if s.dead == nil && index <= s.st.base {
		return nil
	}
	name := disk.NextStore(cur.name)
	err := s.stage(name, func(tmp string) error {
		if err := put(tmp); err != nil {
			return err
		}
		return adopt(tmp, &s.opts, index)
	})
	if err != nil {
		return err
	}
	// The old store is closed after the switch: should opening the new one fail, the directory is
	// the new one all the same, and the replica is dead until it is opened again.
	if err := disk.SetCurrent(s.opts.FS, s.dir, name); err != nil {
		return s.fail(errorf("Install", graph.KindOther, "shard %d: %w", s.opts.ID, err))
	}
	if s.watcher != nil {
		s.watcher.Drop()
	}
	if err := s.open(name); err != nil {
		return s.fail(err)
	}
	s.dead = nil
	old := s.opts.FS.PathJoin(s.dir, cur.name)
	cur.closed = func() error { return s.opts.FS.RemoveAll(old) }
	if err := cur.release(); err != nil {
		s.opts.Logger.Warn("remove a replaced store", "err", err)
	}
	return nil
}

// stage has put build a store beside the others, and gives it a name. The active store is not
// touched; what a crash leaves is removed when the replica is opened.
func (s *Shard) stage(name string, put func(dir string) error) (err error) {
	fs := s.opts.FS
	tmp := fs.PathJoin(s.dir, disk.StagingPrefix+name)
	defer func() {
		if err != nil {
			err = errors.Join(err, fs.RemoveAll(tmp))
		}
	}()
	final := fs.PathJoin(s.dir, name)
	if err := errors.Join(fs.RemoveAll(tmp), fs.RemoveAll(final)); err != nil {
		return errorf("Install", graph.KindOther, "shard %d: %w", s.opts.ID, err)
	}
	if err := put(tmp); err != nil {
		return err
	}
	if err := fs.Rename(tmp, final); err != nil {
		return errorf("Install", graph.KindOther, "shard %d: %w", s.opts.ID, err)
	}
	if err := disk.SyncDir(fs, s.dir); err != nil {
		return errorf("Install", graph.KindOther, "shard %d: %w", s.opts.ID, err)
	}
	return nil
}

// adopt makes a staged store this replica's.
func adopt(dir string, opts *Options, index uint64) error {
	return editStaged(dir, opts, loadState, func(db *pebble.DB, st *state) error {
		if st.desc.ID != opts.ID {
			return errorf("Install", graph.KindInvalid, "the snapshot is of shard %d, not %d",
				st.desc.ID, opts.ID)
		}
		return errors.Join(db.Set(keyBase, encodeU64(max(index, st.applied.index)), pebble.NoSync),
			db.Set(keyIncarnation, encodeU64(opts.Incarnation), pebble.NoSync))
	})
}

// editStaged opens a staged store, lets edit change it, and flushes it.
func editStaged(dir string, opts *Options, load func(pebble.Reader) (*state, error),
	edit func(*pebble.DB, *state) error) error {
	// What is wrong with it must not end the process, and its blocks not enter the cache.
	own := *opts
	own.Shared = nil
	own.OnFatal = func(err error) { opts.Logger.Error("staged store failed", "err", err) }
	own.OnCorrupt = own.OnFatal
	brief := own.store()
	brief.Brief = true
	db, err := disk.Open(dir, brief)
	if err != nil {
		return errorf("Install", graph.KindCorrupt, "shard %d: staged store: %w", opts.ID, err)
	}
	st, err := load(db)
	switch {
	case err != nil:
	case st == nil:
		err = errorf("Install", graph.KindCorrupt, "the snapshot has no state of a shard")
	default:
		if err = edit(db, st); err == nil {
			err = db.Flush()
		}
	}
	return errors.Join(err, db.Close())
}
