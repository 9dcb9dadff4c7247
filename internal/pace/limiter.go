package pace

import (
	"context"
	"time"

	"golang.org/x/time/rate"
)

// Limiter limits a flow of bytes. It is safe for concurrent use. A nil *Limiter imposes no limit.
type Limiter struct {
	bucket *rate.Limiter
}

// NewLimiter returns a limiter, or nil if bytesPerSecond is not positive. The limiter starts
// without credit, and idle time earns credit for at most burst bytes.
func NewLimiter(bytesPerSecond float64, burst int) *Limiter {
	if bytesPerSecond <= 0 {
		return nil
	}
	bucket := rate.NewLimiter(rate.Limit(bytesPerSecond), max(burst, 1))
	bucket.ReserveN(time.Now(), bucket.Burst())
	return &Limiter{bucket: bucket}
}

// Wait blocks until n more bytes are allowed, or returns ctx.Err(). n may exceed the burst.
func (l *Limiter) Wait(ctx context.Context, n int) error {
	// WaitN would fail at once, and not with the context's error, if the deadline is too close.
	for l != nil && n > 0 {
		step := min(n, l.bucket.Burst())
		reservation := l.bucket.ReserveN(time.Now(), step)
		if Sleep(ctx, reservation.Delay()) != nil {
			reservation.Cancel()
			break
		}
		n -= step
	}
	return ctx.Err()
}
