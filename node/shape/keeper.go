package shape

import (
	"context"
	"errors"
	"log/slog"
	"slices"
	"sync/atomic"
	"time"

	queryv1 "github.com/codegraphdb/codegraph/api/codegraph/query/v1"
	"github.com/codegraphdb/codegraph/cluster"
	"github.com/codegraphdb/codegraph/graph"
	"github.com/codegraphdb/codegraph/graph/statistics"
	"github.com/codegraphdb/codegraph/node/views"
	"github.com/codegraphdb/codegraph/shard"
	"github.com/codegraphdb/codegraph/shard/topology"
)

// Options configure a keeper.
type Options struct {
	Views *views.Chooser
	// State returns this node's replica of a shard, nil if it has none that may serve reads.
	State  func(shard uint64) *shard.Shard
	Budget int64 // bytes; zero: DefaultBudget
	Logger *slog.Logger
}

// DefaultBudget is what the topology may take where nothing else is said.
const DefaultBudget = 512 << 20

const (
	look = 200 * time.Millisecond // how often there is a look at what is to be done
	// rest is how many times as long as it took to raise a base nothing is raised.
	rest = 10
	// anew is how long nothing is built after a budget was too small, or writes too many; twice as
	// long with each time in a row, but not longer than seldom.
	anew   = 30 * time.Second
	seldom = time.Hour
)

// Keeper keeps the topology of a node.
type Keeper struct {
	Options
	now     atomic.Pointer[kept]
	counted atomic.Pointer[statistics.Graph]

	// What follows belongs to Run.
	applied uint64 // by all replicas, when it looked last
	pause   time.Time
	changed time.Time         // since when the replicas are not those of the topology
	moving  time.Time         // when a replica was last seen moving
	wait    time.Duration     // if the next build fails
	writing []*cluster.Import // were open when too much was written for a build
}

// kept is a topology with the replicas that it is of.
type kept struct {
	*topology.Topology
	shards  []graph.ShardRange
	states  map[uint64]*shard.Shard
	cutover graph.Timestamp // of the map; after another one, a shard here may be frozen
}

// New makes a keeper that has nothing yet.
func New(o Options) *Keeper {
	if o.Budget == 0 {
		o.Budget = DefaultBudget
	}
	return &Keeper{Options: o, wait: anew}
}

// Size returns what the topology takes and what it may take.
func (k *Keeper) Size() (bytes, most int64) {
	if t := k.now.Load(); t != nil {
		bytes = t.Bytes()
	}
	return bytes, k.Budget
}

// Statistics say what the graph is like, by the shards that this node has of it; nil as long as
// nothing was counted, and for graphs that are too small to matter. They are the same until
// something has changed a lot.
func (k *Keeper) Statistics() *statistics.Graph { return k.counted.Load() }

// worthCounting is how many vertices a graph has for which it matters where a query begins.
const worthCounting = 1000

// count looks at what there is.
func (k *Keeper) count(ctx context.Context, t *kept) {
	now, slots := t.Topology.Statistics(ctx)
	if slots == 0 {
		return
	}
	now.Scale(graph.Slots, int64(slots))
	if was := k.counted.Load(); was != nil && was.Near(now) {
		return
	}
	if now.Vertices(0) < worthCounting {
		now = nil
	}
	k.counted.Store(now)
}

// Run keeps the topology until ctx ends.
func (k *Keeper) Run(ctx context.Context) {
	tick := time.NewTicker(look)
	defer tick.Stop()
	for {
		select {
		case <-ctx.Done():
			return
		case <-tick.C:
		}
		if err := k.step(ctx); err != nil && ctx.Err() == nil {
			k.Logger.Debug("topology", "err", err)
		}
	}
}

// replicas returns the shards that this node can read.
func (k *Keeper) replicas(m cluster.Map) *kept {
	t := &kept{states: map[uint64]*shard.Shard{}, cutover: m.Cutover}
	for i := range m.Shards {
		d := &m.Shards[i]
		if s := k.State(d.ID); s != nil {
			t.states[d.ID] = s
			t.shards = append(t.shards, graph.ShardRange{ID: d.ID,
				Slots: graph.SlotRange{Lo: uint16(d.Lo), Hi: uint16(d.Hi)}})
		}
	}
	return t
}

func (t *kept) same(o *kept) bool {
	if t == nil || t.cutover != o.cutover || !slices.Equal(t.shards, o.shards) {
		return false
	}
	for id, s := range t.states {
		if o.states[id] != s {
			return false
		}
	}
	return true
}

// step does what there is to do.
func (k *Keeper) step(ctx context.Context) error {
	if k.Views.State.Snapshot().Restoring() != nil {
		k.now.Store(nil)
		return nil
	}
	found := k.replicas(k.Views.State.Snapshot().Map())
	t := k.now.Load()
	if !t.same(found) {
		if k.postpone(t, found) {
			return nil
		}
		k.changed = time.Time{}
		found.Topology = topology.New(found.shards, k.Budget)
		if t != nil {
			found.Inherit(t.Topology, func(p *topology.Part) bool {
				s := found.states[p.Shard()]
				s.Watch(p)
				return s == t.states[p.Shard()]
			})
		}
		t = found
		k.now.Store(t)
	}
	calm := k.calm(t)
	if time.Now().Before(k.pause) || k.importing() {
		return nil
	}
	missing, touched := 0, 0
	for _, p := range t.Parts() {
		built, n := p.State()
		touched += n
		if !built {
			missing++
		}
	}
	if missing < len(t.Parts()) && len(k.Views.State.Snapshot().Imports()) == 0 {
		calm = true // a few parts are worth building beside transactions
	}
	if touched == 0 && (missing == 0 || !calm) {
		return nil
	}
	read, err := k.Views.For(ctx, &queryv1.ReadOptions{})
	if err != nil || read.By == views.Leaders || !k.serves(t, read) {
		return err
	}
	if missing > 0 && calm {
		began := time.Now()
		err := k.build(ctx, t, read)
		if errors.Is(err, topology.ErrBudget) || errors.Is(err, topology.ErrBusy) {
			k.wait = max(k.wait, rest*time.Since(began))
			k.giveUp(t, err)
		}
		return err
	}
	return k.refresh(ctx, t, read)
}

const (
	// maxPostponed is how long a topology may lag behind the node's replicas while they move.
	maxPostponed = 30 * time.Second
	// betweenMoves covers the pause in which the next moves of a rebalancing are planned.
	betweenMoves = 3 * time.Second
)

// postpone reports whether more replicas are moving, so that renumbering the topology for each one
// would take CPU from queries in vain. Meanwhile, the parts of replicas that have left are dropped.
func (k *Keeper) postpone(t, found *kept) bool {
	if k.changed.IsZero() {
		k.changed = time.Now()
	}
	if open, _ := k.Views.State.Snapshot().Operators(); len(open) > 0 {
		k.moving = time.Now()
	}
	if t == nil || t.cutover != found.cutover || time.Since(k.moving) > betweenMoves ||
		time.Since(k.changed) > maxPostponed {
		return false
	}
	for _, p := range t.Parts() {
		if built, _ := p.State(); built && found.states[p.Shard()] != t.states[p.Shard()] {
			p.Drop()
		}
	}
	return true
}

// calm tells whether nothing was applied since the last look.
func (k *Keeper) calm(t *kept) bool {
	sum := uint64(0)
	for _, s := range t.states {
		index, _ := s.Applied()
		sum += index
	}
	was := k.applied
	k.applied = sum
	return sum == was
}

// build builds the parts that are not there.
func (k *Keeper) build(ctx context.Context, t *kept, read *views.Read) error {
	began := time.Now()
	var missing []*topology.Part
	for _, p := range t.Parts() {
		if built, _ := p.State(); built {
			continue
		}
		missing = append(missing, p)
		p.Begin()
		err := t.read(p, read, func(v *shard.View) error { return p.Scan(ctx, v) })
		if err != nil {
			return err
		}
	}
	for _, p := range missing {
		err := t.read(p, read, func(v *shard.View) error { return p.Build(ctx, read.At, v) })
		if err != nil {
			return err
		}
	}
	k.wait = anew
	k.count(ctx, t)
	k.Logger.Debug("topology built", "shards", len(missing), "bytes", t.Bytes(),
		"took", time.Since(began).Round(time.Millisecond))
	return nil
}

// giveUp forgets everything, until the imports have ended that write too much, or for a while.
func (k *Keeper) giveUp(t *kept, why error) {
	for _, p := range t.Parts() {
		p.Drop()
		t.states[p.Shard()].Watch(nil)
	}
	k.now.Store(nil) // with the numbers of its vertices
	if open := k.Views.State.Snapshot().Imports(); len(open) > 0 && errors.Is(why, topology.ErrBusy) {
		k.writing = open
		return
	}
	k.Logger.Info("walks read rows: no topology in memory", "why", why, "topology_size", k.Budget,
		"again_in", k.wait)
	k.pause = time.Now().Add(k.wait)
	k.wait = min(2*k.wait, seldom)
}

// importing tells whether one of the imports that wrote too much is still open.
func (k *Keeper) importing() bool {
	return slices.ContainsFunc(k.writing, func(im *cluster.Import) bool {
		_, open := k.Views.State.Snapshot().Import(im.ID)
		return open
	})
}

// read opens a view of a part's shard that sees all that the part was not told of.
func (t *kept) read(p *topology.Part, read *views.Read, fn func(*shard.View) error) error {
	s := t.states[p.Shard()]
	s.Watch(p)
	v, err := s.View(read.View())
	if err != nil {
		return err
	}
	defer v.Close()
	return fn(v)
}

// refresh raises the bases of parts that were touched.
func (k *Keeper) refresh(ctx context.Context, t *kept, read *views.Read) error {
	began := time.Now()
	defer func() { k.pause = time.Now().Add(rest * time.Since(began)) }()
	for _, p := range t.Parts() {
		if built, touched := p.State(); !built || touched == 0 {
			continue
		}
		var view *shard.View
		err := p.Refresh(ctx, read.At, func() (topology.Rows, error) {
			s := t.states[p.Shard()]
			s.Watch(p)
			var err error
			view, err = s.View(read.View())
			return view, err
		})
		if view != nil {
			view.Close()
		}
		if err != nil {
			return err
		}
	}
	k.count(ctx, t)
	return nil
}

// serves tells whether all replicas have applied what a read needs of them.
func (k *Keeper) serves(t *kept, read *views.Read) bool {
	if t.cutover != k.Views.State.Snapshot().Map().Cutover {
		return false
	}
	for id, s := range t.states {
		need := read.MinAppliedOf(id)
		if read.By != views.Any {
			index, known := k.Views.Closed.Needs(id, read.At)
			if !known {
				return false
			}
			need = max(need, index)
		}
		if applied, _ := s.Applied(); applied < need {
			return false
		}
	}
	return true
}
