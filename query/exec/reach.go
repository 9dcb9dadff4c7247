package exec

import (
	"slices"

	"github.com/codegraphdb/codegraph/graph"
	"github.com/codegraphdb/codegraph/query/plan"
	"github.com/codegraphdb/codegraph/query/read"
)

// reachStep finds what paths lead to, each end once: a breadth-first search from each row.
type reachStep struct {
	flow
	op     *plan.Expand
	adj    *adjacency
	shared map[*read.Vertex]*visit // see Expand.Shared
	held   int64
}

// reachGroup is how many searches run at a time, so that they share requests for edges.
const reachGroup = 64

// search is one breadth-first search.
type search struct {
	start    *read.Vertex
	rows     []int                  // of the batch at hand
	targets  map[*read.Vertex][]int // of Into: the rows that wait for a vertex
	seen     map[*read.Vertex]*visit
	frontier []*read.Vertex
	cycle    *trail // the shortest way back to the start, of an undirected search
}

// visit is how a search came to a vertex; nil where that does not matter.
type visit struct {
	*trail
	first *read.EdgeHandle // nil at the start
}

func newReachStep(f flow, op *plan.Expand) step {
	adj := newAdjacency(f.x, op)
	switch {
	case op.Until != nil:
		return &untilStep{flow: f, op: op, adj: adj}
	case op.Into && op.From == op.To && op.Min == 1 && op.Max == plan.Unbounded && op.Out != op.In &&
		op.Edge == nil:
		return &cycleStep{flow: f, op: op, adj: adj}
	}
	return &reachStep{flow: f, op: op, adj: adj}
}

func (s *reachStep) push(b batch) error { return s.adj.each(b, s.searchFrom) }

func (s *reachStep) searchFrom(b batch) error {
	groups, vs := bySource(b.of(s.op.From))
	if s.begin(b, s.op.To); s.op.Edge != nil {
		s.begin(b, s.op.To, s.op.Edge)
	}
	if len(vs) == 1 && s.adj.bare { // several searches take turns, and rows have an order
		if ok, err := s.walk(s.newSearch(vs[0], groups[0])); err != nil {
			return err
		} else if ok {
			return s.flush()
		}
	}
	for at := 0; at < len(vs); at += reachGroup {
		var searches []*search
		for i := at; i < min(at+reachGroup, len(vs)); i++ {
			searches = append(searches, s.newSearch(vs[i], groups[i]))
		}
		err := s.searchAll(searches)
		if !s.op.Shared {
			s.release()
		}
		if err != nil {
			return err
		}
	}
	return s.flush()
}

func (s *reachStep) release() {
	s.x.r.Release(s.held)
	s.held, s.shared = 0, nil
}

func (s *reachStep) finish() error {
	s.release()
	return s.flow.finish()
}

func (s *reachStep) newSearch(from *read.Vertex, rows []int) *search {
	if s.shared == nil || !s.op.Shared {
		s.shared = map[*read.Vertex]*visit{}
	}
	q := &search{start: from, rows: rows, seen: s.shared, frontier: []*read.Vertex{from}}
	if s.op.Shared {
		q.rows = rows[:1]
	}
	if s.op.Into {
		q.targets = map[*read.Vertex][]int{}
		for _, at := range rows {
			if to, ok := read.VertexOf(s.trunk.of(s.op.To).at(at)); ok {
				q.targets[to] = append(q.targets[to], at)
			}
		}
	}
	return q
}

// walk leaves a search to the source, if it can walk.
func (s *reachStep) walk(q *search) (ok bool, err error) {
	begun := s.op.Min > 0
	begin := func() error {
		if begun {
			return nil
		}
		begun = true
		return s.found(q, q.start, nil)
	}
	if s.op.Max == 0 {
		return true, begin()
	}
	w := &graph.Walk{From: q.start.ID, Max: s.op.Max, Edges: s.adj.spec}
	ok, err = s.x.r.Reach(s.x.ctx, w, func(to *read.Vertex) error {
		if err := begin(); err != nil || s.op.Min == 0 && to == q.start {
			return err
		}
		return s.found(q, to, nil)
	})
	if ok && err == nil {
		err = begin()
	}
	return ok, err
}

// searchAll runs searches level by level.
func (s *reachStep) searchAll(searches []*search) error {
	undirected := s.op.Out && s.op.In
	for _, q := range searches {
		if s.op.Min == 0 || undirected {
			q.seen[q.start] = &visit{trail: &trail{at: q.start}}
		}
		if s.op.Min == 0 {
			if err := s.found(q, q.start, &trail{}); err != nil {
				return err
			}
		}
	}
	for depth := 0; depth < s.op.Max; depth++ {
		var frontier []*read.Vertex
		for _, q := range searches {
			if s.op.Into && len(q.targets) == 0 {
				q.frontier = nil
			}
			frontier = append(frontier, q.frontier...)
		}
		if len(frontier) == 0 {
			break
		}
		err := s.adj.read(frontier)
		for i := 0; err == nil && i < len(searches); i++ {
			err = s.grow(searches[i], depth)
		}
		if err != nil {
			return err
		}
	}
	for _, q := range searches {
		if q.cycle != nil {
			if err := s.found(q, q.start, q.cycle); err != nil {
				return err
			}
		}
	}
	return nil
}

// grow takes a search one level further.
func (s *reachStep) grow(q *search, depth int) error {
	const seenBytes = 32
	tracked := s.op.Edge != nil || s.op.Out && s.op.In
	var next []*read.Vertex
	for _, v := range q.frontier {
		links := s.adj.lists[v]
		if err := s.x.r.Visited(len(links)); err != nil {
			return err
		}
		from := &visit{trail: &trail{at: v}}
		if tracked && depth > 0 {
			from = q.seen[v]
		}
		for _, l := range links {
			if other, had := q.seen[l.to]; had {
				s.closeCycle(q, from, l, other)
				continue
			}
			var to *visit
			var path *trail
			if tracked {
				path = &trail{at: l.to, edge: l.edge, before: from.trail, depth: depth + 1}
				if to = (&visit{path, from.first}); depth == 0 {
					to.first = l.edge
				}
			}
			q.seen[l.to], next = to, append(next, l.to)
			if err := s.found(q, l.to, path); err != nil {
				return err
			}
		}
	}
	q.frontier = next
	bytes := int64(len(next)) * seenBytes
	if tracked {
		bytes += int64(len(next)) * trailBytes
	}
	s.held += bytes
	return s.x.r.Charge(bytes)
}

// closeCycle notes a way back to the start of an undirected search: an edge that neither end was
// reached by, between paths that left the start by different edges.
func (s *reachStep) closeCycle(q *search, from *visit, l link, to *visit) {
	if s.op.Min == 0 || !s.op.Out || !s.op.In {
		return
	}
	length := from.depth + 1 + to.depth
	reachedBy := func(v *visit) bool { return v.edge != nil && v.edge.Same(l.edge) }
	if length > s.op.Max || q.cycle != nil && length >= q.cycle.depth || reachedBy(from) ||
		reachedBy(to) || from.first != nil && from.first == to.first {
		return
	}
	q.cycle = &trail{edge: l.edge, before: from.trail, depth: from.depth + 1}
	for back := to.trail; back.edge != nil; back = back.before {
		q.cycle = &trail{edge: back.edge, before: q.cycle, depth: q.cycle.depth + 1}
	}
}

// found passes on an end; path leads there, if the edges are wanted.
func (s *reachStep) found(q *search, v *read.Vertex, path *trail) error {
	rows := q.rows
	if s.op.Into {
		rows = q.targets[v]
		delete(q.targets, v)
	}
	var edges []any
	if s.op.Edge != nil && len(rows) > 0 {
		if edges = edgeList(path.edges()); s.op.Reverse {
			slices.Reverse(edges)
		}
	}
	for _, at := range rows {
		if err := s.branch(at, &v.Vertex, edges); err != nil {
			return err
		}
	}
	return nil
}

func edgeList(path []*read.EdgeHandle) []any {
	edges := make([]any, len(path))
	for i, e := range path {
		edges[i] = &e.Edge
	}
	return edges
}
