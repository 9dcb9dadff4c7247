package exec

import (
	"maps"
	"slices"

	"github.com/codegraphdb/codegraph/graph"
	"github.com/codegraphdb/codegraph/query/plan"
	"github.com/codegraphdb/codegraph/query/read"
)

// shortestStep finds shortest paths between two bound vertices.
type shortestStep struct {
	flow
	op   *plan.Shortest
	adj  *adjacency
	held int64 // bytes of trails
}

func newShortestStep(f flow, op *plan.Shortest) *shortestStep {
	return &shortestStep{flow: f, op: op, adj: newAdjacency(f.x, &plan.Expand{Out: op.Out, In: op.In,
		Types: op.Types})}
}

func (s *shortestStep) push(b batch) error {
	s.begin(b, s.op.Edges)
	for at := range b.n {
		from, ok := read.VertexOf(b.of(s.op.From).at(at))
		to, ok2 := read.VertexOf(b.of(s.op.To).at(at))
		if !ok || !ok2 {
			continue
		}
		paths, err := s.search(&read.PathSearch{From: from, To: to, Out: s.op.Out, In: s.op.In,
			Types: s.op.Types.Set, Named: s.op.Types.Named, Max: s.op.Max})
		if err != nil {
			return err
		}
		for _, path := range paths {
			edges := make([]any, len(path))
			for i, e := range path {
				edges[i] = &e.Edge
			}
			if err := s.branch(at, edges); err != nil {
				return err
			}
		}
	}
	return s.flush()
}

// search finds one path from both ends, and more of them by trails.
func (s *shortestStep) search(q *read.PathSearch) ([][]*read.EdgeHandle, error) {
	if s.op.Count > 1 || s.op.Groups || q.From == q.To {
		return s.trails(q)
	}
	r, ctx := s.x.r, s.x.ctx
	ids, found, err := r.ShortestPath(ctx, *q)
	if err != nil || !found {
		return nil, err
	}
	var path []*read.EdgeHandle
	if s.op.Bare {
		for _, id := range ids {
			path = append(path, read.HoldEdge(id.Src, id.Dst, &graph.HalfEdge{Type: id.Type, Out: true}))
		}
	} else {
		path, err = r.EdgesOf(ctx, ids, q)
	}
	return [][]*read.EdgeHandle{path}, err
}

// waiting are trails by the length that the path will have at least.
type waiting map[int][]*trail

// trails makes paths longer in the order of the length that they will have at least, which the
// distances to the target tell: so it meets the shortest first, and none that leads nowhere.
func (s *shortestStep) trails(q *read.PathSearch) ([][]*read.EdgeHandle, error) {
	left, err := s.distances(q)
	if err != nil {
		return nil, err
	}
	total, reached := left[q.From]
	if !reached {
		return nil, nil
	}
	defer func() { s.x.r.Release(s.held); s.held = 0 }()
	ahead := waiting{total: {{at: q.From}}}
	var out [][]*read.EdgeHandle
	for lengths := 0; len(ahead) > 0; {
		total = slices.Min(slices.Collect(maps.Keys(ahead)))
		if total > q.Max {
			break
		}
		found, err := s.ofLength(total, q.To, left, ahead)
		if err != nil {
			return nil, err
		}
		if out = append(out, found...); len(found) > 0 {
			lengths++
		}
		if s.op.Groups && lengths == s.op.Count || !s.op.Groups && len(out) >= s.op.Count {
			break
		}
	}
	if !s.op.Groups {
		out = out[:min(len(out), s.op.Count)]
	}
	return out, nil
}

// ofLength returns the paths of one length. Trails that turn out to need more go ahead.
func (s *shortestStep) ofLength(total int, to *read.Vertex, left map[*read.Vertex]int,
	ahead waiting) ([][]*read.EdgeHandle, error) {
	var out [][]*read.EdgeHandle
	for len(ahead[total]) > 0 {
		level := ahead[total]
		delete(ahead, total)
		for _, t := range level {
			if t.at == to && t.depth >= s.op.Min {
				out = append(out, t.edges())
			}
		}
		if !s.op.Groups && len(out) >= s.op.Count {
			break
		}
		longer, err := s.longer(level)
		if err != nil {
			return nil, err
		}
		s.held += int64(len(longer)) * trailBytes
		if err := s.x.r.Charge(int64(len(longer)) * trailBytes); err != nil {
			return nil, err
		}
		for _, t := range longer {
			if d, ok := left[t.at]; ok {
				ahead[t.depth+d] = append(ahead[t.depth+d], t)
			}
		}
	}
	return out, nil
}

// longer returns the trails with one more edge, in all ways.
func (s *shortestStep) longer(level []*trail) ([]*trail, error) {
	var out []*trail
	for chunk := range slices.Chunk(level, trailChunk) {
		vs := make([]*read.Vertex, len(chunk))
		for i, t := range chunk {
			vs[i] = t.at
		}
		if err := s.adj.read(vs); err != nil {
			return nil, err
		}
		for _, t := range chunk {
			links := s.adj.lists[t.at]
			if err := s.x.r.Visited(t.work(len(links))); err != nil {
				return nil, err
			}
			for _, l := range links {
				if next := t.with(l); next != nil {
					out = append(out, next)
				}
			}
		}
	}
	return out, nil
}

// distances returns how far it is from each vertex to the target. Where only the shortest paths are
// wanted, those that are farther than the start do not matter.
func (s *shortestStep) distances(q *read.PathSearch) (map[*read.Vertex]int, error) {
	const bytes = 48
	r := s.x.r
	out := map[*read.Vertex]int{q.To: 0}
	level := []*read.Vertex{q.To}
	defer func() { r.Release(int64(len(out)) * bytes) }()
	for depth := 1; depth <= q.Max && len(level) > 0; depth++ {
		if _, reached := out[q.From]; reached && s.op.Count == 1 && q.From != q.To {
			break
		}
		var next []*read.Vertex
		err := r.Expand(s.x.ctx, level, q.Spec(q.In, q.Out), func(_ int, edges []graph.HalfEdge) error {
			before := len(out)
			for i := range edges {
				v := r.Vertex(edges[i].Other)
				if _, had := out[v]; !had {
					out[v] = depth
					next = append(next, v)
				}
			}
			return r.Charge(int64(len(out)-before) * bytes)
		})
		if err != nil {
			return nil, err
		}
		level = next
	}
	return out, nil
}
