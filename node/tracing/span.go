package tracing

import (
	"context"
	"encoding/binary"
	"math/rand/v2"
	"strings"
	"sync/atomic"
	"time"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"github.com/codegraphdb/codegraph/api"
)

// spanKind has the values of OTLP's Span.SpanKind.
type spanKind uint8

const (
	kindServer spanKind = 2
	kindClient spanKind = 3
)

// span is one side of a sampled call. Calls that are not sampled have a nil *span.
type span struct {
	spanContext
	parent  spanContext
	name    string
	kind    spanKind
	started time.Time
	batcher *batcher

	ended    atomic.Bool
	duration time.Duration
	code     codes.Code
	failed   bool
}

// start begins a span. The parent in ctx decides whether it is sampled; without one, the ratio.
func (t *Tracer) start(ctx context.Context, method string, kind spanKind) (context.Context, *span) {
	parent := spanContextFrom(ctx)
	own := spanContext{traceID: parent.traceID, flags: parent.flags}
	if !parent.valid() && t.sampleRatio > 0 {
		// As in OpenTelemetry's ratio sampler, the trace id's low half decides, so that collectors
		// that sample again by id keep consistent subsets.
		if low := rand.Uint64(); float64(low>>11) < t.sampleRatio*(1<<53) {
			own.flags = flagSampled
			binary.BigEndian.PutUint64(own.traceID[:8], randomNonZero())
			binary.BigEndian.PutUint64(own.traceID[8:], low)
		}
	}
	if !own.sampled() {
		return ctx, nil
	}
	binary.BigEndian.PutUint64(own.spanID[:], randomNonZero())
	return withSpanContext(ctx, own), &span{spanContext: own, parent: parent, kind: kind,
		name: strings.TrimPrefix(method, "/"), started: time.Now(), batcher: t.batcher}
}

func randomNonZero() uint64 { return max(rand.Uint64(), 1) }

// end queues the span for export. Only the first call counts.
func (s *span) end(err error) {
	if s == nil || s.ended.Swap(true) {
		return
	}
	s.duration = time.Since(s.started)
	s.code, s.failed = status.Code(api.Status(err)), err != nil // TR1
	s.batcher.add(s)
}
