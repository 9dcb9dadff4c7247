package operators

import (
	"context"
	"errors"
	"log/slog"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	peerv1 "github.com/codegraphdb/codegraph/api/codegraph/peer/v1"
	"github.com/codegraphdb/codegraph/cluster"
)

// fakeNode leads the meta group of a state. A step of the stuck shard lasts until its deadline.
type fakeNode struct {
	Cluster // for the methods of splits and merges
	*state
	mu    sync.Mutex
	stuck uint64
}

func (*fakeNode) Leads() bool       { return true }
func (*fakeNode) Alive(string) bool { return true }

func (n *fakeNode) Propose(_ context.Context, c cluster.Command) error {
	n.mu.Lock()
	defer n.mu.Unlock()
	n.do(c)
	return nil
}

func (n *fakeNode) Carry(ctx context.Context, o *cluster.Operator, _ []string) (uint64, error) {
	if o.Shard != n.stuck {
		return 7, nil
	}
	<-ctx.Done()
	return 0, errors.New("no leader")
}

func (*fakeNode) Applied(context.Context, *cluster.Operator) (uint64, error) { return 7, nil }

func (*fakeNode) CarryIn(context.Context, *cluster.Operator, uint64) (*peerv1.CarryStepResponse,
	error) {
	return nil, errors.New("no leader")
}

func TestMergeThatCannotStartReleasesImports(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n := &fakeNode{state: newState(t, 3, 2)}
		n.do(&cluster.Finalize{Version: cluster.LatestVersion, Members: []string{"n0", "n1", "n2"}})
		n.do(&cluster.StartReshard{ID: "merge", Shard: 1, Other: 2, NowMillis: 1})
		go New(n.State, n, slog.New(slog.DiscardHandler)).Run(t.Context())
		for _, want := range []bool{true, false} {
			time.Sleep(holdWithin * 2 / 3)
			synctest.Wait()
			state := n.Snapshot()
			if o, _ := state.Operator("merge"); state.HoldsImports(o) != want {
				t.Errorf("at step %q; want imports held: %v", o.Step, want)
			}
		}
	})
}

// An operator whose group has no leader holds up no other one: with steps in rounds the second
// replica would take more than a minute.
func TestOperatorsGoOnAlone(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n := &fakeNode{state: newState(t, 3, 2), stuck: 1}
		for shard, id := range map[uint64]string{1: "stuck", 2: "free"} {
			n.do(&cluster.StartOperator{ID: id, Op: cluster.ReplaceReplica, Shard: shard, Node: "n1",
				From: "n1", NowMillis: 1})
		}
		ctx, cancel := context.WithCancel(t.Context())
		ended := make(chan struct{})
		go func() {
			defer close(ended)
			New(n.State, n, slog.New(slog.DiscardHandler)).Run(ctx)
		}()
		time.Sleep(closeFor + 2*time.Second)
		synctest.Wait()
		for id, want := range map[string]bool{"stuck": false, "free": true} {
			o, ok := n.Snapshot().Operator(id)
			if !ok || (o.Step == cluster.StepDone) != want {
				t.Errorf("%s: at step %q, ended: want %v", id, o.Step, want)
			}
		}
		cancel()
		<-ended
	})
}

func (*fakeNode) Drain(context.Context, *cluster.Operator) {}
