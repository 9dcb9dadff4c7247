package link

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/codegraphdb/codegraph/graph"
	"github.com/codegraphdb/codegraph/query/querytest/memory"
	"github.com/codegraphdb/codegraph/query/read"
)

// fixture is a Python library and an application in memory.
type fixture struct{ *memory.Graph }

const (
	library graph.RepoID = iota + 1
	application
)

func newFixture() fixture { return fixture{memory.New(nil, nil)} }

func (f fixture) linker(limits read.Limits) *Linker {
	return New(read.NewReader(f.Graph, &read.Snapshot{Revisions: []read.Revision{
		{Repo: application, Name: "app"}, {Repo: library, Name: "lib"}}}, limits))
}

// add adds a vertex that is only pointed at.
func (f fixture) add(kind graph.VertexKind, key string) *graph.Vertex {
	v := &graph.Vertex{ID: graph.IDOf(key), Kind: kind, Key: key}
	v.Name = v.Symbol().Name()
	f.Vertices[v.ID] = v
	return v
}

func (f fixture) define(repo graph.RepoID, kind graph.VertexKind, key string) *graph.Vertex {
	v := f.add(kind, key)
	v.Repo, v.Path, v.Lang, v.Flags = repo, "file.py", "python", graph.FlagExported
	return v
}

// caller adds a function of the application with an edge to each target.
func (f fixture) caller(name string, targets ...*graph.Vertex) {
	v := f.define(application, graph.Function, "pip app m/"+name+"().")
	for _, to := range targets {
		h := graph.HalfEdge{Type: graph.Calls, Resolution: graph.Exact, Count: 1}
		if to.Kind == graph.UnresolvedRef {
			h.Type = graph.UnresolvedCall
		}
		f.Join(v.ID, to.ID, h)
	}
}

// reexport records that one dotted name stands for another.
func (f fixture) reexport(public, private string, resolution graph.Resolution) {
	vertex := func(name string) graph.VertexID {
		n := graph.ExportName{Manager: graph.ManagerPython, Path: strings.Split(name, ".")}
		return f.add(graph.ExternalSymbol, n.Key()).ID
	}
	a, b := vertex(public), vertex(private)
	// Join copies the list of edges each time, and the Linker reads only the outgoing halves.
	f.Edges[a] = append(f.Edges[a], graph.HalfEdge{Type: graph.ExportOf, Out: true, Other: b,
		Resolution: resolution})
	f.Edges[b] = append(f.Edges[b], graph.HalfEdge{Type: graph.ExportedAs, Out: true, Other: a,
		Resolution: resolution})
}

const (
	totalKey    = "pip shop-lib `shop.core`/total()."
	inModuleKey = "pip shop `shop.core`/total()."
	inParentKey = "pip shop shop/total()."
)

func TestAliases(t *testing.T) {
	for _, c := range []struct {
		name  string
		setup func(fixture)
		// The key that the application uses. It is external unless setup defines it.
		key               string
		likely, uncertain bool
	}{
		{name: "defining module", key: inModuleKey, likely: true},
		{name: "used as a value", key: "pip shop `shop.core`/total.", likely: true},
		{name: "enclosing module", key: inParentKey, likely: true},
		{name: "other package", key: "pip other other/total()."},
		{name: "renamed", key: "pip shop shop/sum().", likely: true, setup: func(f fixture) {
			f.reexport("shop.sum", "shop.core.total", graph.Exact)
		}},
		{name: "wildcard of a facade", key: "pip facade facade/sum().", likely: true,
			setup: func(f fixture) {
				f.reexport("shop.sum", "shop.core.total", graph.Exact)
				f.reexport("facade", "shop", graph.Heuristic)
			}},
		{name: "modules that export each other", key: inModuleKey, likely: true,
			setup: func(f fixture) {
				f.reexport("shop.core.top", "shop", graph.Exact)
				f.reexport("shop.inner", "shop.core", graph.Exact)
			}},
		{name: "overruled by a re-export", key: inParentKey, uncertain: true, setup: func(f fixture) {
			f.reexport("shop.total", "shop.other.total", graph.Exact)
		}},
		{name: "another definition", key: inParentKey, uncertain: true, setup: func(f fixture) {
			f.define(library, graph.Function, inParentKey)
		}},
	} {
		t.Run(c.name, func(t *testing.T) {
			f := newFixture()
			def := f.define(library, graph.Function, totalKey)
			f.add(graph.ExternalSymbol, c.key)
			if c.setup != nil {
				c.setup(f)
			}
			used := f.Vertices[graph.IDOf(c.key)]
			for _, weakest := range []Grade{Likely, Uncertain} {
				var want []Alias
				if c.likely {
					want = []Alias{{def.ID, used.ID, Likely}}
				} else if c.uncertain && weakest == Uncertain {
					want = []Alias{{def.ID, used.ID, Uncertain}}
				}
				got, err := f.linker(read.Limits{}).Aliases(t.Context(), []*graph.Vertex{def}, weakest)
				if err != nil || !slices.Equal(got, want) {
					t.Errorf("down to grade %d: got %v (%v), want %v", weakest, got, err, want)
				}
			}
			if used.Kind != graph.ExternalSymbol {
				return
			}
			defs, err := f.linker(read.Limits{}).Definitions(t.Context(), used)
			found := slices.ContainsFunc(defs, func(v *graph.Vertex) bool { return v.ID == def.ID })
			if err != nil || found != c.likely {
				t.Errorf("Definitions has it: %v (%v), want %v", found, err, c.likely)
			}
		})
	}
}

func TestAliasesOfRemovedDefinition(t *testing.T) {
	f := newFixture()
	def := f.define(library, graph.Function, totalKey)
	delete(f.Vertices, def.ID)
	successor := f.define(library, graph.Function, inParentKey)
	got, err := f.linker(read.Limits{}).Aliases(t.Context(), []*graph.Vertex{def}, Uncertain)
	if want := []Alias{{def.ID, successor.ID, Likely}}; err != nil || !slices.Equal(got, want) {
		t.Errorf("got %v (%v), want %v", got, err, want)
	}
}

func TestAliasesOfManyDefinitions(t *testing.T) {
	f := newFixture()
	var defs []*graph.Vertex
	var want []Alias
	for i := range 2000 {
		def := f.define(library, graph.Function, fmt.Sprintf("pip shop-lib `shop.core`/f%d().", i))
		alias := f.add(graph.ExternalSymbol, fmt.Sprintf("pip shop shop/f%d().", i))
		defs, want = append(defs, def), append(want, Alias{def.ID, alias.ID, Likely})
	}
	l := f.linker(read.Limits{MaxMemory: 2 << 20}) // too little for all the names that are tried
	got, err := l.Aliases(t.Context(), defs, Uncertain)
	if err != nil || !slices.Equal(got, want) {
		t.Errorf("got %d aliases (%v), want %d in order", len(got), err, len(want))
	}
	if l.r.Cost().VerticesRead < int64(len(want)) {
		t.Errorf("the cost %+v lacks that of the batches", l.r.Cost())
	}
}

func TestIncoming(t *testing.T) {
	f := newFixture()
	class := f.define(library, graph.Class, "pip shop-lib `shop.core`/K#")
	pay := f.define(library, graph.Method, "pip shop-lib `shop.core`/K#pay().")
	factory := f.define(library, graph.Function, "pip shop-lib `shop.core`/make().")
	factory.Signature = "def make() -> K"
	f.Join(class.ID, pay.ID, graph.HalfEdge{Type: graph.Contains})
	f.Join(factory.ID, class.ID, graph.HalfEdge{Type: graph.UsesType})
	unresolved := f.add(graph.UnresolvedRef, graph.UnresolvedKey("pay"))
	f.caller("stored", pay)
	f.caller("aliased", f.add(graph.ExternalSymbol, "pip shop shop/K#pay()."))
	f.caller("returned", f.add(graph.ExternalSymbol, "pip shop shop/make()."), unresolved)
	f.caller("unrelated", unresolved)

	both := []string{"aliased CALLS", "returned UNRESOLVED_CALL"}
	for types, want := range map[graph.EdgeSet][]string{0: both, graph.NewEdgeSet(graph.Calls): both,
		graph.NewEdgeSet(graph.References): nil} {
		for _, weakest := range []Grade{Likely, Uncertain} {
			links, err := f.linker(read.Limits{}).Incoming(t.Context(), []*graph.Vertex{pay}, types,
				weakest)
			var got []string
			for _, l := range links {
				got = append(got, f.Vertices[l.Stored.Src.ID].Name+" "+l.Stored.Type.String())
				if l.Target.ID != pay.ID || l.Edge.Type != graph.Calls ||
					l.Edge.Resolution != graph.Heuristic {
					t.Errorf("%+v is not a heuristic call of pay", l)
				}
			}
			if err != nil || !slices.Equal(got, want) {
				t.Errorf("types %b, grade %d: got %v (%v), want %v", types, weakest, got, err, want)
			}
		}
	}
}

func TestRenamedCalls(t *testing.T) {
	f := newFixture()
	defs := []*graph.Vertex{f.define(library, graph.Function, totalKey)}
	f.reexport("shop.sum", "shop.core.total", graph.Exact)
	f.caller("run", f.add(graph.UnresolvedRef, graph.UnresolvedKey("sum")))
	l := f.linker(read.Limits{})
	if _, err := l.Aliases(t.Context(), defs, Likely); err != nil {
		t.Fatal(err)
	}
	if n, err := l.RenamedCalls(t.Context(), defs); err != nil || n != 1 {
		t.Errorf("got %d (%v), want 1", n, err)
	}
}

func TestLimits(t *testing.T) {
	f := newFixture()
	defs := []*graph.Vertex{f.define(library, graph.Function, totalKey)}
	for i := range MaxNames {
		f.reexport(fmt.Sprint("shop.f", i), "shop.core.total", graph.Exact)
	}
	for _, weakest := range []Grade{Likely, Uncertain} {
		l := f.linker(read.Limits{})
		if _, err := l.Aliases(t.Context(), defs, weakest); err != nil || !l.Truncated() {
			t.Errorf("grade %d: truncated is %v (%v), want true", weakest, l.Truncated(), err)
		}
		_, err := f.linker(read.Limits{MaxEdges: 10}).Aliases(t.Context(), defs, weakest)
		if graph.KindOf(err) != graph.KindLimit {
			t.Errorf("grade %d: got %v, want the limit on edges", weakest, err)
		}
	}
}
