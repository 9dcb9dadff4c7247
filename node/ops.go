package node

import (
	"context"
	"fmt"
	"net"
	"net/http"
	"net/http/pprof"
	"os"
	"strings"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/promhttp"
	healthv1 "google.golang.org/grpc/health/grpc_health_v1"

	"github.com/codegraphdb/codegraph/node/settings"
)

// opsHandler serves health, metrics and profiles. The ops port has no TLS: it binds where the
// operator says, loopback by default.
func (n *Node) opsHandler(reg *prometheus.Registry) http.Handler {
	mux := http.NewServeMux()
	live := healthHandler(func() (_, _ []string) { return nil, nil })
	ready := healthHandler(n.judge)
	mux.Handle("GET /livez", live)
	mux.Handle("GET /health", live)
	mux.Handle("GET /readyz", ready)
	mux.Handle("GET /ready", ready)
	mux.Handle("GET /startupz", healthHandler(func() (_, _ []string) {
		return n.startupProblems(), nil
	}))
	mux.Handle("GET /metrics", promhttp.HandlerFor(reg, promhttp.HandlerOpts{}))
	mux.HandleFunc("GET /debug/pprof/", n.private(pprof.Index))
	mux.HandleFunc("GET /debug/pprof/profile", n.private(pprof.Profile))
	mux.HandleFunc("GET /debug/pprof/trace", n.private(pprof.Trace))
	mux.HandleFunc("GET /debug/pprof/symbol", n.private(pprof.Symbol))
	return mux
}

// private serves only loopback clients, in a Kubernetes pod or unless authentication is known to
// be off.
func (n *Node) private(handler http.HandlerFunc) http.HandlerFunc {
	inPod := os.Getenv("KUBERNETES_SERVICE_HOST") != ""
	return func(w http.ResponseWriter, r *http.Request) {
		open := !inPod && n.current.Load() && !n.security.guard.Enforced()
		if !open && !settings.Loopback(r.RemoteAddr) {
			http.Error(w, "profiles are served only to loopback clients", http.StatusForbidden)
			return
		}
		handler(w, r)
	}
}

// runHealth lets the health service of the client port say what /readyz says.
func (n *Node) runHealth(ctx context.Context) {
	tick := time.NewTicker(200 * time.Millisecond)
	defer tick.Stop()
	for {
		state := healthv1.HealthCheckResponse_SERVING
		if len(n.unready()) > 0 {
			state = healthv1.HealthCheckResponse_NOT_SERVING
		}
		n.servers.health.SetServingStatus("", state)
		select {
		case <-ctx.Done():
			return
		case <-tick.C:
		}
	}
}

// healthHandler answers 200 "ok" if there are no problems here, else 503 with one problem a line.
// Those elsewhere follow in either case.
func healthHandler(problems func() (here, elsewhere []string)) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		w.Header().Set("Content-Type", "text/plain; charset=utf-8")
		here, elsewhere := problems()
		if len(here) > 0 {
			w.WriteHeader(http.StatusServiceUnavailable)
		} else {
			here = []string{"ok"}
		}
		fmt.Fprintln(w, strings.Join(append(here, elsewhere...), "\n"))
	})
}

func (n *Node) listen(key, addr string) (net.Listener, error) {
	l, err := n.opts.Host.Open(key, addr)
	if err != nil {
		return nil, fmt.Errorf("%s: %w", key, err)
	}
	return l, nil
}
