package exec

import (
	"slices"

	"github.com/codegraphdb/codegraph/query/plan"
	"github.com/codegraphdb/codegraph/query/read"
)

// trailStep follows paths of several edges, none of them twice. It goes deep before it goes wide,
// some paths at a time, so that it holds few of them.
type trailStep struct {
	flow
	op   *plan.Expand
	adj  *adjacency
	held int64 // bytes of the paths that wait
}

// trail is a path: its last edge and the path before.
type trail struct {
	w      row
	at     *read.Vertex
	edge   *read.EdgeHandle // nil at the start
	before *trail
	depth  int
}

const (
	trailChunk = 128 // paths that are made longer at a time
	trailBytes = 144
)

func (s *trailStep) push(b batch) error { return s.adj.each(b, s.walk) }

func (s *trailStep) walk(b batch) error {
	groups, vs := bySource(b.of(s.op.From))
	var level []*trail
	for i, v := range vs {
		for _, at := range groups[i] {
			t := &trail{w: b.row(at), at: v}
			level = append(level, t)
			if s.op.Min > 0 {
				continue
			}
			if err := s.found(t); err != nil {
				return err
			}
		}
	}
	defer func() { s.x.r.Release(s.held); s.held = 0 }()
	stack := chunks(nil, level)
	for len(stack) > 0 {
		chunk := stack[len(stack)-1]
		stack = stack[:len(stack)-1]
		longer, err := s.grow(chunk)
		if err != nil {
			return err
		}
		stack = chunks(stack, longer)
		if chunk[0].depth > 0 {
			s.held -= int64(len(chunk)) * trailBytes
			s.x.r.Release(int64(len(chunk)) * trailBytes)
		}
	}
	return s.flush()
}

// chunks cuts paths into chunks on top of a stack, the first on top.
func chunks[T any](stack [][]T, list []T) [][]T {
	for part := range slices.Chunk(list, trailChunk) {
		stack = append(stack, part)
	}
	slices.Reverse(stack[len(stack)-(len(list)+trailChunk-1)/trailChunk:])
	return stack
}

// grow makes each path one edge longer, in all ways, and passes on those that are long enough.
func (s *trailStep) grow(chunk []*trail) ([]*trail, error) {
	if len(chunk) == 0 || chunk[0].depth >= s.op.Max {
		return nil, nil
	}
	vs := make([]*read.Vertex, len(chunk))
	for i, t := range chunk {
		vs[i] = t.at
	}
	if err := s.adj.read(vs); err != nil {
		return nil, err
	}
	var longer []*trail
	for _, t := range chunk {
		before := len(longer)
		links := s.adj.lists[t.at]
		if err := s.x.r.Visited(t.work(len(links))); err != nil {
			return nil, err
		}
		for i := range links {
			next := s.extend(t, links[i])
			if next == nil {
				continue
			}
			if next.depth >= s.op.Min {
				if err := s.found(next); err != nil {
					return nil, err
				}
			}
			if next.depth < s.op.Max {
				longer = append(longer, next)
			}
		}
		n := int64(len(longer)-before) * trailBytes
		s.held += n
		if err := s.x.r.Charge(n); err != nil {
			return nil, err
		}
	}
	_, err := s.x.r.Live(s.x.ctx)
	return longer, err
}

// extend returns t with one more edge, nil if that is taken.
func (s *trailStep) extend(t *trail, l link) *trail {
	if taken(t.w, s.op.Unique, l.edge) {
		return nil
	}
	return t.with(l)
}

// with returns t with one more edge, nil if t has it already.
func (t *trail) with(l link) *trail {
	for b := t; b.edge != nil; b = b.before {
		if b.edge.Same(l.edge) {
			return nil
		}
	}
	return &trail{w: t.w, at: l.to, edge: l.edge, before: t, depth: t.depth + 1}
}

// work is what making t longer counts for: to look for an edge in a long path costs more than to
// follow one.
func (t *trail) work(links int) int {
	const long = 16
	return links * (1 + t.depth/long)
}

// edges returns the edges of t in their order.
func (t *trail) edges() []*read.EdgeHandle {
	out := make([]*read.EdgeHandle, t.depth)
	for b := t; b.edge != nil; b = b.before {
		out[b.depth-1] = b.edge
	}
	return out
}

// found passes on a path.
func (s *trailStep) found(t *trail) error {
	if s.op.Into && t.w[s.op.To.N] != any(&t.at.Vertex) {
		return nil
	}
	out := clone(t.w)
	out[s.op.To.N] = &t.at.Vertex
	if s.op.Edge != nil {
		edges := make([]any, t.depth)
		for i, e := range t.edges() {
			edges[i] = &e.Edge
		}
		if s.op.Reverse {
			slices.Reverse(edges)
		}
		out[s.op.Edge.N] = edges
	}
	return s.emit(out)
}
