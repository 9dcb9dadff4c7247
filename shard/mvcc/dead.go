package mvcc

import (
	"slices"

	"github.com/codegraphdb/codegraph/graph"
)

// Version is one version of a row.
type Version struct {
	ID        graph.Timestamp
	At        graph.Timestamp // when it was committed; zero if it was aborted
	Ended     bool            // At is known
	Tombstone bool
}

// pinned tells whether a pin lies in the life of a version, [from, to).
func (s *State) pinned(from, to graph.Timestamp) bool {
	i, _ := slices.BinarySearch(s.Pins, from)
	return i < len(s.Pins) && s.Pins[i] < to
}

// Dead appends to ids the versions of one row, newest first, that go: those of aborted imports;
// those that the next commit replaced at or below the safepoint, unless a pin lies in between; and
// a tombstone at or below the safepoint that hides nothing any more.
func (s *State) Dead(row []Version, ids []graph.Timestamp) []graph.Timestamp {
	next := graph.MaxTimestamp // when the version at hand was replaced
	hides := -1                // of those that stay, the oldest, if it is a tombstone to drop
	for i, v := range row {
		if v.Ended && (v.At == 0 || next <= s.Safepoint && !s.pinned(v.At, next)) {
			ids = append(ids, v.ID)
		} else {
			hides = -1
			if v.Ended && v.Tombstone && v.At <= s.Safepoint {
				hides = i
			}
		}
		if v.Ended && v.At != 0 {
			next = v.At
		}
	}
	if hides >= 0 {
		ids = append(ids, row[hides].ID)
	}
	return ids
}

// Over tells of the record of a transaction that it ended at or below the safepoint and that nobody
// can ask of it any more: one that committed with other shards stays until all of them have
// resolved it, since to them no record means aborted.
func (s *State) Over(r *graph.TxnRecord) bool {
	open := !r.Resolved || r.Status == graph.TxnCommitted && !r.Final && len(r.Participants) > 1
	low := s.Safepoint // what began at it may still come, and then must find its end
	return !open && r.Start < low && max(r.Prepare, r.Commit) <= low
}
