package group

import (
	"context"
	"testing"

	"github.com/codegraphdb/codegraph/graph"
	"github.com/codegraphdb/codegraph/internal/eventually"
	"github.com/codegraphdb/codegraph/shard"
)

// openAlone opens a group of one replica in a directory, and waits until it leads.
func openAlone(t *testing.T, dir string) (*Replica, *host) {
	t.Helper()
	h := newHost(t, nil, dir, "a", nil, nil)
	h.Reconcile(planOf("a"))
	return leader(t, h)
}

// The state machine never sees a barrier, so such a snapshot is ahead of its applied index.
func TestRestartFromASnapshotAtABarrier(t *testing.T) {
	t.Parallel()
	ctx, cancel := context.WithTimeout(t.Context(), eventually.Patience)
	defer cancel()
	dir := t.TempDir()
	r, h := openAlone(t, dir)
	if err := write(ctx, batchOf(1), h); err != nil {
		t.Fatal(err)
	}
	if err := r.raft.Barrier(0).Error(); err != nil {
		t.Fatal(err)
	}
	if err := r.snapshot(); err != nil {
		t.Fatal(err)
	}
	want := r.State().Totals()
	h.end()

	r, h = openAlone(t, dir)
	if got := r.State().Totals(); got.Digest != want.Digest || got.Rows == 0 {
		t.Errorf("after the restart: %+v, want %+v", got, want)
	}
	if err := write(ctx, batchOf(2), h); err != nil {
		t.Errorf("a write after the restart: %v", err)
	}
}

// A conflict would end the client's import, although nothing is wrong with the command.
func TestCommandOfAnEarlierTermMayBeRetried(t *testing.T) {
	t.Parallel()
	r, _ := openAlone(t, t.TempDir())
	term := r.raft.CurrentTerm() - 1
	command := shard.EncodeWrite(term, r.State().Stats().Descriptor.Epoch, batchOf(1).Encode())
	future := r.raft.Apply(command, 0)
	if _, err := r.outcome("test", term, future, future.Error()); !graph.IsKind(err,
		graph.KindUnavailable) {
		t.Errorf("got %v of kind %v, want an error that makes the caller retry", err, graph.KindOf(err))
	}
}
