package gateway

import (
	"context"
	"log/slog"
	"net"
	"net/http"
	"slices"
	"strings"
	"time"

	"golang.org/x/sync/semaphore"
	"google.golang.org/grpc/metadata"

	"github.com/codegraphdb/codegraph"
	"github.com/codegraphdb/codegraph/api"
	"github.com/codegraphdb/codegraph/graph"
)

const (
	op = "gateway"
	// maxInFlight limits the requests in progress.
	maxInFlight = 256
	// maxBuffered limits the memory of large bodies and results; those up to smallBody are free.
	maxBuffered = 128 << 20
	smallBody   = 256 << 10
	// transferTimeout is the time that a client has to send a body, or to receive one.
	transferTimeout = 30 * time.Second
)

// Options configure a gateway.
type Options struct {
	// Client must have no credentials of its own (G1).
	Client *codegraph.Client
	// Hosts are the names accepted in the Host header, besides localhost and IP addresses. "*"
	// accepts any, and "*.example.com" any subdomain.
	Hosts []string
	// Origins may call the API from a browser, besides the gateway's own.
	Origins  []string
	Webhooks Webhooks
	// OIDCIssuer, if set, is announced to OAuth clients.
	OIDCIssuer string
	Version    string
	Logger     *slog.Logger
	// Observe, if set, is called after each request.
	Observe func(route, outcome string, status int, took time.Duration)
}

type gateway struct {
	Options
	routes   []*route
	inFlight *semaphore.Weighted
	buffered *semaphore.Weighted
}

// New returns the handler of all routes.
func New(opts Options) http.Handler {
	g := &gateway{Options: opts, inFlight: semaphore.NewWeighted(maxInFlight),
		buffered: semaphore.NewWeighted(maxBuffered)}
	g.routes = g.table()
	return g
}

// ServeHTTP implements http.Handler.
func (g *gateway) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	began := time.Now()
	out := &recorder{ResponseWriter: w, status: http.StatusOK}
	w.Header().Set("X-Content-Type-Options", "nosniff")
	w.Header().Set("Cache-Control", "no-store")
	route, err := g.serve(out, r)
	outcome := "ok"
	if err != nil {
		outcome = strings.ReplaceAll(graph.KindOf(err).String(), " ", "_")
		if statusOf(err) == http.StatusUnauthorized {
			w.Header().Set("WWW-Authenticate", g.challenge(r))
		}
		writeError(out, err)
	} else if out.status >= http.StatusBadRequest {
		outcome = "invalid"
	}
	if g.Observe != nil {
		g.Observe(route, outcome, out.status, time.Since(began))
	}
}

// serve handles a request, and returns the name of its route for metrics.
func (g *gateway) serve(w http.ResponseWriter, r *http.Request) (string, error) {
	const unmatched = "unmatched"
	control := http.NewResponseController(w)
	if r.ContentLength != 0 {
		_ = control.SetReadDeadline(time.Now().Add(transferTimeout)) // readBody lifts it
	}
	if err := g.checkHost(r.Host); err != nil {
		return unmatched, err
	}
	rt, allowed := g.find(r)
	if err := g.checkOrigin(w.Header(), r, rt); err != nil {
		return unmatched, err
	}
	switch {
	case len(allowed) == 0:
		return unmatched, graph.Errorf(op, graph.KindNotFound, "no route %.200q", r.URL.Path).
			WithRemedy("GET /api/v1/openapi.json lists the routes; Cypher is at /api/v1/graph/query")
	case rt == nil:
		return unmatched, otherMethod(w, r, allowed)
	}
	release, err := g.admit(r, rt)
	if err != nil {
		return rt.path, err
	}
	defer release()
	ctx, err := callerContext(r, rt.access)
	if err != nil {
		return rt.path, err
	}
	ctx, cancel := context.WithTimeout(ctx, rt.timeout)
	defer cancel()
	_ = control.SetWriteDeadline(time.Now().Add(rt.timeout + transferTimeout)) // not every writer can
	r = r.WithContext(ctx)
	r.Body = http.MaxBytesReader(w, r.Body, rt.bodyLimit)
	return rt.path, rt.serve(w, r)
}

// find returns the route of a request, and all methods that its path has.
func (g *gateway) find(r *http.Request) (found *route, allowed []string) {
	for _, rt := range g.routes {
		if !rt.matches(r.URL.Path) {
			continue
		}
		allowed = append(allowed, rt.method)
		if rt.method == r.Method || rt.method == http.MethodGet && r.Method == http.MethodHead {
			found = rt
		}
	}
	return found, allowed
}

// otherMethod answers a CORS preflight, and refuses any other method that a path lacks.
func otherMethod(w http.ResponseWriter, r *http.Request, allowed []string) error {
	methods := strings.Join(slices.Sorted(slices.Values(allowed)), ", ")
	w.Header().Set("Allow", methods)
	if r.Method != http.MethodOptions {
		return withStatus(http.StatusMethodNotAllowed,
			invalid("method %.20q is not allowed here", r.Method).WithRemedy("use %s", methods))
	}
	w.Header().Set("Access-Control-Allow-Methods", methods)
	w.Header().Set("Access-Control-Allow-Headers", r.Header.Get("Access-Control-Request-Headers"))
	w.Header().Set("Access-Control-Max-Age", "600")
	w.WriteHeader(http.StatusNoContent)
	return nil
}

// admit reserves a slot for a request, and memory for its body, which is read before its caller is
// known.
func (g *gateway) admit(r *http.Request, rt *route) (release func(), err error) {
	size := rt.bodyLimit
	if r.ContentLength >= 0 {
		size = min(size, r.ContentLength)
	}
	size = max(0, size-smallBody)
	if g.inFlight.TryAcquire(1) {
		if g.buffered.TryAcquire(size) {
			return func() { g.inFlight.Release(1); g.buffered.Release(size) }, nil
		}
		g.inFlight.Release(1)
	}
	return nil, graph.Errorf(op, graph.KindLimit, "too many requests are in progress").
		WithReason(graph.ReasonOverloaded)
}

// callerContext returns a context whose calls act as the caller of a request (G1).
func callerContext(r *http.Request, a access) (context.Context, error) {
	ctx := r.Context()
	if host, _, err := net.SplitHostPort(r.RemoteAddr); err == nil && !net.ParseIP(host).IsLoopback() {
		ctx = metadata.AppendToOutgoingContext(ctx, api.ClientAddressHeader, host)
	}
	header := r.Header.Values("Authorization")
	if a != asCaller || len(header) == 0 {
		return ctx, nil
	}
	scheme, token, _ := strings.Cut(header[0], " ")
	token = strings.TrimSpace(token)
	if len(header) > 1 || !strings.EqualFold(scheme, "bearer") || token == "" ||
		strings.ContainsFunc(token, func(r rune) bool { return r <= ' ' || r > '~' }) {
		return nil, graph.Errorf(op, graph.KindUnauthorized,
			`the Authorization header must be one "Bearer TOKEN"`)
	}
	return codegraph.WithAuthToken(ctx, token), nil
}

// recorder remembers the status of a response.
type recorder struct {
	http.ResponseWriter
	status int
}

// WriteHeader implements http.ResponseWriter.
func (r *recorder) WriteHeader(status int) {
	r.status = status
	r.ResponseWriter.WriteHeader(status)
}

// Unwrap lets http.ResponseController reach the connection.
func (r *recorder) Unwrap() http.ResponseWriter { return r.ResponseWriter }
