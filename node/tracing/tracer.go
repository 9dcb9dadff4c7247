package tracing

import (
	"context"
	"log/slog"
	"net/url"
	"strings"
	"sync/atomic"
	"time"

	"go.opentelemetry.io/otel/attribute"
	otelcodes "go.opentelemetry.io/otel/codes"
	"go.opentelemetry.io/otel/exporters/otlp/otlptrace/otlptracehttp"
	"go.opentelemetry.io/otel/sdk/resource"
	sdk "go.opentelemetry.io/otel/sdk/trace"
	"go.opentelemetry.io/otel/trace"
	"google.golang.org/grpc/status"

	"github.com/codegraphdb/codegraph/api"
)

// Options configure a Tracer.
type Options struct {
	Endpoint    *url.URL // of the collector; nil turns tracing off
	SampleRatio float64  // of requests whose caller has not decided
	Cluster     string
	Node        string
	Version     string
	Logger      *slog.Logger
}

// Tracer records spans and exports them in batches.
type Tracer struct {
	provider *sdk.TracerProvider
	tracer   trace.Tracer
}

// New returns nil if there is no endpoint.
func New(o Options) (*Tracer, error) {
	if o.Endpoint == nil {
		return nil, nil
	}
	endpoint := *o.Endpoint
	if strings.Trim(endpoint.Path, "/") == "" {
		endpoint.Path = "/v1/traces"
	}
	exporter, err := otlptracehttp.New(context.Background(),
		otlptracehttp.WithEndpointURL(endpoint.String()))
	if err != nil {
		return nil, err
	}
	provider := sdk.NewTracerProvider(
		sdk.WithBatcher(&loggingExporter{SpanExporter: exporter, logger: o.Logger}),
		sdk.WithSampler(sdk.ParentBased(sdk.TraceIDRatioBased(o.SampleRatio))),
		sdk.WithResource(resource.NewSchemaless(attribute.String("service.name", "codegraphd"),
			attribute.String("service.namespace", o.Cluster),
			attribute.String("service.instance.id", o.Node),
			attribute.String("service.version", o.Version))))
	return &Tracer{provider: provider, tracer: provider.Tracer("codegraph")}, nil
}

// Close exports the remaining spans if the collector takes them quickly.
func (t *Tracer) Close() {
	if t != nil {
		ctx, cancel := context.WithTimeout(context.Background(), 500*time.Millisecond)
		defer cancel()
		_ = t.provider.Shutdown(ctx)
	}
}

func (t *Tracer) start(ctx context.Context, method string, kind trace.SpanKind) (
	context.Context, trace.Span) {
	return t.tracer.Start(ctx, strings.TrimPrefix(method, "/"), trace.WithSpanKind(kind),
		trace.WithAttributes(attribute.String("rpc.system", "grpc")))
}

func end(span trace.Span, err error) {
	if span.IsRecording() {
		code := status.Code(api.Status(err))
		span.SetAttributes(attribute.Int("rpc.grpc.status_code", int(code)))
		if err != nil {
			span.SetStatus(otelcodes.Error, code.String()) // TR1
		}
	}
	span.End()
}

// loggingExporter logs the first of a series of failures. The SDK would write each to stderr, as
// plain text.
type loggingExporter struct {
	sdk.SpanExporter
	logger  *slog.Logger
	failing atomic.Bool
}

// ExportSpans implements sdk.SpanExporter.
func (e *loggingExporter) ExportSpans(ctx context.Context, spans []sdk.ReadOnlySpan) error {
	err := e.SpanExporter.ExportSpans(ctx, spans)
	if !e.failing.Swap(err != nil) && err != nil {
		e.logger.Warn("cannot export traces; spans are dropped", "err", err)
	}
	return nil
}
