package exec

import (
	"sync"
	"time"

	"github.com/codegraphdb/codegraph/query/plan"
	"github.com/codegraphdb/codegraph/query/read"
)

// Profile tells what the steps of a plan took. It belongs to one run.
type Profile struct {
	clock  func() time.Duration
	reader *read.Reader
	steps  map[any]*Figures // by plan.Op, or by *plan.Part for what it returns

	now   *Figures // whose time it is; nil outside of all steps
	since time.Duration
	held  int64 // by the query, since then

	mu sync.Mutex // guards the figures of shards while they are read
}

// Figures are what a step took, without the steps that it passed rows to.
type Figures struct {
	Rows, Batches int64 // passed on
	Time          time.Duration
	Memory        int64                      // the most that it held at one time
	Shards        map[uint64]*read.ShardRead // what it asked of each

	held int64
}

// NewProfile makes a profile by a clock that counts from any moment.
func NewProfile(clock func() time.Duration) *Profile {
	return &Profile{clock: clock, steps: map[any]*Figures{}}
}

// Of returns the figures of what a line of the plan stands for.
func (p *Profile) Of(what any) *Figures {
	f := p.steps[what]
	if f == nil {
		f = &Figures{}
		p.steps[what] = f
	}
	return f
}

// Watch takes in what a source asks of a shard.
func (p *Profile) Watch(r read.ShardRead) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.now == nil {
		return
	}
	if p.now.Shards == nil {
		p.now.Shards = map[uint64]*read.ShardRead{}
	}
	s := p.now.Shards[r.Shard]
	if s == nil {
		s = &read.ShardRead{Shard: r.Shard}
		p.now.Shards[r.Shard] = s
	}
	s.Requests, s.Rows, s.Edges = s.Requests+r.Requests, s.Rows+r.Rows, s.Edges+r.Edges
}

// turn says whose time it is from now on, and returns whose it was.
func (p *Profile) turn(to *Figures) (from *Figures) {
	at := p.clock()
	held, most := p.reader.Mark()
	if from = p.now; from != nil {
		from.Time += at - p.since
		from.Memory = max(from.Memory, from.held+most-p.held)
		from.held += held - p.held
	}
	p.now, p.since, p.held = to, at, held
	return from
}

// between returns a step that counts what goes from one step to the next, and gives each its time.
// Nothing comes before the first step, and what comes after the last belongs to the step around
// them. Without a profile it is next itself.
func (p *Profile) between(from, to any, next step) step {
	if p == nil {
		return next
	}
	g := &gauge{profile: p, next: next}
	if from != nil {
		g.from = p.Of(from)
	}
	if to != nil {
		g.to = p.Of(to)
	}
	return g
}

// returned returns a sink that counts what a part of the query returns.
func (p *Profile) returned(part *plan.Part, sink func(read.Batch) error) func(read.Batch) error {
	if p == nil {
		return sink
	}
	f := p.Of(part)
	return func(b read.Batch) error {
		f.Rows += int64(b.Len())
		f.Batches++
		return sink(b)
	}
}

// gauge is a step that measures.
type gauge struct {
	profile  *Profile
	from, to *Figures
	next     step
}

func (g *gauge) push(b batch) error {
	if g.from != nil {
		g.from.Rows += int64(b.n)
		g.from.Batches++
	}
	before := g.profile.turn(g.to)
	err := g.next.push(b)
	g.profile.turn(before)
	return err
}

func (g *gauge) finish() error {
	before := g.profile.turn(g.to)
	err := g.next.finish()
	g.profile.turn(before)
	return err
}
