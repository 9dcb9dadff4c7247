package cluster

import (
	"cmp"
	"slices"
	"sort"

	"github.com/codegraphdb/codegraph/graph"
)

// From VersionHistory on, the state forgets a revision or a deleted repository only when the
// safepoint advances, and only if no readable view sees it. Before, a commit forgets whatever
// exceeds keptRevisions or keptDeleted, which makes earlier timestamps unreadable.

// trimHistory forgets what the safepoint has passed.
func (d *data) trimHistory() {
	for r := range d.repos.values() {
		keep := keptRevisions
		if r.Deleted != 0 {
			keep = keptOfDeleted
		}
		if len(r.Revisions) <= keep {
			continue
		}
		if trimmed := *r; trimmed.forget(keep, d.time.Safepoint, &d.pins) {
			d.setRepo(&trimmed)
		}
	}
	for _, r := range d.surplusDeleted() {
		if r.Deleted <= d.time.Safepoint && len(r.Revisions) > 0 &&
			!d.pins.within(r.Revisions[0].Commit, r.Deleted) {
			d.repos.delete(r.ID)
		}
	}
}

// forget drops the revisions that were superseded by a timestamp, except the last keep and those
// that a pin sees. It reports whether it dropped any.
func (r *Repository) forget(keep int, by graph.Timestamp, pins *pinSet) bool {
	old := min(len(r.Revisions)-keep, r.committedBy(by)-1)
	var kept []Revision
	for i := range old {
		if rev := r.Revisions[i]; pins.within(rev.Commit, r.Revisions[i+1].Commit) {
			kept = append(kept, rev)
		} else {
			r.Horizon = max(r.Horizon, rev.Commit)
		}
	}
	if len(kept) >= old {
		return false
	}
	r.Revisions = append(kept, r.Revisions[old:]...)
	return true
}

// committedBy counts the remembered revisions that were committed at or before a timestamp.
func (r *Repository) committedBy(at graph.Timestamp) int {
	return sort.Search(len(r.Revisions), func(i int) bool { return r.Revisions[i].Commit > at })
}

// known returns the timestamp from which on all revisions are remembered.
func (r *Repository) known() graph.Timestamp {
	if i := r.committedBy(r.Horizon); r.Horizon != 0 && i < len(r.Revisions) {
		return r.Revisions[i].Commit
	}
	return 0
}

// surplusDeleted returns the deleted repositories other than the last keptDeleted.
func (d *data) surplusDeleted() []*Repository {
	var gone []*Repository
	for r := range d.repos.values() {
		if r.Deleted != 0 {
			gone = append(gone, r)
		}
	}
	slices.SortFunc(gone, func(a, b *Repository) int { return cmp.Compare(a.Deleted, b.Deleted) })
	return gone[:max(0, len(gone)-keptDeleted)]
}

// unknownAt returns a repository whose revision at a timestamp is no longer known. What a pin sees
// was kept.
func (d *data) unknownAt(at graph.Timestamp) *Repository {
	if at >= d.allKnown || d.pins.has(at) {
		return nil
	}
	for r := range d.repos.values() {
		if at < r.known() {
			return r
		}
	}
	return nil
}
