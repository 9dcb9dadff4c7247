package shard

import (
	"context"

	"github.com/codegraphdb/codegraph/graph"
)

// Export calls yield, in key order, for every stored version that committed after since and at or
// before the view's timestamp, tombstones included. since is zero or a readable timestamp. Export
// returns the commit timestamp of each import that wrote one of the versions.
func (v *View) Export(ctx context.Context, since graph.Timestamp,
	yield func(key, value []byte) error) (map[graph.Timestamp]graph.Timestamp, error) {
	if since != 0 && !v.Known.Readable(since) {
		return nil, errorf("Export", graph.KindUnavailable,
			"shard %d has garbage collected changes made since %s", v.s.opts.ID, since).
			WithReason(graph.ReasonTooOld)
	}
	commits, known := map[graph.Timestamp]graph.Timestamp{}, map[graph.Timestamp]graph.Timestamp{}
	it := v.rows.it
	for n, ok := 0, it.First(); ok; n, ok = n+1, it.Next() {
		if n%checkEvery == 0 && ctx.Err() != nil {
			return nil, canceled(ctx)
		}
		if !versioned(it.Key()[0]) {
			continue
		}
		_, id := splitVersion(it.Key())
		commit, seen := id, true
		if id.IsImport() {
			if commit, seen = known[id]; !seen {
				commit = v.CommitOf(id)
				known[id] = commit
			}
		}
		if commit <= since || commit > v.At {
			continue
		}
		if !seen {
			commits[id] = commit
		}
		value, err := v.rows.value()
		if err == nil {
			err = yield(it.Key(), value)
		}
		if err != nil {
			return nil, err
		}
	}
	return commits, v.rows.err()
}

func versioned(kind byte) bool {
	return kind != graph.RowMeta && kind != graph.RowLock && kind != graph.RowTxn
}
