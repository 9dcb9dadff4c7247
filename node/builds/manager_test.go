package builds

import (
	"context"
	"fmt"
	"log/slog"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	peerv1 "github.com/codegraphdb/codegraph/api/codegraph/peer/v1"
	"github.com/codegraphdb/codegraph/graph"
	"github.com/codegraphdb/codegraph/query"
)

// fake is a cluster with one unfinished index, whose jobs end as the test tells them to.
type fake struct {
	*Manager
	t       *testing.T
	index   graph.IndexDef
	results chan error
	halt    context.CancelFunc

	mu      sync.Mutex
	leads   bool
	done    bool
	another *peerv1.ListBuildsResponse
}

func start(t *testing.T) *fake {
	f := &fake{t: t, index: graph.IndexDef{Name: "x", State: graph.IndexPopulating},
		results: make(chan error)}
	f.Manager = New(f, slog.New(slog.DiscardHandler))
	var ctx context.Context
	ctx, f.halt = context.WithCancel(t.Context())
	go f.Run(ctx)
	return f
}

func (f *fake) locked(do func()) {
	f.mu.Lock()
	defer f.mu.Unlock()
	do()
}

func (f *fake) Leads() (leads bool) {
	f.locked(func() { leads = f.leads })
	return leads
}

func (f *fake) Catalog(context.Context, bool) (c graph.Catalog, err error) {
	f.locked(func() {
		if !f.done {
			c = graph.Catalog{f.index}
		}
	})
	return c, nil
}

func (f *fake) RunJob(ctx context.Context, _ func(context.Context, query.Committer) error) error {
	select {
	case err := <-f.results:
		f.locked(func() { f.done = err == nil })
		return err
	case <-ctx.Done():
		return ctx.Err()
	}
}

func (f *fake) ListBuilds(context.Context) map[string]*peerv1.ListBuildsResponse {
	out := map[string]*peerv1.ListBuildsResponse{"a": f.List()}
	f.locked(func() { out["b"] = f.another })
	return out
}

func (f *fake) await(ctx context.Context) <-chan error {
	result := make(chan error, 1)
	go func() { result <- f.Await(ctx, &f.index) }()
	synctest.Wait()
	return result
}

func (f *fake) want(jobs int, problem string) {
	f.t.Helper()
	synctest.Wait()
	problems, _ := f.Diagnose(f.t.Context())
	if n := len(f.List().GetRunning()); n != jobs || (problem == "") != (len(problems) == 0) ||
		!strings.Contains(fmt.Sprint(problems), problem) {
		f.t.Errorf("%d jobs and problems %v; want %d and %q", n, problems, jobs, problem)
	}
}

func TestJobOutlivesItsStatement(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		f := start(t)
		ctx, cancel := context.WithTimeout(t.Context(), time.Second)
		defer cancel()
		if err := <-f.await(ctx); !graph.IsKind(err, graph.KindDeadline) {
			t.Errorf("a statement that timed out: %v", err)
		}
		f.want(1, "")
		time.Sleep(stuckAfter)
		f.want(1, "index x is stuck on node a: no progress for 16s")

		second := f.await(t.Context())
		f.results <- graph.Errorf("", graph.KindUnavailable, "no leader")
		if f.want(1, "no leader"); len(second) > 0 {
			t.Errorf("the statement did not wait for a retry: %v", <-second)
		}
		f.results <- graph.Errorf("", graph.KindDiskFull, "disk full")
		if err := <-second; !graph.IsKind(err, graph.KindDiskFull) {
			t.Errorf("on a full disk: %v", err)
		}
		f.want(1, "disk full")

		third := f.await(t.Context())
		f.results <- nil
		if err := <-third; err != nil {
			t.Error(err)
		}
		f.want(0, "")
	})
}

func TestAdoption(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		f := start(t)
		time.Sleep(5 * adoptEvery)
		f.want(0, "no node reports running it")
		f.locked(func() {
			f.leads = true
			f.another = &peerv1.ListBuildsResponse{Running: []*peerv1.IndexBuild{message(&f.index)}}
		})
		time.Sleep(5 * adoptEvery)
		f.want(0, "")
		f.locked(func() { f.another = nil })
		time.Sleep(2 * adoptEvery)
		f.want(1, "")

		waiting := f.await(t.Context())
		f.halt()
		for _, err := range []error{<-waiting, f.Await(t.Context(), &f.index)} {
			if !graph.IsKind(err, graph.KindUnavailable) {
				t.Errorf("after a stop: %v", err)
			}
		}
	})
}
