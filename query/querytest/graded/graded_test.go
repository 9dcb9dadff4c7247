package graded

import (
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/codegraphdb/codegraph/graph"
	"github.com/codegraphdb/codegraph/query/querytest/random"
	"github.com/codegraphdb/codegraph/query/querytest/tck"
	"github.com/codegraphdb/codegraph/query/value"
)

// The features of our own hold for the engine, on one shard and on several, with and without what
// makes it fast.
func TestFeatures(t *testing.T) {
	all, err := tck.Load("../../features")
	if err != nil {
		t.Fatal(err)
	}
	for name, e := range engines() {
		for _, p := range tck.GradeAll(e, all, "").Problems {
			t.Errorf("%s: %s\n%s: %s", name, p.Scenario, p.Grade.Outcome, p.Grade.Why)
		}
		if e.Own < 50 {
			t.Errorf("%s ran only %d queries itself", name, e.Own)
		}
	}
}

func engines() map[string]*Engine {
	return map[string]*Engine{
		"one shard": {}, "8 shards": {Shards: 8, Remote: 5}, "plain": {Shards: 3, Plain: true},
		"plan cache":           {Cached: true, Remote: 1},
		"statistics, profiled": {Shards: 3, Remote: 2, Counted: true, Profile: true},
	}
}

// answer runs a query and returns its rows as sorted keys.
func answer(db tck.Database, query string) ([]string, error) {
	result, err := db.Run(query, nil)
	if err != nil {
		return nil, err
	}
	out := []string{}
	for _, r := range result.Rows {
		out = append(out, value.Key(r...))
	}
	slices.Sort(out)
	return out, nil
}

// rows is answer for queries that only read: no random one gives an error.
func rows(t *testing.T, db tck.Database, query string) []string {
	t.Helper()
	out, err := answer(db, query)
	if err != nil {
		t.Fatalf("%s\n%v", query, err)
	}
	return out
}

// compare runs random queries on the engine and on the reference evaluator, and returns the first
// that they disagree on.
func compare(t *testing.T, e *Engine, graphs uint64) (wrong string) {
	t.Helper()
	const queries = 40
	found := 0
	for seed := range graphs {
		g := random.New(rand.New(rand.NewPCG(seed, 7)))
		if err := e.Reset(nil); err != nil {
			t.Fatal(err)
		}
		rows(t, e, g.Graph())
		for range queries {
			query := g.Query().String()
			got, want := rows(t, e, query), rows(t, &e.reference, query)
			if !slices.Equal(got, want) {
				return query
			}
			if len(want) > 0 {
				found++
			}
		}
	}
	if found < int(graphs)*queries/3 {
		t.Errorf("only %d queries found a row: they show too little", found)
	}
	return ""
}

func TestRandomQueries(t *testing.T) {
	for name, e := range engines() {
		if query := compare(t, e, 60); query != "" {
			t.Errorf("%s: the engine and the reference disagree on\n%s\n%q\n%q", name, query,
				rows(t, e, query), rows(t, &e.reference, query))
		}
		if e.Remote > 0 && (e.fragments < 500 || e.refused > 0) {
			t.Errorf("%s: other nodes ran %d fragments and refused %d", name, e.fragments, e.refused)
		}
	}
}

// Random queries find what would go wrong: each of these bugs is planted between the graph and the
// engine.
func TestRandomQueriesFindBugs(t *testing.T) {
	eachEdge := func(s *seen, change func(*graph.HalfEdge)) {
		for _, list := range s.Edges {
			for i := range list {
				change(&list[i])
			}
		}
	}
	for name, spoil := range map[string]func(*seen){
		"parallel edges are one": func(s *seen) {
			eachEdge(s, func(h *graph.HalfEdge) { h.ID = graph.EdgeID{1} })
		},
		"an edge is seen from one side": func(s *seen) {
			for id, list := range s.Edges {
				i := slices.IndexFunc(list, func(h graph.HalfEdge) bool { return !h.Out })
				if i >= 0 {
					s.Edges[id] = slices.Delete(list, i, i+1)
					return
				}
			}
		},
		"a label is not indexed": func(s *seen) {
			for _, id := range s.IDs() {
				if v := s.Vertices[id]; len(v.Labels) > 1 {
					v.Labels = v.Labels[1:]
					return
				}
			}
		},
		"edges lose their properties": func(s *seen) {
			eachEdge(s, func(h *graph.HalfEdge) { h.Properties = nil })
		},
	} {
		if compare(t, &Engine{spoil: spoil}, 20) == "" {
			t.Errorf("no query finds that %s", name)
		}
	}
}
