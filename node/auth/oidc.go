package auth

import (
	"context"
	"errors"
	"log/slog"
	"net/http"
	"strings"
	"sync/atomic"
	"time"

	"github.com/coreos/go-oidc/v3/oidc"
	"golang.org/x/sync/singleflight"
	"golang.org/x/time/rate"

	"github.com/codegraphdb/codegraph/cluster/access"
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

	Logger *slog.Logger

	keys       atomic.Pointer[checkedKeys]
	refreshing singleflight.Group // guards what follows
	client     *http.Client
	provider   *oidc.Provider
}

type verifiedJWT struct {
	names       []string // of the user, then of its groups
	expires     time.Time
	omitsGroups bool
}

func (o *OIDC) verify(ctx context.Context, token string, sum digest, now func() time.Time) (
	jwt verifiedJWT, err error) {
	keys, err := o.currentKeys(now)
	if err != nil {
		return jwt, issuerUnavailable(err)
	}
	if known, ok := keys.lookUp(sum); ok && now().Before(known.expires) {
		return known, nil
	}
	id, err := keys.verifier.Verify(ctx, token)
	var claims map[string]any
	if err == nil {
		err = id.Claims(&claims)
	}
	if err != nil {
		return jwt, jwtError(err)
	}
	jwt = verifiedJWT{expires: id.Expiry, omitsGroups: o.omitsGroups(claims)}
	if jwt.names, err = o.names(claims); err != nil {
		return jwt, err
	}
	if jwt.omitsGroups {
		o.Logger.Warn(omittedGroups, "user", jwt.names[0])
	}
	keys.remember(sum, jwt)
	return jwt, nil
}

func issuerUnavailable(err error) error {
	return graph.Errorf(op, graph.KindUnavailable, "cannot reach the OIDC issuer: %.300v", err)
}

func jwtError(err error) error {
	// go-oidc has no error type for this.
	if strings.HasPrefix(err.Error(), "failed to verify signature: fetching keys") {
		return issuerUnavailable(err)
	}
	if _, expired := errors.AsType[*oidc.TokenExpiredError](err); expired {
		return graph.Errorf(op, graph.KindUnauthorized, "the JWT is invalid: %v", err).
			WithRemedy("get a new JWT; for a long command, keep a fresh one in the file of --token-file")
	}
	return unauthenticated("the JWT is invalid: %.300v", err)
}

const omittedGroups = "the JWT omits the user's groups, so no group's grant applies"

// omitsGroups recognizes the claims that replace a list of groups that is too long for a JWT.
func (o *OIDC) omitsGroups(claims map[string]any) bool {
	elsewhere, _ := claims["_claim_names"].(map[string]any)
	return claims[o.GroupsClaim] == nil &&
		(elsewhere[o.GroupsClaim] != nil || o.GroupsClaim == "groups" && claims["hasgroups"] == true)
}

// becomeUser gives a caller the grants of a JWT's user and groups.
func (p *Principal) becomeUser(jwt verifiedJWT, grants map[string][]access.Grant) {
	p.Name, p.Method, p.omitsGroups = jwt.names[0], byOIDC, jwt.omitsGroups
	for _, name := range jwt.names {
		p.Grants = append(p.Grants, grants[name]...)
	}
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

// throttled protects the issuer: every JWT with an unknown signature makes us fetch its keys.
type throttled struct{ limiter *rate.Limiter }

// RoundTrip implements http.RoundTripper.
func (t throttled) RoundTrip(req *http.Request) (*http.Response, error) {
	if err := t.limiter.Wait(req.Context()); err != nil {
		return nil, err
	}
	return http.DefaultTransport.RoundTrip(req)
}
