package sim

import (
	"context"
	"fmt"
	"log/slog"
	"math/rand/v2"
	"net"
	"runtime"
	"sync"
	"sync/atomic"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"
	"google.golang.org/grpc"

	"github.com/codegraphdb/codegraph/cluster"
	"github.com/codegraphdb/codegraph/node"
	"github.com/codegraphdb/codegraph/node/host"
	"github.com/codegraphdb/codegraph/node/settings"
	"github.com/codegraphdb/codegraph/raftlog"
)

// machine is a node with its disk, network, membership and clock.
type machine struct {
	world *world
	name  string
	rng   *rand.Rand
	clock clock
	slow  slowness

	mu     sync.Mutex
	disk   *vfs.MemFS      // guarded by mu
	pledge *cluster.Pledge // guarded by mu
	node   *node.Node      // guarded by mu; nil while it is down
	arm    *faultyDisk     // guarded by mu; of the node
	ghosts sync.WaitGroup
	died   error // guarded by mu: why it ended by itself
}

// clock is a wall clock that is wrong.
type clock struct {
	zero   time.Time
	offset time.Duration
	rate   float64
}

func (c *clock) now() time.Time {
	since := time.Since(c.zero)
	return c.zero.Add(c.offset + time.Duration(float64(since)*c.rate))
}

// disk is a file system in memory that says how much room it has.
type disk struct {
	raftlog.FS
	arm *faultyDisk
}

// GetDiskUsage implements vfs.FS.
func (disk) GetDiskUsage(string) (vfs.DiskUsage, error) {
	return vfs.DiskUsage{AvailBytes: 1 << 40, TotalBytes: 1 << 41, UsedBytes: 1 << 40}, nil
}

const dataDir = "/data"

// options are those of the node of a machine.
func (m *machine) options(fs raftlog.FS) node.Options {
	w := m.world
	o := node.Options{DataDir: dataDir, ClusterName: "sim", Logger: w.logger(m.name),
		ListenClient: m.name + ":7600", ListenPeer: m.name + ":7601", ListenOps: m.name + ":7603",
		ListenGossip: m.name + ":7602", CacheSize: 8 << 20, Version: "sim",
		Retention:    w.plan.retention(),
		Founding:     settings.Founding{BootstrapExpect: len(w.machines), Shards: w.plan.Shards},
		Certificates: settings.Certificates{Insecure: true}}
	o.Place.Host = host.Host{FS: fs, Now: m.clock.now, Pledges: m,
		Listen: func(_, addr string) (net.Listener, error) { return w.net.listen(addr) },
		Dial: func(ctx context.Context, addr string) (net.Conn, error) {
			return w.net.knock(ctx, m.name, addr)
		},
		Calls: func(address func() (string, error)) []grpc.DialOption {
			return w.net.calls(m.name, address)
		},
		NewServer: newServer, Applying: m.apply,
		Gossip: func(g cluster.GossipOptions) (host.Gossip, error) { return w.gossip.join(m.name, g) },
		Sizes: host.Sizes{Segment: 1 << 15, Snapshot: w.plan.SnapshotBytes,
			MemTable: w.plan.MemTable}}
	return o
}

// slowness is how long a machine takes to apply entries, beside what that costs.
type slowness struct {
	pause atomic.Int64 // nanoseconds at most; 0: none
	times atomic.Int64
}

// apply is called before entries are applied to a shard.
func (m *machine) apply() {
	if most := m.slow.pause.Load(); most > 0 {
		m.slow.times.Add(1)
		time.Sleep(m.world.net.link(m.name, m.name).draw(time.Duration(most)))
	}
}

// Load implements host.Pledges. A pledge is part of the machine, not of its disk.
func (m *machine) Load() (*cluster.Pledge, error) {
	m.mu.Lock()
	defer m.mu.Unlock()
	return m.pledge, nil
}

// Save implements host.Pledges.
func (m *machine) Save(p *cluster.Pledge) error {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.pledge = p
	return nil
}

// start starts the machine's node on its disk.
func (m *machine) start() error {
	m.world.net.up(m.name)
	m.mu.Lock()
	arm := &faultyDisk{}
	opts := m.options(disk{arm.over(m.disk), arm})
	m.mu.Unlock()
	life := &life{machine: m, arm: arm}
	opts.Host.Fatal = life.fatal
	n, err := node.Start(opts)
	if err != nil {
		return fmt.Errorf("%s does not start: %w", m.name, err)
	}
	m.mu.Lock()
	m.node, m.arm, life.node = n, arm, n
	m.mu.Unlock()
	return nil
}

// life is one process of a machine.
type life struct {
	machine *machine
	node    *node.Node // guarded by machine.mu
	arm     *faultyDisk
	once    sync.Once
}

// fatal is told that the process must end. It ends, whatever its goroutines were about to do; what
// was not synced is gone.
func (l *life) fatal(err error) {
	m := l.machine
	m.mu.Lock()
	own := m.node != nil && m.node == l.node
	if own && !l.arm.armed() {
		m.died = err
	}
	m.mu.Unlock()
	if own {
		m.world.logger(m.name).Info("sim: the process ends", "err", err)
		go m.crash(crashKill)
	}
	runtime.Goexit()
}

// How a machine can crash.
const (
	crashKill  = iota // the process ends: the kernel says so to its peers
	crashPower        // nothing is said, and a part of what was not synced is lost
)

// crash ends the machine's node. What happens to what it had not synced is drawn. The old node goes
// on as a ghost without a network, on the old disk, until its goroutines have ended.
func (m *machine) crash(how int) bool {
	m.mu.Lock()
	n := m.node
	m.node = nil
	m.mu.Unlock()
	if n == nil {
		return false
	}
	m.world.net.down(m.name, how == crashPower)
	m.mu.Lock()
	kept := []int{0, 0, 30, 70, 100}[m.rng.IntN(5)]
	if how == crashKill {
		kept = 100 // the kernel has it
	}
	m.disk = m.disk.CrashClone(vfs.CrashCloneCfg{UnsyncedDataPercent: kept, RNG: m.rng})
	m.mu.Unlock()
	m.world.gossip.gone(m.name)
	m.ghosts.Go(func() { _ = n.Kill() }) // of a disk that nobody will look at
	return true
}

// running returns the node, nil while the machine is down.
func (m *machine) running() *node.Node {
	m.mu.Lock()
	defer m.mu.Unlock()
	return m.node
}

// end ends the machine for good.
func (m *machine) end() {
	m.crash(crashKill)
	m.ghosts.Wait()
}

// logger returns the logger of a machine.
func (w *world) logger(name string) *slog.Logger {
	return slog.New(&watcher{world: w, name: name, next: w.logs})
}
