package group

import (
	"errors"
	"fmt"
	"strings"

	"github.com/hashicorp/raft"
)

// ErrDiverged says that a leader asked a replica to drop entries that it knows to be committed.
// Raft rules that out, unless other replicas were started from old copies of their data.
var ErrDiverged = errors.New("the leader's log lacks entries that were committed here")

// Diverged reports whether the replica was taken out of service because of ErrDiverged. It may hold
// the only copy of acknowledged writes, so it is never replaced automatically.
func (c Corruption) Diverged() bool {
	return strings.Contains(c.Err.Error(), ErrDiverged.Error()) // after a restart only text is left
}

// checkTruncation refuses to delete a suffix of the log that has committed entries.
func (l fencedLog) checkTruncation(from, to uint64) error {
	first, err := l.LogStore.FirstIndex()
	last, lastErr := l.LogStore.LastIndex()
	if err != nil || lastErr != nil || from <= first || to < last {
		return nil // a compaction, or a failure that the deletion will meet too
	}
	committed := l.fence.committed
	if r := l.fence.group.Load(); r != nil { // a leader can call before raft.NewRaft has returned
		committed = max(committed, r.CommitIndex())
	}
	if from > committed {
		return nil
	}
	err = fmt.Errorf("%s: entries %d to %d: %w; another node's volume was probably rolled back",
		l.fence.name, from, committed, ErrDiverged)
	l.fence.diverged(err)
	return err
}

// appliedFromLog returns the index up to which the state was applied from this log; zero if that
// is not known. A state from a snapshot may be ahead of an uncommitted suffix.
func (r *Replica) appliedFromLog() uint64 {
	index, term := r.state.Applied()
	var entry raft.Log
	if r.log.GetLog(index, &entry) != nil || entry.Term != term {
		return 0
	}
	return index
}
