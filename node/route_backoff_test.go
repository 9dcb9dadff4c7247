package node

import (
	"context"
	"testing"
	"time"

	"github.com/codegraphdb/codegraph/graph"
	"github.com/codegraphdb/codegraph/node/group"
)

// Requests that wait for an election must leave it the processor, even if two nodes name each other
// as the leader.
func TestLeaderSearchBacksOff(t *testing.T) {
	t.Parallel()
	n := single(t)
	ctx, cancel := context.WithTimeout(t.Context(), 2*time.Second)
	defer cancel()
	other, calls := map[string]string{"a": "b", "b": "a"}, 0
	const unknown = 99
	err := n.toLeader(ctx, unknown, []string{"a", "b"}, func(_ context.Context, node string) error {
		if calls++; calls > 50 { // pauses of at least 125 ms allow 20 rounds of two calls
			t.Fatal("the nodes are asked without growing pauses")
		}
		return group.NotLeader("test", other[node], "ask the other one")
	})
	wantError(t, "without a leader", err, graph.KindUnavailable, "no reachable leader")
}
