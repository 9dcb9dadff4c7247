package recovery

import (
	"fmt"
	"maps"
	"slices"

	"github.com/codegraphdb/codegraph/cluster"
	"github.com/codegraphdb/codegraph/graph"
	"github.com/codegraphdb/codegraph/node/metagroup"
	"github.com/codegraphdb/codegraph/shard"
)

// cut is the search for the last timestamp at which the survivors are complete (R2).
type cut struct {
	*remains
	newest graph.Timestamp // of everything that the survivors know of
	limit  graph.Timestamp
	cause  string // of limit

	safepoint graph.Timestamp                     // the highest of any shard
	outcomes  map[graph.Timestamp]graph.Timestamp // by import id; zero: aborted
	hasTxns   bool
}

func (c *cut) at() graph.Timestamp { return min(c.newest, c.limit) }

// exclude moves the cut before a timestamp or import id.
func (c *cut) exclude(ts graph.Timestamp, format string, args ...any) {
	if before := (ts - 1) &^ 1; before < c.limit {
		c.limit, c.cause = before, fmt.Sprintf(format, args...)
	}
}

func findCut(m *remains) (*cut, error) {
	c := &cut{remains: m, newest: m.meta.Last.Settled(), limit: graph.MaxTimestamp,
		outcomes: m.meta.Base.Outcomes()}
	maps.Copy(c.outcomes, m.meta.Last.Outcomes())
	for _, commit := range m.meta.Commits {
		if command, ok := commit.Command.(*cluster.CommitImport); ok {
			c.outcomes[command.Import] = commit.At
		}
	}
	for _, r := range m.replicas {
		if err := c.compareWithMeta(r); err != nil {
			return nil, err
		}
	}
	for _, r := range m.replicas {
		c.checkImports(r)
	}
	return c, c.settleTransactions()
}

// compareWithMeta handles a shard that is ahead of the meta group, and collects its outcomes.
func (c *cut) compareWithMeta(r *replica) error {
	st, meta := r.Stats(), c.meta.Last
	c.safepoint, c.newest = max(c.safepoint, st.Safepoint), max(c.newest, st.Safepoint)
	if open := meta.Imports(); st.Watermark > meta.Window() ||
		len(open) > 0 && open[0].ID < st.Watermark {
		return c.metaTooOld(r)
	}
	for id, record := range r.ImportRecords() {
		known, ended := c.outcomes[id]
		switch {
		case !record.Decided:
		case ended && known != record.Commit: // one of the logs ends in entries that never committed
			for _, commit := range []graph.Timestamp{known, record.Commit} {
				if commit != 0 {
					c.exclude(commit, "%s and the meta group disagree about import %d", r, id)
				}
			}
		case record.Commit > meta.LastCommit():
			c.newest = max(c.newest, record.Commit)
			c.exclude(record.Commit, "%s has revisions that the meta group lacks", r)
		default:
			c.outcomes[id] = record.Commit
		}
	}
	return nil
}

func (c *cut) metaTooOld(r *replica) error {
	return c.refuse("the meta group is behind %s by more than the retention period", r)
}

// checkImports handles a shard that is behind the meta group.
func (c *cut) checkImports(r *replica) {
	st, records := r.Stats(), r.ImportRecords()
	for id, record := range records {
		if commit := c.outcomes[id]; commit != 0 && !record.Sealed && !record.Decided {
			c.exclude(commit, "%s has only part of a revision", r)
		}
	}
	for _, commit := range c.meta.Commits {
		if lacks(st, records, commit) {
			c.exclude(commit.At, "%s lacks a revision", r)
		}
	}
	if st.Applied >= c.meta.Base.Required(r.id) {
		return
	}
	// The meta log no longer says which revisions wrote to this shard. But its log is a prefix:
	// whatever committed before an import that it has seen was sealed there earlier.
	complete := st.Safepoint
	for id, record := range records {
		complete = max(complete, id&^1, record.Commit)
		_, ended := c.outcomes[id]
		if _, open := c.meta.Last.Import(id); !ended && !open {
			c.exclude(id, "%s lacks the outcome of import %d", r, id)
		}
	}
	if complete < c.meta.Base.LastCommit() {
		c.exclude(complete+1, "%s is far behind the meta group", r)
	}
}

// lacks reports whether a commit wrote to a shard, and the replica does not have all of that.
func lacks(st shard.Stats, records map[graph.Timestamp]shard.ImportRecord,
	commit metagroup.Commit) bool {
	own := func(s cluster.ShardIndex) bool { return s.Shard == st.Descriptor.ID }
	switch command := commit.Command.(type) {
	case *cluster.CommitImport:
		record := records[command.Import]
		return slices.ContainsFunc(command.Seals, own) && command.Import >= st.Watermark &&
			!record.Sealed && !record.Decided
	case *cluster.FinishRestore:
		i := slices.IndexFunc(command.Loaded, own)
		return i >= 0 && st.Applied < command.Loaded[i].Index
	}
	return true
}

// state returns the meta state at the cut.
func (c *cut) state() (*cluster.Snapshot, error) {
	state := c.meta.Last
	if i := slices.IndexFunc(c.meta.Commits, func(m metagroup.Commit) bool {
		return m.At > c.at()
	}); i >= 0 {
		state = c.meta.Commits[i].Before
	}
	if c.at() < c.newest {
		c.warn("later writes are dropped because %s", c.cause)
	}
	if c.at() == 0 {
		return nil, c.refuse("the survivors hold no complete revision or transaction")
	}
	state, err := state.RollBack(cluster.Rollback{At: c.at(), Safepoint: c.safepoint,
		Readable: c.readable, Transactions: c.hasTxns, Newest: c.meta.Last})
	if err != nil {
		return nil, c.refuse("the last complete state is at %d, but %v", c.at(), err)
	}
	return state, nil
}

func (c *cut) readable(at graph.Timestamp) bool {
	return !slices.ContainsFunc(c.replicas, func(r *replica) bool {
		st := r.Stats()
		_, pinned := slices.BinarySearch(st.Pins, at)
		return at < st.Safepoint && !pinned
	})
}
