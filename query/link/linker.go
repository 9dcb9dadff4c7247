package link

import (
	"context"

	"github.com/codegraphdb/codegraph/graph"
	"github.com/codegraphdb/codegraph/query/read"
)

// Grade is how well an alias or a link is supported.
type Grade uint8

// The grades, from the stronger to the weaker.
const (
	// Likely follows from recorded re-exports, from a convention that none of them contradicts, or
	// from a result type.
	Likely Grade = iota
	// Uncertain is a name that an importer could give the definition, but that probably means
	// something else. It serves analyses, for which a missed user is worse than a false one.
	Uncertain
)

// edgeBytes is the approximate memory that one link or re-export takes.
const edgeBytes = 184

// Linker finds links for one request, and caches what it has read. It serves one goroutine.
type Linker struct {
	r         *read.Reader
	names     map[graph.VertexID]*nameSet // by definition
	flows     *flows                      // created on first use
	truncated bool
}

// New returns a Linker that reads through r.
func New(r *read.Reader) *Linker {
	return &Linker{r: r, names: map[graph.VertexID]*nameSet{}}
}

// Truncated reports whether links may be missing because a symbol has more than MaxNames names.
func (l *Linker) Truncated() bool { return l.truncated }

func (l *Linker) severalRepositories() bool { return len(l.r.Snapshot().Revisions) > 1 }

// Link is an edge that reaches a definition without naming its key.
type Link struct {
	Target *read.Vertex // the definition
	// Stored is the edge in the graph. It ends at an alias or at an unresolved name.
	Stored read.EdgeID
	// Edge is the link as an incoming edge of Target. Its resolution is Heuristic.
	Edge  graph.HalfEdge
	Grade Grade
}

// Incoming returns the links to defs, down to the weakest grade: edges to their aliases, then calls
// on values that a library returned. Zero types means any. Edges that are stored under the key of
// a definition are not links, and are not returned.
func (l *Linker) Incoming(ctx context.Context, defs []*graph.Vertex, types graph.EdgeSet,
	weakest Grade) ([]Link, error) {
	aliases, err := l.Aliases(ctx, defs, weakest)
	if err != nil {
		return nil, err
	}
	ends := make([]*read.Vertex, len(aliases))
	for i, a := range aliases {
		ends[i] = l.r.Vertex(a.ID)
	}
	var links []Link
	spec := graph.ExpandSpec{In: true, Types: types}
	err = l.r.Expand(ctx, ends, spec, func(i int, edges []graph.HalfEdge) error {
		for _, e := range edges {
			e.Resolution = graph.Heuristic
			links = append(links, Link{Target: l.r.Vertex(aliases[i].Of), Edge: e,
				Stored: read.EdgeID{Src: l.r.Vertex(e.Other), Type: e.Type, Dst: ends[i]},
				Grade:  aliases[i].Grade})
		}
		return l.r.Charge(int64(len(edges)) * edgeBytes)
	})
	if err != nil || !types.Allows(graph.Calls) {
		return links, err
	}
	returned, err := l.callsOnReturned(ctx, defs)
	return append(links, returned...), err
}
