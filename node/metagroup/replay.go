package metagroup

import (
	"errors"
	"fmt"
	"io"
	"log/slog"

	"github.com/hashicorp/raft"

	"github.com/codegraphdb/codegraph/cluster"
	"github.com/codegraphdb/codegraph/graph"
)

// Commit is a log entry that made data visible.
type Commit struct {
	Before  *cluster.Snapshot
	Command cluster.Command
	At      graph.Timestamp
}

// Replayed is what the stores of a stopped replica hold.
type Replayed struct {
	Base        *cluster.Snapshot // the newest snapshot, or the empty state
	Commits     []Commit          // since Base
	Last        *cluster.Snapshot
	Term, Index uint64 // of the last entry
}

// Replay applies the whole log in a directory, as this replica would if it were elected. It may
// write to the directory.
func Replay(dir string, logger *slog.Logger) (_ *Replayed, err error) {
	opts := &Options{Dir: dir, Logger: logger, Fatal: func(error) {}} // calls return the error too
	r, state := &Replayed{}, cluster.NewState()
	if err := r.loadSnapshot(opts, state); err != nil {
		return nil, err
	}
	r.Base, r.Last = state.Snapshot(), state.Snapshot()
	log, err := opts.openLog()
	if err != nil {
		return nil, err
	}
	defer func() { err = errors.Join(err, log.Close()) }()
	last, err := log.LastIndex()
	for err == nil && r.Index < last {
		var entry raft.Log
		if err := log.GetLog(r.Index+1, &entry); err != nil {
			return nil, fmt.Errorf("entry %d: %w", r.Index+1, err)
		}
		if entry.Term < r.Term { // left over from before a snapshot was installed
			break
		}
		err = r.apply(state, &entry)
	}
	return r, err
}

func (r *Replayed) loadSnapshot(opts *Options, state *cluster.State) error {
	store, err := opts.openSnapshots()
	if err != nil {
		return err
	}
	list, err := store.List()
	if err != nil || len(list) == 0 {
		return err
	}
	meta, content, err := store.Open(list[0].ID)
	if err != nil {
		return err
	}
	data, err := io.ReadAll(content)
	if err = errors.Join(err, content.Close()); err != nil {
		return err
	}
	r.Term, r.Index = meta.Term, meta.Index
	return state.Restore(data)
}

func (r *Replayed) apply(state *cluster.State, entry *raft.Log) error {
	r.Term, r.Index = entry.Term, entry.Index
	if entry.Type != raft.LogCommand {
		return nil
	}
	var fatal *cluster.FatalError
	if _, err := state.Apply(entry.Index, entry.Term, entry.Data); errors.As(err, &fatal) {
		return err
	}
	before := r.Last
	if r.Last = state.Snapshot(); r.Last.LastCommit() == before.LastCommit() {
		return nil
	}
	command, err := cluster.DecodeCommand(entry.Data)
	r.Commits = append(r.Commits, Commit{before, command, r.Last.LastCommit()})
	return err
}
