package plan

import (
	"github.com/codegraphdb/codegraph/graph"
	"github.com/codegraphdb/codegraph/query/ast"
)

// access is a way to find a vertex without coming from another one.
type access struct {
	op   Op
	cost int
	cond *cond // what the access takes care of; nil if it has to be checked again
	repo *cond
}

// access returns the cheapest way to find v.
func (m *matchPlan) access(v *patVertex) access {
	best := v.labelAccess()
	if m.known != nil {
		best.cost = int(m.known.vertices(v.labels))
	}
	if m.options.Plain {
		best.op = &LabelScan{To: v.slot}
		return best
	}
	for _, c := range m.conds {
		if c.used || len(c.pending) > 0 {
			continue
		}
		if a, ok := m.condAccess(v, c); ok && a.cost < best.cost {
			best = a
		}
	}
	if keyed, ok := m.keyAccess(v, best); ok {
		return keyed
	}
	if scan, ok := best.op.(*LabelScan); ok {
		if scan.Join = m.joinKeys(v); scan.Join == nil {
			scan.Join = m.memberKey(v)
		}
		if len(scan.Join) > 0 {
			best.cost = min(best.cost, costName)
		}
	}
	repo := m.repoCond(v)
	if repo == nil {
		return best
	}
	value := repo.expr.(*Binary)
	other := value.R
	if isProp(value.R, v, "repo") {
		other = value.L
	}
	switch op := best.op.(type) {
	case *LabelScan:
		op.Repo, best.repo = other, repo
	case *IndexScan:
		op.Repo, best.repo = other, repo
	}
	return best
}

// labelAccess finds v by its labels.
func (v *patVertex) labelAccess() access {
	op := &LabelScan{To: v.slot, Labels: v.labels}
	if v.labels == nil {
		return access{op: op, cost: costAll}
	}
	return access{op: op, cost: v.labels.Find.cost}
}

// joinKeys returns the conditions that equate something of v alone with something of the rows.
func (m *matchPlan) joinKeys(v *patVertex) (keys []JoinKey) {
	for _, c := range m.conds {
		e, ok := c.expr.(*Binary)
		if c.used || len(c.pending) > 0 || !ok || e.Op != ast.Eq {
			continue
		}
		for _, k := range []JoinKey{{Own: e.L, Row: e.R}, {Own: e.R, Row: e.L}} {
			if m.joins(v, k) {
				keys = append(keys, k)
			}
		}
	}
	return keys
}

// memberKey returns a condition that looks for something of v in a list of the rows, if there is
// one. It is for statements that write, whose scans cannot run on the shards.
func (m *matchPlan) memberKey(v *patVertex) []JoinKey {
	for _, c := range m.conds {
		e, ok := c.expr.(*Binary)
		if !m.writing || c.used || len(c.pending) > 0 || !ok || e.Op != ast.MemberOf {
			continue
		}
		if k := (JoinKey{Own: e.L, Row: e.R, Many: true}); m.joins(v, k) {
			return []JoinKey{k}
		}
	}
	return nil
}

func (m *matchPlan) joins(v *patVertex, k JoinKey) bool {
	own, other := slotSet{}, slotSet{}
	own.uses(k.Own)
	other.uses(k.Row)
	return len(own) == 1 && own[v.slot.N] && len(other) > 0 && other.within(m.bound)
}

// kindCost is about how many vertices of a kind there are among a million.
func kindCost(k graph.VertexKind) int {
	switch k {
	case graph.Repository:
		return 10
	case graph.Package:
		return 2_000
	case graph.Directory, graph.Module, graph.Interface, graph.Enum:
		return 5_000
	case graph.File, graph.Class, graph.Constructor, graph.TypeAlias:
		return 15_000
	case graph.Struct, graph.EnumMember:
		return 30_000
	case graph.Constant, graph.Variable:
		return 60_000
	}
	return 150_000
}

// isProp tells whether e is a property of v.
func isProp(e Expr, v *patVertex, key string) bool {
	p, ok := e.(*Prop)
	return ok && p.Of == Expr(v.slot) && p.Key == key
}

// repoCond returns the condition v.repo = something that is bound.
func (m *matchPlan) repoCond(v *patVertex) *cond {
	if v.labels.free() {
		return nil // Cypher may have given it a property of that name
	}
	for _, c := range m.conds {
		e, ok := c.expr.(*Binary)
		if c.used || !ok || e.Op != ast.Eq {
			continue
		}
		if isProp(e.L, v, "repo") && m.ready(e.R) || isProp(e.R, v, "repo") && m.ready(e.L) {
			return c
		}
	}
	return nil
}

// ready tells whether e can be computed from what is bound.
func (m *matchPlan) ready(e Expr) bool {
	needs := slotSet{}
	needs.uses(e)
	return needs.within(m.bound)
}

// condAccess returns the access to v that a condition allows.
func (m *matchPlan) condAccess(v *patVertex, c *cond) (access, bool) {
	e, ok := c.expr.(*Binary)
	if !ok {
		return access{}, false
	}
	many := false
	left, right := e.L, e.R
	switch e.Op {
	case ast.Eq:
		if !refersTo(left, v) {
			left, right = right, left
		}
	case ast.MemberOf:
		many = true
	case ast.StartsWith, ast.Contains, ast.EndsWith:
	default:
		return access{}, false
	}
	if !m.ready(right) || !refersTo(left, v) {
		return access{}, false
	}
	if _, ok := left.(*Call); ok {
		if e.Op != ast.Eq && !many {
			return access{}, false
		}
		return access{op: &Seek{To: v.slot, By: right, Many: many, Labels: v.labels}, cost: costSeek,
			cond: c}, true
	}
	if key := left.(*Prop).Key; e.Op == ast.Eq || many {
		a, ok := v.equalAccess(key, right, many)
		if _, seek := a.op.(*Seek); seek {
			a.cond = c
		}
		return a, ok
	} else if key != "name" {
		return access{}, false
	}
	scan := &IndexScan{To: v.slot, Index: graph.IndexName, By: right, Labels: v.labels}
	if e.Op == ast.StartsWith {
		scan.Match = graph.MatchPrefix
		return access{op: scan, cost: costPrefix}, true
	}
	scan.Match = graph.MatchSubstring
	return access{op: scan, cost: costSubstring}, true
}

// equalAccess is for a property that is equal to something, or in a list. But for the name, the
// indexes have what ingest gave: a label of Cypher's own is the shorter way to the rest.
func (v *patVertex) equalAccess(key string, by Expr, many bool) (access, bool) {
	if key == "key" && !v.labels.free() {
		return access{op: &Seek{To: v.slot, Key: true, By: by, Many: many, Labels: v.labels},
			cost: costSeek}, true
	}
	scan := &IndexScan{To: v.slot, Index: graph.IndexName, By: by, Many: many, Labels: v.labels}
	switch {
	case key == "name":
		return access{op: scan, cost: costName}, true
	case v.labels.free():
	case key == "qualified_name":
		scan.Qualified = true
		return access{op: scan, cost: costPath}, true
	case key == "path" && v.labels != nil && v.labels.Find.Kinds == graph.NewKindSet(graph.File):
		scan.Index, scan.Base = graph.IndexPath, true
		return access{op: scan, cost: costPath}, true
	}
	return access{}, false
}

// refersTo tells whether e is a property or the id of v.
func refersTo(e Expr, v *patVertex) bool {
	switch e := e.(type) {
	case *Prop:
		return e.Of == Expr(v.slot)
	case *Call:
		return (e.Fn.Name == "id" || e.Fn.Name == "elementId") && e.Args[0] == Expr(v.slot)
	}
	return false
}
