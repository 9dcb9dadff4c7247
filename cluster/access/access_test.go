package access

import (
	"regexp"
	"strings"
	"testing"
	"unicode/utf8"

	"github.com/codegraphdb/codegraph/graph"
)

func FuzzMatch(f *testing.F) {
	for _, seed := range [][2]string{{"*", ""}, {"a", "ab"}, {"team/*", "team/a/b"}, {"a*a", "a"},
		{"team/*", "teams"}, {"*-api*x", "b-api-x"}, {"a**b", "ab"}, {"a?", "ab"}, {"*a*a", "a"}} {
		f.Add(seed[0], seed[1])
	}
	f.Fuzz(func(t *testing.T, pattern, name string) {
		re, err := regexp.Compile(
			`(?s)^` + strings.ReplaceAll(regexp.QuoteMeta(pattern), `\*`, `.*`) + `$`)
		if err == nil && utf8.ValidString(name) && Match(pattern, name) != re.MatchString(name) {
			t.Errorf("Match(%q, %q) = %v", pattern, name, Match(pattern, name))
		}
	})
}

func TestInvalidChanges(t *testing.T) {
	for _, c := range []Change{{}, {AddGrant: &Grant{"u", "owner", "*"}},
		{AddGrant: &Grant{"u", Admin, "a"}}, {AddGrant: &Grant{"u", Reader, ""}},
		{AddGrant: &Grant{"u\x1b", Reader, "*"}}, {AddGrant: &Grant{"", Admin, ""}},
		{AddToken: &Token{ID: "i", User: Anonymous, Hash: "h"}}} {
		if err := c.Validate(); !graph.IsKind(err, graph.KindInvalid) {
			t.Errorf("%+v: %v", c, err)
		}
	}
}

func TestApplyLeavesTheOldTable(t *testing.T) {
	old := Table{Grants: []Grant{{"a", Admin, ""}, {"b", Admin, ""}},
		Tokens: []Token{{ID: "expired", ExpiresMillis: 5}, {ID: "live"}}}
	next, err := old.Apply(&Change{AddToken: &Token{ID: "new"}}, 5)
	if err == nil {
		next, err = next.Apply(&Change{RemoveGrant: &old.Grants[0]}, 5)
	}
	if err != nil || len(next.Tokens) != 2 || next.Tokens[0].ID != "live" || len(next.Grants) != 1 {
		t.Errorf("after the changes: %+v, %v", next, err)
	}
	if old.Tokens[0].ID != "expired" || old.Grants[0].User != "a" {
		t.Errorf("the old table became %+v", old)
	}
}
