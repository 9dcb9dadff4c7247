package cluster

import (
	"slices"

	"github.com/codegraphdb/codegraph/graph"
)

func (c *CommitImport) apply(d *data) (any, error) {
	same := func(e ended) bool {
		return e.Import == c.Import && e.Attempt == c.Attempt && e.Commit != 0
	}
	if e, ok := d.findEnded(same); ok {
		return CommitResult{e.Commit}, nil
	}
	i, err := d.current(c.Import, c.Attempt)
	if err != nil {
		return nil, err
	}
	if err := d.checkSeals(c); err != nil {
		return nil, err
	}
	im := d.imports[i]
	at := c.At
	if err := d.time.give(at, at); err != nil {
		return nil, err
	}
	d.time.LastCommit = at
	for _, s := range c.Seals {
		d.required = raise(d.required, s)
	}
	if im.Delete {
		d.commitDeletion(im, at)
	} else {
		d.commitRevision(im, at, c)
	}
	if c.PinLast > 0 && !im.Delete {
		if err := d.pinRevision(im, at, c); err != nil {
			return nil, err
		}
	}
	d.dropImport(i)
	d.end(im, at, "", c.Untouched...)
	return CommitResult{at}, nil
}

// checkSeals wants a seal of each shard of the map that the import has written to. What an earlier
// attempt wrote is not known: after one, all shards have to be sealed.
func (d *data) checkSeals(c *CommitImport) error {
	sealed := map[uint64]bool{}
	for _, s := range c.Seals {
		if d.shards.Shard(s.Shard) == nil {
			return conflict("shard %d, which was sealed, does not exist", s.Shard)
		}
		sealed[s.Shard] = true
	}
	for _, id := range c.Untouched {
		switch {
		case d.shards.Shard(id) == nil:
			return conflict("shard %d, which was left alone, does not exist", id)
		case sealed[id]:
			return conflict("shard %d is said to be sealed and left alone, or named twice", id)
		case c.Attempt > 1:
			return conflict("shard %d has not been sealed, and an attempt before this one may have "+
				"written to it", id)
		}
		sealed[id] = true
	}
	for i := range d.shards.Shards {
		if id := d.shards.Shards[i].ID; !sealed[id] {
			return conflict("shard %d has not been sealed", id)
		}
	}
	return nil
}

func (d *data) commitRevision(im *Import, at graph.Timestamp, c *CommitImport) {
	r := *d.repos.get(im.Repo)
	r.Importing = 0
	rev := r.Current()
	if !im.Reindex {
		r.Packages, r.Commits = im.Packages, im.Commits
		rev = Revision{Revision: im.Revision, Stats: c.Stats, Foreign: im.Foreign, Inputs: im.Inputs}
	}
	rev.Import, rev.Commit, rev.Search = im.ID, at, nil
	c.recordCoverage(&r, &rev)
	r.Count++
	// No copy is needed: earlier states never look past their own length, and only Apply appends.
	r.Revisions = append(r.Revisions, rev)
	if d.version < VersionHistory {
		r.forget(keptRevisions, graph.MaxTimestamp, &d.pins)
	}
	d.setRepo(&r)
	for _, p := range im.Packages {
		if d.claims.get(p).Import == im.ID {
			d.claims.set(p, Claim{Package: p, Repo: im.Repo})
		}
	}
}

// commitDeletion frees the name and the claims. What is left serves views before the deletion.
func (d *data) commitDeletion(im *Import, at graph.Timestamp) {
	r := *d.repos.get(im.Repo)
	r.Importing, r.Packages, r.Commits = 0, nil, nil
	r.Deleted = at
	d.pins.keepNewest(r.ID, 0)
	d.names.delete(r.Name)
	for c := range d.claims.values() {
		if c.Repo == r.ID {
			d.claims.delete(c.Package)
		}
	}
	if d.version >= VersionHistory {
		d.setRepo(&r)
		return
	}
	r.forget(keptOfDeleted, graph.MaxTimestamp, &d.pins)
	d.setRepo(&r)
	for _, gone := range d.surplusDeleted() {
		d.horizon = max(d.horizon, gone.Deleted)
		d.repos.delete(gone.ID)
	}
}

func (c *AbortImport) apply(d *data) (any, error) {
	gone := func(e ended) bool { return e.Import == c.Import && e.Commit == 0 }
	if _, ok := d.findEnded(gone); ok {
		return NoResult{}, nil
	}
	i, err := d.current(c.Import, c.Attempt)
	if err != nil {
		return nil, err
	}
	d.abort(i, c.Reason)
	return NoResult{}, nil
}

// abort ends an open import and undoes what opening it did.
func (d *data) abort(i int, reason string) {
	im := d.imports[i]
	d.dropImport(i)
	if reason == "" {
		reason = "no reason given"
	}
	for _, p := range im.Packages {
		if d.claims.get(p).Import == im.ID {
			d.claims.delete(p)
		}
	}
	r := *d.repos.get(im.Repo)
	if r.Importing = 0; r.Count == 0 { // its first import: there is no such repository
		d.repos.delete(r.ID)
		d.names.delete(r.Name)
	} else {
		d.setRepo(&r)
	}
	d.end(im, 0, reason)
}

// leaseEnded tells whether an import may be aborted for want of renewal.
func leaseEnded(im *Import, nowMillis, leadingMillis int64) bool {
	return max(im.RenewedMillis, leadingMillis)+LeaseMillis <= nowMillis
}

// clockWasAhead tells whether an earlier leader's clock was so far ahead that the lease has to be
// counted anew.
func clockWasAhead(im *Import, nowMillis int64) bool {
	return im.RenewedMillis > nowMillis+LeaseMillis
}

func (c *Expire) apply(d *data) (any, error) {
	if err := d.mustBeFounded(); err != nil {
		return nil, err
	}
	for _, name := range d.pins.expired(c.NowMillis) {
		d.pins.remove(name)
	}
	d.jobs.Expire(c.NowMillis, c.LeadingMillis)
	var out ExpireResult
	for _, im := range slices.Clone(d.imports) {
		i := d.openImport(im.ID)
		switch {
		case clockWasAhead(im, c.NowMillis):
			changed := *im
			changed.RenewedMillis = c.NowMillis
			d.setImport(i, changed)
		case leaseEnded(im, c.NowMillis, c.LeadingMillis):
			d.abort(i, "its lease ended: nothing was heard of "+im.holder()+" for 10 s")
			out.Aborted = append(out.Aborted, im.ID)
		}
	}
	return out, nil
}

// end records what became of an import; the shards have yet to hear of it, but for those that have
// nothing of it.
func (d *data) end(im *Import, at graph.Timestamp, reason string, untouched ...uint64) {
	d.remember(ended{Import: im.ID, Attempt: im.Attempt, Commit: at, Reason: reason,
		RequestID: im.RequestID})
	o := outcome{Import: im.ID, Commit: at}
	for _, id := range untouched {
		o.Done = raise(o.Done, ShardIndex{Shard: id})
	}
	d.pending = append(slices.Clone(d.pending), &o)
	d.arrived(len(d.pending) - 1)
}

// arrived lets a pending outcome go that is in all logs where it has to be.
func (d *data) arrived(i int) {
	o := d.pending[i]
	if len(o.Done) < len(d.shards.Shards) {
		return
	}
	d.pending = slices.Delete(slices.Clone(d.pending), i, i+1)
	if o.Commit != 0 {
		d.tail = append(slices.Clone(d.tail), o)
		d.trimTail()
	}
}

func (c *OutcomeDone) apply(d *data) (any, error) {
	if err := d.mustBeFounded(); err != nil {
		return nil, err
	}
	for _, s := range c.Shards {
		if d.shards.Shard(s.Shard) == nil {
			return nil, conflict("shard %d does not exist", s.Shard)
		}
	}
	i := slices.IndexFunc(d.pending, func(o *outcome) bool { return o.Import == c.Import })
	if i < 0 {
		return NoResult{}, nil // told before, or never heard of: either way nothing is pending
	}
	o := *d.pending[i]
	for _, s := range c.Shards {
		o.Done = raise(o.Done, s)
	}
	d.pending = slices.Clone(d.pending)
	d.pending[i] = &o
	d.arrived(i)
	return NoResult{}, nil
}

// trimTail lets the oldest outcomes leave the views: from then on a replica must have applied the
// entry that told it.
func (d *data) trimTail() {
	for len(d.tail) > TailOutcomes {
		for _, s := range d.tail[0].Done {
			if s.Index != 0 { // else it has nothing of the import
				d.required = raise(d.required, s)
			}
		}
		d.tail = slices.Clone(d.tail[1:])
	}
}
