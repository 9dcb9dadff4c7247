package group

import (
	"cmp"
	"context"
	"errors"
	"sync"
	"time"

	"github.com/hashicorp/raft"

	"github.com/codegraphdb/codegraph/cluster"
	"github.com/codegraphdb/codegraph/graph"
	"github.com/codegraphdb/codegraph/node/checkpoints"
)

// Placement says which replicas of which shards there are.
type Placement interface {
	Map() cluster.Map
	Standing(shard uint64, r cluster.Replica) cluster.Standing
}

// Set is the replicas of this node, opened and destroyed as the map says.
type Set struct {
	deps    Deps
	graves  graveyard
	changed chan struct{}
	ctx     context.Context // ends when the set is closed
	cancel  context.CancelFunc

	mu      sync.Mutex
	open    map[uint64]*Replica
	failed  map[uint64]error // replicas that cannot be opened; named in the node's problems
	corrupt map[uint64]Corruption
	burying map[uint64]bool
	burials sync.WaitGroup
	// restarts counts, by shard, those of wedged groups
	restarts map[uint64]uint64
	closing  bool
}

// NewSet makes an empty set.
func NewSet(deps Deps) (*Set, error) {
	rows, err := deps.Logs.Open(graves)
	if err != nil {
		return nil, err
	}
	deps.lender = checkpoints.NewLender(deps.Dir.FS, checkpoints.Limits{})
	ctx, cancel := context.WithCancel(context.Background())
	return &Set{deps: deps, ctx: ctx, cancel: cancel,
		open: map[uint64]*Replica{}, failed: map[uint64]error{},
		corrupt: map[uint64]Corruption{}, burying: map[uint64]bool{}, changed: make(chan struct{}, 1),
		restarts: map[uint64]uint64{}, graves: graveyard{rows}}, nil
}

// Changed wakes whoever is to call Reconcile again although the map is the same.
func (g *Set) Changed() <-chan struct{} { return g.changed }

// Get returns the open replica of a shard, or nil.
func (g *Set) Get(id uint64) *Replica {
	g.mu.Lock()
	defer g.mu.Unlock()
	return g.open[id]
}

// List returns the open replicas and the ones that failed to open.
func (g *Set) List() ([]*Replica, map[uint64]error) {
	g.mu.Lock()
	defer g.mu.Unlock()
	out := make([]*Replica, 0, len(g.open))
	for _, r := range g.open {
		out = append(out, r)
	}
	failed := make(map[uint64]error, len(g.failed))
	for id, err := range g.failed {
		failed[id] = err
	}
	return out, failed
}

// Reconcile destroys the replicas that are dead, opens those that the map places here and that are
// not open yet, and tells the others what the map says now.
func (g *Set) Reconcile(p Placement) {
	g.bury(p)
	m := p.Map()
	for _, d := range m.Hosted() {
		rep, ok := placed(&d, g.deps.Self)
		g.mu.Lock()
		_, failed := g.failed[d.ID]
		r := g.open[d.ID]
		skip := !ok || g.closing || r != nil || failed || g.burying[d.ID]
		g.mu.Unlock()
		if r != nil {
			r.adopt(d)
		}
		switch {
		case skip:
		case len(d.From) > 0:
			g.startDerived(d, rep, m.Shard(d.ID) == nil && !m.Replaced(d.ID))
		default:
			g.start(d, rep)
		}
	}
}

// placed returns the replica, or the one in the making, that a shard has on a node.
func placed(d *cluster.Descriptor, node string) (cluster.Replica, bool) {
	if rep, ok := d.Replica(node); ok {
		return rep, true
	}
	for _, rep := range d.Learners {
		if rep.Node == node {
			return rep, true
		}
	}
	return cluster.Replica{}, false
}

// start opens a replica unless it has a tombstone: then the map is an old one.
func (g *Set) start(d cluster.Descriptor, rep cluster.Replica) {
	gone, err := g.graves.newest(d.ID)
	if err == nil && rep.Incarnation <= gone {
		return
	}
	var r *Replica
	if err == nil {
		if r, err = g.openChecked(d, rep); graph.IsKind(err, graph.KindCorrupt) {
			g.condemn(d.ID, rep, err)
			return
		}
	}
	g.mu.Lock()
	if err != nil {
		g.failed[d.ID] = err
		g.mu.Unlock()
		g.deps.Logger.Error("replica cannot be opened", "shard", d.ID, "err", err)
		return
	}
	_, corrupt := g.corrupt[d.ID] // found while it was opened
	keep := !corrupt && !g.closing
	if keep {
		g.open[d.ID] = r
	}
	g.mu.Unlock()
	if !keep {
		r.close()
	}
}

// openChecked opens a replica that is not condemned. What is found in it while it is open
// condemns it.
func (g *Set) openChecked(d cluster.Descriptor, rep cluster.Replica) (*Replica, error) {
	if err := marked(g.deps.Dir.FS, g.deps.Dir.Shard(d.ID)); err != nil {
		return nil, err
	}
	deps := g.deps
	g.mu.Lock()
	deps.Shard.MemTableSize = cmp.Or(deps.Shard.MemTableSize, memTable(len(g.open)))
	g.mu.Unlock()
	deps.Shard.OnCorrupt = func(why error) { go g.condemn(d.ID, rep, why) }
	return open(deps, d, rep)
}

// InMemory bounds the rows that the replicas of a node hold in memory because they are in no table
// yet, but for some when there are more than 16 replicas. The engine takes this memory from that of
// the block cache.
const InMemory = 2 * allTables

// allTables is shared by what replicas write to; as much again may wait to be written as tables.
const allTables = 384 << 20

// memTable returns how much the next replica may write to memory, beside so many others. The larger
// it is, the less often rows are written again; a snapshot, which is taken when the log has grown
// by as much, writes them anyway.
func memTable(others int) uint64 { return allTables / uint64(max(16, others+1)) }

// HandOver gives the leadership of every group that this node leads to another replica, and
// returns when that is done or ctx ends.
func (g *Set) HandOver(ctx context.Context) {
	open, _ := g.List()
	var wg sync.WaitGroup
	for _, r := range open {
		if r.raft.State() != raft.Leader || len(r.Desc().Replicas) < 2 {
			continue
		}
		wg.Go(func() {
			for ctx.Err() == nil && r.raft.State() == raft.Leader {
				if err := Wait(ctx, r.raft.LeadershipTransfer()); err == nil {
					r.transfers.Add(1)
					return
				}
				time.Sleep(20 * time.Millisecond)
			}
		})
	}
	wg.Wait()
}

// storedWithin is how soon a voter has stored what the leader has, if its disk moves.
const storedWithin = 500 * time.Millisecond

// Balance gives groups to the preferred leader, the first replica of the descriptor, where this
// node leads one that it should not. Until a transfer has ended there are no writes, and one to a
// node whose disk has just stopped ends late: so only who still stores entries gets a group.
func (g *Set) Balance(ctx context.Context, alive func(node string) bool) {
	open, _ := g.List()
	last := map[*Replica]uint64{}
	for _, r := range open {
		if g.astray(r, alive) {
			last[r] = r.raft.LastIndex()
		}
	}
	if len(last) == 0 {
		return
	}
	select {
	case <-ctx.Done():
		return
	case <-time.After(storedWithin):
	}
	for _, r := range open {
		id := raft.ServerID(r.Desc().Replicas[0].ServerID())
		had, ok := last[r]
		if !ok || !g.astray(r, alive) || r.trans.Match(id, r.raft.CurrentTerm()) < had {
			continue
		}
		f := r.raft.LeadershipTransferToServer(id, raft.ServerAddress(id))
		if err := Wait(ctx, f); err != nil {
			r.logger.Debug("leadership stays", "err", err)
			continue
		}
		r.transfers.Add(1)
	}
}

// astray tells whether this node leads a group whose preferred leader could.
func (g *Set) astray(r *Replica, alive func(node string) bool) bool {
	preferred := r.Desc().Replicas[0]
	return preferred.Node != g.deps.Self && r.leading.ready.Load() != 0 && alive(preferred.Node) &&
		time.Now().UnixNano() >= r.stay.Load() &&
		r.pulse.caughtUp(raft.ServerID(preferred.ServerID()))
}

// Close closes all replicas, several at a time.
func (g *Set) Close() error {
	g.mu.Lock()
	g.closing = true
	g.mu.Unlock()
	g.cancel()
	open, _ := g.List()
	errs := make([]error, len(open))
	var wg sync.WaitGroup
	for i, r := range open {
		wg.Go(func() { errs[i] = r.close() })
	}
	wg.Wait()
	g.burials.Wait()
	g.deps.lender.Close()
	return errors.Join(errs...)
}
