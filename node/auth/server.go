package auth

import (
	"cmp"
	"context"
	"encoding/hex"
	"log/slog"
	"strings"
	"time"

	adminv1 "github.com/codegraphdb/codegraph/api/codegraph/admin/v1"
	"github.com/codegraphdb/codegraph/cluster"
	"github.com/codegraphdb/codegraph/cluster/access"
	"github.com/codegraphdb/codegraph/graph"
)

const maxTTL = 100 * 365 * 24 * time.Hour

// Server implements AuthService.
type Server struct {
	adminv1.UnimplementedAuthServiceServer
	Guard  *Guard
	Logger *slog.Logger
	// Propose applies a command of the meta group and returns once this node has applied it.
	Propose func(context.Context, cluster.Command) ([]byte, error)
	// Require fails unless the cluster version has a feature.
	Require func(ctx context.Context, v cluster.Version, feature string) error
}

func (s *Server) change(ctx context.Context, c access.Change) error {
	if err := s.Require(ctx, cluster.VersionAuth, "managing users"); err != nil {
		return err
	}
	if g := cmp.Or(c.AddGrant, c.RemoveGrant); g != nil && g.Role == access.Monitor {
		if err := s.Require(ctx, cluster.VersionMonitor, "the monitor role"); err != nil {
			return err
		}
	}
	_, err := s.Propose(ctx, &cluster.ChangeAccess{Change: c})
	return err
}

// WhoAmI implements AuthService. Invalid credentials are an error even while authentication is off.
func (s *Server) WhoAmI(ctx context.Context, _ *adminv1.WhoAmIRequest) (
	*adminv1.WhoAmIResponse, error) {
	s.Guard.catchUp(ctx)
	p, err := s.Guard.identify(ctx)
	if err != nil {
		return nil, err
	}
	return &adminv1.WhoAmIResponse{User: p.Name, Method: p.Method, Grants: grantMessages(p.Grants),
		Enforced: p.Enforced}, nil
}

// GetAuth implements AuthService.
func (s *Server) GetAuth(ctx context.Context, _ *adminv1.GetAuthRequest) (
	*adminv1.GetAuthResponse, error) {
	if err := s.Guard.CatchUp(ctx); err != nil {
		return nil, err
	}
	t := s.Guard.State.Snapshot().Access()
	resp := &adminv1.GetAuthResponse{Enforced: s.Guard.Enforced(), Grants: grantMessages(t.Grants)}
	for i := range t.Tokens {
		resp.Tokens = append(resp.Tokens, tokenMessage(&t.Tokens[i]))
	}
	return resp, nil
}

// SetAuthEnabled implements AuthService.
func (s *Server) SetAuthEnabled(ctx context.Context, req *adminv1.SetAuthEnabledRequest) (
	*adminv1.SetAuthEnabledResponse, error) {
	s.Guard.catchUp(ctx)
	switch p, _ := s.Guard.identify(ctx); {
	case req.GetEnabled() && !p.holdsAdmin():
		return nil, graph.Errorf(op, graph.KindConflict,
			"enabling authentication would lock out user %q, who is no admin", p.Name).
			WithRemedy("run `cgctl auth grant USER admin` and use that user's credentials")
	case !req.GetEnabled() && s.Guard.bootstrap.Load() != nil:
		return nil, graph.Errorf(op, graph.KindConflict, "this node always requires authentication").
			WithRemedy("restart the nodes without --auth-bootstrap-token-file")
	}
	return &adminv1.SetAuthEnabledResponse{},
		s.change(ctx, access.Change{Enable: new(req.GetEnabled())})
}

// CreateToken implements AuthService.
func (s *Server) CreateToken(ctx context.Context, req *adminv1.CreateTokenRequest) (
	*adminv1.CreateTokenResponse, error) {
	if ttl := req.GetTtlMillis(); ttl < 0 || ttl > maxTTL.Milliseconds() {
		return nil, graph.Errorf(op, graph.KindInvalid, "a token's lifetime must be 0 to 100 years")
	}
	id, secret := newToken()
	sum := digestOf(secret)
	t := &access.Token{ID: id, User: req.GetUser(), Hash: hex.EncodeToString(sum[:]),
		CreatedMillis: s.Guard.Now().UnixMilli()}
	if req.GetTtlMillis() > 0 {
		t.ExpiresMillis = t.CreatedMillis + req.GetTtlMillis()
	}
	if err := s.change(ctx, access.Change{AddToken: t}); err != nil {
		return nil, err
	}
	return &adminv1.CreateTokenResponse{Token: tokenMessage(t), Secret: secret}, nil
}

// RevokeToken implements AuthService.
func (s *Server) RevokeToken(ctx context.Context, req *adminv1.RevokeTokenRequest) (
	*adminv1.RevokeTokenResponse, error) {
	id := tokenID(req.GetId())
	if id == "" {
		return nil, graph.Errorf(op, graph.KindInvalid, "that is neither an API token nor the id of one").
			WithRemedy("see `cgctl auth token list`; a bootstrap token is replaced in its file")
	}
	warnings, err := s.revoke(ctx, access.Change{RemoveToken: id})
	return &adminv1.RevokeTokenResponse{Warnings: warnings}, err
}

// tokenID accepts a whole token in place of its id, and drops the secret. It returns "" for
// other text, which may be a secret of another kind.
func tokenID(text string) string {
	id, _, _ := strings.Cut(strings.TrimPrefix(text, tokenPrefix), "_")
	if len(id) != tokenIDLength {
		return ""
	}
	return id
}

// AddGrant implements AuthService.
func (s *Server) AddGrant(ctx context.Context, req *adminv1.AddGrantRequest) (
	*adminv1.AddGrantResponse, error) {
	return &adminv1.AddGrantResponse{}, s.change(ctx, access.Change{AddGrant: grant(req.GetGrant())})
}

// RemoveGrant implements AuthService.
func (s *Server) RemoveGrant(ctx context.Context, req *adminv1.RemoveGrantRequest) (
	*adminv1.RemoveGrantResponse, error) {
	warnings, err := s.revoke(ctx, access.Change{RemoveGrant: grant(req.GetGrant())})
	return &adminv1.RemoveGrantResponse{Warnings: warnings}, err
}

func grant(g *adminv1.Grant) *access.Grant {
	return &access.Grant{User: g.GetUser(), Role: access.Role(g.GetRole()), Repos: g.GetRepos()}
}

func grantMessages(grants []access.Grant) (out []*adminv1.Grant) {
	for _, g := range grants {
		out = append(out, &adminv1.Grant{User: g.User, Role: string(g.Role), Repos: g.Repos})
	}
	return out
}

func tokenMessage(t *access.Token) *adminv1.Token {
	return &adminv1.Token{Id: t.ID, User: t.User, CreatedMillis: t.CreatedMillis,
		ExpiresMillis: t.ExpiresMillis}
}
