package tables

import (
	"slices"

	"github.com/codegraphdb/codegraph/graph"
	"github.com/codegraphdb/codegraph/ingest/flow"
	"github.com/codegraphdb/codegraph/ingest/lang"
)

// walker finds out what places stand for: of a whole file while its facts are written, and of
// pieces of outlines while Link finds types. It says nothing then.
type walker struct {
	*analyzer
	f   *file
	t   *lang.Tree
	out *lang.Facts // nil in Link
	state
	locals flow.Locals[local]
	given  []typ // the types of arguments of the calls around
	notes  lang.Comments
	latest lang.Scope // the last field or variable
	lead   int        // the first annotation before what is looked at
	fars   map[string]*entity
	scopes map[string]lang.Scope // by key, of what has a vertex
}

// state is what the place that is looked at lies in.
type state struct {
	in       *entity // a type or namespace
	nearest  *entity // the innermost namespace
	self     typ
	from     lang.Scope
	def      *def   // the one that from stands for, nil for the file
	header   bool   // it is part of a signature
	branches uint32 // in the function so far
	elem     typ    // what the function is called with that an argument may be
	held     typ    // the type argument of the call around
	subject  typ    // what is compared with patterns
}

// value is what an expression stands for.
type value struct {
	ent   *entity // what it names; nil if that is not known, or nothing
	typ   typ     // its type; of a type's name, that type
	on    typ     // what has the thing that it names, by its type
	at    int     // where the name stands, 0 if there is none
	local bool    // only the code around knows it
	named bool    // it is a type or namespace, not a value
	calls bool    // a name that calls what it names
	apart bool    // it is known to be no part of the tree, or to belong to what is none
}

// inside returns a walker for what lies in a definition's surroundings, or in itself.
func (a *analyzer) inside(d *def, itself bool) *walker {
	w := &walker{analyzer: a, f: d.f, t: d.f.outline, state: state{in: d.f.scope, nearest: d.f.scope}}
	var around []*def
	if itself {
		around = append(around, d)
	}
	for i := d.in; i >= 0; i = d.f.defs[i].in {
		around = append(around, d.f.defs[i])
	}
	for _, o := range slices.Backward(around) {
		w.goInto(o, o.stub)
	}
	return w
}

// goInto goes into a definition that stands at i.
func (w *walker) goInto(d *def, i int) {
	if d.ent == nil || d.ent.space == ofValue && !d.rule.object {
		return
	}
	if d.ent.space == ofCall { // function A.f() is a method, though it does not stand in A
		if o := d.ent.outer; d.in < 0 && !o.isRoom() {
			w.self = typ{ent: o}
		}
		return
	}
	w.in = d.ent
	if d.ent.isRoom() {
		w.nearest = d.ent
		return
	}
	w.self = typ{ent: d.ent}
	for k := range d.ent.params {
		w.self.args = append(w.self.args, typ{ent: d.ent, param: k + 1})
	}
	if d.adds {
		w.renamed(d, i)
	}
}

// renamed binds the names that an extension has for the parameters of its type: impl<U> Box<U>.
func (w *walker) renamed(d *def, i int) {
	w.eachRenamed(d.rule.of.In(w.t, i), d.ent, func(name []byte, k int) {
		w.locals.Add(name, local{typ: typ{ent: d.ent, param: k + 1}, named: true})
	})
}

// eachRenamed calls visit for the names that stand at i for the parameters of a generic type.
func (w *walker) eachRenamed(i int, e *entity, visit func(name []byte, k int)) {
	r := w.rule(w.t, i)
	if r.is != Generic {
		return
	}
	k := 0
	for c := range w.t.Kids(r.args.In(w.t, i)) {
		if w.rule(w.t, c).is == Name && k < len(e.params) {
			visit(w.t.Bytes(c), k)
		}
		k++
	}
}

// find returns what a name on its own means, and the type that has it if one does.
func (w *walker) find(name []byte, want want) (*entity, typ) {
	for e := w.in; e != nil && !e.isRoom(); e = e.outer {
		far := e != w.in && w.rules.fields && !isConstant(name) // a method of Ruby sees its own type's
		if want == aType || w.rules.implicit && !far {
			if x, on := w.inType(w.around(e), name, want); x != nil {
				return x, on
			}
		}
	}
	if !w.rules.reexports {
		if x := w.names[place{w.f.names, string(name)}].pick(want); x != nil {
			return x, typ{}
		}
	}
	for e := w.nearest; e != nil; e = e.outer {
		if x := w.inRoom(e, name, want); x != nil {
			return x, typ{}
		}
		if !w.rules.outward {
			break
		}
	}
	if x := w.inRoom(w.f.names, name, want); x != nil {
		return x, typ{}
	}
	if w.rules.global || want == aPath || want == aHolder {
		if x := w.inRoom(w.root, name, want); x != nil {
			return x, typ{}
		}
	}
	x := w.names[place{w.builtin, string(name)}].pick(want)
	if x != nil && x.far != "" && (want == aValue || want == aCall) {
		return nil, typ{} // a package has the name, which is no function
	}
	return x, typ{}
}

// around returns the type of the value that code inside of a type belongs to.
func (w *walker) around(e *entity) typ {
	if e == w.self.ent {
		return w.self
	}
	return typ{ent: e}
}

// parameter returns the type parameter of a type around, if a name is one.
func (w *walker) parameter(name []byte) (typ, bool) {
	for e := w.in; e != nil && !e.isRoom(); e = e.outer {
		for k, p := range e.params {
			if p == string(name) {
				return typ{ent: e, param: k + 1}, true
			}
		}
	}
	return typ{}, false
}

// named returns what the name at i stands for.
func (w *walker) named(i int, want want) value {
	name := bare(w.t.Bytes(i))
	switch {
	case w.rules.flat && w.behindDot(i):
		return value{}
	case w.sets.selfName[string(name)]:
		return value{typ: w.self}
	case string(name) == "super" && w.rules.selfName != "":
		return value{typ: w.above()}
	case w.sets.selfType[string(name)]:
		return value{typ: w.self, named: true}
	}
	if x := w.locals.Get(name); x != nil {
		return value{ent: x.ent, typ: x.typ, at: i, local: x.ent == nil, named: x.named}
	}
	if want == aType || want == aPath {
		if t, ok := w.parameter(name); ok {
			return value{typ: t, at: i, local: true, named: true}
		}
	}
	e, on := w.find(name, want)
	if w.rules.fields && e != nil && e.kind == graph.Field { // @name does not hide the method name
		if method, of := w.find(name, aCall); method != nil {
			e, on = method, of
		}
	}
	switch {
	case e != nil:
		return w.valueOf(e, on, i, want)
	case !w.sets.Known[string(name)] && want == aPath && w.rules.reexports && w.far != nil:
		return w.valueOf(w.farther(nil, name), typ{}, i, want) // a package
	}
	return value{at: i, apart: w.sets.Known[string(name)]}
}

// valueOf returns what a place stands for that names e.
func (w *walker) valueOf(e *entity, on typ, i int, want want) value {
	v := value{ent: e, on: on, at: i}
	switch {
	case e.far != "" || e.isRoom():
		v.named, v.typ = true, typ{ent: e}
	case e.space == ofType:
		v.named, v.typ = true, w.meant(e)
	case len(e.defs) == 0:
	case e.isObject():
		v.typ = typ{ent: e}
	case e.space == ofValue || w.rules.bare && want != aCall:
		for _, d := range e.defs {
			if v.typ = w.typeOf(d).with(on); v.typ.known() {
				break
			}
		}
	}
	return v
}

// meant returns the type that a type's name stands for: an alias stands for another one.
func (w *walker) meant(e *entity) typ {
	if e.kind == graph.TypeAlias && len(e.defs) > 0 {
		if t := w.typeOf(e.defs[0]); t.known() {
			return t
		}
	}
	return typ{ent: e}
}

// member returns what the name at i stands for in what has it.
func (w *walker) member(obj value, i int, want want) value {
	if i == 0 {
		return value{}
	}
	if r := w.rule(w.t, i); r.is == Generic {
		w.typesIn(r.args.In(w.t, i))
		i = r.of.In(w.t, i)
	}
	if w.base.DropReceivers && !obj.named {
		obj.typ = typ{}
	}
	v := value{at: i, on: obj.typ}
	name := bare(w.t.Bytes(i))
	switch e := obj.typ.ent; {
	case e == nil:
		v.typ, v.apart = w.container(obj.typ, name), obj.apart || len(obj.typ.args) > 0
	case e.far != "":
		if x, on := w.inType(obj.typ, name, want); x != nil { // the tree adds to it
			return w.valueOf(x, on, i, want)
		}
		if v.ent = w.farther(e, name); obj.named && want == aPath { // more segments follow
			return w.valueOf(v.ent, typ{}, i, want)
		}
	case e.isRoom() && obj.named:
		if w.rules.reexports && string(name) == "super" {
			return w.valueOf(e.outer, typ{}, i, want)
		}
		if x := w.inRoom(e, name, want); x != nil {
			return w.valueOf(x, typ{}, i, want)
		}
	default:
		if x, on := w.inType(obj.typ, name, want); x != nil {
			return w.valueOf(x, on, i, want)
		}
		if w.sets.Same[string(name)] {
			v.typ = obj.typ
		}
	}
	return v
}

// container returns what a method of a type that holds others gives, as far as tables tell.
func (w *walker) container(t typ, method []byte) typ {
	switch {
	case w.sets.Gives[string(method)]:
		return t.held()
	case w.sets.Keeps[string(method)]:
		return t
	}
	return typ{}
}

// behindDot tells whether a name belongs to the one before it.
func (w *walker) behindDot(i int) bool {
	at := w.t.Start(i)
	if at == 0 || w.out == nil {
		return false
	}
	before := w.t.Slice(at-1, at)
	return before[0] == '.' || before[0] == ':'
}
