package group

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"strconv"
	"sync"
	"sync/atomic"
	"time"

	"github.com/hashicorp/raft"

	"github.com/codegraphdb/codegraph/cluster"
	"github.com/codegraphdb/codegraph/graph"
	"github.com/codegraphdb/codegraph/internal/planted"
	"github.com/codegraphdb/codegraph/node/transport"
	"github.com/codegraphdb/codegraph/raftlog"
	"github.com/codegraphdb/codegraph/shard"
)

// Replica is one copy of a shard on this node: a Raft group, its log and the state machine.
type Replica struct {
	id      uint64
	label   string // the shard id, for metrics
	self    cluster.Replica
	local   raft.ServerID
	desc    atomic.Pointer[cluster.Descriptor] // as the map has it now
	mapped  chan struct{}                      // what configure looks at has changed
	raft    *raft.Raft
	state   *shard.Shard
	log     Log
	snaps   *raftlog.Snapshots
	files   *files
	trans   *transport.GroupTransport
	logger  *slog.Logger
	leading Leadership
	applied *signal // broadcast when the applied index moves; outlives a restart of the group
	fence   *Fence

	replicaEnds
	replicaFacts
	snapshotAt int64         // bytes of log at which a snapshot is taken
	changing   chan struct{} // has an element while an operator's step is carried out
}

// replicaEnds are the ways in which a replica ends.
type replicaEnds struct {
	fatal   func(error) // with the process
	condemn func(error) // the state is corrupt
	stop    chan struct{}
	done    sync.WaitGroup
}

// replicaFacts is what a replica remembers of its life.
type replicaFacts struct {
	pulse     *Pulse
	installed atomic.Uint64 // snapshots installed since start
	transfers atomic.Uint64 // times that it gave the lead away
	stay      atomic.Int64  // until when Balance leaves the lead here, nanoseconds since 1970
}

// open opens the replica self of desc, creating it if it never was.
func open(d Deps, desc cluster.Descriptor, self cluster.Replica) (*Replica, error) {
	return newReplica(d, desc, self).run(d)
}

func newReplica(d Deps, desc cluster.Descriptor, self cluster.Replica) *Replica {
	r := &Replica{id: desc.ID, label: strconv.FormatUint(desc.ID, 10), self: self,
		local: raft.ServerID(self.ServerID()), mapped: make(chan struct{}, 1),
		snapshotAt: d.SnapshotAt, changing: make(chan struct{}, 1),
		logger: d.Logger.With("shard", desc.ID), applied: &signal{},
		fence: NewFence(fmt.Sprintf("shard %d", desc.ID), d.Fatal)}
	r.fatal, r.condemn, r.stop = d.Fatal, d.Shard.OnCorrupt, make(chan struct{})
	r.desc.Store(&desc)
	return r
}

// run opens the stores, the state only if it is not open yet, and starts the group.
func (r *Replica) run(d Deps) (*Replica, error) {
	if err := r.openStores(d); err != nil {
		r.closeStores()
		return nil, err
	}
	if err := r.startRaft(d); err != nil {
		r.closeStores()
		return nil, err
	}
	r.done.Add(4)
	go r.watchLeadership()
	go r.followMap()
	go r.snapshotBySize()
	go r.trim()
	return r, nil
}

const createdRow = "codegraph.replica" // stable row: the replica was created, as whom

func (r *Replica) openStores(d Deps) (err error) {
	const op = "group.open"
	id, desc := r.id, r.desc.Load()
	if r.log, err = d.Logs.Open(id); err != nil {
		return err
	}
	mark, err := r.log.Get([]byte(createdRow))
	if err != nil {
		return err
	}
	dir := d.Dir.Shard(id, stateDir)
	if _, serr := d.Dir.FS.Stat(dir); len(mark) > 0 && serr != nil {
		return graph.Errorf(op, graph.KindCorrupt, "shard %d: its log is here but its state is gone: %w",
			id, serr).WithRemedy("remove the whole data directory; the node joins as a new one")
	}
	opts := d.Shard
	opts.FS = d.Dir.FS
	opts.ID, opts.Epoch, opts.Slots = id, foundingEpoch, desc.Slots()
	opts.OnFatal = d.Fatal
	if r.state == nil {
		r.state, err = shard.Open(dir, opts)
	}
	if err != nil {
		return err
	}
	r.trans = d.Trans.Group(id, raft.ServerAddress(r.local))
	if err := r.openSnapshots(d); err != nil {
		return err
	}
	if len(mark) == 0 {
		if applied, _ := r.state.Applied(); applied > 0 {
			return graph.Errorf(op, graph.KindCorrupt,
				"shard %d: its state is at index %d but its log is gone", id, applied).
				WithRemedy("remove the whole data directory; the node joins as a new one")
		}
		if err := r.bootstrap(); err != nil {
			return err
		}
		return r.log.Set([]byte(createdRow), []byte(r.local))
	}
	if string(mark) != string(r.local) {
		return graph.Errorf(op, graph.KindConflict, "shard %d: replica %s is stored, %s is expected",
			id, mark, r.local)
	}
	return r.checkLog()
}

// checkLog refuses a replica whose log lost what its state or its snapshots build on (rule 5.3).
func (r *Replica) checkLog() error {
	first, from := uint64(0), uint64(0)
	metas, err := r.snaps.List()
	if err != nil {
		return err
	}
	if len(metas) > 0 {
		first = metas[0].Index
		from = first + 1
	}
	for _, m := range metas {
		if m.Size > 0 {
			continue // received; Raft installs it
		}
		if err := (*machine)(r).covers(m.Index); err != nil {
			return err
		}
	}
	if err := r.log.Verify(from); err != nil {
		return fmt.Errorf("shard %d: log: %w", r.id, err)
	}
	last, err := r.log.LastIndex()
	if err != nil {
		return err
	}
	if applied, _ := r.state.Applied(); max(last, first, r.state.Base()) < applied {
		return graph.Errorf("group.open", graph.KindCorrupt,
			"shard %d: the log ends at %d, the state is at %d", r.id, last, applied).
			WithRemedy("remove the whole data directory; the node joins as a new one")
	}
	return nil
}

// foundingEpoch is the epoch of a shard whose replicas are the ones that it was founded with.
const foundingEpoch = 1

// bootstrap writes the founding configuration. All founding replicas write the same one. A replica
// that comes later, or late, writes none: it gets all from the leader, and does not vote before.
func (r *Replica) bootstrap() error {
	desc := r.desc.Load()
	if desc.Epoch != foundingEpoch || len(desc.From) > 0 {
		return nil
	}
	conf := DataTimeouts.Config(r.local, NewLogger(r.logger))
	if err := Found(conf, r.log, r.snaps, r.trans, desc.Replicas); err != nil {
		return fmt.Errorf("shard %d: %w", r.id, err)
	}
	return nil
}

func (r *Replica) startRaft(d Deps) error {
	conf := DataTimeouts.Config(r.local, NewLogger(r.logger))
	conf.SnapshotThreshold = 1 << 16
	conf.SnapshotInterval = time.Minute
	conf.TrailingLogs = 64 // raftlog keeps more, by bytes
	r.leading.Follow(conf)
	r.fence.diverged, r.fence.committed = r.condemn, r.appliedFromLog()
	var err error
	log := r.fence.Log(r.log)
	if d.wrapLog != nil {
		log = d.wrapLog(log)
	}
	r.raft, err = raft.NewRaft(conf, r.fence.FSM((*machine)(r), d.Applying), NewBaseLog(log, r.snaps),
		r.fence.Stable(r.log), r.fence.Snapshots(r.snaps), r.trans)
	if err != nil {
		return fmt.Errorf("shard %d: raft: %w", r.id, err)
	}
	r.pulse = &Pulse{Raft: r.raft, Stop: r.stop, Leading: &r.leading, Trans: r.trans, Fence: r.fence,
		Heartbeat: DataTimeouts.Heartbeat, Making: r.files.making.Load}
	r.fence.Serve(r.raft)
	r.trans.Serve(r.raft, DataTimeouts.News)
	r.snaps.Serve()
	return nil
}

// whileLending lies between two snapshots while one is being sent: the log keeps what comes after
// that one, so that another one frees nothing.
const whileLending = 30 * time.Second

// snapshotBySize takes a snapshot when the log has grown by so many bytes: entries are of
// very different sizes, so counting them bounds nothing (rule 5.7).
func (r *Replica) snapshotBySize() {
	defer r.done.Done()
	last := time.Now()
	tick := time.NewTicker(2 * time.Second)
	defer tick.Stop()
	for {
		select {
		case <-r.stop:
			return
		case <-tick.C:
		}
		if r.log.LogBytes() < r.snapshotAt || r.files.lending() && time.Since(last) < whileLending {
			continue
		}
		last = time.Now()
		if err := r.snapshot(); err != nil && !errors.Is(err, raft.ErrRaftShutdown) {
			r.logger.Warn("snapshot", "err", err)
		}
	}
}

// snapshot flushes the state, records a snapshot and truncates the log.
func (r *Replica) snapshot() error {
	err := r.raft.Snapshot().Error()
	if errors.Is(err, raft.ErrNothingNewToSnapshot) {
		return nil
	}
	return err
}

// close stops the group. Transport first: Raft waits for calls under way.
func (r *Replica) close() error {
	close(r.stop)
	r.files.cancel()
	r.trans.Close()
	err := r.raft.Shutdown().Error()
	r.done.Wait()
	return errors.Join(err, r.closeStores())
}

func (r *Replica) closeStores() error {
	var errs []error
	if r.trans != nil {
		errs = append(errs, r.trans.Close())
	}
	if r.snaps != nil {
		errs = append(errs, r.snaps.Close())
	}
	if r.files != nil {
		r.files.close()
	}
	if r.log != nil {
		errs = append(errs, r.log.Close())
	}
	if r.state != nil {
		errs = append(errs, r.state.Close())
	}
	return errors.Join(errs...)
}

// epochTries is how often a command is evaluated that meets changes of the replicas.
const epochTries = 4

// Propose evaluates a command under the current term and epoch and waits until it is applied here.
// If the epoch changed on the way it was not applied, and is evaluated again: what it says of
// slots is checked in Apply. Another error after the hand-over means that the outcome is unknown;
// commands are safe to repeat.
func (r *Replica) Propose(ctx context.Context, encode func(term, epoch uint64) []byte) (
	shard.Result, error) {
	for n := 1; ; n++ {
		res, err := r.propose(ctx, encode)
		if !graph.IsKind(err, graph.KindStaleEpoch) || n == epochTries || ctx.Err() != nil {
			return res, err
		}
	}
}

func (r *Replica) propose(ctx context.Context, encode func(term, epoch uint64) []byte) (
	shard.Result, error) {
	const op = "group.Propose"
	if r.raft.State() != raft.Leader {
		return shard.Result{}, r.notLeader(op)
	}
	timeout := 10 * time.Second
	if dl, ok := ctx.Deadline(); ok {
		timeout = min(timeout, time.Until(dl))
	}
	term := r.raft.CurrentTerm()
	done := r.pulse.proposing()
	f := r.raft.Apply(encode(term, r.state.Stats().Descriptor.Epoch), max(timeout, time.Millisecond))
	if planted.On(planted.AckEarly) {
		at := r.raft.LastIndex() // who commits an import asks whether a quorum has that
		return shard.Result{Index: at, SealIndex: at}, nil
	}
	err := r.wait(ctx, f)
	done(err)
	return r.outcome(op, term, f, err)
}

// wait is Wait that also ends with the group.
func (r *Replica) wait(ctx context.Context, f raft.Future) error {
	ch := make(chan error, 1)
	go func() { ch <- Ending(f, r.stop).Error() }()
	select {
	case err := <-ch:
		return err
	case <-ctx.Done():
		return ctx.Err()
	case <-r.stop:
		return raft.ErrRaftShutdown
	}
}

func (r *Replica) notLeader(op string) error {
	return NotLeader(op, r.Leader(), "shard %d: this node does not lead it", r.id)
}

// WaitApplied returns when the state has applied index, or ctx ends.
func (r *Replica) WaitApplied(ctx context.Context, index uint64) error {
	return r.applied.wait(ctx, func() bool {
		applied, _ := r.state.Applied()
		return applied >= index
	})
}
