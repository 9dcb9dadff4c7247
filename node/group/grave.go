package group

import (
	"context"
	"errors"
	"io/fs"
	"slices"
	"strconv"
	"time"

	"github.com/codegraphdb/codegraph/cluster"
	"github.com/codegraphdb/codegraph/raftlog"
)

// A replica that the map has given up is destroyed in an order that a crash may interrupt anywhere:
//
//	1  the tombstone, a row in a log of its own: its incarnation and older ones are never opened
//	2  the state, once no read uses it
//	3  the log, with term and vote
//
// The tombstone stays. A node that starts with an old map does not make the replica again.

const (
	graves     = 1 << 63 // the log that holds the tombstones; ids of shards are lower
	viewsMayBe = time.Minute
)

// graveyard is what is known of replicas that are gone.
type graveyard struct{ rows Log }

func tombstone(shard uint64) []byte {
	return strconv.AppendUint([]byte("codegraph.tombstone."), shard, 10)
}

// newest returns the newest incarnation of a shard's replicas here that is gone, 0 for none.
func (y graveyard) newest(shard uint64) (uint64, error) {
	row, err := y.rows.Get(tombstone(shard))
	if err != nil || len(row) == 0 {
		return 0, err
	}
	return strconv.ParseUint(string(row), 10, 64)
}

func (y graveyard) dig(shard, incarnation uint64) error {
	return y.rows.Set(tombstone(shard), strconv.AppendUint(nil, incarnation, 10))
}

// stored returns which replica of a shard the log says was made here.
func stored(logs Logs, shard uint64) (cluster.Replica, bool, error) {
	if !slices.Contains(logs.Groups(), shard) {
		return cluster.Replica{}, false, nil
	}
	log, err := logs.Open(shard)
	if err != nil {
		return cluster.Replica{}, false, err
	}
	row, err := log.Get([]byte(createdRow))
	rep, ok := cluster.ParseServerID(string(row))
	return rep, ok, err
}

// strays returns the replicas that are on the disk, are not open and are dead.
func (g *Set) strays(p Placement) map[uint64]cluster.Replica {
	out := map[uint64]cluster.Replica{}
	for _, id := range g.deps.Logs.Groups() {
		g.mu.Lock()
		busy := id >= graves || g.open[id] != nil || g.burying[id]
		g.mu.Unlock()
		if busy {
			continue
		}
		rep, ok, err := stored(g.deps.Logs, id)
		abandoned := p.Map().Replaced(id) // perhaps while it was being derived
		if err == nil && (ok || abandoned) && p.Standing(id, rep) == cluster.Dead {
			out[id] = rep
		}
	}
	return out
}

// bury destroys the dead replicas that are here, each beside the others.
func (g *Set) bury(p Placement) {
	dead := g.strays(p)
	g.mu.Lock()
	for id, r := range g.open {
		if !g.burying[id] && p.Standing(id, r.self) == cluster.Dead {
			dead[id] = r.self
		}
	}
	for id, c := range g.corrupt { // its log may not tell who it is
		if !g.burying[id] && p.Standing(id, c.Replica) == cluster.Dead {
			dead[id] = c.Replica
		}
	}
	g.mu.Unlock()
	for id, rep := range dead {
		g.mu.Lock()
		r := g.open[id]
		if g.closing {
			g.mu.Unlock()
			return
		}
		g.burying[id] = true
		delete(g.open, id)
		delete(g.failed, id)
		delete(g.corrupt, id)
		g.burials.Add(1)
		g.mu.Unlock()
		go g.destroy(id, rep, r)
	}
}

// destroy destroys one replica, open or not, and lets Reconcile go on with its shard.
func (g *Set) destroy(id uint64, rep cluster.Replica, r *Replica) {
	defer g.burials.Done()
	g.deps.Logger.Info("destroying a replica", "shard", id, "replica", rep.ServerID())
	err := g.graves.dig(id, rep.Incarnation)
	if r != nil {
		err = errors.Join(err, r.closeUnread(viewsMayBe))
	}
	if err == nil {
		err = removeDurably(g.deps.Dir.FS, g.deps.Dir.Shard(id))
	}
	if err == nil {
		err = g.deps.Logs.Destroy(id)
	}
	g.mu.Lock()
	delete(g.burying, id)
	if err != nil {
		g.failed[id] = err
		g.deps.Logger.Error("replica cannot be destroyed", "shard", id, "err", err)
	}
	g.mu.Unlock()
	g.wake()
}

// removeDurably removes a directory so that no crash brings it back: once the log is gone, nobody
// would know that it is to be removed.
func removeDurably(disk raftlog.FS, dir string) error {
	if err := disk.RemoveAll(dir); err != nil {
		return err
	}
	parent, err := disk.OpenDir(disk.PathDir(dir))
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	if err != nil {
		return err
	}
	return errors.Join(parent.Sync(), parent.Close())
}

// closeUnread closes a replica and returns when nobody reads its state any more.
func (r *Replica) closeUnread(most time.Duration) error {
	err := r.close()
	ctx, cancel := context.WithTimeout(context.Background(), most)
	defer cancel()
	return errors.Join(err, r.state.WaitReleased(ctx))
}
