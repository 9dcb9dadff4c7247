package analysis

import (
	"context"
	"path"
	"slices"
	"strings"

	"github.com/codegraphdb/codegraph/graph"
	"github.com/codegraphdb/codegraph/internal/coldsort"
)

// Affected is a symbol or test that depends on a change.
type Affected struct {
	Symbol   *Symbol
	Depth    int
	Evidence string
}

// impact searches backwards from changed symbols. It errs towards too much, because a test that is
// left out hides a failure. Like the typed impact call it follows graph.DependencyEdges; see users
// and loaded for when each applies. It adds unresolved calls and code that runs on import.
type impact struct {
	*Graph
	seen     []uint8 // by node: the set of ways in which it was reached
	queue    []reached
	done     int               // how much of the queue has been searched
	abstract map[string][]node // interface methods by name
	dirs     map[string][]*file
	symbols  []reached
	tests    []reached
}

// reached is a node with the last hop that led to it.
type reached struct {
	node  node
	way   uint8
	depth int
	verb  string
	cause node
}

// The ways in which a node is reached.
const (
	wayAffected = 1 << iota // its behavior may change
	wayDispatch             // calls of it may run an affected override
	wayLoaded               // loading this file or package runs affected code
	wayTest                 // it is a selected test
)

func newImpact(g *Graph) *impact {
	m := &impact{Graph: g, seen: make([]uint8, len(g.vertex)), abstract: map[string][]node{},
		dirs: map[string][]*file{}}
	for _, f := range g.fileList {
		m.dirs[f.dir] = append(m.dirs[f.dir], f)
		for _, n := range f.symbols {
			if v := g.vertex[n]; v.Kind == graph.Method && v.Has(graph.FlagAbstract) {
				m.abstract[v.Name] = append(m.abstract[v.Name], n)
			}
		}
	}
	return m
}

func (m *impact) reach(n node, way uint8, verb string, from reached) {
	if n != none && m.seen[n]&way == 0 {
		m.seen[n] |= way
		m.queue = append(m.queue, reached{n, way, from.depth + 1, verb, from.node})
	}
}

// seed starts the search at a changed or removed node.
func (m *impact) seed(n node, way uint8) {
	m.reach(n, way, "changed", reached{node: none, depth: -1})
}

// seedData selects the tests that may read a file which is not code: those in the nearest directory
// that has tests, or all below it if the file is a manifest.
func (m *impact) seedData(p string) {
	start, why := reached{node: none}, "may depend on "+p
	switch path.Ext(p) {
	case ".md", ".rst", ".adoc":
		if !slices.Contains(pathParts(p), "testdata") {
			return
		}
	}
	switch path.Base(p) {
	case "go.mod", "go.sum", "package.json", "package-lock.json", "yarn.lock", "pnpm-lock.yaml",
		"tsconfig.json", "pyproject.toml", "requirements.txt", "pom.xml", "Cargo.toml", "Cargo.lock":
		for _, f := range m.fileList {
			if f.test && matchAny([]string{path.Dir(p)}, f.path) {
				m.reach(f.node, wayLoaded, why, start)
			}
		}
		return
	}
	for dir, found := p, false; dir != "." && dir != "/" && !found; {
		dir = path.Dir(dir)
		for _, f := range m.dirs[dir] {
			if f.test || rulesOf(f.lang).loading.embedsData(m.Graph, f, p) {
				m.reach(f.node, wayLoaded, why, start)
				found = true
			}
		}
	}
}

func (m *impact) run() {
	for ; m.done < len(m.queue); m.done++ {
		switch r := m.queue[m.done]; r.way {
		case wayTest:
			m.selectTest(r)
		case wayLoaded:
			m.loaded(r)
		default:
			m.users(r)
			if v := m.vertex[r.node]; v != nil {
				m.indirect(r, v)
			}
		}
	}
}

func (m *impact) users(r reached) {
	for _, l := range m.in[r.node] {
		from, t := m.vertex[l.from], m.edge(l).typ
		if !useEdges.Has(t) && (r.way == wayDispatch || r.depth > 0 || !subtypeEdges.Has(t)) {
			continue
		}
		m.reach(l.from, wayAffected, verb(t), r)
		if m.runsOnImport(l.from, t) {
			m.reach(m.fileOf(from).node, wayLoaded, verb(t), r)
		}
	}
}

// runsOnImport reports whether an edge of type t from n belongs to top-level code or to an
// initializer. Where names are static, such code runs nothing unless it has a call.
func (g *Graph) runsOnImport(n node, t graph.EdgeType) bool {
	v := g.vertex[n]
	return (v.Kind == graph.File || modules.Has(v.Kind) || g.initializes(n)) &&
		(callEdges.Has(t) || !rulesOf(v.Lang).staticNames || g.hasEdge(n, callEdges))
}

// indirect follows what the edges into a node do not show.
func (m *impact) indirect(r reached, v *graph.Vertex) {
	n, f, rules := r.node, m.fileOf(v), rulesOf(v.Lang)
	if v.Kind == graph.Method {
		for _, e := range m.out[n] {
			if e.typ == graph.Overrides && m.vertex[e.to] != nil {
				m.reach(e.to, wayDispatch, "is implemented by", r)
			}
		}
		for _, base := range m.abstract[v.Name] { // generic and structural interfaces have no edges
			if m.vertex[base].Arity == v.Arity {
				m.reach(base, wayDispatch, "may be implemented by", r)
			}
		}
	}
	if r.way == wayDispatch {
		return
	}
	if r.depth > 0 {
		m.symbols = append(m.symbols, r)
	}
	if v.Kind == graph.Method || v.Kind.Callable() && !rules.staticNames {
		for _, l := range m.unresolved(v.Name) {
			if sameFamily(m.vertex[l.from].Lang, v.Lang) {
				m.reach(l.from, wayAffected, verb(graph.UnresolvedCall), r)
			}
		}
	}
	if m.parent[n] != none && (v.Kind != graph.Method || m.calledFromOutside(n) || m.uncalled(n)) {
		m.reach(m.parent[n], wayAffected, "contains", r)
	}
	last := reached{node: r.cause, depth: r.depth - 1}
	switch {
	case isTestSetup(f.path):
		if strings.HasPrefix(v.Name, "pytest_") {
			m.selectBelow(f.dir, "runs", r)
		}
	case isTest(v):
		m.reach(n, wayTest, r.verb, last)
	case rules.loading.runsOnLoad(v), r.depth == 0 && m.initializes(n):
		m.reach(f.node, wayLoaded, "runs", r)
	case !rules.packageTests && (f.test || v.Has(graph.FlagTest)):
		m.reach(f.node, wayTest, r.verb, last)
	}
}

// uncalled reports whether an exported method has no callers but tests, so that it exists for
// reflection or for an interface of another repository.
func (g *Graph) uncalled(n node) bool {
	return g.vertex[n].Has(graph.FlagExported) && !g.hasEdge(n, graph.NewEdgeSet(graph.Overrides)) &&
		!slices.ContainsFunc(g.in[n], func(l edgeRef) bool {
			return l.from != n && callEdges.Has(g.edge(l).typ) && !g.fileOf(g.vertex[l.from]).test
		})
}

// loaded goes from a file to its package, from there to the importers, and from test files to their
// tests.
func (m *impact) loaded(r reached) {
	v := m.vertex[r.node]
	if v == nil || v.Kind != graph.File {
		for _, l := range m.in[r.node] {
			if m.edge(l).typ == graph.Imports {
				m.reach(l.from, wayLoaded, "imports", r)
			}
		}
		return
	}
	f := m.fileOf(v)
	packageTests := rulesOf(f.lang).packageTests
	if !f.test || !packageTests {
		m.reach(f.pkg, wayLoaded, "contains", r)
	}
	last := reached{node: r.cause, depth: r.depth - 1}
	if !packageTests {
		if isTestSetup(f.path) {
			m.selectBelow(f.dir, "loads", r)
		} else if f.test {
			m.reach(f.node, wayTest, r.verb, last)
		}
		return
	}
	for _, sibling := range m.dirs[f.dir] { // they share one test binary
		for _, n := range sibling.symbols {
			if sibling.test && isTest(m.vertex[n]) {
				m.reach(n, wayTest, "its package "+r.verb, last)
			}
		}
	}
}

// linked returns a test for the nodes whose package imports that of a queued node, directly or not.
// In Go, no other test binary contains the change. For other languages the test is always true.
func (m *impact) linked(old *Graph) func(node) bool {
	dirs, imported := map[string]bool{}, map[node]bool{}
	var queue []node
	add := func(f *file) {
		if dirs[f.dir] = true; f.pkg != none && !f.test && !imported[f.pkg] {
			imported[f.pkg], queue = true, append(queue, f.pkg)
		}
	}
	for _, r := range m.queue {
		for _, g := range []*Graph{old, m.Graph} {
			if v := g.vertex[r.node]; v != nil {
				for _, f := range m.dirs[g.fileOf(v).dir] {
					add(f)
				}
				add(g.fileOf(v))
			}
		}
	}
	for i := 0; i < len(queue); i++ {
		for _, l := range m.in[queue[i]] {
			if m.edge(l).typ == graph.Imports {
				add(m.fileOf(m.vertex[l.from]))
			}
		}
	}
	return func(n node) bool {
		return !rulesOf(m.vertex[n].Lang).packageTests || dirs[m.fileOf(m.vertex[n]).dir]
	}
}

// results finishes the search and continues it in other repositories. Names of removed symbols come
// from old.
func (m *impact) results(ctx context.Context, old *Graph) (symbols, tests []Affected, err error) {
	linked := m.linked(old)
	if err := m.search(ctx, old); err != nil {
		return nil, nil, err
	}
	// Calls through an interface are listed wherever they are, but a test must link the change.
	m.tests = slices.DeleteFunc(m.tests, func(r reached) bool { return !linked(r.node) })
	m.symbols = slices.DeleteFunc(m.symbols, func(r reached) bool {
		return !linked(r.node) && r.depth > 2
	})
	convert := func(list []reached) (out []Affected) {
		for _, r := range list {
			a := Affected{m.symbol(r.node), r.depth, r.verb}
			if g := m.Graph; r.cause != none {
				if g.vertex[r.cause] == nil {
					g = old
				}
				a.Evidence += " " + g.shortName(r.cause)
			}
			out = append(out, a)
		}
		return out
	}
	symbols, tests = convert(m.symbols), convert(m.tests)
	if err := m.session.charge((len(symbols) + len(tests)) * vertexBytes); err != nil {
		return nil, nil, err
	}
	beyond, err := m.otherRepositories(ctx, old)
	for _, a := range beyond {
		if symbols = append(symbols, a); isForeignTest(&a.Symbol.Vertex) {
			tests = append(tests, a)
		}
	}
	coldsort.SortStableFunc(symbols, func(a, b Affected) int { return a.Depth - b.Depth })
	coldsort.SortStableFunc(tests, func(a, b Affected) int { return bySymbol(a.Symbol, b.Symbol) })
	return symbols, tests, err
}

// isForeignTest reports whether a symbol of another repository is a test, or stands for its file
// of tests.
func isForeignTest(v *graph.Vertex) bool {
	return isTest(v) ||
		!rulesOf(v.Lang).packageTests && (v.Has(graph.FlagTest) || isScriptTestPath(v.Path))
}

// otherRepositories follows resolved edges from the affected exported symbols.
func (m *impact) otherRepositories(ctx context.Context, old *Graph) (out []Affected, err error) {
	depths := map[node]int{}
	var exported []node
	for _, r := range m.queue {
		if v := old.vertex[r.node]; r.way <= wayDispatch && v != nil && v.Has(graph.FlagExported) &&
			m.depthOnce(depths, r) {
			exported = append(exported, r.node)
		}
	}
	links, err := old.foreignLinks(ctx, exported)
	coldsort.SortStableFunc(links, func(a, b foreignLink) int {
		return depths[a.target] - depths[b.target]
	})
	seen := map[graph.VertexID]bool{}
	for first := true; err == nil && len(links) > 0; first = false {
		var next []foreignLink
		for _, l := range links {
			if seen[l.from.ID] {
				continue
			}
			seen[l.from.ID] = true
			a := Affected{Symbol: l.from}
			if first {
				a.Depth, a.Evidence = depths[l.target]+1, verb(l.typ)+" "+old.shortName(l.target)
			} else { // target is a position in out
				a.Depth, a.Evidence = out[l.target].Depth+1, verb(l.typ)+" "+out[l.target].Symbol.Name
			}
			next, out = append(next, foreignLink{target: node(len(out)), via: l.from.ID}), append(out, a)
		}
		links, err = old.incoming(ctx, next, useEdges)
	}
	return out, err
}

func (m *impact) depthOnce(depths map[node]int, r reached) bool {
	_, had := depths[r.node]
	if !had {
		depths[r.node] = r.depth
	}
	return !had
}
