package rollout

import (
	"context"
	"time"

	"github.com/codegraphdb/codegraph/graph"
	"github.com/codegraphdb/codegraph/internal/pace"
)

const (
	pollEvery   = 500 * time.Millisecond
	callTimeout = 5 * time.Second // a node waits up to 3 s for a silent peer
	callTries   = 5
)

// call retries a request with a short time limit, so that one hanging node cannot block it.
func call[T any](ctx context.Context, f func(context.Context) (T, error)) (T, error) {
	for n := 1; ; n++ {
		soon, cancel := context.WithTimeout(ctx, callTimeout)
		out, err := f(soon)
		cancel()
		if err == nil || n == callTries || !transient(err) || pace.Sleep(ctx, pollEvery) != nil {
			return out, err
		}
	}
}

// try is call for a request without a result.
func try(ctx context.Context, f func(context.Context) error) error {
	_, err := call(ctx, func(ctx context.Context) (any, error) { return nil, f(ctx) })
	return err
}

func transient(err error) bool {
	switch graph.KindOf(err) {
	case graph.KindDeadline, graph.KindUnavailable, graph.KindUnknown, graph.KindInternal,
		graph.KindNotLeader:
		return true
	default:
		return false
	}
}

// await polls until f succeeds or reports a crash. After the timeout it returns f's last error.
func await(ctx context.Context, timeout time.Duration, f func() error) error {
	for deadline := time.Now().Add(timeout); ; {
		err := f()
		if err == nil || isCrash(err) || time.Now().After(deadline) {
			return err
		}
		if err := pace.Sleep(ctx, pollEvery); err != nil {
			return err
		}
	}
}
