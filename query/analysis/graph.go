package analysis

import (
	"cmp"
	"context"
	"maps"
	"path"
	"slices"
	"strings"

	"github.com/codegraphdb/codegraph/graph"
	"github.com/codegraphdb/codegraph/query/read"
	record "github.com/codegraphdb/codegraph/query/uses"
)

// node is a position in a table.
type node int32

const none node = -1

// table numbers vertices. Two graphs that are compared share one.
type table struct {
	ids   []graph.VertexID
	index map[graph.VertexID]node
}

func (t *table) add(id graph.VertexID) node {
	n, ok := t.index[id]
	if !ok {
		n = node(len(t.ids))
		t.ids, t.index[id] = append(t.ids, id), n
	}
	return n
}

func (t *table) find(id graph.VertexID) node {
	if n, ok := t.index[id]; ok {
		return n
	}
	return none
}

// edge is an outgoing edge.
type edge struct {
	to         node
	typ        graph.EdgeType
	resolution graph.Resolution
	provenance graph.Provenance
	confidence uint8
	count      uint32
	sites      []graph.Site
}

// edgeRef names an edge by its source and its position there.
type edgeRef struct {
	from node
	at   int32
}

// variantSite is a site in another definition of a symbol, such as that for another platform.
type variantSite struct {
	from, to node
	typ      graph.EdgeType
	graph.Place
}

// file is a file with its definitions.
type file struct {
	node    node
	path    string
	dir     string
	lang    string
	test    bool
	pkg     node   // its package or module
	symbols []node // by position
}

// Graph is one repository in memory. Slices are indexed by node.
type Graph struct {
	*table
	session *Session
	state   State
	rev     *read.Revision

	vertex   []*graph.Vertex // nil for what the repository does not define
	out      [][]edge
	variants []variantSite
	sources  map[string]string // text that replaces what is stored

	order    []node // defined nodes, by location
	parent   []node // the enclosing symbol
	in       [][]edgeRef
	files    map[string]*file
	fileList []*file
	lastText struct{ path, text string }

	names          map[string]bool                     // see hasName
	uses           *record.Finder                      // see usesFinder
	changedEntries map[graph.VertexID][]graph.HalfEdge // the record of the files in sources
}

// Approximate sizes in bytes, with the indexes that refer to them.
const (
	vertexBytes = 272
	nodeBytes   = 112
	edgeBytes   = 48
	siteBytes   = 8
)

var (
	typeKinds   = graph.TypeKinds
	symbolKinds = graph.SymbolKinds
	modules     = graph.NewKindSet(graph.Package, graph.Module)

	callEdges    = graph.NewEdgeSet(graph.Calls, graph.CallReference)
	useEdges     = graph.UseEdges
	subtypeEdges = graph.SubtypeEdges
)

// uses reports whether an edge from v is a use of its target.
func uses(v *graph.Vertex, t graph.EdgeType) bool {
	return useEdges.Has(t) || subtypeEdges.Has(t) && !rulesOf(v.Lang).implicitInterfaces
}

// loading holds the options of load.
type loading struct {
	sites  bool
	beside *Graph // share its table, and the vertices and edges that are equal
}

func (s *Session) load(ctx context.Context, st State, repo string, o loading) (*Graph, error) {
	rev, err := st.Revision(repo)
	if err != nil {
		return nil, err
	}
	g := &Graph{session: s, state: st, rev: rev, table: &table{index: map[graph.VertexID]node{}}}
	if o.beside != nil {
		g.table = o.beside.table
	}
	names := map[string]string{}
	spec := &graph.ScanSpec{Index: graph.IndexKind, Repo: rev.Repo}
	err = st.Source.Scan(ctx, spec, func(page []graph.Vertex) error {
		for part := range slices.Chunk(page, read.BatchRows) {
			if err := g.addBatch(ctx, part, o, names); err != nil {
				return err
			}
		}
		return nil
	})
	if err != nil {
		return nil, read.SourceError(ctx, err)
	}
	g.build()
	if o.beside != nil {
		o.beside.fit()
	}
	return g, st.complete()
}

func (g *Graph) addBatch(ctx context.Context, vs []graph.Vertex, o loading,
	names map[string]string) error {
	ids := make([]graph.VertexID, len(vs))
	for i := range vs {
		ids[i] = vs[i].ID
	}
	lists, err := g.state.Source.Expand(ctx, ids, &graph.ExpandSpec{Out: true, Sites: o.sites})
	if err != nil {
		return err
	}
	before, bytes, edges := len(g.ids), 0, 0
	for i := range vs {
		n, v := g.add(ids[i]), vs[i]
		out, size := g.convert(n, lists[i].Edges)
		g.fit()
		edges += len(out)
		if b := o.beside; b != nil && int(n) < len(b.vertex) && sameVertex(b.vertex[n], &v) {
			g.vertex[n] = b.vertex[n]
			if slices.EqualFunc(out, b.out[n], sameEdge) {
				out, size = b.out[n], 0
			}
		} else {
			if _, ok := names[v.Path]; !ok {
				names[v.Path] = v.Path
			}
			v.Path, v.Doc = names[v.Path], ""
			g.vertex[n] = &v
			size += vertexBytes + len(v.Key) + len(v.Name) + len(v.Signature)
		}
		g.out[n], bytes = out, bytes+size
	}
	s := g.session
	return cmp.Or(s.charge(bytes+(len(g.ids)-before)*nodeBytes), s.live(ctx),
		s.Reader.Spent(read.Cost{VerticesRead: int64(len(vs)), EdgesVisited: int64(edges)}))
}

// convert returns the ingested edges among halves, and their size.
func (g *Graph) convert(from node, halves []graph.HalfEdge) (out []edge, bytes int) {
	out = make([]edge, 0, len(halves))
	for i := range halves {
		h := &halves[i]
		if !h.Out || h.Type == graph.CustomEdge || h.ID != (graph.EdgeID{}) {
			continue
		}
		e := edge{g.add(h.Other), h.Type, h.Resolution, h.Provenance, h.Confidence, h.Count, h.Sites}
		for _, p := range h.Elsewhere {
			g.variants = append(g.variants, variantSite{from, e.to, e.typ, p})
		}
		out, bytes = append(out, e), bytes+edgeBytes+len(h.Sites)*siteBytes
	}
	return out, bytes
}

func sameVertex(a, b *graph.Vertex) bool {
	return a != nil && a.Kind == b.Kind && a.Path == b.Path && a.Span == b.Span &&
		a.Signature == b.Signature && a.Flags == b.Flags && a.Measures == b.Measures &&
		a.BodyHash == b.BodyHash && a.Status == b.Status && a.Size == b.Size
}

func sameEdge(a, b edge) bool {
	return a.to == b.to && a.typ == b.typ && a.resolution == b.resolution && a.count == b.count &&
		slices.Equal(a.sites, b.sites)
}

// fit extends the slices to the size of the table.
func (g *Graph) fit() {
	for len(g.vertex) < len(g.ids) {
		g.vertex, g.out = append(g.vertex, nil), append(g.out, nil)
	}
	for g.parent != nil && len(g.parent) < len(g.ids) {
		g.parent, g.in = append(g.parent, none), append(g.in, nil)
	}
}

// build derives the indexes from vertices and edges.
func (g *Graph) build() {
	g.parent, g.order, g.fileList, g.files = nil, nil, nil, map[string]*file{}
	g.fit()
	byPath := map[string][]node{}
	for n, v := range g.vertex {
		if v != nil {
			byPath[v.Path] = append(byPath[v.Path], node(n))
		}
	}
	for _, p := range slices.Sorted(maps.Keys(byPath)) {
		nodes := byPath[p]
		slices.SortFunc(nodes, func(a, b node) int { return byLocation(g.vertex[a], g.vertex[b]) })
		g.order = append(g.order, nodes...)
		g.addFile(p, nodes)
	}
	g.parent = slices.Repeat([]node{none}, len(g.ids))
	degree, total := make([]int32, len(g.ids)), 0
	for _, n := range g.order {
		from := g.vertex[n]
		for _, e := range g.out[n] {
			degree[e.to]++
			total++
			switch to := g.vertex[e.to]; {
			case e.typ != graph.Contains || to == nil:
			case symbolKinds.Has(from.Kind) && len(from.Key) < len(to.Key): // so there is no loop
				g.parent[e.to] = n
			case from.Kind == graph.Package && to.Kind == graph.File && g.files[to.Path] != nil:
				g.files[to.Path].pkg = n
			}
		}
	}
	g.in = make([][]edgeRef, len(g.ids))
	links := make([]edgeRef, total)
	for n, d := range degree {
		g.in[n], links = links[:0:d], links[d:]
	}
	for _, n := range g.order {
		for i, e := range g.out[n] {
			g.in[e.to] = append(g.in[e.to], edgeRef{n, int32(i)})
		}
	}
}

func (g *Graph) addFile(p string, nodes []node) {
	f := &file{node: none, pkg: none, path: p, dir: path.Dir(p)}
	tests := 0
	for _, n := range nodes {
		switch v := g.vertex[n]; {
		case v.Kind == graph.File:
			f.node, f.lang = n, v.Lang
		case v.Kind == graph.Module && f.pkg == none:
			f.pkg, f.test = n, v.Has(graph.FlagTest)
		case symbolKinds.Has(v.Kind):
			if f.symbols = append(f.symbols, n); v.Has(graph.FlagTest) {
				tests++
			}
		}
	}
	f.test = f.test || tests > 0 && tests == len(f.symbols) || isGoTestFile(p)
	if f.node != none {
		g.files[p], g.fileList = f, append(g.fileList, f)
	}
}

// byLocation puts an enclosing definition before what it contains.
func byLocation(a, b *graph.Vertex) int {
	if a.Path != b.Path {
		return strings.Compare(a.Path, b.Path)
	}
	if c := cmp.Or(cmp.Compare(a.Span.Line, b.Span.Line), cmp.Compare(a.Span.Column, b.Span.Column),
		cmp.Compare(b.Span.EndLine, a.Span.EndLine)); c != 0 {
		return c
	}
	return strings.Compare(a.Key, b.Key)
}

func (g *Graph) edge(l edgeRef) *edge { return &g.out[l.from][l.at] }

func (g *Graph) symbol(n node) *Symbol {
	return &Symbol{Vertex: *g.vertex[n], RepoName: g.rev.Name}
}

// fileOf returns the file of a vertex; an empty one for directories.
func (g *Graph) fileOf(v *graph.Vertex) *file {
	if f := g.files[v.Path]; f != nil {
		return f
	}
	return &file{node: none, pkg: none, path: v.Path, dir: path.Dir(v.Path)}
}

// members returns the symbols that n directly contains.
func (g *Graph) members(n node) (out []node) {
	for _, e := range g.out[n] {
		if e.typ == graph.Contains && g.parent[e.to] == n {
			out = append(out, e.to)
		}
	}
	return out
}

func (g *Graph) hasEdge(n node, types graph.EdgeSet) bool {
	return slices.ContainsFunc(g.out[n], func(e edge) bool { return types.Has(e.typ) })
}

// hasForeign reports whether n has an edge of one of the types to something outside the repository.
func (g *Graph) hasForeign(n node, types ...graph.EdgeType) bool {
	return slices.ContainsFunc(g.out[n], func(e edge) bool {
		return slices.Contains(types, e.typ) && g.vertex[e.to] == nil
	})
}

// holder returns the innermost definition at a position, or else the file.
func (g *Graph) holder(f *file, line, column uint32) node {
	i, _ := slices.BinarySearchFunc(f.symbols, 0, func(n node, _ int) int {
		s := g.vertex[n].Span
		return cmp.Or(cmp.Compare(s.Line, line), cmp.Compare(s.Column, column), -1)
	})
	if i == 0 {
		return f.node
	}
	for n := f.symbols[i-1]; n != none; n = g.parent[n] {
		v := g.vertex[n]
		if s := v.Span; v.Path == f.path && s.Line <= line &&
			(line < s.EndLine || line == s.EndLine && column < s.EndColumn) {
			return n
		}
	}
	return f.node
}

func placeOf(v *graph.Vertex) graph.Place {
	return graph.Place{Path: v.Path, Line: v.Span.Line, Column: v.Span.Column}
}

func siteOf(from *graph.Vertex, s graph.Site) graph.Place {
	return graph.Place{Path: from.Path, Line: max(from.Span.Line, 1) + s.Line, Column: s.Column}
}

// place returns the first site of an edge, or else the position of its source.
func (g *Graph) place(l edgeRef) graph.Place {
	if e := g.edge(l); len(e.sites) > 0 {
		return siteOf(g.vertex[l.from], e.sites[0])
	}
	return placeOf(g.vertex[l.from])
}

// title names a vertex for people.
func title(v *graph.Vertex) string {
	if v.Kind == graph.File {
		return v.Path
	}
	return read.QualifiedName(v)
}

// shortName is the name with its enclosing type.
func (g *Graph) shortName(n node) string {
	if p := g.parent[n]; p != none {
		return g.vertex[p].Name + "." + g.vertex[n].Name
	}
	return g.vertex[n].Name
}

// titles names nodes, including those that the repository does not define.
func (g *Graph) titles(ctx context.Context, nodes []node) (map[node]string, error) {
	out := map[node]string{}
	var missing []graph.VertexID
	for _, n := range nodes {
		if _, done := out[n]; done {
			continue
		}
		if v := g.vertex[n]; v != nil {
			out[n] = title(v)
		} else {
			out[n], missing = g.ids[n].String(), append(missing, g.ids[n])
		}
	}
	for ids := range slices.Chunk(missing, read.BatchRows) {
		found, err := g.state.Source.Lookup(ctx, ids, false)
		if err != nil {
			return nil, read.SourceError(ctx, err)
		}
		for i := range found {
			if found[i].Key != "" {
				out[g.index[ids[i]]] = title(&found[i])
			}
		}
	}
	return out, nil
}

// unresolved returns the unresolved calls of a name.
func (g *Graph) unresolved(name string) []edgeRef {
	if n := g.find(graph.IDOf(graph.UnresolvedKey(name))); n != none {
		return g.in[n]
	}
	return nil
}

// position returns the symbols of the file of n, and where n is among them.
func (g *Graph) position(n node) (symbols []node, i int) {
	symbols = g.fileOf(g.vertex[n]).symbols
	i, _ = slices.BinarySearchFunc(symbols, g.vertex[n], func(m node, v *graph.Vertex) int {
		return byLocation(g.vertex[m], v)
	})
	return symbols, i
}
