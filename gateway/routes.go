package gateway

import (
	"bytes"
	"context"
	"io"
	"net/http"
	"strings"
	"time"

	"google.golang.org/grpc/metadata"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/reflect/protoreflect"

	"github.com/codegraphdb/codegraph"
	"github.com/codegraphdb/codegraph/api"
	adminv1 "github.com/codegraphdb/codegraph/api/codegraph/admin/v1"
	"github.com/codegraphdb/codegraph/gateway/console"
	"github.com/codegraphdb/codegraph/gateway/tools"
	"github.com/codegraphdb/codegraph/graph"
	"github.com/codegraphdb/codegraph/internal/render"
)

// access is how a route is guarded.
type access uint8

const (
	asCaller access = iota + 1 // the cluster checks the caller's token
	signed                     // the gateway checks the webhook secret
	public                     // nothing of the graph or the cluster
)

const (
	adminTimeout    = 15 * time.Second
	queryTimeout    = 30 * time.Second
	analysisTimeout = 2 * time.Minute

	requestLimit = 1 << 20
	cypherLimit  = 8 << 20  // bulk parameters
	checkLimit   = 16 << 20 // changed files
)

// route is one method of one path (G2).
type route struct {
	method, path string // a path that ends in * is a prefix
	access       access
	timeout      time.Duration
	bodyLimit    int64
	serve        func(http.ResponseWriter, *http.Request) error

	// A route with a summary is in the OpenAPI document.
	summary           string
	request, response protoreflect.MessageDescriptor // nil for hand-written schemas
	describe          func(d *document, operation object)
}

func (rt *route) matches(path string) bool {
	if prefix, ok := strings.CutSuffix(rt.path, "*"); ok {
		return strings.HasPrefix(path, prefix)
	}
	return path == rt.path
}

func (g *gateway) table() []*route {
	c := g.Client
	var all []*route
	add := func(timeout time.Duration, prefix string, groups ...[]*route) {
		for _, group := range groups {
			for _, rt := range group {
				rt.path, rt.timeout = prefix+rt.path, timeout
				all = append(all, rt)
			}
		}
	}
	add(adminTimeout, "/api/v1/repositories",
		get("", "List repositories", func(ctx context.Context, req *adminv1.ListRepositoriesRequest) (
			*adminv1.ListRepositoriesResponse, error) {
			return c.Repositories(ctx, req.GetName())
		}),
		post("/sync", "Queue an ingest from a repository's source, or set its source",
			g.addJob))
	add(queryTimeout, "/api/v1/graph", g.cypherRoutes(),
		read("/search", "Search by text and meaning", c.Search),
		read("/symbols", "Find symbols by name", c.SearchSymbols),
		read("/symbol", "Get one symbol", c.GetSymbol),
		read("/source", "Get the source of a symbol or file", c.GetSource),
		read("/callers", "List the callers of a symbol", c.Callers),
		read("/callees", "List what a symbol calls", c.Callees),
		read("/neighbors", "List the edges of a symbol", c.Neighbors),
		read("/impact", "List what depends on a symbol, by distance", c.Impact),
		read("/path", "Find a shortest path between two symbols", c.FindPath))
	add(analysisTimeout, "/api/v1/analyze", analysisRoutes(c)...)
	add(adminTimeout, "/api/v1", clusterRoutes(c)...)
	add(adminTimeout, "/api/v1/webhooks", g.webhookRoutes())
	add(analysisTimeout, "", []*route{{method: http.MethodPost, path: "/mcp", access: asCaller,
		bodyLimit: requestLimit, serve: g.mcp()}})
	add(adminTimeout, "", g.metadataRoutes(), static("/api/v1/openapi.json", g.openAPI()),
		static("/ui/*", console.Handler("/ui/")),
		static("/ui", http.RedirectHandler("/ui/", http.StatusFound)),
		static("/", http.RedirectHandler("/ui/", http.StatusFound)))
	return all
}

// addJob marks the call as relayed, so that a node does not let it name any path on the grounds
// that the gateway, or a proxy before it, is on loopback.
func (g *gateway) addJob(ctx context.Context, req *adminv1.AddJobRequest) (
	*adminv1.AddJobResponse, error) {
	ctx = metadata.AppendToOutgoingContext(ctx, api.ClientAddressHeader, "127.0.0.1")
	return g.Client.AddJob(ctx, req)
}

func analysisRoutes(c *codegraph.Client) [][]*route {
	check := post("/check", "Check a change against policies", c.CheckChange)
	check[0].bodyLimit = checkLimit
	return [][]*route{
		read("/dead-code", "Find unreachable code", c.FindDeadCode),
		read("/cycles", "Find dependency cycles", c.FindCycles),
		read("/hotspots", "Rank complex, central and untested functions", c.FindHotspots),
		read("/clones", "Find duplicated functions", c.FindClones),
		read("/architecture", "Get package dependencies and communities", c.GetArchitecture),
		read("/diff", "Compare two revisions", c.DiffRevisions),
		read("/plan", "Plan a refactoring", c.PlanRefactoring),
		check,
	}
}

func clusterRoutes(c *codegraph.Client) [][]*route {
	return [][]*route{
		get("/whoami", "Get the caller's identity and grants", noInput(c.WhoAmI)),
		get("/cluster/status", "Get the state of the cluster", noInput(c.Status)),
		get("/cluster/nodes", "List nodes", noInput(c.Nodes)),
		get("/cluster/shards", "List shards and their replicas",
			noInput(func(ctx context.Context) (*adminv1.ListShardsResponse, error) {
				return c.Shards(ctx, false)
			})),
		get("/cluster/placement", "Get the rebalancing policy and plan", noInput(c.Placement)),
		get("/cluster/backups", "List recent backups and the schedule", noInput(c.BackupStatus)),
		jobsRoute(c),
		authRoute(c),
	}
}

// authRoute lets the console ask for a token before a request fails.
func authRoute(c *codegraph.Client) []*route {
	serve := func(w http.ResponseWriter, r *http.Request) error {
		_, err := c.WhoAmI(r.Context())
		refused := graph.IsKind(err, graph.KindUnauthorized) || graph.IsKind(err, graph.KindForbidden)
		if err != nil && !refused {
			return err
		}
		return writeJSON(w, http.StatusOK, object{"token_required": refused})
	}
	return []*route{{method: http.MethodGet, path: "/auth", access: public, serve: serve,
		summary: "Find out whether requests need a token",
		describe: func(_ *document, operation object) {
			operation["security"] = []object{}
			respond(operation, "200", record(object{"token_required": typed("boolean")}))
		}}}
}

// jobsRoute lists the jobs among the cluster's operations.
func jobsRoute(c *codegraph.Client) []*route {
	serve := func(w http.ResponseWriter, r *http.Request) error {
		operations, err := c.Operations(r.Context(), "")
		if err != nil {
			return err
		}
		jobs := []render.Message{}
		for _, o := range operations {
			if job := new(adminv1.Job); o.GetMetadata().UnmarshalTo(job) == nil {
				jobs = append(jobs, render.Message{Proto: job})
			}
		}
		return writeJSON(w, http.StatusOK, object{"jobs": jobs})
	}
	return []*route{{method: http.MethodGet, path: "/cluster/jobs", access: asCaller, serve: serve,
		summary: "List queued, running and recent ingest jobs",
		describe: func(d *document, operation object) {
			respond(operation, "200", d.jobs())
		}}}
}

// call is a method of the client.
type call[Req, Resp proto.Message] = func(context.Context, Req) (Resp, error)

// noInput adapts a method without arguments; StatusRequest is an empty message.
func noInput[Resp proto.Message](
	f func(context.Context) (Resp, error)) call[*adminv1.StatusRequest, Resp] {
	return func(ctx context.Context, _ *adminv1.StatusRequest) (Resp, error) { return f(ctx) }
}

// get serves a call whose request is in the query string.
func get[Req, Resp proto.Message](path, summary string, f call[Req, Resp]) []*route {
	var req Req
	params := parametersOf(req.ProtoReflect().Descriptor())
	return unary(&route{method: http.MethodGet, path: path, summary: summary}, params.decode, f)
}

// post serves a call whose request is the body.
func post[Req, Resp proto.Message](path, summary string, f call[Req, Resp]) []*route {
	return unary(&route{method: http.MethodPost, path: path, summary: summary,
		bodyLimit: requestLimit}, decodeMessage, f)
}

// read serves a call that changes nothing by both methods.
func read[Req, Resp proto.Message](path, summary string, f call[Req, Resp]) []*route {
	return append(get(path, summary, f), post(path, summary, f)...)
}

func unary[Req, Resp proto.Message](rt *route, decode decoder, f call[Req, Resp]) []*route {
	var req Req
	var resp Resp
	rt.access = asCaller
	rt.request, rt.response = req.ProtoReflect().Descriptor(), resp.ProtoReflect().Descriptor()
	rt.serve = func(w http.ResponseWriter, r *http.Request) error {
		in := req.ProtoReflect().New().Interface().(Req)
		if err := decode(w, r, in); err != nil {
			return err
		}
		out, err := f(r.Context(), in)
		if err != nil {
			return err
		}
		return writeJSON(w, http.StatusOK, render.Message{Proto: out})
	}
	return []*route{rt}
}

func static(path string, h http.Handler) []*route {
	return []*route{{method: http.MethodGet, path: path, access: public,
		serve: func(w http.ResponseWriter, r *http.Request) error {
			h.ServeHTTP(w, r)
			return nil
		}}}
}

// mcp serves the tools. It checks the token first, because MCP clients look for a 401.
func (g *gateway) mcp() func(http.ResponseWriter, *http.Request) error {
	h := tools.Handler(tools.Fixed(g.Client), g.Version)
	return func(w http.ResponseWriter, r *http.Request) error {
		if _, err := g.Client.WhoAmI(r.Context()); err != nil {
			return err
		}
		body, err := readBody(w, r)
		if err != nil {
			return err
		}
		r.Body = io.NopCloser(bytes.NewReader(body))
		h.ServeHTTP(w, r)
		return nil
	}
}
