package codegraph

import (
	"cmp"
	"context"
	"slices"
	"sync"
	"sync/atomic"

	ingestv1 "github.com/codegraphdb/codegraph/api/codegraph/ingest/v1"
	"github.com/codegraphdb/codegraph/graph"
)

// batchBytes is when a batch is cut. The rows of one owner stay together unless they are more than
// that: replicas look up what an owner may have written in an earlier batch.
const batchBytes = 1 << 20

// rowOverhead is what a row costs in a batch beside its key and value.
const rowOverhead = 8

// lane collects the rows of one shard and numbers its batches.
type lane struct {
	shard *ingestv1.Shard

	mu      sync.Mutex
	rows    []graph.Row
	size    int
	seq     uint64
	sealed  bool
	index   uint64 // log index of the seal; zero if nothing was sent
	pending sync.WaitGroup
}

// Written counts what an import sent.
type Written struct {
	Rows, Bytes, Batches atomic.Uint64
}

// Written returns what was sent so far.
func (im *Import) Written() *Written { return &im.written }

// newLanes sorts the shards by slot and checks that they cover all of them.
func newLanes(shards []*ingestv1.Shard) ([]*lane, error) {
	var lanes []*lane
	for _, s := range shards {
		lanes = append(lanes, &lane{shard: s})
	}
	slices.SortFunc(lanes, func(a, b *lane) int {
		return cmp.Compare(a.shard.GetSlotLo(), b.shard.GetSlotLo())
	})
	next := uint32(0)
	for _, l := range lanes {
		if l.shard.GetSlotLo() != next || l.shard.GetSlotHi() < next {
			break
		}
		next = l.shard.GetSlotHi() + 1
	}
	if next != graph.Slots {
		return nil, graph.Errorf("Open", graph.KindInternal,
			"the server's map has no shard for slot %d", next)
	}
	return lanes, nil
}

// laneOf returns the lane of a slot.
func (im *Import) laneOf(slot graph.Slot) int {
	i, found := slices.BinarySearchFunc(im.lanes, uint32(slot), func(l *lane, slot uint32) int {
		return cmp.Compare(l.shard.GetSlotLo(), slot)
	})
	if !found {
		i--
	}
	return i
}

// Put takes everything that one owner says in this revision. What the base says already is not
// sent. It waits while too much is on its way (C5).
func (im *Import) Put(ctx context.Context, facts *graph.OwnerFacts) error {
	rows, err := im.diff(facts)
	if err != nil {
		return err
	}
	return im.write(ctx, rows)
}

// diff returns the rows of an owner that differ from the base.
func (im *Import) diff(facts *graph.OwnerFacts) ([]graph.Row, error) {
	if facts.Repo != im.RepoID() {
		return nil, graph.Errorf("Put", graph.KindInvalid, "%s: facts of repository %d, not %d",
			facts.Path, facts.Repo, im.RepoID())
	}
	old, err := im.base.take(facts.Owner(), facts.Path)
	if err != nil {
		return nil, err
	}
	return changes(old, facts)
}

func (im *Import) write(ctx context.Context, rows []graph.Row) error {
	counts := make([]int, len(im.lanes))
	for _, r := range rows {
		counts[im.laneOf(graph.RowSlot(r.Key))]++
	}
	perLane := make([][]graph.Row, len(im.lanes))
	for i, n := range counts {
		perLane[i] = make([]graph.Row, 0, n)
	}
	for _, r := range rows {
		i := im.laneOf(graph.RowSlot(r.Key))
		perLane[i] = append(perLane[i], r)
	}
	for i, rows := range perLane {
		if len(rows) == 0 {
			continue
		}
		if err := im.collect(ctx, im.lanes[i], rows); err != nil {
			return err
		}
	}
	return nil
}

// collect adds rows to a lane and sends what makes whole batches.
func (im *Import) collect(ctx context.Context, l *lane, rows []graph.Row) error {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.sealed {
		return graph.Errorf("Put", graph.KindInvalid, "the import is sealed")
	}
	for _, r := range rows {
		l.rows = append(l.rows, r)
		l.size += len(r.Key) + len(r.Value) + rowOverhead
		if l.size >= 2*batchBytes {
			if err := im.dispatch(ctx, l); err != nil {
				return err
			}
		}
	}
	if l.size < batchBytes {
		return nil
	}
	return im.dispatch(ctx, l)
}

// dispatch sends what a lane has collected. The caller holds l.mu.
func (im *Import) dispatch(ctx context.Context, l *lane) error {
	size := min(int64(l.size), im.client.opts.InFlight)
	if err := im.wait(ctx, size); err != nil {
		return err
	}
	b := im.cut(l)
	l.pending.Add(1)
	go func() {
		defer l.pending.Done()
		defer im.room.Release(size)
		if _, err := im.send(l, b); err != nil {
			im.fail(err)
		}
	}()
	return nil
}

// wait takes room for size bytes.
func (im *Import) wait(ctx context.Context, size int64) error {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	defer context.AfterFunc(im.ctx, cancel)()
	if err := im.room.Acquire(ctx, size); err != nil {
		return im.failed(err)
	}
	if im.ctx.Err() != nil {
		im.room.Release(size)
		return im.failed(context.Cause(im.ctx))
	}
	return nil
}

// cut makes the lane's next batch of what it has collected, sorted: one sort here saves each
// replica a search for every row. The caller holds l.mu.
func (im *Import) cut(l *lane) *graph.Batch {
	l.seq++
	graph.SortRows(l.rows)
	b := &graph.Batch{Import: im.ID(), Attempt: im.Attempt(), Seq: l.seq, Repo: im.RepoID(),
		Rows: l.rows}
	l.rows, l.size = make([]graph.Row, 0, len(l.rows)), 0
	return b
}

// send sends one batch until it is acknowledged and returns its log index (C4).
func (im *Import) send(l *lane, b *graph.Batch) (uint64, error) {
	data := b.Encode()
	resp, err := im.client.write(im.ctx, l.shard, data, im.ownerPaths(b.Rows)...)
	if graph.IsKind(err, graph.KindStaleEpoch) {
		err = graph.Errorf("Write", graph.KindStaleEpoch, "shard %d changed while the import ran: %w",
			l.shard.GetId(), err).WithRemedy("ingest again")
	}
	if err != nil {
		return 0, err
	}
	im.written.Rows.Add(uint64(len(b.Rows)))
	im.written.Bytes.Add(uint64(len(data)))
	im.written.Batches.Add(1)
	return resp.GetLogIndex(), nil
}

// Seal deletes what the owners of the base wrote that were not put (but for a partial import),
// sends what is left and tells every shard that got something that nothing follows.
func (im *Import) Seal(ctx context.Context) error {
	if err := im.mustWriteFiles(ctx, im.queue.drain()); err != nil {
		return err
	}
	if !im.opts.Partial && !im.opts.Edit {
		for _, owner := range im.base.rest() {
			old, err := im.base.take(owner, "")
			if err != nil {
				return err
			}
			gone, err := changes(old, nil)
			if err != nil {
				return err
			}
			if err := im.write(ctx, gone); err != nil {
				return err
			}
		}
	}
	var wg sync.WaitGroup
	for _, l := range im.lanes {
		wg.Go(func() {
			if err := im.seal(l); err != nil {
				im.fail(err)
			}
		})
	}
	done := make(chan struct{})
	go func() { wg.Wait(); close(done) }()
	select {
	case <-done:
	case <-ctx.Done():
		im.fail(context.Cause(ctx))
		<-done
	}
	if im.ctx.Err() != nil {
		return im.failed(context.Cause(im.ctx))
	}
	return nil
}

// seal waits until everything before it was acknowledged and sends the lane's last batch. A shard
// that got nothing is left alone, unless an earlier attempt may have written to it.
func (im *Import) seal(l *lane) error {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.pending.Wait()
	if im.ctx.Err() != nil || l.sealed {
		return im.ctx.Err()
	}
	if l.seq == 0 && len(l.rows) == 0 && im.Attempt() == 1 {
		l.sealed = true
		return nil
	}
	b := im.cut(l)
	b.Seal, l.sealed = true, true
	var err error
	l.index, err = im.send(l, b)
	return err
}

// seals returns the log index of every shard's seal, zero for those that were left alone.
func (im *Import) seals() ([]*ingestv1.Seal, error) {
	var out []*ingestv1.Seal
	for _, l := range im.lanes {
		l.mu.Lock()
		index, sealed := l.index, l.sealed
		l.mu.Unlock()
		if !sealed {
			return nil, im.failed(graph.Errorf("Commit", graph.KindInvalid,
				"shard %d is not sealed", l.shard.GetId()))
		}
		out = append(out, &ingestv1.Seal{ShardId: l.shard.GetId(), LogIndex: index})
	}
	return out, nil
}
