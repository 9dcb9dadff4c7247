package plan

import (
	"github.com/codegraphdb/codegraph/query/ast"
)

// Gate holds all rows back until the steps before it are done with them. One stands on each side of
// a clause that writes: so each clause sees all that the clauses before it changed, for all rows.
type Gate struct {
	Relies bool // what comes next writes for the rows because conditions held for them
}

// Create makes vertices, edges and paths for each row, in this order: *NewVertex, *NewEdge,
// *MakePath.
type Create struct{ Items []Op }

// NewVertex makes a vertex. Props, if not nil, gives its properties.
type NewVertex struct {
	To      *Slot
	Labels  []string
	Dynamic []Expr // give more labels
	Props   Expr
}

// NewEdge makes an edge.
type NewEdge struct {
	To          *Slot
	From, Other *Slot
	Type        string
	Dynamic     []Expr // gives the type instead
	Props       Expr
}

// Merge looks for a pattern for each row, one row after the other, and makes it where it is
// nowhere. A row goes on with each place where it was found, or with what was made.
type Merge struct {
	Body              *Body
	Create            *Create
	Props             []Expr // maps in the pattern: none of their values may be null
	OnMatch, OnCreate []SetItem
}

// Set changes vertices and edges.
type Set struct{ Items []SetItem }

// SetItem is one change of what Of gives; on null it does nothing.
type SetItem struct {
	Of      Expr
	Labels  []string // to add or, with Drop, to take away; else Value is assigned
	Dynamic []Expr   // give more labels, or the key
	Drop    bool
	Key     string // a single property, if Single
	Single  bool
	Add     bool // Value changes only the properties that it has
	Value   Expr // nil takes the property away
}

// Delete deletes vertices, edges and paths: those of all rows at once.
type Delete struct {
	Items  []Expr
	Detach bool
}

func (*Gate) step()      {}
func (*Create) step()    {}
func (*NewVertex) step() {}
func (*NewEdge) step()   {}
func (*Merge) step()     {}
func (*Set) step()       {}
func (*Delete) step()    {}

// write plans a clause that changes the graph, after the steps that there are.
func (b *binder) write(ops []Op, c ast.Clause) []Op {
	b.writes = true
	var op Op
	switch c := c.(type) {
	case *ast.Create:
		op = b.create(c.Paths, b.scope.boundSlots())
	case *ast.Merge:
		op = b.merge(c)
	case *ast.Set:
		op = &Set{b.setItems(c.Items)}
	case *ast.Remove:
		op = &Set{b.removeItems(c.Items)}
	case *ast.Delete:
		op = &Delete{b.exprs(c.Items), c.Detach}
	}
	return gated(append(ops, b.takePending()...), op)
}

// gated adds a step that writes, with a Gate on each side.
func gated(ops []Op, op Op) []Op {
	if len(ops) > 0 {
		if _, closed := ops[len(ops)-1].(*Gate); !closed {
			ops = append(ops, &Gate{Relies: true})
		}
	}
	return append(ops, op, &Gate{})
}

// creation plans what patterns make. There are the slots of what is there already.
type creation struct {
	*binder
	there slotSet
	op    Create
}

func (b *binder) create(paths []ast.Path, there slotSet) *Create {
	c := &creation{binder: b, there: there}
	for i := range paths {
		p := &paths[i]
		path := &MakePath{Start: c.vertex(&p.Start)}
		left := path.Start
		for j := range p.Hops {
			h := &p.Hops[j]
			right := c.vertex(&h.To)
			path.Edges = append(path.Edges, c.edge(&h.Edge, left, right))
			left = right
		}
		if p.Var.Present() {
			path.To = c.named(p.Var, "path", PathVar)
			c.op.Items = append(c.op.Items, path)
		}
	}
	return &c.op
}

// named returns the slot of a name, or a hidden one.
func (c *creation) named(name ast.Name, what string, kind VarKind) *Slot {
	if !name.Present() {
		return c.hidden(what, kind)
	}
	if slot := c.scope.slots[name.Text]; slot != nil {
		return slot
	}
	slot := c.slot(name.Text, kind)
	c.scope.set(name.Text, slot)
	return slot
}

func (c *creation) vertex(p *ast.VertexPattern) *Slot {
	slot := c.named(p.Var, "v", VertexVar)
	if c.there[slot.N] {
		return slot
	}
	labels, dynamic, _ := p.Labels.List()
	c.op.Items = append(c.op.Items, &NewVertex{To: slot, Labels: labels, Dynamic: c.exprs(dynamic),
		Props: c.optional(p.Props)})
	c.there[slot.N] = true
	return slot
}

// edge makes an edge. Without a direction, as MERGE allows, it leads onwards.
func (c *creation) edge(p *ast.EdgePattern, left, right *Slot) *Slot {
	_, dynamic, _ := p.Types.List()
	op := &NewEdge{To: c.named(p.Var, "e", EdgeVar), From: left, Other: right,
		Type: p.Types.Name.Text, Dynamic: c.exprs(dynamic),
		Props: c.optional(p.Props)}
	if p.Direction == ast.In {
		op.From, op.Other = right, left
	}
	c.op.Items = append(c.op.Items, op)
	return op.To
}

func (b *binder) merge(c *ast.Merge) Op {
	op := &Merge{}
	there := b.scope.boundSlots()
	ast.PathExprs(&c.Path, func(e ast.Expr) { op.Props = append(op.Props, b.expr(e)) })
	before := b.takePending()
	b.subquery(b.scope, func(inner *binder) {
		b.merging = true
		ops, _ := inner.match([]ast.Path{c.Path}, nil)
		b.merging = false
		op.Body = &Body{Parts: [][]Op{ops}, Row: inner.row}
	})
	op.Create = b.create([]ast.Path{c.Path}, there)
	op.OnMatch, op.OnCreate = b.setItems(c.OnMatch), b.setItems(c.OnCreate)
	b.pending = append(before, b.pending...)
	return op
}

func (b *binder) setItems(items []ast.SetItem) []SetItem {
	var out []SetItem
	for i := range items {
		it := &items[i]
		item := b.target(it.Target)
		item.Add, item.Value = it.Add, b.optional(it.Value)
		out = append(out, item)
	}
	return out
}

func (b *binder) removeItems(items []ast.Expr) []SetItem {
	var out []SetItem
	for _, it := range items {
		item := b.target(it)
		item.Drop = !item.Single
		out = append(out, item)
	}
	return out
}

// target binds what SET or REMOVE changes.
func (b *binder) target(e ast.Expr) SetItem {
	switch e := e.(type) {
	case *ast.HasLabels:
		labels, dynamic, _ := e.Labels.List()
		return SetItem{Of: b.expr(e.Of), Labels: labels, Dynamic: b.exprs(dynamic)}
	case *ast.Property:
		return SetItem{Of: b.expr(e.Of), Key: e.Key.Text, Single: true}
	case *ast.Index:
		return SetItem{Of: b.expr(e.Of), Dynamic: []Expr{b.expr(e.Key)}, Single: true}
	}
	return SetItem{Of: b.expr(e)}
}

// ChangesLabels reports whether the item is about labels, not properties.
func (it *SetItem) ChangesLabels() bool { return !it.Single && it.Value == nil }
