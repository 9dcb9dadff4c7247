package analysis

import (
	"cmp"
	"context"
	"slices"
	"strings"

	"github.com/codegraphdb/codegraph/graph"
	"github.com/codegraphdb/codegraph/internal/coldsort"
	"github.com/codegraphdb/codegraph/query/link"
	"github.com/codegraphdb/codegraph/query/read"
)

// Usage is a place that uses a symbol.
type Usage struct {
	Symbol   *Symbol
	Site     graph.Place
	Certain  bool
	Evidence string
}

// foreignLink is an edge from another repository.
type foreignLink struct {
	target    node
	via       graph.VertexID // the id under which the source knows the target
	from      *Symbol
	typ       graph.EdgeType // of the stored edge
	uncertain bool           // via probably means something else
}

func (g *Graph) definitions(nodes []node) []*graph.Vertex {
	defs := make([]*graph.Vertex, len(nodes))
	for i, n := range nodes {
		defs[i] = g.vertex[n]
	}
	return defs
}

// foreignLinks returns the edges from other repositories to nodes, in the session's snapshot: those
// that are stored, and the Linker's of every grade.
func (g *Graph) foreignLinks(ctx context.Context, nodes []node) ([]foreignLink, error) {
	if !g.hasNeighbors() {
		return nil, nil
	}
	const types = graph.DependencyEdges
	wanted, position := make([]foreignLink, len(nodes)), map[node]int{}
	for i, n := range nodes {
		wanted[i], position[n] = foreignLink{target: n, via: g.ids[n]}, i
	}
	out, err := g.storedEdges(ctx, wanted, types)
	if err != nil {
		return nil, err
	}
	links, err := g.session.Linker.Incoming(ctx, g.definitions(nodes), types, link.Uncertain)
	if err != nil {
		return nil, err
	}
	for _, l := range links {
		if !g.defines(l.Stored.Src.ID) {
			out = append(out, foreignLink{g.find(l.Target.ID), l.Stored.Dst.ID,
				symbolWithID(l.Stored.Src.ID), l.Stored.Type, l.Grade == link.Uncertain})
		}
	}
	if err := g.session.charge(len(links) * 2 * vertexBytes); err != nil {
		return nil, err
	}
	rank := func(l foreignLink) int { // the first link of a source becomes its evidence
		if l.certain() {
			return position[l.target]
		}
		return len(nodes) + position[l.target]
	}
	coldsort.SortStableFunc(out, func(a, b foreignLink) int { return rank(a) - rank(b) })
	return g.fetchUsers(ctx, out)
}

func (l foreignLink) certain() bool { return !l.uncertain && l.typ != graph.UnresolvedCall }

func symbolWithID(id graph.VertexID) *Symbol { return &Symbol{Vertex: graph.Vertex{ID: id}} }

func (g *Graph) defines(id graph.VertexID) bool {
	n := g.find(id)
	return n != none && g.vertex[n] != nil
}

func (g *Graph) hasNeighbors() bool {
	return slices.ContainsFunc(g.session.Snapshot.Revisions, func(r read.Revision) bool {
		return r.Repo != g.rev.Repo
	})
}

// incoming returns a copy of each link for every edge from another repository to its via.
func (g *Graph) incoming(ctx context.Context, wanted []foreignLink, types graph.EdgeSet) (
	[]foreignLink, error) {
	links, err := g.storedEdges(ctx, wanted, types)
	if err != nil {
		return nil, err
	}
	return g.fetchUsers(ctx, links)
}

// storedEdges is incoming with only the ids of the sources.
func (g *Graph) storedEdges(ctx context.Context, wanted []foreignLink, types graph.EdgeSet) (
	out []foreignLink, err error) {
	r := g.session.Reader
	var targets []*read.Vertex
	for _, w := range wanted {
		targets = append(targets, r.Vertex(w.via))
	}
	err = r.Expand(ctx, targets, graph.ExpandSpec{In: true, Types: types},
		func(i int, edges []graph.HalfEdge) error {
			before, l := len(out), wanted[i]
			for j := range edges {
				if !g.defines(edges[j].Other) {
					l.from, l.typ = symbolWithID(edges[j].Other), edges[j].Type
					out = append(out, l)
				}
			}
			return g.session.charge((len(out) - before) * 2 * vertexBytes)
		})
	return out, err
}

// fetchUsers reads the sources of links, keeps those of other repositories, and sorts by them.
func (g *Graph) fetchUsers(ctx context.Context, links []foreignLink) ([]foreignLink, error) {
	r := g.session.Reader
	sources := make([]*read.Vertex, len(links))
	for i, l := range links {
		sources[i] = r.Vertex(l.from.ID)
	}
	err := r.Fetch(ctx, sources, false)
	for i := 0; err == nil && i < len(sources); i++ {
		if _, err = sources[i].Read(false); err == nil {
			links[i].from = r.Symbol(sources[i])
		}
	}
	if err != nil {
		return nil, err
	}
	links = slices.DeleteFunc(links, func(l foreignLink) bool {
		return l.from.Repo == g.rev.Repo || l.from.Path == ""
	})
	coldsort.SortStableFunc(links, func(a, b foreignLink) int { return bySymbol(a.from, b.from) })
	return links, g.session.complete()
}

func bySymbol(a, b *Symbol) int {
	return cmp.Or(strings.Compare(a.RepoName, b.RepoName), byLocation(&a.Vertex, &b.Vertex))
}

// foreignUsers returns the places in other repositories that use nodes. Unresolved calls of a
// method's name count as uncertain, in repositories that use its type or package.
func (g *Graph) foreignUsers(ctx context.Context, nodes []node) ([]Usage, error) {
	links, err := g.foreignLinks(ctx, nodes)
	if err != nil || !g.hasNeighbors() {
		return nil, err
	}
	var byName []foreignLink
	var around []node
	for _, n := range nodes {
		if v := g.vertex[n]; v.Kind == graph.Method && g.parent[n] != none {
			byName = append(byName, foreignLink{target: n, via: graph.IDOf(graph.UnresolvedKey(v.Name))})
			if around = append(around, g.parent[n]); g.fileOf(v).pkg != none {
				around = append(around, g.fileOf(v).pkg)
			}
		}
	}
	slices.Sort(around)
	dependents, err := g.foreignLinks(ctx, slices.Compact(around))
	if err == nil && len(dependents) > 0 {
		byName, err = g.incoming(ctx, byName, graph.NewEdgeSet(graph.UnresolvedCall))
		repos := map[graph.RepoID]bool{}
		for _, d := range dependents {
			repos[d.from.Repo] = true
		}
		links = append(links, slices.DeleteFunc(byName, func(l foreignLink) bool {
			return !repos[l.from.Repo] || !sameFamily(l.from.Lang, g.vertex[l.target].Lang)
		})...)
	}
	if err != nil {
		return nil, err
	}
	return g.usages(ctx, links)
}

// usages reads the sites of links.
func (g *Graph) usages(ctx context.Context, links []foreignLink) (out []Usage, err error) {
	r := g.session.Reader
	spec := graph.ExpandSpec{Out: true, Sites: true}
	var sources []*read.Vertex
	for _, l := range links {
		if sources = append(sources, r.Vertex(l.from.ID)); !slices.Contains(spec.Only, l.via) {
			spec.Only = append(spec.Only, l.via)
		}
	}
	err = r.Expand(ctx, sources, spec, func(i int, edges []graph.HalfEdge) error {
		l := links[i]
		places := []graph.Place{placeOf(&l.from.Vertex)}
		for j := range edges {
			if h := &edges[j]; h.Other == l.via && h.Type == l.typ && len(h.Sites) > 0 {
				places = read.Places(&l.from.Vertex, h)
			}
		}
		for _, p := range places {
			out = append(out, Usage{l.from, p, l.certain(), verb(l.typ) + " " + g.shortName(l.target)})
		}
		return nil
	})
	return distinctUsages(out), err
}

// distinctUsages sorts certain usages first, and keeps one per place.
func distinctUsages(list []Usage) []Usage {
	compare := func(a, b Usage) int {
		switch {
		case a.Certain && !b.Certain:
			return -1
		case b.Certain && !a.Certain:
			return 1
		}
		return cmp.Or(strings.Compare(a.Symbol.RepoName, b.Symbol.RepoName), byPlace(a.Site, b.Site))
	}
	coldsort.SortStableFunc(list, compare)
	return slices.CompactFunc(list, func(a, b Usage) bool { return compare(a, b) == 0 })
}

func byPlace(a, b graph.Place) int {
	return cmp.Or(strings.Compare(a.Path, b.Path), cmp.Compare(a.Line, b.Line),
		cmp.Compare(a.Column, b.Column))
}

// verb describes an edge type.
func verb(t graph.EdgeType) string {
	switch t {
	case graph.CallReference:
		return "takes the value of"
	case graph.UsesType:
		return "uses the type"
	case graph.UnresolvedCall:
		return "has an unresolved call that may reach"
	}
	return strings.ToLower(t.String())
}
