package queries

import (
	"bytes"
	"context"
	"errors"
	"log/slog"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"google.golang.org/grpc"

	peerv1 "github.com/codegraphdb/codegraph/api/codegraph/peer/v1"
	queryv1 "github.com/codegraphdb/codegraph/api/codegraph/query/v1"
	"github.com/codegraphdb/codegraph/graph/statistics"
	"github.com/codegraphdb/codegraph/node/admission"
	"github.com/codegraphdb/codegraph/query"
)

// slowCluster opens views of an empty graph after a while.
type slowCluster struct{ takes time.Duration }

func (c *slowCluster) Open(context.Context, *queryv1.ReadOptions) (*Reading, error) {
	time.Sleep(c.takes)
	return &Reading{Snapshot: &query.Snapshot{Timestamp: 42}, Close: func() {},
		Cost: func() (shards, remote uint32) { return 0, 0 },
		Late: func() []*queryv1.LateShard { return nil }}, nil
}

func (c *slowCluster) Await(context.Context, uint64) []string { return nil }
func (c *slowCluster) Others() []string                       { return []string{"gone"} }
func (c *slowCluster) Statistics() *statistics.Graph          { return nil }
func (c *slowCluster) RequireIndexes(context.Context) error   { return nil }

func (c *slowCluster) Peer(string) (peerv1.QueriesServiceClient, error) {
	time.Sleep(c.takes)
	return nil, errors.New("it does not answer")
}

// answer keeps what a query sends.
type answer struct {
	grpc.ServerStream
	ctx     context.Context
	trailer *queryv1.Trailer
}

func (a *answer) Context() context.Context { return a.ctx }

func (a *answer) Send(m *queryv1.ExecuteResponse) error {
	if t := m.GetTrailer(); t != nil {
		a.trailer = t
	}
	return nil
}

// A query that takes longer than the setting is logged once, with what it asks, its plan and its
// tag; others are not.
func TestSlowQueries(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		for _, c := range []struct {
			name       string
			slow, took time.Duration
			want       int
		}{
			{"slow", time.Second, 3 * time.Second, 1},
			{"in time", time.Second, time.Second / 2, 0},
			{"none is logged", 0, time.Hour, 0},
		} {
			var log bytes.Buffer
			s := NewServer(Options{Cluster: &slowCluster{c.took}, Node: "n", Memory: 1 << 20,
				Logger: slog.New(slog.NewTextHandler(&log, nil)), Bounds: admission.BoundsFor(1),
				Slow: c.slow})
			req := &queryv1.ExecuteRequest{Query: "UNWIND [1, 2] AS x RETURN x",
				Options: &queryv1.ReadOptions{Tag: "nightly"}}
			if err := s.Execute(req, &answer{ctx: t.Context()}); err != nil && c.took < DefaultDeadline {
				t.Fatalf("%s: %v", c.name, err)
			}
			text := log.String()
			if n := strings.Count(text, "slow query"); n != c.want || s.Counts().Slow != uint64(c.want) {
				t.Errorf("%s: logged %d times, counted %d: %s", c.name, n, s.Counts().Slow, text)
			}
			for _, part := range []string{"took=3s", "tag=nightly", req.GetQuery(), "unwind [1, 2]"} {
				if c.want > 0 && !strings.Contains(text, part) {
					t.Errorf("%s: the log lacks %q: %s", c.name, part, text)
				}
			}
		}
	})
}

// The trailer of SHOW QUERIES says how long it took, and that the graph was not read.
func TestShowTrailer(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := NewServer(Options{Cluster: &slowCluster{time.Millisecond}, Node: "n"})
		out := &answer{ctx: t.Context()}
		if err := s.Execute(&queryv1.ExecuteRequest{Query: "SHOW QUERIES"}, out); err != nil {
			t.Fatal(err)
		}
		if got := out.trailer; got.GetCost().GetElapsedMicros() != 1000 || got.GetTimestamp() != 0 ||
			got.GetComplete() || len(got.GetGaps()) != 1 {
			t.Errorf("trailer %v", got)
		}
	})
}
