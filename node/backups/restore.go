package backups

import (
	"context"
	"maps"
	"slices"
	"sync/atomic"
	"time"

	"golang.org/x/sync/errgroup"

	peerv1 "github.com/codegraphdb/codegraph/api/codegraph/peer/v1"
	"github.com/codegraphdb/codegraph/backup"
	"github.com/codegraphdb/codegraph/cluster"
	"github.com/codegraphdb/codegraph/graph"
	"github.com/codegraphdb/codegraph/internal/rowblock"
	"github.com/codegraphdb/codegraph/shard"
)

const (
	parallelParts = 4
	commandBytes  = 512 << 10 // of rows, outcomes or catalog in one Raft command
)

// restore checks the whole backup before it changes anything, so that a damaged one leaves the
// cluster empty and usable.
func (t *task) restore(ctx context.Context) error {
	m, catalog, err := t.readCatalog(ctx)
	if err != nil {
		return err
	}
	if t.state().Backups().Loading.Restore == "" {
		if err := t.eachPart(ctx, "verify", m, t.verifyPart); err != nil {
			return err
		}
	}
	for at := 0; at < len(catalog); at += commandBytes {
		if err := t.propose(ctx, &cluster.StageRestore{Request: t.Request, Offset: at,
			Catalog: catalog[at:min(at+commandBytes, len(catalog))]}); err != nil {
			return err
		}
	}
	l := &loader{task: t, shards: t.state().Map(), rows: map[uint64]*atomic.Uint64{}}
	for _, d := range l.shards.Shards {
		l.rows[d.ID] = &atomic.Uint64{}
	}
	if err := t.eachPart(ctx, "load", m, l.loadPart); err != nil {
		return err
	}
	loaded, err := l.finishShards(ctx, m)
	if err != nil {
		return err
	}
	finish := &cluster.FinishRestore{UpdateBackup: *t.update(cluster.TaskDone), Loaded: loaded}
	if t.state().Version() >= cluster.VersionLineage {
		finish.Source, finish.Earlier = m.ClusterID, m.RestoredFrom
	}
	return t.propose(ctx, finish)
}

func (t *task) readCatalog(ctx context.Context) (*backup.Manifest, []byte, error) {
	m, err := t.archive.Manifest(ctx, t.Backup)
	if err != nil {
		return nil, nil, err
	}
	if m.Digest != t.Restore {
		return nil, nil, graph.Errorf("", graph.KindConflict,
			"backup %s has changed since the restore began", m.ID)
	}
	now, err := t.Views.Grants.Draw(ctx)
	if err != nil {
		return nil, nil, err
	}
	if now.At <= m.At() { // new writes would be ordered before restored ones
		return nil, nil, graph.Errorf("", graph.KindUnavailable,
			"backup %s was cut at %s, ahead of this cluster's clock", m.ID,
			time.UnixMilli(m.At().UnixMilli()).UTC().Format(time.RFC3339))
	}
	catalog, err := t.archive.GetCatalog(ctx, m)
	if err != nil {
		return nil, nil, err
	}
	return m, catalog, t.state().CheckCatalog(catalog, m.At())
}

// layerPart is a part with the bounds of its layer.
type layerPart struct {
	backup.Part
	layer backup.Layer
	since graph.Timestamp
}

func (t *task) eachPart(ctx context.Context, phase string, m *backup.Manifest,
	do func(context.Context, layerPart) error) error {
	var parts []layerPart
	var since graph.Timestamp
	for _, l := range m.Layers {
		for _, p := range l.Parts {
			parts = append(parts, layerPart{p, l, since})
		}
		since = l.At
	}
	t.beginPhase(phase, len(parts))
	group, ctx := errgroup.WithContext(ctx)
	group.SetLimit(parallelParts)
	for _, p := range parts {
		group.Go(func() error {
			err := do(ctx, p)
			if bytes, _ := backup.Sum(p.Blocks); err == nil {
				t.advance(1, bytes)
			}
			return err
		})
	}
	return group.Wait()
}

// verifyPart checks that each row lies within the part's slots and the layer's time, which also
// rules out that a backup has a version twice.
func (t *task) verifyPart(ctx context.Context, p layerPart) error {
	return t.archive.ReadPart(ctx, p.Part, func(key, _ []byte) error {
		slot, commit, ok := shard.ParseExported(key)
		if commit.IsImport() {
			commit = p.layer.Commits[commit]
		}
		if !ok || int(slot) < p.Lo || int(slot) > p.Hi || commit <= p.since || commit > p.layer.At {
			return backup.ErrBadRow
		}
		return nil
	})
}

// loader sends rows to the shards that have their slots in this cluster.
type loader struct {
	*task
	shards cluster.Map
	rows   map[uint64]*atomic.Uint64 // sent, by shard
}

func (l *loader) loadPart(ctx context.Context, p layerPart) error {
	var block rowblock.Builder
	var target uint64
	flush := func() (err error) {
		if len(block.Bytes()) > 0 {
			_, err = l.send(ctx, target, shard.RestoreRows(block.Bytes()))
		}
		block.Reset()
		return err
	}
	// Within a row kind the keys are ordered by slot, so the target seldom changes.
	err := l.archive.ReadPart(ctx, p.Part, func(key, value []byte) error {
		slot, _, _ := shard.ParseExported(key)
		if id := l.shards.ShardOf(slot).ID; id != target || len(block.Bytes()) >= commandBytes {
			if err := flush(); err != nil {
				return err
			}
			target = id
		}
		block.Add(key, value)
		l.rows[target].Add(1)
		return nil
	})
	if err != nil {
		return err
	}
	return flush()
}

// finishShards gives every shard the commit timestamps and has it check its number of rows.
func (l *loader) finishShards(ctx context.Context, m *backup.Manifest) (
	loaded []cluster.ShardIndex, err error) {
	var outcomes []graph.Outcome
	for _, layer := range m.Layers {
		for _, id := range slices.Sorted(maps.Keys(layer.Commits)) {
			outcomes = append(outcomes, graph.Outcome{Import: id, Commit: layer.Commits[id]})
		}
	}
	for _, d := range l.shards.Shards {
		for chunk := range slices.Chunk(outcomes, commandBytes/16) {
			if _, err := l.send(ctx, d.ID, shard.RestoreOutcomes(chunk)); err != nil {
				return nil, err
			}
		}
		index, err := l.send(ctx, d.ID, shard.RestoreCount(l.rows[d.ID].Load()))
		if err != nil {
			return nil, err
		}
		loaded = append(loaded, cluster.ShardIndex{Shard: d.ID, Index: index})
	}
	return loaded, nil
}

func (l *loader) send(ctx context.Context, id uint64, step []byte) (index uint64, err error) {
	ctx, cancel := context.WithTimeout(ctx, stepTimeout)
	defer cancel()
	return l.WriteShard(ctx, &peerv1.WriteShardRequest{ShardId: id, Epoch: l.shards.Shard(id).Epoch,
		Command: peerv1.ShardCommand_SHARD_COMMAND_RESTORE, Body: step})
}
