package tracing

import (
	"bytes"
	"compress/gzip"
	"context"
	"crypto/tls"
	"crypto/x509"
	"encoding/hex"
	"encoding/pem"
	"errors"
	"io"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"net/url"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"testing"
	"time"

	collectorv1 "go.opentelemetry.io/proto/otlp/collector/trace/v1"
	commonv1 "go.opentelemetry.io/proto/otlp/common/v1"
	resourcev1 "go.opentelemetry.io/proto/otlp/resource/v1"
	tracev1 "go.opentelemetry.io/proto/otlp/trace/v1"
	"google.golang.org/grpc"
	"google.golang.org/grpc/metadata"
	"google.golang.org/protobuf/proto"

	"github.com/codegraphdb/codegraph/graph"
)

const (
	traceHex  = "0af7651916cd43dd8448eb211c80319c"
	parentHex = "b7ad6b7169203331"
	ids       = traceHex + "-" + parentHex
	execute   = "/codegraph.query.v1.QueryService/Execute"
	peerRead  = "/codegraph.peer.v1.ReadService/Read"
)

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// collector decodes exports with the official OTLP types. Read it after Tracer.Close.
type collector struct {
	t       *testing.T
	replies []http.HandlerFunc // to the first requests; later ones succeed

	mu       sync.Mutex
	requests []*http.Request
	exports  []*tracev1.ResourceSpans
}

func (c *collector) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	body, err := io.ReadAll(r.Body)
	if err == nil && r.Header.Get("Content-Encoding") == "gzip" {
		var unzipped io.Reader
		if unzipped, err = gzip.NewReader(bytes.NewReader(body)); err == nil {
			body, err = io.ReadAll(unzipped)
		}
	}
	var req collectorv1.ExportTraceServiceRequest
	if err := errors.Join(err, proto.Unmarshal(body, &req)); err != nil {
		c.t.Error(err)
	}
	c.mu.Lock()
	n := len(c.requests)
	c.requests, c.exports = append(c.requests, r), append(c.exports, req.GetResourceSpans()...)
	c.mu.Unlock()
	if n < len(c.replies) {
		c.replies[n](w, r)
	}
}

func (c *collector) spans() (all []*tracev1.Span) {
	for _, export := range c.exports {
		all = append(all, export.GetScopeSpans()[0].GetSpans()...)
	}
	return all
}

func (c *collector) serve() string {
	server := httptest.NewServer(c)
	c.t.Cleanup(server.Close)
	return server.URL
}

func testEnvironment(env map[string]string) (environment, *bytes.Buffer) {
	log := &bytes.Buffer{}
	return environment{func(name string) string { return env[name] },
		slog.New(slog.NewTextHandler(log, nil))}, log
}

func testTracer(t *testing.T, endpoint string, env map[string]string) (*Tracer, *bytes.Buffer) {
	t.Helper()
	u, err := url.Parse(endpoint)
	must(t, err)
	e, log := testEnvironment(env)
	c := e.config()
	c.firstBackoff = time.Millisecond
	tracer, err := newTracer(Options{Endpoint: u, SampleRatio: 1, Cluster: "prod", Node: "n1",
		Version: "1.2", Logger: e.logger}, c)
	must(t, err)
	t.Cleanup(tracer.Close)
	return tracer, log
}

// flush is Close with enough time for a loaded machine.
func (t *Tracer) flush() { t.batcher.close(30 * time.Second) }

// serve passes a call through the server interceptor.
func (t *Tracer) serve(method, parent string, handler func(context.Context) error) {
	ctx := metadata.NewIncomingContext(context.Background(), metadata.Pairs(traceparent, parent))
	_, _ = t.serveUnary(ctx, nil, &grpc.UnaryServerInfo{FullMethod: method},
		func(ctx context.Context, _ any) (any, error) { return nil, handler(ctx) })
}

func succeed(context.Context) error { return nil }

func text(key, value string) *commonv1.KeyValue {
	return &commonv1.KeyValue{Key: key,
		Value: &commonv1.AnyValue{Value: &commonv1.AnyValue_StringValue{StringValue: value}}}
}

func rpcAttributes(code int64) []*commonv1.KeyValue {
	return []*commonv1.KeyValue{text("rpc.system", "grpc"), {Key: "rpc.grpc.status_code",
		Value: &commonv1.AnyValue{Value: &commonv1.AnyValue_IntValue{IntValue: code}}}}
}

func TestExport(t *testing.T) {
	c := &collector{t: t}
	tracer, _ := testTracer(t, c.serve(), map[string]string{
		"OTEL_RESOURCE_ATTRIBUTES":       "zone = eu%2C1,service.name=other,load=5%,bad=%ff",
		"OTEL_EXPORTER_OTLP_HEADERS":     "authorization=Basic%20YQ==, x-team = db",
		"OTEL_EXPORTER_OTLP_COMPRESSION": "gzip", "OTEL_BSP_SCHEDULE_DELAY": "600000"})
	var sent []string
	before := uint64(time.Now().UnixNano())
	tracer.serve(execute, "00-"+ids+"-03", func(ctx context.Context) error {
		must(t, tracer.callUnary()(ctx, peerRead, nil, nil, nil,
			func(ctx context.Context, _ string, _, _ any, _ *grpc.ClientConn, _ ...grpc.CallOption) error {
				md, _ := metadata.FromOutgoingContext(ctx)
				sent = md.Get(traceparent)
				return nil
			}))
		return graph.Errorf("", graph.KindNotFound, "no symbol called secret")
	})
	tracer.flush()
	spans := c.spans()
	if len(spans) != 2 {
		t.Fatalf("exported %v", spans)
	}
	for _, s := range spans {
		if start, end := s.StartTimeUnixNano, s.EndTimeUnixNano; start < before || end < start ||
			end > uint64(time.Now().Add(time.Second).UnixNano()) {
			t.Errorf("span from %d to %d", start, end)
		}
		s.StartTimeUnixNano, s.EndTimeUnixNano = 0, 0
	}
	traceID, _ := hex.DecodeString(traceHex)
	parentID, _ := hex.DecodeString(parentHex)
	want := &tracev1.ResourceSpans{
		Resource: &resourcev1.Resource{Attributes: []*commonv1.KeyValue{text("bad", "\uFFFD"),
			text("load", "5%"), text("service.instance.id", "n1"), text("service.name", "codegraphd"),
			text("service.namespace", "prod"), text("service.version", "1.2"), text("zone", "eu,1")}},
		ScopeSpans: []*tracev1.ScopeSpans{{Scope: &commonv1.InstrumentationScope{Name: "codegraph"},
			Spans: []*tracev1.Span{
				{TraceId: traceID, SpanId: spans[0].SpanId, ParentSpanId: spans[1].SpanId, Flags: 0x103,
					Name: peerRead[1:], Kind: tracev1.Span_SPAN_KIND_CLIENT, Attributes: rpcAttributes(0),
					Status: &tracev1.Status{}},
				{TraceId: traceID, SpanId: spans[1].SpanId, ParentSpanId: parentID, Flags: 0x303,
					Name: execute[1:], Kind: tracev1.Span_SPAN_KIND_SERVER, Attributes: rpcAttributes(5),
					Status: &tracev1.Status{Code: tracev1.Status_STATUS_CODE_ERROR, Message: "NotFound"}},
			}}}}
	if !proto.Equal(c.exports[0], want) {
		t.Errorf("exported\n%v\nwant\n%v", c.exports[0], want)
	}
	if len(sent) != 1 || sent[0] != "00-"+traceHex+"-"+hex.EncodeToString(spans[0].SpanId)+"-03" {
		t.Errorf("sent traceparent %q", sent)
	}
	if r := c.requests[0]; r.URL.Path != "/v1/traces" || r.Header.Get("X-Team") != "db" ||
		r.Header.Get("Authorization") != "Basic YQ==" || r.Header.Get("Content-Encoding") != "gzip" ||
		r.Header.Get("Content-Type") != protobufType {
		t.Errorf("request to %s with %v", r.URL, r.Header)
	}
}

func TestSampling(t *testing.T) {
	for _, tc := range []struct {
		method, parent string
		ratio          float64
		least, most    int
	}{
		{execute, "", 0, 0, 0},
		{execute, "", 1, 1000, 1000},
		{execute, "", 0.25, 150, 350},
		{execute, "malformed", 1, 1000, 1000},
		{execute, "00-" + ids + "-00", 1, 0, 0},
		{execute, "00-" + ids + "-01", 0, 1000, 1000},
		{peerRead, "", 1, 0, 0},
		{peerRead, "00-" + ids + "-01", 0, 1000, 1000},
		{"/grpc.health.v1.Health/Check", "", 1, 0, 0},
	} {
		tracer := &Tracer{sampleRatio: tc.ratio, batcher: &batcher{queue: make(chan *span, 1000)}}
		for range 1000 {
			tracer.serve(tc.method, tc.parent, succeed)
		}
		if n := len(tracer.batcher.queue); n < tc.least || n > tc.most {
			t.Errorf("%+v: %d spans", tc, n)
		}
	}
}

func TestFailedExports(t *testing.T) {
	fail := func(code int, retryAfter string) http.HandlerFunc {
		return func(w http.ResponseWriter, r *http.Request) {
			w.Header().Set("Retry-After", retryAfter)
			http.Error(w, r.Header.Get("Key"), code)
		}
	}
	reject := func(w http.ResponseWriter, r *http.Request) {
		body, _ := proto.Marshal(&collectorv1.ExportTraceServiceResponse{
			PartialSuccess: &collectorv1.ExportTracePartialSuccess{RejectedSpans: 7,
				ErrorMessage: r.Header.Get("Key")}})
		w.Header().Set("Content-Type", protobufType)
		_, _ = w.Write(body)
	}
	for name, tc := range map[string]struct {
		replies  []http.HandlerFunc
		requests int
		logged   string
	}{
		"transient": {[]http.HandlerFunc{fail(429, "0"), fail(502, ""), fail(503, "x"), fail(504, "")},
			5, ""},
		"permanent":        {[]http.HandlerFunc{fail(401, "")}, 1, "401 Unauthorized"},
		"long Retry-After": {[]http.HandlerFunc{fail(503, "3600")}, 1, "503 Service Unavailable"},
		"partial success":  {[]http.HandlerFunc{reject}, 1, "rejected 7 spans"},
	} {
		c := &collector{t: t, replies: tc.replies}
		tracer, log := testTracer(t, c.serve()+"/custom",
			map[string]string{"OTEL_EXPORTER_OTLP_HEADERS": "key=secret"})
		tracer.serve(execute, "", succeed)
		tracer.flush()
		got := log.String()
		if len(c.requests) != tc.requests || c.requests[0].URL.Path != "/custom" ||
			!strings.Contains(got, tc.logged) || tc.logged == "" && got != "" ||
			strings.Contains(got, "secret") {
			t.Errorf("%s: %d requests, log %q", name, len(c.requests), got)
		}
	}
}

func TestTimeoutIsRetried(t *testing.T) {
	hang := func(_ http.ResponseWriter, r *http.Request) { <-r.Context().Done() }
	c := &collector{t: t, replies: []http.HandlerFunc{hang}}
	tracer, log := testTracer(t, c.serve(), map[string]string{"OTEL_EXPORTER_OTLP_TIMEOUT": "100"})
	tracer.serve(execute, "", succeed)
	tracer.flush()
	c.mu.Lock()
	defer c.mu.Unlock()
	if len(c.requests) < 2 || log.Len() > 0 {
		t.Errorf("%d requests, log %q", len(c.requests), log)
	}
}

func TestMutualTLS(t *testing.T) {
	c := &collector{t: t}
	server := httptest.NewUnstartedServer(c)
	server.TLS = &tls.Config{ClientAuth: tls.RequireAnyClientCert}
	server.StartTLS()
	defer server.Close()
	key, err := x509.MarshalPKCS8PrivateKey(server.TLS.Certificates[0].PrivateKey)
	must(t, err)
	write := func(kind string, der []byte) string {
		file := filepath.Join(t.TempDir(), "file.pem")
		must(t, os.WriteFile(file, pem.EncodeToMemory(&pem.Block{Type: kind, Bytes: der}), 0o600))
		return file
	}
	cert := write("CERTIFICATE", server.Certificate().Raw)
	env := map[string]string{"OTEL_EXPORTER_OTLP_CERTIFICATE": cert,
		"OTEL_EXPORTER_OTLP_TRACES_CLIENT_CERTIFICATE": cert,
		"OTEL_EXPORTER_OTLP_TRACES_CLIENT_KEY":         write("PRIVATE KEY", key)}
	tracer, log := testTracer(t, server.URL, env)
	tracer.serve(execute, "", succeed)
	if tracer.flush(); len(c.spans()) != 1 {
		t.Errorf("%d spans, log %q", len(c.spans()), log)
	}
	e, _ := testEnvironment(env)
	plain := &url.URL{Scheme: "http", Host: server.Listener.Addr().String()}
	if _, err := newTracer(Options{Endpoint: plain}, e.config()); err == nil {
		t.Error("certificates were accepted for an http endpoint")
	}
}
