package recovery

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/codegraphdb/codegraph/backup"
	"github.com/codegraphdb/codegraph/cluster"
	"github.com/codegraphdb/codegraph/graph"
	"github.com/codegraphdb/codegraph/node/datadir"
)

// Export writes the newest complete state in the data directories to an archive, and reports what
// is lost. With a nil archive it only reports. It leaves copies of the directories in work.
func Export(ctx context.Context, dirs []string, work string, to *backup.Archive) (
	_ *backup.Recovery, err error) {
	m := &remains{}
	defer func() { err = errors.Join(err, m.close()) }()
	if err := m.open(ctx, dirs, work); err != nil {
		return nil, err
	}
	c, err := findCut(m)
	if err != nil {
		return nil, err
	}
	state, err := c.state()
	if err == nil && to != nil {
		err = c.write(ctx, state, to)
	}
	if err != nil {
		return nil, err
	}
	return c.report(state)
}

func (c *cut) write(ctx context.Context, state *cluster.Snapshot, to *backup.Archive) error {
	view := graph.View{At: c.at()}
	for _, id := range slices.Sorted(maps.Keys(c.outcomes)) {
		if commit := c.outcomes[id]; commit != 0 && commit <= view.At {
			view.Outcomes = append(view.Outcomes, graph.Outcome{Import: id, Commit: commit})
		}
	}
	layer := backup.Layer{At: view.At, Commits: map[graph.Timestamp]graph.Timestamp{}}
	for _, r := range c.replicas {
		part, commits, err := r.export(ctx, view, to)
		if err != nil {
			return fmt.Errorf("%s: %w", r, err)
		}
		layer.Parts = append(layer.Parts, part)
		for id, commit := range commits {
			if id > state.LastCommit() { // below the shard's watermark, yet unknown to the catalog
				return c.metaTooOld(r)
			}
			layer.Commits[id] = max(layer.Commits[id], commit, c.outcomes[id])
		}
	}
	m := &backup.Manifest{ID: backup.NewID(time.Now()), ClusterID: state.ClusterID(),
		RestoredFrom: state.Backups().RestoredFrom,
		Layers:       []backup.Layer{layer}}
	for _, r := range state.Repositories() {
		m.Repositories = append(m.Repositories,
			backup.Repository{Name: r.Name, Revision: r.Current().Revision})
	}
	catalog, err := state.EncodeCatalog(view.At, state)
	if err == nil {
		m.Catalog, err = to.PutCatalog(ctx, catalog)
	}
	if err != nil {
		return err
	}
	return to.Commit(ctx, m)
}

func (r *replica) export(ctx context.Context, at graph.View, to *backup.Archive) (
	part backup.Part, commits map[graph.Timestamp]graph.Timestamp, err error) {
	view, err := r.View(at)
	if err != nil {
		return part, nil, err
	}
	part.Lo, part.Hi = int(r.slots.Lo), int(r.slots.Hi)
	w := backup.PartWriter{Archive: to, Stored: func(b backup.Block, _ bool) error {
		part.Blocks = append(part.Blocks, b)
		return nil
	}}
	commits, err = view.Export(ctx, 0, func(key, value []byte) error {
		return w.Add(ctx, key, value)
	})
	if err == nil {
		err = w.Flush(ctx)
	}
	return part, commits, errors.Join(err, view.Close())
}

func (c *cut) report(state *cluster.Snapshot) (_ *backup.Recovery, err error) {
	last := c.meta.Last
	out := &backup.Recovery{ClusterName: last.Name(), ClusterID: last.ClusterID(),
		RaftLog: cmp.Or(c.survivors[0].ID.RaftLog, datadir.SharedLog), Nodes: len(last.Members()),
		Survivors: len(c.survivors), Shards: len(c.replicas), At: c.at()}
	repos := map[string]backup.RecoveredRepository{}
	for _, r := range state.Repositories() {
		repos[r.Name] = backup.RecoveredRepository{Name: r.Name, Revision: r.Current().Revision}
		if _, exists := last.Repository(r.Name); !exists {
			c.warn("the deletion of repository %q is lost", r.Name)
		}
	}
	for _, r := range last.Repositories() {
		if newest := r.Current(); newest.Commit > c.at() {
			repos[r.Name] = backup.RecoveredRepository{Name: r.Name, Revision: repos[r.Name].Revision,
				Lost: newest.Revision}
		}
	}
	for _, name := range slices.Sorted(maps.Keys(repos)) {
		out.Repositories = append(out.Repositories, repos[name])
	}
	for _, im := range last.Imports() {
		c.warn("an ingest of repository %q was under way and is dropped", im.RepoName)
	}
	if last.Access().Enabled {
		c.warn("authentication is off in the new cluster: start its node with " +
			"--auth-bootstrap-token-file, then run `cgctl auth enable`")
	}
	if c.hasTxns {
		c.warn("a transaction that reached no survivor is lost without a trace, even an earlier one")
	}
	out.Warnings = c.warnings
	out.LostTransactions, err = c.countLost()
	return out, err
}
