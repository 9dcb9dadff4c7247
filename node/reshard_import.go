package node

import (
	"context"
	"slices"

	"golang.org/x/sync/errgroup"

	ingestv1 "github.com/codegraphdb/codegraph/api/codegraph/ingest/v1"
	peerv1 "github.com/codegraphdb/codegraph/api/codegraph/peer/v1"
	"github.com/codegraphdb/codegraph/cluster"
	"github.com/codegraphdb/codegraph/graph"
)

// A client addresses the shards that existed when its import was opened. If one is split later, the
// node that receives a batch or the commit translates it, so that released clients work too.

// writeBatch writes a batch to its shard, or to the shards that have replaced it.
func (n *Node) writeBatch(ctx context.Context, req *peerv1.WriteShardRequest) (uint64, error) {
	index, err := n.writeShard(ctx, req)
	if graph.ReasonOf(err) != graph.ReasonShardMoved {
		return index, err
	}
	batch, err := graph.DecodeBatch(req.GetBody())
	if err != nil {
		return 0, graph.Errorf("ingest.Write", graph.KindInvalid, "%w", err)
	}
	state := n.meta.state.Snapshot()
	old := state.Map().Find(req.GetShardId())
	if _, open := state.Import(batch.Import); !open || old == nil {
		return 0, graph.Errorf("ingest.Write", graph.KindConflict, "import %s has ended", batch.Import)
	}
	// Each half has inherited the batch numbers seen so far, and gets every later number.
	targets := state.Map().Overlapping(old.Slots())
	indexes := make([]uint64, len(targets))
	g, ctx := errgroup.WithContext(ctx)
	for i, target := range targets {
		part := *batch
		part.Rows = slices.DeleteFunc(slices.Clone(batch.Rows), func(r graph.Row) bool {
			info, err := graph.ParseRow(r.Key) // a bad row goes to all, which refuse it
			return err == nil && old.Slots().Has(info.Slot) && !target.Slots().Has(info.Slot)
		})
		g.Go(func() (err error) {
			indexes[i], err = n.writeBatch(ctx, &peerv1.WriteShardRequest{ShardId: target.ID,
				Epoch: target.Epoch, Command: req.GetCommand(), Body: part.Encode()})
			return err
		})
	}
	err = g.Wait()
	return slices.Max(indexes), err
}

// commitImport commits with the client's seals, again if a split came in between.
func (n *Node) commitImport(ctx context.Context, cmd *cluster.CommitImport,
	seals []*ingestv1.Seal) ([]byte, error) {
	for {
		state := n.meta.state.Snapshot()
		var data []byte
		err := n.addSeals(ctx, state.Map(), cmd, seals)
		if err == nil {
			err = n.checkSeals(ctx, cmd.Seals)
		}
		if err == nil {
			data, err = n.proposeMeta(ctx, cmd)
		}
		if err == nil || state.Version() < cluster.VersionReshard || n.waitReadIndex(ctx) != nil ||
			n.meta.state.Snapshot().Map().Cutover == state.Map().Cutover {
			return data, err
		}
	}
}

// addSeals sets the seals of a commit in terms of the current shards.
func (n *Node) addSeals(ctx context.Context, m cluster.Map, cmd *cluster.CommitImport,
	seals []*ingestv1.Seal) error {
	cmd.Seals, cmd.Untouched = nil, nil
	for _, seal := range seals {
		id, old := seal.GetShardId(), m.Find(seal.GetShardId())
		switch {
		case !m.Replaced(id):
			cmd.Seal(id, seal.GetLogIndex())
			continue
		case old == nil: // the import has ended, and the meta group says how
			cmd.Seal(id, 0)
			continue
		}
		for _, target := range m.Overlapping(old.Slots()) {
			var index uint64
			if seal.GetLogIndex() != 0 { // the seal is acknowledged, so any new entry comes after it
				var err error
				index, err = n.writeShard(ctx, &peerv1.WriteShardRequest{ShardId: target.ID,
					Epoch: target.Epoch, Command: peerv1.ShardCommand_SHARD_COMMAND_BARRIER})
				if err != nil {
					return err
				}
			}
			cmd.Seal(target.ID, index)
		}
	}
	return nil
}
