package backups

import (
	"context"

	peerv1 "github.com/codegraphdb/codegraph/api/codegraph/peer/v1"
	"github.com/codegraphdb/codegraph/backup"
	"github.com/codegraphdb/codegraph/cluster"
	"github.com/codegraphdb/codegraph/graph"
	"github.com/codegraphdb/codegraph/internal/pace"
	"github.com/codegraphdb/codegraph/node/reads"
)

// cut is one timestamp across the catalog and all shards.
type cut struct {
	state *cluster.Snapshot // has exactly the revisions up to view.At
	view  *cluster.ViewInfo
	views map[uint64]*peerv1.View // by shard
}

func (t *task) backUp(ctx context.Context) error {
	if err := t.archive.Write(ctx, t.Backup, t.write); err != nil || t.Keep == 0 {
		return err
	}
	if err := t.archive.Expire(ctx, t.state().ClusterID(), int(t.Keep)); err != nil {
		t.setError("cannot remove old backups: " + err.Error())
	}
	return nil
}

func (t *task) write(ctx context.Context) error {
	c, err := t.takeCut(ctx)
	if err != nil {
		return err
	}
	m := &backup.Manifest{ID: t.Backup, ClusterID: c.state.ClusterID(), Scheduled: t.Keep > 0,
		RestoredFrom: c.state.Backups().RestoredFrom}
	for _, r := range c.view.Revisions() {
		m.Repositories = append(m.Repositories,
			backup.Repository{Name: r.Name, Revision: r.Revision.Revision})
	}
	if m.Layers, err = t.baseLayers(ctx, c); err != nil {
		return err
	}
	phase, since := "full", graph.Timestamp(0)
	if len(m.Layers) > 0 {
		phase, since = "incremental", m.At()
	}
	t.beginPhase(phase, len(c.views))
	layer, err := t.uploadLayer(ctx, c, since)
	if err != nil {
		t.Full = t.Full || graph.ReasonOf(err) == graph.ReasonTooOld // for the next attempt
		return err
	}
	m.Layers = append(m.Layers, layer)
	if m.Catalog, err = t.uploadCatalog(ctx, c); err != nil {
		return err
	}
	if err := t.archive.Commit(ctx, m); err != nil {
		return err
	}
	t.pinBase(ctx, m.At())
	return nil
}

// takeCut chooses a timestamp after every acknowledged write, and waits until all shards have
// closed it.
func (t *task) takeCut(ctx context.Context) (*cut, error) {
	ctx, cancel := context.WithTimeout(ctx, stepTimeout)
	defer cancel()
	grant, err := t.Views.Grants.Draw(ctx)
	if err != nil {
		return nil, err
	}
	state, err := t.Views.State.Wait(ctx, func(s *cluster.Snapshot) bool {
		return s.AppliedIndex() >= grant.Index
	})
	if err != nil {
		return nil, err
	}
	view, err := state.ViewDecided(max(grant.At, state.LastCommit()), grant.Index)
	if err != nil {
		return nil, err
	}
	c := &cut{state, view, map[uint64]*peerv1.View{}}
	for _, d := range state.Map().Shards {
		index, closed := t.Views.Closed.Needs(d.ID, view.At)
		for state.Transactions() && !closed {
			if t.Views.Hurry(); pace.Sleep(ctx, poll) != nil {
				return nil, graph.Errorf("", graph.KindUnavailable, "shard %d is unavailable", d.ID)
			}
			index, closed = t.Views.Closed.Needs(d.ID, view.At)
		}
		c.views[d.ID] = reads.ViewToPeer(view.View(), max(index, view.MinAppliedOf(d.ID)))
	}
	return c, nil
}

// baseLayers returns the layers of the newest backup if this one can build on it.
func (t *task) baseLayers(ctx context.Context, c *cut) ([]backup.Layer, error) {
	base, err := t.archive.Find(ctx, "", 0)
	if err == nil {
		err = t.archive.CheckPresent(ctx, base)
	}
	// A missing or damaged backup is replaced by a full one. Another key is an error: a node that
	// lost its key setting must not write plain text.
	if err != nil && !graph.IsKind(err, graph.KindNotFound) && !graph.IsKind(err, graph.KindCorrupt) {
		return nil, err
	}
	if err != nil || t.Full || base.ClusterID != c.state.ClusterID() || base.At() >= c.view.At ||
		!c.state.Readable(base.At()) || !base.Extensible() {
		return nil, nil
	}
	return base.Layers, nil
}

func (t *task) uploadCatalog(ctx context.Context, c *cut) ([]backup.Block, error) {
	if err := t.Sync(ctx); err != nil {
		return nil, err
	}
	now := t.state()
	if running := now.Backups().Running(); running == nil || running.Request != t.Request {
		return nil, context.Canceled // the safepoint may have moved
	}
	catalog, err := c.state.EncodeCatalog(c.view.At, now)
	if err != nil {
		return nil, err
	}
	blocks, err := t.archive.PutCatalog(ctx, catalog)
	size, _ := backup.Sum(blocks)
	t.advance(0, size)
	return blocks, err
}
