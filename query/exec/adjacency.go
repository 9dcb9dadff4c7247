package exec

import (
	"slices"

	"github.com/codegraphdb/codegraph/graph"
	"github.com/codegraphdb/codegraph/query/plan"
	"github.com/codegraphdb/codegraph/query/read"
	"github.com/codegraphdb/codegraph/query/value"
)

// adjacency keeps the edges that a walk has read and may follow, within a quarter of the memory of
// the query.
type adjacency struct {
	x     *run
	op    *plan.Expand
	spec  graph.ExpandSpec
	bare  bool // the edges are not needed
	lists map[*read.Vertex][]link
	at    int // Reader.writes when they were read
	held  int64

	outer []int // the slots of the row that the conditions of the walk read
	row   row   // has their values
	epoch int   // counts how often the edges that may be followed have changed
}

// link is an edge and where it leads; all walks share it.
type link struct {
	to   *read.Vertex
	edge *read.EdgeHandle // nil if bare
}

// linkBytes is what a link takes.
const linkBytes = 16 + value.EdgeBytes

func newAdjacency(x *run, op *plan.Expand) *adjacency {
	return &adjacency{x: x, op: op, spec: edgesOf(op), outer: plan.OuterSlots(op),
		bare:  op.Reach && op.Edge == nil && op.Out != op.In && len(op.Each) == 0,
		lists: map[*read.Vertex][]link{}}
}

// each calls walk for the runs of rows of a batch under which the same edges may be followed.
func (a *adjacency) each(b batch, walk func(batch) error) error {
	if a.at != a.x.r.Writes {
		a.at, a.row = a.x.r.Writes, nil
		a.forget()
	}
	for from, to := 0, 0; from < b.n; from = to {
		if a.row == nil || !a.holdsFor(b, from) {
			a.row, a.epoch = make(row, a.x.width), a.epoch+1
			for _, slot := range a.outer {
				a.row[slot] = b.cols[slot].at(from)
			}
			if len(a.op.Each) > 0 {
				a.forget()
			}
		}
		for to = from + 1; to < b.n && a.holdsFor(b, to); {
			to++
		}
		part := b
		if to-from < b.n {
			at := make([]int32, to-from)
			for i := range at {
				at[i] = int32(from + i)
			}
			part = b.pick(at)
		}
		if err := walk(part); err != nil {
			return err
		}
	}
	return nil
}

// holdsFor reports whether a row has the values that the conditions were computed with.
func (a *adjacency) holdsFor(b batch, i int) bool {
	return !slices.ContainsFunc(a.outer, func(slot int) bool {
		was, is := a.row[slot], b.cols[slot].at(i)
		x, _ := was.([]any)
		y, _ := is.([]any)
		if len(x) > 0 && len(x) == len(y) && &x[0] == &y[0] {
			return false
		}
		return value.Key(was) != value.Key(is) || value.TypeName(was) != value.TypeName(is)
	})
}

func (a *adjacency) forget() {
	clear(a.lists)
	a.x.r.Release(a.held)
	a.held = 0
}

// read makes sure that the edges of vs are there.
func (a *adjacency) read(vs []*read.Vertex) error {
	if a.held > a.x.r.Limits().MaxMemory/4 {
		a.forget()
	}
	var missing []*read.Vertex
	for _, v := range vs {
		if _, ok := a.lists[v]; !ok {
			a.lists[v] = nil
			missing = append(missing, v)
		}
	}
	err := a.x.r.Expand(a.x.ctx, missing, a.spec, func(i int, edges []graph.HalfEdge) error {
		v := missing[i]
		links := make([]link, 0, len(edges))
		for j := range edges {
			h := &edges[j]
			if a.op.Out && !h.Out && h.Other == v.ID {
				continue // an undirected walk takes a loop once
			}
			l := link{to: a.x.r.Vertex(h.Other)}
			if !a.bare {
				l.edge = read.HoldEdge(v, l.to, h)
			}
			links = append(links, l)
		}
		a.lists[v] = links
		n := int64(len(links))*linkBytes + 64
		if a.bare {
			n = int64(len(links))*16 + 64
		}
		a.held += n
		return a.x.r.Charge(n)
	})
	for i := 0; err == nil && i < len(a.op.Each); i++ {
		err = a.filter(missing, &a.op.Each[i])
	}
	return err
}

// filter takes away the edges of vs that do not meet a condition.
func (a *adjacency) filter(vs []*read.Vertex, f *plan.HopFilter) error {
	var near, edges, far column
	for _, v := range vs {
		for _, l := range a.lists[v] {
			near, edges, far = append(near, &v.Vertex), append(edges, &l.edge.Edge),
				append(far, &l.to.Vertex)
		}
	}
	if a.op.Reverse {
		near, far = far, near
	}
	holds, err := a.test([]plan.Expr{f.Cond}, []*plan.Slot{f.Left, f.Edge, f.Right}, near, edges, far)
	if err != nil {
		return err
	}
	for _, v := range vs {
		a.lists[v] = slices.DeleteFunc(a.lists[v], func(link) bool {
			ok := holds[0]
			holds = holds[1:]
			return !ok
		})
	}
	return nil
}

// test computes conditions for the row at hand with each of some values in some slots.
func (a *adjacency) test(conds []plan.Expr, slots []*plan.Slot, values ...column) ([]bool, error) {
	defer a.x.r.Discard(a.x.r.Computed())
	holds, need := make([]bool, len(values[0])), plan.NeedOf(conds...)
	for from := 0; from < len(holds); from += read.BatchRows {
		to := min(from+read.BatchRows, len(holds))
		b := batchOf(a.row).pick(make([]int32, to-from))
		for i, s := range slots {
			if s != nil {
				b.cols[s.N] = values[i][from:to]
			}
		}
		if err := a.x.prepare(b, need); err != nil {
			return nil, err
		}
		w := make(row, a.x.width)
		for i := range b.n {
			b.load(w, i)
			var v any = true
			for k := 0; v == true && k < len(conds); k++ {
				var err error
				if v, err = a.x.holds(conds[k], w); err != nil {
					return nil, err
				}
			}
			holds[from+i] = v == true
		}
	}
	return holds, nil
}
