package api

import (
	"context"
	"net"
	"sync/atomic"
	"testing"

	"google.golang.org/genproto/googleapis/rpc/errdetails"
	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/credentials/insecure"
	"google.golang.org/grpc/status"

	queryv1 "github.com/codegraphdb/codegraph/api/codegraph/query/v1"
	writev1 "github.com/codegraphdb/codegraph/api/codegraph/write/v1"
	"github.com/codegraphdb/codegraph/graph"
)

// details returns what a status says in the words of google.rpc.
func details(t *testing.T, err error) (info *errdetails.ErrorInfo, others []any) {
	t.Helper()
	for _, d := range status.Convert(err).Details() {
		switch d := d.(type) {
		case *errdetails.ErrorInfo:
			info = d
		case *queryv1.ErrorDetail:
		default:
			others = append(others, d)
		}
	}
	if info == nil {
		t.Fatalf("no ErrorInfo: %v", err)
	}
	return info, others
}

// placed is a mistake in a query.
type placed struct{ error }

func (p placed) ErrorDetail(d *queryv1.ErrorDetail) { d.Line, d.Column = 2, 5 }
func (p placed) Unwrap() error                      { return p.error }

// TestStandardDetails holds A3: clients of other languages learn the same.
func TestStandardDetails(t *testing.T) {
	for k := graph.KindOther; k <= graph.KindUnknown; k++ {
		info, _ := details(t, Status(graph.Errorf("op", k, "text")))
		if info.GetReason() == "" || info.GetDomain() != Domain {
			t.Errorf("%v: %v", k, info)
		}
	}
	info, more := details(t, Status(graph.Errorf("op", graph.KindLimit, "too much").
		WithReason(graph.ReasonMemory)))
	quota, ok := more[0].(*errdetails.QuotaFailure)
	if info.GetReason() != "MEMORY_LIMIT" || !ok ||
		quota.GetViolations()[0].GetDescription() != "too much" {
		t.Errorf("a bound: %v, %v", info, more)
	}
	_, more = details(t, Status(graph.Errorf("op", graph.KindNotLeader, "not I")))
	if retry, ok := more[0].(*errdetails.RetryInfo); !ok || retry.GetRetryDelay().AsDuration() <= 0 {
		t.Errorf("one that passes: %v", more)
	}
	_, more = details(t, Status(placed{graph.Errorf("op", graph.KindInvalid, "what is that").
		WithReason(graph.ReasonSyntax)}))
	bad, ok := more[0].(*errdetails.BadRequest)
	if !ok || bad.GetFieldViolations()[0].GetDescription() != "line 2, column 5" {
		t.Errorf("a mistake: %v", more)
	}
}

// flaky is not there the first times.
type flaky struct {
	queryv1.UnimplementedQueryServiceServer
	writev1.UnimplementedWriteServiceServer
	reads, writes atomic.Int32
}

func (f *flaky) GetSymbol(context.Context, *queryv1.GetSymbolRequest) (*queryv1.GetSymbolResponse,
	error) {
	if f.reads.Add(1) < 3 {
		return nil, Status(graph.Errorf("op", graph.KindUnavailable, "not now"))
	}
	return &queryv1.GetSymbolResponse{}, nil
}

func (f *flaky) Mutate(context.Context, *writev1.MutateRequest) (*writev1.MutateResponse, error) {
	f.writes.Add(1)
	return nil, Status(graph.Errorf("op", graph.KindUnavailable, "not now"))
}

// TestServiceConfig uses a plain gRPC client (A4): reads are repeated, writes are not.
func TestServiceConfig(t *testing.T) {
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	server, f := grpc.NewServer(), &flaky{}
	queryv1.RegisterQueryServiceServer(server, f)
	writev1.RegisterWriteServiceServer(server, f)
	go func() { _ = server.Serve(l) }()
	defer server.Stop()
	conn, err := grpc.NewClient(l.Addr().String(), grpc.WithDefaultServiceConfig(ServiceConfig),
		grpc.WithTransportCredentials(insecure.NewCredentials()))
	if err != nil {
		t.Fatal(err)
	}
	defer conn.Close()
	_, err = queryv1.NewQueryServiceClient(conn).GetSymbol(t.Context(), &queryv1.GetSymbolRequest{})
	if err != nil || f.reads.Load() != 3 {
		t.Errorf("after %d reads: %v", f.reads.Load(), err)
	}
	_, err = writev1.NewWriteServiceClient(conn).Mutate(t.Context(), &writev1.MutateRequest{})
	if status.Code(err) != codes.Unavailable || f.writes.Load() != 1 {
		t.Errorf("after %d writes: %v", f.writes.Load(), err)
	}
}
