package plan

import "slices"

// settle makes the choices that depend on whether later clauses read a variable. Out are the slots
// that the part returns.
func (b *binder) settle(out []*Slot) {
	uses := map[*Slot]int{}
	for _, s := range slices.Concat(b.lookups, out) {
		uses[s]++
	}
	for _, choose := range b.deferred {
		choose(func(s *Slot) bool { return uses[s] <= b.spared[s] })
	}
	b.lookups, b.deferred = nil, nil
}

// spareShortest notes min(length(p)) and min(size(edges)), for which one shortest path to each end
// is as good as all paths.
func (b *binder) spareShortest(a *Agg) {
	if a.Fn.Name != "min" {
		return
	}
	if c, ok := a.Args[0].(*Call); ok && (c.Fn.Name == "length" || c.Fn.Name == "size") {
		if s, ok := c.Args[0].(*Slot); ok && (s.Kind == PathVar || s.Kind == EdgeListVar) {
			b.spared[s]++
			b.measured = append(b.measured, s)
		}
	}
}

// dropIfUnread has prune remove a path that nobody reads.
func (m *matchPlan) dropIfUnread(p *MakePath) {
	m.deferred = append(m.deferred, func(unread func(*Slot) bool) {
		p.unused = m.spared[p.To] > 0 && unread(p.To) && !slices.Contains(m.measured, p.To)
	})
}

// reachIfUnread makes a search of a step whose duplicates do not count, unless its paths are read.
func (m *matchPlan) reachIfUnread(op *Expand, h *patHop) {
	if h.edge == nil {
		op.Reach = true
		return
	}
	if slices.ContainsFunc(m.conds, func(c *cond) bool { return c.needs[h.edge.N] }) {
		return
	}
	slots := []*Slot{h.edge}
	for _, a := range h.lists {
		slots = append(slots, a.To)
	}
	for _, p := range m.paths {
		if slices.Contains(p.Edges, h.edge) {
			slots = append(slots, p.To)
		}
	}
	m.deferred = append(m.deferred, func(unread func(*Slot) bool) {
		op.Reach = !slices.ContainsFunc(slots, func(s *Slot) bool { return !unread(s) })
		measured := func(s *Slot) bool { return slices.Contains(m.measured, s) }
		if op.Reach && !slices.ContainsFunc(slots, measured) {
			op.Edge = nil
		}
	})
}

// prune removes the steps that settle has left without a purpose.
func prune(ops []Op) []Op {
	return slices.DeleteFunc(ops, func(op Op) bool {
		path, isPath := op.(*MakePath)
		project, isProject := op.(*Project)
		return isPath && path.unused || isProject && len(project.Items) == 0
	})
}

// plainReach returns op if it is a directed search for ends alone.
func plainReach(op Op) *Expand {
	if x, ok := op.(*Expand); ok && x.Reach && !x.Into && x.Edge == nil && x.Out != x.In {
		return x
	}
	return nil
}

// stopAtFirst makes the search at the end of an EXISTS stop at the first end that will do.
func stopAtFirst(b *Body) {
	for i, ops := range b.Parts {
		ops = prune(ops)
		b.Parts[i] = ops
		at := len(ops) - 1
		for at >= 0 && isOp[*Project](ops[at]) { // of a RETURN, which nobody reads
			at--
		}
		until, needs := []Expr{}, slotSet{}
		for ; at >= 0 && (isOp[*Filter](ops[at]) || isOp[*MakePath](ops[at])); at-- {
			until = append(slices.Clone(operands(ops[at])), until...)
			if p, ok := ops[at].(*MakePath); ok && slices.ContainsFunc(until, func(e Expr) bool {
				needs.uses(e)
				return needs[p.To.N]
			}) {
				return
			}
		}
		for _, e := range until {
			needs.uses(e)
		}
		if at >= 0 && plainReach(ops[at]) != nil && !needs[lastOfAll] && b.Distinct == nil {
			plainReach(ops[at]).Until, b.Parts[i] = until, ops[:at+1]
		}
	}
}

func isOp[T Op](op Op) bool {
	_, ok := op.(T)
	return ok
}

// shareReach lets the searches of all rows share what they have seen, where only the set of their
// ends is wanted.
func shareReach(ops []Op) []Op {
	for i, op := range ops {
		if x := plainReach(op); x != nil && x.Max == Unbounded && len(OuterSlots(x)) == 0 {
			x.Shared = onlyEnds(ops[i+1:], x.To)
		}
	}
	return ops
}

// onlyEnds reports whether steps read nothing but a slot until they drop duplicates.
func onlyEnds(ops []Op, end *Slot) bool {
	known := slotSet{end.N: true}
	for _, op := range ops {
		needs := slotSet{}
		for _, e := range operands(op) {
			needs.uses(e)
		}
		if !needs.within(known) {
			return false
		}
		switch op := op.(type) {
		case *Filter:
		case *Project:
			for _, a := range op.Items {
				known[a.To.N] = true
			}
		default:
			return isOp[*Distinct](op) || isOp[*Aggregate](op)
		}
	}
	return false
}

// OuterSlots returns the slots of the row that the conditions of an Expand read, sorted.
func OuterSlots(op *Expand) []int {
	needs := slotSet{}
	for _, f := range op.Each {
		needs.uses(f.Cond)
		for _, s := range []*Slot{f.Left, f.Edge, f.Right} {
			if s != nil {
				delete(needs, s.N)
			}
		}
	}
	for _, e := range op.Until {
		needs.uses(e)
		delete(needs, op.To.N)
	}
	var out []int
	for n := range needs {
		out = append(out, n)
	}
	slices.Sort(out)
	return out
}
