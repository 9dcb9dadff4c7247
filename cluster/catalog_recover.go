package cluster

import (
	"cmp"
	"slices"

	"github.com/codegraphdb/codegraph/graph"
)

// Outcomes returns the commit timestamp, zero for an abort, of every ended import that the state
// remembers.
func (s *Snapshot) Outcomes() map[graph.Timestamp]graph.Timestamp {
	outcomes := map[graph.Timestamp]graph.Timestamp{}
	for r := range s.d.repos.values() {
		for i := range r.Revisions {
			outcomes[r.Revisions[i].Import] = r.Revisions[i].Commit
		}
	}
	for _, e := range s.d.ended {
		outcomes[e.Import] = e.Commit
	}
	for _, o := range slices.Concat(s.d.pending, s.d.tail) {
		outcomes[o.Import] = o.Commit
	}
	return outcomes
}

// Required returns the log index that a replica of a shard must have applied to serve this state.
func (s *Snapshot) Required(shard uint64) uint64 {
	return (&ViewInfo{MinApplied: s.d.required}).MinAppliedOf(shard)
}

// Rollback describes the data that survived the loss of a quorum.
type Rollback struct {
	At           graph.Timestamp            // the shards hold everything up to it
	Safepoint    graph.Timestamp            // the highest of any shard
	Readable     func(graph.Timestamp) bool // on every shard
	Transactions bool
	Newest       *Snapshot // supplies the git sources, the models and the access rights
}

// RollBack returns the state without the commits after to.At, for EncodeCatalog.
func (s *Snapshot) RollBack(to Rollback) (*Snapshot, error) {
	d := s.d.clone()
	d.time.Safepoint = max(d.time.Safepoint, to.Safepoint)
	if to.At < max(d.time.Safepoint, d.horizon) || d.unknownAt(to.At) != nil {
		return nil, conflict("the history at that time has been garbage collected")
	}
	for len(d.imports) > 0 {
		d.abort(0, "")
	}
	d.names = newSortedMap[string, graph.RepoID](cmp.Compare)
	for r := range d.repos.values() {
		d.rollBackRepo(*r, to.At)
	}
	for c := range d.claims.values() {
		if d.repos.get(c.Repo) == nil {
			d.claims.delete(c.Package)
		}
	}
	for p := range d.pins.byName.values() {
		if p.At > to.At || !to.Readable(p.At) {
			d.pins.remove(p.Name)
		}
	}
	d.time.LastCommit = min(d.time.LastCommit, to.At)
	d.time.Transactions = d.time.Transactions || to.Transactions
	d.jobs.Sources, d.embedding = to.Newest.d.jobs.Sources, to.Newest.d.embedding
	d.access = to.Newest.d.access
	return newSnapshot(d), d.restoring(graph.KindConflict)
}

func (d *data) rollBackRepo(r Repository, at graph.Timestamp) {
	kept := r.committedBy(at)
	if kept == 0 {
		d.repos.delete(r.ID)
		return
	}
	if lost := len(r.Revisions) - kept; lost > 0 {
		r.Revisions, r.Count = r.Revisions[:kept:kept], r.Count-uint64(lost)
		r.Commits = nil // they describe a lost revision, and would refuse its ancestors
	}
	if r.Deleted > at {
		r.Deleted = 0
	}
	if d.setRepo(&r); r.Deleted == 0 {
		d.names.set(r.Name, r.ID)
	}
}
