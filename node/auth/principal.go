package auth

import (
	"context"
	"slices"

	"github.com/codegraphdb/codegraph/cluster/access"
	"github.com/codegraphdb/codegraph/graph"
)

// The ways in which a caller is identified.
const (
	byNothing     = "none"
	byToken       = "token"
	byCertificate = "certificate"
	byOIDC        = "oidc"
	byBootstrap   = "bootstrap"
	byNode        = "node"
	byWorker      = "worker"
)

// Principal is a caller with its grants. Nil stands for the node itself and may do everything.
type Principal struct {
	Name     string
	Method   string
	TokenID  string
	Grants   []access.Grant
	Enforced bool // false while authentication is off: everything is allowed

	omitsGroups bool // of its JWT
}

type callKey struct{}

func callOf(ctx context.Context) *Call {
	c, _ := ctx.Value(callKey{}).(*Call)
	return c
}

// From returns the caller of a request on the client port; nil for any other context.
func From(ctx context.Context) *Principal {
	if c := callOf(ctx); c != nil {
		return c.caller
	}
	return nil
}

// AsNode returns a context without a caller, for what the node reads on its own behalf.
func AsNode(ctx context.Context) context.Context { return context.WithValue(ctx, callKey{}, nil) }

// Identified reports whether the caller presented valid credentials.
func (p *Principal) Identified() bool { return p != nil && p.Method != byNothing }

// IsAdmin reports whether the caller may do everything.
func (p *Principal) IsAdmin() bool { return p == nil || !p.Enforced || p.holdsAdmin() }

func (p *Principal) holdsAdmin() bool { return access.HasRole(p.Grants, access.Admin) }

// monitors reports whether the caller may see the diagnostics and listings of the whole cluster.
func (p *Principal) monitors() bool {
	return p.IsAdmin() || access.HasRole(p.Grants, access.Monitor)
}

// has reports whether the caller is an admin, or has at least a role on a pattern that passes ok.
func (p *Principal) has(role access.Role, ok func(pattern string) bool) bool {
	return p.IsAdmin() || slices.ContainsFunc(p.Grants, func(g access.Grant) bool {
		return (g.Role == role || g.Role == access.Writer) && ok(g.Repos)
	})
}

func anyPattern(string) bool { return true }

func everything(pattern string) bool { return pattern == "*" }

// CanRead reports whether the caller may read a repository.
func (p *Principal) CanRead(repo string) bool {
	return p.has(access.Reader, func(pattern string) bool { return access.Match(pattern, repo) })
}

// ReadsAll reports whether the caller may read the whole graph, with what transactions created.
func (p *Principal) ReadsAll() bool { return p.has(access.Reader, everything) }

// RequireReadAll fails unless the caller may read the whole graph, which an action needs.
func (p *Principal) RequireReadAll(action string) error {
	if p.ReadsAll() {
		return nil
	}
	return p.forbid("the reader role on '*' to %s", action)
}

// RequireWriter fails unless the caller may write some repository.
func (p *Principal) RequireWriter() error { return writer.admit(p) }

// RequireWrite fails unless the caller may write a repository.
func (p *Principal) RequireWrite(repo string) error {
	if p.has(access.Writer, func(pattern string) bool { return access.Match(pattern, repo) }) {
		return nil
	}
	return p.forbid("the writer role on repository %.200q", repo)
}

// RequireGraphWrite fails unless the caller may run any transaction.
func (p *Principal) RequireGraphWrite() error {
	if p.has(access.Writer, everything) {
		return nil
	}
	return p.forbid("the writer role on '*' to change what belongs to no repository")
}

const op = "auth"

// forbid returns the error for a caller who lacks a right.
func (p *Principal) forbid(needs string, args ...any) error {
	if !p.Identified() {
		return unauthenticated("this cluster requires authentication")
	}
	remedy := "an admin can run `cgctl auth grant`"
	if p.omitsGroups {
		remedy = omittedGroups + ": have the issuer send fewer groups, or grant the user a role"
	}
	return graph.Errorf(op, graph.KindForbidden, "user %q needs "+needs,
		append([]any{p.Name}, args...)...).WithRemedy("%s", remedy)
}

func unauthenticated(format string, args ...any) error {
	return graph.Errorf(op, graph.KindUnauthorized, format, args...).
		WithRemedy("pass a valid token (cgctl --token-file or CGCTL_TOKEN) or client certificate")
}
