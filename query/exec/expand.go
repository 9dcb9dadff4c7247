package exec

import (
	"github.com/codegraphdb/codegraph/graph"
	"github.com/codegraphdb/codegraph/query/plan"
	"github.com/codegraphdb/codegraph/query/read"
	"github.com/codegraphdb/codegraph/query/value"
)

// expandStep follows one edge from each row.
type expandStep struct {
	flow
	op *plan.Expand
}

func (s *expandStep) push(b batch) error {
	spec := edgesOf(s.op)
	groups, vs := bySource(b.of(s.op.From))
	if s.op.Into {
		spec.Only = targets(b.of(s.op.To))
		if len(spec.Only) == 0 {
			return nil
		}
	}
	if s.op.Edge == nil {
		s.begin(b, s.op.To)
	} else {
		s.begin(b, s.op.To, s.op.Edge)
	}
	err := s.x.r.Expand(s.x.ctx, vs, spec, func(i int, edges []graph.HalfEdge) error {
		for _, at := range groups[i] {
			if err := s.follow(at, vs[i], edges); err != nil {
				return err
			}
		}
		return nil
	})
	if err != nil {
		return err
	}
	return s.flush()
}

func edgesOf(op *plan.Expand) graph.ExpandSpec {
	return graph.ExpandSpec{Out: op.Out, In: op.In, Types: op.Types.Set, Named: op.Types.Named}
}

// bySource groups the rows of a column by their vertex. Rows with something else are left out.
func bySource(from column) (groups [][]int, vs []*read.Vertex) {
	at := make(map[*read.Vertex]int, len(from))
	for row, cell := range from {
		v, ok := read.VertexOf(cell)
		if !ok {
			continue
		}
		i, known := at[v]
		if !known {
			i = len(vs)
			at[v] = i
			vs, groups = append(vs, v), append(groups, nil)
		}
		groups[i] = append(groups[i], row)
	}
	return groups, vs
}

func targets(to column) []graph.VertexID {
	_, vs := bySource(to)
	out := make([]graph.VertexID, len(vs))
	for i, v := range vs {
		out[i] = v.ID
	}
	return out
}

func (s *expandStep) follow(at int, from *read.Vertex, edges []graph.HalfEdge) error {
	s.expect(len(edges))
	var w row
	if len(s.op.Unique) > 0 {
		w = s.trunk.row(at)
	}
	for i := range edges {
		h := &edges[i]
		if s.op.Out && !h.Out && h.Other == from.ID {
			continue // an undirected pattern finds a loop once
		}
		to := s.x.r.Vertex(h.Other)
		if s.op.Into && s.trunk.of(s.op.To).at(at) != any(&to.Vertex) {
			continue
		}
		var edge any
		if s.op.Edge != nil {
			e := read.HoldEdge(from, to, h)
			if taken(w, s.op.Unique, e) {
				continue
			}
			edge = &e.Edge
		}
		if err := s.branch(at, &to.Vertex, edge); err != nil {
			return err
		}
	}
	return nil
}

// taken tells whether an edge is in one of the slots.
func taken(w row, slots []*plan.Slot, e *read.EdgeHandle) bool {
	for _, slot := range slots {
		switch v := w[slot.N].(type) {
		case *value.Edge:
			if f, ok := read.EdgeOf(v); ok && f.Same(e) {
				return true
			}
		case []any:
			for _, x := range v {
				if f, ok := read.EdgeOf(x); ok && f.Same(e) {
					return true
				}
			}
		}
	}
	return false
}

// endsStep goes from an edge to its ends.
type endsStep struct {
	flow
	op *plan.Ends
}

func (s *endsStep) push(b batch) error {
	for _, w := range b.rows() {
		e, ok := read.EdgeOf(w[s.op.Edge.N])
		if !ok || s.op.Types != nil && !s.op.Types.MeetsType(e.Type) || taken(w, s.op.Unique, e) {
			continue
		}
		if s.op.Out {
			if err := s.found(w, e, e.Src, e.Dst); err != nil {
				return err
			}
		}
		if s.op.In && !(s.op.Out && e.Src == e.Dst) { // an undirected pattern finds a loop once
			if err := s.found(w, e, e.Dst, e.Src); err != nil {
				return err
			}
		}
	}
	return s.flush()
}

func (s *endsStep) found(w row, e *read.EdgeHandle, left, right *read.Vertex) error {
	out := clone(w)
	if s.op.HasLeft && w[s.op.Left.N] != any(&left.Vertex) {
		return nil
	}
	out[s.op.Left.N] = &left.Vertex
	if s.op.HasRight && out[s.op.Right.N] != any(&right.Vertex) {
		return nil
	}
	out[s.op.Right.N], out[s.op.Copy.N] = &right.Vertex, &e.Edge
	return s.emit(out)
}
