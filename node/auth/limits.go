package auth

import (
	"context"
	"maps"
	"sync"
	"time"

	"golang.org/x/time/rate"

	"github.com/codegraphdb/codegraph/graph"
)

// limits holds a token bucket per principal. The zero value is ready to use.
type limits struct {
	mu      sync.Mutex
	buckets map[string]*rate.Limiter
	swept   time.Time
}

// take counts a request against its caller's rate. A second's worth may arrive at once.
func (l *limits) take(ctx context.Context, perSecond float64, clock func() time.Time) error {
	if perSecond <= 0 {
		return nil
	}
	who, now := Who(ctx), clock()
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.buckets == nil {
		l.buckets = map[string]*rate.Limiter{}
	}
	if now.Sub(l.swept) > time.Minute { // a full bucket equals a new one
		l.swept = now
		maps.DeleteFunc(l.buckets, func(_ string, b *rate.Limiter) bool {
			return b.TokensAt(now) >= float64(b.Burst())
		})
	}
	if l.buckets[who] == nil {
		l.buckets[who] = rate.NewLimiter(rate.Limit(perSecond), max(1, int(perSecond)))
	}
	if l.buckets[who].AllowN(now, 1) {
		return nil
	}
	return graph.Errorf(op, graph.KindLimit, "%q sends more than %g requests per second", who,
		perSecond).WithReason(graph.ReasonRateLimited).
		WithRemedy("slow down, or raise --rate-limit on the nodes")
}
