package group

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/hashicorp/raft"

	"github.com/codegraphdb/codegraph/internal/eventually"
	"github.com/codegraphdb/codegraph/shard"
)

// soon are bounds for tests: what stands still is found within two seconds.
var soon = Bounds{Tick: 50 * time.Millisecond, Idle: time.Second, InStore: 20 * time.Second,
	Revoke: 2 * time.Second, Again: 10 * time.Millisecond}

// wedge is a log whose writes hang when it is armed, before they get to the fence: as a goroutine
// of the library would that is stuck somewhere. What hangs goes on when it is released.
type wedge struct {
	armed    atomic.Bool
	hanging  chan struct{} // one for each write that hangs
	released chan struct{}
}

func newWedge() *wedge {
	return &wedge{hanging: make(chan struct{}, 100), released: make(chan struct{})}
}

type wedgedLog struct {
	raft.LogStore
	w *wedge
}

func (w *wedge) wrap(l raft.LogStore) raft.LogStore { return wedgedLog{LogStore: l, w: w} }

// StoreLogs implements raft.LogStore.
func (l wedgedLog) StoreLogs(logs []*raft.Log) error {
	if l.w.armed.CompareAndSwap(true, false) {
		l.w.hanging <- struct{}{}
		<-l.w.released
		defer close(l.w.hanging) // the write has ended, or its goroutine
	}
	return l.LogStore.StoreLogs(logs)
}

// A leader whose main loop hangs is restarted in the process; what it was about to write when it
// hung comes late and does not reach the group that runs now (rule 5.5).
func TestRule5_5LateWriteOfAWedgedGroup(t *testing.T) {
	w := newWedge()
	h := hosts(t, planOf("a"), func(d *Deps) { d.bounds, d.wrapLog = soon, w.wrap }, "a")[0]
	ctx, cancel := context.WithTimeout(context.Background(), eventually.Patience)
	defer cancel()
	var watching sync.WaitGroup
	defer watching.Wait()
	watching.Go(func() { h.Watch(ctx) })
	defer cancel()

	old, _ := leader(t, h)
	for n := uint64(1); n <= 3; n++ {
		if err := write(ctx, batchOf(n), h); err != nil {
			t.Fatal(err)
		}
	}
	w.armed.Store(true)
	last := old.LastIndex()
	lost := make(chan error, 1)
	go func() { // its write is the one that hangs; it is never tried again
		_, err := old.Propose(ctx, func(term, epoch uint64) []byte {
			return shard.EncodeWrite(term, epoch, batchOf(99).Encode())
		})
		lost <- err
	}()
	<-w.hanging
	eventually.Nil(t, "the group is restarted", func() error {
		if r := h.Get(theShard); r == nil || r == old {
			return errors.New("not yet")
		}
		return nil
	})
	if err := <-lost; err == nil {
		t.Error("the write that hung is acknowledged")
	}
	next, _ := leader(t, h)
	for n := uint64(4); n <= 6; n++ {
		if err := write(ctx, batchOf(n), h); err != nil {
			t.Fatal(err)
		}
	}
	close(w.released)
	for range w.hanging { // until the late write has ended
	}
	if err := write(ctx, batchOf(7), h); err != nil {
		t.Fatal(err)
	}
	var e raft.Log
	for i := last + 1; i <= next.LastIndex(); i++ {
		if err := next.log.GetLog(i, &e); err != nil {
			t.Fatal(err)
		}
		if strings.Contains(string(e.Data), "f99") {
			t.Errorf("entry %d of term %d is the late one", i, e.Term)
		}
	}
	if n := h.Restarts(theShard); n != 1 {
		t.Errorf("%d restarts are counted", n)
	}
	if len(h.fatals) > 0 {
		t.Errorf("the process would end: %v", <-h.fatals)
	}
	if !strings.Contains(h.log.text(), "is wedged") {
		t.Error("it is not logged")
	}
}

// Three replicas whose groups are restarted again and again under load lose nothing that was
// acknowledged, and end up equal.
func TestRestartUnderLoadLosesNothing(t *testing.T) {
	t.Parallel()
	names := []string{"a", "b", "c"}
	all := hosts(t, planOf(names...), nil, names...)
	ctx, cancel := context.WithTimeout(context.Background(), 2*eventually.Patience)
	defer cancel()
	leader(t, all...)
	const batches, restarts = 120, 9
	var acked atomic.Uint64
	var wg sync.WaitGroup
	wg.Go(func() {
		for n := uint64(1); n <= batches; n++ {
			if err := write(ctx, batchOf(n), all...); err != nil {
				t.Errorf("batch %d: %v", n, err)
				return
			}
			acked.Store(n)
		}
	})
	for i := range restarts {
		h := all[i%3]
		eventually.Nil(t, "writes go on", func() error {
			if n := acked.Load(); n < uint64(i*batches/restarts) {
				return fmt.Errorf("%d are acknowledged", n)
			}
			return nil
		})
		var old *Replica
		eventually.Nil(t, "the replica is open", func() error {
			if old = h.Get(theShard); old == nil {
				return errors.New("not yet")
			}
			return nil
		})
		h.restart(old, "the test says so", soon.Revoke)
		eventually.Nil(t, "the replica is open again", func() error {
			if r := h.Get(theShard); r == nil || r == old {
				return errors.New("not yet")
			}
			return nil
		})
	}
	wg.Wait()
	lead, _ := leader(t, all...)
	want := lead.State().Totals()
	if want.Rows < batches {
		t.Errorf("%d rows of %d batches", want.Rows, batches)
	}
	for _, h := range all {
		eventually.Nil(t, "replicas are equal", func() error {
			got := h.Get(theShard).State().Totals()
			if got.Rows != want.Rows || got.Digest != want.Digest {
				return fmt.Errorf("%+v, the leader has %+v", got, want)
			}
			return nil
		})
		if len(h.fatals) > 0 {
			t.Errorf("the process would end: %v", <-h.fatals)
		}
	}
}

// machineThatHangs is a state machine whose ApplyBatch waits.
type machineThatHangs struct {
	raft.BatchingFSM
	entered, release chan struct{}
	applied          atomic.Int64
}

// ApplyBatch implements raft.BatchingFSM.
func (m *machineThatHangs) ApplyBatch(logs []*raft.Log) []any {
	m.entered <- struct{}{}
	<-m.release
	m.applied.Add(int64(len(logs)))
	return make([]any, len(logs))
}

// A call that is inside the state machine when the fence is revoked is named, so that the process
// can end; one that comes after it does not get in.
func TestFenceNamesWhatIsStuck(t *testing.T) {
	f := NewFence("shard 7", func(err error) { t.Errorf("fatal: %v", err) })
	m := &machineThatHangs{entered: make(chan struct{}, 2), release: make(chan struct{})}
	fsm := f.FSM(m, nil).(raft.BatchingFSM)
	ended := make(chan struct{})
	apply := func() {
		defer func() { ended <- struct{}{} }()
		fsm.ApplyBatch([]*raft.Log{{Index: 1}})
	}
	go apply()
	<-m.entered
	err := f.revoke(20 * time.Millisecond)
	if err == nil || !strings.Contains(err.Error(), "shard 7") ||
		!strings.Contains(err.Error(), "applying entries") {
		t.Errorf("revoked: %v", err)
	}
	close(m.release)
	<-ended
	if err := f.revoke(eventually.Patience); err != nil {
		t.Errorf("once it is over: %v", err)
	}
	go apply()
	<-ended // without having entered
	if n := m.applied.Load(); n != 1 {
		t.Errorf("%d entries are applied", n)
	}
}

// A state machine that hangs for too long ends the process, with a message that says where.
func TestStuckStateMachineEndsTheProcess(t *testing.T) {
	b := soon
	b.InStore = 300 * time.Millisecond
	h := hosts(t, planOf("a"), func(d *Deps) { d.bounds = b }, "a")[0]
	r, _ := leader(t, h)
	done := r.fence.begin("applying entries")
	defer done()
	ctx, cancel := context.WithTimeout(context.Background(), eventually.Patience)
	defer cancel()
	go h.Watch(ctx)
	select {
	case err := <-h.fatals:
		if !strings.Contains(err.Error(), "shard 7") || !strings.Contains(err.Error(), "stuck") {
			t.Errorf("the process ends for %v", err)
		}
	case <-ctx.Done():
		t.Error("nobody noticed")
	}
	cancel()
}

// brokenStore fails from now on.
type brokenStore struct {
	raft.StableStore
	raft.LogStore
	err error
}

// Set implements raft.StableStore.
func (s brokenStore) Set(_, _ []byte) error { return s.err }

// SetUint64 implements raft.StableStore.
func (s brokenStore) SetUint64(_ []byte, _ uint64) error { return s.err }

// GetLog implements raft.LogStore.
func (s brokenStore) GetLog(uint64, *raft.Log) error { return s.err }

// Errors on which the library panics end the process by our own path, with the group's name, and
// the goroutine that met them.
func TestDeadStoreEndsTheProcess(t *testing.T) {
	disk := errors.New("the disk is gone")
	for what, do := range map[string]func(f *Fence, s brokenStore){
		"CurrentTerm":  func(f *Fence, s brokenStore) { f.Stable(s).SetUint64([]byte("CurrentTerm"), 1) },
		"LastVoteCand": func(f *Fence, s brokenStore) { f.Stable(s).Set([]byte("LastVoteCand"), nil) },
		"read entry 5": func(f *Fence, s brokenStore) { f.Log(s).GetLog(5, &raft.Log{}) },
	} {
		fatals := make(chan error, 1)
		f := NewFence("shard 7", func(err error) { fatals <- err })
		f.Serve(&raft.Raft{})
		ended, returned := make(chan struct{}), false
		go func() {
			defer close(ended)
			do(f, brokenStore{err: disk})
			returned = true
		}()
		<-ended
		if returned {
			t.Errorf("%s: the library got the error", what)
		}
		select {
		case err := <-fatals:
			if !errors.Is(err, disk) || !strings.Contains(err.Error(), "shard 7") ||
				!strings.Contains(err.Error(), what) {
				t.Errorf("%s: the process ends for %v", what, err)
			}
		default:
			t.Errorf("%s: the process goes on", what)
		}
	}
}
