package admission

import (
	"context"
	"slices"
	"sync"

	"github.com/codegraphdb/codegraph/graph"
)

// Priority orders requests. Values are those of the wire; zero stands for Normal.
type Priority int32

// The priorities.
const (
	Low Priority = 1 + iota
	Normal
	High
)

// Known returns a priority that is one of the three.
func (p Priority) Known() Priority {
	if p < Low || p > High {
		return Normal
	}
	return p
}

// Bounds are what a Gate lets through.
type Bounds struct {
	Running   int // requests at a time
	Principal int // of them of one principal
	Waiting   int // requests that wait for their turn
}

// BoundsFor returns the bounds for a node with so many processors: enough that a request which
// waits for another node keeps nobody from working, few enough that each gets on.
func BoundsFor(processors int) Bounds {
	running := 64 * max(processors, 2)
	return Bounds{Running: running, Principal: running * 3 / 4, Waiting: 8 * running}
}

const op = "node.admission"

// Gate lets requests through. Use NewGate.
type Gate struct {
	bounds Bounds

	mu      sync.Mutex
	running int
	of      map[string]int // running, by principal
	waiting []*waiter      // in the order in which they came
	refused uint64
}

// waiter is a request that waits for its turn.
type waiter struct {
	who      string
	priority Priority
	turn     chan error // told once
}

// NewGate returns a gate with bounds.
func NewGate(b Bounds) *Gate { return &Gate{bounds: b, of: map[string]int{}} }

// Enter returns when the request may run; Leave must follow. With an error it must not run.
func (g *Gate) Enter(ctx context.Context, who string, p Priority) error {
	p = p.Known()
	g.mu.Lock()
	if g.free(who, p) {
		g.start(who)
		g.mu.Unlock()
		return nil
	}
	w := &waiter{who: who, priority: p, turn: make(chan error, 1)}
	if err := g.queue(w); err != nil {
		g.refused++
		g.mu.Unlock()
		return err
	}
	g.mu.Unlock()
	select {
	case err := <-w.turn:
		return err
	case <-ctx.Done():
	}
	g.mu.Lock()
	defer g.mu.Unlock()
	if i := slices.Index(g.waiting, w); i >= 0 {
		g.waiting = slices.Delete(g.waiting, i, i+1)
	} else if err := <-w.turn; err == nil { // its turn came just now
		g.leave(who)
	}
	kind := graph.KindCanceled
	if ctx.Err() == context.DeadlineExceeded {
		kind = graph.KindDeadline
	}
	return graph.Errorf(op, kind,
		"the request timed out in the queue: %d running and %d waiting on this node",
		g.running, len(g.waiting)).
		WithReason(graph.ReasonOverloaded).WithRemedy("retry later or on another node")
}

// free tells whether a request may run at once. The last eighth is not for low priority. The
// caller holds g.mu.
func (g *Gate) free(who string, p Priority) bool {
	most := g.bounds.Running
	if p == Low {
		most -= most / 8
	}
	return g.running < most && g.of[who] < g.bounds.Principal
}

func (g *Gate) start(who string) {
	g.running++
	g.of[who]++
}

// queue lets w wait, in the place of a request of lower priority if there is no other (AD3). The
// caller holds g.mu.
func (g *Gate) queue(w *waiter) error {
	same := 0
	for _, o := range g.waiting {
		if o.who == w.who {
			same++
		}
	}
	if most := g.bounds.Waiting / 2; same >= max(most, 1) {
		return graph.Errorf(op, graph.KindLimit, "%s has %d requests running and %d waiting on this "+
			"node", w.who, g.of[w.who], same).WithReason(graph.ReasonPrincipal).
			WithRemedy("send fewer concurrent requests")
	}
	if len(g.waiting) >= g.bounds.Waiting {
		last := g.least()
		if last < 0 || g.waiting[last].priority >= w.priority {
			return g.overloaded()
		}
		g.refused++
		g.waiting[last].turn <- g.overloaded()
		g.waiting = slices.Delete(g.waiting, last, last+1)
	}
	g.waiting = append(g.waiting, w)
	return nil
}

// least returns who came last among those of the lowest priority, -1 if nobody waits.
func (g *Gate) least() int {
	at := -1
	for i, w := range g.waiting {
		if at < 0 || w.priority <= g.waiting[at].priority {
			at = i
		}
	}
	return at
}

func (g *Gate) overloaded() error {
	return graph.Errorf(op, graph.KindUnavailable,
		"this node is overloaded: %d requests running, %d waiting",
		g.running, len(g.waiting)).WithReason(graph.ReasonOverloaded).
		WithRemedy("retry later or on another node")
}

// Leave ends a request that Enter let through, and gives its place to the next one.
func (g *Gate) Leave(who string) {
	g.mu.Lock()
	defer g.mu.Unlock()
	g.leave(who)
}

func (g *Gate) leave(who string) {
	g.running--
	if g.of[who]--; g.of[who] == 0 {
		delete(g.of, who)
	}
	for {
		next := g.next()
		if next < 0 {
			return
		}
		w := g.waiting[next]
		g.waiting = slices.Delete(g.waiting, next, next+1)
		g.start(w.who)
		w.turn <- nil
	}
}

// next returns the first of the highest priority that may run, -1 if none may.
func (g *Gate) next() int {
	at := -1
	for i, w := range g.waiting {
		if (at < 0 || w.priority > g.waiting[at].priority) && g.free(w.who, w.priority) {
			at = i
		}
	}
	return at
}

// Load returns how many requests run and wait, and how many were refused since the start.
func (g *Gate) Load() (running, waiting int, refused uint64) {
	g.mu.Lock()
	defer g.mu.Unlock()
	return g.running, len(g.waiting), g.refused
}
