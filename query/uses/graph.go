package uses

import (
	"context"
	"slices"

	"github.com/codegraphdb/codegraph/graph"
	"github.com/codegraphdb/codegraph/graph/usage"
	"github.com/codegraphdb/codegraph/query/read"
)

// Graph is what a Finder reads. Results are in the order of the ids.
type Graph interface {
	Edges(ctx context.Context, ids []graph.VertexID, spec graph.ExpandSpec) ([][]graph.HalfEdge, error)
	Vertices(ctx context.Context, ids []graph.VertexID) ([]*graph.Vertex, error)
}

// Stored is the Graph of a Reader.
type Stored struct{ Reader *read.Reader }

func (s Stored) handles(ids []graph.VertexID) []*read.Vertex {
	out := make([]*read.Vertex, len(ids))
	for i, id := range ids {
		out[i] = s.Reader.Vertex(id)
	}
	return out
}

// Edges implements Graph.
func (s Stored) Edges(ctx context.Context, ids []graph.VertexID, spec graph.ExpandSpec) (
	[][]graph.HalfEdge, error) {
	const edgeBytes = 160
	out := make([][]graph.HalfEdge, len(ids))
	err := s.Reader.Expand(ctx, s.handles(ids), spec, func(i int, edges []graph.HalfEdge) error {
		out[i] = append(out[i], edges...)
		return s.Reader.Charge(int64(len(edges)) * edgeBytes)
	})
	return out, err
}

// Vertices implements Graph.
func (s Stored) Vertices(ctx context.Context, ids []graph.VertexID) ([]*graph.Vertex, error) {
	handles, out := s.handles(ids), make([]*graph.Vertex, len(ids))
	err := s.Reader.Fetch(ctx, handles, false)
	for i := 0; err == nil && i < len(ids); i++ {
		out[i], err = handles[i].Read(false)
	}
	return out, err
}

// relation caches the edges of one kind.
type relation struct {
	spec  graph.ExpandSpec
	edges map[graph.VertexID][]graph.HalfEdge
}

func newRelation(out bool, types graph.EdgeSet) *relation {
	return &relation{graph.ExpandSpec{Out: out, In: !out, Types: types},
		map[graph.VertexID][]graph.HalfEdge{}}
}

// load reads the edges of ids, and returns the other ends of those that were not loaded before.
func (r *relation) load(ctx context.Context, g Graph, ids []graph.VertexID) (
	ends []graph.VertexID, err error) {
	var missing []graph.VertexID
	for _, id := range ids {
		if _, ok := r.edges[id]; !ok {
			r.edges[id], missing = nil, append(missing, id)
		}
	}
	if len(missing) == 0 {
		return nil, nil
	}
	lists, err := g.Edges(ctx, missing, r.spec)
	for i := 0; err == nil && i < len(missing); i++ {
		r.edges[missing[i]] = lists[i]
		ends = append(ends, r.ends(missing[i])...)
	}
	return ends, err
}

// loadAll is load, repeated for the ends.
func (r *relation) loadAll(ctx context.Context, g Graph, ids []graph.VertexID) (err error) {
	for len(ids) > 0 && err == nil {
		ids, err = r.load(ctx, g, ids)
	}
	return err
}

func (r *relation) ends(ids ...graph.VertexID) (out []graph.VertexID) {
	for _, id := range ids {
		for i := range r.edges[id] {
			out = append(out, r.edges[id][i].Other)
		}
	}
	return out
}

// closure returns ids, followed by all that the loaded edges lead to from them.
func (r *relation) closure(ids ...graph.VertexID) []graph.VertexID {
	seen := map[graph.VertexID]bool{}
	var out []graph.VertexID
	for queue := slices.Clone(ids); len(queue) > 0; queue = queue[1:] {
		if id := queue[0]; !seen[id] {
			seen[id], out, queue = true, append(out, id), append(queue, r.ends(id)...)
		}
	}
	return out
}

// Finder serves one request, and remembers what it has read.
type Finder struct {
	g        Graph
	vertices map[graph.VertexID]*graph.Vertex
	origins  map[graph.VertexID]origin

	record, parents, members, supertypes, subtypes, users, overridden *relation
}

// New returns a Finder on a graph.
func New(g Graph) *Finder {
	const inherits graph.EdgeSet = 1<<graph.Extends | 1<<graph.Embeds
	f := &Finder{g: g, vertices: map[graph.VertexID]*graph.Vertex{},
		origins:    map[graph.VertexID]origin{},
		record:     newRelation(true, 1<<usage.EdgeType),
		parents:    newRelation(false, 1<<graph.Contains),
		members:    newRelation(true, 1<<graph.Contains),
		supertypes: newRelation(true, inherits|1<<graph.Implements),
		subtypes:   newRelation(false, inherits),
		users:      newRelation(false, graph.UseEdges),
		overridden: newRelation(true, 1<<graph.Overrides)}
	f.record.spec.Sites = true
	return f
}

func (f *Finder) fetch(ctx context.Context, ids []graph.VertexID) error {
	var missing []graph.VertexID
	for _, id := range ids {
		if f.vertices[id] == nil {
			f.vertices[id], missing = &graph.Vertex{ID: id}, append(missing, id)
		}
	}
	if len(missing) == 0 {
		return nil
	}
	found, err := f.g.Vertices(ctx, missing)
	for i := 0; err == nil && i < len(missing); i++ {
		if found[i] != nil {
			f.vertices[missing[i]] = found[i]
		}
	}
	return err
}

// loadFamilies reads the owners of symbols, and the types above and below those and the symbols.
func (f *Finder) loadFamilies(ctx context.Context, symbols []*graph.Vertex) error {
	var ids, types []graph.VertexID
	for _, v := range symbols {
		if ids = append(ids, v.ID); graph.TypeKinds.Has(v.Kind) {
			types = append(types, v.ID)
		}
	}
	owners, err := f.parents.load(ctx, f.g, ids)
	if err == nil {
		err = f.fetch(ctx, owners)
	}
	owners = slices.DeleteFunc(owners, func(id graph.VertexID) bool {
		return err != nil || !isType(f.vertices[id])
	})
	if err == nil {
		err = f.subtypes.loadAll(ctx, f.g, owners)
	}
	if err != nil {
		return err
	}
	return f.supertypes.loadAll(ctx, f.g, append(types, f.subtypes.closure(owners...)...))
}

// isType includes the modules of Ruby, which classes mix in.
func isType(v *graph.Vertex) bool {
	return graph.TypeKinds.Has(v.Kind) || v.Kind == graph.Module && v.Lang == "ruby"
}

func isMember(v *graph.Vertex) bool { return v.Kind == graph.Method || v.Kind == graph.Field }
