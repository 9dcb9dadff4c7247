package main

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/spf13/cobra"

	"github.com/codegraphdb/codegraph"
	adminv1 "github.com/codegraphdb/codegraph/api/codegraph/admin/v1"
	"github.com/codegraphdb/codegraph/internal/render"
)

const (
	defaultTokenTTL = 90 * 24 * time.Hour
	roleAdmin       = "admin"
)

func (a *app) authCommand() *cobra.Command {
	return noun("auth", "Manage authentication, tokens and grants",
		a.authVerb(&cobra.Command{Use: "whoami", Args: cobra.NoArgs, Example: "  cgctl auth whoami",
			Short: "Show your user and grants"}, a.whoAmI),
		a.authVerb(&cobra.Command{Use: "enable", Args: cobra.NoArgs,
			Example: "  cgctl auth enable", Short: "Require authentication on every node",
			Long: "Require authentication on every node. Unless you present an admin's credentials, " +
				"this first creates the user admin and prints a token for it that does not expire."},
			a.enableAuth),
		a.authVerb(&cobra.Command{Use: "disable", Args: cobra.NoArgs, Example: "  cgctl auth disable",
			Short: "Allow every client everything; tokens and grants are kept"},
			func(ctx context.Context, c *codegraph.Client, _ []string) error {
				return a.confirm(c.SetAuthEnabled(ctx, false), "authentication is off")
			}),
		a.authVerb(&cobra.Command{Use: "grant USER ROLE [PATTERN]", Args: cobra.RangeArgs(2, 3),
			Example: "  cgctl auth grant ci writer 'shop/*'", Short: "Give a user a role",
			Long: "Give a user the role reader or writer on the repositories that match PATTERN, in " +
				"which * stands for any text, or the role admin or monitor on the cluster. A " +
				"monitor can run doctor, status and the listings, but cannot read code."},
			func(ctx context.Context, c *codegraph.Client, args []string) error {
				return a.confirm(c.AddGrant(ctx, grantOf(args)), "granted")
			}),
		a.authVerb(&cobra.Command{Use: "revoke USER ROLE [PATTERN]", Args: cobra.RangeArgs(2, 3),
			Example: "  cgctl auth revoke ci writer 'shop/*'", Short: "Take a grant away"},
			func(ctx context.Context, c *codegraph.Client, args []string) error {
				return a.confirmRevoked(c.RemoveGrantWithWarnings(ctx, grantOf(args)))
			}),
		a.authVerb(&cobra.Command{Use: "list", Args: cobra.NoArgs, Example: "  cgctl auth list",
			Short: "List the grants"}, a.listAuth(grantTable)),
		a.tokenCommand())
}

func (a *app) tokenCommand() *cobra.Command {
	ttl := durationFlag(defaultTokenTTL)
	create := a.authVerb(&cobra.Command{Use: "create USER", Args: cobra.ExactArgs(1),
		Example: "  cgctl auth token create ci --ttl 30d",
		Short:   "Create an API token and print it; it cannot be shown again"},
		func(ctx context.Context, c *codegraph.Client, args []string) error {
			_, err := a.createToken(ctx, c, args[0], time.Duration(ttl))
			return err
		})
	create.Flags().Var(&ttl, "ttl", "lifetime of the token; 0 never expires")
	return noun("token", "Manage API tokens", create,
		a.authVerb(&cobra.Command{Use: "list", Args: cobra.NoArgs, Example: "  cgctl auth token list",
			Short: "List the API tokens"}, a.listAuth(tokenTable)),
		a.authVerb(&cobra.Command{Use: "revoke ID", Args: cobra.ExactArgs(1),
			Example: "  cgctl auth token revoke 5k2mq7xw3abd",
			Short:   "Revoke an API token, given by its id or whole, and end its calls"},
			func(ctx context.Context, c *codegraph.Client, args []string) error {
				return a.confirmRevoked(c.RevokeTokenWithWarnings(ctx, args[0]))
			}))
}

type authAction = func(ctx context.Context, c *codegraph.Client, args []string) error

func (a *app) authVerb(cmd *cobra.Command, run authAction) *cobra.Command {
	cmd.RunE = func(cmd *cobra.Command, args []string) error {
		return a.ask(cmd,
			func(ctx context.Context, c *codegraph.Client) error { return run(ctx, c, args) })
	}
	return cmd
}

// confirm notes a success, or returns the error.
func (a *app) confirm(err error, text string) error {
	if err == nil {
		a.note("%s", text)
	}
	return err
}

func (a *app) confirmRevoked(warnings []string, err error) error {
	defer a.warn(warnings)
	return a.confirm(err, "revoked")
}

func grantOf(args []string) *adminv1.Grant {
	g := &adminv1.Grant{User: args[0], Role: args[1]}
	if len(args) > 2 {
		g.Repos = args[2]
	}
	return g
}

func (a *app) whoAmI(ctx context.Context, c *codegraph.Client, _ []string) error {
	me, err := c.WhoAmI(ctx)
	if err != nil {
		return err
	}
	a.noteIfOff(me.GetEnforced())
	return a.print(me, func() *table {
		t := newTable("USER", "METHOD", "ROLE", "REPOSITORIES")
		for _, g := range me.GetGrants() {
			t.add(me.GetUser(), me.GetMethod(), g.GetRole(), g.GetRepos())
		}
		if len(me.GetGrants()) == 0 {
			t.add(me.GetUser(), me.GetMethod(), "", "")
		}
		return t
	})
}

func (a *app) noteIfOff(enforced bool) {
	if !enforced {
		a.note("authentication is off: every client may do everything")
	}
}

func (a *app) enableAuth(ctx context.Context, c *codegraph.Client, _ []string) error {
	me, err := c.WhoAmI(ctx)
	if err != nil {
		return err
	}
	isAdmin := func(g *adminv1.Grant) bool { return g.GetRole() == roleAdmin }
	if me.GetMethod() == "none" || !slices.ContainsFunc(me.GetGrants(), isAdmin) {
		if err := c.AddGrant(ctx, &adminv1.Grant{User: "admin", Role: roleAdmin}); err != nil {
			return err
		}
		secret, err := a.createToken(ctx, c, "admin", 0)
		if err != nil {
			return err
		}
		ctx = codegraph.WithAuthToken(ctx, secret)
	}
	return a.confirm(c.SetAuthEnabled(ctx, true), "authentication is on; review `cgctl auth list` "+
		"and `cgctl auth token list`, which anyone could change until now")
}

func (a *app) createToken(ctx context.Context, c *codegraph.Client, user string,
	ttl time.Duration) (secret string, err error) {
	resp, err := c.CreateToken(ctx, user, ttl)
	if err != nil {
		return "", err
	}
	a.note("created token %s for user %s; expires: %s", resp.GetToken().GetId(), user,
		expiryText(resp.GetToken()))
	if a.flags.output == formatTable {
		_, err = fmt.Fprintln(a.out, resp.GetSecret())
	} else {
		err = a.printValue(render.Message{Proto: resp})
	}
	return resp.GetSecret(), err
}

func (a *app) listAuth(render func(*adminv1.GetAuthResponse) *table) authAction {
	return func(ctx context.Context, c *codegraph.Client, _ []string) error {
		resp, err := c.Auth(ctx)
		if err != nil {
			return err
		}
		a.noteIfOff(resp.GetEnforced())
		return a.print(resp, func() *table { return render(resp) })
	}
}

func grantTable(resp *adminv1.GetAuthResponse) *table {
	t := newTable("USER", "ROLE", "REPOSITORIES")
	for _, g := range resp.GetGrants() {
		t.add(g.GetUser(), g.GetRole(), g.GetRepos())
	}
	return t
}

func tokenTable(resp *adminv1.GetAuthResponse) *table {
	t := newTable("ID", "USER", "CREATED", "EXPIRES")
	for _, token := range resp.GetTokens() {
		t.add(token.GetId(), token.GetUser(),
			time.UnixMilli(token.GetCreatedMillis()).UTC().Format(time.RFC3339), expiryText(token))
	}
	return t
}

func expiryText(t *adminv1.Token) string {
	if t.GetExpiresMillis() == 0 {
		return "never"
	}
	return time.UnixMilli(t.GetExpiresMillis()).UTC().Format(time.RFC3339)
}
