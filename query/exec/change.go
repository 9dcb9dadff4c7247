package exec

import (
	"cmp"
	"maps"
	"slices"

	"github.com/codegraphdb/codegraph/graph"
	"github.com/codegraphdb/codegraph/query/draft"
	"github.com/codegraphdb/codegraph/query/plan"
	"github.com/codegraphdb/codegraph/query/read"
	"github.com/codegraphdb/codegraph/query/value"
)

func sortedNames(m map[string]any) []string { return slices.Sorted(maps.Keys(m)) }

// setStep changes labels and properties.
type setStep struct {
	flow
	op   *plan.Set
	need *plan.Need
}

func itemExprs(items []plan.SetItem) []plan.Expr {
	var out []plan.Expr
	for i := range items {
		out = append(append(out, items[i].Of, items[i].Value), items[i].Dynamic...)
	}
	return out
}

func (s *setStep) push(b batch) error {
	if err := s.x.prepare(b, s.need); err != nil {
		return err
	}
	if err := s.hold(b); err != nil {
		return err
	}
	for _, w := range b.rows() {
		if err := s.x.setAll(s.op.Items, w); err != nil {
			return err
		}
	}
	return s.pass(b)
}

// hold reads what is going to be changed at once.
func (s *setStep) hold(b batch) error {
	var vertices []graph.VertexID
	var edges []draft.Edge
	for i := range s.op.Items {
		slot, ok := s.op.Items[i].Of.(*plan.Slot)
		if !ok {
			continue
		}
		for _, v := range b.of(slot) {
			if h, ok := read.VertexOf(v); ok && !h.Deleted {
				vertices = append(vertices, h.ID)
			} else if e, ok := read.EdgeOf(v); ok && !e.Deleted && e.CheckStored() == nil {
				edges = append(edges, e.Identity())
			}
		}
	}
	return read.SourceError(s.x.ctx, s.x.r.Draft.Hold(s.x.ctx, vertices, edges))
}

// setAll makes the changes for a row, one after the other. What is to be set on null is left out.
func (x *run) setAll(items []plan.SetItem, w row) error {
	for i := range items {
		it := &items[i]
		of, err := x.eval(it.Of, w)
		if err != nil {
			return err
		}
		if of == nil {
			continue
		}
		c, err := x.changeOf(it, w)
		if err != nil {
			return err
		}
		if err := x.change(of, c, it.ChangesLabels()); err != nil {
			return err
		}
	}
	return nil
}

// changeOf computes what an item changes.
func (x *run) changeOf(it *plan.SetItem, w row) (*draft.Change, error) {
	if it.ChangesLabels() {
		labels, err := x.labels(it.Labels, it.Dynamic, w)
		if it.Drop {
			return &draft.Change{DropLabels: labels}, err
		}
		return &draft.Change{Labels: labels}, err
	}
	key, err := x.key(it, w)
	if err != nil || it.Value == nil {
		return &draft.Change{Remove: []string{key}}, err
	}
	v, err := x.eval(it.Value, w)
	if err != nil {
		return nil, err
	}
	if it.Single {
		v = map[string]any{key: v}
	}
	c, err := assignment(v)
	if c.Replace = !it.Single && !it.Add; c.Replace {
		c.Remove = nil
	}
	return c, err
}

// key returns the property that an item changes.
func (x *run) key(it *plan.SetItem, w row) (string, error) {
	if len(it.Dynamic) == 0 {
		return it.Key, nil
	}
	v, err := x.eval(it.Dynamic[0], w)
	if err != nil {
		return "", err
	}
	return value.PropertyKey(v)
}

// labels returns the written labels with the computed ones.
func (x *run) labels(labels []string, dynamic []plan.Expr, w row) ([]string, error) {
	for _, e := range dynamic {
		v, err := x.eval(e, w)
		if err != nil {
			return nil, err
		}
		more, err := value.LabelNames(v)
		if err != nil {
			return nil, err
		}
		labels = slices.Concat(labels, more)
	}
	return labels, nil
}

// change changes a vertex or an edge.
func (x *run) change(of any, c *draft.Change, labels bool) error {
	what := "only nodes and relationships have properties that can be set, not %s"
	if labels {
		what = "only nodes have labels that can be changed, not %s"
	}
	x.r.Writes++
	if h, ok := read.VertexOf(of); ok {
		if h.Deleted {
			return deletedBefore()
		}
		p, err := h.Read(false)
		if err == nil && !graph.IsMade(p.Key) {
			err = dropNoOps(c, h, graph.IsIndexedProperty)
		}
		if err != nil {
			return err
		}
		v, err := x.r.Draft.SetVertex(x.ctx, h.ID, c)
		if err != nil {
			return read.SourceError(x.ctx, err)
		}
		h.Props = nil // its size is another one
		x.r.SetProps(h, v, true)
		return x.r.CheckMemory()
	}
	e, ok := read.EdgeOf(of)
	if !ok || labels {
		return value.Errorf(value.TypeError, value.InvalidArgumentType, what, value.KindOf(of))
	}
	if err := e.CheckStored(); err != nil {
		return err
	}
	if _, gone := e.Given(); gone {
		return deletedBefore()
	}
	if e.Identity().ID == (graph.EdgeID{}) {
		if err := dropNoOps(c, e, func(string) bool { return false }); err != nil {
			return err
		}
	}
	_, err := x.r.Draft.SetEdge(x.ctx, e.Identity(), c)
	return read.SourceError(x.ctx, err)
}

// dropNoOps leaves out of a change of an ingested element what would be refused although it changes
// nothing: removing an absent property, and setting a fixed one to its value. Any other property
// that is set stays an override, even if it equals what ingest wrote.
func dropNoOps(c *draft.Change, of interface{ LoadProperty(string) (any, error) },
	fixed func(name string) bool) (err error) {
	current := func(name string) any {
		v, failure := of.LoadProperty(name)
		err = cmp.Or(err, failure)
		return v
	}
	c.Remove = slices.DeleteFunc(c.Remove, func(name string) bool { return current(name) == nil })
	maps.DeleteFunc(c.Set, func(name string, v any) bool {
		text, ok := v.(string)
		return ok && fixed(name) && current(name) == text
	})
	return err
}

func deletedBefore() error {
	return value.Errorf(value.EntityNotFound, value.DeletedEntityAccess,
		"cannot set properties of an element that this query deleted")
}

// deleteStep deletes what the rows name, when it has seen all of them.
type deleteStep struct {
	flow
	op       *plan.Delete
	need     *plan.Need
	vertices []*read.Vertex
	edges    []draft.Edge
	seen     map[any]bool // what is in one of the lists
}

func (s *deleteStep) push(b batch) error {
	if err := s.x.prepare(b, s.need); err != nil {
		return err
	}
	for _, w := range b.rows() {
		for _, e := range s.op.Items {
			v, err := s.x.eval(e, w)
			if err != nil {
				return err
			}
			if err := s.add(v); err != nil {
				return err
			}
		}
	}
	return s.pass(b)
}

// add notes something that is to be deleted.
func (s *deleteStep) add(v any) error {
	switch v := v.(type) {
	case nil:
	case *value.Vertex:
		if h, _ := read.VertexOf(v); s.first(h) && !h.Deleted {
			s.vertices = append(s.vertices, h)
		}
	case *value.Edge:
		e, _ := read.EdgeOf(v)
		if err := e.CheckStored(); err != nil {
			return err
		}
		if _, gone := e.Given(); s.first(e.Identity()) && !gone {
			s.edges = append(s.edges, e.Identity())
		}
	case *value.Path:
		for _, u := range v.Vertices {
			if err := s.add(u); err != nil {
				return err
			}
		}
		for _, e := range v.Edges {
			if err := s.add(e); err != nil {
				return err
			}
		}
	default:
		return value.Errorf(value.TypeError, value.InvalidArgumentType,
			"only nodes, relationships and paths can be deleted, not %s", value.KindOf(v))
	}
	return nil
}

func (s *deleteStep) first(what any) bool {
	if s.seen == nil {
		s.seen = map[any]bool{}
	}
	before := s.seen[what]
	s.seen[what] = true
	return !before
}

func (s *deleteStep) finish() error {
	ids := make([]graph.VertexID, len(s.vertices))
	for i, h := range s.vertices {
		ids[i] = h.ID
	}
	err := s.x.r.Draft.Delete(s.x.ctx, ids, s.edges, s.op.Detach)
	if graph.ReasonOf(err) == graph.ReasonHasEdges {
		return value.Errorf(value.ConstraintVerificationFailed, value.DeleteConnectedNode,
			"a node cannot be deleted while it has relationships: delete them too, or write "+
				"DETACH DELETE")
	}
	if err != nil {
		return read.SourceError(s.x.ctx, err)
	}
	for _, h := range s.vertices {
		h.Deleted = true
	}
	s.x.r.Writes++
	s.vertices, s.edges, s.seen = nil, nil, nil
	return s.flow.finish()
}
