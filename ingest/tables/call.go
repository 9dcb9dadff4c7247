package tables

import (
	"slices"

	"github.com/codegraphdb/codegraph/graph"
	"github.com/codegraphdb/codegraph/ingest/lang"
)

// byOverload is the evidence for one of several functions that fit a call.
var byOverload = lang.Evidence{Resolution: graph.OverloadSet, Provenance: graph.FromType,
	Confidence: 50}

// call is a call in all its forms, and gives the type of the result.
func (w *walker) call(i int, r *rule) value {
	callee, of := r.value.In(w.t, i), r.of.In(w.t, i)
	n := r.name.In(w.t, i)
	var v, obj value
	switch {
	case callee != 0:
		v = w.eval(callee, aCall)
	case of != 0:
		obj = w.holder(of, aHolder)
		v = w.member(obj, n, aCall)
	case n != 0:
		v = w.eval(n, aCall)
	}
	mark, elem, held := len(w.given), w.elem, w.held
	w.elem, w.held = typ{}, typ{}
	if v.ent == nil && v.at != 0 && w.sets.Each[string(w.t.Bytes(v.at))] {
		w.elem = v.on.held()
	}
	for c := range w.t.Kids(i) {
		if c != callee && c != of && c != n {
			w.argument(c)
		}
	}
	t := w.result(v, obj, n, w.given[mark:])
	w.given, w.elem, w.held = w.given[:mark], elem, held
	return value{typ: t}
}

// result reports what a call of v calls, and returns what that gives. Obj is what it was asked of,
// n its name where that stands in the call itself.
func (w *walker) result(v, obj value, n int, given []typ) typ {
	if m := w.rules.maker; m != "" && n != 0 && v.ent == nil && string(w.t.Bytes(n)) == m {
		if obj.at == 0 && !obj.typ.known() && w.def != nil && w.def.flags&graph.FlagStatic != 0 {
			obj = value{typ: w.self, named: true} // of the type itself
		}
		if obj.named && obj.typ.known() {
			return w.makes(obj, n, given)
		}
	}
	t := w.invoke(v, given)
	if v.apart && !t.known() && w.sets.Makes[string(w.t.Bytes(v.at))] {
		if len(given) > 0 && !w.held.known() {
			w.held = given[0]
		}
		return typ{args: []typ{w.held}}
	}
	return t
}

// argument looks at a part of a call that is not what is called, and notes the types of arguments.
func (w *walker) argument(i int) {
	switch r := w.rule(w.t, i); {
	case w.t.Kind(i) == lang.KComment:
	case r.is == Arguments:
		for c := range w.t.Kids(i) {
			if w.t.Kind(c) != lang.KComment {
				w.given = append(w.given, w.read(c).typ)
			}
		}
	case r.is == Lambda:
		w.read(i)
		w.given = append(w.given, typ{})
	case r.is == Types: // f<A>(b)
		if all := w.typesIn(i); len(all) > 0 {
			w.held = all[len(all)-1]
		}
	case r.is == Other:
		for c := range w.t.Kids(i) {
			w.argument(c)
		}
	default:
		w.read(i)
	}
}

// invoke reports that v is called, and returns what that gives.
func (w *walker) invoke(v value, given []typ) typ {
	e := v.ent
	switch {
	case e == nil:
		if v.at != 0 && !v.local {
			w.unresolved(v)
		}
		return v.typ
	case e.far != "":
		return w.callFar(v)
	case e.space == ofCall:
		d, ev := w.pick(e, v, given)
		if ev == byOverload && !d.inherent() { // From<A> or From<B>: either would be a guess
			w.unresolved(v)
		} else {
			w.edge(graph.Calls, d.sym, ev, v.at)
		}
		return w.typeOf(d).with(v.on)
	case e.kind == graph.EnumMember:
		w.use(v)
		return v.typ
	case e.space == ofValue && w.rules.bare:
		w.use(v)
		return v.typ
	case v.named && w.companion(e) != nil:
		return w.invoke(value{ent: w.companion(e), at: v.at}, given)
	case v.named && w.rules.makes:
		return w.makes(v, v.at, given)
	}
	return w.apply(v, given)
}

// companion returns the function that runs where the name of a type is called, if the object of
// that name has one.
func (w *walker) companion(e *entity) *entity {
	s := w.names[place{e.outer, e.name}]
	if w.rules.apply == "" || s == nil || s[ofValue] == nil || !s[ofValue].isObject() {
		return nil
	}
	return w.names[place{s[ofValue], w.rules.apply}].pick(aCall)
}

// apply reports a call of a value: what its type says is run then, or nobody knows what.
func (w *walker) apply(v value, given []typ) typ {
	if w.rules.apply != "" {
		if e, on := w.inType(v.typ, []byte(w.rules.apply), aCall); e != nil && e.space == ofCall {
			w.use(v)
			return w.invoke(value{ent: e, on: on, at: v.at}, given)
		}
	}
	if v.ent.space == ofValue {
		w.edge(graph.CallReference, v.ent.sym, lang.ByDynamic, v.at)
	} else {
		w.use(v)
	}
	return typ{}
}

// makes reports that a value of a type is made, and returns that type.
func (w *walker) makes(v value, at int, given []typ) typ {
	switch e := v.typ.ent; {
	case e == nil || v.typ.param > 0:
	case e.far != "" && w.out != nil && !w.external(e):
		w.out.Unresolved(w.from, e.lastName(), lang.NoEvidence, at)
	case e.far != "":
		w.edge(graph.Instantiates, w.farSymbol(e, graph.TypeDesc), lang.ByImport, at)
	case e.sym != nil:
		w.edge(graph.Instantiates, e.sym, w.evidence(v), at)
		w.construct(v.typ, at, given)
	}
	return v.typ
}

// construct reports a call of a type's constructor, if one is written.
func (w *walker) construct(t typ, at int, given []typ) {
	c := w.names[place{t.ent, w.rules.constructor}].pick(aCall)
	if c == nil && w.rules.inherited {
		c, _ = w.inType(t, []byte(w.rules.constructor), aCall)
	}
	if c != nil && c.space == ofCall {
		d, ev := w.pick(c, value{ent: c, on: t}, given)
		w.edge(graph.Calls, d.sym, ev, at)
	}
}

// chain is a constructor that calls another one: of its own type or of the one above.
func chain(w *walker, i int) value {
	mark, to, at := len(w.given), typ{}, 0
	for c := range w.t.Kids(i) {
		switch w.rule(w.t, c).is {
		case Self:
			to, at = w.self, c
		case Super:
			to, at = w.above(), c
		default:
			w.argument(c)
		}
	}
	if to.ent != nil && to.ent.far == "" {
		w.construct(to, at, w.given[mark:])
	}
	w.given = w.given[:mark]
	return value{}
}

// create is new T(...).
func (w *walker) create(i int, r *rule) value {
	named := r.typ.In(w.t, i)
	v := w.typeValue(named)
	mark, back := len(w.given), w.subject
	w.subject = v.typ
	for c := range w.t.Kids(i) {
		if c != named {
			w.argument(c)
		}
	}
	w.subject = back
	switch {
	case v.typ.known():
		w.makes(v, max(v.at, named), w.given[mark:])
	case v.at != 0 && !v.local:
		w.unresolved(v)
	}
	w.given = w.given[:mark]
	return value{typ: v.typ}
}

// pick returns the overload that a call means: by the number of arguments, then by their types. If
// several are left, the first one stands for them.
func (w *walker) pick(e *entity, v value, given []typ) (*def, lang.Evidence) {
	fits, many := (*def)(nil), false
	for _, same := range []func(*def) bool{
		func(d *def) bool { return d.inherent() && d.fits(v, given) && d.accepts(v, given) },
		func(d *def) bool { return d.fits(v, given) && d.names(v, given) },
		func(d *def) bool { return d.fits(v, given) && d.accepts(v, given) },
		func(d *def) bool { return d.fits(v, given) },
		func(*def) bool { return true },
	} {
		for _, d := range e.defs {
			switch {
			case !same(d):
			case fits == nil:
				fits = d
			case d.sym != nil && fits.sym != nil && d.sym.Key != fits.sym.Key:
				many = true
			}
		}
		if fits != nil {
			break
		}
	}
	if many {
		return fits, byOverload
	}
	return fits, w.evidence(v)
}

// inherent tells whether a function is its type's own, not one that an extension has to have.
func (d *def) inherent() bool {
	return d.in < 0 || !d.f.defs[d.in].adds || !d.f.defs[d.in].derived
}

// shift tells whether the first parameter is what the function is called on.
func (d *def) shift(v value) int {
	if d.takes.self && !v.named && v.on.ent != nil && v.on.ent != d.ent.outer {
		return 1
	}
	return 0
}

func (d *def) fits(v value, given []typ) bool {
	n := len(given) + d.shift(v)
	return d.takes.least <= n && n <= d.takes.most
}

// accepts tells whether nothing speaks against the types of the arguments.
func (d *def) accepts(v value, given []typ) bool {
	first := d.shift(v)
	for i, t := range given {
		if i+first >= len(d.args) {
			break
		}
		want := d.args[i+first]
		if want.ent == nil || t.ent == nil || want.param > 0 || t.param > 0 || want.ent == t.ent {
			continue
		}
		if !slices.ContainsFunc(t.ent.line, func(b typ) bool { return b.ent == want.ent }) {
			return false
		}
	}
	return true
}

// names tells whether the arguments are of just the types that a function says.
func (d *def) names(v value, given []typ) bool {
	first := d.shift(v)
	for i, t := range given {
		if i+first >= len(d.args) || t.ent == nil || d.args[i+first].ent != t.ent {
			return false
		}
	}
	return len(given) > 0
}

// evidence tells how what v names was found.
func (w *walker) evidence(v value) lang.Evidence {
	switch {
	case v.on.ent != nil && v.on.ent != w.self.ent:
		return lang.ByType
	case v.ent != nil && len(v.ent.defs) > 0 && v.ent.defs[0].f != w.f:
		return lang.ByImport
	}
	return lang.BySyntax
}

func (w *walker) edge(t graph.EdgeType, to *lang.Symbol, ev lang.Evidence, at int) {
	if w.out == nil || to == nil {
		return
	}
	if at != 0 && (t == graph.Calls || t == graph.Instantiates) {
		w.t.NoteCall(at)
	}
	w.out.Edge(w.from, t, to, ev, at)
}

func (w *walker) unresolved(v value) {
	if w.out == nil {
		return
	}
	w.t.NoteCall(v.at)
	if !v.apart {
		w.out.Unresolved(w.from, string(bare(w.t.Bytes(v.at))), lang.NoEvidence, v.at)
	}
}

// use reports what a value names as used, but not as called.
func (w *walker) use(v value) {
	if w.out == nil || v.at == 0 {
		return
	}
	e := v.ent
	switch {
	case e == nil:
		if v.calls && !v.local {
			w.unresolved(v)
		}
	case e.far != "":
		w.useFar(v)
	case e.isRoom() || e.sym == nil || e.sym == w.from.Sym:
	case e.space == ofCall && w.rules.bare:
		d, ev := w.pick(e, v, nil)
		w.edge(graph.Calls, d.sym, ev, v.at)
	case e.space == ofCall:
		w.edge(graph.CallReference, e.sym, w.evidence(v), v.at)
	case e.space == ofType && w.header:
		w.edge(graph.UsesType, e.sym, w.evidence(v), v.at)
	default:
		w.edge(graph.References, e.sym, w.evidence(v), v.at)
	}
}
