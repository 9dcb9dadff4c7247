package topology

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"sync"

	"github.com/codegraphdb/codegraph/graph"
)

// Topology is the shape of the shards of a node.
type Topology struct {
	budget int64
	parts  []*Part // by slots
	rest   Part    // numbers vertices of shards that are elsewhere
	whole  bool    // they are all shards that there are
	marks  sync.Pool

	mu sync.RWMutex // guards what follows, and the parts
	numbers
	blocks       []*block // by number/blockSize; replaced as a whole (T6)
	size         int64    // of the blocks
	memo         memo
	classes      []class
	classNumbers map[class]uint16
}

// Part is what a topology has of one shard.
type Part struct {
	t     *Topology
	shard graph.ShardRange
	next  uint32   // number of the next vertex, if its block has room
	own   []uint32 // blocks

	told    bool // takes in what is touched
	built   bool
	base    graph.Timestamp
	touched []touches
	count   int // of vertices in touched
}

// touches are vertices of which a version was written.
type touches struct {
	version graph.Timestamp
	ids     []graph.VertexID
}

// worth is how many touched vertices a part bears for each one that it has: beyond that it is
// dropped, and built anew when there is less to do.
const (
	worthAll  = 1 << 14
	worthPart = 8
)

// New makes an empty topology of the shards of a node. Budget bounds its bytes.
func New(shards []graph.ShardRange, budget int64) *Topology {
	t := &Topology{budget: budget, classNumbers: map[class]uint16{}}
	t.rest.t = t
	slots := 0
	for _, s := range shards {
		t.parts = append(t.parts, &Part{t: t, shard: s})
		slots += int(s.Slots.Hi) - int(s.Slots.Lo) + 1
	}
	t.whole = slots == graph.Slots
	slices.SortFunc(t.parts, func(a, b *Part) int {
		return cmp.Compare(a.shard.Slots.Lo, b.shard.Slots.Lo)
	})
	return t
}

// Parts returns the parts, by slots.
func (t *Topology) Parts() []*Part { return t.parts }

// Shard returns the id of the shard that the part is of.
func (p *Part) Shard() uint64 { return p.shard.ID }

// Bytes returns what the topology takes.
func (t *Topology) Bytes() int64 {
	t.mu.RLock()
	defer t.mu.RUnlock()
	return t.size + t.numbers.bytes() + t.memo.size.Load()
}

// home returns the part of a slot.
func (t *Topology) home(s graph.Slot) *Part {
	at, _ := slices.BinarySearchFunc(t.parts, s, func(p *Part, s graph.Slot) int {
		return int(p.shard.Slots.Hi) - int(s)
	})
	if at < len(t.parts) && t.parts[at].shard.Slots.Has(s) {
		return t.parts[at]
	}
	return &t.rest
}

// numberOf returns the number of a vertex. The topology is locked.
func (t *Topology) numberOf(id graph.VertexID) uint32 { return t.number(id, t.home(id.Slot())) }

// Touched is told by Apply that it is about to write versions of rows of some vertices.
func (p *Part) Touched(version graph.Timestamp, ids []graph.VertexID) {
	p.t.mu.Lock()
	defer p.t.mu.Unlock()
	p.touch(version, ids...)
	if p.count > worthAll+len(p.own)*blockSize/worthPart {
		p.drop()
	}
}

func (p *Part) touch(version graph.Timestamp, ids ...graph.VertexID) {
	if !p.told {
		return
	}
	if n := len(p.touched); n == 0 || p.touched[n-1].version != version {
		p.touched = append(p.touched, touches{version: version})
	}
	last := &p.touched[len(p.touched)-1]
	last.ids = append(last.ids, ids...)
	p.count += len(ids)
}

// Drop forgets what the part holds.
func (p *Part) Drop() {
	p.t.mu.Lock()
	defer p.t.mu.Unlock()
	p.drop()
}

func (p *Part) drop() {
	p.told, p.built, p.touched, p.count = false, false, nil, 0
	p.t.replace(p.own, func(uint32) *block { return nil })
}

// replace gives some blocks new contents.
func (t *Topology) replace(which []uint32, with func(n uint32) *block) {
	blocks := make([]*block, len(t.ids))
	copy(blocks, t.blocks)
	for _, n := range which {
		if blocks[n] != nil {
			t.size -= blocks[n].bytes()
		}
		if blocks[n] = with(n); blocks[n] != nil {
			t.size += blocks[n].bytes()
		}
	}
	t.blocks = blocks
}

// State says what there is to do for a part: it is not built, or so many vertices were touched.
func (p *Part) State() (built bool, touched int) {
	p.t.mu.RLock()
	defer p.t.mu.RUnlock()
	return p.built, p.count
}

// Rows are the rows of a shard, as a read at one timestamp sees them.
type Rows interface {
	// Versions passes the vertex of every version of a row that belongs to one.
	Versions(ctx context.Context, yield func(id graph.VertexID, version graph.Timestamp)) error
	// Sees tells whether the read sees a version, and if not, whether no read ever will.
	Sees(version graph.Timestamp) (seen, never bool)
	Lookup(ctx context.Context, ids []graph.VertexID, doc bool) ([]graph.Vertex, error)
	Expand(ctx context.Context, ids []graph.VertexID, spec *graph.ExpandSpec) (
		[]graph.Adjacency, int, error)
}

// Begin takes note of what is touched from now on. After it the shard is to be told whom it tells,
// and then Scan and Build may read (T2).
func (p *Part) Begin() {
	p.t.mu.Lock()
	defer p.t.mu.Unlock()
	p.drop()
	p.told = true
}

// Why a part is not built.
var (
	ErrBudget = errors.New("the graph does not fit the budget")
	ErrBusy   = errors.New("too much is being written")
)

// mostUnseen is how many versions that a read does not see yet a scan bears.
const mostUnseen = 1 << 18

// hopeless tells why a part is not to be built, with so many bytes on top of what the topology has.
// The topology is locked.
func (p *Part) hopeless(more int64) error {
	switch {
	case !p.told || p.count > mostUnseen:
		return ErrBusy
	case p.t.size+p.t.numbers.bytes()+more > p.t.budget:
		return ErrBudget
	}
	return nil
}

// Scan finds the vertices of the part and the versions that a read does not see yet. All parts are
// scanned before the first one is built, so that vertices are numbered in the order of their rows.
// It ends early with ErrBusy or ErrBudget.
func (p *Part) Scan(ctx context.Context, rows Rows) error {
	const batch = 1024
	ctx, stop := context.WithCancelCause(ctx)
	defer stop(nil)
	var seen []graph.VertexID
	var later []touches
	take := func() {
		p.t.mu.Lock()
		defer p.t.mu.Unlock()
		for _, id := range seen {
			p.t.number(id, p)
		}
		for _, l := range later {
			p.touch(l.version, l.ids...)
		}
		seen, later = seen[:0], later[:0]
		if err := p.hopeless(0); err != nil {
			stop(err)
		}
	}
	err := rows.Versions(ctx, func(id graph.VertexID, version graph.Timestamp) {
		switch sees, never := rows.Sees(version); {
		case !sees && !never:
			later = append(later, touches{version, []graph.VertexID{id}})
		case sees && (len(seen) == 0 || seen[len(seen)-1] != id):
			seen = append(seen, id)
		}
		if len(seen)+len(later) >= batch {
			take()
		}
	})
	take()
	return cmp.Or(context.Cause(ctx), err)
}

// Build reads the vertices of the part as of a timestamp. It ends early with ErrBusy or ErrBudget.
func (p *Part) Build(ctx context.Context, base graph.Timestamp, rows Rows) error {
	p.t.mu.RLock()
	own := slices.Clone(p.own)
	p.t.mu.RUnlock()
	made, size := make(map[uint32]*block, len(own)), int64(0)
	for _, n := range own {
		ids := p.filled(n)
		entries, err := read(ctx, rows, ids)
		if err != nil {
			return err
		}
		p.t.mu.Lock()
		x := &builder{t: p.t, b: &block{}}
		for place := range ids {
			x.put(uint32(place), &entries[place])
		}
		made[n] = x.done(uint32(len(ids)))
		size += made[n].bytes()
		err = p.hopeless(size)
		p.t.mu.Unlock()
		if err != nil {
			return err
		}
	}
	p.t.mu.Lock()
	defer p.t.mu.Unlock()
	if !p.told {
		return ErrBusy
	}
	p.t.replace(own, func(n uint32) *block { return made[n] })
	p.built, p.base = true, base
	return nil
}

// filled returns the ids of a block that are there.
func (p *Part) filled(n uint32) []graph.VertexID {
	p.t.mu.RLock()
	defer p.t.mu.RUnlock()
	return slices.Clone(p.t.ids[n][:p.places(n)])
}

// places returns how many vertices a block of the part has.
func (p *Part) places(n uint32) uint32 {
	if p.next > n*blockSize && p.next < (n+1)*blockSize {
		return p.next - n*blockSize
	}
	return blockSize
}

// read reads the entries of vertices.
func read(ctx context.Context, rows Rows, ids []graph.VertexID) ([]entry, error) {
	vs, err := rows.Lookup(ctx, ids, false)
	if err != nil {
		return nil, err
	}
	lists, _, err := rows.Expand(ctx, ids, &graph.ExpandSpec{Out: true, In: true})
	if err != nil {
		return nil, err
	}
	out := make([]entry, len(ids))
	for i := range out {
		out[i] = entry{vs[i], lists[i].Edges}
	}
	return out, nil
}

// Refresh raises the base of a part: it reads again what versions touch that a read at the new base
// sees. Open is called after it has taken note of what is touched so far, and returns rows that
// have all of that.
func (p *Part) Refresh(ctx context.Context, base graph.Timestamp, open func() (Rows, error)) error {
	p.t.mu.RLock()
	known := len(p.touched)
	p.t.mu.RUnlock()
	rows, err := open()
	if err != nil {
		return err
	}
	ids, places, later := p.due(known, rows)
	var entries []entry
	for part := range slices.Chunk(ids, blockSize) {
		list, err := read(ctx, rows, part)
		if err != nil {
			return err
		}
		entries = append(entries, list...)
	}
	p.t.mu.Lock()
	defer p.t.mu.Unlock()
	if !p.built { // dropped meanwhile
		return nil
	}
	if len(ids) > 0 { // else the old base serves more reads
		p.renew(places, entries)
		p.base = max(p.base, base)
	}
	p.touched, p.count = append(later, p.touched[known:]...), 0
	for _, g := range p.touched {
		p.count += len(g.ids)
	}
	return nil
}

// due returns the vertices to be read again, where each number is among them, and what is touched
// by versions that come later.
func (p *Part) due(known int, rows Rows) (ids []graph.VertexID, places map[uint32]int,
	later []touches) {
	p.t.mu.Lock()
	defer p.t.mu.Unlock()
	places = map[uint32]int{}
	for _, g := range p.touched[:min(known, len(p.touched))] {
		seen, never := rows.Sees(g.version)
		if !seen && !never {
			later = append(later, g)
		}
		if !seen {
			continue
		}
		for _, id := range g.ids {
			n := p.t.number(id, p)
			if _, had := places[n]; !had {
				places[n] = len(ids)
				ids = append(ids, id)
			}
		}
	}
	return ids, places, later
}

// renew makes the blocks of some vertices anew.
func (p *Part) renew(places map[uint32]int, entries []entry) {
	changed := map[uint32]bool{}
	var which []uint32
	for number := range places {
		if n := number / blockSize; !changed[n] {
			changed[n] = true
			which = append(which, n)
		}
	}
	slices.Sort(which)
	made := make(map[uint32]*block, len(which))
	for _, n := range which {
		old := empty
		if int(n) < len(p.t.blocks) && p.t.blocks[n] != nil {
			old = p.t.blocks[n]
		}
		x := &builder{t: p.t, b: &block{}}
		for place := range uint32(blockSize) {
			if i, again := places[n*blockSize+place]; again {
				x.put(place, &entries[i])
			} else {
				x.keep(old, place)
			}
		}
		made[n] = x.done(blockSize)
	}
	p.t.replace(which, func(n uint32) *block { return made[n] })
}
