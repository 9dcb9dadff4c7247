package pace

import (
	"context"
	"errors"
	"sync"
	"testing"
	"testing/synctest"
	"time"
)

// expect checks the virtual time that f takes, and its error.
func expect(t *testing.T, want time.Duration, wantErr error, f func() error) {
	t.Helper()
	start := time.Now()
	err := f()
	if got := time.Since(start).Round(time.Millisecond); got != want || !errors.Is(err, wantErr) {
		t.Errorf("returned %v after %v, want %v after %v", err, got, wantErr, want)
	}
}

func TestSleep(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		cause := errors.New("lease lost")
		ctx, cancel := context.WithTimeoutCause(t.Context(), 3*time.Second, cause)
		defer cancel()
		expect(t, 0, nil, func() error { return Sleep(ctx, -time.Second) })
		expect(t, time.Second, nil, func() error { return Sleep(ctx, time.Second) })
		expect(t, 2*time.Second, cause, func() error { return Sleep(ctx, time.Hour) })
		expect(t, 0, cause, func() error { return Sleep(ctx, 0) })
	})
}

func TestLimiter(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		l := NewLimiter(1000, 500)
		wait := func(n int) func() error { return func() error { return l.Wait(t.Context(), n) } }
		expect(t, 100*time.Millisecond, nil, wait(100)) // no initial credit
		expect(t, 2*time.Second, nil, wait(2000))       // more than the burst
		time.Sleep(time.Minute)
		expect(t, 0, nil, wait(500))
		expect(t, 500*time.Millisecond, nil, wait(500))
		expect(t, 2*time.Second, nil, func() error {
			var callers sync.WaitGroup
			for range 4 {
				callers.Go(func() { _ = wait(500)() })
			}
			callers.Wait()
			return nil
		})
	})
}

func TestLimiterReturnsUnusedCredit(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		l := NewLimiter(1, 100)
		ctx, cancel := context.WithTimeout(t.Context(), time.Second)
		defer cancel()
		expect(t, time.Second, context.DeadlineExceeded, func() error { return l.Wait(ctx, 100) })
		expect(t, time.Second, nil, func() error { return l.Wait(t.Context(), 2) })
	})
}

func TestNoLimit(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		expect(t, 0, nil, func() error { return NewLimiter(0, 1).Wait(t.Context(), 1<<30) })
	})
}
