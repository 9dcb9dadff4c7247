package exec

import (
	"github.com/codegraphdb/codegraph/query/plan"
	"github.com/codegraphdb/codegraph/query/read"
)

// verdicts is what searches have settled about vertices, for as long as the same edges and ends
// count.
type verdicts struct {
	of    map[*read.Vertex]bool
	epoch int
	held  int64
}

// renew forgets what was settled under other conditions.
func (m *verdicts) renew(a *adjacency) {
	if m.of == nil || m.epoch != a.epoch {
		a.x.r.Release(m.held)
		*m = verdicts{of: map[*read.Vertex]bool{}, epoch: a.epoch}
	}
}

func (m *verdicts) charge(r *read.Reader, vertices int) error {
	const entryBytes = 32
	m.held += int64(vertices) * entryBytes
	return r.Charge(int64(vertices) * entryBytes)
}

// untilStep keeps the rows from which a path leads to an end that meets some conditions. Without a
// bound on the length, each search goes by what the earlier ones have settled, so that all of them
// together take about as long as one over the whole graph.
type untilStep struct {
	flow
	op    *plan.Expand
	adj   *adjacency
	ends  verdicts // whether a vertex meets the conditions
	leads verdicts // whether a path of one edge or more leads from it to one that does
}

func (s *untilStep) push(b batch) error { return s.adj.each(b, s.keep) }

func (s *untilStep) keep(b batch) error {
	s.ends.renew(s.adj)
	s.leads.renew(s.adj)
	groups, vs := bySource(b.of(s.op.From))
	if err := s.adj.read(vs); err != nil {
		return err
	}
	first := vs[:0:0] // one request serves the first level of all searches
	for _, v := range vs {
		if s.op.Min == 0 {
			first = append(first, v)
		}
		for _, l := range s.adj.lists[v] {
			first = append(first, l.to)
		}
	}
	if err := s.testEnds(first); err != nil {
		return err
	}
	found := make([]bool, b.n)
	for i, v := range vs {
		ok, err := s.search(v)
		if err != nil {
			return err
		}
		for _, at := range groups[i] {
			found[at] = ok
		}
	}
	return s.pass(b.where(func(i int) bool { return found[i] }))
}

// testEnds computes the conditions for those of vs that are new.
func (s *untilStep) testEnds(vs []*read.Vertex) error {
	var fresh []*read.Vertex
	var values column
	for _, v := range vs {
		if _, known := s.ends.of[v]; !known {
			s.ends.of[v], fresh, values = false, append(fresh, v), append(values, &v.Vertex)
		}
	}
	holds, err := s.adj.test(s.op.Until, []*plan.Slot{s.op.To}, values)
	if err != nil {
		return err
	}
	for i, v := range fresh {
		s.ends.of[v] = holds[i]
	}
	return s.ends.charge(s.x.r, 2*len(fresh)) // leads has no more
}

func (s *untilStep) search(from *read.Vertex) (bool, error) {
	if s.op.Min == 0 && s.ends.of[from] {
		return true, nil
	}
	if leads, known := s.leads.of[from]; known {
		return leads, nil
	}
	unbounded := s.op.Max == plan.Unbounded
	before := map[*read.Vertex]*read.Vertex{from: nil}
	level := []*read.Vertex{from}
	for depth := 0; depth < s.op.Max && len(level) > 0; depth++ {
		last, next, err := s.grow(level, before)
		if err != nil {
			return false, err
		}
		if last != nil {
			for ; unbounded && last != nil; last = before[last] {
				s.leads.of[last] = true
			}
			return true, nil
		}
		level = next
	}
	for v := range before {
		if unbounded {
			s.leads.of[v] = false
		}
	}
	return false, nil
}

// grow returns a vertex of a level that is known to lead to an end, or else the next level.
func (s *untilStep) grow(level []*read.Vertex, before map[*read.Vertex]*read.Vertex) (
	last *read.Vertex, next []*read.Vertex, err error) {
	if err := s.adj.read(level); err != nil {
		return nil, nil, err
	}
	var ends []*read.Vertex
	for _, v := range level {
		for _, l := range s.adj.lists[v] {
			ends = append(ends, l.to)
		}
	}
	if err := s.x.r.Visited(len(ends)); err != nil {
		return nil, nil, err
	}
	if err := s.testEnds(ends); err != nil {
		return nil, nil, err
	}
	for _, v := range level {
		for _, l := range s.adj.lists[v] {
			leads, settled := s.leads.of[l.to]
			if leads || s.ends.of[l.to] {
				return v, nil, nil
			}
			if _, seen := before[l.to]; !seen && !settled {
				before[l.to], next = v, append(next, l.to)
			}
		}
	}
	_, err = s.x.r.Live(s.x.ctx)
	return nil, next, err
}

// cycleStep keeps the rows whose vertex lies on a cycle. It finds strongly connected components, so
// that it follows each edge once for all rows.
type cycleStep struct {
	flow
	op      *plan.Expand
	adj     *adjacency
	onCycle verdicts
}

func (s *cycleStep) push(b batch) error { return s.adj.each(b, s.keep) }

func (s *cycleStep) keep(b batch) error {
	s.onCycle.renew(s.adj)
	_, level := bySource(b.of(s.op.From))
	number := map[*read.Vertex]int32{} // of what is not settled
	var all []*read.Vertex
	add := func(v *read.Vertex) (int32, bool) {
		if _, settled := s.onCycle.of[v]; settled {
			return 0, false
		}
		if _, had := number[v]; !had {
			number[v], all = int32(len(all)), append(all, v)
		}
		return number[v], true
	}
	for _, v := range level {
		add(v)
	}
	var edges [][]int32
	for len(edges) < len(all) {
		level = all[len(edges):min(len(all), len(edges)+read.BatchRows)]
		if err := s.adj.read(level); err != nil {
			return err
		}
		for _, v := range level {
			var to []int32
			for _, l := range s.adj.lists[v] {
				if n, ok := add(l.to); ok {
					to = append(to, n)
				}
			}
			edges = append(edges, to)
		}
		if err := s.onCycle.charge(s.x.r, 2*len(level)); err != nil {
			return err
		}
	}
	for i, cyclic := range onCycles(edges) {
		s.onCycle.of[all[i]] = cyclic
	}
	return s.pass(b.where(func(i int) bool {
		v, _ := read.VertexOf(b.of(s.op.From).at(i))
		return s.onCycle.of[v]
	}))
}

// onCycles reports for each vertex of a graph whether it lies on a cycle, by Tarjan's algorithm. It
// uses up the lists of edges.
func onCycles(edges [][]int32) []bool {
	cyclic, closed := make([]bool, len(edges)), make([]bool, len(edges))
	order, low := make([]int32, len(edges)), make([]int32, len(edges))
	var open, path []int32
	count := int32(0)
	for root := range edges {
		if order[root] == 0 {
			path = append(path, int32(root))
		}
		for len(path) > 0 {
			v := path[len(path)-1]
			if order[v] == 0 {
				count++
				order[v], low[v], open = count, count, append(open, v)
			}
			if len(edges[v]) > 0 {
				w := edges[v][0]
				if order[w] == 0 {
					path = append(path, w) // the edge is looked at again on the way back
					continue
				}
				if edges[v] = edges[v][1:]; !closed[w] {
					low[v], cyclic[v] = min(low[v], low[w]), true
				}
				continue
			}
			for path = path[:len(path)-1]; low[v] == order[v] && !closed[v]; open = open[:len(open)-1] {
				closed[open[len(open)-1]] = true
			}
		}
	}
	return cyclic
}
