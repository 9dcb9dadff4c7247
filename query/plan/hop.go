package plan

import (
	"slices"

	"github.com/codegraphdb/codegraph/query/ast"
	"github.com/codegraphdb/codegraph/query/check"
	"github.com/codegraphdb/codegraph/query/value"
)

// moveIntoHops hands conditions on paths to the steps that find them. A search must know them to
// choose the right path; the others save work.
func (m *matchPlan) moveIntoHops() {
	for _, h := range slices.Backward(m.hops) {
		if !h.variable || h.repeat != nil {
			continue
		}
		m.conds = slices.DeleteFunc(m.conds, func(c *cond) bool {
			// The WHERE of a MATCH comes after SHORTEST k, but is a part of shortestPath().
			if !c.inner && (h.search == ast.ShortestK || h.search == ast.ShortestGroups) {
				return false
			}
			if !m.options.Plain && len(c.pending) == 0 && (m.filterHops(h, c) || m.limitLength(h, c)) {
				for _, s := range c.reads {
					if h.owns(s) {
						m.spared[s]++
					}
				}
				return c.expr == nil
			}
			return h.search != ast.AllPaths && m.acceptBy(h, c)
		})
	}
}

// owns reports whether a slot has the edges, the vertices or the path of a hop.
func (h *patHop) owns(s *Slot) bool {
	return s == h.edge || h.path != nil && s == h.path.To ||
		slices.ContainsFunc(h.lists, func(a Assign) bool { return a.To == s })
}

// isCall reports whether e calls a function with the path of a hop.
func (h *patHop) isCall(e Expr, name string) bool {
	c, ok := e.(*Call)
	return ok && h.path != nil && c.Fn.Name == name && c.Args[0] == Expr(h.path.To)
}

// isEdges reports whether e is the list of the edges of a hop.
func (h *patHop) isEdges(e Expr) bool {
	return h.edge != nil && e == Expr(h.edge) || h.isCall(e, "relationships")
}

// universal reads e as all(slot IN list WHERE holds).
func universal(e Expr) (q *Quantifier, holds Expr) {
	not, negated := e.(*Unary)
	if negated && not.Op == ast.Not {
		e = not.X
	}
	q, ok := e.(*Quantifier)
	switch {
	case !ok || q.Where == nil:
	case q.Kind == ast.AllOf && !negated:
		return q, q.Where
	case q.Kind == ast.NoneOf && !negated, q.Kind == ast.AnyOf && negated:
		return q, &Unary{ast.Not, q.Where}
	}
	return nil, nil
}

// filterHops turns a condition on all edges or all vertices of a hop into a filter of each edge.
// What is left of it stays in c.
func (m *matchPlan) filterHops(h *patHop, c *cond) bool {
	q, holds := universal(c.expr)
	if q == nil {
		return false
	}
	needs := slotSet{}
	needs.uses(holds)
	if delete(needs, q.Slot.N); !needs.within(m.bound) {
		return false
	}
	switch {
	case h.isEdges(q.List):
		h.each, c.expr = append(h.each, HopFilter{Edge: q.Slot, Cond: holds}), nil
	case h.isCall(q.List, "nodes"):
		h.each = append(h.each, HopFilter{Right: q.Slot, Cond: holds})
		needs[h.left.slot.N] = true
		c.needs, c.reads = needs, slices.Clone(c.reads)
		c.expr = &Quantifier{Kind: ast.AllOf, Slot: q.Slot, List: &List{[]Expr{h.left.slot}},
			Where: holds}
	default:
		return false
	}
	return true
}

// limitLength turns a comparison of the length of a hop with a number into its bounds.
func (m *matchPlan) limitLength(h *patHop, c *cond) bool {
	e, ok := c.expr.(*Binary)
	if !ok {
		return false
	}
	size, isSize := e.L.(*Call)
	bound, isConst := e.R.(*Const)
	if !isConst || !isSize ||
		!h.isCall(size, "length") && (size.Fn.Name != "size" || !h.isEdges(size.Args[0])) {
		return false
	}
	number, ok := bound.Value.(int64)
	if !ok || number < 1 || number >= Unbounded {
		return false
	}
	switch n := int(number); e.Op {
	case ast.Lt:
		h.max = min(h.max, n-1)
	case ast.Le:
		h.max = min(h.max, n)
	case ast.Gt:
		h.min = max(h.min, n+1)
	case ast.Ge:
		h.min = max(h.min, n)
	case ast.Eq:
		h.min, h.max = max(h.min, n), min(h.max, n)
	default:
		return false
	}
	c.expr = nil
	return true
}

// acceptBy makes a search try its paths on a condition, if that is about them.
func (m *matchPlan) acceptBy(h *patHop, c *cond) bool {
	if !slices.ContainsFunc(c.reads, h.owns) && !c.needs[h.edge.N] {
		return false
	}
	if h.accept == nil {
		h.accept, h.acceptNeeds = m.listOps(h), slotSet{}
	}
	reads := slices.Clone(c.reads)
	for _, p := range m.paths {
		if slices.Contains(c.reads, p.To) {
			reads = append(slices.DeleteFunc(reads, func(s *Slot) bool { return s == p.To }), p.Start)
			reads, h.accept = append(reads, p.Edges...), append(h.accept, new(*p))
		}
	}
	for _, s := range reads {
		if !h.owns(s) && slices.Contains(m.fresh, s) {
			h.acceptNeeds[s.N] = true
		}
	}
	h.accept = append(append(h.accept, c.pending...), &Filter{Conds: []Expr{c.expr}})
	return true
}

func (m *matchPlan) shortest(h *patHop, out, in bool) *Shortest {
	op := &Shortest{From: h.left.slot, To: h.right.slot, Edges: h.edge, Out: out, In: in,
		Types: h.types, Min: h.min, Max: h.max, Count: max(h.count, 1), Groups: inGroups(h.search),
		Each: h.each}
	if h.accept != nil {
		op.Accept = &Body{Parts: [][]Op{h.accept}, Row: m.hidden("row", Any)}
	}
	return op
}

// singleEdge reports whether a repeated path can be planned as an edge of variable length with a
// filter: it has one edge, and its conditions need nothing but that and what is bound.
func (b *binder) singleEdge(r *ast.Repeat, bound slotSet) bool {
	p := &r.Path
	if b.options.Plain || len(p.Hops) != 1 || p.Hops[0].Repeat != nil ||
		p.Hops[0].Edge.Length.Variable || p.Start.Var.Present() &&
		p.Start.Var.Text == p.Hops[0].To.Var.Text {
		return false
	}
	simple, own := true, map[string]bool{}
	pathNames(p, own)
	visit := func(e ast.Expr) {
		ast.Walk(e, func(e ast.Expr) bool {
			switch e := e.(type) {
			case *ast.Variable:
				s := b.scope.slots[e.Name]
				simple = simple && (own[e.Name] || s != nil && bound[s.N])
			case *ast.Func:
				f, _ := check.FindFunction(e.Name.Text)
				simple = simple && !f.Random
			case *ast.Pattern, *ast.PatternComp, *ast.Subquery:
				simple = false
			}
			return simple
		})
	}
	visit(r.Where)
	ast.PathExprs(p, visit)
	ast.LabelExprs(p, func(ast.Expr) { simple = false })
	return simple
}

// repeatEdge plans a repeated path of a single edge.
func (m *matchPlan) repeatEdge(r *ast.Repeat, left *patVertex, search ast.Search) *patHop {
	start, hop := &r.Path.Start, &r.Path.Hops[0]
	f := HopFilter{Left: m.slot(start.Var.Text, VertexVar), Edge: m.slot(hop.Edge.Var.Text, EdgeVar),
		Right: m.slot(hop.To.Var.Text, VertexVar)}
	outer := m.scope
	m.scope = outer.clone()
	for _, s := range []*Slot{f.Left, f.Edge, f.Right} {
		m.scope.set(s.Name, s)
	}
	conds := slices.Concat(m.elementConds(f.Left, &start.Labels, start.Props),
		m.elementConds(f.Edge, &ast.Labels{}, hop.Edge.Props),
		m.elementConds(f.Right, &hop.To.Labels, hop.To.Props))
	if r.Where != nil {
		conds = append(conds, m.expr(r.Where))
	}
	m.scope = outer
	edge := hop.Edge
	edge.Length, edge.Props = r.Length, nil
	h := m.hop(&edge, left, search)
	for _, f.Cond = range conds {
		h.each = append(h.each, f)
	}
	m.vertexList(h, start.Var, &Slice{To: &Const{int64(-1)}})
	m.vertexList(h, hop.To.Var, &Slice{From: &Const{int64(1)}})
	return h
}

// elementConds returns what a pattern asks of the vertex or edge in a slot.
func (m *matchPlan) elementConds(s *Slot, labels *ast.Labels, props ast.Expr) (out []Expr) {
	if labels.Op != ast.NoLabels {
		out = append(out, &HasLabels{s, m.labels(nil, labels)})
	}
	if props != nil {
		for _, x := range props.(*ast.Map).Entries {
			prop := &Prop{s, x.Key.Text, m.checkProperty(s.Kind, x.Key)}
			out = append(out, &Binary{ast.Eq, prop, m.expr(x.Value)})
		}
	}
	return out
}

// vertexList binds the variable of a vertex in a repeated edge to a part of the path's vertices.
func (m *matchPlan) vertexList(h *patHop, name ast.Name, part *Slice) {
	if !name.Present() {
		return
	}
	if m.needEdge(h); h.listsOf == nil {
		h.listsOf = &MakePath{To: m.hidden("path", PathVar), Start: h.left.slot, Edges: []*Slot{h.edge}}
	}
	part.Of = &Call{value.FindFunction("nodes"), []Expr{h.listsOf.To}}
	h.lists = append(h.lists, Assign{m.bind(name, "", Any), part})
}

// listOps returns the steps that compute the lists of vertices of a hop, if any is read.
func (m *matchPlan) listOps(h *patHop) []Op {
	if len(h.lists) == 0 {
		return []Op{}
	}
	path, project := new(*h.listsOf), &Project{Items: h.lists}
	m.deferred = append(m.deferred, func(unread func(*Slot) bool) {
		if !slices.ContainsFunc(h.lists, func(a Assign) bool { return !unread(a.To) }) {
			path.unused, project.Items = true, nil
		}
	})
	return []Op{path, project}
}
