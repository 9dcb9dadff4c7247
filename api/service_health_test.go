package api

import (
	"context"
	"net"
	"sync/atomic"
	"testing"

	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/credentials/insecure"
	"google.golang.org/grpc/health"
	healthv1 "google.golang.org/grpc/health/grpc_health_v1"
	"google.golang.org/grpc/status"

	queryv1 "github.com/codegraphdb/codegraph/api/codegraph/query/v1"
)

type countingServer struct {
	queryv1.UnimplementedQueryServiceServer
	calls atomic.Int64
}

func (s *countingServer) GetSymbol(context.Context, *queryv1.GetSymbolRequest) (
	*queryv1.GetSymbolResponse, error) {
	s.calls.Add(1)
	return &queryv1.GetSymbolResponse{}, nil
}

// Nodes of released versions refuse calls from the moment they report NOT_SERVING.
func TestServiceConfigAvoidsNodesThatAreNotServing(t *testing.T) {
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	server, node, state := grpc.NewServer(), &countingServer{}, health.NewServer()
	queryv1.RegisterQueryServiceServer(server, node)
	healthv1.RegisterHealthServer(server, state)
	state.Shutdown()
	go func() { _ = server.Serve(l) }()
	defer server.Stop()
	conn, err := grpc.NewClient(l.Addr().String(), grpc.WithDefaultServiceConfig(ServiceConfig),
		grpc.WithTransportCredentials(insecure.NewCredentials()))
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = conn.Close() }()

	client := queryv1.NewQueryServiceClient(conn)
	_, err = client.GetSymbol(t.Context(), &queryv1.GetSymbolRequest{})
	if status.Code(err) != codes.Unavailable || node.calls.Load() != 0 {
		t.Errorf("the node got %d calls: %v", node.calls.Load(), err)
	}
	state.Resume()
	_, err = client.GetSymbol(t.Context(), &queryv1.GetSymbolRequest{}, grpc.WaitForReady(true))
	if err != nil {
		t.Errorf("once the node serves: %v", err)
	}
}
