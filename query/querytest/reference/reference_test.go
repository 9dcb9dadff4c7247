package reference

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/codegraphdb/codegraph/query/check"
	"github.com/codegraphdb/codegraph/query/querytest/random"
	"github.com/codegraphdb/codegraph/query/querytest/tck"
	"github.com/codegraphdb/codegraph/query/value"
)

// The features of our own hold for the reference evaluator as for every engine.
func TestFeatures(t *testing.T) {
	all, err := tck.Load("../../features")
	if err != nil {
		t.Fatal(err)
	}
	for _, p := range tck.GradeAll(&Graded{}, all, "").Problems {
		t.Errorf("%s\n%s: %s", p.Scenario, p.Grade.Outcome, p.Grade.Why)
	}
}

// rows runs a query and returns its rows as sorted keys.
func rows(t *testing.T, db *Graded, query string) []string {
	t.Helper()
	result, err := db.Run(query, nil)
	if err != nil {
		t.Fatalf("%s\n%v", query, err)
	}
	var out []string
	for _, r := range result.Rows {
		out = append(out, value.Key(r...))
	}
	slices.Sort(out)
	return out
}

// graphOf makes a database with a random graph.
func graphOf(t *testing.T, seed uint64) (*Graded, *random.Generator) {
	t.Helper()
	g := random.New(rand.New(rand.NewPCG(seed, 0)))
	db := &Graded{}
	if err := db.Reset(nil); err != nil {
		t.Fatal(err)
	}
	rows(t, db, g.Graph())
	return db, g
}

// For every row a condition is true, false or null. So the rows where it is true, where its
// contrary is, and where it is null are together all rows: an oracle that needs no second
// implementation.
func TestConditionsPartition(t *testing.T) {
	kept := 0
	for seed := range uint64(150) {
		db, g := graphOf(t, seed)
		q := g.Plain()
		all := rows(t, db, q.Match+" "+q.Return)
		var parts []string
		for _, form := range []string{"(%s)", "NOT (%s)", "(%s) IS NULL"} {
			some := rows(t, db, q.Match+" WHERE "+fmt.Sprintf(form, q.Where)+" "+q.Return)
			if len(some) > 0 {
				kept++
			}
			parts = append(parts, some...)
		}
		slices.Sort(parts)
		if !slices.Equal(all, parts) {
			t.Errorf("seed %d: %d rows, by condition %d: %s", seed, len(all), len(parts), q)
		}
	}
	if kept < 150 {
		t.Errorf("only %d of 450 queries found a row: they show too little", kept)
	}
}

// Every query of the generator runs (Q1), and gives the same rows on a graph that was made in
// another order (Q2).
func TestRandomQueries(t *testing.T) {
	found := 0
	for seed := range uint64(150) {
		db, g := graphOf(t, seed)
		q := g.Query().String()
		before := rows(t, db, q)
		slices.Reverse(db.graph.vertices)
		slices.Reverse(db.graph.edges)
		if after := rows(t, db, q); !slices.Equal(before, after) {
			t.Errorf("seed %d: %d rows, %d in another order: %s", seed, len(before), len(after), q)
		}
		if len(before) > 0 {
			found++
		}
	}
	if found < 75 {
		t.Errorf("only %d of 150 queries found a row: they show too little", found)
	}
}

// What a query returned does not change with the graph.
func TestResultsStay(t *testing.T) {
	db := &Graded{}
	if err := db.Reset(nil); err != nil {
		t.Fatal(err)
	}
	result, err := db.Run("CREATE (a:A {n: 1}) RETURN a", nil)
	if err != nil {
		t.Fatal(err)
	}
	rows(t, db, "MATCH (a) SET a.n = 2, a:B")
	rows(t, db, "MATCH (a) DETACH DELETE a")
	if got := value.Text(result.Rows[0][0]); got != "(:A {n: 1})" {
		t.Errorf("the vertex has become %s", got)
	}
}

// The checks know the functions that there are, and how many arguments each takes.
func TestFunctionsAgree(t *testing.T) {
	names := append(value.FunctionNames(), value.AggregateNames()...)
	for _, name := range names {
		least, most := 0, 0
		if f := value.FindFunction(name); f != nil {
			least, most = f.Min, f.Max
		} else {
			f := value.FindAggregate(name)
			least, most = f.Min, f.Max
		}
		known, ok := check.FindFunction(name)
		if !ok || known.Min != least || known.Max != most {
			t.Errorf("%s takes %d to %d arguments; the checks say %+v", name, least, most, known)
		}
	}
	if n := len(check.FunctionNames()); n != len(names) {
		t.Errorf("the checks know %d functions, and there are %d", n, len(names))
	}
}
