package node

import (
	"fmt"
	"testing"

	"github.com/codegraphdb/codegraph/graph"
)

// Symbols keep their labels while an ingest has removed them, and must not return as duplicates.
func TestConstraintCoversSymbolsThatComeBack(t *testing.T) {
	t.Parallel()
	n, revision := single(t, twoShards), 0
	var stored []graph.Row
	ingest := func(names ...string) {
		revision++
		im := begin(n, "r", fmt.Sprint(revision))
		stored = im.replace(stored, withRepo(im, file("p", nil, append([]string{"Stays"}, names...)...)))
		im.commit()
	}
	all := []string{"A", "B", "C", "D", "E", "F", "G"}
	label := func(name, change string) {
		n.mustCypher(fmt.Sprintf("MATCH (f:Function {name: '%s'}) SET %s", name, change))
	}
	ingest(all...)
	n.mustCypher("CREATE CONSTRAINT FOR (n:Flaky) REQUIRE n.balance IS UNIQUE")
	for i, name := range all[:4] {
		label(name, fmt.Sprintf("f:Flaky:Seen, f.balance = %d", i+1))
	}
	for _, name := range all[4:] {
		label(name, "f:Late, f.team = 't', f.seat = CASE f.name WHEN 'E' THEN 1 ELSE 2 END")
	}

	ingest()
	n.mustCypher("MERGE (:Flaky {balance: 1.0})")
	label("Stays", "f:Flaky, f.balance = 2")
	n.mustMutate(newTxn(0, createVertex("Flaky", 3)))
	n.mustCypher("CREATE (:Late {team: 't', seat: 1})")
	n.mustCypher("CREATE CONSTRAINT FOR (n:Late) REQUIRE (n.team, n.seat) IS UNIQUE")

	ingest(all...)
	n.wantRows("MATCH (n:Flaky) RETURN toInteger(n.balance) AS k, coalesce(n.name, '-') ORDER BY k",
		"1 -; 2 Stays; 3 -; 4 D")
	n.wantRows("MATCH (n:Seen) RETURN n.name, n.balance ORDER BY n.name", "A 1; B 2; C 3; D 4")
	n.wantRows("MATCH (n:Late) RETURN n.seat, count(n) ORDER BY n.seat", "1 1; 2 1")
	n.wantDuplicate("CREATE (:Flaky {balance: 4})")
	n.wantDuplicate("MATCH (f:Function {name: 'A'}) SET f:Flaky")
}
