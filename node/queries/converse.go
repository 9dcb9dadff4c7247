package queries

import (
	"context"
	"errors"
	"io"
	"time"

	"google.golang.org/grpc"

	"github.com/codegraphdb/codegraph/api"
	queryv1 "github.com/codegraphdb/codegraph/api/codegraph/query/v1"
	"github.com/codegraphdb/codegraph/graph"
	"github.com/codegraphdb/codegraph/node/auth"
)

// Conversations serves ConversationService by the servers of the single calls (QS5).
type Conversations struct {
	queryv1.UnimplementedConversationServiceServer
	Queries  queryv1.QueryServiceServer
	Vertices queryv1.VertexServiceServer
	// Around does for a request what the port does for a call of a method.
	Around func(ctx context.Context, method string, req any, serve func(context.Context) error) error
	// Closing reports whether the node has sent its clients away. GOAWAY does not end open streams,
	// so the next request on each is refused instead.
	Closing func() bool
}

// Converse implements ConversationService.
func (c *Conversations) Converse(stream queryv1.ConversationService_ConverseServer) error {
	for {
		req, err := stream.Recv()
		if errors.Is(err, io.EOF) {
			return nil
		}
		if err == nil && c.Closing() {
			err = api.Status(graph.Errorf("query.Converse", graph.KindUnavailable,
				"this node is shutting down").WithRemedy("use another node"))
		}
		if err == nil {
			err = c.answer(req, stream)
		}
		if err != nil {
			return err
		}
	}
}

func (c *Conversations) answer(req *queryv1.ConverseRequest, stream grpc.ServerStream) error {
	const longest = uint64(24 * time.Hour / time.Microsecond)
	ctx := stream.Context()
	if micros := min(req.GetTimeoutMicros(), longest); micros > 0 {
		var cancel context.CancelFunc
		ctx, cancel = context.WithTimeout(ctx, time.Duration(micros)*time.Microsecond)
		defer cancel()
	}
	switch r := req.GetRequest().(type) {
	case *queryv1.ConverseRequest_Execute:
		return c.Around(ctx, queryv1.QueryService_Execute_FullMethodName, r.Execute,
			func(ctx context.Context) error {
				return c.Queries.Execute(r.Execute, &reply[queryv1.ExecuteResponse]{stream, ctx})
			})
	case *queryv1.ConverseRequest_GetVertices:
		return c.Around(ctx, queryv1.VertexService_GetVertices_FullMethodName, r.GetVertices,
			func(ctx context.Context) error {
				return c.Vertices.GetVertices(r.GetVertices,
					&reply[queryv1.GetVerticesResponse]{stream, ctx})
			})
	}
	return api.Status(graph.Errorf("query.Converse", graph.KindUnsupported,
		"this node does not support the request type on a "+
			"Converse stream").WithRemedy("use the dedicated RPC"))
}

// reply is a conversation in the place of the stream of one call.
type reply[M any] struct {
	grpc.ServerStream
	ctx context.Context // of the request
}

// Context implements grpc.ServerStream.
func (r *reply[M]) Context() context.Context { return r.ctx }

// Send implements grpc.ServerStreamingServer.
func (r *reply[M]) Send(m *M) error {
	if err := auth.Revoked(r.ctx); err != nil {
		return err
	}
	out := &queryv1.ConverseResponse{}
	switch m := any(m).(type) {
	case *queryv1.ExecuteResponse:
		out.Response = &queryv1.ConverseResponse_Execute{Execute: m}
	case *queryv1.GetVerticesResponse:
		out.Response = &queryv1.ConverseResponse_GetVertices{GetVertices: m}
	}
	return r.SendMsg(out)
}
