package parse

import (
	"fmt"
	"strings"
	"testing"
)

var schemaCases = map[string]string{
	"CREATE INDEX FOR (n:A) ON (n.a, n.`b c`);":             "&{false false false   A [a b c]}",
	"create range index for if not exists for (n:A) on n.a": "&{false false true for  A [a]}",
	"CREATE CONSTRAINT $c FOR (n:A) REQUIRE n.a IS UNIQUE":  "&{false true false  c A [a]}",
	"DROP CONSTRAINT c IF EXISTS":                           "&{true true true c   []}",
	"CREATE index = (a) RETURN":                             "<nil> <nil>",
	"CREATE INDEX ON :A(a)":                                 "Neo4j 3",
	"CREATE TEXT INDEX FOR (n:A) ON (n.a)":                  "not supported",
	"CREATE CONSTRAINT FOR (n:A) REQUIRE n.a IS NOT NULL":   "only uniqueness",
	"EXPLAIN DROP INDEX i":                                  "does not apply",
	"DROP INDEX i RETURN 1":                                 "unexpected",
}

func TestSchema(t *testing.T) {
	for text, want := range schemaCases {
		if got := fmt.Sprintln(Schema(text)); !strings.Contains(got, want) {
			t.Errorf("%s: %s, want %s", text, got, want)
		}
	}
}

func FuzzSchema(f *testing.F) {
	for text := range schemaCases {
		f.Add(text)
	}
	f.Fuzz(func(t *testing.T, text string) {
		if c, err := Schema(text); c != nil && (err != nil || c.Drop != (len(c.Properties) == 0)) {
			t.Errorf("%q: %v, %v", text, c, err)
		}
	})
}
