package node

import (
	"context"
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"fmt"
	"log/slog"
	"net"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/coreos/go-oidc/v3/oidc/oidctest"
	"google.golang.org/grpc"
	"google.golang.org/grpc/metadata"
	"google.golang.org/grpc/peer"
	"google.golang.org/protobuf/types/known/emptypb"

	"github.com/codegraphdb/codegraph"
	adminv1 "github.com/codegraphdb/codegraph/api/codegraph/admin/v1"
	ingestv1 "github.com/codegraphdb/codegraph/api/codegraph/ingest/v1"
	queryv1 "github.com/codegraphdb/codegraph/api/codegraph/query/v1"
	"github.com/codegraphdb/codegraph/graph"
	"github.com/codegraphdb/codegraph/internal/certs"
	"github.com/codegraphdb/codegraph/node/auth"
)

const bootstrapToken = "0123456789abcdef0123456789abcdef"

// guardedNode is a node that requires authentication, with a client that has no credentials.
type guardedNode struct {
	*testNode
	db *codegraph.Client
}

func tempFile(t *testing.T, content []byte) string {
	t.Helper()
	path := filepath.Join(t.TempDir(), "file")
	if err := os.WriteFile(path, content, 0o600); err != nil {
		t.Fatal(err)
	}
	return path
}

func guarded(t *testing.T, change ...func(*Options)) guardedNode {
	n := guardedNode{testNode: single(t, append([]func(*Options){func(o *Options) {
		o.Shards, o.BootstrapTokenFile = 1, tempFile(t, []byte(bootstrapToken))
	}}, change...)...)}
	n.db = n.dial(codegraph.Options{TLSCA: n.opts.TLSCA})
	return n
}

func (n guardedNode) dial(o codegraph.Options) *codegraph.Client {
	o.Addresses = []string{n.servers.clientL.Addr().String()}
	db, err := codegraph.Dial(n.t.Context(), o)
	if err != nil {
		n.t.Fatal(err)
	}
	n.t.Cleanup(func() { _ = db.Close() })
	return db
}

func (n guardedNode) as(token string) context.Context {
	return codegraph.WithAuthToken(call(n.t), token)
}

// user grants a role and returns a token.
func (n guardedNode) user(name, role, repos string) string {
	n.t.Helper()
	root := n.as(bootstrapToken)
	if err := n.db.AddGrant(root, &adminv1.Grant{User: name, Role: role, Repos: repos}); err != nil {
		n.t.Fatal(err)
	}
	resp, err := n.db.CreateToken(root, name, time.Hour)
	if err != nil {
		n.t.Fatal(err)
	}
	return resp.GetSecret()
}

// invoke sends an empty request to any method, and returns how its first response ends.
func (n guardedNode) invoke(ctx context.Context, method string) error {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	stream, err := n.conn.NewStream(ctx, &grpc.StreamDesc{ServerStreams: true}, method)
	if err == nil {
		_ = stream.SendMsg(&emptypb.Empty{}) // RecvMsg reports a failure
		err = stream.RecvMsg(&emptypb.Empty{})
	}
	return told(err)
}

func TestEveryMethodHasAPolicy(t *testing.T) {
	t.Parallel()
	n := guarded(t)
	reader := n.user("r", "reader", "*")
	forReaders := strings.Fields(`Status ListRepositories WhoAmI ListSources ListOperations
		GetOperation WaitOperation Map Base Audited GetModel ReadDocument ServerReflectionInfo`)
	for service, info := range n.servers.client.GetServiceInfo() {
		for _, m := range info.Methods {
			method := "/" + service + "/" + m.Name
			if !auth.HasPolicy(method) {
				t.Errorf("%s needs an entry in node/auth/policy.go", method)
			}
			if strings.HasPrefix(service, "grpc.health.") {
				if err := n.invoke(call(t), method); err != nil {
					t.Errorf("%s without credentials: %v", method, err)
				}
			} else if m.Name != "Converse" {
				wantError(t, method, n.invoke(call(t), method), graph.KindUnauthorized)
				wantError(t, method, n.invoke(n.as("wrong"), method), graph.KindUnauthorized)
				reads := strings.HasPrefix(service, "codegraph.query.") || slices.Contains(forReaders, m.Name)
				if err := n.invoke(n.as(reader), method); graph.IsKind(err, graph.KindForbidden) == reads {
					t.Errorf("%s for a reader: %v", method, err)
				}
			}
		}
	}
	err := n.security.guard.Serve(call(t), "/codegraph.admin.v1.NewService/Get", nil, nil)
	wantError(t, "an unlisted service", err, graph.KindForbidden)
}

func TestConversationsAndWritesAreChecked(t *testing.T) {
	t.Parallel()
	n := guarded(t)
	for token, want := range map[string]graph.ErrorKind{"wrong": graph.KindUnauthorized,
		n.user("r", "reader", "*"): graph.KindForbidden, n.user("w", "writer", "a*"): graph.KindForbidden,
		n.user("all", "writer", "*"): graph.KindOther} {
		stream, err := queryv1.NewConversationServiceClient(n.conn).Converse(n.as(token))
		if err == nil {
			_ = stream.Send(&queryv1.ConverseRequest{Request: &queryv1.ConverseRequest_Execute{
				Execute: &queryv1.ExecuteRequest{Query: "CREATE (n)"}}})
			_, err = stream.Recv()
		}
		if (err == nil) != (want == graph.KindOther) || graph.KindOf(told(err)) != want {
			t.Errorf("want %v, got %v", want, err)
		}
	}
}

func TestImportTouchesOnlyItsRepository(t *testing.T) {
	t.Parallel()
	n := guarded(t)
	open := func(token, repo string) *ingestv1.OpenResponse {
		resp, err := n.ingest().Open(n.as(token), openRequest(repo, "r1", repo))
		if err != nil {
			t.Fatal(err)
		}
		return resp
	}
	writer := n.user("w", "writer", "mine")
	mine, theirs := open(writer, "mine"), open(bootstrapToken, "theirs")
	own, other := graph.RepoID(mine.GetRepoId()), graph.RepoID(theirs.GetRepoId())
	write := func(im *ingestv1.OpenResponse, owner, vertex graph.RepoID) error {
		facts := graph.OwnerFacts{Repo: owner, Path: "f", Source: graph.SourceTreeSitter,
			Vertices: []graph.Vertex{{ID: graph.IDOf("k"), Key: "k", Kind: graph.File, Repo: vertex}}}
		batch := graph.Batch{Import: graph.Timestamp(im.GetImportId()), Attempt: 1, Seq: 1, Repo: own,
			Rows: facts.Rows()}
		_, err := n.ingest().Write(n.as(writer), &ingestv1.WriteRequest{Batch: batch.Encode(),
			ShardId: im.GetShards()[0].GetId(), Epoch: 1, OwnerPaths: [][]byte{[]byte("f")}})
		return told(err)
	}
	wantError(t, "another's owner", write(mine, other, own), graph.KindForbidden)
	wantError(t, "a vertex in another's name", write(mine, own, other), graph.KindForbidden)
	wantError(t, "another's import", write(theirs, other, other), graph.KindForbidden)
	_, err := n.ingest().Abort(n.as(writer),
		&ingestv1.AbortRequest{ImportId: theirs.GetImportId(), Attempt: 1})
	wantError(t, "aborting another's import", told(err), graph.KindForbidden)
	if err := write(mine, own, own); err != nil {
		t.Error(err)
	}
}

func TestAnnotationsOfSharedSymbolsNeedBothRepositories(t *testing.T) {
	t.Parallel()
	n := guarded(t, func(o *Options) { o.BootstrapTokenFile = "" })
	ingestFile(n.testNode, "a", "r1", file("p", nil, "Own", "F", "G"))
	ingestFile(n.testNode, "b", "r1", file("p", nil, "F", "G"))
	admin, ofA, ofBoth := n.user("ops", "admin", ""), n.user("a", "reader", "a"),
		n.user("both", "reader", "a")
	n.user("both", "reader", "b")
	if err := n.db.SetAuthEnabled(n.as(admin), true); err != nil {
		t.Fatal(err)
	}
	query := func(token, text string) (cells []string) {
		result, err := n.db.QueryAll(n.as(token), &queryv1.ExecuteRequest{Query: text})
		if err != nil {
			t.Fatal(err)
		}
		for _, row := range result.Rows {
			cells = append(cells, row[0].GetStringValue())
		}
		return cells
	}
	query(admin, "MATCH (f:Function)-[e:CALLS]->() SET f.note = 1, e.note = 1")
	for token, want := range map[string][]string{ofA: {"Own"}, ofBoth: {"F", "Own"}} {
		for _, pattern := range []string{"(f {note: 1})", "(f)-[{note: 1}]->()"} {
			got := query(token, "MATCH "+pattern+" RETURN f.name ORDER BY f.name")
			if !slices.Equal(got, want) {
				t.Errorf("%s matches %v, want %v", pattern, got, want)
			}
		}
	}
}

func TestEnableAndAudit(t *testing.T) {
	t.Parallel()
	log := tempFile(t, nil)
	n := guarded(t, func(o *Options) {
		o.BootstrapTokenFile, o.AuditLogFile = "", log
		o.ListenClient, o.AdvertiseHost, o.Insecure = "0.0.0.0:0", "127.0.0.1", true
		o.Host.Listen = func(string, string) (net.Listener, error) {
			return net.Listen("tcp", "127.0.0.1:0")
		}
	})
	wantError(t, "locking oneself out", n.db.SetAuthEnabled(call(t), true), graph.KindConflict)
	admin := n.lastingAdmin("ops").GetSecret() // created with an unknown token, ignored so far
	before, _ := n.db.Status(call(t))
	if err := n.db.SetAuthEnabled(n.as(admin), true); err != nil {
		t.Fatal(err)
	}
	if after, err := n.db.Status(n.as(admin)); err != nil || len(before.GetWarnings()) != 1 ||
		len(after.GetWarnings()) != 0 {
		t.Errorf("warnings before: %v; after: %v, %v", before.GetWarnings(), after.GetWarnings(), err)
	}
	_, err := n.db.Repositories(call(t), "")
	wantError(t, "no credentials", err, graph.KindUnauthorized)
	if err := n.db.AddGrant(n.as(admin),
		&adminv1.Grant{User: "anonymous", Role: "reader", Repos: "public/*"}); err != nil {
		t.Fatal(err)
	}
	if _, err := n.db.Repositories(call(t), ""); err != nil {
		t.Errorf("with a grant to anonymous: %v", err)
	}
	for _, query := range []string{"CREATE (n)", "MATCH (n) DELETE n"} {
		if _, err := n.db.QueryAll(n.as(admin), &queryv1.ExecuteRequest{Query: query}); err != nil {
			t.Error(err)
		}
	}
	wantError(t, "revoking a bootstrap token", n.db.RevokeToken(n.as(admin), bootstrapToken),
		graph.KindInvalid)
	text, _ := os.ReadFile(log)
	for _, want := range []string{`"user":"ops"`, `ListRepositories","outcome":"denied"`,
		`SetAuthEnabled","outcome":"ok"`, "DELETE n"} {
		if !strings.Contains(string(text), want) || strings.Contains(string(text), admin) ||
			strings.Contains(string(text), bootstrapToken) {
			t.Errorf("the audit log lacks %s, or has a token:\n%s", want, text)
		}
	}
	for address, want := range map[string]int{"127.0.0.1:1": 200, "192.0.2.1:1": 403} {
		req, resp := httptest.NewRequest(http.MethodGet, "/debug/pprof/", nil), httptest.NewRecorder()
		req.RemoteAddr = address
		if n.servers.ops.Handler.ServeHTTP(resp, req); resp.Code != want {
			t.Errorf("pprof for %s: %d", address, resp.Code)
		}
	}
}

// textAddr is the address of a caller in a test.
type textAddr string

func (textAddr) Network() string  { return "tcp" }
func (a textAddr) String() string { return string(a) }

func TestGuardByAddressAndTime(t *testing.T) {
	t.Parallel()
	n := guarded(t, func(o *Options) { o.BootstrapTokenFile = "" })
	token, now, options := n.user("u", "reader", "*"), time.Now(), n.security.guard.Options
	options.RateLimit, options.Now = 2, func() time.Time { return now }
	g := auth.NewGuard(options)
	addPath := func(address string) error {
		return g.Serve(peer.NewContext(call(t), &peer.Peer{Addr: textAddr(address)}),
			adminv1.JobService_AddJob_FullMethodName,
			&adminv1.AddJobRequest{Source: &adminv1.Source{Url: "/srv/private"}},
			func(context.Context) error { return nil })
	}
	for range 2 {
		wantError(t, "a path of a remote client", addPath("192.0.2.1"), graph.KindForbidden)
	}
	wantError(t, "a third request", addPath("192.0.2.1"), graph.KindLimit)
	if err := addPath("127.0.0.1"); err != nil {
		t.Errorf("a path of a local client: %v", err)
	}
	now = now.Add(2 * time.Hour)
	wantError(t, "a later request", addPath("192.0.2.1"), graph.KindForbidden)
	_, err := (&auth.Server{Guard: g}).WhoAmI(
		metadata.NewIncomingContext(call(t), metadata.Pairs("authorization", "Bearer "+token)), nil)
	wantError(t, "an old token", err, graph.KindUnauthorized, "expired")
}

func TestOIDC(t *testing.T) {
	t.Parallel()
	key, _ := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	stranger, _ := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	issuer := &oidctest.Server{Algorithms: []string{"ES256"},
		PublicKeys: []oidctest.PublicKey{{PublicKey: key.Public(), KeyID: "k", Algorithm: "ES256"}}}
	server := httptest.NewServer(issuer)
	defer server.Close()
	issuer.SetIssuer(server.URL)
	n := guarded(t, func(o *Options) {
		o.OIDCIssuer, o.OIDCAudience, o.OIDCUserClaim, o.OIDCGroupsClaim = server.URL, "cg", "sub", "g"
	})
	n.user("group:dev", "reader", "a")
	n.user("ann", "admin", "") // not the same user as oidc:ann
	jwt := func(key *ecdsa.PrivateKey, iss, aud string, ttl time.Duration) context.Context {
		return n.as(oidctest.SignIDToken(key, "k", "ES256", fmt.Sprintf(
			`{"iss":%q,"aud":%q,"sub":"ann","g":["dev"],"exp":%d}`, iss, aud, time.Now().Add(ttl).Unix())))
	}
	me, err := n.db.WhoAmI(jwt(key, server.URL, "cg", time.Hour))
	if me.GetUser() != "oidc:ann" || len(me.GetGrants()) != 1 || me.GetGrants()[0].GetRepos() != "a" {
		t.Errorf("a valid JWT: %v, %v", me, err)
	}
	for fault, ctx := range map[string]context.Context{
		"key":    jwt(stranger, server.URL, "cg", time.Hour),
		"issuer": jwt(key, "other", "cg", time.Hour), "audience": jwt(key, server.URL, "x", time.Hour),
		"expiry": jwt(key, server.URL, "cg", -time.Hour), "algorithm": n.as("eyJhbGciOiJub25lIn0.e30.")} {
		_, err := n.db.WhoAmI(ctx)
		wantError(t, "a JWT with a wrong "+fault, err, graph.KindUnauthorized)
	}
}

func TestCertificateFaultsAreNamed(t *testing.T) {
	t.Parallel()
	ca, _ := certs.NewCA("ca", time.Hour)
	foreign, _ := certs.NewCA("foreign", time.Hour)
	issue := func(ca certs.Pair, lifetime time.Duration) func(*Options) {
		pair, _ := ca.IssueNode("n", "c", []string{"127.0.0.1"}, lifetime)
		return func(o *Options) { o.TLSCert, o.TLSKey = tempFile(t, pair.Cert), tempFile(t, pair.Key) }
	}
	trust := func(o *Options) { o.TLSCA = tempFile(t, ca.Cert) }
	for fault, certify := range map[string]func(*Options){"expired at": issue(ca, -time.Minute),
		"unknown authority": issue(foreign, time.Hour)} {
		o := testOptions(t, "n")
		o.BootstrapExpect, o.Logger = 3, slog.New(slog.DiscardHandler)
		trust(&o)
		certify(&o)
		_, err := Start(o)
		wantError(t, "starting", err, graph.KindInvalid, fault)
	}

	n := guarded(t, trust, issue(ca, time.Hour))
	whoAmI := func(ca certs.Pair, lifetime time.Duration) (*adminv1.WhoAmIResponse, error) {
		pair, _ := ca.IssueClient("bob", lifetime)
		return n.dial(codegraph.Options{TLSCA: n.opts.TLSCA, TLSCert: tempFile(t, pair.Cert),
			TLSKey: tempFile(t, pair.Key)}).WhoAmI(call(t))
	}
	if me, err := whoAmI(ca, time.Hour); me.GetUser() != "bob" || len(me.GetGrants()) != 0 {
		t.Errorf("a valid certificate: %v, %v", me, err)
	}
	_, err := whoAmI(ca, -time.Minute)
	wantError(t, "an expired certificate", err, graph.KindUnauthorized, "expired at")
	_, err = whoAmI(foreign, time.Hour)
	wantError(t, "a foreign certificate", err, graph.KindUnauthorized, "unknown authority")

	if err := os.WriteFile(n.opts.TLSKey, []byte("half written"), 0o600); err != nil {
		t.Fatal(err)
	}
	n.Reload()
	status, err := n.dial(codegraph.Options{TLSCA: n.opts.TLSCA}).Status(n.as(bootstrapToken))
	if text := fmt.Sprint(status.GetWarnings()); !strings.Contains(text, "cannot reload") ||
		!strings.Contains(text, "valid only until") {
		t.Errorf("after a failed reload: %s, %v", text, err)
	}
	expired, leaf := *n.tls.Load(), *n.tls.Load().Leaf
	leaf.NotAfter, expired.Leaf = time.Now().Add(-time.Second), &leaf
	if n.tls.Store(&expired); !strings.Contains(fmt.Sprint(n.unready()), "expired at") {
		t.Errorf("readiness with an expired certificate: %v", n.unready())
	}
}
