package mvcc

import (
	"slices"
	"sync"

	"github.com/codegraphdb/codegraph/graph"
)

// Outcomes is what the views of a store look import ids up in. It holds the store's own outcome
// rows, with the log index that brought each, so that a view sees none that is younger than its
// snapshot. When the watermark rises a new table takes its place; views keep the one they began
// with.
type Outcomes struct {
	Watermark graph.Timestamp
	Safepoint graph.Timestamp
	Pins      []graph.Timestamp // sorted; never changed

	mu     sync.RWMutex
	byID   map[graph.Timestamp]decided
	newest decided // by commit
}

type decided struct {
	index  uint64
	commit graph.Timestamp // zero: aborted
}

// Readable tells whether the versions that a read at ts needs are kept (1.12).
func (o *Outcomes) Readable(ts graph.Timestamp) bool {
	_, pinned := slices.BinarySearch(o.Pins, ts)
	return ts >= o.Safepoint || pinned
}

// Add notes an outcome and the index of the log that brought it; commit is zero if it was aborted.
func (o *Outcomes) Add(id graph.Timestamp, index uint64, commit graph.Timestamp) {
	o.mu.Lock()
	defer o.mu.Unlock()
	if o.byID == nil {
		o.byID = map[graph.Timestamp]decided{}
	}
	o.byID[id] = decided{index, commit}
	if commit > o.newest.commit {
		o.newest = o.byID[id]
	}
}

// get returns the commit timestamp of an import as of a log index, zero if it is aborted; ended is
// false if it is not known there.
func (o *Outcomes) get(id graph.Timestamp, index uint64) (commit graph.Timestamp, ended bool) {
	o.mu.RLock()
	d, ended := o.byID[id]
	o.mu.RUnlock()
	if !ended || d.index > index {
		return 0, false
	}
	return d.commit, true
}

// LastCommit returns the latest commit at or below a timestamp that is known as of a log index, or
// zero.
func (o *Outcomes) LastCommit(at graph.Timestamp, index uint64) (last graph.Timestamp) {
	o.mu.RLock()
	defer o.mu.RUnlock()
	if o.newest.commit <= at && o.newest.index <= index {
		return o.newest.commit
	}
	for _, d := range o.byID {
		if d.commit <= at && d.index <= index {
			last = max(last, d.commit)
		}
	}
	return last
}

// Sight is a read at one timestamp.
type Sight struct {
	At      graph.Timestamp
	Applied uint64 // index of the log as of which outcomes are known
	Known   *Outcomes
	Extra   map[graph.Timestamp]graph.Timestamp // outcomes that came with the view
}

// Bring takes in the outcomes that come with a view.
func (s *Sight) Bring(list []graph.Outcome) {
	if len(list) > 0 {
		s.Extra = make(map[graph.Timestamp]graph.Timestamp, len(list))
	}
	for _, o := range list {
		s.Extra[o.Import] = o.Commit
	}
}

// Sees tells whether the read sees what an import or a transaction wrote, and if not, whether no
// read ever will: the import was aborted.
func (s *Sight) Sees(id graph.Timestamp) (seen, never bool) {
	if !id.IsImport() {
		return id <= s.At, false
	}
	if id < s.Known.Watermark {
		return true, false
	}
	c, ended := s.Known.get(id, s.Applied)
	if c == 0 {
		c = s.Extra[id]
	}
	return c != 0 && c <= s.At, ended && c == 0
}

// CommitOf returns when an import committed; zero if it has not. Below the watermark the time is
// forgotten, and it returns the earliest possible one, which no allowed read can tell from it.
func (s *Sight) CommitOf(id graph.Timestamp) graph.Timestamp {
	if id < s.Known.Watermark {
		return id + 1
	}
	commit, _ := s.Known.get(id, s.Applied)
	return max(commit, s.Extra[id])
}
