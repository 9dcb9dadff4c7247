package plan

import (
	"fmt"
	"slices"

	"github.com/codegraphdb/codegraph/query/ast"
	"github.com/codegraphdb/codegraph/query/parse"
)

// scope maps names to slots, in the order in which they were bound.
type scope struct {
	names []string
	slots map[string]*Slot
}

func newScope() *scope { return &scope{slots: map[string]*Slot{}} }

func (s *scope) clone() *scope {
	c := &scope{names: slices.Clone(s.names), slots: make(map[string]*Slot, len(s.slots))}
	for name, slot := range s.slots {
		c.slots[name] = slot
	}
	return c
}

func (s *scope) set(name string, slot *Slot) {
	if s.slots[name] == nil {
		s.names = append(s.names, name)
	}
	s.slots[name] = slot
}

// without is the scope but for one name.
func (s *scope) without(name string) *scope {
	c := newScope()
	for _, n := range s.names {
		if n != name {
			c.set(n, s.slots[n])
		}
	}
	return c
}

// boundSlots returns the slots of all names.
func (s *scope) boundSlots() slotSet {
	out := slotSet{}
	for _, slot := range s.slots {
		out[slot.N] = true
	}
	return out
}

// shared is what the binders of a query share.
type shared struct {
	writing bool // the statement writes somewhere
	text    string
	options *Options
	width   int // slots of the rows of this part
	calls   bool
	writes  bool // a clause since this was reset changes the graph
	merging bool // the pattern at hand is that of a MERGE
	keyed   bool // see Query.Keyed
	indexes bool // see Query.Indexes
	doubts  []Doubt
	known   *estimator // has followed the patterns so far; nil without statistics

	lookups  []*Slot       // each use of a variable, in the order of binding
	spared   map[*Slot]int // uses of a variable that need less than its whole value
	measured []*Slot       // paths of which the least length is read

	deferred []func(unread func(*Slot) bool) // see settle
}

// binder plans a part of a query, or a subquery in it: all subqueries of a part work on the same
// rows. It leaves by panicking with a *parse.Error.
type binder struct {
	*shared
	scope   *scope
	kept    *scope // variables around a subquery, which no projection in it drops
	operand *Slot  // the subject of the CASE whose conditions are being bound
	row     *Slot  // numbers the rows around a subquery; nil outside of one
	pending []Op   // steps that the expression being bound needs before it
	unique  bool   // equal rows up to the next projection count once

	agg     *grouping        // where an aggregate may stand
	repeats map[string]*Slot // expressions that stand for a column, by their text
	local   slotSet          // slots that comprehensions around here bind
	touched bool             // one of them was read
}

// fail leaves with an error at a place.
func (b *binder) fail(at ast.Span, code parse.Code, hint, format string, args ...any) {
	err := parse.ErrorAt(b.text, at, code, fmt.Sprintf(format, args...), hint)
	panic(err)
}

// slot makes a slot.
func (b *binder) slot(name string, kind VarKind) *Slot {
	b.width++
	return &Slot{N: b.width - 1, Kind: kind, Name: name}
}

// hidden makes a slot that no query can name.
func (b *binder) hidden(what string, kind VarKind) *Slot {
	return b.slot(fmt.Sprintf("%s#%d", what, b.width), kind)
}

// lookup returns the slot of a variable.
func (b *binder) lookup(at ast.Span, name string) *Slot {
	slot := b.scope.slots[name]
	if slot == nil {
		b.fail(at, parse.CodeUnsupported, "compute it in a preceding WITH",
			"variable %s cannot be used here yet", name)
	}
	b.touched = b.touched || b.local[slot.N]
	b.lookups = append(b.lookups, slot)
	return slot
}

// takePending returns the steps that the expressions bound since need, and forgets them.
func (b *binder) takePending() []Op {
	out := b.pending
	b.pending = nil
	return out
}

// subquery plans what do plans, on the same rows, with a scope of its own.
func (b *binder) subquery(s *scope, do func(inner *binder)) {
	inner := &binder{shared: b.shared, scope: s, row: b.hidden("row", Any), local: b.local}
	do(inner)
	b.touched = b.touched || inner.touched
}
