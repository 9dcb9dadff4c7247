package main

import (
	"cmp"
	"testing"
)

// TestRecipes holds the engine to the answers that Neo4j gave, without running Neo4j.
func TestRecipes(t *testing.T) {
	all, err := readRecipes("testdata/recipes.txt")
	if err != nil {
		t.Fatal(err)
	}
	for _, s := range all {
		got, err := ours(s.statements)
		if err != nil {
			t.Fatal(err)
		}
		for i, statement := range s.statements {
			if want := cmp.Or(s.ours[i], s.neo4j[i]); !agree(got[i], want) {
				t.Errorf("%s\ngot  %s\nwant %s", statement, got[i], want)
			}
		}
	}
}
