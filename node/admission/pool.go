package admission

import (
	"cmp"
	"slices"
	"sync"

	"github.com/codegraphdb/codegraph/graph"
)

// Pool is the memory that the queries of a node may hold together. Use NewPool.
type Pool struct {
	size int64

	mu    sync.Mutex
	lent  int64 // without what ended loans still hold
	loans []*Loan
}

// Loan is what one query has of a pool; it is the query's exec.Lender.
type Loan struct {
	pool     *Pool
	priority Priority
	end      func(error)

	held  int64 // guarded by pool.mu
	ended error // why the query has to end
}

// NewPool returns a pool of size bytes.
func NewPool(size int64) *Pool { return &Pool{size: size} }

// Open begins a loan of nothing. If the query has to end for the sake of others, end is called with
// the reason, once; it must not block.
func (p *Pool) Open(priority Priority, end func(error)) *Loan {
	return &Loan{pool: p, priority: priority.Known(), end: end}
}

// Lend implements exec.Lender.
func (l *Loan) Lend(n int64) error {
	p := l.pool
	p.mu.Lock()
	defer p.mu.Unlock()
	if l.ended != nil {
		return l.ended
	}
	if l.held == 0 {
		p.loans = append(p.loans, l)
	}
	l.held += n
	p.lent += n
	for p.lent > p.size {
		victim := p.loans[p.victim()]
		victim.stop()
		if victim == l {
			return l.ended
		}
		victim.end(victim.ended)
	}
	return nil
}

// victim returns the largest loan of the lowest priority. The caller holds p.mu, and something is
// lent.
func (p *Pool) victim() int {
	worst := slices.MinFunc(p.loans, func(a, b *Loan) int {
		return cmp.Or(cmp.Compare(a.priority, b.priority), cmp.Compare(b.held, a.held))
	})
	return slices.Index(p.loans, worst)
}

// stop says why a query has to end, and counts no longer what it is about to give back. The caller
// holds the pool's lock.
func (l *Loan) stop() {
	l.ended = graph.Errorf(op, graph.KindLimit,
		"queries on this node exceed their shared %s of memory, and this one is the largest (%s)",
		graph.Size(l.pool.size),
		graph.Size(l.held)).WithReason(graph.ReasonNodeMemory).
		WithRemedy("narrow the query, or retry later or on another node")
	l.drop()
}

// drop takes a loan out of the pool. The caller holds the pool's lock.
func (l *Loan) drop() {
	if i := slices.Index(l.pool.loans, l); i >= 0 {
		l.pool.loans = slices.Delete(l.pool.loans, i, i+1)
		l.pool.lent -= l.held
	}
}

// Close gives everything back.
func (l *Loan) Close() {
	l.pool.mu.Lock()
	defer l.pool.mu.Unlock()
	l.drop()
	l.held = 0
}

// Held returns how many bytes the query has.
func (l *Loan) Held() int64 {
	l.pool.mu.Lock()
	defer l.pool.mu.Unlock()
	return l.held
}

// Load returns how much is lent, and of how much.
func (p *Pool) Load() (lent, size int64) {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.lent, p.size
}
