package draft

import (
	"context"
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"github.com/codegraphdb/codegraph/graph"
	"github.com/codegraphdb/codegraph/query/querytest/memory"
	"github.com/codegraphdb/codegraph/query/querytest/reference"
	"github.com/codegraphdb/codegraph/query/value"
)

// rig runs random changes in a draft and, as Cypher, in the reference evaluator. Vertices and edges
// are known by their property k.
type rig struct {
	random *rand.Rand
	graph  *memory.Graph
	model  *reference.Graph
	draft  *Draft
	k      int
	ids    map[int]graph.VertexID
	edges  map[int]Edge
}

func (r *rig) run(text string, args ...any) error {
	_, err := r.model.Query(fmt.Sprintf(text, args...), reference.Input{Env: &value.Env{}})
	return err
}

// keyOf returns the k of something that is there; false if there is nothing.
func keyOf[T any](r *rig, all map[int]T) (int, bool) {
	if len(all) == 0 {
		return 0, false
	}
	keys := make([]int, 0, len(all))
	for k := range all {
		keys = append(keys, k)
	}
	slices.Sort(keys)
	return keys[r.random.IntN(len(keys))], true
}

func (r *rig) create(ctx context.Context) (bad error) {
	r.k++
	a, ok := keyOf(r, r.ids)
	if !ok || r.random.IntN(2) == 0 {
		v, err := r.draft.NewVertex([]string{"B", "A"}, graph.Properties{"k": int64(r.k)})
		if err != nil {
			return err
		}
		r.ids[r.k] = v.ID
		return r.run("CREATE (:A:B {k: %d})", r.k)
	}
	b, _ := keyOf(r, r.ids)
	e, err := r.draft.NewEdge(ctx, Edge{From: r.ids[a], Type: "T", To: r.ids[b]},
		graph.Properties{"k": int64(r.k)})
	if err != nil {
		return err
	}
	r.edges[r.k] = EdgeOf(r.ids[a], e)
	return r.run("MATCH (a {k: %d}), (b {k: %d}) CREATE (a)-[:T {k: %d}]->(b)", a, b, r.k)
}

func (r *rig) change(ctx context.Context) error {
	n := r.random.Int64N(3)
	c, text := &Change{Set: graph.Properties{"n": n}}, fmt.Sprintf("SET x.n = %d", n)
	k, ok := keyOf(r, r.edges)
	if ok && r.random.IntN(2) == 0 {
		if r.random.IntN(3) == 0 {
			c, text = &Change{Remove: []string{"n"}}, "REMOVE x.n"
		}
		if _, err := r.draft.SetEdge(ctx, r.edges[k], c); err != nil {
			return err
		}
		return r.run("MATCH ()-[x {k: %d}]->() %s", k, text)
	}
	if k, ok = keyOf(r, r.ids); !ok {
		return nil
	}
	switch r.random.IntN(4) {
	case 0:
		c, text = &Change{Labels: []string{"C"}, DropLabels: []string{"A"}}, "SET x:C REMOVE x:A"
	case 1:
		c = &Change{Replace: true, Set: graph.Properties{"k": int64(k), "s": "t"}}
		text = fmt.Sprintf("SET x = {k: %d, s: 't'}", k)
	}
	if _, err := r.draft.SetVertex(ctx, r.ids[k], c); err != nil {
		return err
	}
	return r.run("MATCH (x {k: %d}) %s", k, text)
}

// drop deletes something; failed says that it may not be deleted.
func (r *rig) drop(ctx context.Context) (failed bool, err error) {
	if k, ok := keyOf(r, r.edges); ok && r.random.IntN(2) == 0 {
		if err := r.draft.Delete(ctx, nil, []Edge{r.edges[k]}, false); err != nil {
			return false, err
		}
		delete(r.edges, k)
		return false, r.run("MATCH ()-[x {k: %d}]->() DELETE x", k)
	}
	k, ok := keyOf(r, r.ids)
	if !ok {
		return false, nil
	}
	detach, word := r.random.IntN(2) == 0, ""
	if detach {
		word = "DETACH"
	}
	err = r.draft.Delete(ctx, []graph.VertexID{r.ids[k]}, nil, detach)
	model := r.run("MATCH (x {k: %d}) %s DELETE x", k, word)
	if (err == nil) != (model == nil) {
		return false, fmt.Errorf("the draft says %w, the model %w", err, model)
	}
	for e, edge := range r.edges {
		if edge.From == r.ids[k] || edge.To == r.ids[k] {
			delete(r.edges, e)
		}
	}
	delete(r.ids, k)
	return err != nil, nil
}

// dump writes a graph so that equal ones give equal texts.
func dump(ctx context.Context, src Source) (string, error) {
	var out []string
	ids := []graph.VertexID{}
	names := map[graph.VertexID]any{}
	spec := &graph.ScanSpec{Index: graph.IndexKind}
	err := src.Scan(ctx, spec, func(found []graph.Vertex) error {
		for _, v := range found {
			ids = append(ids, v.ID)
			names[v.ID] = v.Properties["k"]
			out = append(out, fmt.Sprintf("%v %v", v.Labels, v.Properties))
		}
		return nil
	})
	if err != nil {
		return "", err
	}
	found, err := src.Expand(ctx, ids, &graph.ExpandSpec{Out: true, In: true})
	if err != nil {
		return "", err
	}
	ends := 0
	for i := range found {
		for _, h := range found[i].Edges {
			if ends++; h.Out {
				out = append(out, fmt.Sprintf("%v-%s-%v %v", names[ids[i]], h.Named(), names[h.Other],
					h.Properties))
			}
		}
	}
	looked, err := src.Lookup(ctx, ids, true)
	if err != nil {
		return "", err
	}
	for _, v := range looked {
		out = append(out, fmt.Sprintf("%s %v", v.Key, v.Properties))
	}
	for _, label := range []string{"A", "C"} {
		n, err := src.Count(ctx, &graph.ScanSpec{Index: graph.IndexLabel, Value: label})
		if err != nil {
			return "", err
		}
		out = append(out, fmt.Sprintf("%s %d", label, n))
	}
	slices.Sort(out)
	return fmt.Sprintf("%d ends\n%s", ends, strings.Join(out, "\n")), nil
}

// dumpModel writes what dump says of vertices and edges.
func (r *rig) dumpModel(t *testing.T) []string {
	t.Helper()
	var out []string
	for _, q := range []string{"MATCH (n) RETURN labels(n) AS a, properties(n) AS b, null AS c",
		"MATCH (n)-[r]->(m) RETURN n.k AS a, properties(r) AS b, m.k AS c"} {
		result, err := r.model.Query(q, reference.Input{Env: &value.Env{}})
		if err != nil {
			t.Fatal(err)
		}
		for _, row := range result.Rows {
			if labels, ok := row[0].([]any); ok {
				out = append(out, fmt.Sprintf("%v %v", labels, row[1]))
			} else {
				out = append(out, fmt.Sprintf("%v-T-%v %v", row[0], row[2], row[1]))
			}
		}
	}
	return out
}

// statement makes some changes in a draft and commits it; plant may spoil the draft before. It
// returns what is wrong.
func (r *rig) statement(t *testing.T, n byte, plant func(*Draft)) string {
	t.Helper()
	ctx := context.Background()
	r.draft = New(r.graph, graph.TxnID{n})
	before := *r.model
	ids, edges := maps.Clone(r.ids), maps.Clone(r.edges)
	for range 2 + r.random.IntN(10) {
		var failed bool
		var err error
		switch r.random.IntN(5) {
		case 0, 1:
			err = r.create(ctx)
		case 2, 3:
			err = r.change(ctx)
		default:
			failed, err = r.drop(ctx)
		}
		if err != nil {
			t.Fatal(err)
		}
		if failed { // a statement that fails changes nothing
			*r.model, r.ids, r.edges = before, ids, edges
			return r.compare(t, "")
		}
	}
	if plant != nil {
		plant(r.draft)
	}
	seen, err := dump(ctx, r.draft)
	if err != nil {
		t.Fatal(err)
	}
	part, _ := r.draft.Part()
	if err := r.graph.Commit(part); err != nil {
		return "it does not commit: " + err.Error()
	}
	return r.compare(t, seen)
}

func (r *rig) compare(t *testing.T, seen string) string {
	t.Helper()
	stored, err := dump(context.Background(), r.graph)
	if err != nil {
		t.Fatal(err)
	}
	if seen != "" && seen != stored {
		return "the draft shows\n" + seen + "\nand it became\n" + stored
	}
	lines := strings.Split(stored, "\n")
	for _, line := range r.dumpModel(t) {
		at := slices.Index(lines, line)
		if at < 0 {
			return "missing: " + line + "\nin\n" + stored
		}
		lines = slices.Delete(lines, at, at+1)
	}
	left := slices.DeleteFunc(lines[1:], func(l string) bool {
		return strings.HasPrefix(l, "cypher ") || strings.HasPrefix(l, "A ") ||
			strings.HasPrefix(l, "C ")
	})
	if len(left) > 0 {
		return "too much: " + strings.Join(left, "\n")
	}
	return ""
}

// wrong runs statements one after the other and returns the first thing that is wrong.
func wrong(t *testing.T, seed uint64, plant func(*Draft)) string {
	t.Helper()
	r := &rig{random: rand.New(rand.NewPCG(seed, 1)), graph: memory.New(nil, nil),
		model: &reference.Graph{}, ids: map[int]graph.VertexID{}, edges: map[int]Edge{}}
	for n := range byte(12) {
		if what := r.statement(t, n+1, plant); what != "" {
			return fmt.Sprintf("seed %d, statement %d: %s", seed, n+1, what)
		}
	}
	return ""
}

// TestRandomStatements: random changes show in the draft, in the graph after it has committed and
// in the reference evaluator alike (D1, D2).
func TestRandomStatements(t *testing.T) {
	for seed := range uint64(40) {
		if what := wrong(t, seed, nil); what != "" {
			t.Fatal(what)
		}
	}
}

// TestPlanted: mistakes that the comparison must find.
func TestPlanted(t *testing.T) {
	for name, plant := range map[string]func(*Draft){
		"an edge stays": func(d *Draft) {
			for _, e := range d.lines {
				e.gone = false
			}
		},
		"a change is lost": func(d *Draft) {
			for _, v := range d.order {
				if v.before != nil && v.now != nil {
					v.now = v.before
				}
			}
		},
		"an end is forgotten": func(d *Draft) {
			for _, e := range d.lines {
				delete(d.at, e.To)
			}
		},
	} {
		found := false
		for seed := range uint64(20) {
			found = found || wrong(t, seed, plant) != ""
		}
		if !found {
			t.Errorf("%s: nothing notices", name)
		}
	}
}

// ingested is a graph with two functions, f and g, f calls g.
func ingested() (g *memory.Graph, f graph.VertexID, calls Edge) {
	a, b := graph.RefOf("gomod m f()."), graph.RefOf("gomod m g().")
	g = memory.New([]graph.Vertex{{ID: a.ID, Key: a.Key, Name: "f", Kind: graph.Function},
		{ID: b.ID, Key: b.Key, Name: "g", Kind: graph.Function}},
		[]graph.Edge{{Src: a.ID, Type: graph.Calls, Dst: b.ID}})
	return g, a.ID, Edge{From: a.ID, Type: "CALLS", To: b.ID}
}

// TestIngested: what ingest owns takes properties and labels on top, and nothing else (D4).
func TestIngested(t *testing.T) {
	ctx := t.Context()
	src, f, calls := ingested()
	for name, try := range map[string]func(*Draft) error{
		"delete a vertex": func(d *Draft) error {
			return d.Delete(ctx, []graph.VertexID{f}, nil, true)
		},
		"delete an edge": func(d *Draft) error { return d.Delete(ctx, nil, []Edge{calls}, true) },
		"replace all": func(d *Draft) error {
			_, err := d.SetVertex(ctx, f, &Change{Replace: true})
			return err
		},
		"remove a property": func(d *Draft) error {
			_, err := d.SetVertex(ctx, f, &Change{Remove: []string{"path"}})
			return err
		},
		"remove one of an edge": func(d *Draft) error {
			_, err := d.SetEdge(ctx, calls, &Change{Remove: []string{"count"}})
			return err
		},
		"take a label": func(d *Draft) error {
			_, err := d.SetVertex(ctx, f, &Change{DropLabels: []string{"Function"}})
			return err
		},
	} {
		if err := try(New(src, graph.TxnID{1})); graph.ReasonOf(err) != graph.ReasonOwnedByIngest {
			t.Errorf("%s: %v", name, err)
		}
	}
	d := New(src, graph.TxnID{1})
	v, err := d.SetVertex(ctx, f, &Change{Labels: []string{"Hot"}, Set: graph.Properties{"x": true}})
	if err != nil || v.Name != "f" || v.Properties["x"] != true {
		t.Fatal(v, err)
	}
	if _, err := d.SetEdge(ctx, calls, &Change{Set: graph.Properties{"y": 1.5}}); err != nil {
		t.Fatal(err)
	}
	part, c := d.Part()
	if err := src.Commit(part); err != nil || c != (Changes{PropertiesSet: 2, LabelsAdded: 1}) {
		t.Errorf("%+v: %v", c, err)
	}
}

// TestReads: what is read while recording is relied on, but nothing that the statement made (D5).
func TestReads(t *testing.T) {
	ctx := t.Context()
	src, f, _ := ingested()
	d := New(src, graph.TxnID{1})
	all := func([]graph.Vertex) error { return nil }
	if err := d.Scan(ctx, &graph.ScanSpec{Index: graph.IndexLabel, Value: "X"}, all); err != nil {
		t.Fatal(err)
	}
	for _, name := range []string{"g", "f", "f"} {
		d.Record()
		err := d.Scan(ctx, &graph.ScanSpec{Index: graph.IndexName, Value: name}, all)
		if err != nil {
			t.Fatal(err)
		}
		d.Recorded(name == "f")
	}
	v, err := d.NewVertex(nil, nil)
	if err != nil {
		t.Fatal(err)
	}
	d.Rely([]graph.VertexID{v.ID, f})
	part, _ := d.Part()
	want := []graph.ReadEntry{{Kind: graph.ReadIndex, Index: graph.IndexName, Value: "f"},
		{Kind: graph.ReadVertex, Vertex: f}}
	if !slices.Equal(part.Reads, want) {
		t.Errorf("%+v", part.Reads)
	}
}
