package query

import (
	"fmt"
	"reflect"
	"testing"

	"github.com/codegraphdb/codegraph/graph"
)

const hubAndEnd = "CREATE (h:Hub), (b:End) WITH h, b "

// A MERGE that starts many rows from one vertex keeps a table of its edges, which must follow every
// change of the statement.
func TestMergeAtAHubEqualsThePlainPlan(t *testing.T) {
	m := denseSource(t, 40)
	const rows = "UNWIND range(1, 120) AS i "
	for _, text := range []string{
		hubAndEnd + rows + "MERGE (h)-[:R]->(c:Child {id: i % 50}) ON MATCH SET c.id = c.id + 1",
		hubAndEnd + rows + "MERGE (h)-[r:R {id: i % 30}]->(b) ON MATCH SET r.id = r.id + 2",
		hubAndEnd + rows + "MERGE (h)-[r:R {id: i % 7}]-(h) ON CREATE SET r.at = i",
		hubAndEnd + rows + "MERGE (h)<-[r:R {w: i % 3}]-(c {id: toFloat(i % 20)}) SET r.w = i % 4",
		hubAndEnd + rows + "MERGE (h)-[:R]->(:Dir {id: i % 5})-[:R]->(:Leaf {id: i % 40})",
		hubAndEnd + rows + "CALL (h, i) { MERGE (h)-[:R]->(c:Child {id: i % 25}) " +
			"WITH c WHERE i % 7 = 0 DETACH DELETE c }",
		hubAndEnd + rows + "CALL (h, b, i) { CREATE (b)-[:R {id: i + 1}]->(h) " +
			"MERGE (h)-[r:R {id: i}]-(b) WITH r WHERE i % 3 = 0 DELETE r }",
		hubAndEnd + rows + "CREATE (h)-[:R {k: i % 50}]->(b) WITH DISTINCT h " + rows +
			"MATCH (h)-[r:R {k: i}]->() SET r.v = i",
		"UNWIND range(1, 30) AS k CREATE (:Q {k: k}) WITH count(*) AS made " + rows +
			"CALL (i) { MATCH (a:Q) WHERE a.k IN [i % 40, 1.0 + i % 40, null] SET a.k = a.k + 1 }",
		hubAndEnd + rows + "CALL (i, h) { CREATE (:Q {k: i}) WITH 1 AS x MATCH (q:Q) " +
			"WITH count(q) AS n SET h.sum = coalesce(h.sum, 0) + n WITH 1 AS y MATCH (q:Q) " +
			"WHERE q.k < i - 9 FOREACH (_ IN [x IN [1] WHERE q.k % 2 = 0] | REMOVE q:Q) " +
			"WITH q WHERE q.k % 3 = 0 DELETE q }",
		"MATCH (f:Function {name: 'f1'}) " + rows +
			"MERGE (f)-[:CALLS]->(g:Function {name: 'f' + i % 50}) SET g.seen = i",
	} {
		var got [2]*Written
		for i, plain := range []bool{true, false} {
			env := &Env{Source: m, Snapshot: &m.snap, Plain: plain}
			var err error
			if got[i], err = env.Write(t.Context(), graph.TxnID{1}, text, nil); err != nil {
				t.Fatalf("%s: %v", text, err)
			}
		}
		if len(got[0].Part.Mutations) == 0 ||
			!reflect.DeepEqual(got[0].Part.Mutations, got[1].Part.Mutations) {
			t.Errorf("%s: changes %+v, in the plain plan %+v", text, got[1].Changes, got[0].Changes)
		}
	}
}

func TestMergeAtAHubIsLinear(t *testing.T) {
	m := denseSource(t, 2)
	const rows = 2000
	for _, pattern := range []string{"(h)-[:R]->(:Child {id: i})", "(h)-[:R {id: i}]->(b)"} {
		env := &Env{Source: m, Snapshot: &m.snap, Limits: Limits{MaxEdges: rows}}
		text := fmt.Sprintf("%s UNWIND range(1, %d) AS i MERGE %s", hubAndEnd, rows, pattern)
		if _, err := env.Write(t.Context(), graph.TxnID{1}, text, nil); err != nil {
			t.Errorf("%s: %v", pattern, err)
		}
	}
}

func TestBulkWritesScanOnce(t *testing.T) {
	for _, text := range []string{
		"UNWIND range(1, 500) AS i CALL (i) { MATCH (f:Function) WHERE f.line IN [i] SET f.seen = i }",
		"CREATE (:Hub) WITH 1 AS x UNWIND range(1, 500) AS i " +
			"CALL (i) { MATCH (h:Hub) CREATE (h)-[:R]->() }",
		// Every row holds the one list.
		"UNWIND range(1, 3000) AS i CREATE (a:Q) WITH collect(a) AS l UNWIND range(1, 2999) AS i " +
			"WITH l[i - 1] AS a, l[i] AS b CREATE (a)-[:N]->(b)",
	} {
		m := denseSource(t, 20)
		env := &Env{Source: m, Snapshot: &m.snap, Limits: Limits{MaxMemory: 16 << 20}}
		_, err := env.Write(t.Context(), graph.TxnID{1}, text, nil)
		if scans := m.calls["Scan"]; err != nil || scans > 50 {
			t.Errorf("%s: %d scans, %v", text, scans, err)
		}
	}
}
