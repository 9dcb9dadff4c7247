package reads

import (
	"sync"
	"time"

	"github.com/codegraphdb/codegraph/graph"
)

const (
	slowFailure = 5 * time.Second // several elections: what fails after that fails again
	brokenFor   = time.Second     // between two tries
	avoidFor    = 5 * time.Second
)

// Way is how a shard is read: through its leader, or any replica.
type Way struct {
	Shard  uint64
	Leader bool
}

// Troubles remember for a moment what could not be read, so that one shard or node does not cost
// every question the time that it cost the first (B3). The zero value is ready.
type Troubles struct {
	mu     sync.Mutex
	shards map[Way]trouble
	nodes  map[string]time.Time // until which others come first
}

type trouble struct {
	until time.Time
	err   error
}

// Try opens a reader of a shard. Once that has failed, and slowly, one caller a second finds out
// whether it still does, and the others are told at once what is known.
func (t *Troubles) Try(w Way, open func() (Reader, error)) (Reader, error) {
	began := time.Now()
	t.mu.Lock()
	known, ok := t.shards[w]
	if ok && began.Before(known.until) {
		t.mu.Unlock()
		return nil, known.err
	}
	if ok {
		t.shards[w] = trouble{began.Add(brokenFor), known.err}
	}
	t.mu.Unlock()
	r, err := open()
	failed := graph.IsKind(err, graph.KindUnavailable) && time.Since(began) >= slowFailure
	if !failed && !ok {
		return r, err
	}
	t.mu.Lock()
	defer t.mu.Unlock()
	if t.shards == nil {
		t.shards = map[Way]trouble{}
	}
	if failed {
		t.shards[w] = trouble{time.Now().Add(brokenFor), err}
	} else if err == nil {
		delete(t.shards, w)
	}
	return r, err
}

// Has tells whether a way failed when it was tried last.
func (t *Troubles) Has(w Way) bool {
	t.mu.Lock()
	defer t.mu.Unlock()
	_, ok := t.shards[w]
	return ok
}

// Avoid notes that a node did not answer in time.
func (t *Troubles) Avoid(node string) {
	t.mu.Lock()
	defer t.mu.Unlock()
	if t.nodes == nil {
		t.nodes = map[string]time.Time{}
	}
	t.nodes[node] = time.Now().Add(avoidFor)
}

// Avoided tells whether a node did not answer a moment ago.
func (t *Troubles) Avoided(node string) bool {
	t.mu.Lock()
	defer t.mu.Unlock()
	until, ok := t.nodes[node]
	if ok && time.Now().After(until) {
		delete(t.nodes, node)
		ok = false
	}
	return ok
}
