package node

import (
	"context"
	"errors"
	"fmt"
	"io"
	"strings"
	"sync/atomic"
	"testing"

	"google.golang.org/grpc"

	"github.com/codegraphdb/codegraph"
	"github.com/codegraphdb/codegraph/api"
	peerv1 "github.com/codegraphdb/codegraph/api/codegraph/peer/v1"
	queryv1 "github.com/codegraphdb/codegraph/api/codegraph/query/v1"
	"github.com/codegraphdb/codegraph/graph"
	"github.com/codegraphdb/codegraph/internal/eventually"
	"github.com/codegraphdb/codegraph/node/host"
)

// pairs has more rows than a connection holds back, in an order that nothing in it asks for.
const (
	pairs     = "MATCH (a:Function), (b:Function) RETURN a.name, a.key, b.name, b.key"
	functions = 300
)

// withFunctions takes functions in that lie in many slots.
func withFunctions(n *testNode) (token uint64) {
	n.t.Helper()
	im := begin(n, "many", "1")
	var files []*graph.OwnerFacts
	for i := range functions / 10 {
		var names []string
		for j := range 10 {
			names = append(names, fmt.Sprintf("F%dx%d", i, j))
		}
		files = append(files, withRepo(im, file(fmt.Sprintf("m%d", i), nil, names...)))
	}
	im.put(files...)
	return im.commit().GetToken()
}

// client asks nodes as programs do.
func client(t *testing.T, nodes ...*testNode) *codegraph.Client {
	t.Helper()
	var addrs []string
	for _, n := range nodes {
		addrs = append(addrs, n.servers.clientL.Addr().String())
	}
	c, err := codegraph.Dial(t.Context(), codegraph.Options{Addresses: addrs})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = c.Close() })
	return c
}

func rowText(row []*queryv1.Value) string {
	var b strings.Builder
	for _, v := range row {
		b.WriteString(v.GetStringValue() + " ")
	}
	return b.String()
}

// serving returns the node that answers a query.
func serving(t *testing.T, nodes []*testNode, id string) *testNode {
	t.Helper()
	short, _, _ := strings.Cut(id, "-")
	for _, n := range nodes {
		if short != "" && strings.HasPrefix(n.id(), short) {
			return n
		}
	}
	t.Fatalf("no node answers query %q", id)
	return nil
}

// TestQueries asks three nodes; the last part ends one of them in the middle of an answer.
func TestQueries(t *testing.T) {
	t.Parallel()
	nodes := three(t)
	token := withFunctions(nodes[0])
	for _, n := range nodes { // so that all show the same
		wantCallersAt(n, "m0.F0x1", "m0.F0x0", token)
	}
	for _, c := range []struct {
		name string
		test func(*testing.T, []*testNode)
	}{
		{"pages", testPages},
		{"list and kill", testKill},
		{"memory", testMemory},
		{"conversations", testConversations},
		{"node dies", testResume},
	} {
		t.Run(c.name, func(t *testing.T) {
			part := make([]*testNode, len(nodes))
			for i, n := range nodes {
				part[i] = n.in(t)
			}
			c.test(t, part)
			for i, n := range part {
				nodes[i].over = nodes[i].over || n.over
			}
		})
	}
}

func wantCallersAt(n *testNode, symbol, want string, token uint64) {
	n.t.Helper()
	if got := callers(n, symbol, &queryv1.ReadOptions{Token: token}); got != want {
		n.t.Errorf("callers of %s are %q, want %q", symbol, got, want)
	}
}

// Pages through different nodes are of one snapshot, whatever is taken in between.
func testPages(t *testing.T, nodes []*testNode) {
	c := client(t, nodes...)
	req := &queryv1.SearchSymbolsRequest{Text: "F", Mode: queryv1.SearchMode_SEARCH_MODE_PREFIX,
		Options: &queryv1.ReadOptions{PageSize: 70}}
	seen, pages := map[string]bool{}, 0
	at := uint64(0)
	for resp, err := range codegraph.Pages(t.Context(), c.SearchSymbols, req) {
		if err != nil {
			t.Fatal(err)
		}
		if pages++; pages == 1 {
			at = resp.GetTrailer().GetTimestamp()
			ingestFile(nodes[1], "between", "1", file("between", nil, "F", "FA", "FB"))
		}
		if got := resp.GetTrailer().GetTimestamp(); got != at {
			t.Errorf("page %d is of %d, the first of %d", pages, got, at)
		}
		for _, s := range resp.GetSymbols() {
			if seen[s.GetId()] {
				t.Errorf("%s comes twice", s.GetName())
			}
			seen[s.GetId()] = true
		}
	}
	if len(seen) != functions || pages != (functions+69)/70 {
		t.Errorf("%d symbols on %d pages", len(seen), pages)
	}
}

// A query is seen and ended through any node, even while its client does not read.
func testKill(t *testing.T, nodes []*testNode) {
	c := client(t, nodes...)
	rows, err := c.Query(t.Context(), &queryv1.ExecuteRequest{Query: pairs,
		Options: &queryv1.ReadOptions{Tag: "a report"}})
	if err != nil {
		t.Fatal(err)
	}
	defer rows.Close()
	other := others(nodes, serving(t, nodes, rows.ID()))[0]
	res, err := client(t, other).QueryAll(t.Context(), &queryv1.ExecuteRequest{Query: "SHOW QUERIES"})
	if err != nil {
		t.Fatal(err)
	}
	shown := ""
	for _, row := range res.Rows {
		shown += rowText(row[:3]) + "\n"
	}
	if want := rows.ID() + " " + pairs + " a report"; !strings.Contains(shown, want) {
		t.Errorf("SHOW QUERIES says\n%swant %s", shown, want)
	}
	kill := &queryv1.ExecuteRequest{Query: "KILL QUERY '" + rows.ID() + "'"}
	if _, err = client(t, other).QueryAll(t.Context(), kill); err != nil {
		t.Fatal(err)
	}
	eventually.Nil(t, "nothing runs", func() error {
		all, err := c.ListQueries(t.Context())
		if err == nil && len(all.GetQueries())+len(all.GetUnreachable()) > 0 {
			err = fmt.Errorf("%v", all)
		}
		return err
	})
	var last error
	for _, err := range rows.All() {
		last = err
	}
	if graph.ReasonOf(last) != graph.ReasonKilled {
		t.Errorf("the query ended with %v", last)
	}
	_, err = client(t, other).CancelQuery(t.Context(), rows.ID())
	wantError(t, "ending it again", err, graph.KindNotFound, rows.ID())
}

// A query over its budget ends in an error that names it, and gives all back.
func testMemory(t *testing.T, nodes []*testNode) {
	c := client(t, nodes...)
	req := &queryv1.ExecuteRequest{Query: "MATCH (a:Function), (b:Function) " +
		"WITH collect([a, b]) AS x RETURN size(x)", Options: &queryv1.ReadOptions{MaxMemory: 4 << 20}}
	_, err := c.QueryAll(t.Context(), req)
	wantError(t, "4 MiB", err, graph.KindLimit, "budget", "4 MiB")
	if graph.ReasonOf(err) != graph.ReasonMemory {
		t.Errorf("reason %q", graph.ReasonOf(err))
	}
	req.Options.MaxMemory = 64 << 20
	res, err := c.QueryAll(t.Context(), req)
	if err != nil || res.Rows[0][0].GetIntValue() < functions*functions {
		t.Errorf("with enough: %v, %v", res, err)
	}
	for i, n := range nodes { // the answer is there a moment before all is given back
		eventually.True(t, fmt.Sprintf("node %d has lent nothing", i), func() bool {
			return n.queries.Counts().Memory == 0
		})
	}
}

// The death of the node that answers loses no row and repeats none.
func testResume(t *testing.T, nodes []*testNode) {
	c := client(t, nodes...)
	whole, err := c.QueryAll(t.Context(), &queryv1.ExecuteRequest{Query: pairs})
	if err != nil || len(whole.Rows) < functions*functions {
		t.Fatalf("%v", err)
	}
	rows, err := c.Query(t.Context(), &queryv1.ExecuteRequest{Query: pairs})
	if err != nil {
		t.Fatal(err)
	}
	first, n := serving(t, nodes, rows.ID()), 0
	for row, err := range rows.All() {
		if err != nil {
			t.Fatalf("after %d rows: %v", n, err)
		}
		if n == 10 {
			first.crash()
		}
		if n < len(whole.Rows) && rowText(row) != rowText(whole.Rows[n]) {
			t.Fatalf("row %d is %s, want %s", n, rowText(row), rowText(whole.Rows[n]))
		}
		n++
	}
	if n != len(whole.Rows) || rows.Trailer() == nil {
		t.Errorf("%d rows, want %d", n, len(whole.Rows))
	}
	if serving(t, nodes, rows.ID()) == first {
		t.Error("one node gave the whole answer: it was not in the middle of it")
	}
}

// stall is what keeps reads of shards waiting until their caller gives up.
type stall struct {
	on             atomic.Bool
	waiting, ended atomic.Int32
}

func (s *stall) unary(ctx context.Context, req any, info *grpc.UnaryServerInfo,
	next grpc.UnaryHandler) (any, error) {
	if _, read := req.(*peerv1.ReadRequest); !read || !s.on.Load() {
		return next(ctx, req)
	}
	s.waiting.Add(1)
	<-ctx.Done()
	s.waiting.Add(-1)
	s.ended.Add(1)
	return nil, ctx.Err()
}

// server makes servers that can stall.
func (s *stall) server(i host.Interceptors) host.Server {
	return grpc.NewServer(api.ServerCodec(), grpc.ChainUnaryInterceptor(i.Unary, s.unary),
		grpc.StreamInterceptor(i.Stream))
}

// withoutReplicas starts one more node.
func withoutReplicas(t *testing.T, nodes []*testNode) *testNode {
	o := nodes[0].opts
	o.Host = host.Host{}
	o.DataDir, o.BootstrapExpect, o.Join = t.TempDir()+"/d", 0, gossipAddrs(nodes...)
	gateway := launch(t, o)
	ready(t, gateway)
	return gateway
}

// TestStalledShards: a node without replicas reads all shards on others, which do not answer. That
// ends with the query, wherever it is ended; and if only one is stuck, others take its place.
func TestStalledShards(t *testing.T) {
	t.Parallel()
	var stalls [3]*stall
	next := 0
	nodes := three(t, func(o *Options) {
		stalls[next] = &stall{}
		o.Host.NewServer = stalls[next].server
		next++
	})
	token := withFunctions(nodes[0])
	gateway := withoutReplicas(t, nodes)
	wantCallersAt(gateway, "m0.F0x1", "m0.F0x0", token)

	for _, s := range stalls {
		s.on.Store(true)
	}
	stream, err := gateway.query().Execute(call(t), &queryv1.ExecuteRequest{Query: pairs})
	if err != nil {
		t.Fatal(err)
	}
	sum := func(of func(*stall) int32) (n int32) {
		for _, s := range stalls {
			n += of(s)
		}
		return n
	}
	waiting := func(s *stall) int32 { return s.waiting.Load() }
	eventually.True(t, "a shard is read", func() bool { return sum(waiting) > 0 })
	var all *queryv1.ListQueriesResponse
	eventually.Nil(t, "another node lists the query", func() (err error) {
		all, err = nodes[1].query().ListQueries(call(t), &queryv1.ListQueriesRequest{})
		if err == nil && len(all.GetQueries()) != 1 {
			err = fmt.Errorf("%v", all)
		}
		return err
	})
	_, err = nodes[1].query().CancelQuery(call(t),
		&queryv1.CancelQueryRequest{QueryId: all.GetQueries()[0].GetId()})
	if err != nil {
		t.Fatal(err)
	}
	for err == nil {
		_, err = stream.Recv()
	}
	if errors.Is(err, io.EOF) || graph.ReasonOf(told(err)) != graph.ReasonKilled {
		t.Errorf("the query ended with %v", err)
	}
	eventually.True(t, "no shard is read any more", func() bool { return sum(waiting) == 0 })

	stalls[0].on.Store(true)
	stalls[1].on.Store(false)
	stalls[2].on.Store(false)
	watch := eventually.Start()
	defer watch.End()
	wantCallersAt(gateway, "m0.F0x1", "m0.F0x0", token)
	if took := watch.Elapsed(); took > eventually.Patience/2 {
		t.Errorf("with one node stuck it took %v", took)
	}
}
