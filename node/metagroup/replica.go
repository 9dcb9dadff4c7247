package metagroup

import (
	"errors"
	"fmt"
	"path/filepath"
	"sync"
	"time"

	"github.com/hashicorp/raft"

	"github.com/codegraphdb/codegraph/cluster"
	"github.com/codegraphdb/codegraph/graph"
	"github.com/codegraphdb/codegraph/node/group"
	"github.com/codegraphdb/codegraph/node/transport"
	"github.com/codegraphdb/codegraph/raftlog"
)

const (
	foundingIncarnation = 1
	createdRow          = "codegraph.replica" // stable row: the replica was created, as whom
)

// replica is one incarnation of this node's replica while it runs.
type replica struct {
	opts    *Options
	self    cluster.Replica
	raft    *raft.Raft
	log     Log
	trans   *transport.GroupTransport
	leading group.Leadership
	pulse   *group.Pulse
	opened  time.Time
	stop    chan struct{}
	done    sync.WaitGroup
}

func newReplica(o *Options, incarnation uint64) *replica {
	return &replica{opts: o, self: cluster.Replica{Node: o.Node, Incarnation: incarnation},
		stop: make(chan struct{}), opened: time.Now()}
}

func (o *Options) openLog() (Log, error) {
	log, err := raftlog.OpenMeta(filepath.Join(o.Dir, logFile), raftlog.Options{Logger: o.Logger,
		WriteDeadline: group.WriteDeadline, OnFatal: o.Fatal})
	if err != nil {
		return nil, err // not a nil *MetaLog in an interface
	}
	return log, nil
}

func (o *Options) openSnapshots() (raft.SnapshotStore, error) {
	return raft.NewFileSnapshotStoreWithLogger(o.Dir, 2, group.NewLogger(o.Logger))
}

func (r *replica) id() raft.ServerID { return raft.ServerID(r.self.ServerID()) }

// open opens the stores and starts Raft.
func (r *replica) open(founders []string) error {
	var err error
	if r.log, err = r.opts.OpenLog(); err != nil {
		return err
	}
	if err := r.claim(); err != nil {
		return err
	}
	snaps, err := r.opts.OpenSnapshots()
	if err != nil {
		return fmt.Errorf("meta group: snapshots: %w", err)
	}
	r.trans = r.opts.Trans.Group(cluster.MetaShard, raft.ServerAddress(r.id()))
	conf := group.MetaTimeouts.Config(r.id(), group.NewLogger(r.opts.Logger))
	conf.SnapshotThreshold = 4096
	conf.SnapshotInterval = 30 * time.Second
	conf.TrailingLogs = 2048
	r.leading.Follow(conf)
	if err := r.bootstrap(conf, snaps, founders); err != nil {
		return err
	}
	m := &machine{state: r.opts.State, trans: r.trans, fatal: r.opts.Fatal,
		known: r.opts.State.Snapshot().AppliedIndex()}
	fence := group.NewFence(wardName, r.opts.Fatal)
	log := fence.Log(r.log)
	if r.opts.wrapLog != nil {
		log = r.opts.wrapLog(log)
	}
	r.raft, err = raft.NewRaft(conf, fence.FSM(m, nil), group.NewBaseLog(log, snaps),
		fence.Stable(r.log), fence.Snapshots(snaps), r.trans)
	if err != nil {
		return fmt.Errorf("meta group: raft: %w", err)
	}
	r.pulse = &group.Pulse{Raft: r.raft, Stop: r.stop, Leading: &r.leading, Trans: r.trans,
		Fence:     fence,
		Heartbeat: group.MetaTimeouts.Heartbeat}
	fence.Serve(r.raft)
	r.trans.Serve(r.raft, group.MetaTimeouts.News)
	return nil
}

// claim marks a log that was just made, notes the incarnation, and refuses a log of another one, or
// that is not the one that was marked (MG1).
func (r *replica) claim() error {
	const op = "metagroup.open"
	rec, err := loadRecord(r.opts.FS, r.opts.Dir)
	if err != nil {
		return err
	}
	if r.self.Incarnation <= rec.Buried {
		return graph.Errorf(op, graph.KindConflict, "replica %s of the meta group was destroyed",
			r.self.ServerID())
	}
	mark, err := r.log.Get([]byte(createdRow))
	if err != nil && err.Error() != "not found" {
		return err
	}
	last, err := r.log.LastIndex()
	switch {
	case err != nil:
		return err
	case len(mark) == 0 && rec.Incarnation == r.self.Incarnation:
		return graph.Errorf(op, graph.KindCorrupt, "the log of replica %s of the meta group is gone",
			r.self.ServerID())
	case len(mark) == 0 && last > 0:
		return graph.Errorf(op, graph.KindUnsupported, "the log of the meta group in %s was written "+
			"by an older version", r.opts.Dir).WithRemedy("ingest again into an empty data directory")
	case len(mark) > 0 && string(mark) != string(r.id()):
		return graph.Errorf(op, graph.KindConflict, "meta group: replica %s is stored, %s is expected",
			mark, r.id())
	case len(mark) == 0:
		if err := r.log.Set([]byte(createdRow), []byte(r.id())); err != nil {
			return err
		}
	}
	if rec.Incarnation == r.self.Incarnation {
		return nil
	}
	rec.Incarnation = r.self.Incarnation
	return rec.save(r.opts.FS, r.opts.Dir)
}

// bootstrap writes the founding configuration. All founders write the same one.
func (r *replica) bootstrap(conf *raft.Config, snaps raft.SnapshotStore, founders []string) error {
	if founders == nil {
		return nil
	}
	var replicas []cluster.Replica
	for _, n := range founders {
		replicas = append(replicas, cluster.Replica{Node: n, Incarnation: foundingIncarnation})
	}
	if err := group.Found(conf, r.log, snaps, r.trans, replicas); err != nil {
		return fmt.Errorf("meta group: %w", err)
	}
	return nil
}

// silent tells whether nobody has led for so long, as far as this replica knows.
func (r *replica) silent(d time.Duration) bool {
	if addr, _ := r.raft.LeaderWithID(); addr != "" || time.Since(r.opened) < d {
		return false
	}
	return time.Since(r.raft.LastContact()) >= d
}

// close ends the replica. Transport first: Raft waits for calls under way.
func (r *replica) close() error {
	close(r.stop)
	r.trans.Close()
	err := r.raft.Shutdown().Error()
	r.done.Wait()
	return errors.Join(err, r.closeStores())
}

func (r *replica) closeStores() error {
	var errs []error
	if r.trans != nil {
		errs = append(errs, r.trans.Close())
	}
	if r.log != nil {
		errs = append(errs, r.log.Close())
	}
	return errors.Join(errs...)
}
