package tables

import (
	"github.com/codegraphdb/codegraph/graph"
	"github.com/codegraphdb/codegraph/ingest/lang"
)

// kind of name: things of several kinds may have one name at one place.
type space uint8

const (
	ofType space = iota
	ofCall
	ofValue
	ofRoom // a namespace
	spaces // count
)

// entity is what a name stands for at one place, with all that defines it.
type entity struct {
	name  string
	space space
	kind  graph.VertexKind
	outer *entity
	defs  []*def
	adds  []*def // extensions of a type

	sym    *lang.Symbol // of the first definition; nil for what is only known by name
	key    string       // descriptors of a namespace
	far    string       // the path of what lies outside of the tree
	rooms  int          // how many parts of that are namespaces
	own    bool         // a namespace that the project owns, with everything below it
	params []string     // type parameters
	bounds []typ        // ... and what they are at least
	line   []typ        // what a type inherits from, the nearest first
	wild   []*entity    // what has its names here, too
}

// typ is what is known of a value's type: a type of the tree with its arguments, or, without an
// entity, something that holds values of the first argument's type.
type typ struct {
	ent   *entity
	args  []typ
	param int // counted from 1: the type is this parameter of ent
}

func (t typ) known() bool { return t.ent != nil || len(t.args) > 0 }

// held returns what a container holds.
func (t typ) held() typ {
	if t.ent == nil && len(t.args) > 0 {
		return t.args[0]
	}
	return typ{}
}

// with puts the arguments of on where t has parameters of its type.
func (t typ) with(on typ) typ {
	if t.param > 0 {
		if t.ent == on.ent && t.param <= len(on.args) {
			return on.args[t.param-1]
		}
		return t
	}
	if len(t.args) > 0 && len(on.args) > 0 {
		args := make([]typ, len(t.args))
		for i, a := range t.args {
			args[i] = a.with(on)
		}
		t.args = args
	}
	return t
}

// bound returns what a type parameter is at least, and other types as they are.
func (t typ) bound() typ {
	if t.param > 0 && t.param <= len(t.ent.bounds) {
		return t.ent.bounds[t.param-1]
	}
	if t.param > 0 {
		return typ{}
	}
	return t
}

// place is a name in a type or namespace.
type place struct {
	in   *entity
	name string
}

// slot holds what a name stands for at one place.
type slot [spaces]*entity

// want tells which of the things with one name is meant.
type want uint8

const (
	aValue want = iota
	aCall
	aType
	aHolder // something that has the next name in it
	aPath   // the same, in a path of namespaces and types
)

// order is what counts first where a name may mean several things.
var order = [...][spaces]space{
	aValue:  {ofValue, ofCall, ofType, ofRoom},
	aCall:   {ofCall, ofType, ofValue, ofRoom},
	aType:   {ofType, ofRoom, ofValue, ofCall},
	aHolder: {ofValue, ofType, ofRoom, ofCall},
	aPath:   {ofRoom, ofType, ofValue, ofCall},
}

func (s *slot) pick(w want) *entity {
	if s == nil {
		return nil
	}
	for _, sp := range order[w] {
		e := s[sp]
		if e == nil || (w == aType || w == aPath) && (sp == ofCall || sp == ofValue && !e.isObject()) {
			continue // a value is in no path, and is no type
		}
		return e
	}
	return nil
}

// isObject tells whether e is the only value of its type.
func (e *entity) isObject() bool { return len(e.defs) > 0 && e.defs[0].rule.object }

// mostRooms is how many namespaces are looked through that hand on names of others.
const mostRooms = 32

// inRoom returns what a name means in a namespace, or in those whose names it has, too.
func (a *analyzer) inRoom(e *entity, name []byte, w want) *entity {
	left := mostRooms
	return a.roomed(e, name, w, &left)
}

func (a *analyzer) roomed(e *entity, name []byte, w want, left *int) *entity {
	if e == nil || *left == 0 {
		return nil
	}
	*left--
	if x := a.names[place{e, string(name)}].pick(w); x != nil {
		return x
	}
	for _, next := range e.wild {
		if x := a.roomed(next, name, w, left); x != nil {
			return x
		}
	}
	return nil
}

// inType returns what a type has by a name, and the type that has it: its own, or inherited.
func (a *analyzer) inType(t typ, name []byte, w want) (*entity, typ) {
	t = t.bound()
	if t.ent == nil {
		return nil, typ{}
	}
	if x := a.names[place{t.ent, string(name)}].pick(w); x != nil {
		return x, t
	}
	for _, b := range t.ent.line {
		if x := a.names[place{b.ent, string(name)}].pick(w); x != nil {
			return x, b.with(t)
		}
	}
	return nil, typ{}
}

// isRoom tells whether e is a namespace and no type.
func (e *entity) isRoom() bool { return e.space == ofRoom }

// spaceOf returns the kind of name that a definition has.
func spaceOf(r *rule) space {
	switch {
	case r.is == Space || r.is == Module:
		return ofRoom
	case r.is == Callable:
		return ofCall
	case (r.is == Type || r.is == Extension) && !r.object:
		return ofType
	}
	return ofValue
}
