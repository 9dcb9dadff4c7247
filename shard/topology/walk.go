package topology

import (
	"context"
	"slices"

	"github.com/codegraphdb/codegraph/graph"
)

// A walk looks at the context and pays for what it took after so many vertices, or edges.
const (
	payVertices = 1024
	payEdges    = 1 << 14
)

// reachedBytes is what a walk holds for each vertex that it has found: the entry and, as it is
// passed on, the id.
const reachedBytes = 32

// reached is a vertex that a walk has found.
type reached struct {
	number uint32
	before int32 // position of the vertex that led to it
	typ    graph.EdgeType
	out    bool // how the edge goes from there
}

// walk is a breadth-first search.
type walk struct {
	v      *View
	q      *graph.Walk
	ids    []*idBlock // has those of new numbers, too
	spec   *graph.ExpandSpec
	filter filter
	seen   *marks
	found  []reached // in their order; the start comes first
	level  int       // where the last level begins
	edges  int64     // looked at and not paid for yet
	paid   int64     // bytes
}

// marks are numbers that a walk has seen.
type marks struct {
	bits []uint64
	room []reached // for what the next walk finds
}

// mostRoom is for how many vertices room is kept between walks.
const mostRoom = 1 << 13

// mark tells whether a number is new, and marks it.
func (m *marks) mark(n uint32) bool {
	at, bit := n/64, uint64(1)<<(n%64)
	if int(at) >= len(m.bits) {
		m.bits = append(m.bits, make([]uint64, int(at)+1-len(m.bits))...)
	}
	fresh := m.bits[at]&bit == 0
	m.bits[at] |= bit
	return fresh
}

func (m *marks) has(n uint32) bool {
	return int(n/64) < len(m.bits) && m.bits[n/64]&(1<<(n%64)) != 0
}

func (v *View) walk(q *graph.Walk, from graph.VertexID, spec *graph.ExpandSpec) *walk {
	m, ok := v.t.marks.Get().(*marks)
	if !ok {
		m = &marks{}
	}
	if want := len(v.ids) * blockSize / 64; len(m.bits) < want {
		m.bits = make([]uint64, want)
	}
	w := &walk{v: v, q: q, spec: spec, filter: filterOf(spec), seen: m}
	w.found = append(m.room[:0], reached{number: w.number(from), before: -1})
	return w
}

// pay tells what the walk took since it paid last. The marks are the topology's, which lends them.
func (w *walk) pay(ctx context.Context) error {
	if err := ctx.Err(); err != nil {
		return err
	}
	held := reachedBytes * int64(len(w.found))
	if cap(w.found) > mostRoom { // it has outgrown what is lent
		held = reachedBytes * int64(cap(w.found))
	}
	edges, bytes := w.edges, held-w.paid
	w.edges, w.paid = 0, held
	return w.q.Spend(edges, bytes)
}

// end gives the marks back, clean, and what the walk held.
func (w *walk) end() {
	_ = w.q.Spend(0, -w.paid)
	for i := range w.found {
		if at := int(w.found[i].number / 64); at < len(w.seen.bits) {
			w.seen.bits[at] = 0
		}
	}
	if cap(w.found) <= mostRoom {
		w.seen.room = w.found
	}
	w.v.t.marks.Put(w.seen)
}

// next walks one level further. It stops at the first vertex that until has seen and returns its
// position, -1 if there is none.
func (w *walk) next(ctx context.Context, until *marks) (met int, err error) {
	from, to := w.level, len(w.found)
	w.level = to
	for i := from; i < to; i++ {
		if (i-from)%payVertices == 0 || w.edges >= payEdges {
			if err := w.pay(ctx); err != nil {
				return -1, err
			}
		}
		if b, place, ok := w.v.place(w.found[i].number); ok {
			before := w.edges
			met = w.follow(i, located{b, place}, until)
			if w.q.Looked != nil {
				w.q.Looked(w.id(i), w.edges-before)
			}
		} else {
			met, err = w.read(ctx, i, until)
		}
		if err != nil || met >= 0 {
			return met, err
		}
	}
	return -1, w.pay(ctx)
}

// follow follows the edges of the vertex at a position, which is in a block. It returns what next
// does.
func (w *walk) follow(i int, at located, until *marks) (met int) {
	ends, class := w.v.edges(at, &w.filter)
	for j, c := range class {
		if k := &w.v.classes[c]; w.filter.allows(k) && w.take(i, ends[j], k.typ, k.out, until) {
			return len(w.found) - 1
		}
	}
	return -1
}

// take looks at an edge of the vertex at a position. It tells whether until has seen the other end.
func (w *walk) take(i int, end uint32, typ graph.EdgeType, out bool, until *marks) bool {
	if w.spec.Out && w.spec.In && !out && end == w.found[i].number {
		return false // an undirected walk takes a loop once
	}
	w.edges++
	if !w.seen.mark(end) {
		return false
	}
	w.found = append(w.found, reached{end, int32(i), typ, out})
	return until != nil && until.has(end)
}

// read follows the edges of a vertex that the blocks do not have.
func (w *walk) read(ctx context.Context, i int, until *marks) (met int, err error) {
	lists, err := w.v.rows(ctx, []graph.VertexID{w.id(i)}, w.spec)
	if err != nil {
		return -1, err
	}
	for _, list := range lists {
		for j := range list.Edges {
			h := &list.Edges[j]
			if w.take(i, w.number(h.Other), h.Type, h.Out, until) {
				return len(w.found) - 1, nil
			}
		}
	}
	return -1, nil
}

// number returns the number of a vertex, a new one if the blocks do not have it: then it has no
// edges but those that led to it.
func (w *walk) number(id graph.VertexID) uint32 {
	t := w.v.t
	t.mu.RLock()
	n, _, ok := t.find(id)
	w.ids = t.ids
	t.mu.RUnlock()
	if ok {
		return n
	}
	t.mu.Lock()
	defer t.mu.Unlock()
	n = t.numberOf(id)
	w.ids = t.ids
	return n
}

// id returns the id of the vertex at a position.
func (w *walk) id(i int) graph.VertexID {
	n := w.found[i].number
	return w.ids[n/blockSize][n%blockSize]
}

// Reach passes what a walk leads to, each vertex once, level by level. The start is among them if a
// path leads back to it.
func (v *View) Reach(ctx context.Context, q *graph.Walk,
	level func(found []graph.VertexID) error) error {
	w := v.walk(q, q.From, &q.Edges)
	defer w.end()
	for depth := 0; depth < q.Max && w.level < len(w.found); depth++ {
		if _, err := w.next(ctx, nil); err != nil {
			return err
		}
		ids := make([]graph.VertexID, 0, len(w.found)-w.level)
		for i := w.level; i < len(w.found); i++ {
			ids = append(ids, w.id(i))
		}
		if err := level(ids); err != nil {
			return err
		}
	}
	return nil
}

// Path returns the edges of a shortest path, nil if there is none. It searches from both ends, one
// level of the smaller frontier at a time, as the engine does over rows, so that both find the same
// one.
func (v *View) Path(ctx context.Context, q *graph.Walk) ([]graph.Edge, error) {
	back := q.Edges
	back.Out, back.In = q.Edges.In, q.Edges.Out
	head, tail := v.walk(q, q.From, &q.Edges), v.walk(q, q.To, &back)
	defer head.end()
	defer tail.end()
	head.seen.mark(head.found[0].number)
	tail.seen.mark(tail.found[0].number)
	for depth := 0; depth < q.Max && head.wide() > 0 && tail.wide() > 0; depth++ {
		w, other := head, tail
		if tail.wide() < head.wide() {
			w, other = tail, head
		}
		met, err := w.next(ctx, other.seen)
		if err != nil {
			return nil, err
		}
		if met >= 0 {
			n := w.found[met].number
			path := head.trace(n)
			slices.Reverse(path)
			return append(path, tail.trace(n)...), w.pay(ctx)
		}
	}
	return nil, nil
}

// wide is the size of the last level.
func (w *walk) wide() int { return len(w.found) - w.level }

// trace lists the edges from a vertex back to the start of the walk.
func (w *walk) trace(number uint32) []graph.Edge {
	at := slices.IndexFunc(w.found, func(f reached) bool { return f.number == number })
	var path []graph.Edge
	for f := &w.found[at]; f.before >= 0; f = &w.found[at] {
		before := int(f.before)
		e := graph.Edge{Src: w.id(before), Type: f.typ, Dst: w.id(at)}
		if !f.out {
			e.Src, e.Dst = e.Dst, e.Src
		}
		path = append(path, e)
		at = before
	}
	return path
}
