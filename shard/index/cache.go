package index

import (
	"cmp"
	"context"
	"errors"
	"runtime"
	"slices"
	"sync"
	"time"

	"github.com/codegraphdb/codegraph/graph"
	"github.com/codegraphdb/codegraph/shard"
	"github.com/codegraphdb/codegraph/vector"
)

const (
	snapshotsPerShard = 4
	// loadingAfter is how long a request waits for a snapshot before it reports Loading, which
	// tells the coordinator a slow replica from a dead one.
	loadingAfter = time.Second
)

// Options configure a Cache.
type Options struct {
	Budget    int64 // bytes
	LargeRows int   // symbols from which an import gets its own segment; zero is the default
}

// Metrics describe a Cache.
type Metrics struct {
	Bytes     int64
	Loads     uint64 // snapshots built
	Evictions uint64 // snapshots dropped to stay within the budget
}

// Cache holds the indexes of all replicas of a node. It is safe for concurrent use.
type Cache struct {
	opts        Options
	ctx         context.Context // of loads, which outlive the request that starts them
	cancel      context.CancelFunc
	loads       sync.WaitGroup
	workers     chan struct{} // limits concurrent loads
	graphWorker chan struct{} // the same for graphs, each of which uses every core

	mu      sync.Mutex
	entries map[snapshotKey]*entry
	loading map[lane]*entry
	clock   uint64
	metrics Metrics
}

// lane has one load at a time, so that each load reuses the segments of the one before. Graphs
// take long to build and must not hold up other searches.
type lane struct {
	shard  uint64
	graphs bool
}

// entry is a snapshot, or the promise of one.
type entry struct {
	key  snapshotKey
	used uint64        // Cache.clock at the last use
	done chan struct{} // closed once snap or err is set
	snap *snapshot
	err  error
}

// NewCache returns an empty cache.
func NewCache(o Options) *Cache {
	o.LargeRows = cmp.Or(o.LargeRows, vector.GraphMinRows)
	c := &Cache{opts: o, entries: map[snapshotKey]*entry{}, loading: map[lane]*entry{},
		workers: make(chan struct{}, runtime.GOMAXPROCS(0)), graphWorker: make(chan struct{}, 1)}
	c.ctx, c.cancel = context.WithCancel(context.Background())
	return c
}

// Close stops the running loads and waits for them.
func (c *Cache) Close() {
	c.mu.Lock()
	c.cancel()
	c.mu.Unlock()
	c.loads.Wait()
}

// Metrics returns the current metrics.
func (c *Cache) Metrics() Metrics {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.metrics
}

// Retain drops the snapshots of all shards for which keep returns false.
func (c *Cache) Retain(keep func(shard uint64) bool) {
	c.mu.Lock()
	defer c.mu.Unlock()
	before := len(c.entries)
	for key := range c.entries {
		if !keep(key.shard) {
			delete(c.entries, key)
		}
	}
	if len(c.entries) != before {
		c.evict()
	}
}

// snapshot returns the snapshot for a key, or nil if it is still loading.
func (c *Cache) snapshot(ctx context.Context, key snapshotKey, r Replica) (*snapshot, error) {
	var timeout <-chan time.Time
	for {
		e, ready := c.lookup(key, r)
		if ready {
			return e.snap, e.err
		}
		if timeout == nil {
			timeout = time.After(loadingAfter)
		}
		select {
		case <-e.done:
			if e.key == key {
				return e.snap, e.err
			}
		case <-timeout:
			return nil, nil
		case <-ctx.Done():
			return nil, ctx.Err()
		}
	}
}

func errClosed() error {
	return graph.Errorf("search", graph.KindUnavailable, "this node is shutting down")
}

// lookup returns the cached entry of a key, or else the load to wait for.
func (c *Cache) lookup(key snapshotKey, r Replica) (e *entry, ready bool) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.clock++
	if e := c.entries[key]; e != nil {
		e.used = c.clock
		return e, true
	}
	if c.ctx.Err() != nil {
		return &entry{err: errClosed()}, true
	}
	at := lane{key.shard, key.graphs}
	if e := c.loading[at]; e != nil {
		return e, false
	}
	e = &entry{key: key, done: make(chan struct{})}
	c.loading[at] = e
	c.loads.Go(func() {
		defer close(e.done)
		if e.snap, e.err = c.load(key, r); c.ctx.Err() != nil {
			e.err = errClosed()
		}
		c.mu.Lock()
		defer c.mu.Unlock()
		delete(c.loading, at)
		if e.err == nil || graph.IsKind(e.err, graph.KindLimit) { // it would fail again
			c.clock++
			c.metrics.Loads++
			e.used, c.entries[key] = c.clock, e
			c.evict()
		}
	})
	return e, false
}

func (c *Cache) load(key snapshotKey, r Replica) (snap *snapshot, err error) {
	workers := c.workers
	if key.graphs {
		workers = c.graphWorker
	}
	workers <- struct{}{}
	defer func() { <-workers }()
	l := &loader{snapshotKey: key, budget: c.opts.Budget, largeRows: c.opts.LargeRows}
	c.mu.Lock()
	for _, e := range c.byRecency() {
		if e.key.shard == key.shard && e.key.model == key.model && e.snap != nil {
			l.reusable = append(l.reusable, e.snap.parts...)
		}
	}
	c.mu.Unlock()
	if l.view, err = r.State.View(r.At); err != nil {
		return nil, err
	}
	defer func() { err = errors.Join(err, l.view.Close()) }()
	return l.load(c.ctx)
}

// byRecency lists the entries, most recently used first. The caller holds mu.
func (c *Cache) byRecency() []*entry {
	out := make([]*entry, 0, len(c.entries))
	for _, e := range c.entries {
		out = append(out, e)
	}
	slices.SortFunc(out, func(a, b *entry) int { return cmp.Compare(b.used, a.used) })
	return out
}

// evict enforces IX4. Shared segments and graphs count once. The caller holds mu.
func (c *Cache) evict() {
	counted, perShard := map[any]bool{}, map[uint64]int{}
	c.metrics.Bytes = 0
	for _, e := range c.byRecency() {
		if perShard[e.key.shard]++; perShard[e.key.shard] > snapshotsPerShard {
			delete(c.entries, e.key)
			continue
		}
		if e.snap == nil {
			continue
		}
		total := c.metrics.Bytes
		for _, p := range e.snap.parts {
			if !counted[p.segment] {
				total += p.bytes
			}
			if p.graph != nil && !counted[p.graph] {
				total += p.graph.Bytes()
			}
		}
		if total > c.opts.Budget {
			delete(c.entries, e.key)
			c.metrics.Evictions++
			continue
		}
		c.metrics.Bytes = total
		for _, p := range e.snap.parts {
			counted[p.segment], counted[p.graph] = true, true
		}
	}
}

// Replica is a shard to read at a view. It must have applied the index that the view requires.
type Replica struct {
	ID    uint64
	State *shard.Shard
	At    graph.View
	View  *shard.View // open at At; nil if the caller has none
}
