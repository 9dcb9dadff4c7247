package auth

import (
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"fmt"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/coreos/go-oidc/v3/oidc/oidctest"

	"github.com/codegraphdb/codegraph/graph"
)

// mockIssuer publishes one key at a time, and has a clock of its own.
type mockIssuer struct {
	*OIDC
	t        *testing.T
	now      time.Time
	log      strings.Builder
	keysDown atomic.Bool
	server   atomic.Pointer[oidctest.Server]
}

func startIssuer(t *testing.T) *mockIssuer {
	m := &mockIssuer{t: t, now: time.Now()}
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if m.keysDown.Load() && !strings.Contains(r.URL.Path, ".well-known") {
			w.WriteHeader(http.StatusServiceUnavailable)
			return
		}
		m.server.Load().ServeHTTP(w, r)
	}))
	t.Cleanup(server.Close)
	m.OIDC = &OIDC{Issuer: server.URL, Audience: "cg", UserClaim: "sub", GroupsClaim: "groups",
		Logger: slog.New(slog.NewTextHandler(&m.log, nil)), client: server.Client()}
	return m
}

// rotate withdraws the key, and returns a function that signs with the new one.
func (m *mockIssuer) rotate() (sign func(claims string) string) {
	key, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	if err != nil {
		m.t.Fatal(err)
	}
	id := rand.Text()
	server := &oidctest.Server{Algorithms: []string{"ES256"},
		PublicKeys: []oidctest.PublicKey{{PublicKey: key.Public(), KeyID: id, Algorithm: "ES256"}}}
	server.SetIssuer(m.Issuer)
	m.server.Store(server)
	return func(claims string) string {
		return oidctest.SignIDToken(key, id, "ES256", fmt.Sprintf(
			`{%s "iss": %q, "aud": "cg", "sub": "ann", "exp": %d}`, claims, m.Issuer,
			m.now.Add(time.Hour).Unix()))
	}
}

func (m *mockIssuer) check(token string) (verifiedJWT, error) {
	return m.verify(m.t.Context(), token, digestOf(token), func() time.Time { return m.now })
}

func (m *mockIssuer) accepts(what, token string) verifiedJWT {
	m.t.Helper()
	jwt, err := m.check(token)
	if err != nil {
		m.t.Errorf("%s: %v", what, err)
	}
	return jwt
}

func (m *mockIssuer) refuses(what, token string, kind graph.ErrorKind, text string) {
	m.t.Helper()
	if _, err := m.check(token); !graph.IsKind(err, kind) || !strings.Contains(err.Error(), text) {
		m.t.Errorf("%s: want %v with %q, got %v", what, kind, text, err)
	}
}

func TestWithdrawnKeyIsRefused(t *testing.T) {
	m := startIssuer(t)
	old := m.rotate()
	seen := old("")
	m.accepts("the first key", seen)
	current := m.rotate()
	m.now = m.now.Add(keysMaxAge)
	m.refuses("a known JWT", seen, graph.KindUnauthorized, "signature")
	m.refuses("a new JWT", old(""), graph.KindUnauthorized, "signature")
	m.accepts("the second key", current(""))
}

func TestKeyEndpointIsDown(t *testing.T) {
	m := startIssuer(t)
	sign := m.rotate()
	m.keysDown.Store(true)
	m.refuses("without keys", sign(""), graph.KindUnavailable, "503")
	m.keysDown.Store(false)
	m.accepts("after the outage", sign(""))

	m.keysDown.Store(true)
	m.now = m.now.Add(keysMaxAge)
	m.accepts("a known key in an outage", sign(""))
	m.refuses("an unknown key in an outage", m.rotate()(""), graph.KindUnavailable, "503")
	if !strings.Contains(m.log.String(), "cannot refresh") {
		t.Errorf("the outage was not logged: %s", &m.log)
	}
	m.keysDown.Store(false)
	m.now = m.now.Add(keysMaxAge)
	m.refuses("a key withdrawn in the outage", sign(""), graph.KindUnauthorized, "signature")
}

func TestOmittedGroupsAreReported(t *testing.T) {
	m := startIssuer(t)
	sign := m.rotate()
	const sources = `"_claim_sources": {"s": {"endpoint": "https://directory.example/ann"}},`
	for claims, omitted := range map[string]bool{"": false, `"groups": ["a"],`: false,
		`"_claim_names": {"groups": "s"},` + sources: true, `"hasgroups": true,`: true,
		`"_claim_names": {"address": "s"},` + sources: false} {
		m.log.Reset()
		p := &Principal{Enforced: true}
		p.becomeUser(m.accepts(claims, sign(claims)), nil)
		if err := p.RequireWriter(); strings.Contains(err.Error(), "omits") != omitted ||
			strings.Contains(m.log.String(), "omits") != omitted {
			t.Errorf("%s: %v; logged: %s", claims, err, &m.log)
		}
	}
}

func TestExpiredJWTRecommendsATokenFile(t *testing.T) {
	m := startIssuer(t)
	token := m.rotate()("")
	m.accepts("in time", token)
	m.now = m.now.Add(2 * time.Hour)
	m.refuses("too late", token, graph.KindUnauthorized, "keep a fresh one in the file")
}
