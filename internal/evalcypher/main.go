// Command evalcypher runs random queries, testdata/recipes.txt and the examples of docs/cypher.md
// on the engine and on an embedded Neo4j 5, and compares the rows. `make eval-cypher` runs it.
package main

import (
	"errors"
	"flag"
	"fmt"
	"math/rand/v2"
	"os"
	"slices"
	"strings"

	"github.com/codegraphdb/codegraph/query/querytest/random"
)

const testdata = "internal/evalcypher/testdata/"

func main() {
	e := &eval{neo4j: neo4j{source: testdata + "Runner.java"}}
	flag.StringVar(&e.neo4j.dir, "dir", ".inputs/neo4j",
		"has Neo4j's class path, and keeps its answers")
	queries := flag.Int("queries", 10_000, "random queries")
	seed := flag.Uint64("seed", 1, "of the random queries")
	flag.BoolVar(&e.record, "record", false, "write Neo4j's answers into recipes.txt")
	flag.Parse()
	err := e.recipes()
	if err == nil {
		err = e.random(*seed, *queries)
	}
	if err = errors.Join(err, e.neo4j.stop()); err != nil {
		fmt.Fprintln(os.Stderr, "evalcypher:", err)
		os.Exit(2)
	}
	if e.failed {
		os.Exit(1)
	}
}

type eval struct {
	neo4j  neo4j
	record bool
	failed bool
}

// tally counts statements by how their answers compare.
type tally struct{ all, withRows, errors, documented, different int }

func (e *eval) report(what string, t *tally) {
	fmt.Printf("%s: %d statements, %d agree (%d with rows, %d as errors), "+
		"%d differ as documented, %d differ otherwise\n", what, t.all, t.all-t.documented-t.different,
		t.withRows, t.errors, t.documented, t.different)
	e.failed = e.failed || t.different > 0
}

// compare runs a script on both sides and returns Neo4j's answers. Known says whether our answer to
// statement i is a documented difference.
func (e *eval) compare(t *tally, statements []string, known func(i int, got, want string) bool) (
	[]string, error) {
	want, err := e.neo4j.answers(statements)
	if err != nil {
		return nil, err
	}
	got, err := ours(statements)
	for i := range got {
		switch t.all++; {
		case agree(got[i], want[i]) && strings.HasPrefix(got[i], errorPrefix):
			t.errors++
		case got[i] == want[i] && got[i] != "no rows":
			t.withRows++
		case got[i] == want[i]:
		case known(i, got[i], want[i]):
			t.documented++
		default:
			t.different++
			fmt.Printf("after %s\n%s\n%s%s\n%s%s\n\n", statements[0], statements[i], neo4jMark, want[i],
				oursMark, got[i])
		}
	}
	return want, err
}

func (e *eval) recipes() error {
	all, err := readRecipes(testdata + "recipes.txt")
	if err != nil {
		return err
	}
	var t tally
	for _, s := range all {
		known := func(i int, got, _ string) bool { return agree(got, s.ours[i]) }
		if s.neo4j, err = e.compare(&t, s.statements, known); err != nil {
			return err
		}
	}
	manual, err := manualScript("docs/cypher.md")
	if err == nil {
		_, err = e.compare(&t, manual, func(int, string, string) bool { return false })
	}
	if e.report("recipes", &t); err != nil || !e.record {
		return err
	}
	return writeRecipes(testdata+"recipes.txt", all)
}

// neo4jRefusals are errors of Neo4j for queries that docs/cypher.md says we answer: one by design,
// and the internal errors of its planner.
var neo4jRefusals = []string{
	"The shortest path algorithm does not work when the start and end nodes are the same",
	"cannot be cast to class org.neo4j.cypher.internal",
}

// neo4jDetours rewrite a query so that it means the same but avoids a plan with which Neo4j gives
// wrong rows, as docs/cypher.md lists them. Our rows must then be those of the rewritten query.
var neo4jDetours = strings.NewReplacer(
	// DISTINCT keeps duplicates after a pruned search in a subquery.
	"-[*0..2]->(i) RETURN DISTINCT", "-[k*0..2]->(i) WITH i, collect(k) AS paths RETURN DISTINCT",
	// An OPTIONAL MATCH loses rows if its WHERE counts a pattern.
	" | u])", " | u] + [])",
	// A hash join takes [null] = [null] as true.
	"[a.n] = [b.n * 1.0]", "coalesce([a.n] = [b.n * 1.0], false)",
)

// separateSets makes Neo4j finish the SET clauses before the last one for all rows: sorting needs
// every row.
func separateSets(query string) string {
	last := strings.LastIndex(query, " SET ")
	if last < 0 || !strings.Contains(query[:last], " SET ") {
		return query
	}
	return query[:last] + " WITH * ORDER BY rand()" + query[last:]
}

// documented reports whether Neo4j's answer to a query differs from ours in a way that
// docs/cypher.md lists. Writes are the statements that made the graph.
func (e *eval) documented(writes []string, query, got, want string) bool {
	if slices.ContainsFunc(neo4jRefusals, func(s string) bool { return strings.Contains(want, s) }) {
		return true
	}
	detour := separateSets(neo4jDetours.Replace(query))
	if detour == query {
		return false
	}
	again, err := e.neo4j.answers(append(slices.Clone(writes), detour))
	return err == nil && again[len(writes)] == got
}

// random runs, on each of many graphs, queries that read and then some that write.
func (e *eval) random(seed uint64, queries int) error {
	const reads, writes = 46, 4
	var t tally
	for n := uint64(0); t.all-int(n) < queries; n++ {
		g := random.New(rand.New(rand.NewPCG(seed, n)))
		statements := []string{g.Graph()}
		for range reads {
			statements = append(statements, g.Query().String())
		}
		for range writes {
			statements = append(statements, g.Statement())
		}
		_, err := e.compare(&t, statements, func(i int, got, want string) bool {
			earlier := slices.Concat(statements[:1], statements[1+reads:max(i, 1+reads)])
			return e.documented(earlier, statements[i], got, want)
		})
		if err != nil {
			return err
		}
	}
	e.report("random", &t)
	return nil
}
