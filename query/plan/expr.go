package plan

import (
	"github.com/codegraphdb/codegraph/query/ast"
	"github.com/codegraphdb/codegraph/query/value"
)

// Expr is a bound expression: *Const, *Param, *Slot, *Prop, *Index, *Slice, *HasLabels, *IsVertex,
// *Unary, *Binary, *IsNull, *Call, *Case, *ListComp, *Quantifier, *Reduce, *List, *Map or *Steps.
type Expr interface{ bound() }

// VarKind is what is known of a value before the query runs.
type VarKind uint8

// The kinds of values.
const (
	Any VarKind = iota
	VertexVar
	EdgeVar
	EdgeListVar
	PathVar
)

// Const is a literal: nil, bool, int64, float64 or string.
type Const struct{ Value any }

// Param is a parameter.
type Param struct{ Name string }

// Slot is a variable: a place in the row.
type Slot struct {
	N    int
	Kind VarKind
	Name string // for people
}

// Prop is a property of a vertex or edge, or an entry of a map.
type Prop struct {
	Of     Expr
	Key    string
	Doubts bool // the schema has no such property: note whether one is found
}

// Index is list[i] or map[key].
type Index struct{ Of, Key Expr }

// Slice is list[from..to]; From and To may be nil.
type Slice struct{ Of, From, To Expr }

// HasLabels judges the labels of a vertex or the type of an edge.
type HasLabels struct {
	Of     Expr
	Labels *Labels
}

// IsVertex tells whether a variable that a pattern names again holds a vertex.
type IsVertex struct{ X *Slot }

// Unary is an operator before its operand.
type Unary struct {
	Op ast.Op
	X  Expr
}

// Binary is an operator between two operands.
type Binary struct {
	Op   ast.Op
	L, R Expr
}

// IsNull is x IS NULL, or IS NOT NULL.
type IsNull struct {
	X   Expr
	Not bool
}

// Call is the call of a function.
type Call struct {
	Fn   *value.Function
	Args []Expr
}

func (c *Call) byChance() bool { return c.Fn.Name == "rand" || c.Fn.Name == "randomUUID" }

// Case is CASE; Subject and Else may be nil.
type Case struct {
	Subject    Expr
	When, Then []Expr
	Else       Expr
	Operand    *Slot // if not nil it takes the Subject, and When are conditions
}

// ListComp is [slot IN list WHERE where | yield]; Where and Yield may be nil.
type ListComp struct {
	Slot               *Slot
	List, Where, Yield Expr
}

// Quantifier is all, any, none or single of slot IN list WHERE where. A nil Where stands for the
// elements themselves.
type Quantifier struct {
	Kind        ast.QuantifierKind
	Slot        *Slot
	List, Where Expr
}

// Reduce folds a list.
type Reduce struct {
	Acc, Slot         *Slot
	Init, List, Yield Expr
}

// List is a list of expressions.
type List struct{ Items []Expr }

// Map is a map; Keys and Values belong together.
type Map struct {
	Keys   []string
	Values []Expr
}

// Steps is an expression that needs steps before it which depend on the element of a comprehension:
// they run for each element alone.
type Steps struct {
	Ops   []Op
	Value Expr
}

func (*Const) bound()      {}
func (*Param) bound()      {}
func (*Slot) bound()       {}
func (*Prop) bound()       {}
func (*Index) bound()      {}
func (*Slice) bound()      {}
func (*HasLabels) bound()  {}
func (*IsVertex) bound()   {}
func (*Unary) bound()      {}
func (*Binary) bound()     {}
func (*IsNull) bound()     {}
func (*Call) bound()       {}
func (*Case) bound()       {}
func (*ListComp) bound()   {}
func (*Quantifier) bound() {}
func (*Reduce) bound()     {}
func (*List) bound()       {}
func (*Map) bound()        {}
func (*Steps) bound()      {}

// Children returns the operands of e in the order of the text, without nil ones. The slots that a
// comprehension binds are not operands.
func Children(e Expr) []Expr {
	var out []Expr
	add := func(list ...Expr) {
		for _, x := range list {
			if x != nil {
				out = append(out, x)
			}
		}
	}
	switch e := e.(type) {
	case *Prop:
		add(e.Of)
	case *Index:
		add(e.Of, e.Key)
	case *Slice:
		add(e.Of, e.From, e.To)
	case *HasLabels:
		add(e.Of)
	case *IsVertex:
		add(e.X)
	case *Unary:
		add(e.X)
	case *Binary:
		add(e.L, e.R)
	case *IsNull:
		add(e.X)
	case *Call:
		add(e.Args...)
	case *Case:
		add(e.Subject)
		add(e.When...)
		add(e.Then...)
		add(e.Else)
	case *ListComp:
		add(e.List, e.Where, e.Yield)
	case *Quantifier:
		add(e.List, e.Where)
	case *Reduce:
		add(e.Init, e.List, e.Yield)
	case *List:
		add(e.Items...)
	case *Map:
		add(e.Values...)
	case *Steps:
		add(e.Value)
	}
	return out
}

// slotSet is a set of slots.
type slotSet map[int]bool

// uses adds the slots that e reads.
func (s slotSet) uses(e Expr) {
	if slot, ok := e.(*Slot); ok {
		s[slot.N] = true
	}
	for _, c := range Children(e) {
		s.uses(c)
	}
	switch e := e.(type) { // what a comprehension binds itself is not read from outside
	case *ListComp:
		delete(s, e.Slot.N)
	case *Quantifier:
		delete(s, e.Slot.N)
	case *Case:
		if e.Operand != nil {
			delete(s, e.Operand.N)
		}
	case *Reduce:
		delete(s, e.Slot.N)
		delete(s, e.Acc.N)
	case *Call:
		if e.byChance() { // it differs from row to row, so it waits until all rows are there
			s[lastOfAll] = true
		}
	case *Steps: // and what its steps read is not told: they wait for everything
		s[lastOfAll] = true
		for _, op := range e.Ops {
			delete(s, op.(*Collect).To.N)
		}
	}
}

// within tells whether all slots are among bound.
func (s slotSet) within(bound slotSet) bool {
	for n := range s {
		if !bound[n] {
			return false
		}
	}
	return true
}
