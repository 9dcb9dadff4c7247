package exec

import (
	"math"
	"slices"

	"github.com/codegraphdb/codegraph/graph"
	"github.com/codegraphdb/codegraph/query/draft"
	"github.com/codegraphdb/codegraph/query/plan"
	"github.com/codegraphdb/codegraph/query/read"
	"github.com/codegraphdb/codegraph/query/value"
)

// writeStep makes the steps of clauses that write; nil for others.
func (x *run) writeStep(op plan.Op, f flow) (step, error) {
	switch op := op.(type) {
	case *plan.Gate:
		return &gateStep{flow: f, op: op}, nil
	case *plan.Create:
		return &createStep{flow: f, op: op, need: plan.NeedOf(creationExprs(op)...)}, nil
	case *plan.Transactions:
		return newTransactionsStep(f, op)
	case *plan.Merge:
		return newMergeStep(f, op)
	case *plan.Set:
		return &setStep{flow: f, op: op, need: plan.NeedOf(itemExprs(op.Items)...)}, nil
	case *plan.Delete:
		return &deleteStep{flow: f, op: op, need: plan.NeedWhole(op.Items...)}, nil
	}
	return nil, nil
}

// gateStep holds all rows back until there are no more.
type gateStep struct {
	flow
	op    *plan.Gate
	waits []row
	held  int64
}

func (s *gateStep) push(b batch) error {
	rows := b.rows()
	charge := rowsBytes(lastRow(s.waits), rows)
	s.waits, s.held = append(s.waits, rows...), s.held+charge
	return s.x.r.Charge(charge)
}

func (s *gateStep) finish() error {
	rows := s.waits
	s.x.r.Release(s.held)
	s.waits, s.held = nil, 0
	if s.op.Relies && s.x.r.Draft != nil {
		s.x.rely(rows)
	}
	for part := range slices.Chunk(rows, read.BatchRows) {
		if err := s.pass(batchOf(part...)); err == errDone {
			break
		} else if err != nil {
			return err
		}
	}
	return s.next.finish()
}

// maxRelied bounds how many vertices a transaction relies on beside what MERGE has read.
const maxRelied = 10_000

// rely enters the vertices of rows that are going to be written for into the read set: a condition
// held for them. Those of ingest are left out, or a write would wait for the imports under way.
func (x *run) rely(rows []row) {
	seen := map[*read.Vertex]bool{}
	var ids []graph.VertexID
	for _, w := range rows {
		for _, v := range w {
			h, ok := read.VertexOf(v)
			if ok && !seen[h] && h.Props != nil && graph.IsMade(h.Props.Key) {
				seen[h] = true
				ids = append(ids, h.ID)
			}
		}
		if len(ids) > maxRelied {
			return
		}
	}
	x.r.Draft.Rely(ids)
}

// createStep makes vertices and edges.
type createStep struct {
	flow
	op   *plan.Create
	need *plan.Need
}

func creationExprs(op *plan.Create) []plan.Expr {
	var out []plan.Expr
	for _, it := range op.Items {
		switch it := it.(type) {
		case *plan.NewVertex:
			out = append(append(out, it.Props), it.Dynamic...)
		case *plan.NewEdge:
			out = append(append(out, it.Props), it.Dynamic...)
		}
	}
	return out
}

func (s *createStep) push(b batch) error {
	if err := s.x.prepare(b, s.need); err != nil {
		return err
	}
	rows := b.rows()
	for _, w := range rows {
		if err := s.x.create(s.op, w); err != nil {
			return err
		}
	}
	return s.pass(batchOf(rows...))
}

// create makes for a row what op says.
func (x *run) create(op *plan.Create, w row) error {
	x.r.Writes++
	for _, it := range op.Items {
		var err error
		switch it := it.(type) {
		case *plan.NewVertex:
			err = x.createVertex(it, w)
		case *plan.NewEdge:
			err = x.createEdge(it, w)
		case *plan.MakePath:
			w[it.To.N] = makePath(w, it)
		}
		if err != nil {
			return err
		}
	}
	return nil
}

func (x *run) createVertex(op *plan.NewVertex, w row) error {
	props, err := x.newProperties(op.Props, w)
	if err != nil {
		return err
	}
	labels, err := x.labels(op.Labels, op.Dynamic, w)
	if err != nil {
		return err
	}
	v, err := x.r.Draft.NewVertex(labels, props)
	if err != nil {
		return err
	}
	h := x.r.Vertex(v.ID)
	x.r.SetProps(h, v, true)
	w[op.To.N] = &h.Vertex
	return x.r.Charge(read.PropertyBytes(props))
}

func (x *run) createEdge(op *plan.NewEdge, w row) error {
	var ends [2]*read.Vertex
	for i, slot := range []*plan.Slot{op.From, op.Other} {
		h, ok := read.VertexOf(w[slot.N])
		if !ok || h.Deleted {
			return value.Errorf(value.EntityNotFound, value.DeletedEntityAccess,
				"cannot create a relationship: %s is not an existing node", slot.Name)
		}
		ends[i] = h
	}
	props, err := x.newProperties(op.Props, w)
	if err != nil {
		return err
	}
	id := draft.Edge{From: ends[0].ID, Type: op.Type, To: ends[1].ID}
	if len(op.Dynamic) > 0 {
		names, err := x.labels(nil, op.Dynamic, w)
		if err != nil {
			return err
		}
		if id.Type, err = value.EdgeType(names); err != nil {
			return err
		}
	}
	half, err := x.r.Draft.NewEdge(x.ctx, id, props)
	if err != nil {
		return read.SourceError(x.ctx, err)
	}
	w[op.To.N] = &read.HoldEdge(ends[0], ends[1], half).Edge
	return x.r.Charge(read.PropertyBytes(props) + value.EdgeBytes)
}

// newProperties computes the map of a pattern; nulls are not stored.
func (x *run) newProperties(e plan.Expr, w row) (graph.Properties, error) {
	if e == nil {
		return nil, nil
	}
	v, err := x.eval(e, w)
	if err != nil {
		return nil, err
	}
	c, err := assignment(v)
	return c.Set, err
}

// assignment returns the change that sets the properties of a map, a vertex or an edge: those that
// are null are taken away.
func assignment(v any) (*draft.Change, error) {
	props, ok, err := value.Properties(v)
	if err != nil {
		return &draft.Change{}, err
	}
	if !ok {
		return &draft.Change{}, value.Errorf(value.TypeError, value.InvalidArgumentType,
			"properties come from a map, a node or a relationship, not from %s", value.KindOf(v))
	}
	c := &draft.Change{Set: graph.Properties{}}
	for _, name := range sortedNames(props) {
		v := props[name]
		if v == nil {
			c.Remove = append(c.Remove, name)
			continue
		}
		if err := value.Storable(name, v); err != nil {
			return c, err
		}
		c.Set[name] = value.Store(v)
	}
	return c, nil
}

// mergeStep finds a pattern or makes it, one row after the other.
type mergeStep struct {
	flow
	op    *plan.Merge
	need  *plan.Need
	sub   *body
	found []row
	waits []batch
}

func newMergeStep(f flow, op *plan.Merge) (*mergeStep, error) {
	exprs := slices.Concat(op.Props, creationExprs(op.Create), itemExprs(op.OnMatch),
		itemExprs(op.OnCreate))
	s := &mergeStep{flow: f, op: op, need: plan.NeedOf(exprs...)}
	var err error
	s.sub, err = f.x.newBody(op.Body, (*mergeEnd)(s))
	if around := f.x.around; err == nil && around != nil {
		around.nested = append(around.nested, s.sub.keyed)
	}
	return s, err
}

// push holds rows back, as the Gate before it did, so that their keys are looked up together.
func (s *mergeStep) push(b batch) error {
	s.waits = append(s.waits, b)
	return nil
}

func (s *mergeStep) finish() error {
	waits := s.waits
	s.waits = nil
	if err := s.sub.announce(waits...); err != nil {
		return err
	}
	for _, b := range waits {
		if err := s.x.push((*mergeRows)(s), b); err != nil {
			return err
		}
	}
	return s.flow.finish()
}

// mergeRows is a mergeStep that has all its rows.
type mergeRows mergeStep

func (*mergeRows) finish() error { return nil }

func (m *mergeRows) push(b batch) error {
	s := (*mergeStep)(m)
	if err := s.x.prepare(b, s.need); err != nil {
		return err
	}
	for _, w := range b.rows() {
		if err := s.merge(w); err != nil {
			return err
		}
	}
	return s.flush()
}

func (s *mergeStep) merge(w row) error {
	if err := s.noNulls(w); err != nil {
		return err
	}
	s.found = nil
	s.x.r.Draft.Record()
	if err := s.sub.run(batchOf(w)); err != nil {
		return err
	}
	s.x.r.Draft.Recorded(len(s.found) == 0)
	s.x.rely(s.found)
	then := s.op.OnMatch
	if len(s.found) == 0 {
		then = s.op.OnCreate
		if err := s.x.create(s.op.Create, w); err != nil {
			return err
		}
		s.found = []row{w}
	}
	for _, w := range s.found {
		if err := s.x.setAll(then, w); err != nil {
			return err
		}
		if err := s.emit(w); err != nil {
			return err
		}
	}
	return nil
}

// noNulls refuses a pattern with a null or NaN property: nothing would ever match it.
func (s *mergeStep) noNulls(w row) error {
	for _, e := range s.op.Props {
		v, err := s.x.eval(e, w)
		if err != nil {
			return err
		}
		m, _ := v.(map[string]any)
		for _, name := range sortedNames(m) {
			if m[name] == nil {
				return value.Errorf(value.SemanticError, value.MergeReadOwnWrites,
					"MERGE cannot match %s: null; omit it, or set it with ON CREATE SET", name)
			}
			if f, ok := m[name].(float64); ok && math.IsNaN(f) {
				return value.Errorf(value.SemanticError, value.MergeReadOwnWrites,
					"MERGE cannot match %s: NaN, which equals nothing", name)
			}
		}
	}
	return nil
}

// mergeEnd is where the steps of a mergeStep lead.
type mergeEnd mergeStep

func (s *mergeEnd) push(b batch) error {
	s.found = append(s.found, b.rows()...)
	return nil
}

func (s *mergeEnd) finish() error { return nil }
