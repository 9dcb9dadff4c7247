package node

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"sync"
	"sync/atomic"
	"testing"

	"google.golang.org/grpc"
	"google.golang.org/grpc/metadata"

	"github.com/codegraphdb/codegraph"
	queryv1 "github.com/codegraphdb/codegraph/api/codegraph/query/v1"
	"github.com/codegraphdb/codegraph/graph"
	"github.com/codegraphdb/codegraph/internal/eventually"
)

// streams counts what a client begins.
type streams struct{ begun, talking atomic.Int32 }

func (s *streams) watch(ctx context.Context, d *grpc.StreamDesc, cc *grpc.ClientConn, method string,
	begin grpc.Streamer, opts ...grpc.CallOption) (grpc.ClientStream, error) {
	if s.begun.Add(1); strings.HasSuffix(method, "/Converse") {
		s.talking.Add(1)
		context.AfterFunc(ctx, func() { s.talking.Add(-1) })
	}
	return begin(ctx, d, cc, method, opts...)
}

// echo asks for a number, and fails if the answer is another's.
func echo(ctx context.Context, c *codegraph.Client, n int) error {
	res, err := c.QueryAll(ctx, &queryv1.ExecuteRequest{Query: fmt.Sprint("RETURN ", n)})
	if err == nil && (len(res.Rows) != 1 || res.Rows[0][0].GetIntValue() != int64(n)) {
		err = fmt.Errorf("asked for %d, got %d rows of %v", n, len(res.Rows), res.Columns)
	}
	return err
}

// testConversations is C10 of the client and QS5 of node/queries.
func testConversations(t *testing.T, nodes []*testNode) {
	n, ctx := nodes[0], t.Context()
	var s streams
	c, err := codegraph.Dial(ctx, codegraph.Options{
		Addresses:   []string{n.servers.clientL.Addr().String()},
		DialOptions: []grpc.DialOption{grpc.WithStreamInterceptor(s.watch)}})
	if err != nil {
		t.Fatal(err)
	}
	defer c.Close()
	eventually.True(t, "a query needs no new stream", func() bool {
		err := errors.Join(echo(ctx, c, 1), echo(ctx, c, 2))
		before := s.begun.Load()
		return err == nil && echo(ctx, c, 3) == nil && s.begun.Load() == before
	})
	before := s.begun.Load()
	if err := echo(metadata.AppendToOutgoingContext(ctx, "who", "me"), c, 4); err != nil ||
		s.begun.Load() == before {
		t.Errorf("a query with metadata has no call of its own: %v", err)
	}
	var all sync.WaitGroup
	for i := range 4 {
		all.Go(func() { mixAnswers(t, c, 100*i) })
	}
	all.Wait()
	eventually.True(t, "queries that were given up and idle streams have ended", func() bool {
		return n.queries.Counts().Running == 0 && s.talking.Load() == 0
	})
	wantTimeout(t, n)
}

// mixAnswers asks between queries that fail and answers that are left unread.
func mixAnswers(t *testing.T, c *codegraph.Client, from int) {
	for i := from; i < from+30; i++ {
		if err := echo(t.Context(), c, i); err != nil {
			t.Error(err)
		}
		switch i % 15 {
		case 3:
			_, err := c.QueryAll(t.Context(), &queryv1.ExecuteRequest{Query: "RETRUN 1"})
			if !graph.IsKind(err, graph.KindInvalid) {
				t.Errorf("a wrong query: %v", err)
			}
		case 7:
			if rows, err := c.Query(t.Context(), &queryv1.ExecuteRequest{Query: pairs}); err != nil {
				t.Error(err)
			} else {
				rows.Close()
			}
		}
	}
}

// wantTimeout: the time of a request ends it, though its stream has more.
func wantTimeout(t *testing.T, n *testNode) {
	stream, err := queryv1.NewConversationServiceClient(n.conn).Converse(call(t))
	if err == nil {
		err = errors.Join(stream.Send(&queryv1.ConverseRequest{TimeoutMicros: 1,
			Request: &queryv1.ConverseRequest_Execute{Execute: &queryv1.ExecuteRequest{Query: pairs}}}),
			stream.CloseSend())
	}
	for err == nil {
		_, err = stream.Recv()
	}
	if !graph.IsKind(told(err), graph.KindDeadline) {
		t.Errorf("a request with a microsecond ended with %v", err)
	}
}
