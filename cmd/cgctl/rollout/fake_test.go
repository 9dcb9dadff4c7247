package rollout

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"testing"
	"time"

	adminv1 "github.com/codegraphdb/codegraph/api/codegraph/admin/v1"
)

var gates = Gates{CanarySoak: time.Minute, Soak: 10 * time.Second, NodeTimeout: time.Minute,
	MaxErrorRate: 0.01}

// fakeNode reports ready a second after it starts, and has caught up after five.
type fakeNode struct {
	id, release string
	started     time.Time
	dead        bool
	outcome     string // of a tenth of its requests
}

func (n *fakeNode) up(after time.Duration) bool { return !n.dead && time.Since(n.started) >= after }

// world is a Cluster, a Store and a Driver with three nodes and one shard, on virtual time.
type world struct {
	t        *testing.T
	nodes    []*fakeNode
	record   *Record
	version  uint32
	blind    bool // no metrics can be read
	replaced []string
	onStep   func(step string)
}

func newWorld(t *testing.T) *world {
	w := &world{t: t, version: 1, onStep: func(string) {}}
	for _, id := range []string{"a", "b", "c"} {
		w.nodes = append(w.nodes, &fakeNode{id: id, release: "old", outcome: "invalid",
			started: time.Now().Add(-time.Hour)})
	}
	return w
}

func (w *world) rollout() *Rollout {
	return &Rollout{Cluster: w, Store: w, Driver: w, Log: func(step string) { w.onStep(step) },
		Probe: func(context.Context, *adminv1.Node) error { return nil }}
}

// at runs f once, when a step is reported.
func (w *world) at(step string, f func()) {
	once := sync.OnceFunc(f)
	w.onStep = func(got string) {
		if got == step {
			once()
		}
	}
}

func (w *world) want(phase Phase, releases string, replaced ...string) {
	w.t.Helper()
	got := w.nodes[0].release + " " + w.nodes[1].release + " " + w.nodes[2].release
	if w.record.Phase != phase || got != releases ||
		replaced != nil && !slices.Equal(w.replaced, replaced) {
		w.t.Fatalf("%s with %s after replacing %v; want %s with %s after %v", w.record.Phase, got,
			w.replaced, phase, releases, replaced)
	}
}

func (w *world) node(in Instance) *fakeNode { return w.nodes[in.Name[0]-'a'] }

func (*world) Status(context.Context) (*adminv1.StatusResponse, error) { return nil, nil }

func (w *world) Nodes(ctx context.Context) (*adminv1.ListNodesResponse, error) {
	resp := &adminv1.ListNodesResponse{}
	for _, n := range w.nodes {
		resp.Nodes = append(resp.Nodes, &adminv1.Node{Id: n.id, Alive: n.up(time.Second),
			MetaVoter: true})
	}
	return resp, ctx.Err()
}

func (w *world) Shards(ctx context.Context, _ bool) (*adminv1.ListShardsResponse, error) {
	s := &adminv1.ShardInfo{Id: 1}
	for _, n := range w.nodes {
		r := &adminv1.Replica{NodeId: n.id}
		if n.up(5 * time.Second) {
			r.AppliedIndex = uint64(time.Now().Unix())
		} else if !n.up(time.Second) {
			r.Error = "down"
		}
		s.Replicas = append(s.Replicas, r)
	}
	return &adminv1.ListShardsResponse{Shards: []*adminv1.ShardInfo{s}}, ctx.Err()
}

func (*world) TransferLeader(context.Context, *adminv1.TransferLeaderRequest) (
	*adminv1.TransferLeaderResponse, error) {
	return nil, nil
}

func (w *world) ClusterVersion(context.Context) (*adminv1.GetClusterVersionResponse, error) {
	return &adminv1.GetClusterVersionResponse{ClusterVersion: w.version}, nil
}

func (w *world) Load(ctx context.Context) (*Record, error) {
	if w.record == nil {
		return nil, nil
	}
	r := *w.record
	return &r, ctx.Err()
}

func (w *world) Save(ctx context.Context, r *Record) error {
	if ctx.Err() == nil {
		stored := *r
		w.record = &stored
	}
	return ctx.Err()
}

func (w *world) Lock(ctx context.Context) (context.Context, Lock, error) { return ctx, w, nil }
func (*world) Report(string)                                             {}
func (*world) Release(error)                                             {}
func (*world) Name() string                                              { return "fake" }
func (*world) Check(context.Context, string) error                       { return nil }
func (*world) Approve(context.Context, *Record) error                    { return nil }
func (*world) Finish(context.Context, *Record) error                     { return nil }

func (w *world) Instances(ctx context.Context, nodes []*adminv1.Node) ([]Instance, error) {
	var out []Instance
	for i, n := range w.nodes {
		in := Instance{Node: nodes[i], Name: n.id, Release: n.release}
		if n.dead {
			in.Release, in.Failure = "", "it has exited"
		}
		out = append(out, in)
	}
	return out, ctx.Err()
}

func (w *world) Metrics(ctx context.Context, in Instance) ([]byte, error) {
	n := w.node(in)
	if w.blind || !n.up(time.Second) {
		return nil, errors.New("refused")
	}
	age := int(time.Since(n.started).Seconds())
	return fmt.Appendf(nil, `codegraph_node_ready 1
process_start_time_seconds %d
codegraph_request_seconds_count{method="Execute",outcome="ok"} %d
codegraph_request_seconds_count{method="Execute",outcome=%q} %d
`, n.started.Unix(), 9*age, n.outcome, age), ctx.Err()
}

// Replace checks RO1.
func (w *world) Replace(ctx context.Context, in Instance, r *Record) error {
	if ctx.Err() != nil {
		return ctx.Err()
	}
	n := w.node(in)
	for _, other := range w.nodes {
		if other != n && !n.dead && !other.up(5*time.Second) {
			w.t.Errorf("%s was stopped while %s was down or behind", n.id, other.id)
		}
	}
	*n = fakeNode{id: n.id, release: r.Target(), started: time.Now(), outcome: "invalid"}
	w.replaced = append(w.replaced, n.id)
	return nil
}
