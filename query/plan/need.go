package plan

import (
	"slices"
)

// Need says what has to be fetched before expressions are computed: of which slots the vertices,
// whether with documentation, and of which slots the places of edges. Slots are sorted.
type Need struct {
	Vertices, Edges []int
	Doc             bool
}

// NeedOf returns what expressions need.
func NeedOf(exprs ...Expr) *Need {
	n := &Need{}
	for _, e := range exprs {
		n.expr(e)
	}
	return n
}

// NeedWhole returns what expressions need whose vertices and edges are given away whole.
func NeedWhole(exprs ...Expr) *Need {
	n := &Need{}
	n.Doc = true
	for _, e := range exprs {
		n.expr(e)
		n.all(e)
	}
	return n
}

// NeedRows is for rows that are returned whole.
func NeedRows(slots []int) *Need {
	slots = slices.Clone(slots)
	slices.Sort(slots)
	slots = slices.Compact(slots)
	return &Need{Vertices: slots, Edges: slots, Doc: true}
}

func (n *Need) expr(e Expr) {
	switch e := e.(type) {
	case nil, *Const, *Param, *Slot:
		return
	case *Prop:
		n.property(e)
	case *HasLabels:
		n.all(e.Of)
	case *Index:
		if c, ok := e.Key.(*Const); !ok || isText(c.Value) {
			n.all(e.Of)
			n.Doc = true
		}
	case *Call:
		switch e.Fn.Name {
		case "properties", "keys":
			n.Doc = true
			n.all(e.Args[0])
			n.places(e.Args[0])
		case "labels", "hasLabels":
			n.all(e.Args[0])
		}
	}
	n.comprehension(e)
}

func isText(v any) bool {
	_, ok := v.(string)
	return ok
}

func (n *Need) property(e *Prop) {
	n.Doc = n.Doc || e.Key == "doc"
	if e.Key == "line" {
		n.places(e.Of)
	}
	if s, ok := e.Of.(*Slot); ok && s.Kind == EdgeVar {
		return
	}
	n.all(e.Of)
}

// comprehension takes what the body needs of an element as needed of the whole list.
func (n *Need) comprehension(e Expr) {
	for _, c := range Children(e) {
		n.expr(c)
	}
	switch e := e.(type) {
	case *ListComp:
		n.element(e.Slot, e.List)
	case *Quantifier:
		n.element(e.Slot, e.List)
	case *Reduce:
		n.element(e.Slot, e.List)
		n.element(e.Acc, e.Init)
	}
}

func (n *Need) element(slot *Slot, list Expr) {
	if unmark(&n.Vertices, slot) {
		n.all(list)
	}
	if unmark(&n.Edges, slot) {
		n.places(list)
	}
}

// all marks every slot that e reads.
func (n *Need) all(e Expr) { mark(&n.Vertices, e) }

func (n *Need) places(e Expr) { mark(&n.Edges, e) }

func mark(set *[]int, e Expr) {
	if s, ok := e.(*Slot); ok {
		if at, has := slices.BinarySearch(*set, s.N); !has {
			*set = slices.Insert(*set, at, s.N)
		}
	}
	for _, c := range Children(e) {
		mark(set, c)
	}
}

func unmark(set *[]int, s *Slot) (had bool) {
	at, had := slices.BinarySearch(*set, s.N)
	if had {
		*set = slices.Delete(*set, at, at+1)
	}
	return had
}
