package main

import (
	"cmp"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/codegraphdb/codegraph"
)

// login names the files with a user's credentials.
type login struct {
	TokenFile string `yaml:"token_file,omitempty"`
	TLSCert   string `yaml:"tls_cert,omitempty"`
	TLSKey    string `yaml:"tls_key,omitempty"`
}

func (l *login) register(root *cobra.Command) {
	f := root.PersistentFlags()
	f.StringVar(&l.TokenFile, "token-file", "",
		"file with an API token or JWT (default: CGCTL_TOKEN_FILE, CGCTL_TOKEN or the context)")
	f.StringVar(&l.TLSCert, "tls-cert", "", "client certificate (PEM file)")
	f.StringVar(&l.TLSKey, "tls-key", "", "private key of the client certificate (PEM file)")
}

// addCredentials takes all credentials from one place: flags, else environment, else context.
func (a *app) addCredentials(o *codegraph.Options, fromContext login) {
	l := cmp.Or(a.flags.login, login{a.env("CGCTL_TOKEN_FILE"), a.env("CGCTL_TLS_CERT"),
		a.env("CGCTL_TLS_KEY")})
	if a.flags.login == (login{}) && l.TokenFile == "" {
		o.AuthToken = strings.TrimSpace(a.env("CGCTL_TOKEN"))
	}
	if o.AuthToken == "" {
		l = cmp.Or(l, fromContext)
	}
	o.AuthTokenFile, o.TLSCert, o.TLSKey = l.TokenFile, l.TLSCert, l.TLSKey
	o.AllowCleartextToken = a.flags.insecure
}

// loginFor returns the credentials of the named or current context, if it lists all the addresses.
func (c *config) loginFor(name string, addresses []string) login {
	ctx := c.Contexts[cmp.Or(name, c.Current)]
	unlisted := func(addr string) bool { return !slices.Contains(ctx.Addresses, addr) }
	if slices.ContainsFunc(addresses, unlisted) {
		return login{}
	}
	return ctx.login
}

func (a *app) warn(warnings []string) {
	for _, w := range warnings {
		a.note("warning: %s", w)
	}
}
