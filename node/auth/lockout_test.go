package auth

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/codegraphdb/codegraph/cluster/access"
)

func TestLockoutWarnings(t *testing.T) {
	now := time.Date(2026, 1, 2, 0, 0, 0, 0, time.UTC)
	token := func(user string, days int) []access.Token {
		return []access.Token{{User: user, ExpiresMillis: now.AddDate(0, 0, days).UnixMilli()}}
	}
	for name, c := range map[string]struct {
		admin              string
		tokens             []access.Token
		oidc, certificates bool
		want               string
	}{
		"lasting token":      {admin: "a", tokens: []access.Token{{User: "a"}}},
		"distant expiry":     {admin: "a", tokens: append(token("a", 15), token("a", 1)...)},
		"near expiry":        {admin: "a", tokens: token("a", 13), want: "expires at 2026-01-15"},
		"expired":            {admin: "a", tokens: token("a", -1), want: "is gone"},
		"a reader's token":   {admin: "a", tokens: token("r", 90), want: "is gone"},
		"anonymous":          {admin: access.Anonymous},
		"group":              {admin: "group:ops", oidc: true},
		"group without OIDC": {admin: "group:ops", want: "is gone"},
		"certificate":        {admin: "a", certificates: true, want: "client certificate"},
	} {
		table := &access.Table{Tokens: c.tokens, Grants: []access.Grant{
			{User: c.admin, Role: access.Admin}, {User: "r", Role: access.Reader, Repos: "*"}}}
		got := adminAccessOf(table, c.oidc).warnings(now, false, c.certificates)
		if (len(got) == 0) != (c.want == "") || !strings.Contains(fmt.Sprint(got), c.want) {
			t.Errorf("%s: want %q, got %q", name, c.want, got)
		}
	}
}
