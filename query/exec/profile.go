package exec

import (
	"sync"
	"time"

	"github.com/codegraphdb/codegraph/query/fragment"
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
	if p.now != nil {
		p.now.asked(r)
	}
}

func (f *Figures) asked(r read.ShardRead) {
	if f.Shards == nil {
		f.Shards = map[uint64]*read.ShardRead{}
	}
	s := f.Shards[r.Shard]
	if s == nil {
		s = &read.ShardRead{Shard: r.Shard}
		f.Shards[r.Shard] = s
	}
	s.Requests, s.Rows, s.Edges = s.Requests+r.Requests, s.Rows+r.Rows, s.Edges+r.Edges
}

// lines returns what the lines of a plan took on the one shard that was read.
func (p *Profile) lines(q *plan.Query) (out []fragment.Step) {
	if p == nil {
		return nil
	}
	for _, l := range q.Lines() {
		f := p.Of(l.Of)
		s := fragment.Step{Rows: f.Rows, Batches: f.Batches, Nanos: int64(f.Time), Memory: f.Memory}
		for _, r := range f.Shards {
			s.Read = *r
		}
		out = append(out, s)
	}
	return out
}

// add takes in the lines of another node. Times are summed up, although they ran side by side.
func (p *Profile) add(q *plan.Query, shard uint64, steps []fragment.Step) {
	if p == nil || len(steps) == 0 {
		return
	}
	lines := q.Lines()
	for i, s := range steps[:min(len(steps), len(lines))] {
		f := p.Of(lines[i].Of)
		f.Rows, f.Batches, f.Time = f.Rows+s.Rows, f.Batches+s.Batches, f.Time+time.Duration(s.Nanos)
		f.Memory = max(f.Memory, s.Memory)
		if s.Read.Shard = shard; s.Read.Requests > 0 {
			f.asked(s.Read)
		}
	}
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
