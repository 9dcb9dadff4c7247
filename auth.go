package codegraph

import (
	"context"
	"time"

	adminv1 "github.com/codegraphdb/codegraph/api/codegraph/admin/v1"
)

// WhoAmI returns the caller's identity and grants.
func (c *Client) WhoAmI(ctx context.Context) (*adminv1.WhoAmIResponse, error) {
	return ask(ctx, c, adminv1.NewAuthServiceClient, adminv1.AuthServiceClient.WhoAmI,
		&adminv1.WhoAmIRequest{})
}

// Auth lists the cluster's grants and API tokens.
func (c *Client) Auth(ctx context.Context) (*adminv1.GetAuthResponse, error) {
	return ask(ctx, c, adminv1.NewAuthServiceClient, adminv1.AuthServiceClient.GetAuth,
		&adminv1.GetAuthRequest{})
}

// SetAuthEnabled turns authentication on or off. Turning it on needs an admin's credentials.
func (c *Client) SetAuthEnabled(ctx context.Context, enabled bool) error {
	_, err := ask(ctx, c, adminv1.NewAuthServiceClient, adminv1.AuthServiceClient.SetAuthEnabled,
		&adminv1.SetAuthEnabledRequest{Enabled: enabled})
	return err
}

// CreateToken creates an API token for a user. With a ttl of zero it never expires.
func (c *Client) CreateToken(ctx context.Context, user string, ttl time.Duration) (
	*adminv1.CreateTokenResponse, error) {
	millis := ttl.Milliseconds()
	if millis == 0 && ttl != 0 {
		millis = 1
	}
	return ask(ctx, c, adminv1.NewAuthServiceClient, adminv1.AuthServiceClient.CreateToken,
		&adminv1.CreateTokenRequest{User: user, TtlMillis: millis})
}

// RevokeToken deletes the API token with an id, and ends the calls that use it.
func (c *Client) RevokeToken(ctx context.Context, id string) error {
	_, err := c.RevokeTokenWithWarnings(ctx, id)
	return err
}

// RevokeTokenWithWarnings is RevokeToken, and says if that has locked out the last admin.
func (c *Client) RevokeTokenWithWarnings(ctx context.Context, id string) ([]string, error) {
	resp, err := ask(ctx, c, adminv1.NewAuthServiceClient, adminv1.AuthServiceClient.RevokeToken,
		&adminv1.RevokeTokenRequest{Id: id})
	return resp.GetWarnings(), err
}

// AddGrant gives a user a role. Repeating it is harmless.
func (c *Client) AddGrant(ctx context.Context, g *adminv1.Grant) error {
	_, err := ask(ctx, c, adminv1.NewAuthServiceClient, adminv1.AuthServiceClient.AddGrant,
		&adminv1.AddGrantRequest{Grant: g})
	return err
}

// RemoveGrant takes away a grant, given exactly as it was added.
func (c *Client) RemoveGrant(ctx context.Context, g *adminv1.Grant) error {
	_, err := c.RemoveGrantWithWarnings(ctx, g)
	return err
}

// RemoveGrantWithWarnings is RemoveGrant, and says if that has locked out the last admin.
func (c *Client) RemoveGrantWithWarnings(ctx context.Context, g *adminv1.Grant) ([]string, error) {
	resp, err := ask(ctx, c, adminv1.NewAuthServiceClient, adminv1.AuthServiceClient.RemoveGrant,
		&adminv1.RemoveGrantRequest{Grant: g})
	return resp.GetWarnings(), err
}
