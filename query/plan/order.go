package plan

import (
	"maps"
	"slices"

	"github.com/codegraphdb/codegraph/graph"
	"github.com/codegraphdb/codegraph/query/ast"
	"github.com/codegraphdb/codegraph/query/parse"
)

// Costs of steps, as numbers of rows. They order steps and mean nothing else.
const (
	costSeek      = 1
	costPath      = 4
	costName      = 8
	costPrefix    = 500
	costLabel     = 2_000 // of the vertices that Cypher gave a label
	costSubstring = 5_000
	costAll       = 1_000_000

	costHop   = 5
	costTrail = 1_000
)

// pointedKinds are the kinds of vertices that no index has.
var pointedKinds = graph.NewKindSet(graph.ExternalSymbol, graph.UnresolvedRef)

// run orders the steps of the pattern: it starts at the cheapest vertex, follows the cheapest edge
// as long as there is one, and starts again where a part is not connected.
func (m *matchPlan) run() {
	m.addTypes()
	m.needUnique()
	m.moveIntoHops()
	for _, v := range m.vertices {
		if v.bound && (len(v.hops) == 0 || v.labels != nil && v.slot.Kind != VertexVar) {
			m.addCond(&IsVertex{v.slot}, nil)
		}
		if v.bound && v.labels != nil {
			m.addCond(&HasLabels{v.slot, v.labels}, nil)
		}
	}
	m.flush()
	m.order(m.first())
	if m.known != nil {
		m.known.steps(m.ops, 1)
	}
	for _, p := range m.paths {
		m.ops = append(m.ops, p)
		m.dropIfUnread(p)
		m.bound[p.To.N] = true
	}
	m.bound[lastOfAll] = true
	m.flush()
	for _, c := range m.conds {
		if !c.used {
			m.fail(ast.Span{}, parse.CodeUnsupported, "move it to a WITH after the pattern",
				"cannot plan the condition %s", Text(c.expr))
		}
	}
}

// order emits the steps that find the vertices. If nothing is bound yet it begins with first, or
// with the cheapest access if that is nil.
func (m *matchPlan) order(first *patVertex) {
	for {
		if h := m.cheapestHop(); h != nil {
			m.follow(h)
		} else if !m.start(first) {
			break
		}
		first = nil
		m.flush()
	}
}

// mostTried is how many vertices a pattern has at most for which all beginnings are tried.
const mostTried = 12

// first returns the vertex to begin with by the statistics: the one with which the whole pattern is
// the least work. Nil without statistics, or where something is bound to go on from.
func (m *matchPlan) first() *patVertex {
	if m.known == nil || len(m.hops) == 0 || len(m.vertices) > mostTried || m.cheapestHop() != nil {
		return nil
	}
	var best *patVertex
	least := 0.0
	for _, v := range m.vertices {
		if m.has(v) {
			continue
		}
		if cost := m.try(v); best == nil || cost < least {
			best, least = v, cost
		}
	}
	return best
}

// try returns the work of the order that begins with a vertex, without taking it.
func (m *matchPlan) try(first *patVertex) float64 {
	begin, bound := len(m.ops), maps.Clone(m.bound)
	var open []*cond
	for _, c := range m.conds {
		if !c.used {
			open = append(open, c)
		}
	}
	left := slices.DeleteFunc(slices.Clone(m.hops), func(h *patHop) bool { return h.done })
	m.order(first)
	cost := m.known.cost(m.ops[begin:])
	m.ops, m.bound = m.ops[:begin], bound
	for _, c := range open {
		c.used = false
	}
	for _, h := range left {
		h.done = false
	}
	return cost
}

// flush emits the conditions whose slots are bound.
func (m *matchPlan) flush() {
	f := &Filter{}
	for _, c := range m.conds {
		if !c.used && c.needs.within(m.bound) {
			c.used = true
			if len(c.pending) > 0 {
				m.emitFilter(f)
				f = &Filter{}
				m.ops = append(m.ops, c.pending...)
			}
			f.Conds = append(f.Conds, c.expr)
		}
	}
	m.emitFilter(f)
}

func (m *matchPlan) emitFilter(f *Filter) {
	if len(f.Conds) > 0 {
		m.ops = append(m.ops, f)
	}
}

func (m *matchPlan) has(v *patVertex) bool { return m.bound[v.slot.N] }

// start emits the cheapest access to a vertex that is not bound, or to the one that is asked for;
// false if all are.
func (m *matchPlan) start(wanted *patVertex) bool {
	var best *patVertex
	var bestAccess access
	for _, v := range m.vertices {
		if m.has(v) || wanted != nil && v != wanted {
			continue
		}
		a := m.access(v)
		if best == nil || a.cost < bestAccess.cost {
			best, bestAccess = v, a
		}
	}
	if best == nil {
		return false
	}
	for _, c := range []*cond{bestAccess.cond, bestAccess.repo} {
		if c != nil {
			c.used = true
		}
	}
	m.ops = append(m.ops, bestAccess.op)
	m.bound[best.slot.N] = true
	if m.options.Plain && best.labels != nil {
		m.addCond(&HasLabels{best.slot, best.labels}, nil)
	}
	return true
}

// cheapestHop returns the next hop to follow from what is bound, nil if none is next to it.
func (m *matchPlan) cheapestHop() *patHop {
	var best *patHop
	bestCost := 0.0
	for _, h := range m.hops {
		l, r := m.has(h.left), m.has(h.right)
		switch {
		case h.done, h.old == nil && !l && !r, h.search != ast.AllPaths && !(l && r),
			h.repeat != nil && !l, !h.acceptNeeds.within(m.bound):
			continue
		}
		cost := float64(hopCost(h, l && r))
		if m.known != nil && h.old == nil {
			cost = m.growth(h, l, l && r)
		}
		if best == nil || cost < bestCost {
			best, bestCost = h, cost
		}
	}
	return best
}

func hopCost(h *patHop, into bool) int {
	cost := costHop
	if h.types.any() {
		cost *= 2
	}
	if h.variable {
		cost = costTrail
	}
	if into {
		cost /= 5
	}
	if h.old != nil {
		cost = 0
	}
	return cost
}

// growth is the cost of a hop by the statistics: how many rows come of one. Left is whether it is
// followed from its left end.
func (m *matchPlan) growth(h *patHop, left, into bool) float64 {
	from, to := h.left, h.right
	if !left {
		from, to = to, from
	}
	kinds := m.known.kinds(from.slot)
	if from.labels != nil {
		kinds = from.labels.Kinds
	}
	out := h.dir == ast.Both || (h.dir == ast.Out) == left
	in := h.dir == ast.Both || (h.dir == ast.In) == left
	cost := m.known.degree(kinds, &h.types, out, in)
	if h.variable {
		cost = max(cost, 1) * costTrail
	}
	if into {
		return cost / m.known.vertices(nil)
	}
	return cost * m.known.share(to.labels, &h.types, out, in)
}

// follow emits the step for a hop.
func (m *matchPlan) follow(h *patHop) {
	h.done = true
	unique, alone := slices.Clone(m.taken), len(m.taken) == 0
	for _, other := range m.hops {
		if overlap(h, other) {
			alone = false
			if other.done {
				unique = append(unique, other.edge)
			}
		}
	}
	from, to, reverse := h.left, h.right, false
	if !m.has(from) {
		from, to, reverse = h.right, h.left, true
	}
	out := h.dir == ast.Both || (h.dir == ast.Out) != reverse
	in := h.dir == ast.Both || (h.dir == ast.In) != reverse
	switch {
	case h.old != nil:
		m.ops = append(m.ops, m.ends(h, unique))
		m.arrive(from)
	case h.search != ast.AllPaths:
		m.ops = append(m.ops, m.shortest(h, out, in))
	case h.repeat != nil:
		m.followRepeat(h, unique)
	default:
		op := &Expand{From: from.slot, To: to.slot, Edge: h.edge, Into: m.has(to), Out: out, In: in,
			Types: h.types, Unique: unique, Variable: h.variable, Min: h.min, Max: h.max,
			Reverse: reverse, Each: h.each}
		if h.variable && m.unique && alone && h.min <= 1 && !m.options.Plain {
			m.reachIfUnread(op, h)
		}
		m.ops = append(m.ops, op)
	}
	if h.edge != nil {
		m.bound[h.edge.N] = true
	}
	m.ops = append(m.ops, m.listOps(h)...)
	for _, a := range h.lists {
		m.bound[a.To.N] = true
	}
	m.arrive(to)
}

// inGroups tells whether a search wants all paths of some lengths.
func inGroups(s ast.Search) bool { return s == ast.ShortestGroups || s == ast.AllShortestPaths }

// ends is the step for an edge that was bound before.
func (m *matchPlan) ends(h *patHop, unique []*Slot) *Ends {
	return &Ends{Edge: h.old, Copy: h.edge, Left: h.left.slot, Right: h.right.slot,
		HasLeft: m.has(h.left), HasRight: m.has(h.right) || h.left == h.right,
		Out: h.dir != ast.In, In: h.dir != ast.Out, Types: h.pattern, Unique: unique}
}

func (m *matchPlan) followRepeat(h *patHop, unique []*Slot) {
	op := h.repeat
	op.From, op.To, op.Into = h.left.slot, h.right.slot, m.has(h.right)
	op.Edges, op.Unique = h.edge, unique
	for _, g := range op.Lists {
		m.bound[g.To.N] = true
	}
	m.ops = append(m.ops, op)
}

// arrive notes that a vertex is bound and filters it by its labels.
func (m *matchPlan) arrive(v *patVertex) {
	if m.has(v) {
		return
	}
	m.bound[v.slot.N] = true
	if v.labels != nil {
		m.ops = append(m.ops, &Filter{Conds: []Expr{&HasLabels{v.slot, v.labels}}})
	}
}
