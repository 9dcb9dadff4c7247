package graded

import (
	"slices"
	"testing"

	"github.com/codegraphdb/codegraph/query/querytest/reference"
	"github.com/codegraphdb/codegraph/query/querytest/tck"
)

// Each row of a writing subquery must see what the rows before it did to the joined vertices.
func TestJoinFollowsWrites(t *testing.T) {
	for _, write := range []string{
		"SET t.seen = coalesce(t.seen, 0) + 1",
		"SET t.k = (t.k + 7) % 20",
		"SET t.k = t.k + 1 SET t.k = t.k - 1, t.last = i",
		"SET t = {k: i % 3}",
		"REMOVE t.k",
		"REMOVE t:T SET t:U",
		"DELETE t",
		"CREATE (:T {k: i + 1, from: i})",
		"CREATE (t)-[:TO]->(:U {k: i})",
		"WITH count(t) AS n MATCH (u:U {k: (i + 1) % 20}) SET u:T, u.n = n",
	} {
		w, model := &Writer{}, &reference.Graded{}
		for _, db := range []tck.Database{w, model} {
			if err := db.Reset(nil); err != nil {
				t.Fatal(err)
			}
			rows(t, db, "UNWIND range(0, 19) AS k CREATE (:T {k: k}), (:T {k: k, twin: 1}), (:U {k: k})")
			rows(t, db, "UNWIND range(0, 49) AS i CALL (i) { MATCH (t:T {k: i % 20}) "+write+" }")
		}
		if got, want := all(t, w), all(t, model); !slices.Equal(got, want) {
			t.Errorf("%s: %d elements, and the reference has %d or others", write, len(got), len(want))
		}
	}
}

func TestNaNMatchesNothing(t *testing.T) {
	w := &Writer{}
	if err := w.Reset(nil); err != nil {
		t.Fatal(err)
	}
	for _, v := range []string{"0.0/0.0", "[1.0, 0.0/0.0]"} {
		for _, property := range []string{"key", "name", "other"} {
			pattern := " {" + property + ": " + v + "})"
			rows(t, w, "CREATE (:N"+pattern)
			for _, label := range []string{"", ":N"} {
				if found := rows(t, w, "MATCH (n"+label+pattern+" RETURN 1"); len(found) > 0 {
					t.Errorf("(n%s%s has %d rows", label, pattern, len(found))
				}
			}
		}
	}
	for _, pattern := range []string{"(:M {k: 0.0/0.0})", "(:M)-[:R {k: toFloat('NaN')}]->(:M)"} {
		if _, err := w.Run("MERGE "+pattern, nil); err == nil {
			t.Errorf("MERGE %s was accepted", pattern)
		}
	}
}
