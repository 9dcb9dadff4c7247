package node

import (
	"net"
	"runtime"
	runtimemetrics "runtime/metrics"
	"slices"
	"strings"
	"sync"
	"syscall"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/codegraphdb/codegraph/cluster/jobs"
)

// serviceMetrics have the generic names that dashboards for any service expect.
type serviceMetrics struct {
	*RequestMetrics
	operations *prometheus.CounterVec
}

func newServiceMetrics(n *Node, registry *prometheus.Registry) *serviceMetrics {
	m := &serviceMetrics{
		RequestMetrics: newRequestMetrics(registry),
		operations: prometheus.NewCounterVec(prometheus.CounterOpts{Name: "graph_operations_total",
			Help: "Successful requests to the query, write and ingest APIs."}, []string{"api"}),
	}
	// A counter that appears with its first event has no rate for that event.
	for _, outcome := range []string{"ok", "internal", "unavailable", "deadline"} {
		m.requests.WithLabelValues(outcome, grpcRoute, "")
	}
	clients := &countingListener{Listener: n.servers.clientL}
	if n.opts.Host.NewServer == nil {
		n.servers.clientL = clients
	}
	registry.MustRegister(m.operations,
		prometheus.NewGaugeFunc(prometheus.GaugeOpts{Name: "active_connections",
			Help: "Open connections to the client port."}, clients.count),
		prometheus.NewGaugeFunc(prometheus.GaugeOpts{Name: "memory_usage_bytes",
			Help: "Memory that the Go runtime holds; excludes the storage engine's caches."}, goMemory))
	return m
}

func (m *serviceMetrics) observe(method, outcome string, seconds float64) {
	api, _, _ := strings.Cut(strings.TrimPrefix(method, "/codegraph."), ".")
	if api != "query" && api != "write" && api != "ingest" {
		api = "other"
	} else if outcome == "ok" {
		m.operations.WithLabelValues(api).Inc()
	}
	m.requests.WithLabelValues(outcome, grpcRoute, "").Inc()
	m.durations.WithLabelValues(api, grpcRoute).Observe(seconds)
}

func goMemory() float64 {
	s := []runtimemetrics.Sample{{Name: "/memory/classes/total:bytes"},
		{Name: "/memory/classes/heap/released:bytes"}}
	runtimemetrics.Read(s)
	return float64(s[0].Value.Uint64() - s[1].Value.Uint64())
}

// countingListener counts open connections without wrapping them: gRPC tunes a *net.TCPConn.
type countingListener struct {
	net.Listener
	mu    sync.Mutex
	conns []syscall.RawConn
	live  int // after the last pruning
}

// Accept implements net.Listener.
func (l *countingListener) Accept() (net.Conn, error) {
	conn, err := l.Listener.Accept()
	if c, ok := conn.(syscall.Conn); ok {
		if raw, err := c.SyscallConn(); err == nil {
			l.mu.Lock()
			defer l.mu.Unlock()
			if l.conns = append(l.conns, raw); len(l.conns) > 2*l.live {
				l.prune()
			}
		}
	}
	return conn, err
}

func (l *countingListener) prune() {
	l.conns = slices.DeleteFunc(l.conns, func(c syscall.RawConn) bool {
		return c.Control(func(uintptr) {}) != nil
	})
	l.live = len(l.conns)
}

func (l *countingListener) count() float64 {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.prune()
	return float64(l.live)
}

var (
	figBuild = gauge("codegraph_build_info", "Always 1; the labels describe the program.",
		"version", "go_version")
	figSupported = gauge("codegraph_cluster_version_supported",
		"Newest cluster version that this node supports.")
	figMemoryLimit = gauge("codegraph_memory_limit_bytes", "The memory-limit setting.")
	figScheduled   = gauge("codegraph_backup_interval_seconds",
		"Interval of the backup schedule; absent without one.")
	figJobs    = gauge("codegraph_jobs", "Unfinished jobs of the cluster, by state.", "state")
	figBacklog = gauge("codegraph_job_backlog",
		"Repositories with a queued or running job that any worker could take; the workers needed.")
)

func (c *nodeCollector) collectDeployment(send func(figure, float64, ...string)) {
	n, snap := c.node, c.node.meta.state.Snapshot()
	send(figBuild, 1, n.opts.Version, runtime.Version())
	send(figSupported, float64(n.supportedVersion()))
	send(figMemoryLimit, float64(n.opts.MemoryLimit))
	if every := snap.Backups().Schedule.Every; every > 0 {
		send(figScheduled, every.Seconds())
	}
	states, backlog := map[jobs.State]float64{}, map[string]bool{}
	for _, j := range snap.Jobs().Open {
		states[j.State]++
		if !j.Source.Local() {
			backlog[j.Source.Repo] = true
		}
	}
	send(figJobs, states[jobs.Queued], string(jobs.Queued))
	send(figJobs, states[jobs.Running], string(jobs.Running))
	send(figBacklog, float64(len(backlog)))
}
