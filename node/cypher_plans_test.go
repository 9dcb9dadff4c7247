package node

import (
	"fmt"
	"math/rand/v2"
	"runtime"
	"slices"
	"strings"
	"sync/atomic"
	"testing"

	"google.golang.org/grpc/metadata"

	ingestv1 "github.com/codegraphdb/codegraph/api/codegraph/ingest/v1"
	queryv1 "github.com/codegraphdb/codegraph/api/codegraph/query/v1"
	"github.com/codegraphdb/codegraph/graph"
	"github.com/codegraphdb/codegraph/internal/eventually"
	"github.com/codegraphdb/codegraph/node/reads"
	"github.com/codegraphdb/codegraph/query"
)

// replace writes the difference between a file's stored manifest and f, and returns f's manifest.
func (im *importing) replace(stored []graph.Row, f *graph.OwnerFacts) []graph.Row {
	rows, err := graph.Diff(stored, f)
	if err != nil {
		im.t.Fatal(err)
	}
	im.each(func(s *ingestv1.Shard) (err error) {
		own := slices.DeleteFunc(slices.Clone(rows), func(r graph.Row) bool {
			return im.shardOf(r.Key).GetId() != s.GetId()
		})
		if len(own) > 0 {
			_, err = im.send(s, im.batch(s, own))
		}
		return err
	})
	return slices.DeleteFunc(f.Rows(), func(r graph.Row) bool { return r.Key[0] != graph.RowOwner })
}

// mixedGraph gives a node ingested, external, deleted, annotated and user-created vertices.
func mixedGraph(n *testNode) {
	sprintf := function("fmt", "Sprintf")
	var stored []graph.Row
	revision := func(name string, functions ...string) {
		im := begin(n, "mixed", name)
		f := withRepo(im, file("a", &sprintf, functions...))
		f.Edges[len(f.Edges)-1].DstForeign = true
		export := graph.ExportName{Manager: graph.ManagerPython, Path: []string{"lib"}}
		f.Edges = append(f.Edges, graph.Edge{Src: graph.IDOf(export.Child("b").Key()), // no scan finds it
			Type: graph.ExportOf, DstKey: export.Child("Plain").Key(), DstForeign: true})
		stored = im.replace(stored, f)
		im.commit()
	}
	revision("1", "Moved", "Gone", "Typed", "Plain")
	for _, statement := range []string{
		"MATCH (f:Function {name: 'Gone'}) SET f:Reviewed CREATE (:Team {name: 'Plain'})-[:OWNS]->(f)",
		"MATCH (f:Function {name: 'Moved'}) SET f:Reviewed, f.line = 9",
		"CREATE (:Class:File:Reviewed {name: 'Moved', repo: 'other', path: 'a/x.txt'})",
		"MATCH (f {name: 'Sprintf'}), (t:Team) SET f:Team CREATE (f)-[:CALLS]->(t)",
		"MERGE (:File {path: 'x.txt'}) MERGE (:Function {qualified_name: 'q', repo: 'mixed'})",
		"MERGE (:File {path: 'made.txt'}) MERGE (:File {path: 'made.txt'}) MERGE ({key: 'k'})",
		"MERGE (:File {path: 'made.txt'}) MERGE (:Callable {name: 'Sprintf'}) MERGE ({name: 7})",
		"MATCH (f:Function {line: 3, name: 'Typed'}) CREATE (:Note {key: f.key})",
	} {
		n.mustCypher(statement)
	}
	revision("2", "Moved", "Typed", "Plain")
}

// envOf returns the latest graph of a node, through its topology or from the rows alone.
func envOf(t testing.TB, n *testNode, topology bool) *query.Env {
	options := strong()
	if topology {
		options = nil
	}
	view, err := n.viewFor(t.Context(), options)
	if err != nil {
		t.Fatal(err)
	}
	open := func() (query.Source, func()) {
		rows := n.reads.Open(view, reads.Options{})
		if topology {
			return n.shape.Over(rows, view), rows.Close
		}
		return rows, rows.Close
	}
	src, closeSource := open()
	t.Cleanup(closeSource)
	env := &query.Env{Source: src, Fork: open, Snapshot: &query.Snapshot{Timestamp: view.At}}
	for _, r := range view.Revisions() {
		env.Snapshot.Revisions = append(env.Snapshot.Revisions,
			query.Revision{Repo: r.Repo, Name: r.Name})
	}
	return env
}

func sortedRows(t testing.TB, env *query.Env, text string) []string {
	t.Helper()
	var rows rowList
	if _, err := env.Execute(t.Context(), text, nil, &rows); err != nil {
		t.Fatalf("%s: %v", text, err)
	}
	return slices.Sorted(slices.Values(rows[1:]))
}

// awaitTopology returns the graph once reads go through the topology and check holds for them.
func awaitTopology(t testing.TB, n *testNode, check func(*query.Env) bool) (env *query.Env) {
	eventually.True(t, "the topology shows the last revision", func() bool {
		env = envOf(t, n, true)
		walker, ok := env.Source.(query.Walker)
		if !ok {
			return false
		}
		ok, err := walker.Reach(t.Context(), &graph.Walk{Max: 1,
			Spend: func(int64, int64) error { return nil }}, func([]graph.VertexID) error { return nil })
		return ok && err == nil && check(env)
	})
	return env
}

// TestPlansChangeNoRows asks for vertices in all the ways that take different plans, and compares
// them with a filter over a list of all vertices, which no index can serve.
func TestPlansChangeNoRows(t *testing.T) {
	t.Parallel()
	n := single(t)
	mixedGraph(n)
	rows := envOf(t, n, false)
	for text, want := range map[string]string{
		"MATCH (n) RETURN count(n)":                                         "14",
		"MATCH (n:File {path: 'made.txt'}) RETURN count(n)":                 "1",
		"MATCH (n:ExternalSymbol) RETURN n.name":                            "Gone] [Sprintf",
		"MATCH (n:Reviewed) RETURN n.name":                                  "Gone] [Moved] [Moved",
		"MATCH (g {name: 'Sprintf'}) MATCH (f)-[:CALLS]->(g) RETURN f.line": "3",
	} {
		if got := strings.Join(sortedRows(t, rows, text), " "); got != "["+want+"]" {
			t.Errorf("%s: %s, want [%s]", text, got, want)
		}
	}
	envs := []*query.Env{rows, awaitTopology(t, n, func(env *query.Env) bool {
		return env.Snapshot.Timestamp >= rows.Snapshot.Timestamp
	})}
	for _, label := range []string{"", ":Function", ":Callable", ":File", ":Class", ":Reviewed",
		":ExternalSymbol", ":!Function", ":Team|File", ":Function&Reviewed"} {
		for _, cond := range []string{"true", "n.name = 'Plain'", "n.name = 'Sprintf'", "n.name = 7",
			"n.name IN ['Gone', 'Sprintf', 'Typed']", "n.name STARTS WITH 'P'", "n.name CONTAINS 'n'",
			"n.qualified_name = 'q'", "n.qualified_name = 'example.com/fmt.Sprintf'", "n.path = 'x.txt'",
			"n.repo = 'mixed'", "n.repo = 'other'", "n.repo = 'mixed' AND n.name = 'Moved'", "n.key = 'k'",
			fmt.Sprintf("n.key IN [%q, %q]", function("a", "Moved").Key, function("a", "Typed").Key)} {
			comparePlans(t, envs, label, cond)
		}
	}
}

func comparePlans(t *testing.T, envs []*query.Env, label, cond string) {
	t.Helper()
	test := cond
	if label != "" {
		test += " AND n" + label
	}
	all := "MATCH (m) WITH collect(m) AS all UNWIND all AS n WITH n WHERE " + test
	match := fmt.Sprintf("MATCH (n%s) WHERE %s", label, cond)
	for _, shape := range [][2]string{
		{match + " RETURN elementId(n)", all + " RETURN elementId(n)"},
		{strings.TrimSuffix(match, " WHERE true") + " RETURN count(n)", all + " RETURN count(n)"},
		{"UNWIND range(1, 10) AS i " + match + " RETURN count(*)", all + " RETURN 10 * count(n)"},
		{fmt.Sprintf("MATCH (n%s)--(o) WHERE %s RETURN n.name, o.name", label, cond),
			all + " MATCH (n)--(o) RETURN n.name, o.name"},
	} {
		want := sortedRows(t, envs[0], shape[1])
		for i, env := range envs {
			if got := sortedRows(t, env, shape[0]); !slices.Equal(got, want) {
				t.Errorf("source %d: %s\ngot  %v\nwant %v", i, shape[0], got, want)
			}
		}
	}
}

// TestInTransactions: earlier transactions outlast an error, and sending a request again repeats
// none of them.
func TestInTransactions(t *testing.T) {
	t.Parallel()
	n := single(t)
	const load = "UNWIND [1, 2, 3, 4, $last] AS i " +
		"CALL (i) { CREATE (:Row {i: 60 / i}) } IN TRANSACTIONS OF 2 ROWS"
	id := []byte("0123456789abcdef")
	count := func(want string) {
		t.Helper()
		if got := n.mustCypher("MATCH (r:Row) RETURN count(r)"); got[0] != want {
			t.Errorf("%v rows, want %s", got, want)
		}
	}
	_, _, err := n.cypher(strings.Replace(load, "$last", "0", 1), id)
	if !graph.IsKind(err, graph.KindInvalid) || !strings.Contains(err.Error(), "2 earlier") {
		t.Errorf("a division by zero: %v", err)
	}
	count("4")
	for range 2 {
		_, trailer, err := n.cypher(strings.Replace(load, "$last", "5", 1), id)
		if err != nil || trailer.GetChanges().GetVerticesCreated() != 5 {
			t.Errorf("%v, %v", trailer.GetChanges(), err)
		}
		count("5")
	}
	n.mustCypher("MATCH (r:Row) CALL (r) { DELETE r } IN TRANSACTIONS OF 2 ROWS")
	count("0")
}

// TestRetriedWrite: a retry policy cannot repeat a write that has no request id.
func TestRetriedWrite(t *testing.T) {
	t.Parallel()
	n := single(t)
	ctx := metadata.AppendToOutgoingContext(call(t), "grpc-previous-rpc-attempts", "1")
	for _, id := range [][]byte{nil, []byte("0123456789abcdef")} {
		stream, err := queryv1.NewQueryServiceClient(n.conn).Execute(ctx,
			&queryv1.ExecuteRequest{Query: "CREATE (:Once)", RequestId: id})
		if err == nil {
			_, err = stream.Recv()
		}
		if (id == nil) != graph.IsKind(told(err), graph.KindUnknown) {
			t.Errorf("request id %q: %v", id, err)
		}
	}
	if got := n.mustCypher("MATCH (n:Once) RETURN count(n)"); got[0] != "1" {
		t.Errorf("%v vertices", got)
	}
}

// largeGraph ingests functions that call each other, and returns the graph with its statistics.
func largeGraph(t testing.TB, n *testNode, files int) *query.Env {
	im := begin(n, "large", "1")
	r := rand.New(rand.NewPCG(1, 1))
	for i := range files {
		names := make([]string, 100)
		for j := range names {
			names[j] = fmt.Sprint("F", r.IntN(1000), "x", j)
		}
		im.put(withRepo(im, file(fmt.Sprint("p", i), nil, names...)))
	}
	token := im.commit().GetToken()
	return awaitTopology(t, n, func(env *query.Env) bool {
		env.Statistics = n.shape.Statistics()
		return uint64(env.Snapshot.Timestamp) >= token && env.Statistics != nil &&
			env.Statistics.Vertices(0) >= int64(100*files)
	})
}

// TestParallelScan: shards that run side by side give the same rows in the same order.
func TestParallelScan(t *testing.T) {
	t.Parallel()
	n := single(t)
	env, serial := largeGraph(t, n, 110), envOf(t, n, false)
	fork, forks := env.Fork, atomic.Int32{}
	env.Fork = func() (query.Source, func()) { forks.Add(1); return fork() }
	serial.Statistics, serial.Fork = env.Statistics, nil
	for _, text := range []string{
		"MATCH (f:Function) WHERE f.name ENDS WITH '7' RETURN f.key",
		"MATCH (f:Function) WHERE NOT (f)<-[:CALLS]-() WITH f MATCH (f)-->(g) RETURN f.key, g.key",
		"MATCH (f:Function)-[:CALLS]->() RETURN f.path, count(*) ORDER BY f.path LIMIT 9",
		"MATCH (f:Function)-[e]->()-->(g) RETURN g.name, sum(e.count) ORDER BY g.name",
		"MATCH (f:Function)-[e:CALLS]->() WITH f, collect(e) AS es " +
			"WHERE any(x IN es WHERE x.line > 0) RETURN count(*)",
		"MATCH (f) WHERE f.line > 0 RETURN f.name, 1 / (size(f.name) - 4)",
	} {
		var got, want rowList
		_, err := env.Execute(t.Context(), text, nil, &got)
		_, wantErr := serial.Execute(t.Context(), text, nil, &want)
		if fmt.Sprint(err) != fmt.Sprint(wantErr) || err == nil && !slices.Equal(got, want) {
			t.Errorf("%s: %d rows, %v; want %d, %v", text, len(got), err, len(want), wantErr)
		}
	}
	if forks.Load() == 0 && runtime.GOMAXPROCS(0) > 1 {
		t.Error("no shard ran on another goroutine")
	}
}
