package query

import (
	"context"
	"errors"
	"fmt"
	"math/rand"
	"runtime"
	"strings"
	"testing"
	"time"

	"github.com/codegraphdb/codegraph/graph"
)

// denseSource is a graph of n functions that call five others each.
func denseSource(t testing.TB, n int) *memSource {
	t.Helper()
	rng := rand.New(rand.NewSource(1))
	var b strings.Builder
	b.WriteString("repo demo unresolved=7\n")
	for i := range n {
		fmt.Fprintf(&b, "Function p.f%d a.go:%d\n", i, i+1)
	}
	for i := range n {
		for range 5 {
			fmt.Fprintf(&b, "p.f%d -CALLS-> p.f%d\n", i, rng.Intn(n))
		}
	}
	m, err := newMemSource(b.String())
	if err != nil {
		t.Fatal(err)
	}
	return m
}

// countSink counts rows.
type countSink struct{ rows int }

func (s *countSink) Header([]string) error { return nil }

func (s *countSink) Rows(b Batch) error {
	s.rows += b.Len()
	return nil
}

func TestUnboundedTrailsEndInALimit(t *testing.T) {
	m := denseSource(t, 5000)
	env := &Env{Source: m, Snapshot: &m.snap, Limits: Limits{Deadline: time.Hour}}
	var before, after runtime.MemStats
	runtime.ReadMemStats(&before)
	_, err := env.Execute(context.Background(), "MATCH (a)-[*]->(b) RETURN count(*)", nil,
		&countSink{})
	runtime.ReadMemStats(&after)
	if !graph.IsKind(err, graph.KindLimit) || !strings.Contains(err.Error(), "10000000 edges") {
		t.Fatalf("want an error that names the bound on edges, got %v", err)
	}
	if held := int64(after.HeapSys) - int64(before.HeapSys); held > mostHeap {
		t.Errorf("the heap grew by %d MiB", held>>20)
	}
}

// mostHeap leaves room for what the collector has not freed yet.
const mostHeap = 512 << 20

func TestDeadline(t *testing.T) {
	m := denseSource(t, 50)
	m.hook = func(method string) error {
		if method == "Expand" {
			time.Sleep(20 * time.Millisecond) // longer than the deadline, whatever the machine
		}
		return nil
	}
	const text = "MATCH (a)-[:CALLS]->(b)-[:CALLS]->(c)-[:CALLS]->(d) RETURN a.name, d.name"
	env := &Env{Source: m, Snapshot: &m.snap, Limits: Limits{Deadline: 5 * time.Millisecond}}
	_, err := env.Execute(context.Background(), text, nil, &countSink{})
	if !graph.IsKind(err, graph.KindDeadline) {
		t.Fatalf("want a deadline, got %v", err)
	}
	env.Limits.AllowPartial = true
	trailer, err := env.Execute(context.Background(), text, nil, &countSink{})
	if err != nil {
		t.Fatal(err)
	}
	if trailer.Complete || len(trailer.Gaps) != 2 || trailer.Gaps[0].Cause != GapDeadline ||
		!trailer.Gaps[0].Partial || trailer.Gaps[1].Cause != GapUnresolved {
		t.Errorf("gaps %+v", trailer.Gaps)
	}
	_, err = env.Impact(context.Background(), Ref{Symbol: "p.f1"}, 5)
	if err != nil {
		t.Errorf("a partial impact failed: %v", err)
	}
}

// A query that computes and reads nothing ends in time, too.
func TestDeadlineWithoutReads(t *testing.T) {
	m := denseSource(t, 1)
	env := &Env{Source: m, Snapshot: &m.snap, Limits: Limits{Deadline: 50 * time.Millisecond}}
	for _, text := range []string{
		"UNWIND range(1, 100000) AS a UNWIND range(1, 100000) AS b RETURN count(*)",
		"WITH range(1, 9999) AS l RETURN all(a IN l WHERE all(b IN l WHERE all(c IN l WHERE true)))",
	} {
		_, err := env.Execute(context.Background(), text, nil, &countSink{})
		if !graph.IsKind(err, graph.KindDeadline) {
			t.Errorf("%s: want a deadline, got %v", text, err)
		}
	}
}

// What expressions make counts against the memory of a query, but only as long as it is there.
func TestMemoryOfExpressions(t *testing.T) {
	m := denseSource(t, 1)
	env := &Env{Source: m, Snapshot: &m.snap, Limits: Limits{MaxMemory: 1 << 20, Deadline: time.Hour}}
	const many, long = "UNWIND range(1, 500) AS i ", "WITH range(1, 500) AS l "
	for _, c := range [][2]string{
		{"budget", "RETURN size(reduce(s = 'x', i IN range(1, 22) | s + s))"},
		{"budget", "RETURN size(reduce(l = [1], i IN range(1, 20) | l + l))"},
		{"budget", "WITH 1 AS a " + strings.Repeat("WITH [a, a] AS a ", 20) + "RETURN a"},
		{"budget", long + "RETURN size([a IN l | [b IN l | b]])"},
		{"budget", many + "WITH range(i, 999) AS l RETURN size(l)"},
		{"at most", "WITH reduce(s = 'x', i IN range(1, 13) | s + s) AS s RETURN replace(s, 'x', s)"},
		{"", many + "UNWIND range(1, 500) AS j RETURN count([j])"},
		{"", many + "RETURN i IN range(1, 500), range(1, 500)[..1]"},
		{"", long + "RETURN reduce(all = [], i IN l | all + i)"},
		{"", long + many + "RETURN coalesce(l, [])"},
	} {
		_, err := env.Execute(context.Background(), c[1], nil, &countSink{})
		if (err == nil) != (c[0] == "") || !strings.Contains(fmt.Sprint(err), c[0]) {
			t.Errorf("%s: %v, want %q", c[1], err, c[0])
		}
	}
}

func TestCancel(t *testing.T) {
	m := denseSource(t, 50)
	ctx, cancel := context.WithCancel(context.Background())
	m.hook = func(string) error { cancel(); return nil }
	env := &Env{Source: m, Snapshot: &m.snap, Limits: Limits{AllowPartial: true}}
	_, err := env.Execute(ctx, "MATCH (a)-[*]->(b) RETURN count(*)", nil, &countSink{})
	if !graph.IsKind(err, graph.KindCanceled) {
		t.Errorf("want canceled, got %v", err)
	}
}

func TestSourceErrorsComeThrough(t *testing.T) {
	broken := graph.Errorf("node.Read", graph.KindUnavailable, "shard/3 has no leader")
	for _, method := range []string{"Scan", "Expand", "Lookup"} {
		m := denseSource(t, 10)
		m.hook = func(called string) error {
			if called == method {
				return broken
			}
			return nil
		}
		env := &Env{Source: m, Snapshot: &m.snap, Limits: Limits{AllowPartial: true}}
		_, err := env.Execute(context.Background(),
			"MATCH (a)-[:CALLS]->(b:Function) RETURN a.name, b.doc", nil, &countSink{})
		if !errors.Is(err, broken) {
			t.Errorf("%s: got %v", method, err)
		}
	}
}

// TestBatches holds what a query asks of the source to one request a batch.
func TestBatches(t *testing.T) {
	m := denseSource(t, 300)
	env := &Env{Source: m, Snapshot: &m.snap}
	sink := &countSink{}
	_, err := env.Execute(context.Background(),
		"MATCH (a:Function) WITH collect(a) AS all UNWIND all AS a MATCH (a)-[:CALLS]->(b) "+
			"WHERE b.line > 0 RETURN a.name, b.name", nil, sink)
	if err != nil {
		t.Fatal(err)
	}
	if sink.rows < 1000 || m.calls["Expand"] != 1 || m.calls["Lookup"] > 4 {
		t.Errorf("%d rows took %v", sink.rows, m.calls)
	}
}

// TestSubqueriesInBatches holds subqueries to the same, whatever they do with the rows of each row
// around them.
func TestSubqueriesInBatches(t *testing.T) {
	for _, subquery := range []string{
		"CALL (a) { MATCH (a)-[:CALLS]->(b) RETURN count(b) AS n }",
		"CALL (a) { MATCH (a)-[:CALLS]->(b) RETURN b.line AS n ORDER BY n LIMIT 2 }",
		"WITH a, COUNT { (a)-[:CALLS]->() } AS n",
		"WITH a, size([(a)-[:CALLS]->(b) WHERE b.line > 2 | b]) AS n",
		"OPTIONAL MATCH (a)-[:CALLS]->(b) WITH a, count(b) AS n",
	} {
		m := denseSource(t, 300)
		env := &Env{Source: m, Snapshot: &m.snap}
		sink := &countSink{}
		_, err := env.Execute(context.Background(), "MATCH (a:Function) WITH collect(a) AS all "+
			"UNWIND all AS a "+subquery+" RETURN a.name, n", nil, sink)
		if err != nil {
			t.Fatal(err)
		}
		if sink.rows < 300 || m.calls["Expand"] != 1 || m.calls["Lookup"] > 4 {
			t.Errorf("%s: %d rows took %v", subquery, sink.rows, m.calls)
		}
	}
}

func TestLimitStopsEarly(t *testing.T) {
	m := denseSource(t, 3000)
	env := &Env{Source: m, Snapshot: &m.snap}
	trailer, err := env.Execute(context.Background(),
		"MATCH (a)-[:CALLS]->(b)-[:CALLS]->(c) RETURN a, b, c LIMIT 3", nil, &countSink{})
	if err != nil {
		t.Fatal(err)
	}
	if trailer.Cost.VerticesRead > 100 || trailer.Cost.EdgesVisited > 200 {
		t.Errorf("three rows cost %+v", trailer.Cost)
	}
}

// TestDroppedProperties runs a query whose properties do not fit into memory at one time.
func TestDroppedProperties(t *testing.T) {
	m := denseSource(t, 4000)
	env := &Env{Source: m, Snapshot: &m.snap, Limits: Limits{MaxMemory: 2 << 20}}
	sink := &countSink{}
	_, err := env.Execute(context.Background(),
		"MATCH (a:Function)-[:CALLS]->(b) WHERE b.line > 0 RETURN a.line, b.line", nil, sink)
	if err != nil {
		t.Fatal(err)
	}
	if sink.rows < 19_900 {
		t.Errorf("%d rows", sink.rows)
	}
}

// A scan holds what the query keeps of it, not what it has looked at.
func TestScanForgets(t *testing.T) {
	m := denseSource(t, 5000)
	for _, plain := range []bool{false, true} { // without an Exchange they need more
		env := &Env{Source: m, Snapshot: &m.snap, Limits: Limits{MaxMemory: 256 << 10}, Plain: plain}
		for _, text := range []string{
			"MATCH (f:Callable) WHERE f.line % 1000 = 0 RETURN f",
			"MATCH (f)-[:CALLS]->(g) RETURN f.path, count(g), avg(f.line)",
			"MATCH (f) RETURN f.name, [(f)-->(g) | g] AS l ORDER BY size(l), f.line % 97 LIMIT 3",
		} {
			_, err := env.Execute(context.Background(), text, nil, &countSink{})
			if plain && graph.ReasonOf(err) != graph.ReasonMemory || !plain && err != nil {
				t.Errorf("%s, plain %v: %v", text, plain, err)
			}
		}
	}
}

// Rows of one batch that share a long value make a key of it each: the bound ends that early.
func TestKeysOfOneBatch(t *testing.T) {
	m := denseSource(t, 1)
	env := &Env{Source: m, Snapshot: &m.snap, Limits: Limits{MaxMemory: 4 << 20, Deadline: time.Hour}}
	params := map[string]Value{"long": strings.Repeat("x", 1<<20)}
	for _, end := range []string{"i, $long, count(*)", "DISTINCT i, $long"} {
		var before, after runtime.MemStats
		runtime.ReadMemStats(&before)
		_, err := env.Execute(t.Context(), "UNWIND range(1, 1000) AS i RETURN "+end, params, &countSink{})
		runtime.ReadMemStats(&after)
		took := after.TotalAlloc - before.TotalAlloc
		if graph.ReasonOf(err) != graph.ReasonMemory || took > 64<<20 {
			t.Errorf("%s: %v after %d MiB", end, err, took>>20)
		}
	}
}

// Behind a clause that writes, too, what was computed for a batch is gone with it.
func TestMemoryOfExpressionsInWrites(t *testing.T) {
	m := denseSource(t, 1)
	env := &Env{Source: m, Snapshot: &m.snap, Limits: Limits{MaxMemory: 8 << 20, Deadline: time.Hour}}
	_, err := env.Write(t.Context(), graph.TxnID{1}, "UNWIND range(1, 8000) AS i WITH i, null AS n "+
		"SET n.x = 1 WITH range(i, i + 99) AS l RETURN count(l)", nil)
	if err != nil {
		t.Error(err)
	}
}

// TestSearchesAndJoinsAreLinear: queries that would enumerate trails or pairs stay within a small
// multiple of the graph's edges and vertices.
func TestSearchesAndJoinsAreLinear(t *testing.T) {
	const size = 1500
	m := denseSource(t, size)
	for _, text := range []string{
		"MATCH (f:Function) WHERE NOT EXISTS { (:Function {name: 'none'})-[:CALLS*]->(f) } RETURN f",
		"MATCH (f:Function) WHERE NOT (f)<-[:CALLS*0..]-({name: 'f17'}) RETURN f",
		"MATCH (f:Function) WHERE EXISTS { MATCH p = (e)-[:CALLS*]->(f) WHERE e.name = 'f1' AND " +
			"all(r IN relationships(p) WHERE r.confidence >= 0) RETURN e } RETURN f",
		"MATCH (f:Function) WHERE (f)-[:CALLS*]->(f) RETURN f",
		"MATCH (:Function)-[:CALLS*]->(g) WITH collect(DISTINCT g) AS live " +
			"MATCH (f:Function) WHERE NOT f IN live RETURN f",
		"MATCH p = ({name: 'f17'})-[:CALLS*]->(g) RETURN g, min(length(p))",
		"MATCH ({name: 'f17'})-[:CALLS*]-(g) RETURN DISTINCT g",
		"MATCH ({name: 'f17'})-[r:CALLS WHERE r.confidence >= 0]->+(g) RETURN count(DISTINCT g)",
		"MATCH ({name: 'f17'}) ((a)-[:CALLS]->(b) WHERE a.name <> b.name)+ (g) RETURN DISTINCT g",
		"MATCH p = shortestPath(({name: 'f17'})-[*]->({name: 'f900'})) " +
			"WHERE none(v IN nodes(p) WHERE v.name = 'f18') RETURN p",
	} {
		env := &Env{Source: m, Snapshot: &m.snap, Limits: Limits{MaxEdges: 100 * size}}
		if _, err := env.Execute(t.Context(), text, nil, &countSink{}); err != nil {
			t.Errorf("%s: %v", text, err)
		}
	}
	env := &Env{Source: m, Snapshot: &m.snap}
	trailer, err := env.Execute(t.Context(), "PROFILE MATCH (a:Function), (b:Function) "+
		"WHERE toUpper(a.name) = toUpper(b.name) AND a.line <= b.line RETURN count(*)", nil, &countSink{})
	if err != nil {
		t.Fatal(err)
	}
	for _, step := range trailer.Profile {
		if step.Figures != nil && step.Rows > size {
			t.Errorf("a step of the join gives %d rows", step.Rows)
		}
	}
}
