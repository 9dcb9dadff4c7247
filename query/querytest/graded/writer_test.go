package graded

import (
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/codegraphdb/codegraph/graph"
	"github.com/codegraphdb/codegraph/query/querytest/random"
	"github.com/codegraphdb/codegraph/query/querytest/reference"
	"github.com/codegraphdb/codegraph/query/querytest/tck"
)

// all reads a whole graph without identities.
func all(t *testing.T, db tck.Database) []string {
	t.Helper()
	return slices.Concat(rows(t, db, "MATCH (n) RETURN labels(n), properties(n)"),
		rows(t, db, "MATCH (n)-[r]->(m) RETURN type(r), properties(r), properties(n), "+
			"properties(m), labels(n)"))
}

// outcome runs a statement and returns its rows, or why it failed.
func outcome(db tck.Database, statement string) []string {
	out, err := answer(db, statement)
	if err != nil {
		return []string{err.Error()}
	}
	return out
}

// firstWrong runs random statements on the engine and on the reference evaluator, and returns the
// first after which rows or graphs differ. Spoil may change the transactions of the engine.
func firstWrong(t *testing.T, graphs uint64, spoil func(*graph.TxnPart)) string {
	t.Helper()
	for seed := range graphs {
		g := random.New(rand.New(rand.NewPCG(seed, 3)))
		w, model := &Writer{spoil: spoil}, &reference.Graded{}
		for _, db := range []tck.Database{w, model} {
			if err := db.Reset(nil); err != nil {
				t.Fatal(err)
			}
		}
		statement := g.Graph()
		for n := range 5 {
			got, want := outcome(w, statement), outcome(model, statement)
			if !slices.Equal(got, want) || !slices.Equal(all(t, w), all(t, model)) {
				return statement
			}
			if statement = g.Statement(); n == 3 {
				statement = g.Deletion()
			}
		}
	}
	return ""
}

// TestRandomStatements: statements give the same rows and the same graph as in the reference
// evaluator, and one that fails changes nothing.
func TestRandomStatements(t *testing.T) {
	if statement := firstWrong(t, 60, nil); statement != "" {
		t.Errorf("the engine and the reference disagree after\n%s", statement)
	}
}

// TestSpoiled: a transaction that lacks something is noticed.
func TestSpoiled(t *testing.T) {
	for name, spoil := range map[string]func(*graph.TxnPart){
		"a change is lost": func(p *graph.TxnPart) {
			p.Mutations = slices.DeleteFunc(p.Mutations, func(m graph.Mutation) bool {
				return m.Kind == graph.MutateSet
			})
		},
		"a label is lost": func(p *graph.TxnPart) {
			for i := range p.Mutations {
				p.Mutations[i].DropLabels = nil
			}
		},
	} {
		if firstWrong(t, 20, spoil) == "" {
			t.Errorf("%s: nothing notices", name)
		}
	}
}
