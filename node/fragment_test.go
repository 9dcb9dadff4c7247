package node

import (
	"context"
	"fmt"
	"math"
	"slices"
	"strings"
	"sync/atomic"
	"testing"

	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	codegraph "github.com/codegraphdb/codegraph"
	"github.com/codegraphdb/codegraph/api"
	adminv1 "github.com/codegraphdb/codegraph/api/codegraph/admin/v1"
	peerv1 "github.com/codegraphdb/codegraph/api/codegraph/peer/v1"
	queryv1 "github.com/codegraphdb/codegraph/api/codegraph/query/v1"
	"github.com/codegraphdb/codegraph/graph"
	"github.com/codegraphdb/codegraph/internal/eventually"
	"github.com/codegraphdb/codegraph/node/host"
)

// fragments watches and disturbs the fragments that nodes run.
type fragments struct {
	begun, hanging atomic.Int32
	// So many of the next ones are refused, break off behind their first rows, say nothing.
	refuse, breakOff, hang atomic.Int32
}

func (f *fragments) server(i host.Interceptors) host.Server {
	return grpc.NewServer(api.ServerCodec(), grpc.UnaryInterceptor(i.Unary),
		grpc.StreamInterceptor(i.Stream), grpc.ChainStreamInterceptor(f.stream))
}

func (f *fragments) stream(srv any, ss grpc.ServerStream, info *grpc.StreamServerInfo,
	next grpc.StreamHandler) error {
	if info.FullMethod != peerv1.PeerService_RunFragment_FullMethodName {
		return next(srv, ss)
	}
	switch f.begun.Add(1); {
	case f.refuse.Add(-1) >= 0:
		return status.Error(codes.Unimplemented, "an older version")
	case f.hang.Add(-1) >= 0:
		f.hanging.Add(1)
		defer f.hanging.Add(-1)
		<-ss.Context().Done()
		return ss.Context().Err()
	}
	return next(srv, breaking{ss, f})
}

type breaking struct {
	grpc.ServerStream
	f *fragments
}

func (b breaking) SendMsg(m any) error {
	const noRows = 32 // bytes at most
	err := b.ServerStream.SendMsg(m)
	if len(m.(*peerv1.RunFragmentResponse).GetReply()) > noRows && b.f.breakOff.Add(-1) >= 0 {
		return graph.Errorf("test", graph.KindUnavailable, "the node is gone")
	}
	return err
}

// answerText returns all of an answer that must not depend on where shards are.
func answerText(ctx context.Context, c *codegraph.Client, text string,
	o *queryv1.ReadOptions) string {
	res, err := c.QueryAll(ctx, &queryv1.ExecuteRequest{Query: text, Options: o,
		Parameters: map[string]*queryv1.Value{"one": {Kind: &queryv1.Value_IntValue{IntValue: 1}}}})
	if err != nil {
		return fmt.Sprint(graph.KindOf(err), " ", graph.ReasonOf(err))
	}
	t := res.Trailer
	out := fmt.Sprintln(len(res.Rows), "rows", res.Rows, t.GetWarnings(), t.GetGaps(),
		t.GetCost().GetEdgesVisited())
	for _, s := range t.GetProfile() {
		out += fmt.Sprintln(s.GetStep(), s.GetRows(), slices.DeleteFunc(s.GetShards(),
			func(r *queryv1.ShardRead) bool { return r.GetRows()+r.GetEdges() == 0 }))
	}
	return out
}

// TestFragments: a node that has one shard answers like a node that has all, whatever becomes of
// the fragments that it sends for the others.
func TestFragments(t *testing.T) {
	t.Parallel()
	f := &fragments{}
	nodes := three(t, func(o *Options) { o.Host.NewServer = f.server })
	options := &queryv1.ReadOptions{Token: withFunctions(nodes[0])}
	gateway := withoutReplicas(t, nodes)
	own := gateway.meta.state.Snapshot().Map().ShardOf(function("m0", "F0x0").ID.Slot()).ID
	_, err := nodes[0].admin().ChangeReplicas(call(t), &adminv1.ChangeReplicasRequest{Id: "add",
		Change: adminv1.ReplicaChange_REPLICA_CHANGE_ADD, ShardId: own, NodeId: gateway.id()})
	if err != nil {
		t.Fatal(err)
	}
	eventually.True(t, "it has a replica and its topology", func() bool {
		size, _ := gateway.shape.Size()
		return size > 0
	})
	whole, part := client(t, nodes[0]), client(t, gateway)
	same := func(begins, text string, o *queryv1.ReadOptions) {
		t.Helper()
		want, before := answerText(call(t), whole, text, o), f.begun.Load()
		got := answerText(call(t), part, text, o)
		if got != want || !strings.HasPrefix(got, begins) || f.begun.Load() == before {
			t.Errorf("%s: %d fragments\n%.2000s\nwant %s\n%.2000s", text, f.begun.Load()-before, got,
				begins, want)
		}
	}
	const all = "MATCH (f:Callable)-[r:CALLS]->(g) WHERE r.count >= $one RETURN f, r, g.name"
	same("270 rows", all, options)
	same("270 rows", all, strong())
	same("1 rows", "MATCH (f:Function) RETURN f.repo, count(*), avg(f.line), max(f.nmae)", options)
	same("3 rows", "MATCH (f) WHERE f.name STARTS WITH 'F1' RETURN f.name SKIP 50 LIMIT 3", options)
	same("30 rows", "MATCH (f:Function) WHERE f.name < 'G' AND f.name ENDS WITH '3' "+
		"MATCH (g:Function {name: f.name}) RETURN g.key", options)
	same("5 rows", "PROFILE MATCH (f:Function) WHERE NOT (f)<-[:CALLS]-() "+
		"RETURN f.name ORDER BY f.key DESC LIMIT 5", options)
	same(graph.KindInvalid.String(), "MATCH (f:Function) WHERE f.path > 'm1' RETURN 1 / 0", options)
	same(graph.KindLimit.String(), all, &queryv1.ReadOptions{Token: options.Token, MaxEdges: 200})
	for _, fault := range []*atomic.Int32{&f.refuse, &f.breakOff, &f.hang} {
		fault.Store(2)
		if same("270 rows", all, options); fault.Load() > 0 {
			t.Error("a fault has not happened")
		}
	}

	f.hang.Store(math.MaxInt32)
	ctx, cancel := context.WithCancel(call(t))
	defer cancel()
	ended := make(chan string, 1)
	go func() { ended <- answerText(ctx, part, all, options) }()
	eventually.True(t, "fragments run side by side", func() bool { return f.hanging.Load() > 2 })
	cancel()
	<-ended
	eventually.True(t, "they end with their query", func() bool {
		return f.hanging.Load() == 0 && gateway.queries.Counts().Running == 0
	})
}
