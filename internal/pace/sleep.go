package pace

import (
	"context"
	"time"
)

// Sleep waits for d or until ctx ends. It returns nil if ctx is still live, and otherwise the
// cause of its end.
func Sleep(ctx context.Context, d time.Duration) error {
	if d > 0 {
		timer := time.NewTimer(d)
		defer timer.Stop()
		select {
		case <-timer.C:
		case <-ctx.Done():
		}
	}
	return context.Cause(ctx)
}
