package node

import (
	"strings"
	"testing"

	queryv1 "github.com/codegraphdb/codegraph/api/codegraph/query/v1"
	"github.com/codegraphdb/codegraph/graph"
)

// TestIndexesObeyRights also covers labelled symbols, whose indexed names come from ingest.
func TestIndexesObeyRights(t *testing.T) {
	t.Parallel()
	n := guarded(t, func(o *Options) { o.BootstrapTokenFile = "" })
	ingestFile(n.testNode, "a", "r1", file("p", nil, "Own"))
	ingestFile(n.testNode, "b", "r1", file("q", nil, "Hidden"))
	admin, writer := n.user("ops", "admin", ""), n.user("a", "writer", "a")
	if err := n.db.SetAuthEnabled(n.as(admin), true); err != nil {
		t.Fatal(err)
	}
	run := func(token, text string) (string, error) {
		result, err := n.db.QueryAll(n.as(token), &queryv1.ExecuteRequest{Query: text})
		if err != nil {
			return "", err
		}
		var cells []string
		for _, row := range result.Rows {
			cells = append(cells, plain(row[0]))
		}
		return strings.Join(cells, " "), nil
	}
	const find = "MATCH (n:Tag) WHERE n.name IN ['Own', 'Hidden', 'Made'] " +
		"RETURN n.name ORDER BY n.name"
	for _, step := range [][3]string{
		{admin, "MATCH (f:Function) SET f:Tag", ""},
		{admin, "CREATE CONSTRAINT tag FOR (n:Tag) REQUIRE n.name IS UNIQUE", ""},
		{admin, "UNWIND ['Own', 'Made'] AS name MERGE (:Tag {name: name})", ""},
		{admin, find, "Hidden Made Own"},
		{writer, find, "Own"},
		{writer, "UNWIND ['Own', 'Own'] AS name MERGE (n:Tag {name: name}) RETURN count(n)", "2"},
	} {
		if got, err := run(step[0], step[1]); err != nil || got != step[2] {
			t.Errorf("%s: %q, %v; want %q", step[1], got, err, step[2])
		}
	}
	if plan, err := run(writer, "EXPLAIN "+find); err != nil || strings.Contains(plan, "using index") {
		t.Errorf("the plan of a restricted reader: %q, %v", plan, err)
	}
	for _, text := range []string{"SHOW INDEXES", "SHOW CONSTRAINTS", "DROP CONSTRAINT tag",
		"CREATE INDEX FOR (n:Tag) ON (n.k)"} {
		_, err := run(writer, text)
		wantKind(t, err, graph.KindForbidden, "")
	}
}
