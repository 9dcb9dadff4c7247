package node

import (
	"fmt"
	"strings"
	"sync"
	"testing"

	queryv1 "github.com/codegraphdb/codegraph/api/codegraph/query/v1"
	"github.com/codegraphdb/codegraph/graph"
)

func (n *testNode) wantRows(text, want string) *queryv1.Trailer {
	n.t.Helper()
	rows, trailer, err := n.cypher(text, nil)
	if got := strings.Join(rows, "; "); err != nil || got != want {
		n.t.Errorf("%s: %q, %v; want %q", text, got, err, want)
	}
	return trailer
}

func (n *testNode) wantRefused(text string, kind graph.ErrorKind, says ...string) {
	n.t.Helper()
	_, _, err := n.cypher(text, nil)
	wantError(n.t, text, err, kind, says...)
}

func (n *testNode) wantDuplicate(text string) {
	n.t.Helper()
	n.wantRefused(text, graph.KindExists, "allows only one vertex")
}

func TestIndexes(t *testing.T) {
	t.Parallel()
	n := single(t, twoShards)
	for _, test := range []struct {
		name string
		run  func(*testNode)
	}{{"bulk merge", testBulkMerge}, {"bulk merge of edges", testBulkMergeOfEdges},
		{"bulk merge in subqueries", testBulkMergeInSubqueries},
		{"merge sees its changes", testMergeSeesChanges},
		{"concurrent merges", testConcurrentMerges}, {"statements", testSchemaStatements},
		{"constraint", testConstraint}, {"write service", testConstraintInMutate},
		{"batches", testConstraintInBatches},
		{"built beside writes", testBuiltBesideWrites}, {"split and merge", testIndexResharded}} {
		t.Run(test.name, func(t *testing.T) { test.run(n.in(t)) })
	}
}

func testConstraintInBatches(n *testNode) {
	n.mustCypher("CREATE CONSTRAINT FOR (n:Batched) REQUIRE n.id IS UNIQUE")
	n.wantRows("UNWIND [1, 1, 2] AS i CALL (i) { CREATE (:Batched {id: i}) } IN TRANSACTIONS "+
		"OF 1 ROW ON ERROR CONTINUE REPORT STATUS AS s WITH s WHERE s.committed RETURN count(*)", "2")
	n.wantRows("MATCH (n:Batched) RETURN sum(n.id)", "3")
}

func testBulkMerge(n *testNode) {
	n.wantRows("UNWIND range(1,10000) AS i MERGE (n:ZBulkMerge {id:i}) RETURN count(n)", "10000")
	n.mustCypher("CREATE INDEX FOR (n:BulkIndexed) ON (n.id)")
	const rows = 600
	for i, pattern := range []string{"(n:Bulk {id: i})", "(n:BulkIndexed {id: i, half: i / 2})",
		"(n:BulkNamed {name: 'n' + i})", "(n:File {path: 'bulk/' + i})",
		"(n:Function {name: 'bulk' + i})", "(n:Setting {key: 'k' + i})",
		"(n:Function {key: 'f' + i})", "(n {key: 'bare' + i})"} {
		for _, last := range []int{rows / 2, rows} {
			text := "UNWIND range(1, %d) + [1] AS i MERGE %s RETURN count(DISTINCT n)"
			if i == 0 && last == rows { // rows that come one by one
				text = "FOREACH (i IN range(1, %d) + [1] | MERGE %s) WITH 1 AS x MATCH (n:Bulk) RETURN count(n)"
			}
			got := n.wantRows(fmt.Sprintf(text, last, pattern), fmt.Sprint(last))
			if made, read := got.GetChanges().GetVerticesCreated(), got.GetCost().GetVerticesRead(); made !=
				rows/2 || read > 5*rows {
				n.t.Errorf("%s, %d rows: created %d vertices and read %d", pattern, last, made, read)
			}
		}
	}
}

func testBulkMergeInSubqueries(n *testNode) {
	n.mustCypher("CREATE INDEX FOR (n:Called) ON (n.id)")
	for i, mode := range []string{"", "IN TRANSACTIONS OF 70 ROWS"} {
		n.wantRows(fmt.Sprintf("UNWIND range(1, %d) + [1] AS i CALL (i) { MERGE (:Called {id: i}) "+
			"WITH -i AS k MERGE (:Called {id: k %% 5}) } %s WITH count(*) AS rows "+
			"MATCH (n:Called) RETURN count(n)", 100*(i+1), mode), fmt.Sprint(100*(i+1)+5))
	}
}

func testBulkMergeOfEdges(n *testNode) {
	n.mustCypher("CREATE (:Hub)")
	for _, last := range []int{50, 100} {
		n.wantRows(fmt.Sprintf("MATCH (h:Hub) UNWIND range(1, %d) + [1, 50] AS i MERGE (n:Spoke {i: i}) "+
			"MERGE (h)-[e:OUT]->(n) MERGE (h)<-[f:BACK]-(n) RETURN count(DISTINCT e), count(DISTINCT f)",
			last), fmt.Sprint(last, last))
	}
	n.wantRows("MATCH (:Hub)-[e]-() RETURN count(e)", "200")
}

func testMergeSeesChanges(n *testNode) {
	n.mustCypher("CREATE (:Own {k: 1}), (:Own {k: 5}), (:Other {k: 7})")
	n.wantRows("UNWIND [1, 2.0, 1] AS k MERGE (n:Own {k: k}) ON MATCH SET n.k = n.k + 1 "+
		"ON CREATE SET n.made = 1 WITH count(*) AS rows MATCH (n:Own) RETURN n.k ORDER BY n.k", "1; 3; 5")
	n.wantRows("MATCH (a:Own {k: 5}), (b:Other) DELETE a SET b:Own WITH b UNWIND [5, 7] AS k "+
		"MERGE (n:Own {k: k}) RETURN k, size(labels(n))", "5 1; 7 2")
}

func testConcurrentMerges(n *testNode) {
	n.mustCypher("CREATE INDEX FOR (n:RacedIndexed) ON (n.k)")
	for label, property := range map[string]string{"Raced": "k", "RacedIndexed": "k", "Enum": "key"} {
		race := func(key func(worker, i int) int) {
			var wg sync.WaitGroup
			for worker := range 8 {
				wg.Go(func() {
					for i := range 2 {
						k := key(worker, i)
						_, _, err := n.cypher(fmt.Sprintf("MERGE (:%s {%s: '%d'})", label, property, k), nil)
						if err != nil && (k >= 0 || !graph.IsKind(err, graph.KindConflict)) {
							n.t.Error(err)
						}
					}
				})
			}
			wg.Wait()
		}
		before := n.txns.Counts()
		race(func(worker, i int) int { return 2*worker + i })
		if started := n.txns.Counts().Started - before.Started; started != 16 {
			n.t.Errorf("16 MERGEs of different keys took %d transactions", started)
		}
		race(func(_, i int) int { return -1 - i })
		n.wantRows("MATCH (n:"+label+") RETURN count(n), count(DISTINCT n."+property+")", "18 18")
	}
}

func testSchemaStatements(n *testNode) {
	n.mustCypher("UNWIND range(1, 1500) AS i CREATE (:Item {a: i % 500, b: i})")
	const create = "CREATE INDEX items %s FOR (n:Item) ON (n.b, n.a)"
	const find = "MATCH (n:Item) WHERE n.a = 7 AND n.b = 507.0 RETURN n.b"
	const show = "SHOW INDEXES YIELD name, state, properties WHERE name = 'items' " +
		"RETURN state, properties[0]"
	n.mustCypher(fmt.Sprintf(create, ""))
	n.mustCypher(fmt.Sprintf(create, "IF NOT EXISTS"))
	n.wantRefused(fmt.Sprintf(create, ""), graph.KindExists, "items")
	n.wantRefused("CREATE CONSTRAINT IF NOT EXISTS FOR (n:Item) REQUIRE (n.a, n.b) IS UNIQUE",
		graph.KindExists, "items")
	n.wantRefused("DROP CONSTRAINT items", graph.KindInvalid)
	n.wantRefused("CREATE INDEX FOR (n:Item) ON (n.a, n.a)", graph.KindInvalid, "different")
	n.wantRefused("CREATE INDEX FOR (n:Item) ON (m.a)", graph.KindInvalid, "property of n")
	n.wantRefused("CREATE INDEX FOR (n:File) ON (n.a)", graph.KindUnsupported, "ingest")
	n.wantRefused("CREATE INDEX FOR ()-[r:T]-() ON (r.a)", graph.KindUnsupported, "relationships")
	n.wantRows(show, "ONLINE b")
	if read := n.wantRows(find, "507").GetCost().GetVerticesRead(); read != 1 {
		n.t.Errorf("a lookup read %d vertices", read)
	}
	plan, err := n.query().Explain(call(n.t), &queryv1.ExplainRequest{Query: find})
	if !strings.Contains(plan.GetPlan(), "using index items") {
		n.t.Errorf("plan: %s, %v", plan.GetPlan(), err)
	}
	n.mustCypher("CREATE INDEX FOR (n:Item) ON (n.a)")
	n.mustCypher("MATCH (n:Item {a: 7, b: 7}) SET n.a = 8")
	n.mustCypher("MATCH (n:Item {a: 7, b: 1007}) REMOVE n:Item")
	n.wantRows("MATCH (n:Item) WHERE n.a IN [7, 8, 8.0, null] RETURN n.b ORDER BY n.b",
		"7; 8; 507; 508; 1008")

	stream, err := n.query().Execute(call(n.t),
		&queryv1.ExecuteRequest{Query: "DROP INDEX items", ReadOnly: true})
	if err == nil {
		_, err = stream.Recv()
	}
	wantError(n.t, "read-only", told(err), graph.KindInvalid, "read-only")
	n.mustCypher("DROP INDEX items")
	n.mustCypher("DROP INDEX items IF EXISTS")
	n.wantRefused("DROP INDEX items", graph.KindNotFound)
	n.wantRows(show, "")
	n.wantRows(find, "507")
}

func testConstraint(n *testNode) {
	n.mustCypher("CREATE CONSTRAINT ZConstraint_u IF NOT EXISTS " +
		"FOR (n:ZConstraint) REQUIRE n.i IS UNIQUE")
	n.mustCypher("MERGE (:ZConstraint {i:1})")
	n.wantRows("MATCH (n:ZConstraint) RETURN n.i", "1")

	const create = "CREATE CONSTRAINT seat FOR (n:Seat) REQUIRE (n.row, n.name) IS UNIQUE"
	const show = "SHOW CONSTRAINTS YIELD name, type WHERE name = 'seat'"
	n.mustCypher("CREATE (:Seat {row: 1, name: 'a'}), (:Seat {row: 1.0, name: 'a', extra: 1})")
	n.wantDuplicate(create)
	n.wantRows(show, "")
	n.mustCypher("MATCH (n:Seat {extra: 1}) SET n.row = 2")
	n.mustCypher(create)
	n.wantRows(show, "seat UNIQUENESS")
	n.mustCypher("CREATE (:Seat {row: 1}), (:Seat {row: 1}), (:Spare {row: 1, name: 'a'})")
	for _, text := range []string{"CREATE (:Seat {row: 1, name: 'a'})",
		"UNWIND [3, 3] AS r CREATE (:Seat {row: r, name: 'a'})", "MATCH (n:Spare) SET n:Seat",
		"MATCH (n:Seat {name: 'a'}) SET n.row = 2, n.extra = 2",
		"MERGE (:Seat {row: 1, name: 'a', extra: 9})",
		"UNWIND [1] AS r CALL (r) { CREATE (:Seat {row: r, name: 'a'}) } IN TRANSACTIONS"} {
		n.wantDuplicate(text)
	}
	n.mustCypher("MATCH (n:Seat {name: 'a'}) SET n.row = 3 - n.row")
	n.mustCypher("MATCH (n:Seat {row: 1, name: 'a'}) DELETE n CREATE (:Seat {row: 1, name: 'a'})")
	n.mustCypher("DROP CONSTRAINT seat")
	n.mustCypher("MATCH (n:Spare) SET n:Seat")
}

func testConstraintInMutate(n *testNode) {
	n.mustCypher("CREATE CONSTRAINT FOR (n:Purse) REQUIRE n.balance IS UNIQUE")
	one := newTxn(0, createVertex("Purse", 1))
	many := newTxn(0)
	for i := range int64(20) { // in both shards
		many.Operations = append(many.Operations, createVertex("Purse", 2+i))
	}
	first, second := n.mustMutate(one), n.mustMutate(many)
	if n.mustMutate(one).GetCommitTimestamp() != first.GetCommitTimestamp() ||
		n.mustMutate(many).GetCommitTimestamp() != second.GetCommitTimestamp() {
		n.t.Error("a transaction that was sent again has another timestamp")
	}
	key := first.GetResults()[0].GetKey()
	_, err := n.mutate(newTxn(0, createVertex("Purse", 1)))
	wantError(n.t, "create", err, graph.KindExists, "allows only one")
	_, err = n.mutate(newTxn(0, setBalance(key, 2)))
	wantError(n.t, "set", err, graph.KindExists, "allows only one")
	n.mustMutate(newTxn(0, setBalance(key, 99)))
	n.wantRows("MATCH (n:Purse) WHERE n.balance IN [1, 2, 99] RETURN sum(n.balance)", "101")
}

func testBuiltBesideWrites(n *testNode) {
	n.mustCypher("UNWIND range(0, 299) AS i CREATE (:Busy {k: i, was: i})")
	done := make(chan struct{})
	var wg sync.WaitGroup
	for worker := range 3 {
		wg.Go(func() {
			for i := worker; i < 300; i += 3 {
				select {
				case <-done:
					return
				default:
				}
				text := fmt.Sprintf("MATCH (n:Busy {was: %d}) SET n.k = n.k + 300 CREATE (:Busy {k: %d})",
					i, 600+i)
				if _, _, err := n.cypher(text, nil); err != nil {
					n.t.Error(err)
				}
			}
		})
	}
	const create = "CREATE CONSTRAINT busy FOR (n:Busy) REQUIRE n.k IS UNIQUE"
	for _, text := range []string{create, "DROP CONSTRAINT busy", create} {
		n.wantRows(text, "")
	}
	close(done)
	wg.Wait()
	n.wantRows("MATCH (n:Busy) WHERE n.k IN range(0, 899) RETURN count(n), sum(n.k)",
		n.mustCypher("MATCH (n:Busy) RETURN count(n), sum(n.k)")[0])
}

func testIndexResharded(n *testNode) {
	n.mustCypher("CREATE CONSTRAINT FOR (n:Moved) REQUIRE n.k IS UNIQUE")
	add := func(from int) {
		n.mustCypher(fmt.Sprintf("UNWIND range(%d, %d) AS k CREATE (:Moved {k: k})", from, from+49))
		n.wantRows("UNWIND range(0, 199) AS k MATCH (n:Moved {k: k}) RETURN count(n)",
			fmt.Sprint(from+50))
		for k := 0; k < from+50; k += 10 {
			n.wantDuplicate(fmt.Sprintf("CREATE (:Moved {k: %d})", k))
		}
	}
	add(0)
	halves := reshard(n, shardIDs(n)[0])
	add(50)
	reshard(n, halves...)
	add(100)
}

func TestIndexesNeedClusterVersion(t *testing.T) {
	t.Parallel()
	n := single(t, twoShards, func(o *Options) { o.MaxClusterVersion = 1 })
	n.wantRefused("CREATE INDEX FOR (n:A) ON (n.k)", graph.KindConflict, "needs cluster version 2")
	for range 2 {
		n.mustCypher("UNWIND range(1, 100) AS k MERGE (:A {k: k})")
	}
	n.wantRows("MATCH (n:A) RETURN count(n)", "100")
	n.wantRows("SHOW INDEXES", "")
}
