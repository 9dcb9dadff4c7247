package node

import (
	"testing"

	"google.golang.org/grpc/metadata"

	"github.com/codegraphdb/codegraph"
	queryv1 "github.com/codegraphdb/codegraph/api/codegraph/query/v1"
	"github.com/codegraphdb/codegraph/graph"
)

// TestRetriedWriteNeedsAnID sends the header that gRPC adds when a retry policy repeats a call.
func TestRetriedWriteNeedsAnID(t *testing.T) {
	t.Parallel()
	n := guarded(t, func(o *Options) { o.BootstrapTokenFile = "" })
	retry := func(query string, id []byte) (*queryv1.ExecuteResponse, error) {
		ctx := metadata.AppendToOutgoingContext(call(t), "grpc-previous-rpc-attempts", "1")
		stream, err := queryv1.NewQueryServiceClient(n.conn).Execute(ctx,
			&queryv1.ExecuteRequest{Query: query, RequestId: id,
				Options: &queryv1.ReadOptions{Mode: queryv1.ReadMode_READ_MODE_STRONG}})
		if err != nil {
			t.Fatal(err)
		}
		return stream.Recv()
	}
	_, err := retry("CREATE (:Note)", nil)
	wantError(t, "a retried write without an id", told(err), graph.KindUnknown)
	id := codegraph.NewTransactionID()
	for range 2 {
		if _, err := retry("CREATE (:Note)", id); err != nil {
			t.Fatal(err)
		}
	}
	resp, err := retry("MATCH (n:Note) RETURN count(n)", nil)
	if err != nil || resp.GetRows().GetColumns()[0].GetInts()[0] != 1 {
		t.Errorf("a retried read: %v, %v; want one note", resp, err)
	}
}
