package access

import (
	"cmp"
	"slices"

	"github.com/codegraphdb/codegraph/graph"
	"github.com/codegraphdb/codegraph/internal/coldsort"
)

// maxEntries limits the tokens, and the grants, that changes can add.
const maxEntries = 10_000

// Token is an API token.
type Token struct {
	ID            string `json:"id"`
	User          string `json:"user"`
	Hash          string `json:"hash"` // SHA-256 of the secret, in hexadecimal
	CreatedMillis int64  `json:"created"`
	ExpiresMillis int64  `json:"expires,omitempty"` // zero: never
}

// Expired reports whether the token is no longer valid at a time.
func (t *Token) Expired(nowMillis int64) bool {
	return t.ExpiresMillis != 0 && t.ExpiresMillis <= nowMillis
}

func (t *Token) validate() error {
	if t.User == Anonymous {
		return invalid("the user %q stands for callers without credentials and has no tokens", t.User)
	}
	return cmp.Or(checkName("user name", t.User), checkName("token id", t.ID),
		checkName("token hash", t.Hash))
}

// Table holds a cluster's tokens and grants.
type Table struct {
	Enabled bool    `json:"enabled,omitempty"`
	Grants  []Grant `json:"grants,omitempty"` // sorted
	Tokens  []Token `json:"tokens,omitempty"`
}

// Validate checks a table that was read from a backup.
func (t *Table) Validate() (err error) {
	for _, g := range t.Grants {
		err = cmp.Or(err, g.validate())
	}
	for i := range t.Tokens {
		err = cmp.Or(err, t.Tokens[i].validate())
	}
	return err
}

// Merge returns t with the grants and tokens of another table added.
func (t Table) Merge(other *Table) *Table {
	t.Grants = sorted(slices.Concat(t.Grants, other.Grants))
	t.Tokens = slices.Clone(t.Tokens)
	for _, token := range other.Tokens {
		if t.tokenIndex(token.ID) < 0 {
			t.Tokens = append(t.Tokens, token)
		}
	}
	return &t
}

func sorted(grants []Grant) []Grant {
	coldsort.SortFunc(grants, Grant.compare)
	return slices.Compact(grants)
}

func (t *Table) tokenIndex(id string) int {
	return slices.IndexFunc(t.Tokens, func(token Token) bool { return token.ID == id })
}

// Change is one change of a table. Exactly one field is set.
type Change struct {
	Enable      *bool  `json:"enable,omitempty"`
	AddGrant    *Grant `json:"add_grant,omitempty"`
	RemoveGrant *Grant `json:"remove_grant,omitempty"`
	AddToken    *Token `json:"add_token,omitempty"`
	RemoveToken string `json:"remove_token,omitempty"`
}

// Validate checks what can be checked without a table.
func (c *Change) Validate() error {
	switch {
	case c.Enable != nil:
		return nil
	case c.AddGrant != nil:
		return c.AddGrant.validate()
	case c.RemoveGrant != nil:
		return c.RemoveGrant.validate()
	case c.AddToken != nil:
		return c.AddToken.validate()
	}
	return checkName("token id", c.RemoveToken)
}

// Apply returns the table after a valid change. Adding a token drops the expired ones.
func (t Table) Apply(c *Change, nowMillis int64) (*Table, error) {
	switch {
	case c.Enable != nil:
		t.Enabled = *c.Enable
	case c.AddGrant != nil:
		t.Grants = sorted(append(slices.Clone(t.Grants), *c.AddGrant))
		return &t, checkSize("grants", len(t.Grants))
	case c.RemoveGrant != nil:
		i := slices.Index(t.Grants, *c.RemoveGrant)
		if i < 0 {
			return nil, notFound("user %q has no such grant", c.RemoveGrant.User).
				WithRemedy("`cgctl auth list` shows the grants")
		}
		t.Grants = slices.Delete(slices.Clone(t.Grants), i, i+1)
	case c.AddToken != nil:
		t.Tokens = append(slices.DeleteFunc(slices.Clone(t.Tokens), func(old Token) bool {
			return old.Expired(nowMillis) || old == *c.AddToken
		}), *c.AddToken)
		return &t, checkSize("tokens", len(t.Tokens))
	default:
		i := t.tokenIndex(c.RemoveToken)
		if i < 0 {
			return nil, notFound("there is no token with that id").
				WithRemedy("`cgctl auth token list` shows the ids")
		}
		t.Tokens = slices.Delete(slices.Clone(t.Tokens), i, i+1)
	}
	return &t, nil
}

func checkSize(what string, n int) error {
	if n > maxEntries {
		return graph.Errorf(op, graph.KindLimit, "a cluster has at most %d %s", maxEntries, what)
	}
	return nil
}

const op = "auth"

func invalid(format string, args ...any) *graph.Error {
	return graph.Errorf(op, graph.KindInvalid, format, args...)
}

func notFound(format string, args ...any) *graph.Error {
	return graph.Errorf(op, graph.KindNotFound, format, args...)
}
