package embed

import (
	"context"
	"errors"
	"math/rand/v2"
	"net/http"
	"net/url"
	"strconv"
	"time"

	"github.com/codegraphdb/codegraph/graph"
)

type retryPolicy struct {
	attempts int
	backoff  time.Duration // before the second attempt; doubles each time
	maxWait  time.Duration // a longer Retry-After fails at once
}

var defaultRetry = retryPolicy{attempts: 4, backoff: 250 * time.Millisecond, maxWait: time.Minute}

// transientError is a failure worth another attempt.
type transientError struct {
	message string
	wait    time.Duration // from Retry-After
	limited bool          // by a rate limit, which will reset
}

func (e *transientError) Error() string { return e.message }

// do repeats try while it fails with a transientError. If the deadline would pass before the next
// attempt, it returns that failure at once, which says more than a timeout would.
func (p retryPolicy) do(ctx context.Context, peer string, try func() error) error {
	for attempt := 1; ; attempt++ {
		err := try()
		if err != nil && ctx.Err() != nil {
			return errorf(graph.KindOf(contextError(ctx)), "waiting for %s: %w", peer, ctx.Err())
		}
		transient, ok := errors.AsType[*transientError](err)
		if !ok {
			return err
		}
		wait := max(transient.wait, p.backoff<<(attempt-1)+rand.N(p.backoff))
		deadline, limited := ctx.Deadline()
		if attempt == p.attempts || wait > p.maxWait || limited && time.Until(deadline) < wait {
			failure := errorf(graph.KindUnavailable, "%s is unavailable (attempt %d): %w",
				peer, attempt, err)
			if transient.limited && wait <= p.maxWait {
				failure = failure.WithReason(graph.ReasonProviderLimit)
			}
			if transient.wait > 0 {
				return failure.WithRemedy("retry in %s", transient.wait.Round(time.Second))
			}
			return failure
		}
		select {
		case <-time.After(wait):
		case <-ctx.Done():
			return contextError(ctx)
		}
	}
}

// networkMessage describes a failed request without its URL, which may be signed.
func networkMessage(err error) string {
	if e, ok := errors.AsType[*url.Error](err); ok {
		err = e.Err
	}
	return err.Error()
}

func isTransient(status int) bool {
	return status == http.StatusTooManyRequests || status == http.StatusRequestTimeout ||
		status >= 500 && status != http.StatusNotImplemented
}

func statusText(status int) string {
	return "HTTP " + strconv.Itoa(status) + " " + http.StatusText(status)
}

func retryAfter(h http.Header) time.Duration {
	value := h.Get("Retry-After")
	if seconds, err := strconv.ParseFloat(value, 64); err == nil && seconds > 0 {
		return time.Duration(min(seconds, 1e9) * float64(time.Second))
	}
	if at, err := http.ParseTime(value); err == nil {
		return max(0, time.Until(at))
	}
	return 0
}
