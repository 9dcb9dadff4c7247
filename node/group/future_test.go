package group

import (
	"context"
	"errors"
	"log/slog"
	"testing"
	"testing/synctest"
	"time"

	"github.com/hashicorp/raft"
)

// stuckLog is a log whose writes wait once it is armed.
type stuckLog struct {
	raft.LogStore
	armed, free chan struct{}
}

// StoreLogs implements raft.LogStore.
func (l *stuckLog) StoreLogs(logs []*raft.Log) error {
	select {
	case <-l.armed:
		<-l.free
	default:
	}
	return l.LogStore.StoreLogs(logs)
}

type noFSM struct{ raft.FSM }

// Apply implements raft.FSM.
func (noFSM) Apply(*raft.Log) any { return nil }

// TestForgottenFuturesEnd: whoever waits for a command that still is in the library's queue when
// that is shut down, or when his time is over, ends; a goroutine that stayed would fail the bubble.
func TestForgottenFuturesEnd(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		conf := DataTimeouts.Config("a", NewLogger(slog.New(slog.DiscardHandler)))
		log := &stuckLog{raft.NewInmemStore(), make(chan struct{}), make(chan struct{})}
		addr, trans := raft.NewInmemTransport("a")
		snaps := raft.NewInmemSnapshotStore()
		err := raft.BootstrapCluster(conf, log, raft.NewInmemStore(), snaps, trans,
			raft.Configuration{Servers: []raft.Server{{ID: "a", Address: addr}}})
		if err != nil {
			t.Fatal(err)
		}
		r, err := raft.NewRaft(conf, noFSM{}, log, raft.NewInmemStore(), snaps, trans)
		if err != nil {
			t.Fatal(err)
		}
		time.Sleep(10 * time.Second)
		close(log.armed)
		first := r.Apply([]byte("a"), 0)
		synctest.Wait()
		queued := r.Apply([]byte("b"), 0)
		ctx, cancel := context.WithTimeout(t.Context(), time.Second)
		defer cancel()
		if err := Wait(ctx, queued); !errors.Is(err, context.DeadlineExceeded) {
			t.Errorf("the command that waits: %v", err)
		}
		stop := make(chan struct{})
		ended := make(chan error, 1)
		go func() { ended <- Ending(r.Apply([]byte("c"), 0), stop).Error() }()
		synctest.Wait()
		close(stop)
		if err := <-ended; !errors.Is(err, raft.ErrRaftShutdown) {
			t.Errorf("the command of a group that was closed: %v", err)
		}
		down := r.Shutdown()
		close(log.free)
		_ = first.Error()
		if err := down.Error(); err != nil {
			t.Error(err)
		}
		_ = trans.Close()
	})
}
