package importer

import (
	"context"
	"errors"
	"net"
	"path/filepath"
	"testing"

	"google.golang.org/grpc"

	"github.com/codegraphdb/codegraph"
	adminv1 "github.com/codegraphdb/codegraph/api/codegraph/admin/v1"
	ingestv1 "github.com/codegraphdb/codegraph/api/codegraph/ingest/v1"
	"github.com/codegraphdb/codegraph/ingest"
	"github.com/codegraphdb/codegraph/ingest/checkout"
)

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// project creates a small Go module.
func project(t *testing.T) string {
	t.Helper()
	e := edited{t, t.TempDir()}
	e.write("go.mod", "module example.org/demo\n\ngo 1.26\n")
	e.write("main.go", "package main\n\nfunc main() { help() }\n\nfunc help() {}\n")
	e.write("blob.bin", "\x00\x01\x02")
	return e.dir
}

// singleNode is a client whose commits are visible at once.
type singleNode struct{ *codegraph.Client }

func (singleNode) Await(context.Context, uint64) ([]string, error) { return nil, nil }

func testImporter(t *testing.T, service ingestv1.IngestServiceServer) Importer {
	t.Helper()
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	must(t, err)
	server := grpc.NewServer()
	ingestv1.RegisterIngestServiceServer(server, service)
	go func() { _ = server.Serve(listener) }()
	t.Cleanup(server.Stop)
	c, err := codegraph.Dial(t.Context(),
		codegraph.Options{Addresses: []string{listener.Addr().String()}, Gateway: true})
	must(t, err)
	t.Cleanup(func() { _ = c.Close() })
	return Importer{Client: singleNode{c}, Logf: t.Logf}
}

func ingestTree(t *testing.T, i Importer, dir string, req Request) {
	t.Helper()
	p, err := ingest.Discover(t.Context(), dir, ingest.DiscoverOptions{})
	must(t, err)
	defer func() { _ = p.Close() }()
	req.Open = codegraph.OpenOptions{Repo: "demo", Revision: p.Revision}
	_, err = i.Ingest(t.Context(), p, req)
	must(t, err)
}

// TestIncrementalState checks IM1.
func TestIncrementalState(t *testing.T) {
	e, cluster := edited{t, project(t)}, &keptIngest{}
	i, stateDir := testImporter(t, cluster), t.TempDir()
	run := func(name string, wantEdits int) {
		t.Helper()
		e.write(name+".go", "package main\n\nfunc "+name+"() { help() }\n")
		state := i.OpenState(stateDir, e.dir)
		ingestTree(t, i, e.dir, Request{State: state})
		must(t, state.Close())
		if equal := cluster.has(clean(t, e.dir)); !equal || cluster.edits != wantEdits {
			t.Errorf("%s: equals a clean ingest: %t; %d incremental imports, want %d", name, equal,
				cluster.edits, wantEdits)
		}
	}
	run("first", 0)
	run("second", 1)
	take(t, cluster, project(t))
	run("stale", 1)
}

// oneJob leases one job, and stops its worker at the next request.
type oneJob struct {
	JobClient
	job   *adminv1.Job
	stop  context.CancelFunc
	ended *adminv1.EndJobRequest
}

func (q *oneJob) LeaseJob(context.Context, *adminv1.LeaseJobRequest) (
	*adminv1.LeaseJobResponse, error) {
	job := q.job
	if q.job = nil; job == nil {
		q.stop()
	}
	return &adminv1.LeaseJobResponse{Job: job}, nil
}

func (q *oneJob) RenewJob(context.Context, *adminv1.RenewJobRequest) (
	*adminv1.RenewJobResponse, error) {
	return &adminv1.RenewJobResponse{}, nil
}

func (q *oneJob) EndJob(_ context.Context, req *adminv1.EndJobRequest) error {
	q.ended = req
	return nil
}

func (q *oneJob) Sources(context.Context, string) (*adminv1.ListSourcesResponse, error) {
	return &adminv1.ListSourcesResponse{}, nil
}

// TestWorkerEndsJob runs a job whose source is missing. It fails, unless the worker is stopping.
func TestWorkerEndsJob(t *testing.T) {
	for _, want := range []adminv1.JobState{adminv1.JobState_JOB_STATE_FAILED,
		adminv1.JobState_JOB_STATE_QUEUED} {
		cache, err := checkout.Open(t.TempDir(), checkout.Options{})
		must(t, err)
		ctx, stop := context.WithCancel(t.Context())
		queue := &oneJob{stop: stop, job: &adminv1.Job{Id: 7, Attempt: 2,
			Source: &adminv1.Source{Repo: "demo", Url: filepath.Join(t.TempDir(), "missing")}}}
		logf := func(string, ...any) {
			if want == adminv1.JobState_JOB_STATE_QUEUED {
				stop() // the first line is logged as the job starts
			}
		}
		w := &Worker{Importer: Importer{Logf: logf}, Jobs: queue, Cache: cache}
		must(t, errors.Join(w.Run(ctx, 0), cache.Close()))
		if end := queue.ended; end.GetId() != 7 || end.GetAttempt() != 2 || end.GetState() != want {
			t.Errorf("the job ended as %v, want %v", end, want)
		}
	}
}
