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
	back *adjacency // the same edges from their other end
	held int64      // bytes of trails

	accept   *body // nil if every path counts
	row      row   // at hand
	accepted []bool
}

func newShortestStep(f flow, op *plan.Shortest) (s *shortestStep, err error) {
	s = &shortestStep{flow: f, op: op,
		adj: newAdjacency(f.x, &plan.Expand{Out: op.Out, In: op.In, Types: op.Types, Each: op.Each}),
		back: newAdjacency(f.x, &plan.Expand{Out: op.In, In: op.Out, Types: op.Types, Each: op.Each,
			Reverse: true, Reach: true})}
	if op.Accept != nil {
		s.accept, err = f.x.newBody(op.Accept, (*acceptEnd)(s))
	}
	return s, err
}

func (s *shortestStep) push(b batch) error {
	return s.adj.each(b, func(b batch) error { return s.back.each(b, s.searchAll) })
}

func (s *shortestStep) searchAll(b batch) error {
	s.begin(b, s.op.Edges)
	for at := range b.n {
		from, ok := read.VertexOf(b.of(s.op.From).at(at))
		to, ok2 := read.VertexOf(b.of(s.op.To).at(at))
		if !ok || !ok2 || s.op.Min > s.op.Max {
			continue
		}
		if s.accept != nil {
			s.row = b.row(at)
		}
		paths, err := s.search(&read.PathSearch{From: from, To: to, Out: s.op.Out, In: s.op.In,
			Types: s.op.Types.Set, Named: s.op.Types.Named, Max: s.op.Max})
		for i := 0; err == nil && i < len(paths); i++ {
			err = s.branch(at, edgeList(paths[i]))
		}
		if err != nil {
			return err
		}
	}
	return s.flush()
}

// acceptable returns the paths that meet the conditions of the search.
func (s *shortestStep) acceptable(paths [][]*read.EdgeHandle) (out [][]*read.EdgeHandle,
	err error) {
	if s.accept == nil {
		return paths, nil
	}
	for part := range slices.Chunk(paths, read.BatchRows) {
		b := batchOf(s.row).pick(make([]int32, len(part)))
		b.cols[s.op.Edges.N], s.accepted = make(column, b.n), make([]bool, b.n)
		for i, path := range part {
			b.cols[s.op.Edges.N][i] = edgeList(path)
		}
		if err := s.accept.run(b); err != nil {
			return nil, err
		}
		for i, path := range part {
			if s.accepted[i] {
				out = append(out, path)
			}
		}
	}
	return out, nil
}

// acceptEnd is where the conditions of a shortestStep lead.
type acceptEnd shortestStep

func (s *acceptEnd) push(b batch) error {
	for _, number := range b.of(s.op.Accept.Row) {
		s.accepted[number.(int64)] = true
	}
	return nil
}

func (s *acceptEnd) finish() error { return nil }

// search finds one shortest path, which mostly will do, and else goes through trails.
func (s *shortestStep) search(q *read.PathSearch) ([][]*read.EdgeHandle, error) {
	if s.op.Count > 1 || s.op.Groups || q.From == q.To {
		return s.trails(q)
	}
	one := s.fromBothEnds
	if len(s.op.Each) > 0 {
		one = s.downhill
	}
	paths, err := one(q)
	if err != nil || len(paths) == 0 {
		return nil, err
	}
	if len(paths[0]) >= s.op.Min {
		if paths, err = s.acceptable(paths); err != nil || len(paths) > 0 {
			return paths, err
		}
	}
	return s.trails(q)
}

// downhill finds one shortest path by always going nearer to the target.
func (s *shortestStep) downhill(q *read.PathSearch) ([][]*read.EdgeHandle, error) {
	left, err := s.distances(q, false)
	if _, reached := left[q.From]; err != nil || !reached {
		return nil, err
	}
	var path []*read.EdgeHandle
	for at := q.From; at != q.To; {
		if err := s.adj.read([]*read.Vertex{at}); err != nil {
			return nil, err
		}
		i := slices.IndexFunc(s.adj.lists[at], func(l link) bool {
			d, ok := left[l.to]
			return ok && d == left[at]-1
		})
		if i < 0 {
			return nil, graph.Errorf("query.Expand", graph.KindInternal,
				"an edge of %s is at one of its ends only", at.ID)
		}
		path, at = append(path, s.adj.lists[at][i].edge), s.adj.lists[at][i].to
	}
	return [][]*read.EdgeHandle{path}, nil
}

// fromBothEnds finds one shortest path where all edges of the types may be followed.
func (s *shortestStep) fromBothEnds(q *read.PathSearch) ([][]*read.EdgeHandle, error) {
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
	left, err := s.distances(q, s.op.Count > 1 || s.op.Min > 1 || s.accept != nil || q.From == q.To)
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
		var arrived [][]*read.EdgeHandle
		for _, t := range level {
			if t.at == to && t.depth >= s.op.Min {
				arrived = append(arrived, t.edges())
			}
		}
		arrived, err := s.acceptable(arrived)
		if err != nil {
			return nil, err
		}
		if out = append(out, arrived...); !s.op.Groups && len(out) >= s.op.Count {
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

// distances returns how far it is from each vertex to the target. Unless all are wanted, it leaves
// out those that are farther than the start.
func (s *shortestStep) distances(q *read.PathSearch, all bool) (map[*read.Vertex]int, error) {
	const bytes = 48
	r := s.x.r
	out := map[*read.Vertex]int{q.To: 0}
	level := []*read.Vertex{q.To}
	defer func() { r.Release(int64(len(out)-1) * bytes) }()
	for depth := 1; depth <= q.Max && len(level) > 0; depth++ {
		if _, reached := out[q.From]; reached && !all {
			break
		}
		if err := s.back.read(level); err != nil {
			return nil, err
		}
		var next []*read.Vertex
		for _, v := range level {
			for _, l := range s.back.lists[v] {
				if _, had := out[l.to]; !had {
					out[l.to], next = depth, append(next, l.to)
				}
			}
		}
		if err := r.Charge(int64(len(next)) * bytes); err != nil {
			return nil, err
		}
		level = next
	}
	return out, nil
}
