package query

import (
	"cmp"
	"context"
	"strings"

	"github.com/codegraphdb/codegraph/graph"
	"github.com/codegraphdb/codegraph/graph/document"
	"github.com/codegraphdb/codegraph/internal/shardsearch"
	"github.com/codegraphdb/codegraph/query/read"
)

const (
	defaultHops     = 2
	maxHops         = 10
	maxNeighborhood = 100_000 // vertices
	maxFilterValues = 64
	maxFilterBytes  = 1024
)

// SearchFilter restricts a ranked search. A result passes every field that is set, and any one
// value of each.
type SearchFilter struct {
	Repo      string
	Languages []string
	Kinds     []string // labels
	Paths     []string // files, directories or globs
	Near      *Ref     // within Hops of this symbol
	Hops      int      // zero: 2
}

// languageNames maps what people call a language to the names that files carry.
var languageNames = map[string][]string{
	"golang": {"go"}, "py": {"python"}, "js": {"javascript"}, "c++": {"cpp"}, "c#": {"csharp"},
	"ts": {"typescript", "tsx"}, "typescript": {"tsx"}, "rs": {"rust"}, "rb": {"ruby"},
}

func (c *call) searchFilter(ctx context.Context, f *SearchFilter) (out shardsearch.Filter,
	err error) {
	if len(f.Languages)+len(f.Kinds)+len(f.Paths) > maxFilterValues {
		return out, invalidSearch("a filter has at most %d values", maxFilterValues)
	}
	for _, name := range f.Languages {
		name = strings.ToLower(strings.TrimSpace(document.Clip(name, maxFilterBytes)))
		out.Languages = append(append(out.Languages, name), languageNames[name]...)
	}
	for _, label := range f.Kinds {
		kinds, _ := graph.ParseLabel(label)
		if kinds&document.Kinds() == 0 {
			return out, invalidSearch("ranked search does not cover kind %.100q", label).
				WithRemedy("it covers %v", document.Kinds().List())
		}
		out.Kinds |= kinds
	}
	for _, pattern := range f.Paths {
		if len(pattern) > maxFilterBytes || shardsearch.CheckPath(pattern) != nil {
			return out, invalidSearch("malformed path pattern %.100q", pattern)
		}
	}
	out.Paths = f.Paths
	if out.Repo, err = c.env.repoFilter(opRanked, f.Repo); err != nil {
		return out, err
	}
	switch {
	case f.Hops < 0 || f.Hops > maxHops:
		err = invalidSearch("hops must be between 1 and %d, not %d", maxHops, f.Hops)
	case f.Near != nil:
		out.IDs, err = c.neighborhood(ctx, *f.Near, cmp.Or(f.Hops, defaultHops))
	case f.Hops != 0:
		err = invalidSearch("hops needs a symbol to be near")
	}
	return out, err
}

// neighborhood returns a symbol and the definitions within some hops of it, in either direction.
// It does not pass through files, packages or external symbols, which would connect everything.
func (c *call) neighborhood(ctx context.Context, ref Ref, hops int) (map[graph.VertexID]bool,
	error) {
	start, err := c.resolve(ctx, ref)
	if err != nil {
		return nil, err
	}
	spec := graph.ExpandSpec{Out: true, In: true, Types: graph.NewEdgeSet(graph.Calls,
		graph.CallReference, graph.References, graph.Instantiates, graph.UsesType, graph.Extends,
		graph.Implements, graph.Overrides, graph.Embeds, graph.Handles)}
	seen, frontier := map[graph.VertexID]bool{start.ID: true}, []*read.Vertex{start}
	for ; hops > 0; hops-- {
		var next []*read.Vertex
		err := c.r.Expand(ctx, frontier, spec, func(_ int, edges []graph.HalfEdge) error {
			for i := range edges {
				if id := edges[i].Other; !seen[id] {
					seen[id], next = true, append(next, c.r.Vertex(id))
				}
			}
			if len(seen) > maxNeighborhood {
				return graph.Errorf(opRanked, graph.KindLimit, "more than %d symbols are near %s",
					maxNeighborhood, ref.Symbol).WithRemedy("use fewer hops")
			}
			return nil
		})
		if err == nil && hops > 1 {
			frontier, err = c.searchable(ctx, next)
		}
		if err != nil {
			return nil, err
		}
	}
	return seen, nil
}

// searchable returns the vertices of the kinds that documents list.
func (c *call) searchable(ctx context.Context, vertices []*read.Vertex) ([]*read.Vertex, error) {
	if err := c.r.Fetch(ctx, vertices, false); err != nil {
		return nil, err
	}
	kinds, out := document.Kinds(), vertices[:0]
	for _, v := range vertices {
		if v.Props != nil && kinds.Has(v.Props.Kind) {
			out = append(out, v)
		}
	}
	return out, nil
}
