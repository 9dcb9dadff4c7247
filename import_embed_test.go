package codegraph

import (
	"context"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/codegraphdb/codegraph/graph"
)

var errProviderLimit = graph.Errorf("", graph.KindUnavailable, "rate-limited").
	WithReason(graph.ReasonProviderLimit)

func TestRateLimitIsWaitedOut(t *testing.T) {
	const callers, each, perMinute = 8, 10, 12
	synctest.Test(t, func(t *testing.T) {
		gate := rateLimitGate{retrying: make(turn, 1)}
		var mu sync.Mutex
		counted := map[int]int{} // by minute; refused requests count too
		request := func() error {
			mu.Lock()
			defer mu.Unlock()
			minute := time.Now().Minute()
			if counted[minute]++; counted[minute] > perMinute {
				return errProviderLimit
			}
			return nil
		}
		var all sync.WaitGroup
		for range callers {
			all.Go(func() {
				for range each {
					if err := gate.do(t.Context(), request); err != nil {
						t.Error(err)
					}
				}
			})
		}
		all.Wait()
		for minute, n := range counted {
			if n > perMinute+2*callers {
				t.Errorf("%d requests in minute %d", n, minute)
			}
		}
	})
}

func TestRateLimitWaitEnds(t *testing.T) {
	for _, timeout := range []time.Duration{time.Hour, time.Second} {
		synctest.Test(t, func(t *testing.T) {
			ctx, cancel := context.WithTimeout(t.Context(), timeout)
			defer cancel()
			gate, began := rateLimitGate{retrying: make(turn, 1)}, time.Now()
			var all sync.WaitGroup
			for range 4 {
				all.Go(func() {
					if gate.do(ctx, func() error { return errProviderLimit }) == nil {
						t.Error("a refused request succeeded")
					}
				})
			}
			all.Wait()
			want := min(timeout, rateLimitWait)
			if took := time.Since(began); took < want || took > want+rateLimitPause {
				t.Errorf("gave up after %v, want %v", took, want)
			}
		})
	}
}
