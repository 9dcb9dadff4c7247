package reads

import (
	"context"
	"slices"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"google.golang.org/grpc"

	peerv1 "github.com/codegraphdb/codegraph/api/codegraph/peer/v1"
	"github.com/codegraphdb/codegraph/cluster"
	"github.com/codegraphdb/codegraph/graph"
	"github.com/codegraphdb/codegraph/node/views"
)

const rowsPerShard = 7

var errDown = graph.Errorf("test", graph.KindUnavailable, "connection refused")

// fakeCluster has one shard on the nodes a, b and c, led by a. The reading node has no replica.
type fakeCluster struct {
	shards cluster.Map
	faults map[string]func(context.Context) error // by node

	mu    sync.Mutex
	asked []string
}

func newFakeCluster(faults map[string]func(context.Context) error) *fakeCluster {
	return &fakeCluster{faults: faults, shards: cluster.Map{Shards: []cluster.Descriptor{{ID: 1,
		Hi: ^graph.Slot(0), Replicas: []cluster.Replica{{Node: "c"}, {Node: "b"}, {Node: "a"}}}}}}
}

func (c *fakeCluster) Map() cluster.Map        { return c.shards }
func (*fakeCluster) Replica(uint64) Replica    { return nil }
func (*fakeCluster) PeerError(err error) error { return err }
func (*fakeCluster) Alive(node string) bool    { return node != "c" }
func (*fakeCluster) Leader(uint64) string      { return "a" }

func (*fakeCluster) ClosedIndex(uint64, graph.Timestamp) (uint64, bool) { return 0, false }

func (*fakeCluster) Strong(context.Context, uint64, graph.View) (Reader, error) {
	return nil, errDown
}

func (*fakeCluster) AskLeader(ctx context.Context, _ uint64,
	ask func(context.Context, string) error) error {
	return ask(ctx, "a")
}

func (c *fakeCluster) Peer(node string) (peerv1.PeerServiceClient, error) {
	return fakePeer{cluster: c, node: node}, nil
}

// takeAsked returns the nodes asked since the last call, without immediate repeats.
func (c *fakeCluster) takeAsked() string {
	c.mu.Lock()
	defer c.mu.Unlock()
	asked := strings.Join(slices.Compact(c.asked), " ")
	c.asked = nil
	return asked
}

type fakePeer struct {
	peerv1.PeerServiceClient
	cluster *fakeCluster
	node    string
}

func (p fakePeer) Read(ctx context.Context, _ *peerv1.ReadRequest, _ ...grpc.CallOption) (
	*peerv1.ReadResponse, error) {
	p.cluster.mu.Lock()
	p.cluster.asked = append(p.cluster.asked, p.node)
	p.cluster.mu.Unlock()
	if fault := p.cluster.faults[p.node]; fault != nil {
		return nil, fault(ctx)
	}
	return &peerv1.ReadResponse{Count: rowsPerShard}, nil
}

func down(context.Context) error { return errDown }

func silent(ctx context.Context) error {
	<-ctx.Done()
	return ctx.Err()
}

func overLimit(context.Context) error { return graph.Errorf("test", graph.KindLimit, "too large") }

func count(t *testing.T, r *Router, by views.By, o Options) (n int64, skipped []string, err error) {
	f := r.Open(&views.Read{ViewInfo: &cluster.ViewInfo{At: 1}, By: by}, o)
	defer f.Close()
	n, err = f.Count(t.Context(), &graph.ScanSpec{})
	return n, f.Unavailable(), err
}

func TestFanoutFailover(t *testing.T) {
	type faults = map[string]func(context.Context) error
	for name, c := range map[string]struct {
		faults faults
		by     views.By
		asked  string
		took   time.Duration
		fails  graph.ErrorKind
	}{
		"the leader is asked first":    {asked: "a"},
		"then a node that gossip sees": {faults: faults{"a": down}, asked: "a b"},
		"then the rest":                {faults: faults{"a": down, "b": down}, asked: "a b c"},
		"a silent node costs one timeout": {faults: faults{"a": silent}, asked: "a b",
			took: firstWithin},
		"a limit is not retried": {faults: faults{"a": overLimit}, asked: "a",
			fails: graph.KindLimit},
		"a strong read never asks a follower": {faults: faults{"a": down}, by: views.Leaders,
			asked: "a", fails: graph.KindUnavailable},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				nodes, began := newFakeCluster(c.faults), time.Now()
				n, _, err := count(t, NewRouter("self", nodes), c.by, Options{})
				if c.fails != 0 && !graph.IsKind(err, c.fails) ||
					c.fails == 0 && (err != nil || n != rowsPerShard) {
					t.Errorf("count = %d, %v", n, err)
				}
				if asked := nodes.takeAsked(); asked != c.asked || time.Since(began) != c.took {
					t.Errorf("asked %q in %v, want %q in %v", asked, time.Since(began), c.asked, c.took)
				}
			})
		})
	}
}

func TestFailedNodeIsAvoidedForAWhile(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		nodes := newFakeCluster(map[string]func(context.Context) error{"a": down})
		router := NewRouter("self", nodes)
		for _, step := range []struct {
			after time.Duration
			asked string
		}{{0, "a b"}, {0, "b"}, {avoidFor + time.Second, "a b"}} {
			time.Sleep(step.after)
			if _, _, err := count(t, router, views.Any, Options{}); err != nil {
				t.Fatal(err)
			}
			if asked := nodes.takeAsked(); asked != step.asked {
				t.Errorf("after %v: asked %q, want %q", step.after, asked, step.asked)
			}
		}
	})
}

func TestUnreadableShard(t *testing.T) {
	nodes := newFakeCluster(map[string]func(context.Context) error{"a": down, "b": down, "c": down})
	router := NewRouter("self", nodes)
	if _, _, err := count(t, router, views.Any, Options{}); graph.ReasonOf(err) != graph.ReasonShard {
		t.Errorf("a whole read: %v", err)
	}
	n, skipped, err := count(t, router, views.Any, Options{Partial: true})
	if n != 0 || len(skipped) != 1 || err != nil {
		t.Errorf("a partial read: %d rows, skipped %q, %v", n, skipped, err)
	}

	// The rows of a shard that was split are readable elsewhere, so even a partial read must retry.
	before := nodes.shards
	nodes.shards = cluster.Map{LastID: 3, Shards: []cluster.Descriptor{{ID: 2}, {ID: 3}}}
	_, _, err = count(t, router, views.Any, Options{Shards: before, Partial: true})
	if graph.ReasonOf(err) != graph.ReasonShardMoved {
		t.Errorf("a partial read of a replaced shard: %v", err)
	}
}
