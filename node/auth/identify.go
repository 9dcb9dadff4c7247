package auth

import (
	"context"
	"crypto/rand"
	"crypto/sha256"
	"encoding/hex"
	"fmt"
	"slices"
	"strings"

	"google.golang.org/grpc/metadata"
	"google.golang.org/grpc/peer"

	"github.com/codegraphdb/codegraph/cluster/access"
)

const (
	tokenPrefix   = "cg_"
	maxTokenBytes = 16 << 10
	// minBootstrapToken is the least length of a token that an operator chooses.
	minBootstrapToken = 32
	tokenIDLength     = 12
)

// digest is the hash of a token. Tokens are compared only by it, so timing reveals nothing useful.
type digest = [sha256.Size]byte

func digestOf(token string) digest { return sha256.Sum256([]byte(token)) }

// newToken returns a token's public id and its secret, which contains the id.
func newToken() (id, secret string) {
	id = strings.ToLower(rand.Text()[:tokenIDLength])
	return id, tokenPrefix + id + "_" + rand.Text()
}

// index is an access table arranged for lookups.
type index struct {
	table  *access.Table
	tokens map[digest]*access.Token
	grants map[string][]access.Grant
}

func (g *Guard) index() *index {
	t := g.State.Snapshot().Access()
	if x := g.indexed.Load(); x != nil && x.table == t {
		return x
	}
	x := &index{t, map[digest]*access.Token{}, map[string][]access.Grant{}}
	for i := range t.Tokens {
		if b, err := hex.DecodeString(t.Tokens[i].Hash); err == nil && len(b) == sha256.Size {
			x.tokens[digest(b)] = &t.Tokens[i]
		}
	}
	for _, grant := range t.Grants {
		x.grants[grant.User] = append(x.grants[grant.User], grant)
	}
	g.indexed.Store(x)
	return x
}

// SetBootstrapTokens replaces the admin tokens of the operator by the lines of a file.
func (g *Guard) SetBootstrapTokens(file []byte) error {
	digests, err := parseTokens(file)
	if err == nil {
		g.bootstrap.Store(&digests)
	}
	return err
}

func parseTokens(file []byte) (digests []digest, err error) {
	for line := range strings.Lines(string(file)) {
		token := strings.TrimSpace(line)
		if token == "" {
			continue
		}
		if len(token) < minBootstrapToken ||
			strings.ContainsFunc(token, func(r rune) bool { return r <= ' ' || r > '~' }) {
			return nil, fmt.Errorf("a token must have at least %d ASCII characters and no spaces",
				minBootstrapToken)
		}
		digests = append(digests, digestOf(token))
	}
	if len(digests) == 0 {
		return nil, fmt.Errorf("the file has no token")
	}
	return digests, nil
}

// WorkerToken returns an admin token that only this process accepts.
func (g *Guard) WorkerToken() string { return g.workerToken }

// Enforced reports whether this node requires authentication.
func (g *Guard) Enforced() bool {
	return g.bootstrap.Load() != nil || g.State.Snapshot().Access().Enabled
}

// identify returns the caller. With an error, it is the anonymous user without grants. A token wins
// over a certificate.
func (g *Guard) identify(ctx context.Context) (*Principal, error) {
	x := g.index()
	p := &Principal{Name: access.Anonymous, Method: byNothing, Enforced: g.Enforced()}
	if header := metadata.ValueFromIncomingContext(ctx, "authorization"); len(header) > 0 {
		scheme, token, _ := strings.Cut(header[0], " ")
		if len(header) > 1 || !strings.EqualFold(scheme, "bearer") || len(token) > maxTokenBytes {
			return p, unauthenticated(`the authorization header must be one "Bearer TOKEN"`)
		}
		return p, g.identifyToken(ctx, x, p, token)
	}
	var cert connection
	if from, ok := peer.FromContext(ctx); ok {
		cert, _ = from.AuthInfo.(connection)
	}
	switch {
	case cert.err != nil:
		return p, unauthenticated("client certificate: %v", cert.err)
	case cert.node:
		p.becomeAdmin(byNode)
		return p, nil
	case cert.user != "":
		p.Name, p.Method = cert.user, byCertificate
	}
	p.Grants = x.grants[p.Name]
	return p, nil
}

func (p *Principal) becomeAdmin(method string) {
	p.Name, p.Method = "system:"+method, method
	p.Grants = []access.Grant{{User: p.Name, Role: access.Admin}}
}

func (g *Guard) identifyToken(ctx context.Context, x *index, p *Principal, token string) error {
	sum := digestOf(token)
	stored, bootstrap := x.tokens[sum], g.bootstrap.Load()
	switch {
	case stored != nil && stored.Expired(g.Now().UnixMilli()):
		return unauthenticated("token %s has expired", stored.ID)
	case stored != nil:
		p.Name, p.Method, p.TokenID, p.Grants = stored.User, byToken, stored.ID, x.grants[stored.User]
	case bootstrap != nil && slices.Contains(*bootstrap, sum):
		p.becomeAdmin(byBootstrap)
	case sum == g.workerDigest:
		p.becomeAdmin(byNode)
	case g.isWorkerToken(sum):
		p.becomeWorker()
	case g.OIDC != nil && strings.Count(token, ".") == 2:
		jwt, err := g.OIDC.verify(ctx, token, sum, g.Now)
		if err != nil {
			return err
		}
		p.becomeUser(jwt, x.grants)
	default:
		return unauthenticated("the token is unknown or was revoked")
	}
	return nil
}
