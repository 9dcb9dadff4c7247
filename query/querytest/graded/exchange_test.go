package graded

import (
	"fmt"
	"math/rand/v2"
	"runtime"
	"slices"
	"strings"
	"testing"

	"github.com/codegraphdb/codegraph/graph"
	"github.com/codegraphdb/codegraph/query/querytest/random"
	"github.com/codegraphdb/codegraph/query/value"
)

// exchanged are queries of which shards run a part, one for each way to cut. Where they cut rows
// off, these are ordered or only counted.
var exchanged = []string{
	"MATCH (a) WHERE a.n > 0 RETURN a, a.n, labels(a), properties(a)",
	"MATCH (a:A|B) RETURN a.n AS n, count(*), count(a.s), sum(a.n), avg(a.n), min(a.s), max(a.n)",
	"MATCH (a) WHERE a.n > 99 RETURN count(*), sum(a.n), avg(a.n), min(a.n)",
	"MATCH (a) RETURN avg(a.n), sum(a.n * 0.5)",
	"MATCH (a) RETURN a.n AS n, count(*) AS c ORDER BY c DESC, a.n LIMIT 2",
	"MATCH (a) RETURN a.n, a.n + count(*)",
	"MATCH (a)-[r]->(b) RETURN type(r), count(DISTINCT b), count(DISTINCT a.n)",
	"MATCH (a) RETURN size(collect(a.n)), count(DISTINCT a.n), percentileDisc(a.n, 0.5)",
	"MATCH (a)-->(b) WITH a, count(b) AS c WHERE c > 1 RETURN a.n AS n, c ORDER BY c, n LIMIT 3",
	"MATCH (a)-[r]->(b) WITH a, collect({r: r, b: [b]}) AS l UNWIND l AS m " +
		"WITH a, m.b[0] AS b, m.r AS r MATCH (a)-[r]->(b) RETURN a, r, b",
	"MATCH (a)-->(b) WITH b, count(*) AS c MATCH (b)-->(b) RETURN b.n, c",
	"MATCH (a) WHERE NOT (a)<-[:T]-() RETURN a.n, COUNT { (a)--() }",
	"MATCH (a) OPTIONAL MATCH (a)-[r:T]->(b) WITH a.n AS n, r, b RETURN n, r, b.n",
	"MATCH (a) RETURN a.n AS n ORDER BY n DESC SKIP 3 LIMIT 2",
	"MATCH (a) WITH a SKIP 4 LIMIT 1 RETURN count(*)",
	"MATCH (a) WITH a SKIP 1 LIMIT 9223372036854775807 RETURN count(*)",
	"MATCH (a) WITH DISTINCT a.n AS n SKIP 1 LIMIT 2 RETURN count(*)",
	"MATCH (a) WHERE a.n = 1 MATCH (b) WHERE b.n = a.n RETURN a = b",
	"MATCH (a:A) RETURN a.n AS n UNION MATCH (b:B) RETURN -b.n AS n",
	"MATCH (a) RETURN datetime('2020-03-01T10:00[Europe/Stockholm]'), duration({days: -1}), 0.5",
}

// inOrder returns the rows of the exchanged queries on some graphs, and whether they are those of
// the reference.
func inOrder(t *testing.T, e *Engine) (all []string, wrong string) {
	for seed := range uint64(12) {
		if err := e.Reset(nil); err != nil {
			t.Fatal(err)
		}
		rows(t, e, random.New(rand.New(rand.NewPCG(seed, 9))).Graph())
		for _, text := range exchanged {
			before := e.fragments
			result, err := e.Run(text, nil)
			if err != nil || e.Remote > 0 && e.fragments == before {
				return nil, fmt.Sprintf("%s: %d fragments, %v", text, e.fragments-before, err)
			}
			var got []string
			for _, r := range result.Rows {
				got = append(got, value.Key(r...))
			}
			all = append(all, got...)
			if slices.Sort(got); !slices.Equal(got, rows(t, &e.reference, text)) {
				return nil, fmt.Sprintf("%s: %v", text, result.Rows)
			}
		}
	}
	return all, ""
}

// Rows and their order depend neither on where shards are, nor on who takes over when (X7, F2).
func TestExchange(t *testing.T) {
	want, wrong := inOrder(t, &Engine{Shards: 2})
	if wrong != "" {
		t.Fatal(wrong)
	}
	for name, disturb := range map[string]func(*replies){
		"undisturbed":                nil,
		"another replica takes over": func(r *replies) { r.list = slices.Concat(r.list[:1], r.list) },
		"refused in the middle": func(r *replies) {
			r.list, r.err = r.list[:1], graph.Errorf("test", graph.KindUnsupported, "no")
		},
	} {
		for _, remote := range []int{1, 2} {
			got, wrong := inOrder(t, &Engine{Shards: 2, Remote: remote, disturb: disturb})
			if !slices.Equal(got, want) {
				t.Errorf("%s, %d shards on other nodes: other rows %s", name, remote, wrong)
			}
		}
	}
	lose := func(r *replies) { r.list = r.list[1:] }
	_, wrong = inOrder(t, &Engine{Shards: 2, Remote: 1, disturb: lose})
	if !strings.Contains(wrong, "do not fit") {
		t.Errorf("a reply is lost: %q", wrong)
	}
}

// Parallel shards of one node follow any number of edges, and give the rows of the reference.
func TestParallelShards(t *testing.T) {
	defer runtime.GOMAXPROCS(runtime.GOMAXPROCS(2))
	e := &Engine{Shards: 3, Parallel: true}
	if query := compare(t, e, 60); query != "" {
		t.Fatalf("the engine and the reference disagree on\n%s\n%q\n%q", query, rows(t, e, query),
			rows(t, &e.reference, query))
	}
	if n := e.forks.Load(); n < 1000 {
		t.Errorf("only %d shards ran in parallel", n)
	}
	if _, wrong := inOrder(t, e); wrong != "" {
		t.Error(wrong)
	}
	before := e.forks.Load()
	plan := fmt.Sprint(rows(t, e, "EXPLAIN MATCH (a)-->()-->(c) RETURN c.n, count(*)"))
	if rows(t, e, "MATCH (a)-->()-->(c) RETURN c.n, count(*)"); e.forks.Load() != before+3 ||
		strings.Count(plan, "aggregate") != 2 {
		t.Errorf("%d shards ran in parallel, with the plan %s", e.forks.Load()-before, plan)
	}
}
