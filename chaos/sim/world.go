package sim

import (
	"bytes"
	"context"
	"fmt"
	"log/slog"
	"math/rand/v2"
	"sync"
	"sync/atomic"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"
	"google.golang.org/grpc"

	"github.com/codegraphdb/codegraph"
	adminv1 "github.com/codegraphdb/codegraph/api/codegraph/admin/v1"
	"github.com/codegraphdb/codegraph/chaos/history"
	"github.com/codegraphdb/codegraph/chaos/workload"
	"github.com/codegraphdb/codegraph/graph"
	"github.com/codegraphdb/codegraph/internal/pace"
)

// world is one simulated cluster with its clients.
type world struct {
	plan     Plan
	rng      *rand.Rand
	net      *network
	gossip   *gossip
	machines []*machine
	terms    *terms
	effects  *effects
	logs     slog.Handler
	rec      *history.Recorder
	file     bytes.Buffer
	env      *workload.Env
	works    []*work

	witnessed atomic.Int64 // operations of witnesses, which are beside those of the plan
	began     time.Time
	weights   int // of all workers together

	mu       sync.Mutex
	clients  int      // guarded by mu
	problems []string // guarded by mu
}

// effects counts faults that did something.
type effects struct {
	mu   sync.Mutex
	did  map[string]int // guarded by mu; by kind
	none map[string]int // guarded by mu
}

func (e *effects) add(kind string, effect history.Effect) {
	e.mu.Lock()
	defer e.mu.Unlock()
	if effect.Any() {
		e.did[kind]++
	} else {
		e.none[kind]++
	}
}

// newWorld makes the machines, with empty disks.
func newWorld(p Plan, logs slog.Handler) *world {
	rng := rand.New(rand.NewPCG(p.Seed, 2))
	w := &world{plan: p, rng: rng, net: newNetwork(rand.New(rand.NewPCG(p.Seed, 3))),
		gossip: newGossip(), logs: logs, began: time.Now(),
		effects: &effects{did: map[string]int{}, none: map[string]int{}}}
	w.terms = &terms{world: w, who: map[string]string{}, last: map[string]string{}}
	for i := range p.Nodes {
		m := &machine{world: w, name: fmt.Sprintf("n%d", i+1),
			rng:   rand.New(rand.NewPCG(p.Seed, uint64(100+i))),
			clock: clock{zero: w.began, offset: p.Offsets[i], rate: p.Rates[i]},
			disk:  vfs.NewCrashableMem()}
		w.machines = append(w.machines, m)
	}
	return w
}

// found starts all nodes and waits until they serve.
func (w *world) found(ctx context.Context) error {
	for _, m := range w.machines {
		if err := m.start(); err != nil {
			return err
		}
	}
	return w.healthy(ctx)
}

// healthy waits until every node says that it serves.
func (w *world) healthy(ctx context.Context) error {
	for {
		var bad []string
		for _, m := range w.machines {
			n := m.running()
			if n == nil {
				bad = append(bad, m.name+" is down")
				continue
			}
			for _, p := range n.Problems() {
				bad = append(bad, m.name+": "+p)
			}
		}
		if len(bad) == 0 {
			return nil
		}
		if err := pace.Sleep(ctx, 50*time.Millisecond); err != nil {
			return fmt.Errorf("the cluster is not healthy: %v: %w", bad, err)
		}
	}
}

// bring starts a machine's node again, if it is down.
func (w *world) bring(m *machine) {
	if m.running() != nil {
		return
	}
	m.ghosts.Wait() // its caches are its own; but a ghost costs time
	if err := m.start(); err != nil {
		w.wrong("%v", err)
	}
}

// addresses of the client ports of some nodes, or of all.
func (w *world) addresses(nodes ...int) (out []string) {
	for i, m := range w.machines {
		wanted := len(nodes) == 0
		for _, n := range nodes {
			wanted = wanted || n == i
		}
		if wanted {
			out = append(out, m.name+":7600")
		}
	}
	return out
}

// calls returns the network as a client sees it. All calls of a client leave one machine.
func (w *world) calls() []grpc.DialOption {
	w.mu.Lock()
	name := fmt.Sprintf("c%d", w.clients%8+1)
	w.clients++
	w.mu.Unlock()
	return w.net.calls(name, nil)
}

func (w *world) clientNames() (out []string) {
	for i := range 8 {
		out = append(out, fmt.Sprintf("c%d", i+1))
	}
	return out
}

// dial makes the client of a worker.
func (w *world) dial(nodes ...int) (*codegraph.Client, error) {
	opts := codegraph.Options{Addresses: w.addresses(nodes...), DialOptions: w.calls()}
	if len(nodes) > 0 {
		opts.RetryFor, opts.ConnectFor = 2*time.Second, 500*time.Millisecond
	}
	return codegraph.Dial(context.Background(), opts)
}

// shards asks for all shards, with the digests of their replicas.
func (w *world) shards(ctx context.Context) ([]*adminv1.ShardInfo, error) {
	c, err := w.dial()
	if err != nil {
		return nil, err
	}
	defer c.Close()
	ctx, cancel := context.WithTimeout(ctx, 5*time.Second)
	defer cancel()
	resp, err := c.Shards(ctx, true)
	return resp.GetShards(), err
}

// shardOf finds the shard of a slot.
func shardOf(shards []*adminv1.ShardInfo) func(graph.Slot) uint64 {
	return func(s graph.Slot) uint64 {
		for _, d := range shards {
			if uint32(s) >= d.GetSlotLo() && uint32(s) <= d.GetSlotHi() {
				return d.GetId()
			}
		}
		return 0
	}
}

// end ends all nodes.
func (w *world) end() {
	var all sync.WaitGroup
	for _, m := range w.machines {
		all.Go(m.end)
	}
	all.Wait()
	w.gossip.wait.Wait()
}

// armDisk makes the syncs of the machine's Raft log fail, nil if it is down.
func (m *machine) armDisk() *faultyDisk {
	m.mu.Lock()
	defer m.mu.Unlock()
	if m.node == nil {
		return nil
	}
	m.arm.on.Store(true)
	return m.arm
}
