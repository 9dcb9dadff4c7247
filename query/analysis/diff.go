package analysis

import (
	"cmp"
	"context"
	"slices"
	"strings"

	"github.com/codegraphdb/codegraph/graph"
	"github.com/codegraphdb/codegraph/internal/coldsort"
	"github.com/codegraphdb/codegraph/query/read"
)

// ChangeKind is how something differs. Values are those of the API.
type ChangeKind uint8

// The kinds of changes.
const (
	Added ChangeKind = iota + 1
	Removed
	Changed
)

// SymbolChange is a symbol that differs.
type SymbolChange struct {
	Kind         ChangeKind
	Symbol       *Symbol
	Aspects      []string
	OldSignature string

	node node
}

// EdgeChange is an edge that differs.
type EdgeChange struct {
	Kind     ChangeKind
	Type     graph.EdgeType
	From, To string
	Site     graph.Place
}

// Diff is the difference between two revisions.
type Diff struct {
	Base, Head *read.Revision
	Symbols    []SymbolChange
	Edges      []EdgeChange
	Breaking   []BreakingChange
}

// comparison is two graphs with one table.
type comparison struct {
	base, head *Graph
	// edited has the files that are known to differ; nil if that must be inferred.
	edited  map[string]bool
	changes []SymbolChange
	changed map[node]bool
}

func (s *Session) compare(ctx context.Context, repo string, base, head State) (*comparison, error) {
	a, err := s.load(ctx, base, repo, loading{sites: true})
	if err != nil {
		return nil, err
	}
	b, err := s.load(ctx, head, a.rev.Name, loading{sites: true, beside: a})
	return &comparison{base: a, head: b}, err
}

// Diff compares two states of a repository.
func (s *Session) Diff(ctx context.Context, repo string, base, head State, breakingOnly bool) (
	*Diff, error) {
	c, err := s.compare(ctx, repo, base, head)
	if err != nil {
		return nil, err
	}
	if err := c.findChanges(ctx); err != nil {
		return nil, err
	}
	d := &Diff{Base: c.base.rev, Head: c.head.rev}
	if d.Breaking, err = c.breaking(ctx, false); err != nil || breakingOnly {
		return d, err
	}
	d.Symbols = c.changes
	d.Edges, err = c.edgeChanges(ctx)
	return d, err
}

func (c *comparison) findChanges(ctx context.Context) error {
	c.changed = map[node]bool{}
	add := func(g *Graph, n node, change SymbolChange) {
		change.Symbol, change.node = g.symbol(n), n
		c.changes, c.changed[n] = append(c.changes, change), true
	}
	reported := symbolKinds | graph.NewKindSet(graph.Endpoint)
	for _, n := range c.base.order {
		if c.head.vertex[n] == nil && reported.Has(c.base.vertex[n].Kind) {
			add(c.base, n, SymbolChange{Kind: Removed})
		}
	}
	for _, n := range c.head.order {
		old := c.base.vertex[n]
		switch {
		case !reported.Has(c.head.vertex[n].Kind):
			continue
		case old == nil:
			add(c.head, n, SymbolChange{Kind: Added})
			continue
		}
		aspects, err := c.aspects(ctx, n)
		if err != nil {
			return err
		}
		if change := (SymbolChange{Kind: Changed, Aspects: aspects}); len(aspects) > 0 {
			if old.Signature != c.head.vertex[n].Signature {
				change.OldSignature = old.Signature
			}
			add(c.head, n, change)
		}
	}
	coldsort.SortStableFunc(c.changes, func(a, b SymbolChange) int {
		return bySymbol(a.Symbol, b.Symbol)
	})
	return c.head.session.charge(len(c.changes) * (vertexBytes + nodeBytes))
}

// clipped reports whether a stored signature may lack part of the declaration: it is cut at about
// 400 bytes, and joining its lines lets a comment swallow the rest.
func clipped(v *graph.Vertex) bool {
	return len(v.Signature) > 380 || lineCount(v) > 1 && strings.Contains(v.Signature, "//")
}

// fileEdited reports whether a file may differ. Without a list, it goes by size, length and
// the edges of the file itself, such as imports.
func (c *comparison) fileEdited(p string) bool {
	if c.edited != nil {
		return c.edited[p]
	}
	a, b := c.base.files[p], c.head.files[p]
	return a == nil || b == nil || !sameVertex(c.base.vertex[a.node], c.head.vertex[b.node]) ||
		!slices.EqualFunc(c.base.out[a.node], c.head.out[b.node], func(x, y edge) bool {
			return x.to == y.to && x.typ == y.typ
		})
}

func (g *Graph) declaration(ctx context.Context, n node) (declaration, error) {
	return rulesOf(g.vertex[n].Lang).declarations.declarationOf(ctx, g, n)
}

// spellDefinition returns the tokens of a whole definition, or of its signature without source.
func (g *Graph) spellDefinition(ctx context.Context, n node) (declaration, error) {
	text, err := g.text(ctx, n)
	return spelling(cmp.Or(text, g.vertex[n].Signature), g.vertex[n].Lang), err
}

func (c *comparison) declarations(ctx context.Context, n node) (a, b declaration, err error) {
	if a, err = c.base.declaration(ctx, n); err == nil {
		b, err = c.head.declaration(ctx, n)
	}
	return a, b, err
}

// aspects lists what differs in a symbol that both graphs have.
func (c *comparison) aspects(ctx context.Context, n node) (out []string, err error) {
	a, b := c.base.vertex[n], c.head.vertex[n]
	edited := c.fileEdited(b.Path)
	if a == b && !edited && c.sameTargets(n) {
		return nil, nil
	}
	before, after, err := c.declarations(ctx, n)
	if err != nil {
		return nil, err
	}
	body := a.BodyHash != b.BodyHash
	if !body && edited && b.BodyHash == 0 && b.Kind != graph.Interface && b.Kind != graph.Class &&
		!c.head.hasEdge(n, graph.NewEdgeSet(graph.Contains)) && slices.Equal(before, after) {
		var x, y string // initializers and tags are not always part of a signature
		if x, err = c.base.text(ctx, n); err == nil {
			y, err = c.head.text(ctx, n)
		}
		body = x != "" && y != "" && !slices.Equal(spelling(x, a.Lang), spelling(y, a.Lang))
	}
	for _, aspect := range []struct {
		name    string
		differs bool
	}{{"kind", a.Kind != b.Kind}, {"signature", !slices.Equal(before, after)}, {"body", body},
		{"visibility", a.Has(graph.FlagExported) != b.Has(graph.FlagExported)},
		{"file", a.Path != b.Path}} {
		if aspect.differs {
			out = append(out, aspect.name)
		}
	}
	if out == nil && c.edited != nil && !c.sameTargets(n) { // an import or a variant changed
		out = []string{"body"}
	}
	return out, err
}

// sameTargets reports whether a node uses the same symbols in both graphs.
func (c *comparison) sameTargets(n node) bool {
	same := true
	c.eachEdgeChange(n, func(kind ChangeKind, e *edge) {
		same = same && (kind == Changed || !useEdges.Has(e.typ))
	})
	return same
}

// eachEdgeChange compares the outgoing edges of a node, apart from containment.
func (c *comparison) eachEdgeChange(n node, visit func(ChangeKind, *edge)) {
	a, b := c.base.out[n], c.head.out[n]
	if slices.EqualFunc(a, b, sameEdge) {
		return
	}
	type key struct {
		to  node
		typ graph.EdgeType
	}
	old := map[key]*edge{}
	for i, e := range a {
		old[key{e.to, e.typ}] = &a[i]
	}
	for i, e := range b {
		was := old[key{e.to, e.typ}]
		switch delete(old, key{e.to, e.typ}); {
		case e.typ == graph.Contains:
		case was == nil:
			visit(Added, &b[i])
		case was.count != e.count || was.resolution != e.resolution:
			visit(Changed, &b[i])
		}
	}
	for i, e := range a {
		if old[key{e.to, e.typ}] != nil && e.typ != graph.Contains {
			visit(Removed, &a[i])
		}
	}
}

func (c *comparison) edgeChanges(ctx context.Context) (all []EdgeChange, err error) {
	for _, g := range []*Graph{c.base, c.head} {
		var out []EdgeChange
		var targets []node
		for _, n := range g.order {
			name := ""
			c.eachEdgeChange(n, func(kind ChangeKind, e *edge) {
				if (kind == Removed) != (g == c.base) {
					return
				}
				if name == "" {
					name = title(g.vertex[n])
				}
				site := placeOf(g.vertex[n])
				if len(e.sites) > 0 {
					site = siteOf(g.vertex[n], e.sites[0])
				}
				out, targets = append(out, EdgeChange{kind, e.typ, name, "", site}), append(targets, e.to)
			})
		}
		if err := g.session.charge(len(out) * nodeBytes); err != nil {
			return nil, err
		}
		names, err := g.titles(ctx, targets)
		if err != nil {
			return nil, err
		}
		for i := range out {
			out[i].To = names[targets[i]]
		}
		all = append(all, out...)
	}
	coldsort.SortStableFunc(all, func(a, b EdgeChange) int {
		return cmp.Or(byPlace(a.Site, b.Site), cmp.Compare(a.Type, b.Type), strings.Compare(a.To, b.To))
	})
	return all, nil
}
