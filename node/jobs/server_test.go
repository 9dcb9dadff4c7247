package jobs

import (
	"context"
	"slices"
	"testing"

	"google.golang.org/grpc"
	"google.golang.org/grpc/metadata"

	adminv1 "github.com/codegraphdb/codegraph/api/codegraph/admin/v1"
)

// headerStream records the header of a response.
type headerStream struct {
	grpc.ServerTransportStream
	header metadata.MD
}

func (s *headerStream) SetHeader(md metadata.MD) error {
	s.header = metadata.Join(s.header, md)
	return nil
}

// TestListSourcesFreshness: a node without a quorum still lists, but does not call the list fresh.
func TestListSourcesFreshness(t *testing.T) {
	meta := newServed(t)
	s := &Server{State: meta.State, Propose: meta.Propose}
	if _, err := s.AddJob(t.Context(), &adminv1.AddJobRequest{RequestId: "r", Repo: "shop",
		Source: &adminv1.Source{Url: "https://git.example/shop"}}); err != nil {
		t.Fatal(err)
	}
	for failure, want := range map[error][]string{nil: {"true"}, context.DeadlineExceeded: nil} {
		s.Fresh = func(context.Context) error { return failure }
		stream := &headerStream{}
		resp, err := s.ListSources(grpc.NewContextWithServerTransportStream(t.Context(), stream),
			&adminv1.ListSourcesRequest{})
		if err != nil || len(resp.GetSources()) != 1 {
			t.Errorf("check %v: %v, %v", failure, resp, err)
		}
		if got := stream.header.Get("codegraph-fresh"); !slices.Equal(got, want) {
			t.Errorf("check %v: header %q, want %q", failure, got, want)
		}
	}
}
