package main

import (
	"context"
	"net"
	"os"
	"path/filepath"
	"sync/atomic"
	"testing"

	"google.golang.org/grpc"
	"google.golang.org/grpc/metadata"

	adminv1 "github.com/codegraphdb/codegraph/api/codegraph/admin/v1"
)

// idleJobs has no sources and no jobs, and stops its worker after five rounds.
type idleJobs struct {
	adminv1.UnimplementedJobServiceServer
	fresh         bool
	stop          context.CancelFunc
	leases, lists atomic.Int32
}

func (j *idleJobs) LeaseJob(context.Context, *adminv1.LeaseJobRequest) (
	*adminv1.LeaseJobResponse, error) {
	if j.leases.Add(1) > 5 {
		j.stop()
	}
	return &adminv1.LeaseJobResponse{}, nil
}

func (j *idleJobs) ListSources(ctx context.Context, _ *adminv1.ListSourcesRequest) (
	*adminv1.ListSourcesResponse, error) {
	j.lists.Add(1)
	if !j.fresh {
		return &adminv1.ListSourcesResponse{}, nil
	}
	header := metadata.Pairs("codegraph-fresh", "true")
	return &adminv1.ListSourcesResponse{}, grpc.SetHeader(ctx, header)
}

// work runs a worker with a cache directory until it is stopped.
func (j *idleJobs) work(t *testing.T, cache string) {
	t.Helper()
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	ctx, stop := context.WithCancel(t.Context())
	defer stop()
	j.stop = stop
	s := grpc.NewServer()
	adminv1.RegisterJobServiceServer(s, j)
	go func() { _ = s.Serve(l) }()
	defer s.Stop()
	env := map[string]string{"CGCTL_ADDRESS": l.Addr().String()}
	_, stderr, code := invocation{env: env, ctx: ctx}.run("job", "work", "--cache", cache,
		"--memory-mib", "0")
	if code != 0 {
		t.Fatalf("exit %d: %s", code, stderr)
	}
}

// cacheWithClone returns a cache directory and the clone in it.
func cacheWithClone(t *testing.T) (cache, clone string) {
	t.Helper()
	cache = t.TempDir()
	clone = filepath.Join(cache, "0123456789abcdef", "shop")
	if err := os.MkdirAll(clone, 0o700); err != nil {
		t.Fatal(err)
	}
	return cache, clone
}

func TestOnlyFreshListRemovesClones(t *testing.T) {
	for _, fresh := range []bool{false, true} {
		cache, clone := cacheWithClone(t)
		(&idleJobs{fresh: fresh}).work(t, cache)
		if _, err := os.Stat(clone); os.IsNotExist(err) != fresh {
			t.Errorf("fresh list: %t; clone removed: %t", fresh, !fresh)
		}
	}
}

func TestIdleWorkerListsRarely(t *testing.T) {
	full, _ := cacheWithClone(t)
	for cache, want := range map[string]int32{t.TempDir(): 0, full: 1} {
		j := &idleJobs{}
		if j.work(t, cache); j.lists.Load() != want {
			t.Errorf("%d listings in five rounds, want %d", j.lists.Load(), want)
		}
	}
}
