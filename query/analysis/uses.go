package analysis

import (
	"context"
	"slices"

	"github.com/codegraphdb/codegraph/graph"
	"github.com/codegraphdb/codegraph/graph/usage"
	"github.com/codegraphdb/codegraph/internal/changeset"
	"github.com/codegraphdb/codegraph/query/read"
	record "github.com/codegraphdb/codegraph/query/uses"
)

// recordView lets a uses.Finder read a Graph from memory, and the record from its state.
type recordView struct{ *Graph }

// Edges implements uses.Graph.
func (g recordView) Edges(ctx context.Context, ids []graph.VertexID, spec graph.ExpandSpec) (
	[][]graph.HalfEdge, error) {
	if spec.Types.Has(usage.EdgeType) {
		return g.entries(ctx, ids, spec)
	}
	out := make([][]graph.HalfEdge, len(ids))
	for i, id := range ids {
		add := func(e *edge, other node) {
			if spec.Types.Has(e.typ) {
				out[i] = append(out[i], graph.HalfEdge{Type: e.typ, Other: g.ids[other]})
			}
		}
		n := g.find(id)
		for j := 0; n != none && spec.Out && j < len(g.out[n]); j++ {
			add(&g.out[n][j], g.out[n][j].to)
		}
		for j := 0; n != none && spec.In && j < len(g.in[n]); j++ {
			add(g.edge(g.in[n][j]), g.in[n][j].from)
		}
	}
	return out, g.session.live(ctx)
}

// entries reads the record. The entries of changed files replace the stored ones.
func (g recordView) entries(ctx context.Context, ids []graph.VertexID, spec graph.ExpandSpec) (
	out [][]graph.HalfEdge, err error) {
	for part := range slices.Chunk(ids, read.BatchRows) {
		lists, err := g.state.Source.Expand(ctx, part, &spec)
		if err != nil {
			return nil, read.SourceError(ctx, err)
		}
		count := 0
		for i, list := range lists {
			edges, err := g.withoutChanged(ctx, list.Edges)
			if err != nil {
				return nil, err
			}
			out, count = append(out, append(edges, g.changedEntries[part[i]]...)), count+len(edges)
		}
		if err := g.session.charge(count*4*edgeBytes + len(part)*edgeBytes); err != nil {
			return nil, err
		}
	}
	return out, g.state.complete()
}

// withoutChanged returns a copy of stored entries without those of changed files.
func (g recordView) withoutChanged(ctx context.Context, edges []graph.HalfEdge) (
	out []graph.HalfEdge, err error) {
	if len(g.sources) == 0 || len(edges) == 0 {
		return slices.Clone(edges), nil
	}
	ids := make([]graph.VertexID, len(edges))
	for i := range edges {
		ids[i] = edges[i].Other
	}
	origins, err := g.Vertices(ctx, ids)
	for i, v := range origins {
		o, _ := usage.ParseOrigin(v.Key)
		if _, changed := g.sources[o.Path]; !changed {
			out = append(out, edges[i])
		}
	}
	return out, err
}

// Vertices implements uses.Graph.
func (g recordView) Vertices(ctx context.Context, ids []graph.VertexID) ([]*graph.Vertex, error) {
	out := make([]*graph.Vertex, len(ids))
	var missing []int
	for i, id := range ids {
		if g.defines(id) {
			out[i] = g.vertex[g.find(id)]
		} else {
			missing = append(missing, i)
		}
	}
	for part := range slices.Chunk(missing, read.BatchRows) {
		wanted := make([]graph.VertexID, len(part))
		for j, i := range part {
			wanted[j] = ids[i]
		}
		found, err := g.state.Source.Lookup(ctx, wanted, false)
		if err != nil {
			return nil, read.SourceError(ctx, err)
		}
		for j, i := range part {
			out[i] = &found[j]
		}
	}
	return out, g.session.charge(len(missing) * vertexBytes)
}

func (g *Graph) usesFinder() *record.Finder {
	if g.uses == nil {
		g.uses = record.New(recordView{g})
	}
	if g.rev.LacksUses {
		g.session.unindexed("%s", record.Missing(g.rev.Name))
	}
	return g.uses
}

// placesOf returns the recorded places of symbols, other than the uses that have an edge.
func (g *Graph) placesOf(ctx context.Context, symbols []*graph.Vertex, keep record.Keep) (
	out [][]record.Place, err error) {
	const placeBytes = 32
	for part := range slices.Chunk(symbols, read.BatchRows) {
		found, err := g.usesFinder().Find(ctx, part, keep)
		if err != nil {
			return nil, err
		}
		count := 0
		for _, list := range found {
			out, count = append(out, slices.DeleteFunc(list, func(p record.Place) bool {
				return p.Way == usage.Value || p.Way == usage.Passed && !p.OfOwner
			})), count+len(list)
		}
		if err := g.session.charge(count * placeBytes); err != nil {
			return nil, err
		}
	}
	return out, nil
}

// holderOfPlace returns the definition or file that has a place; none if the file is gone.
func (g *Graph) holderOfPlace(p record.Place) node {
	if f := g.files[p.Path]; f != nil {
		return g.holder(f, p.Line, p.Column)
	}
	return none
}

// replaceRecord takes the record of a changed file out of its facts.
func (g *Graph) replaceRecord(facts *changeset.Facts) {
	if g.changedEntries == nil {
		g.changedEntries = map[graph.VertexID][]graph.HalfEdge{}
	}
	facts.Edges = slices.DeleteFunc(facts.Edges, func(list graph.Adjacency) bool {
		entry := len(list.Edges) > 0 && usage.IsKey(facts.Foreign[list.Edges[0].Other])
		if entry {
			g.changedEntries[list.Vertex] = append(g.changedEntries[list.Vertex], list.Edges...)
		}
		return entry
	})
}

// hasName reports whether the repository defines a symbol of a name.
func (g *Graph) hasName(name string) bool {
	if g.names == nil {
		g.names = map[string]bool{}
		for _, n := range g.order {
			if v := g.vertex[n]; symbolKinds.Has(v.Kind) {
				g.names[v.Name] = true
			}
		}
	}
	return g.names[name]
}
