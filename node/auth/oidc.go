package auth

import (
	"context"
	"net/http"
	"sync"
	"time"

	"github.com/coreos/go-oidc/v3/oidc"
	"golang.org/x/sync/singleflight"
	"golang.org/x/time/rate"

	"github.com/codegraphdb/codegraph/graph"
)

const (
	issuerTimeout = 5 * time.Second
	maxCachedJWTs = 4096
)

// OIDC verifies the JWTs of one OpenID Connect issuer. It contacts the issuer on first use, so a
// node starts while the issuer is down.
type OIDC struct {
	Issuer, Audience       string
	UserClaim, GroupsClaim string

	discovery singleflight.Group
	mu        sync.Mutex
	client    *http.Client
	verifier  *oidc.IDTokenVerifier
	verified  map[digest]verifiedJWT
}

type verifiedJWT struct {
	names   []string
	expires time.Time
}

// verify returns the name of a JWT's user, followed by those of its groups.
func (o *OIDC) verify(ctx context.Context, token string, sum digest, now func() time.Time) (
	[]string, error) {
	o.mu.Lock()
	known, ok := o.verified[sum]
	o.mu.Unlock()
	if ok && now().Before(known.expires) {
		return known.names, nil
	}
	verifier, err, _ := o.discovery.Do("", func() (any, error) { return o.discover(now) })
	if err != nil {
		return nil, graph.Errorf(op, graph.KindUnavailable, "cannot reach the OIDC issuer: %v", err)
	}
	id, err := verifier.(*oidc.IDTokenVerifier).Verify(ctx, token)
	var claims map[string]any
	if err == nil {
		err = id.Claims(&claims)
	}
	if err != nil {
		return nil, unauthenticated("the JWT is invalid: %.300v", err)
	}
	names, err := o.names(claims)
	if err != nil {
		return nil, err
	}
	o.mu.Lock()
	defer o.mu.Unlock()
	if o.verified == nil || len(o.verified) >= maxCachedJWTs {
		o.verified = map[digest]verifiedJWT{}
	}
	o.verified[sum] = verifiedJWT{names, id.Expiry}
	return names, nil
}

func (o *OIDC) names(claims map[string]any) ([]string, error) {
	user, _ := claims[o.UserClaim].(string)
	if user == "" {
		return nil, unauthenticated("the JWT has no claim %q", o.UserClaim)
	}
	if verified, has := claims["email_verified"]; o.UserClaim == "email" && has && verified != true {
		return nil, unauthenticated("the JWT's email address is not verified")
	}
	names := []string{"oidc:" + user}
	groups, ok := claims[o.GroupsClaim].([]any)
	if !ok {
		groups = []any{claims[o.GroupsClaim]}
	}
	for _, group := range groups {
		if name, ok := group.(string); ok {
			names = append(names, "group:"+name)
		}
	}
	return names, nil
}

// discover runs in one goroutine at a time.
func (o *OIDC) discover(now func() time.Time) (*oidc.IDTokenVerifier, error) {
	if o.verifier != nil {
		return o.verifier, nil
	}
	if o.client == nil {
		o.client = &http.Client{Timeout: issuerTimeout, Transport: throttled{rate.NewLimiter(1, 4)}}
	}
	provider, err := oidc.NewProvider(oidc.ClientContext(context.Background(), o.client), o.Issuer)
	if err != nil {
		return nil, err
	}
	o.verifier = provider.Verifier(&oidc.Config{ClientID: o.Audience, Now: now})
	return o.verifier, nil
}

// throttled protects the issuer: every JWT with an unknown signature makes us fetch its keys.
type throttled struct{ limiter *rate.Limiter }

// RoundTrip implements http.RoundTripper.
func (t throttled) RoundTrip(req *http.Request) (*http.Response, error) {
	if err := t.limiter.Wait(req.Context()); err != nil {
		return nil, err
	}
	return http.DefaultTransport.RoundTrip(req)
}
