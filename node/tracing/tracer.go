package tracing

import (
	"log/slog"
	"maps"
	"net/url"
	"os"
	"time"
)

// flushTimeout limits how long Close waits for the collector.
const flushTimeout = 500 * time.Millisecond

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
	sampleRatio float64
	batcher     *batcher
	exporter    *exporter
}

// New returns nil if there is no endpoint. It reads further settings from OTEL_* variables.
func New(o Options) (*Tracer, error) {
	if o.Endpoint == nil {
		return nil, nil
	}
	return newTracer(o, environment{os.Getenv, o.Logger}.config())
}

func newTracer(o Options, c config) (*Tracer, error) {
	maps.Copy(c.resource, map[string]string{"service.name": "codegraphd",
		"service.namespace": o.Cluster, "service.instance.id": o.Node, "service.version": o.Version})
	e, err := newExporter(o, c)
	if err != nil {
		return nil, err
	}
	return &Tracer{sampleRatio: o.SampleRatio, exporter: e,
		batcher: startBatcher(c.batch, e.export, o.Logger)}, nil
}

// Close exports the remaining spans if the collector takes them quickly.
func (t *Tracer) Close() {
	if t != nil {
		t.batcher.close(flushTimeout)
		t.exporter.client.CloseIdleConnections()
	}
}
