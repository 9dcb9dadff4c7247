package operators

import (
	"context"
	"errors"
	"log/slog"
	"sync"
	"testing"
	"testing/synctest"
	"time"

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
