package plan

import (
	"math"
	"slices"

	"github.com/codegraphdb/codegraph/query/ast"
)

// Unbounded is the upper bound of * and *m.., which have none: what they may cost is bounded as the
// query runs.
const Unbounded = math.MaxInt32

// patVertex is a vertex of the pattern of one MATCH.
type patVertex struct {
	slot   *Slot
	labels *Labels
	bound  bool // before this MATCH
	hops   []*patHop
}

// patHop is an edge of the pattern, or a path of variable length.
type patHop struct {
	left, right *patVertex
	dir         ast.Direction
	types       Types
	pattern     *Labels // the same as it is written, for an edge that is bound already
	edge        *Slot   // nil as long as nobody asks for it
	old         *Slot   // the edge was bound before this MATCH
	variable    bool
	min, max    int
	search      ast.Search
	count       int     // of the search
	repeat      *Repeat // a repeated path; nil for an edge
	done        bool

	each        []HopFilter
	lists       []Assign  // the vertices of a repeated path that is planned as one edge
	listsOf     *MakePath // what they are taken from
	path        *MakePath // the named path that consists of this hop alone
	accept      []Op      // see Shortest.Accept
	acceptNeeds slotSet
}

// cond is a condition of WHERE or of the pattern itself.
type cond struct {
	expr    Expr
	pending []Op // steps before it
	needs   slotSet
	used    bool
	reads   []*Slot // the variables that it names, also in subqueries
	inner   bool    // written inside the pattern, so it holds before a search chooses
}

// matchPlan plans one MATCH.
type matchPlan struct {
	*binder
	vertices []*patVertex
	hops     []*patHop
	conds    []*cond
	paths    []*MakePath
	inline   []inlineProps
	wheres   []ast.Expr // written inside the pattern
	inside   bool       // the conditions at hand are
	from     int        // where in lookups the condition at hand begins
	taken    []*Slot    // lists of edges that no edge of this pattern may be in
	fresh    []*Slot    // what this MATCH binds
	ops      []Op
	bound    slotSet
}

// match plans the paths of one MATCH, or of a pattern in an expression. It returns the slots that
// the pattern binds, too.
func (b *binder) match(paths []ast.Path, where ast.Expr) ([]Op, []*Slot) {
	plain, searches := b.splitSearches(paths)
	if len(searches) > 0 {
		return b.matchSearches(plain, searches, where)
	}
	m := b.newMatch(paths)
	m.addWhere(where)
	m.run()
	if b.writing && !b.options.Plain {
		keyExpansions(m.ops)
	}
	return m.ops, m.fresh
}

func (b *binder) newMatch(paths []ast.Path) *matchPlan {
	m := &matchPlan{binder: b, bound: b.scope.boundSlots(), from: len(b.lookups)}
	for i := range paths {
		m.addPath(&paths[i])
	}
	m.from = len(b.lookups)
	return m
}

// bind makes the slot of a new name, or a hidden one for no name.
func (m *matchPlan) bind(name ast.Name, what string, kind VarKind) *Slot {
	var s *Slot
	if name.Present() {
		s = m.slot(name.Text, kind)
		m.scope.set(name.Text, s)
	} else {
		s = m.hidden(what, kind)
	}
	m.fresh = append(m.fresh, s)
	return s
}

func (m *matchPlan) addPath(p *ast.Path) {
	made := &MakePath{}
	left := m.vertex(&p.Start)
	made.Start = left.slot
	first := len(m.hops)
	for i := range p.Hops {
		var h *patHop
		switch r := p.Hops[i].Repeat; {
		case r == nil:
			h = m.hop(&p.Hops[i].Edge, left, p.Search)
		case m.singleEdge(r, m.bound):
			h = m.repeatEdge(r, left, p.Search)
		default:
			h = m.repeat(r, left)
		}
		h.count = p.Count
		h.right = m.vertex(&p.Hops[i].To)
		h.left.hops, h.right.hops = append(h.left.hops, h), append(h.right.hops, h)
		m.hops = append(m.hops, h)
		left = h.right
	}
	if p.Where != nil {
		m.wheres = append(m.wheres, p.Where)
	}
	if !p.Var.Present() {
		return
	}
	made.To = m.bind(p.Var, "path", PathVar)
	for _, h := range m.hops[first:] {
		m.needEdge(h)
		made.Edges = append(made.Edges, h.edge)
	}
	if len(p.Hops) == 1 {
		m.hops[first].path = made
	}
	m.paths = append(m.paths, made)
}

// vertex returns the vertex of a pattern: the one that its name has already, or a new one.
func (m *matchPlan) vertex(p *ast.VertexPattern) *patVertex {
	var v *patVertex
	if old := m.scope.slots[p.Var.Text]; old != nil && p.Var.Present() {
		m.lookup(p.Var.Span, p.Var.Text)
		for _, known := range m.vertices {
			if known.slot == old {
				v = known
			}
		}
		if v == nil {
			v = &patVertex{slot: old, bound: true}
			m.vertices = append(m.vertices, v)
		}
	} else {
		v = &patVertex{slot: m.bind(p.Var, "v", VertexVar)}
		m.vertices = append(m.vertices, v)
	}
	if !p.Labels.Dynamic() {
		v.labels = m.labels(v.labels, &p.Labels)
	} else {
		m.inline = append(m.inline, inlineProps{vertex: v, labels: &p.Labels})
		for i := range p.Labels.Of { // an index serves the others
			if l := &p.Labels.Of[i]; p.Labels.Op == ast.LabelAnd && l.Op == ast.LabelIs {
				v.labels = m.labels(v.labels, l)
			}
		}
	}
	if p.Props != nil {
		m.inline = append(m.inline, inlineProps{vertex: v, props: p.Props})
	}
	return v
}

func (m *matchPlan) hop(p *ast.EdgePattern, left *patVertex, search ast.Search) *patHop {
	h := &patHop{left: left, dir: p.Direction, min: 1, max: 1,
		variable: p.Length.Variable || search != ast.AllPaths, search: search}
	types := &p.Types
	if types.Dynamic() {
		m.needEdge(h)
		m.inline, types = append(m.inline, inlineProps{hop: h, labels: types}), &ast.Labels{}
	}
	h.types = m.types(types)
	if p.Length.Variable {
		h.min, h.max = lengthOf(p.Length)
	}
	if search != ast.AllPaths || h.types.Cond != nil {
		m.needEdge(h)
	}
	if p.Props != nil {
		m.needEdge(h)
		m.inline = append(m.inline, inlineProps{hop: h, props: p.Props})
	}
	if !p.Var.Present() {
		return h
	}
	if old := m.scope.slots[p.Var.Text]; old != nil {
		m.lookup(p.Var.Span, p.Var.Text)
		m.needEdge(h)
		if h.variable {
			m.addCond(&Binary{ast.Eq, h.edge, old}, nil)
			m.conds[len(m.conds)-1].inner = true
			return h
		}
		if h.old = old; types.Op != ast.NoLabels {
			h.pattern = newLabels(nil, &p.Types, m.text[p.Types.Start:p.Types.End])
		}
		return h
	}
	if h.edge == nil {
		h.edge = m.bind(p.Var, "e", h.edgeKind())
	} else {
		h.edge.Name = p.Var.Text
		m.scope.set(p.Var.Text, h.edge)
	}
	return h
}

// lengthOf returns the bounds of a length.
func lengthOf(l ast.Length) (least, most int) {
	least, most = l.Min, l.Max
	if least == ast.Unbounded {
		least = 1
	}
	if most == ast.Unbounded {
		most = Unbounded
	}
	return least, most
}

// repeat plans what one repetition of a quantified path does.
func (m *matchPlan) repeat(p *ast.Repeat, left *patVertex) *patHop {
	op := &Repeat{}
	op.Min, op.Max = lengthOf(p.Length)
	h := &patHop{left: left, dir: ast.Out, min: op.Min, max: op.Max, variable: true, repeat: op}
	m.needEdge(h)
	outer := m.scope
	path := p.Path
	if !path.Var.Present() {
		path.Var = ast.Name{Span: p.Span, Text: "round#"}
	}
	if !path.Start.Var.Present() {
		path.Start.Var = ast.Name{Span: p.Span, Text: "start#"}
	}
	m.subquery(outer.clone(), func(inner *binder) {
		op.Start = inner.slot(path.Start.Var.Text, VertexVar)
		inner.scope.set(path.Start.Var.Text, op.Start)
		sub := inner.newMatch([]ast.Path{path})
		sub.taken = []*Slot{h.edge}
		sub.addWhere(p.Where)
		sub.run()
		op.Body = &Body{Parts: [][]Op{sub.ops}, Row: inner.row}
		op.Round = inner.scope.slots[path.Var.Text]
		for _, name := range inner.scope.names[len(outer.names):] {
			if name == "round#" || name == "start#" {
				continue
			}
			from := inner.scope.slots[name]
			kind := Any
			if from.Kind == EdgeVar {
				kind = EdgeListVar
			}
			op.Lists = append(op.Lists, Gather{From: from, To: m.slot(name, kind)})
		}
	})
	for _, g := range op.Lists {
		m.scope.set(g.To.Name, g.To)
		m.fresh = append(m.fresh, g.To)
	}
	return h
}

func (h *patHop) edgeKind() VarKind {
	if h.variable {
		return EdgeListVar
	}
	return EdgeVar
}

// needEdge gives a hop a slot for its edge.
func (m *matchPlan) needEdge(h *patHop) {
	if h.edge == nil {
		h.edge = m.bind(ast.Name{}, "e", h.edgeKind())
	}
}

// overlap tells whether two hops could be the same edge.
func overlap(a, b *patHop) bool {
	return a != b && a.search == ast.AllPaths && b.search == ast.AllPaths && a.types.overlaps(&b.types)
}

// needUnique gives slots to the hops that have to be compared with others.
func (m *matchPlan) needUnique() {
	for i, a := range m.hops {
		for _, b := range m.hops[:i] {
			if overlap(a, b) {
				m.needEdge(a)
				m.needEdge(b)
			}
		}
		if len(m.taken) > 0 {
			m.needEdge(a)
		}
	}
}

// inlineProps is the map of a vertex or edge pattern, bound when all variables are known.
type inlineProps struct {
	vertex *patVertex
	hop    *patHop
	props  ast.Expr
	labels *ast.Labels // dynamic ones, instead of props
}

// addLabelTest turns dynamic labels or types into a condition.
func (m *matchPlan) addLabelTest(in inlineProps) {
	var test Expr
	switch {
	case in.vertex != nil:
		test = m.labelTest(in.vertex.slot, in.labels)
	case in.hop.variable:
		each := m.slot("e", EdgeVar)
		test = &Quantifier{Kind: ast.AllOf, Slot: each, List: in.hop.edge,
			Where: m.labelTest(each, in.labels)}
	default:
		test = m.labelTest(in.hop.edge, in.labels)
	}
	m.addCond(test, m.takePending())
}

// addProps turns the maps of patterns into conditions.
func (m *matchPlan) addProps() {
	inline, wheres := m.inline, m.wheres
	m.inline, m.wheres, m.inside, m.from = nil, nil, true, len(m.lookups)
	defer func() { m.inside = false }()
	for _, in := range inline {
		if in.labels != nil {
			m.addLabelTest(in)
			continue
		}
		for _, x := range in.props.(*ast.Map).Entries {
			if in.vertex != nil {
				prop := &Prop{in.vertex.slot, x.Key.Text, m.checkProperty(VertexVar, x.Key)}
				m.addCond(&Binary{ast.Eq, prop, m.expr(x.Value)}, m.takePending())
				continue
			}
			doubts := m.checkProperty(EdgeVar, x.Key)
			value := m.expr(x.Value)
			prop := &Prop{in.hop.edge, x.Key.Text, doubts}
			var cond Expr = &Binary{ast.Eq, prop, value}
			if in.hop.variable {
				each := m.slot("e", EdgeVar)
				prop.Of = each
				cond = &Quantifier{Kind: ast.AllOf, Slot: each, List: in.hop.edge, Where: cond}
			}
			m.addCond(cond, m.takePending())
		}
	}
	for _, where := range wheres {
		m.addWhere(where)
	}
}

// addTypes adds the conditions on types that a source cannot judge.
func (m *matchPlan) addTypes() {
	m.inside = true
	defer func() { m.inside = false }()
	for _, h := range m.hops {
		switch {
		case h.types.Cond == nil:
		case h.variable:
			each := m.slot("e", EdgeVar)
			m.addCond(&Quantifier{Kind: ast.AllOf, Slot: each, List: h.edge,
				Where: &HasLabels{each, h.types.Cond}}, nil)
		default:
			m.addCond(&HasLabels{h.edge, h.types.Cond}, nil)
		}
	}
}

// addWhere splits WHERE at its ANDs. A condition on the labels of a new vertex goes to the vertex.
func (m *matchPlan) addWhere(where ast.Expr) {
	if m.inline != nil || m.wheres != nil {
		m.addProps() // first, as they are written before
	}
	if where == nil {
		return
	}
	if and, ok := where.(*ast.Binary); ok && and.Op == ast.And {
		m.addWhere(and.Left)
		m.addWhere(and.Right)
		return
	}
	if has, ok := where.(*ast.HasLabels); ok && !has.Labels.Dynamic() {
		if name, ok := has.Of.(*ast.Variable); ok {
			of := m.scope.slots[name.Name]
			i := slices.IndexFunc(m.vertices, func(v *patVertex) bool { return v.slot == of && !v.bound })
			if i >= 0 {
				m.vertices[i].labels = m.labels(m.vertices[i].labels, &has.Labels)
				return
			}
		}
	}
	m.from = len(m.lookups)
	e := m.expr(where)
	m.addCond(e, m.takePending())
}

// addCond adds a condition. One that needs steps before it waits for the whole pattern.
func (m *matchPlan) addCond(e Expr, pending []Op) {
	c := &cond{expr: e, pending: pending, needs: slotSet{}, inner: m.inside,
		reads: m.lookups[m.from:]}
	m.from = len(m.lookups)
	c.needs.uses(e)
	for _, op := range pending {
		c.needs[lastOfAll] = true
		if sub, ok := op.(*Collect); ok {
			delete(c.needs, sub.To.N)
		}
	}
	if m.options.Plain {
		c.needs[lastOfAll] = true
	}
	m.conds = append(m.conds, c)
}

// lastOfAll is a slot that is bound when the whole pattern is.
const lastOfAll = -1
