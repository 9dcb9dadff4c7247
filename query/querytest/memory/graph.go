package memory

import (
	"bytes"
	"cmp"
	"context"
	"maps"
	"slices"

	"github.com/codegraphdb/codegraph/graph"
)

// Graph is a graph in memory. Its methods are those of exec.Source, and Commit. It serves one
// goroutine.
type Graph struct {
	Vertices map[graph.VertexID]*graph.Vertex
	Edges    map[graph.VertexID][]graph.HalfEdge // each at both its ends
	Shards   int                                 // that it is divided into; 0 stands for 1
}

// New returns a graph with the vertices and edges of an import.
func New(vertices []graph.Vertex, edges []graph.Edge) *Graph {
	g := &Graph{Vertices: map[graph.VertexID]*graph.Vertex{},
		Edges: map[graph.VertexID][]graph.HalfEdge{}}
	for _, v := range vertices {
		g.Vertices[v.ID] = &v
	}
	for _, e := range edges {
		g.Join(e.Src, e.Dst, graph.HalfEdge{Type: e.Type, Resolution: e.Resolution,
			Provenance: e.Provenance, Confidence: e.Confidence, Count: e.Count})
	}
	return g
}

// Join puts an edge at its ends. Lists are replaced, not changed (M2).
func (g *Graph) Join(src, dst graph.VertexID, h graph.HalfEdge) {
	h.Out, h.Other = true, dst
	g.Edges[src] = append(slices.Clip(g.Edges[src]), h)
	h.Out, h.Other = false, src
	g.Edges[dst] = append(slices.Clip(g.Edges[dst]), h)
}

// IDs lists the vertices in the order of scans: by shard, then by id.
func (g *Graph) IDs() []graph.VertexID {
	return slices.SortedFunc(maps.Keys(g.Vertices), func(a, b graph.VertexID) int {
		return cmp.Or(cmp.Compare(g.ShardOf(a), g.ShardOf(b)), bytes.Compare(a[:], b[:]))
	})
}

// ShardOf returns the shard of a vertex; they count from 1.
func (g *Graph) ShardOf(id graph.VertexID) uint64 {
	return uint64(1 + int(id.Slot())%max(g.Shards, 1))
}

// Lookup implements exec.Source.
func (g *Graph) Lookup(ctx context.Context, ids []graph.VertexID, _ bool) ([]graph.Vertex, error) {
	out := make([]graph.Vertex, len(ids))
	for i, id := range ids {
		out[i].ID = id
		if v := g.Vertices[id]; v != nil {
			out[i] = *v
		}
	}
	return out, ctx.Err()
}

// Scan implements exec.Source.
func (g *Graph) Scan(ctx context.Context, spec *graph.ScanSpec,
	yield func([]graph.Vertex) error) error {
	const page = 3 // so that small graphs take several
	var all []graph.Vertex
	found := map[uint64]int{} // by shard
	for _, id := range g.IDs() {
		shard := g.ShardOf(id)
		if spec.Shard != 0 && spec.Shard != shard {
			continue
		}
		if v := g.Vertices[id]; spec.Finds(v) && (spec.Limit == 0 || found[shard] < spec.Limit) {
			found[shard]++
			all = append(all, *v)
		}
	}
	for part := range slices.Chunk(all, page) {
		if err := yield(part); err != nil {
			return err
		}
	}
	return ctx.Err()
}

// Count implements exec.Source.
func (g *Graph) Count(ctx context.Context, spec *graph.ScanSpec) (int64, error) {
	n := int64(0)
	for _, v := range g.Vertices {
		if spec.Finds(v) {
			n++
		}
	}
	return n, ctx.Err()
}

// Expand implements exec.Source.
func (g *Graph) Expand(ctx context.Context, ids []graph.VertexID, spec *graph.ExpandSpec) (
	[]graph.Adjacency, error) {
	out := make([]graph.Adjacency, len(ids))
	total := 0
	for i, id := range ids {
		list := graph.SortHalfEdges(slices.Clone(g.Edges[id]))
		list = slices.DeleteFunc(list, func(h graph.HalfEdge) bool {
			return h.Out && !spec.Out || !h.Out && !spec.In || !spec.Allows(&h) ||
				len(spec.Only) > 0 && !slices.Contains(spec.Only, h.Other)
		})
		if most := spec.MaxEdges - total; spec.MaxEdges > 0 && len(list) > most {
			list, out[i].More = list[:most], true
		}
		total += len(list)
		out[i].Vertex, out[i].Edges = id, list
	}
	return out, ctx.Err()
}

// Commit carries a transaction out.
func (g *Graph) Commit(p *graph.TxnPart) error {
	if err := p.Validate(); err != nil {
		return err
	}
	next := &Graph{maps.Clone(g.Vertices), maps.Clone(g.Edges), g.Shards}
	for i := range p.Mutations {
		if err := next.mutate(&p.Mutations[i]); err != nil {
			return err
		}
	}
	for id, list := range next.Edges {
		if len(list) > 0 && next.Vertices[id] == nil {
			return graph.Errorf("memory", graph.KindConflict, "vertex %s still has edges", id).
				WithReason(graph.ReasonHasEdges)
		}
	}
	*g = *next
	return nil
}

func (g *Graph) mutate(m *graph.Mutation) error {
	if m.On.IsEdge() {
		return g.mutateEdge(m)
	}
	v := g.Vertices[m.On.Vertex.ID]
	if (v == nil) != (m.Kind == graph.MutateCreate) {
		return graph.Errorf("memory", graph.KindNotFound, "%s is there, or is not", &m.On)
	}
	switch {
	case m.Kind == graph.MutateDelete:
		delete(g.Vertices, v.ID)
	case m.On.Vertex.Made():
		next, _, err := m.ApplyVertex(v)
		if err != nil {
			return err
		}
		g.Vertices[next.ID] = next
	default:
		o, err := m.ApplyOverlay(&graph.Overlay{Labels: v.Labels, Properties: v.Properties})
		if err != nil {
			return err
		}
		next := *v
		next.Labels, next.Properties = o.Labels, o.Properties
		g.Vertices[next.ID] = &next
	}
	return nil
}

func (g *Graph) mutateEdge(m *graph.Mutation) error {
	on := &m.On
	src, dst := on.Vertex.ID, on.Other.ID
	is := func(h graph.HalfEdge, out bool, other graph.VertexID) bool {
		return h.Out == out && h.Other == other && h.ID == on.ID && h.Named() == on.Type
	}
	at := slices.IndexFunc(g.Edges[src], func(h graph.HalfEdge) bool { return is(h, true, dst) })
	if (at >= 0) == (m.Kind == graph.MutateCreate) {
		return graph.Errorf("memory", graph.KindNotFound, "%s is there, or is not", on)
	}
	h := graph.MadeHalf(on.Type, on.ID, nil)
	if at >= 0 {
		h = g.Edges[src][at]
		g.Edges[src] = slices.Delete(slices.Clone(g.Edges[src]), at, at+1)
		g.Edges[dst] = slices.DeleteFunc(slices.Clone(g.Edges[dst]), func(h graph.HalfEdge) bool {
			return is(h, false, src)
		})
	}
	if m.Kind == graph.MutateDelete {
		return nil
	}
	next, err := m.ApplyHalf(&graph.Half{Properties: h.Properties}, true)
	if err != nil {
		return err
	}
	h.Properties = next.Properties
	g.Join(src, dst, h)
	return nil
}
