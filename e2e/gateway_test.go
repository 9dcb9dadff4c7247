package e2e

import (
	"bufio"
	"context"
	"crypto/hmac"
	"crypto/sha256"
	"crypto/tls"
	"crypto/x509"
	"encoding/json"
	"fmt"
	"io"
	"net"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"testing"

	"github.com/codegraphdb/codegraph/internal/localcluster"
)

const shopSource = `package shop

// Store holds items.
type Store struct{ items []string }

// Put puts an item on the shelf.
func (s *Store) Put(item string) { s.items = append(s.items, audit(item)) }

func audit(item string) string { return item }

// Checkout ends a purchase.
func Checkout(s *Store) { s.Put("receipt") }
`

// web is a secured cluster with the repositories shop and secret, and the users reader (of shop)
// and writer (of all).
type web struct {
	*secured
	url    string
	client *http.Client
}

func newWeb(t *testing.T, nodes int, args ...string) *web {
	secrets := filepath.Join(t.TempDir(), "secrets")
	must(t, os.WriteFile(secrets, []byte("old\ns3cret\n"), 0o600))
	s := newSecured(t, filepath.Join(programs, "codegraphd"), nodes, nodes,
		append(args, "--webhook-secret-file="+secrets)...)
	s.write("shop/shop.go", shopSource)
	s.write("shop/shop_test.go", "package shop\n\nimport \"testing\"\n\n"+
		"func TestPut(t *testing.T) { new(Store).Put(\"x\") }\n")
	s.write("shop/<img src=x onerror=alert(2)>.go",
		"package shop\n\n// Marked has <script>alert(1)</script> in it.\nfunc Marked() {}\n")
	s.write("secret/secret.go", "package secret\n\nfunc Classified() {}\n")
	w := &web{secured: s, url: "http://" + s.HTTPAddress(0), client: http.DefaultClient}
	w.ingest("shop")
	w.ingest("secret")
	s.addUser("reader", "reader", "shop")
	s.addUser("writer", "writer", "*")
	return w
}

func (w *web) ingest(name string) {
	w.write(name+"/go.mod", "module example.test/"+name+"\n")
	w.tool(w.as("admin", "ingest", w.path(name), "--name", name)...)
}

func (w *web) token(user string) string { return strings.TrimSpace(w.read(user + ".token")) }

type response struct {
	status int
	header http.Header
	body   string
}

// send makes a request such as "GET /path" as a user; without a token if the user is empty.
func (w *web) send(user, route, body string, headers ...string) response {
	w.t.Helper()
	method, path, _ := strings.Cut(route, " ")
	req := checked(http.NewRequest(method, w.url+path, strings.NewReader(body)))(w.t)
	if user != "" {
		req.Header.Set("Authorization", "Bearer "+w.token(user))
	}
	req.Header.Set("Content-Type", "application/json")
	req.Header.Set("Accept", "application/json, text/event-stream")
	for h := range slices.Chunk(headers, 2) {
		req.Header.Set(h[0], h[1])
	}
	resp := checked(w.client.Do(req))(w.t)
	defer func() { _ = resp.Body.Close() }()
	return response{resp.StatusCode, resp.Header, string(checked(io.ReadAll(resp.Body))(w.t))}
}

func (r response) want(t *testing.T, status int, text string) {
	t.Helper()
	if r.status != status || !strings.Contains(r.body, text) {
		t.Errorf("want status %d and %q, got %d: %.600s", status, text, r.status, r.body)
	}
}

const queryRoute = "POST /api/v1/graph/query"

func toolCall(name, arguments string) string {
	return fmt.Sprintf(`{"jsonrpc": "2.0", "id": 2, "method": "tools/call", `+
		`"params": {"name": %q, "arguments": %s}}`, name, arguments)
}

func TestGateway(t *testing.T) {
	t.Parallel()
	w := newWeb(t, 1)
	for name, test := range map[string]func(*web, *testing.T){"policies": (*web).testPolicies,
		"queries": (*web).testQueries, "webhooks": (*web).testWebhooks,
		"standalone": (*web).testStandalone} {
		t.Run(name, func(sub *testing.T) {
			w.t = sub
			defer func() { w.t = t }()
			test(w, sub)
		})
	}
	counted := w.samples(0, "http_requests_total")
	if counted[`{code="401",outcome="unauthorized",route="/api/v1/graph/query"}`] == 0 {
		t.Errorf("http_requests_total: %v", counted)
	}
}

// testPolicies tries every route without a token, with a wrong one and with a reader's.
func (w *web) testPolicies(t *testing.T) {
	var doc struct{ Paths map[string]map[string]any }
	must(t, json.Unmarshal([]byte(w.send("", "GET /api/v1/openapi.json", "").body), &doc))
	doc.Paths["/mcp"] = map[string]any{"post": nil}
	w.write("wrong.token", "cg_wrong")
	privileged := strings.Fields("nodes shards placement backups sync")
	for path, methods := range doc.Paths {
		for method := range methods {
			route, body := strings.ToUpper(method)+" "+path, ""
			if method == "post" {
				body = "{}"
			}
			anonymous, wrong := w.send("", route, body), w.send("wrong", route, body)
			reader := w.send("reader", route, body)
			switch {
			case path == "/api/v1/auth":
				anonymous.want(t, 200, `{"token_required":true}`)
			case anonymous.status != 401 || wrong.status != 401:
				t.Errorf("%s: %d without a token, %d with a wrong one", route, anonymous.status, wrong.status)
			case strings.Contains(path, "/webhooks/"):
				w.send("admin", route, body).want(t, 401, "signature")
			case (reader.status == 403) != slices.Contains(privileged, filepath.Base(path)),
				reader.status == 401, reader.status >= 500, strings.Contains(reader.body, "Classified"):
				t.Errorf("%s for a reader: %d %.300s", route, reader.status, reader.body)
			}
		}
	}
}

func (w *web) testQueries(t *testing.T) {
	const count = `{"query": "MATCH (f:Function {name: $name}) RETURN count(f) * 1.0 AS n",
		"parameters": {"name": "Classified"}, "objects": true, "options": {"mode": "READ_MODE_STRONG"}}`
	w.send("writer", queryRoute, count).want(t, 200, `"rows":[{"n":1.0}]`)
	w.send("reader", queryRoute, count).want(t, 200, `"rows":[{"n":0.0}]`)
	explore := toolCall("relations", `{"symbol": "Classified"}`)
	w.send("writer", "POST /mcp", explore).want(t, 200, "secret.go:3")
	w.send("reader", "POST /mcp", explore).want(t, 200, `"isError":true`)
	w.send("reader", "GET /api/v1/graph/callers?symbol=Store.Put", "").want(t, 200, `"Checkout"`)
	w.send("reader", "GET /api/v1/graph/callers?symbol=Nowhere", "").want(t, 404, "not_found")
	w.send("reader", "GET /api/v1/analyze/dead-code?repo=shop", "").want(t, 200, `"trailer"`)
	w.send("reader", queryRoute, `{"query": "RETURN ("}`).want(t, 400, `"line":1`)
	w.send("reader", queryRoute, `{"query": "MATCH (a)-[*2]-(b) RETURN count(b)",
		"options": {"max_edges": 1}}`).want(t, 422, "EDGE_BUDGET")

	const create = `{"query": "CREATE (:Note)"}`
	w.send("reader", queryRoute, create).want(t, 403, "writer")
	w.send("writer", "GET /api/v1/graph/query?query=CREATE+(:Note)", "").want(t, 400, "read-only")
	w.send("writer", queryRoute, `{"query": "CALL dbms.killQuery('x') YIELD id RETURN id",
		"read_only": true}`).want(t, 400, "read-only")
	for range 2 {
		w.send("writer", queryRoute, create, "Idempotency-Key", "k").
			want(t, 200, `"vertices_created":"1"`)
	}
	w.send("writer", queryRoute, `{"query": "MATCH (n:Note) RETURN count(n)"}`).want(t, 200, "[[1]]")
}

func (w *web) testWebhooks(t *testing.T) {
	tr := &tree{dir: t.TempDir(), repo: "hooked", base: 1}
	tr.commit(t, 1)
	source := filepath.Join(tr.dir, tr.repo)
	w.tool(w.as("admin", "repo", "add", source, "--name", tr.repo)...)
	done := func(n int) {
		wait(t, readyWithin, "a finished job", func() bool {
			return strings.Count(w.send("admin", "GET /api/v1/cluster/jobs", "").body, "STATE_DONE") == n
		})
	}
	done(1)
	push := fmt.Sprintf(`{"ref": "refs/heads/main", "after": "a1",
		"repository": {"default_branch": "main", "clone_url": %q}}`, source)
	deliver := func(event, secret string) response {
		mac := hmac.New(sha256.New, []byte(secret))
		mac.Write([]byte(push))
		return w.send("", "POST /api/v1/webhooks/github", push, "X-GitHub-Event", event,
			"X-Hub-Signature-256", fmt.Sprintf("sha256=%x", mac.Sum(nil)))
	}
	deliver("push", "guess").want(t, 401, "signature")
	deliver("ping", "s3cret").want(t, 200, `"jobs":[]`)
	deliver("push", "s3cret").want(t, 200, `"repo":"hooked"`)
	done(2)
	w.send("", "POST /api/v1/webhooks/gitlab", push, "X-Gitlab-Event", "Push Hook",
		"X-Gitlab-Token", "old").want(t, 200, `"repo":"hooked"`)
	done(3)
	w.send("writer", "POST /api/v1/repositories/sync", `{"repo": "hooked"}`).want(t, 200, `"job"`)
	done(4)
	if strings.Contains(w.logs(), "s3cret") {
		t.Error("a webhook secret is in the log")
	}
}

// testStandalone serves HTTPS from `codegraphd gateway`.
func (w *web) testStandalone(t *testing.T) {
	l := checked(net.Listen("tcp", "127.0.0.1:0"))(t)
	must(t, l.Close())
	p := run(t.Context(), "codegraphd", "gateway", "--address", w.Addresses()[0], "--tls-ca",
		w.path("ca.crt"), "--listen-http", l.Addr().String(), "--listen-ops", "127.0.0.1:0",
		"--http-tls-cert", w.path("node.crt"), "--http-tls-key", w.path("node.key"))
	roots := x509.NewCertPool()
	roots.AppendCertsFromPEM([]byte(w.read("ca.crt")))
	other := &web{w.secured, "https://" + l.Addr().String(),
		&http.Client{Transport: &http.Transport{TLSClientConfig: &tls.Config{RootCAs: roots}}}}
	wait(t, readyWithin, "the gateway", func() bool {
		resp, err := other.client.Head(other.url + "/ui/")
		return err == nil && resp.Body.Close() == nil
	})
	other.send("", queryRoute, `{"query": "RETURN 7"}`).want(t, 401, "unauthorized")
	other.send("reader", queryRoute, `{"query": "RETURN 7"}`).want(t, 200, "[[7]]")
	for _, gateway := range []*web{w, other} {
		gateway.send("admin", "POST /api/v1/repositories/sync", fmt.Sprintf(
			`{"repo": "local", "source": {"url": %q}}`, w.path("shop"))).want(t, 403, "source-roots")
	}
	must(t, p.cmd.Process.Signal(syscall.SIGTERM))
	if p.wait() != 0 {
		t.Error(p)
	}
}

func TestGatewayRateLimit(t *testing.T) {
	t.Parallel()
	s := newSecured(t, filepath.Join(programs, "codegraphd"), 1, 1, "--rate-limit=0.001")
	w := &web{s, "http://" + s.HTTPAddress(0), http.DefaultClient}
	w.send("admin", "GET /api/v1/whoami", "")
	r := w.send("admin", "GET /api/v1/whoami", "")
	if r.want(t, 429, "RATE_LIMITED"); r.header.Get("Retry-After") == "" {
		t.Errorf("no Retry-After: %v", r.header)
	}
}

// agent is a process of `cgctl mcp --local`.
type agent struct {
	t   *testing.T
	cmd *exec.Cmd
	in  io.WriteCloser
	out *bufio.Reader
}

func startAgent(ctx context.Context, t *testing.T, project, cache string) *agent {
	cmd := exec.CommandContext(ctx, filepath.Join(programs, "cgctl"), "mcp", "--local")
	cmd.Dir, cmd.Stderr = project, t.Output()
	cmd.Env = append(os.Environ(), "XDG_CACHE_HOME="+cache, "CODEGRAPH_DISK_FLOOR=64MiB")
	a := &agent{t, cmd, checked(cmd.StdinPipe())(t), bufio.NewReader(checked(cmd.StdoutPipe())(t))}
	must(t, cmd.Start())
	t.Cleanup(func() { _ = a.leave() })
	if hello := a.call(`{"jsonrpc": "2.0", "id": 1, "method": "initialize", "params": {` +
		`"protocolVersion": "2025-06-18", "capabilities": {}, ` +
		`"clientInfo": {"name": "test", "version": "1"}}}`); !strings.Contains(hello, "serverInfo") {
		t.Fatalf("handshake: %s", hello)
	}
	checked(fmt.Fprintln(a.in, `{"jsonrpc": "2.0", "method": "notifications/initialized"}`))(t)
	return a
}

func (a *agent) call(message string) string {
	checked(fmt.Fprintln(a.in, message))(a.t)
	return checked(a.out.ReadString('\n'))(a.t)
}

func (a *agent) awaitFunction(name string) {
	a.t.Helper()
	wait(a.t, readyWithin, name, func() bool {
		return strings.Contains(a.call(toolCall("explore", `{"query": "`+name+`"}`)), "|func "+name)
	})
}

func (a *agent) leave() error {
	_ = a.in.Close() // it may have left already
	return a.cmd.Wait()
}

func TestLocalMCP(t *testing.T) {
	t.Parallel()
	project, cache := t.TempDir(), t.TempDir()
	save := func(name, text string) {
		must(t, os.WriteFile(filepath.Join(project, name), []byte(text), 0o600))
	}
	save("go.mod", "module example.test/shop\n")
	save("shop.go", shopSource)
	ctx, cancel := context.WithTimeout(context.Background(), 4*readyWithin)
	t.Cleanup(cancel)
	first, second := startAgent(ctx, t, project, cache), startAgent(ctx, t, project, cache)
	first.awaitFunction("Checkout")
	second.awaitFunction("Checkout")
	dirs := checked(filepath.Glob(filepath.Join(cache, "codegraph", "local", "*")))(t)
	if len(dirs) != 1 {
		t.Fatalf("nodes: %v", dirs)
	}
	node := checked(localcluster.Open(dirs[0]))(t)
	pid := node.PID(0)

	must(t, first.cmd.Process.Kill())
	save("later.go", "package shop\n\nfunc Later() {}\n")
	second.awaitFunction("Later")
	if node.PID(0) != pid {
		t.Errorf("the node changed from process %d to %d", pid, node.PID(0))
	}
	must(t, node.Kill(0))
	save("restarted.go", "package shop\n\nfunc Restarted() {}\n")
	second.awaitFunction("Restarted")
	if must(t, second.leave()); node.PID(0) != 0 {
		t.Error("the last agent left the node running")
	}

	// The data is reused, even if the ports were taken meanwhile.
	if l, err := net.Listen("tcp", node.Addresses()[0]); err == nil { // else another test has it
		defer func() { _ = l.Close() }()
	}
	startAgent(ctx, t, project, cache).awaitFunction("Restarted")
}
