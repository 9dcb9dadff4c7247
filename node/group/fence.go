package group

import (
	"errors"
	"fmt"
	"io"
	"runtime"
	"sync"
	"sync/atomic"
	"time"

	"github.com/hashicorp/raft"

	"github.com/codegraphdb/codegraph/graph"
	"github.com/codegraphdb/codegraph/raftlog"
)

// Fence stands between one generation of Raft and what it works on (rule 5.5). When it is revoked,
// no call of that generation reaches the log, the stable store or the state machine any more: the
// goroutine that makes it ends, since the library would panic on some errors and go on after
// others. An error of a store on which the library panics ends the process by fatal instead, in the
// same way.
type Fence struct {
	name  string // of the group, for messages
	fatal func(error)

	// Set before Raft starts.
	diverged  func(error) // told of ErrDiverged; fatal by default
	committed uint64      // an index of the log that was committed before this generation

	configured atomic.Uint64 // index of the last configuration that was applied or restored

	group   atomic.Pointer[raft.Raft] // once it runs
	calls   sync.RWMutex              // held shared by every call, exclusively by revoke
	revoked atomic.Bool

	mu     sync.Mutex
	inside map[*call]struct{} // guarded by mu; what takes long, if it does
}

// call is a call that is under way in the state machine, or a snapshot that is being received.
type call struct {
	what  string
	since atomic.Int64 // of its last progress, nanoseconds since 1970
}

func (c *call) touch() { c.since.Store(time.Now().UnixNano()) }

// What the watchdog treats apart.
const (
	receiving  = "writing a snapshot"
	installing = "installing a snapshot"
)

// NewFence makes the fence of a new generation of a group. fatal ends the process.
func NewFence(name string, fatal func(error)) *Fence {
	return &Fence{name: name, fatal: fatal, diverged: fatal, inside: map[*call]struct{}{}}
}

// enter lets a call in until leave, or ends its goroutine.
func (f *Fence) enter() {
	f.calls.RLock()
	if f.revoked.Load() {
		f.calls.RUnlock()
		runtime.Goexit()
	}
}

func (f *Fence) leave() { f.calls.RUnlock() }

// begin is enter for a call that the watchdog looks at; its end leaves.
func (f *Fence) begin(what string) (end func()) {
	f.enter()
	done := f.note(what)
	return func() { done(); f.leave() }
}

// note tells the watchdog of something that is under way until done.
func (f *Fence) note(what string) (done func()) {
	c := f.add(what)
	return func() { f.drop(c) }
}

func (f *Fence) add(what string) *call {
	c := &call{what: what}
	c.touch()
	f.mu.Lock()
	defer f.mu.Unlock()
	f.inside[c] = struct{}{}
	return c
}

func (f *Fence) drop(c *call) {
	f.mu.Lock()
	defer f.mu.Unlock()
	delete(f.inside, c)
}

// busy returns the call that has made no progress for longest, and for how long; "" for none.
func (f *Fence) busy(now time.Time) (what string, quiet time.Duration) {
	f.mu.Lock()
	defer f.mu.Unlock()
	for c := range f.inside {
		if q := now.Sub(time.Unix(0, c.since.Load())); what == "" || q > quiet {
			what, quiet = c.what, q
		}
	}
	return what, quiet
}

// revoke ends the generation: it returns when no call of it is under way and none can begin. One
// that does not end within most is stuck inside a store; nothing may be opened on that again.
func (f *Fence) revoke(most time.Duration) error {
	f.revoked.Store(true)
	free := make(chan struct{})
	go func() {
		f.calls.Lock()
		f.calls.Unlock() //nolint:staticcheck // the calls before have ended
		close(free)
	}()
	select {
	case <-free:
		return nil
	case <-time.After(most):
	}
	what, quiet := f.busy(time.Now())
	if what == "" {
		what = "the log"
	}
	return graph.Errorf("group.restart", graph.KindInternal,
		"%s: a call is stuck inside the store (%s, for %v)", f.name, what, quiet.Round(time.Second))
}

// Serve says that raft.NewRaft has returned: errors were its caller's until then.
func (f *Fence) Serve(r *raft.Raft) { f.group.Store(r) }

// must ends the process, and the goroutine, for an error on which the library would panic. The
// call has left the fence. Who is to know of a corrupt log or a closed one is told by the store.
func (f *Fence) must(what string, err error) {
	if err == nil {
		return
	}
	told := f.revoked.Load() || errors.Is(err, raftlog.ErrRevoked) ||
		errors.Is(err, raftlog.ErrClosed) || graph.IsKind(err, graph.KindCorrupt)
	if !told {
		f.fatal(fmt.Errorf("%s: %s: %w", f.name, what, err))
	}
	runtime.Goexit()
}

// Stable fences a stable store. A group that cannot keep its term or vote cannot go on: the library
// panics for the former and would stay a candidate for ever for the latter.
func (f *Fence) Stable(s raft.StableStore) raft.StableStore { return fencedStable{s, f} }

type fencedStable struct {
	raft.StableStore // reads are made at start only
	fence            *Fence
}

// Set implements raft.StableStore.
func (s fencedStable) Set(key, val []byte) error {
	s.fence.enter()
	err := s.StableStore.Set(key, val)
	s.fence.leave()
	s.fence.must("write "+string(key), err)
	return nil
}

// SetUint64 implements raft.StableStore.
func (s fencedStable) SetUint64(key []byte, val uint64) error {
	s.fence.enter()
	err := s.StableStore.SetUint64(key, val)
	s.fence.leave()
	s.fence.must("write "+string(key), err)
	return nil
}

// Log fences a log. The library panics on an entry that it is to apply and cannot read.
func (f *Fence) Log(l raft.LogStore) raft.LogStore { return fencedLog{l, f} }

type fencedLog struct {
	raft.LogStore
	fence *Fence
}

// FirstIndex implements raft.LogStore.
func (l fencedLog) FirstIndex() (uint64, error) {
	l.fence.enter()
	defer l.fence.leave()
	return l.LogStore.FirstIndex()
}

// LastIndex implements raft.LogStore.
func (l fencedLog) LastIndex() (uint64, error) {
	l.fence.enter()
	defer l.fence.leave()
	return l.LogStore.LastIndex()
}

// GetLog implements raft.LogStore.
func (l fencedLog) GetLog(index uint64, out *raft.Log) error {
	l.fence.enter()
	err := l.LogStore.GetLog(index, out)
	l.fence.leave()
	if r := l.fence.group.Load(); err != nil && r != nil {
		due := index > r.AppliedIndex() && index <= r.CommitIndex()
		if due || !errors.Is(err, raft.ErrLogNotFound) {
			l.fence.must(fmt.Sprintf("read entry %d", index), err)
		}
	}
	return err
}

// StoreLog implements raft.LogStore.
func (l fencedLog) StoreLog(e *raft.Log) error { return l.StoreLogs([]*raft.Log{e}) }

// StoreLogs implements raft.LogStore.
func (l fencedLog) StoreLogs(logs []*raft.Log) error {
	l.fence.enter()
	defer l.fence.leave()
	return l.LogStore.StoreLogs(logs)
}

// DeleteRange implements raft.LogStore.
func (l fencedLog) DeleteRange(from, to uint64) error {
	l.fence.enter()
	defer l.fence.leave()
	if err := l.checkTruncation(from, to); err != nil {
		return err
	}
	return l.LogStore.DeleteRange(from, to)
}

// Snapshots makes a store of snapshots tell the watchdog what it receives. It is revoked by closing
// it.
func (f *Fence) Snapshots(s raft.SnapshotStore) raft.SnapshotStore { return watchedStore{s, f} }

type watchedStore struct {
	raft.SnapshotStore
	fence *Fence
}

// Open implements raft.SnapshotStore. Raft opens every snapshot that it restores.
func (s watchedStore) Open(id string) (*raft.SnapshotMeta, io.ReadCloser, error) {
	meta, body, err := s.SnapshotStore.Open(id)
	if err == nil && meta.ConfigurationIndex > s.fence.configured.Load() {
		s.fence.configured.Store(meta.ConfigurationIndex)
	}
	return meta, body, err
}

// Create implements raft.SnapshotStore.
func (s watchedStore) Create(version raft.SnapshotVersion, index, term uint64,
	conf raft.Configuration, confIndex uint64, t raft.Transport) (raft.SnapshotSink, error) {
	s.fence.enter()
	defer s.fence.leave()
	k, err := s.SnapshotStore.Create(version, index, term, conf, confIndex, t)
	if err != nil {
		return nil, err
	}
	return &watchedSink{k, index, s.fence, s.fence.add(receiving)}, nil
}

type watchedSink struct {
	raft.SnapshotSink
	index uint64
	fence *Fence
	call  *call
}

// Index returns the last entry that the snapshot covers.
func (k *watchedSink) Index() uint64 { return k.index }

// Write implements io.Writer.
func (k *watchedSink) Write(p []byte) (int, error) {
	k.call.touch()
	return k.SnapshotSink.Write(p)
}

// Close implements raft.SnapshotSink.
func (k *watchedSink) Close() error {
	defer k.fence.drop(k.call)
	return k.SnapshotSink.Close()
}

// Cancel implements raft.SnapshotSink.
func (k *watchedSink) Cancel() error {
	defer k.fence.drop(k.call)
	return k.SnapshotSink.Cancel()
}

// FSM fences a state machine. Before, if it is not nil, is called outside of the fence before
// entries are applied, and may take its time.
func (f *Fence) FSM(m raft.BatchingFSM, before func()) raft.FSM { return fencedFSM{m, f, before} }

type fencedFSM struct {
	fsm    raft.BatchingFSM
	fence  *Fence
	before func()
}

var _ raft.BatchingFSM = fencedFSM{}

// Apply implements raft.FSM.
func (m fencedFSM) Apply(l *raft.Log) any { return m.ApplyBatch([]*raft.Log{l})[0] }

// ApplyBatch implements raft.BatchingFSM.
func (m fencedFSM) ApplyBatch(logs []*raft.Log) []any {
	if m.before != nil {
		m.before()
	}
	defer m.fence.begin("applying entries")()
	for _, l := range logs {
		if l.Type == raft.LogConfiguration {
			m.fence.configured.Store(l.Index)
		}
	}
	return m.fsm.ApplyBatch(logs)
}

// Snapshot implements raft.FSM.
func (m fencedFSM) Snapshot() (raft.FSMSnapshot, error) {
	defer m.fence.begin("beginning a snapshot")()
	s, err := m.fsm.Snapshot()
	if err != nil {
		return nil, err
	}
	return fencedSnapshot{s, m.fence}, nil
}

// Restore implements raft.FSM.
func (m fencedFSM) Restore(rc io.ReadCloser) error {
	defer m.fence.begin(installing)()
	return m.fsm.Restore(rc)
}

type fencedSnapshot struct {
	raft.FSMSnapshot
	fence *Fence
}

// Persist implements raft.FSMSnapshot.
func (s fencedSnapshot) Persist(sink raft.SnapshotSink) error {
	defer s.fence.begin("taking a snapshot")()
	return s.FSMSnapshot.Persist(sink)
}
