package group

import (
	"context"
	"errors"
	"io"
	"time"

	"github.com/hashicorp/raft"

	"github.com/codegraphdb/codegraph/cluster"
	"github.com/codegraphdb/codegraph/graph"
	"github.com/codegraphdb/codegraph/raftlog"
	"github.com/codegraphdb/codegraph/shard"
)

const (
	// sourceWait is how long a new shard waits for this node's replica of a source to be frozen.
	sourceWait = 3 * time.Second
	// deriveAgain is the pause after a failed attempt to derive an incoming shard.
	deriveAgain = time.Second
	// compactionPause keeps compactions from starting while a split or merge holds writes. New
	// stores start several at once, which delays their opening and first writes by seconds.
	compactionPause = 2 * time.Second
)

// startDerived opens a replica of a shard that a split or merge made. A replica that does not exist
// yet is derived in the background from the sources on this node.
//
// If that fails after the cutover, the replica starts empty and gets a snapshot: a quorum has the
// rows by then. Before the cutover it keeps trying.
func (g *Set) startDerived(d cluster.Descriptor, rep cluster.Replica, incoming bool) {
	gone, graveErr := g.graves.newest(d.ID)
	_, exists, err := stored(g.deps.Logs, d.ID)
	if exists || err != nil || graveErr != nil || rep.Incarnation <= gone ||
		marked(g.deps.Dir.FS, g.deps.Dir.Shard(d.ID)) != nil {
		g.start(d, rep)
		return
	}
	g.mu.Lock()
	defer g.mu.Unlock()
	if g.closing {
		return
	}
	g.burying[d.ID] = true // nobody else opens or destroys it meanwhile
	g.burials.Go(func() {
		err := g.derive(d, rep)
		if err != nil && g.ctx.Err() == nil {
			g.deps.Logger.Warn("cannot derive a shard from its sources here", "shard", d.ID, "err", err)
		}
		if err == nil || !incoming && g.ctx.Err() == nil {
			g.start(d, rep)
		} else {
			select {
			case <-g.ctx.Done():
			case <-time.After(deriveAgain):
			}
		}
		g.mu.Lock()
		delete(g.burying, d.ID)
		r := g.open[d.ID]
		g.mu.Unlock()
		g.wake()
		if r != nil && incoming && d.Replicas[0] == rep {
			r.trans.CampaignFirst()
		}
	})
}

// derive creates the state, the snapshot that the log continues, and last the row that says that
// the replica exists. Whatever an earlier attempt left is removed: it has never voted.
func (g *Set) derive(d cluster.Descriptor, rep cluster.Replica) (err error) {
	fs, dir := g.deps.Dir.FS, g.deps.Dir.Shard(d.ID)
	log, err := g.deps.Logs.Open(d.ID) // first, so that leftovers are found and destroyed
	if err != nil {
		return err
	}
	if err := removeDurably(fs, dir); err != nil || d.Epoch != foundingEpoch {
		return err // the voters may have changed, so the leader has to send the configuration
	}
	sources, err := g.frozenSources(d)
	if err != nil {
		return err
	}
	opts := g.deps.Shard
	opts.Shared.HoldCompactions(compactionPause)
	opts.FS, opts.ID, opts.Epoch, opts.Slots = fs, d.ID, foundingEpoch, d.Slots()
	err = shard.Derive(g.ctx, g.deps.Dir.Shard(d.ID, stateDir), opts, sources...)
	if err == nil {
		err = g.writeBaseSnapshot(d)
	}
	if err != nil {
		return errors.Join(err, removeDurably(fs, dir))
	}
	return log.Set([]byte(createdRow), []byte(rep.ServerID()))
}

func (g *Set) frozenSources(d cluster.Descriptor) (sources []shard.Source, err error) {
	ctx, cancel := context.WithTimeout(g.ctx, sourceWait)
	defer cancel()
	for _, from := range d.From {
		r := g.Get(from.Shard)
		if r == nil || r.WaitApplied(ctx, from.Index) != nil {
			return nil, graph.Errorf("group.derive", graph.KindUnavailable,
				"this node has no replica of shard %d at index %d", from.Shard, from.Index)
		}
		sources = append(sources, shard.Source{Shard: r.state, Index: from.Index})
	}
	return sources, nil
}

// writeBaseSnapshot gives Raft the first configuration, and makes it send the state to replicas
// that start empty.
func (g *Set) writeBaseSnapshot(d cluster.Descriptor) (err error) {
	snaps, err := raftlog.OpenSnapshots(g.deps.Dir.Shard(d.ID, snapshotsDir), nil,
		raftlog.SnapshotOptions{FS: g.deps.Dir.FS, Logger: g.deps.Logger})
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, snaps.Close()) }()
	sink, err := snaps.Create(raft.SnapshotVersionMax, d.Base(), shard.DerivedTerm,
		votersOf(d.Replicas), d.Base(), nil)
	if err != nil {
		return err
	}
	if _, err := io.WriteString(sink, raftlog.LocalMarker); err != nil {
		return errors.Join(err, sink.Cancel())
	}
	return sink.Close()
}

// Flush writes this node's replicas of some shards to tables, which deriving from them would
// otherwise have to do while writes wait.
func (g *Set) Flush(shards []uint64) error {
	g.deps.Shard.Shared.HoldCompactions(compactionPause)
	for _, id := range shards {
		if r := g.Get(id); r != nil {
			if _, err := r.state.Flush(); err != nil {
				return err
			}
		}
	}
	return nil
}

// trim frees the space of the rows that a split gave to the other half.
func (r *Replica) trim() {
	defer r.done.Done()
	if len(r.Desc().From) == 0 {
		return
	}
	select {
	case <-r.stop:
		return
	case <-time.After(trimAfter):
	}
	if err := r.state.Trim(r.files.ctx); err != nil && r.files.ctx.Err() == nil {
		r.logger.Warn("compacting after a split", "err", err)
	}
}

// trimAfter keeps the compaction away from the first election and the cutover.
const trimAfter = 5 * time.Second

// Reshard does the step of a split or merge that concerns this shard, which this replica leads.
// current is as for Carry. It returns the cut of a split, or the index of the freeze.
func (r *Replica) Reshard(ctx context.Context,
	current func(context.Context) (*cluster.Operator, error)) (graph.Slot, uint64, error) {
	end, err := r.beginStep(ctx)
	if err != nil {
		return 0, 0, err
	}
	defer end()
	// A command of this term cannot overtake the step that another leader does later.
	term := r.LeaderTerm()
	o, err := current(ctx)
	if err != nil {
		return 0, 0, err
	}
	var res shard.Result
	switch o.Step {
	case cluster.StepCheck:
		cut, _ := r.state.Median()
		return cut, 0, r.Confirm(ctx)
	case cluster.StepDrain: // aborting a transaction may need another source, not frozen yet
		if n := r.state.Stats().Pending; n > 0 {
			err = graph.Errorf(opCarry, graph.KindConflict, "shard %d has %d prepared transactions", r.id,
				n).WithReason(graph.ReasonLocked)
		}
	case cluster.StepFreeze:
		res, err = r.Propose(ctx, func(_, epoch uint64) []byte { return shard.EncodeFreeze(term, epoch) })
	case cluster.StepUndo:
		res, err = r.Propose(ctx, func(_, epoch uint64) []byte { return shard.EncodeThaw(term, epoch) })
	}
	return 0, res.SealIndex, err
}
