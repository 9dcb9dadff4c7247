package metagroup

import (
	"context"
	"errors"
	"log/slog"
	"path/filepath"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/hashicorp/raft"

	"github.com/codegraphdb/codegraph/cluster"
	"github.com/codegraphdb/codegraph/graph"
	"github.com/codegraphdb/codegraph/node/group"
	"github.com/codegraphdb/codegraph/node/transport"
	"github.com/codegraphdb/codegraph/raftlog"
)

// Options is what the replica takes from its node.
type Options struct {
	Node   string
	Dir    string // of its own
	FS     raftlog.FS
	State  *cluster.State
	Trans  *transport.Transport
	Logger *slog.Logger
	Fatal  func(error) // ends the process
	// Enrol asks the leader which replica this node is to be; lost is the newest incarnation whose
	// log is gone, zero for none. An error of kind forbidden is final.
	Enrol func(ctx context.Context, lost uint64) (incarnation uint64, err error)
	// Gained is called when this node leads and has applied the barrier of its term.
	Gained func()
	// OpenLog opens the log; nil means raft-boltdb in Dir.
	OpenLog func() (Log, error)
	// OpenSnapshots opens the snapshot store; nil means files in Dir.
	OpenSnapshots func() (raft.SnapshotStore, error)
	// Destroy removes a closed log that OpenLog has opened; nil removes its file.
	Destroy func() error

	wrapLog func(raft.LogStore) raft.LogStore // for tests: what Raft calls in place of the log
}

// Log is the log and the stable store of the group.
type Log interface {
	raft.LogStore
	raft.StableStore
	Close() error
}

// Group is this node's replica of the meta group, whichever incarnation it is at the time.
type Group struct {
	opts Options
	cur  atomic.Pointer[replica] // nil: none runs

	changing sync.Mutex // held while a step on the members is carried out
	life     sync.Mutex // held while a replica is opened or closed
	closed   bool
}

// New makes a group whose replica does not run yet.
func New(opts Options) *Group {
	if opts.FS == nil {
		opts.FS = raftlog.Disk()
	}
	if opts.OpenLog == nil {
		opts.OpenLog = opts.openLog
	}
	if opts.OpenSnapshots == nil {
		opts.OpenSnapshots = opts.openSnapshots
	}
	if opts.Destroy == nil {
		opts.Destroy = func() error { return opts.FS.RemoveAll(filepath.Join(opts.Dir, logFile)) }
	}
	return &Group{opts: opts}
}

// Start opens the replica and returns when it runs. founders is the founding configuration, nil for
// a node that was not a founder; writing it again over an existing state does nothing.
func (g *Group) Start(ctx context.Context, founders []string) error {
	rec, err := loadRecord(g.opts.FS, g.opts.Dir)
	if err != nil {
		return err
	}
	if rec.Incarnation == 0 && rec.Buried == 0 && founders != nil {
		rec.Incarnation = foundingIncarnation
	}
	if rec.Incarnation != foundingIncarnation {
		founders = nil
	}
	if rec.Incarnation != 0 {
		err = g.open(rec.Incarnation, founders)
		if err == nil || !graph.IsKind(err, graph.KindCorrupt) {
			return err
		}
		g.opts.Logger.Error("the replica of the meta group is lost and gets another name",
			"incarnation", rec.Incarnation, "err", err)
		if err := g.bury(rec.Incarnation); err != nil {
			return err
		}
	}
	return g.enrol(ctx)
}

// enrolPause lies between two questions which replica this node is to be.
const enrolPause = 300 * time.Millisecond

// enrol asks for an incarnation until it gets one, and opens the replica.
func (g *Group) enrol(ctx context.Context) error {
	said := ""
	for {
		rec, err := loadRecord(g.opts.FS, g.opts.Dir)
		if err != nil {
			return err
		}
		inc, err := g.opts.Enrol(ctx, rec.Buried)
		if err == nil && inc > rec.Buried {
			return g.open(inc, nil)
		}
		if graph.IsKind(err, graph.KindForbidden) || ctx.Err() != nil {
			return errors.Join(err, ctx.Err())
		}
		if err != nil && err.Error() != said {
			said = err.Error()
			g.opts.Logger.Info("not in the meta group yet", "err", err)
		}
		select {
		case <-ctx.Done():
			return ctx.Err()
		case <-time.After(enrolPause):
		}
	}
}

// open opens and runs the replica under an incarnation.
func (g *Group) open(incarnation uint64, founders []string) error {
	g.life.Lock()
	defer g.life.Unlock()
	return g.openLocked(incarnation, founders)
}

// openLocked is open. REQUIRES: life.
func (g *Group) openLocked(incarnation uint64, founders []string) error {
	if g.closed {
		return context.Canceled
	}
	r := newReplica(&g.opts, incarnation)
	if err := r.open(founders); err != nil {
		return errors.Join(err, r.closeStores())
	}
	g.cur.Store(r)
	r.done.Go(func() { r.leading.Watch(r.raft, r.stop, g.opts.Gained) })
	return nil
}

// bury makes sure that an incarnation is never opened again, then removes what is left of it.
func (g *Group) bury(incarnation uint64) error {
	g.opts.Logger.Info("destroying a replica of the meta group", "incarnation", incarnation)
	if err := (record{Buried: incarnation}).save(g.opts.FS, g.opts.Dir); err != nil {
		return err
	}
	if err := g.opts.Destroy(); err != nil {
		return err
	}
	if err := g.opts.FS.RemoveAll(filepath.Join(g.opts.Dir, snapsDir)); err != nil {
		return err
	}
	return syncDir(g.opts.FS, g.opts.Dir)
}

// silentFor is how long nobody leads, as far as this replica knows, before it asks whether it is
// still a member.
const silentFor = 2 * time.Second

// Check finds out whether this replica was removed from the group; then it is destroyed, and the
// one that the node has now takes its place. It is called now and then.
func (g *Group) Check(ctx context.Context) error {
	r := g.cur.Load()
	if r == nil {
		return nil
	}
	dead := g.opts.State.Snapshot().Standing(cluster.MetaShard, r.self) == cluster.Dead
	listed := slices.ContainsFunc(g.servers(), func(s raft.Server) bool {
		return string(s.ID) == r.self.ServerID()
	})
	if !dead && listed && !r.silent(silentFor) {
		return nil
	}
	inc, err := g.opts.Enrol(ctx, 0)
	if graph.IsKind(err, graph.KindForbidden) {
		return err
	}
	if err != nil || inc == r.self.Incarnation {
		return nil // nobody knows, or it is only that nobody leads
	}
	g.opts.Logger.Warn("the replica of the meta group was removed; another one takes its place",
		"old", r.self.Incarnation, "new", inc)
	g.life.Lock()
	g.cur.Store(nil)
	err = r.close()
	g.life.Unlock()
	if err == nil {
		err = g.bury(r.self.Incarnation)
	}
	if err != nil {
		return err
	}
	return g.open(inc, nil)
}

// Close ends the replica.
func (g *Group) Close() error {
	g.life.Lock()
	defer g.life.Unlock()
	g.closed = true
	if r := g.cur.Load(); r != nil {
		return r.close()
	}
	return nil
}

// Running tells whether a replica runs.
func (g *Group) Running() bool { return g.cur.Load() != nil }

// Self returns which replica of the group this is, the zero one while none runs.
func (g *Group) Self() cluster.Replica {
	if r := g.cur.Load(); r != nil {
		return r.self
	}
	return cluster.Replica{}
}

// Term returns the term in which this node leads and whose barrier it has applied, 0 if there is
// none.
func (g *Group) Term() uint64 {
	if r := g.cur.Load(); r != nil {
		return r.leading.Term()
	}
	return 0
}

// Indexes returns the last index of the log and the last that was handed to the state.
func (g *Group) Indexes() (last, applied uint64) {
	if r := g.cur.Load(); r != nil {
		return r.raft.LastIndex(), r.raft.AppliedIndex()
	}
	return 0, 0
}

// Leader returns the node that leads the group as far as this node knows.
func (g *Group) Leader() string {
	r := g.cur.Load()
	if r == nil {
		return ""
	}
	_, id := r.raft.LeaderWithID()
	node, _, err := transport.SplitReplicaID(id)
	if err != nil {
		return ""
	}
	return node
}

// Confirm returns nil once a voter quorum has accepted this leader after the call began.
func (g *Group) Confirm(ctx context.Context) error {
	r := g.cur.Load()
	if r == nil {
		return group.NotLeader("metagroup.Confirm", "", "this node is not in the meta group yet")
	}
	return group.Confirm(ctx, r.raft, &r.leading, r.trans)
}

// Append hands a command over, in the order of the calls. Its answer, an Answer, is there when it
// is applied.
func (g *Group) Append(command []byte, within time.Duration) (raft.ApplyFuture, error) {
	r := g.cur.Load()
	if r == nil {
		return nil, raft.ErrNotLeader
	}
	return r.pulse.Apply(command, within), nil
}

// Leads tells whether Raft believes that this node leads.
func (g *Group) Leads() bool {
	r := g.cur.Load()
	return r != nil && r.raft.State() == raft.Leader
}

// HandOver gives the leadership to another voter, if this node has it.
func (g *Group) HandOver(ctx context.Context) {
	if voters, _ := g.Members(); !g.Leads() || len(voters) < 2 {
		return
	}
	if r := g.cur.Load(); r != nil {
		if err := group.Wait(ctx, r.raft.LeadershipTransfer()); err != nil {
			g.opts.Logger.Warn("handing over leadership", "err", err)
		}
	}
}
