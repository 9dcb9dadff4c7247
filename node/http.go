package node

import (
	"context"
	"net"
	"net/http"
	"strconv"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/collectors"
	"github.com/prometheus/client_golang/prometheus/promhttp"
)

// DialInProcess connects to the client port without the network. The connection has no privileges.
func (n *Node) DialInProcess(ctx context.Context, _ string) (net.Conn, error) {
	n.servers.inProcessOnce.Do(func() {
		go func() { _ = n.servers.client.Serve(n.servers.inProcess) }() // until the server stops
	})
	return n.servers.inProcess.DialContext(ctx)
}

// RequestMetrics count the requests of the client port and of the HTTP gateway.
type RequestMetrics struct {
	requests  *prometheus.CounterVec
	durations *prometheus.HistogramVec
}

// grpcRoute is the route label of requests on the client port.
const grpcRoute = "grpc"

func newRequestMetrics(registry *prometheus.Registry) *RequestMetrics {
	m := &RequestMetrics{
		requests: prometheus.NewCounterVec(prometheus.CounterOpts{Name: "http_requests_total",
			Help: "Requests by outcome, HTTP route and status. The client port has the route grpc."},
			[]string{"outcome", "route", "code"}),
		durations: prometheus.NewHistogramVec(prometheus.HistogramOpts{
			Name: "http_request_duration_seconds", Buckets: prometheus.ExponentialBuckets(0.0005, 2.5, 13),
			Help: "Latency by route and API: http, or query, write, ingest or other on the client port."},
			[]string{"api", "route"}),
	}
	registry.MustRegister(m.requests, m.durations)
	return m
}

// ObserveHTTP counts a request of the gateway.
func (m *RequestMetrics) ObserveHTTP(route, outcome string, status int, took time.Duration) {
	m.requests.WithLabelValues(outcome, route, strconv.Itoa(status)).Inc()
	m.durations.WithLabelValues("http", route).Observe(took.Seconds())
}

// RequestMetrics returns the metrics that the node's ops port exports.
func (n *Node) RequestMetrics() *RequestMetrics { return n.metrics.service.RequestMetrics }

// GatewayOps returns the metrics of a gateway that runs without a node, and the handler of its ops
// port.
func GatewayOps(problems func() []string) (*RequestMetrics, http.Handler) {
	registry := prometheus.NewRegistry()
	registry.MustRegister(collectors.NewGoCollector(),
		collectors.NewProcessCollector(collectors.ProcessCollectorOpts{}))
	mux := http.NewServeMux()
	mux.Handle("GET /livez", healthHandler(func() (_, _ []string) { return nil, nil }))
	mux.Handle("GET /readyz", healthHandler(func() (_, _ []string) { return problems(), nil }))
	mux.Handle("GET /metrics", promhttp.HandlerFor(registry, promhttp.HandlerOpts{}))
	return newRequestMetrics(registry), mux
}
