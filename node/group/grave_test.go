package group

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"sync"
	"sync/atomic"
	"testing"

	"github.com/cockroachdb/pebble/v2/vfs"
	"github.com/cockroachdb/pebble/v2/vfs/errorfs"

	"github.com/codegraphdb/codegraph/internal/eventually"
)

const dataDir = "/data"

// cutter is a disk in memory that keeps what a crash before each change would leave.
type cutter struct {
	disk *vfs.MemFS

	mu    sync.Mutex
	armed bool
	left  []cut
}

// cut is what a crash left.
type cut struct {
	name string
	disk *vfs.MemFS
}

func newCutter(disk *vfs.MemFS) *cutter { return &cutter{disk: disk} }

// FS returns the disk as a node uses it.
func (c *cutter) FS() vfs.FS {
	return errorfs.Wrap(c.disk, errorfs.InjectorFunc(func(op errorfs.Op) error {
		switch op.Kind {
		case errorfs.OpCreate, errorfs.OpRemove, errorfs.OpRemoveAll, errorfs.OpRename,
			errorfs.OpMkdirAll, errorfs.OpFileSync, errorfs.OpFileSyncData, errorfs.OpFileSyncTo:
		default:
			return nil
		}
		c.mu.Lock()
		defer c.mu.Unlock()
		if c.armed {
			c.add(fmt.Sprint(op.Kind, " ", op.Path))
		}
		return nil
	}))
}

// add keeps what a crash now leaves: of what is not synced nothing, some, or all.
func (c *cutter) add(before string) {
	for _, kept := range []int{0, 50, 100} {
		rng := rand.New(rand.NewPCG(uint64(len(c.left)), 1))
		c.left = append(c.left, cut{fmt.Sprintf("before %s, %d %% of the rest", before, kept),
			c.disk.CrashClone(vfs.CrashCloneCfg{UnsyncedDataPercent: kept, RNG: rng})})
	}
}

// each checks what every crash left, many at a time: a check mostly waits for an election.
func (c *cutter) each(t *testing.T, check func(t *testing.T, at cut)) {
	t.Logf("%d cuts", len(c.left))
	if len(c.left) < 15 {
		t.Fatalf("%d cuts only", len(c.left))
	}
	slots := make(chan struct{}, 16)
	var all sync.WaitGroup
	defer all.Wait()
	for _, at := range c.left {
		slots <- struct{}{}
		all.Go(func() {
			defer func() { <-slots }()
			t.Run(at.name, func(t *testing.T) { check(t, at) })
		})
	}
}

func (c *cutter) arm(on bool) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.armed = on
	if !on {
		c.add("the end")
	}
}

// restarted opens a node on a disk and lets it do what a map says.
func restarted(t *testing.T, disk vfs.FS, p *plan) *host {
	t.Helper()
	h := newHost(t, disk, dataDir, "a", map[string]string{}, nil)
	h.Reconcile(p)
	h.burials.Wait()
	return h
}

// A replica whose making was cut anywhere is made, serves, and keeps what it acknowledges.
func TestCrashWhileAReplicaIsMade(t *testing.T) {
	t.Parallel()
	c := newCutter(vfs.NewCrashableMem())
	h := newHost(t, c.FS(), dataDir, "a", map[string]string{}, nil)
	c.arm(true)
	h.Reconcile(planOf("a"))
	leader(t, h)
	c.arm(false)
	h.end()
	c.each(t, func(t *testing.T, at cut) {
		ctx, cancel := context.WithTimeout(context.Background(), eventually.Patience)
		defer cancel()
		h := restarted(t, at.disk, planOf("a"))
		defer h.end()
		if _, failed := h.List(); failed[theShard] != nil {
			t.Fatal(failed[theShard])
		}
		if err := write(ctx, batchOf(1), h); err != nil {
			t.Fatal(err)
		}
		if len(h.fatals) > 0 {
			t.Error(<-h.fatals)
		}
	})
}

// A replica whose destruction was cut anywhere is either whole, or dead for good: with the map that
// still places it here it is not opened, and with the new one nothing of it is left (G7).
func TestCrashWhileAReplicaIsDestroyed(t *testing.T) {
	t.Parallel()
	c := newCutter(vfs.NewCrashableMem())
	old, gone := planOf("a"), planOf("a")
	gone.dead[gone.desc.Replicas[0]] = true
	h := newHost(t, c.FS(), dataDir, "a", map[string]string{}, nil)
	h.Reconcile(old)
	ctx, cancel := context.WithTimeout(context.Background(), 2*eventually.Patience)
	defer cancel()
	const batches = 5
	for n := uint64(1); n <= batches; n++ {
		if err := write(ctx, batchOf(n), h); err != nil {
			t.Fatal(err)
		}
	}
	rows := h.Get(theShard).State().Totals().Rows
	c.arm(true)
	h.Reconcile(gone)
	h.burials.Wait()
	c.arm(false)
	h.end()
	var whole, dead atomic.Int64
	c.each(t, func(t *testing.T, at cut) {
		ctx, cancel := context.WithTimeout(context.Background(), eventually.Patience)
		defer cancel()
		copied := at.disk.CrashClone(vfs.CrashCloneCfg{UnsyncedDataPercent: 100,
			RNG: rand.New(rand.NewPCG(1, 1))})
		alive, err := afterOldMap(t, ctx, copied, old, rows)
		switch {
		case err != nil:
			t.Errorf("with the old map: %v", err)
		case alive:
			whole.Add(1)
		default:
			dead.Add(1)
		}
		if err := afterNewMap(t, at.disk, gone); err != nil {
			t.Errorf("with the new map: %v", err)
		}
	})
	if whole.Load() == 0 || dead.Load() == 0 {
		t.Errorf("whole after %d cuts, dead after %d", whole.Load(), dead.Load())
	}
}

// afterOldMap tells whether the replica is open, which it is with all that it had.
func afterOldMap(t *testing.T, ctx context.Context, disk vfs.FS, p *plan, rows int64) (
	alive bool, err error) {
	h := restarted(t, disk, p)
	defer h.end()
	if _, failed := h.List(); failed[theShard] != nil {
		return false, failed[theShard]
	}
	newest, err := h.graves.newest(theShard)
	r := h.Get(theShard)
	switch {
	case err != nil:
		return false, err
	case r == nil && newest == 0:
		return false, errors.New("it is not open and has no tombstone")
	case r == nil:
		return false, nil
	case newest != 0:
		return true, fmt.Errorf("it is open, its tombstone says %d", newest)
	}
	if err := write(ctx, batchOf(6), h); err != nil { // all before is applied then
		return true, err
	}
	perBatch := rows / 5
	if got := r.State().Totals().Rows; got < rows+perBatch/2 {
		return true, fmt.Errorf("%d rows, %d were acknowledged", got, rows)
	}
	return true, nil
}

// afterNewMap checks that nothing is left but the tombstone, whatever map the node starts with.
func afterNewMap(t *testing.T, disk vfs.FS, p *plan) error {
	h := restarted(t, disk, p)
	defer h.end()
	h.Reconcile(p)
	h.burials.Wait()
	if _, failed := h.List(); failed[theShard] != nil {
		return failed[theShard]
	}
	newest, err := h.graves.newest(theShard)
	if err != nil || newest != p.desc.Replicas[0].Incarnation || h.Get(theShard) != nil {
		return fmt.Errorf("tombstone %d, %v; open: %v", newest, err, h.Get(theShard) != nil)
	}
	if slices.Contains(h.engine.Groups(), theShard) {
		if rep, ok, err := stored(SharedLogs(h.engine), theShard); ok || err != nil {
			return fmt.Errorf("the log still says that it is %v, %v", rep, err)
		}
	}
	if _, err := disk.Stat(h.dir.Shard(theShard)); err == nil {
		return errors.New("its directory is still there")
	}
	h.Reconcile(planOf("a"))
	if h.Get(theShard) != nil {
		return errors.New("the old map brought it back")
	}
	return nil
}
