package node

import (
	"context"
	"fmt"
	"math/rand/v2"
	"reflect"
	"strings"
	"testing"

	"github.com/codegraphdb/codegraph/graph"
	"github.com/codegraphdb/codegraph/internal/eventually"
	"github.com/codegraphdb/codegraph/node/reads"
	"github.com/codegraphdb/codegraph/query"
)

// woven returns a file with functions that call each other at random, some of them often.
func woven(r *rand.Rand, functions int) *graph.OwnerFacts {
	f := &graph.OwnerFacts{Path: "w/x.go", Source: graph.SourceTreeSitter}
	keys := make([]string, functions)
	for i := range keys {
		keys[i] = graph.Symbol{Manager: graph.ManagerGo, Package: "m"}.
			Child(graph.NamespaceDesc, fmt.Sprint("m/w", i%5)).Child(graph.TermDesc, fmt.Sprint("F", i)).
			String()
		f.Vertices = append(f.Vertices, graph.Vertex{ID: graph.IDOf(keys[i]), Kind: graph.Function,
			Key: keys[i], Name: fmt.Sprint("F", i), Path: f.Path,
			Span: graph.Span{Line: uint32(i + 1), EndLine: uint32(i + 1)}})
	}
	f.Home = graph.SlotOf(keys[0])
	have := map[[3]int]bool{}
	for range 3 * functions {
		from, to := r.IntN(functions), r.IntN(1+r.IntN(functions))
		typ := []graph.EdgeType{graph.Calls, graph.Calls, graph.References}[r.IntN(3)]
		if have[[3]int{from, int(typ), to}] {
			continue
		}
		have[[3]int{from, int(typ), to}] = true
		f.Edges = append(f.Edges, graph.Edge{Src: graph.IDOf(keys[from]), Type: typ,
			Dst: graph.IDOf(keys[to]), Resolution: graph.Exact, Confidence: 100, Count: 1})
	}
	return f
}

// rowList collects what a query yields.
type rowList []string

// Header implements query.Sink.
func (l *rowList) Header(names []string) error { *l = append(*l, fmt.Sprint(names)); return nil }

// Rows implements query.Sink.
func (l *rowList) Rows(b query.Batch) error {
	for _, row := range b.Rows() {
		*l = append(*l, fmt.Sprint(row))
	}
	return nil
}

// TestTopologyChangesNothing asks with the topology and without it: rows and their order are the
// same, also right after a revision that it has not taken in yet (P1 of node/shape).
func TestTopologyChangesNothing(t *testing.T) {
	t.Parallel()
	n := single(t)
	r := rand.New(rand.NewPCG(3, 3))
	ingestFile(n, "woven", "1", woven(r, 60))
	walks := func(s query.Source) bool {
		ok, err := s.(query.Walker).Reach(context.Background(), &graph.Walk{Max: 1,
			Spend: func(int64, int64) error { return nil }}, func([]graph.VertexID) error { return nil })
		return ok && err == nil
	}
	eventually.Nil(t, "the topology is built", func() error {
		view, err := n.viewFor(call(t), nil)
		if err == nil && !walks(n.shape.Over(n.reads.Open(view, reads.Options{}), view)) {
			size, _ := n.shape.Size()
			err = fmt.Errorf("it has %d bytes", size)
		}
		return err
	})
	compareShape(t, n)
	ingestFile(n, "woven", "2", woven(r, 70))
	compareShape(t, n)
	eventually.Nil(t, "the second revision is taken in", func() error {
		if err := visible(n, "w4.F69"); err != nil {
			return err
		}
		compareShape(t, n)
		return nil
	})
}

// edgesTold sums up the edges of all shards in a profile.
func edgesTold(t *query.Trailer) (n int64) {
	for _, s := range t.Profile {
		if s.Figures == nil {
			continue
		}
		for _, r := range s.Shards {
			n += r.Edges
		}
	}
	return n
}

func compareShape(t *testing.T, n *testNode) {
	t.Helper()
	view, err := n.viewFor(call(t), nil)
	if err != nil {
		t.Fatal(err)
	}
	rows := n.reads.Open(view, reads.Options{})
	defer rows.Close()
	snap := &query.Snapshot{Timestamp: view.At}
	with := &query.Env{Source: n.shape.Over(rows, view), Snapshot: snap}
	without := &query.Env{Source: rows, Snapshot: snap}
	for _, text := range []string{
		"MATCH (:Function {name: 'F1'})<-[:CALLS]-(m) RETURN m.name",
		"MATCH (s:Function {name: 'F0'})<--(m) RETURN s.name = 'F0', m.line",
		"MATCH (s:Function {name: 'F0'})<--(m) WITH s, m.name AS n, m.line AS l RETURN s.name, n, l",
		"MATCH (:Function {name: 'F0'})<--(m) RETURN m.name ORDER BY -m.line",
		"MATCH (:Function {name: 'F1'})<-[r]-(m) RETURN type(r), m.name",
		"MATCH (s:Function {name: 'F0'})<-[:CALLS*1..3]-(m) RETURN DISTINCT m.name",
		"MATCH (s:Function {name: 'F0'})<-[:CALLS*]-(m) RETURN count(DISTINCT m)",
		"MATCH (s:Function {name: 'F0'})<-[:CALLS*]-(m) WHERE m <> s RETURN count(DISTINCT m)",
		"MATCH (s:Function {name: 'F0'})<-[:CALLS*0..]-(m) RETURN count(DISTINCT m)",
		"MATCH (s:Function {name: 'F7'})-[:CALLS*0..1]->(m) RETURN count(DISTINCT m)",
		"MATCH (s:Function {name: 'F7'})-[:CALLS*0..4]->(m) RETURN DISTINCT m.name",
		"MATCH (s:Function)-[:CALLS*1..2]->(m) RETURN DISTINCT s.name, m.name",
		"MATCH (:Function {name: 'F9'})-[*1..2]-(m) RETURN m.name",
		"MATCH p = shortestPath((:Function {name: 'F50'})-[:CALLS*]->(:Function {name: 'F0'})) " +
			"RETURN [v IN nodes(p) | v.name]",
		"MATCH p = shortestPath((:Function {name: 'F5'})-[*..9]-(:Function {name: 'F48'})) " +
			"RETURN [v IN nodes(p) | v.name]",
		"MATCH (a:Function)-[:CALLS]->(b)-[:CALLS]->(a) RETURN a.name, b.name",
	} {
		var a, b rowList
		_, err := with.Execute(call(t), text, nil, &a)
		_, err2 := without.Execute(call(t), text, nil, &b)
		if err != nil || err2 != nil || !reflect.DeepEqual(a, b) {
			t.Fatalf("%s\nwith    %v, %v\nwithout %v, %v", text, a, err, b, err2)
		}
		var c rowList
		trailer, err := with.Execute(call(t), "PROFILE "+text, nil, &c)
		if err != nil || !reflect.DeepEqual(a, c) {
			t.Fatalf("%s\nprofiled %v, %v", text, c, err)
		}
		told, visited := edgesTold(trailer), trailer.Cost.EdgesVisited
		search := strings.Contains(text, "shortestPath") // it stops in the middle of what it was given
		if told > visited && !search || told == 0 && visited > 0 {
			t.Errorf("%s: shards gave its steps %d edges, and it visited %d", text, told, visited)
		}
		if len(b) < 2 {
			t.Errorf("%s: no rows: nothing is compared", text)
		}
	}
	for i := range 60 {
		ref := query.Ref{Symbol: fmt.Sprintf("w%d.F%d", i%5, i)}
		a, err := with.Impact(call(t), ref, 0)
		b, err2 := without.Impact(call(t), ref, 0)
		if err != nil || err2 != nil || !reflect.DeepEqual(a.Relations, b.Relations) {
			t.Fatalf("impact of %s: %v, %v", ref.Symbol, err, err2)
		}
		to := query.PathRequest{From: ref, To: query.Ref{Symbol: "w0.F0"}}
		p, _, err := with.FindPath(call(t), to)
		q, _, err2 := without.FindPath(call(t), to)
		if err != nil || err2 != nil || !reflect.DeepEqual(p, q) {
			t.Fatalf("path from %s: %v, %v, %v, %v", ref.Symbol, p, err, q, err2)
		}
	}
}
