package gateway

import (
	"encoding/json"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"testing"

	"google.golang.org/grpc/metadata"
	"google.golang.org/protobuf/encoding/prototext"
	"google.golang.org/protobuf/proto"

	"github.com/codegraphdb/codegraph/api"
	queryv1 "github.com/codegraphdb/codegraph/api/codegraph/query/v1"
)

// offline has no client: a request that reached the cluster would panic.
func offline(o Options) *gateway {
	o.Logger = slog.New(slog.DiscardHandler)
	return New(o).(*gateway)
}

func send(g *gateway, method, target, body string, headers ...string) *httptest.ResponseRecorder {
	r := httptest.NewRequest(method, target, strings.NewReader(body))
	if strings.HasPrefix(target, "/") {
		r.Host = "localhost:7604"
	}
	for h := range slices.Chunk(headers, 2) {
		r.Header.Add(h[0], h[1])
	}
	w := httptest.NewRecorder()
	g.ServeHTTP(w, r)
	return w
}

// TestEveryRouteHasAPolicy ties the table to the OpenAPI document, from which the test of the same
// name in package chaos takes the routes that it tries on a real cluster.
func TestEveryRouteHasAPolicy(t *testing.T) {
	g := offline(Options{})
	others := map[string]access{"/mcp": asCaller, "/api/v1/openapi.json": public, "/ui/*": public,
		"/ui": public, "/": public}
	for _, rt := range g.routes {
		name := rt.method + " " + rt.path
		if rt.access == 0 || rt.timeout == 0 || (rt.bodyLimit > 0) != (rt.method == http.MethodPost) {
			t.Errorf("%s lacks an access rule, a deadline or a body limit", name)
		}
		if rt.summary == "" && others[rt.path] != rt.access {
			t.Errorf("%s is not in the OpenAPI document, so no test checks its policy", name)
		}
		for _, header := range [][]string{{"Origin", "https://evil.example"}, {"Origin", "null"}} {
			if w := send(g, rt.method, rt.path, "{}", header...); w.Code != http.StatusForbidden {
				t.Errorf("%s with %v: status %d", name, header, w.Code)
			}
		}
		if w := send(g, rt.method, "http://evil.example"+rt.path, "{}"); w.Code != 403 {
			t.Errorf("%s for a foreign host: status %d", name, w.Code)
		}
	}
}

func TestHostAndOrigin(t *testing.T) {
	g := offline(Options{Hosts: []string{"Graph.example", "*.corp.example"},
		Origins: []string{"https://tools.example"}})
	const doc = "/api/v1/openapi.json"
	for _, c := range []struct {
		url     string
		headers []string
		want    int
	}{
		{"http://127.0.0.1:7604" + doc, nil, 200},
		{"http://[::1]:7604" + doc, nil, 200},
		{"http://graph.example." + doc, nil, 200},
		{"http://a.corp.example" + doc, nil, 200},
		{"http://evilcorp.example" + doc, nil, 403},
		{"http://localhost.evil.example" + doc, nil, 403},
		{doc, []string{"Origin", "http://localhost:7604"}, 200},
		{doc, []string{"Origin", "http://localhost:3000"}, 403},
		{doc, []string{"Origin", "https://tools.example"}, 200},
		{"/api/v1/repositories", []string{"Sec-Fetch-Site", "cross-site"}, 403},
		{"/ui/search", []string{"Sec-Fetch-Site", "cross-site"}, 200},
	} {
		if w := send(g, "GET", c.url, "", c.headers...); w.Code != c.want {
			t.Errorf("%s %v: status %d, want %d", c.url, c.headers, w.Code, c.want)
		}
	}
	w := send(g, "OPTIONS", "/api/v1/graph/query", "", "Origin", "https://tools.example")
	if w.Code != 204 || w.Header().Get("Access-Control-Allow-Origin") != "https://tools.example" {
		t.Errorf("preflight: %d %v", w.Code, w.Header())
	}
}

func TestBadRequests(t *testing.T) {
	const query, callers = "/api/v1/graph/query", "/api/v1/graph/callers"
	g := offline(Options{})
	for _, c := range []struct {
		method, url, body string
		status            int
		says              string
	}{
		{"GET", "/api/v1/graph", "", 404, "/api/v1/graph/query"},
		{"DELETE", query, "", 405, "GET, POST"},
		{"POST", query, "RETURN 1", 400, `{"query"`},
		{"POST", query, `{"qery": "RETURN 1"}`, 400, "qery"},
		{"POST", query, `{"query": "RETURN 1"} {}`, 400, "after"},
		{"POST", query, `{"options": {"rows": 1}}`, 400, "rows"},
		{"POST", query + "?max_rows=1", `{}`, 400, "not in the URL"},
		{"POST", query, strings.Repeat(" ", cypherLimit+1), 413, "larger"},
		{"POST", callers, "", 400, "empty"},
		{"GET", query + "?query=x&read_only=false", "", 400, "read_only"},
		{"GET", callers + "?symbl=x", "", 400, "symbol"},
		{"GET", callers + "?symbol=%ff", "", 400, "UTF-8"},
		{"GET", callers + "?max_rows=-1", "", 400, "max_rows"},
		{"GET", callers + "?read_mode=fast", "", 400, "strong"},
		{"POST", "/api/v1/webhooks/github", "{}", 403, "webhook-secret-file"},
	} {
		w := send(g, c.method, c.url, c.body)
		var got struct {
			Error struct{ Message, Remedy string }
		}
		err := json.Unmarshal(w.Body.Bytes(), &got)
		if err != nil || w.Code != c.status ||
			!strings.Contains(got.Error.Message+got.Error.Remedy, c.says) {
			t.Errorf("%s %s: %d %s", c.method, c.url, w.Code, w.Body)
		}
	}
	if w := send(g, "GET", callers, "", "Authorization", "Basic eDp5"); w.Code != 401 {
		t.Errorf("basic authentication: status %d", w.Code)
	}
	if !g.buffered.TryAcquire(maxBuffered) {
		t.Fatal("a request kept its memory")
	}
	for size, want := range map[int]int{smallBody: 400, smallBody + 1: 429} {
		if w := send(g, "POST", query, strings.Repeat(" ", size)); w.Code != want {
			t.Errorf("%d bytes without free memory: status %d", size, w.Code)
		}
	}
	if !g.inFlight.TryAcquire(maxInFlight) {
		t.Fatal("a request kept its slot")
	}
	if w := send(g, "GET", callers, ""); w.Code != 429 || w.Header().Get("Retry-After") == "" {
		t.Errorf("overload: %d %v", w.Code, w.Header())
	}
}

func TestQueryString(t *testing.T) {
	var got, want queryv1.SearchRequest
	r := httptest.NewRequest("GET", "/?text=a+b&mode=text&read_mode=strong&kinds=A&kinds=B"+
		"&repo=r&near=n&near_repo=s&max_rows=3", nil)
	if err := parametersOf(got.ProtoReflect().Descriptor()).decode(nil, r, &got); err != nil {
		t.Fatal(err)
	}
	err := prototext.Unmarshal([]byte(`text: "a b" mode: RANKING_TEXT
		filter {repo: "r" kinds: ["A", "B"] near {symbol: "n" repo: "s"}}
		options {mode: READ_MODE_STRONG max_rows: 3}`), &want)
	if err != nil || !proto.Equal(&got, &want) {
		t.Errorf("got %v, want %v: %v", &got, &want, err)
	}
}

func TestCallerAddress(t *testing.T) {
	for remote, want := range map[string][]string{"192.0.2.7:99": {"192.0.2.7"}, "[::1]:99": nil} {
		r := httptest.NewRequest("GET", "/", nil)
		r.RemoteAddr = remote
		ctx, err := callerContext(r, asCaller)
		md, _ := metadata.FromOutgoingContext(ctx)
		if err != nil || !slices.Equal(md.Get(api.ClientAddressHeader), want) {
			t.Errorf("%s: %v, %v", remote, md, err)
		}
	}
}

func TestConsoleFiles(t *testing.T) {
	g := offline(Options{})
	page := send(g, "GET", "/ui/explore?symbol=x", "")
	if !strings.Contains(page.Body.String(), "/ui/main.js") ||
		!strings.Contains(page.Header().Get("Content-Security-Policy"), "script-src 'self';") {
		t.Errorf("%v\n%s", page.Header(), page.Body)
	}
	script := send(g, "GET", "/ui/main.js", "", "Accept-Encoding", "gzip")
	again := send(g, "GET", "/ui/main.js", "", "Accept-Encoding", "gzip", "If-None-Match",
		script.Header().Get("ETag"))
	if script.Header().Get("Content-Encoding") != "gzip" || again.Code != http.StatusNotModified {
		t.Errorf("%v, then status %d", script.Header(), again.Code)
	}
	if w := send(g, "GET", "/ui/../console.go", ""); w.Code != http.StatusNotFound {
		t.Errorf("a file outside the bundle: status %d", w.Code)
	}
}

func FuzzRequests(f *testing.F) {
	f.Add(`{"query": "RETURN $a", "parameters": {"a": [1, 2.5, {"b": null}]}}`)
	f.Add("text=a&vector=1&near=b&as_of=18446744073709551616")
	f.Add("payload=%7B%22ref%22%3A%22refs%2Fheads%2Fmain%22%7D")
	params := parametersOf((*queryv1.SearchRequest)(nil).ProtoReflect().Descriptor())
	f.Fuzz(func(t *testing.T, text string) {
		r := httptest.NewRequest("GET", "/", nil)
		r.URL.RawQuery = text
		_, _, bodyErr := parseCypherRequest([]byte(text))
		_, pushErr := parsePush([]byte(text))
		for _, err := range []error{bodyErr, pushErr, params.decode(nil, r, &queryv1.SearchRequest{})} {
			if err != nil && statusOf(err) != http.StatusBadRequest {
				t.Errorf("status %d: %v", statusOf(err), err)
			}
		}
		remoteOf(text)
	})
}
