package auth

import (
	"context"
	"fmt"
	"math"
	"slices"
	"strings"
	"time"

	"github.com/codegraphdb/codegraph/cluster/access"
)

// expiryNotice is how long before the last admin token expires the warnings begin.
const expiryNotice = 14 * 24 * time.Hour

const regainAccess = "restart a node with --auth-bootstrap-token-file FILE, where FILE holds a " +
	"random token of at least 32 characters, and send `cgctl --token-file FILE auth grant USER " +
	"admin` and `auth token create USER` to that node"

const lockedOut = "the last admin is gone"

// SplitLockout divides a warning that no admin is left into the problem and its remedy. It is not
// ok for other warnings.
func SplitLockout(warning string) (problem, remedy string, ok bool) {
	problem, remedy, ok = strings.Cut(warning, ". To get back in, ")
	return problem, remedy, ok && strings.HasPrefix(problem, lockedOut)
}

// adminAccess summarizes the credentials of the users who have the admin role.
type adminAccess struct {
	untilMillis int64 // when the last of them expires; zero if there are none
	tokenless   bool  // an admin has no token, and so may use a client certificate
}

func adminAccessOf(t *access.Table, oidc bool) (a adminAccess) {
	expires := map[string]int64{}
	for _, token := range t.Tokens {
		if token.ExpiresMillis == 0 {
			token.ExpiresMillis = math.MaxInt64
		}
		expires[token.User] = max(expires[token.User], token.ExpiresMillis)
	}
	for _, g := range t.Grants {
		external := strings.HasPrefix(g.User, "oidc:") || strings.HasPrefix(g.User, "group:")
		switch {
		case g.Role != access.Admin:
		case g.User == access.Anonymous, external && oidc:
			a.untilMillis = math.MaxInt64
		case expires[g.User] != 0:
			a.untilMillis = max(a.untilMillis, expires[g.User])
		case !external:
			a.tokenless = true
		}
	}
	return a
}

// warnings says if no admin can authenticate, now or soon.
func (a adminAccess) warnings(now time.Time, bootstrap, certificates bool) []string {
	if a.untilMillis > now.Add(expiryNotice).UnixMilli() {
		return nil
	}
	text := lockedOut + ": no user with that role has a valid token"
	if a.untilMillis > now.UnixMilli() {
		text = fmt.Sprintf("the last admin token expires at %s; `cgctl auth token create` makes another",
			time.UnixMilli(a.untilMillis).UTC().Format(time.RFC3339))
	}
	if a.tokenless && certificates {
		text += " (an admin's client certificate still works)"
	}
	if bootstrap {
		return []string{text + ". To get back in, use the token in --auth-bootstrap-token-file"}
	}
	return []string{text + ". To get back in, " + regainAccess}
}

// LockoutWarnings says if every admin is locked out, or soon will be. It is silent while a
// bootstrap token or a client certificate may be the usual way in.
func (g *Guard) LockoutWarnings() []string {
	t := g.State.Snapshot().Access()
	if !t.Enabled || g.bootstrap.Load() != nil {
		return nil
	}
	a := adminAccessOf(t, g.OIDC != nil)
	if a.tokenless && g.Certificates {
		return nil
	}
	return a.warnings(g.Now(), false, false)
}

// revoke removes a grant or a token, and warns if that locks out the last admin.
func (s *Server) revoke(ctx context.Context, c access.Change) ([]string, error) {
	g := s.Guard
	g.catchUp(ctx)
	before := g.index()
	if err := s.change(ctx, c); err != nil || !g.Enforced() || !before.concernsAdmin(c) {
		return nil, err
	}
	if p, _ := g.identify(ctx); p.Method == byCertificate && p.holdsAdmin() {
		return nil, nil
	}
	warnings := adminAccessOf(g.State.Snapshot().Access(), g.OIDC != nil).
		warnings(g.Now(), g.bootstrap.Load() != nil, g.Certificates)
	for _, w := range warnings {
		s.Logger.Warn(w) // released clients do not show it
	}
	return warnings, nil
}

// concernsAdmin reports whether a revocation takes the admin role or an admin's token.
func (x *index) concernsAdmin(c access.Change) bool {
	if c.RemoveGrant != nil {
		return c.RemoveGrant.Role == access.Admin
	}
	return slices.ContainsFunc(x.table.Tokens, func(t access.Token) bool {
		return t.ID == c.RemoveToken && access.HasRole(x.grants[t.User], access.Admin)
	})
}
