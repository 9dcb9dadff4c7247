package api

import (
	"strings"
	"testing"

	"google.golang.org/grpc/mem"
	"google.golang.org/grpc/status"
	"google.golang.org/protobuf/proto"

	queryv1 "github.com/codegraphdb/codegraph/api/codegraph/query/v1"
	writev1 "github.com/codegraphdb/codegraph/api/codegraph/write/v1"
	"github.com/codegraphdb/codegraph/graph"
)

func TestParameterDepth(t *testing.T) {
	v := &queryv1.Value{}
	for depth := 1; depth <= maxParameterDepth+1; depth++ {
		v = &queryv1.Value{Kind: &queryv1.Value_ListValue{
			ListValue: &queryv1.ListValue{Values: []*queryv1.Value{v}}}}
		err := CheckParameters(map[string]*queryv1.Value{"p": v})
		if graph.IsKind(err, graph.KindInvalid) != (depth > maxParameterDepth) {
			t.Fatalf("depth %d: %v", depth, err)
		}
	}
}

func TestDeepMutationIsRefused(t *testing.T) {
	v := &writev1.Value{}
	for range 50_000 {
		v = &writev1.Value{Kind: &writev1.Value_ListValue{
			ListValue: &writev1.ValueList{Values: []*writev1.Value{v}}}}
	}
	create := &writev1.Operation_CreateVertex{
		CreateVertex: &writev1.CreateVertex{Properties: map[string]*writev1.Value{"p": v}}}
	data, err := (&writev1.MutateManyRequest{Requests: []*writev1.MutateRequest{
		{Operations: []*writev1.Operation{{What: create}}}}}).MarshalVT()
	if err != nil {
		t.Fatal(err)
	}
	err = newCodec().Unmarshal(mem.BufferSlice{mem.SliceBuffer(data)}, &writev1.MutateManyRequest{})
	if err == nil {
		t.Error("a request was decoded without a limit on its nesting")
	}
}

func TestErrorsAreCut(t *testing.T) {
	long := strings.Repeat("x", 1<<20)
	st := status.Convert(Status(graph.Errorf("op", graph.KindLimit, "https://h/?secret %s end", long).
		WithRemedy("%s", long)))
	if size := proto.Size(st.Proto()); size > 6<<10 || strings.Contains(st.Message(), "secret") ||
		!strings.HasSuffix(st.Message(), " end") {
		t.Errorf("a status of %d bytes: %.100s", size, st.Message())
	}
}
