package jobs

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"cloud.google.com/go/longrunning/autogen/longrunningpb"
	"google.golang.org/grpc/codes"
	"google.golang.org/protobuf/types/known/durationpb"

	adminv1 "github.com/codegraphdb/codegraph/api/codegraph/admin/v1"
	"github.com/codegraphdb/codegraph/cluster"
	jobtable "github.com/codegraphdb/codegraph/cluster/jobs"
	"github.com/codegraphdb/codegraph/graph"
)

// served is a meta group without a log: proposals are applied at once.
type served struct {
	*Operations
	t     *testing.T
	index uint64
	now   int64
}

func newServed(t *testing.T) *served {
	s := &served{t: t, now: 1, Operations: &Operations{State: cluster.NewState(),
		Fresh: func(context.Context) error { return nil },
		Troubles: func(context.Context) (map[string]string, error) {
			return map[string]string{"op": "the node does not answer"}, nil
		}}}
	s.Propose = func(_ context.Context, c cluster.Command) ([]byte, error) { return s.apply(c) }
	nodes := []string{"n0", "n1", "n2"}
	s.do(&cluster.Init{ClusterID: "c", Name: "c", Nodes: nodes, Shards: 4, ReplicationFactor: 3,
		NowMillis: 1})
	for _, id := range append(nodes, "n3") {
		s.do(&cluster.RegisterNode{ID: id, PeerAddr: "p", Version: "v", NowMillis: 1})
	}
	return s
}

func (s *served) apply(c cluster.Command) ([]byte, error) {
	b, err := cluster.EncodeCommand(c)
	if err == nil {
		b, err = cluster.PrepareCommand(b, cluster.Stamp{NowMillis: s.now, Term: 1})
	}
	if err != nil {
		return nil, err
	}
	s.index++
	return s.State.Apply(s.index, 1, b)
}

func (s *served) do(c cluster.Command) {
	s.t.Helper()
	if _, err := s.apply(c); err != nil {
		s.t.Fatal(err)
	}
	s.now++
}

func (s *served) change(c jobtable.Change) {
	s.t.Helper()
	s.do(&cluster.ChangeJobs{NowMillis: s.now, Change: c})
}

// add queues a job for a repository.
func (s *served) add(repo string) {
	s.t.Helper()
	s.change(jobtable.Change{Add: &jobtable.Add{Request: repo, Repo: repo,
		Source: &jobtable.Source{Repo: repo, URL: "https://git.example/" + repo}}})
}

// lease gives the next job to a new worker.
func (s *served) lease() {
	s.t.Helper()
	s.change(jobtable.Change{Lease: &jobtable.Worker{ID: fmt.Sprint("w", s.now)}})
}

func (s *served) end(id uint64, as jobtable.State, o jobtable.Outcome) {
	s.t.Helper()
	s.change(jobtable.Change{End: &jobtable.End{ID: id, Attempt: 1, State: as, Outcome: o}})
}

func (s *served) addReplica(id string, shard uint64) {
	s.t.Helper()
	s.do(&cluster.StartOperator{ID: id, Op: cluster.AddReplica, Shard: shard, Node: "n3",
		NowMillis: s.now})
}

func (s *served) get(name string) *longrunningpb.Operation {
	s.t.Helper()
	op, err := s.GetOperation(s.t.Context(), &longrunningpb.GetOperationRequest{Name: name})
	if err != nil {
		s.t.Fatal(err)
	}
	return op
}

func (s *served) cancel(name string) error {
	_, err := s.CancelOperation(s.t.Context(), &longrunningpb.CancelOperationRequest{Name: name})
	return err
}

// list returns the names of all pages of a list.
func (s *served) list(filter string, size int32, between func()) (names []string) {
	s.t.Helper()
	for req := (&longrunningpb.ListOperationsRequest{Filter: filter, PageSize: size}); ; between() {
		resp, err := s.ListOperations(s.t.Context(), req)
		if err != nil {
			s.t.Fatal(err)
		}
		for _, op := range resp.GetOperations() {
			names = append(names, strings.TrimPrefix(op.GetName(), "operations/"))
		}
		if req.PageToken = resp.GetNextPageToken(); req.GetPageToken() == "" {
			return names
		}
	}
}

func wantNames(t *testing.T, what string, got []string, want string) {
	t.Helper()
	if text := strings.Join(got, " "); text != want {
		t.Errorf("%s: %q, want %q", what, text, want)
	}
}

// Jobs and operators are one list, which filters and pages cut; pages neither skip nor repeat an
// operation that ends meanwhile.
func TestList(t *testing.T) {
	s := newServed(t)
	s.add("a")
	s.addReplica("op", 2)
	s.add("b")
	s.lease()
	nothing := func() {}
	wantNames(t, "all", s.list("", 0, nothing), "job-1 operator-op job-2")
	wantNames(t, "one repository", s.list(`metadata.source.repo = "b"`, 0, nothing), "job-2")
	wantNames(t, "one shard", s.list("metadata.shard_id=2", 0, nothing), "operator-op")
	ended := false
	wantNames(t, "pages", s.list("", 1, func() {
		if !ended {
			s.end(1, jobtable.Done, jobtable.Outcome{})
			ended = true
		}
	}), "job-1 operator-op job-2")
	wantNames(t, "under way", s.list("done = false AND metadata.source.repo = b", 0, nothing), "job-2")
	wantNames(t, "contradiction", s.list("done = false AND done = true", 0, nothing), "")
	partial := &longrunningpb.ListOperationsRequest{ReturnPartialSuccess: true}
	if _, err := s.ListOperations(t.Context(), partial); !graph.IsKind(err, graph.KindUnsupported) {
		t.Errorf("return_partial_success: %v", err)
	}
	for _, req := range []*longrunningpb.ListOperationsRequest{{Filter: "repo = b"}, {Filter: "done"},
		{Filter: "done = true OR done = false"}, {Filter: "done = yes"}, {Filter: "done != true"},
		{Filter: "metadata.source.repo = a OR b"}, {Filter: `metadata.source.repo = "a*"`},
		{PageToken: "x"}, {Name: "jobs"}} {
		if _, err := s.ListOperations(t.Context(), req); !graph.IsKind(err, graph.KindInvalid) {
			t.Errorf("%v: %v", req, err)
		}
	}
}

// An operation says how it stands, what it gave, or why it failed.
func TestGet(t *testing.T) {
	s := newServed(t)
	for _, repo := range []string{"good", "bad", "unwanted", "open"} {
		s.add(repo)
	}
	s.lease()
	s.lease()
	s.end(1, jobtable.Done, jobtable.Outcome{Note: "at 5"})
	s.end(2, jobtable.Failed, jobtable.Outcome{Note: "no such branch", Kind: graph.KindNotFound})
	if err := s.cancel("operations/job-3"); err != nil {
		t.Fatal(err)
	}
	for name, want := range map[string]codes.Code{"job-1": codes.OK, "job-2": codes.NotFound,
		"job-3": codes.Canceled} {
		op := s.get("operations/" + name)
		if !op.GetDone() || codes.Code(op.GetError().GetCode()) != want ||
			(op.GetResponse() != nil) != (want == codes.OK) {
			t.Errorf("%s: %v, want %v", name, op, want)
		}
	}
	if op := s.get("operations/job-4"); op.GetDone() || op.GetResult() != nil {
		t.Errorf("a job that waits: %v", op)
	}
	if err := s.cancel("operations/job-1"); !graph.IsKind(err, graph.KindConflict) {
		t.Errorf("one that has ended is cancelled: %v", err)
	}
	for _, name := range []string{"job-9", "operations/job-9", "operations/job-x", "operations/", ""} {
		_, err := s.GetOperation(t.Context(), &longrunningpb.GetOperationRequest{Name: name})
		if werr := s.cancel(name); !graph.IsKind(err, graph.KindNotFound) ||
			!graph.IsKind(werr, graph.KindNotFound) {
			t.Errorf("%q: %v, %v", name, err, werr)
		}
	}
}

// A change of replicas tells what keeps it, and ends as cancelled once it has undone its steps.
func TestOperator(t *testing.T) {
	s := newServed(t)
	s.addReplica("op", 2)
	const name = "operations/operator-op"
	about := func() *adminv1.Operator {
		o := &adminv1.Operator{}
		if err := s.get(name).GetMetadata().UnmarshalTo(o); err != nil {
			t.Fatal(err)
		}
		return o
	}
	if o := about(); o.GetError() != "the node does not answer" || o.GetOperation() != name {
		t.Errorf("under way: %v", o)
	}
	s.Troubles = func(context.Context) (map[string]string, error) {
		return nil, errors.New("no leader")
	}
	if o := about(); !strings.Contains(o.GetError(), "no leader") {
		t.Errorf("nobody tells what keeps it: %v", o)
	}
	s.do(&cluster.AdvanceOperator{ID: "op", Step: cluster.StepCheck, NowMillis: s.now})
	if err := s.cancel(name); err != nil || s.get(name).GetDone() {
		t.Fatalf("it has a replica to remove: %v, %v", s.get(name), err)
	}
	s.do(&cluster.AdvanceOperator{ID: "op", Step: cluster.StepUndo, NowMillis: s.now})
	if op := s.get(name); !op.GetDone() || codes.Code(op.GetError().GetCode()) != codes.Canceled {
		t.Errorf("after it was cancelled: %v", op)
	}
}

// A wait ends with the operation, and early if it was asked for less (O3).
func TestWait(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := newServed(t)
		s.add("a")
		s.lease()
		var waited []time.Duration
		wait := func(most time.Duration) *longrunningpb.Operation {
			began := time.Now()
			op, err := s.WaitOperation(t.Context(), &longrunningpb.WaitOperationRequest{
				Name: "operations/job-1", Timeout: durationpb.New(most)})
			if err != nil {
				t.Error(err)
			}
			waited = append(waited, time.Since(began))
			return op
		}
		if wait(time.Second).GetDone() || wait(time.Hour).GetDone() {
			t.Error("it has ended")
		}
		time.AfterFunc(time.Second, func() { s.end(1, jobtable.Done, jobtable.Outcome{}) })
		if !wait(time.Hour).GetDone() || !wait(time.Hour).GetDone() {
			t.Error("it has not ended")
		}
		if !slices.Equal(waited, []time.Duration{time.Second, waitMost, time.Second, 0}) {
			t.Errorf("waited %v", waited)
		}
	})
}
