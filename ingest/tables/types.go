package tables

import (
	"encoding/hex"
	"hash/fnv"
	"slices"
	"strings"

	"github.com/codegraphdb/codegraph/graph"
	"github.com/codegraphdb/codegraph/ingest/lang"
)

// typing tells how far a definition's type is.
type typing uint8

const (
	untyped typing = iota
	asking         // it is being found out: a circle ends here
	settled
)

// typeAt returns the type that is written at i, and reports what it names.
func (w *walker) typeAt(i int) typ {
	if i == 0 {
		return typ{}
	}
	v := w.typeValue(i)
	w.use(v)
	return v.typ
}

// typeValue is typeAt without the report of what the type itself names.
func (w *walker) typeValue(i int) value {
	if i == 0 {
		return value{}
	}
	r := w.rule(w.t, i)
	switch r.is {
	case Name:
		return w.named(i, aType)
	case Member:
		return w.member(w.holder(r.of.In(w.t, i), aPath), r.name.In(w.t, i), aType)
	case Path:
		return w.path(i, r, aType)
	case Self:
		return value{typ: w.self, named: true}
	case Generic:
		v := w.typeValue(r.of.In(w.t, i))
		v.typ = w.applied(i, r, v)
		return v
	case List:
		held := typ{}
		for c := range w.t.Kids(i) {
			if t := w.typeAt(c); !held.known() {
				held = t
			}
		}
		return value{typ: typ{args: []typ{held}}}
	case Types:
		for c := range w.t.Kids(i) {
			w.typeAt(c)
		}
		return value{}
	case Create:
		of := r.typ.In(w.t, i)
		for c := range w.t.Kids(i) {
			if c != of {
				w.read(c)
			}
		}
		return w.typeValue(of)
	case Own:
		return r.do(w, i)
	case Arguments, Literal, Mark, Lambda, Block:
		w.all(i)
		return value{}
	}
	var out value
	for c := range w.t.Kids(i) { // a reference to a type, one that may be nothing, ...
		if v := w.typeValue(c); out.at == 0 && !out.typ.known() {
			out = v
		} else {
			w.use(v)
		}
	}
	return out
}

// applied returns a generic type with its arguments.
func (w *walker) applied(i int, r *rule, v value) typ {
	return w.hold(v, w.typesIn(r.args.In(w.t, i)))
}

// typesIn returns the types that stand in i.
func (w *walker) typesIn(i int) (out []typ) {
	for c := range w.t.Kids(i) {
		out = append(out, w.typeAt(c))
	}
	return out
}

// hold returns a type with arguments. One outside of the tree is only known to hold something, or
// to be as good as that.
func (w *walker) hold(v value, args []typ) typ {
	switch {
	case len(args) == 0:
		return v.typ
	case v.typ.ent != nil && v.typ.ent.far == "" && v.typ.ent.outer != w.builtin:
		return typ{ent: v.typ.ent, args: args}
	}
	name := ""
	if v.at != 0 {
		name = string(w.t.Bytes(v.at))
	}
	held := args[len(args)-1]
	if w.sets.First[name] {
		held = args[0]
	}
	if w.sets.Wraps[name] {
		return held
	}
	return typ{args: []typ{held}}
}

// typeParameters declares the type parameters of a function.
func (w *walker) typeParameters(i int) {
	w.eachParameter(i, func(name []byte, bound typ) {
		if _, ok := w.parameter(name); ok {
			return // of the type around
		}
		if x := w.locals.Get(name); x != nil && x.typ.param > 0 {
			return // another name of one
		}
		w.locals.Add(name, local{typ: bound, named: true})
	})
}

// eachParameter calls visit for the type parameters in a list: a name, and perhaps what it is at
// least, side by side or in a place of their own.
func (w *walker) eachParameter(i int, visit func(name []byte, bound typ)) {
	var last []byte
	bound := typ{}
	flush := func() {
		if last != nil {
			visit(last, bound)
		}
		last, bound = nil, typ{}
	}
	for c := range w.t.Kids(i) {
		switch r := w.rule(w.t, c); {
		case r.is == Name || r.is == Variable:
			flush()
			last = bare(w.t.Bytes(c))
		case r.is == Types && last != nil:
			bound = w.least(c)
		case r.is == Bound:
			flush()
			last = bare(w.t.Bytes(r.name.In(w.t, c)))
			bound = w.least(r.typ.In(w.t, c))
		}
	}
	flush()
}

// least returns what a type is at least: the first of several types.
func (w *walker) least(i int) (first typ) {
	if i == 0 || w.rule(w.t, i).is != Types {
		return w.typeAt(i)
	}
	for c := range w.t.Kids(i) {
		if t := w.typeAt(c); !first.known() {
			first = t
		}
	}
	return first
}

// bound is where T: I.
func (w *walker) bound(i int, r *rule) {
	n := r.name.In(w.t, i)
	t := w.least(r.typ.In(w.t, i))
	if n == 0 || !t.known() {
		return
	}
	name := bare(w.t.Bytes(n))
	if x := w.locals.Get(name); x != nil && x.named && !x.typ.known() {
		x.typ = t
	}
}

// parameters notes the type parameters of a type.
func (a *analyzer) parameters(d *def) {
	if d.ent == nil || d.ent.space == ofCall || d.ent.isRoom() || len(d.ent.params) > 0 {
		return
	}
	w := a.inside(d, false)
	for c := range w.t.Kids(d.stub) {
		if w.rule(w.t, c).is == TypeParameters {
			w.eachParameter(c, func(name []byte, bound typ) {
				d.ent.params = append(d.ent.params, string(name))
				d.ent.bounds = append(d.ent.bounds, bound)
			})
		}
	}
}

// extend finds the type that an extension adds to, and enters what it adds.
func (a *analyzer) extend(d *def) {
	if !d.adds {
		a.enter(d)
		return
	}
	if d.rule.of == nil {
		if d.in >= 0 {
			d.ent = d.f.defs[d.in].ent
		}
		if d.ent != nil {
			d.ent.adds = append(d.ent.adds, d)
		}
		return
	}
	w := a.inside(d, false)
	for c := range w.t.Kids(d.stub) { // impl<T> Box<T>: T is only a name here
		if w.rule(w.t, c).is == TypeParameters {
			w.typeParameters(c)
		}
	}
	of := d.rule.of.In(w.t, d.stub)
	if d.ent = w.target(of); d.ent == nil && d.name != "" { // impl I for [u8]: by its spelling
		d.ent = w.entity(w.builtin, d.name, ofType)
		w.f.extends = append(w.f.extends, d.ent)
	}
	if d.ent != nil {
		d.ent.adds = append(d.ent.adds, d)
		w.eachRenamed(of, d.ent, func(name []byte, k int) { // impl<T: I> Box<T>
			if x := w.locals.Get(name); x != nil && !d.ent.bounds[k].known() {
				d.ent.bounds[k] = x.typ
			}
		})
	}
}

// target returns the type that is written at i. One that nothing defines gets an entity, so that
// what is added to it is found.
func (w *walker) target(i int) *entity {
	if i == 0 {
		return nil
	}
	v := w.typeValue(i)
	if t := v.typ.bound(); t.ent != nil {
		return t.ent
	}
	if v.at == 0 || v.local {
		return nil
	}
	e := w.entity(w.builtin, string(bare(w.t.Bytes(v.at))), ofType)
	w.f.extends = append(w.f.extends, e)
	return e
}

// receive enters a function that is called as if it were a method of its first argument.
func (a *analyzer) receive(d *def) {
	if d.rule.is != Callable || d.ent == nil || d.rule.of == nil && !d.takes.self {
		return
	}
	w := a.inside(d, false)
	for c := range w.t.Kids(d.stub) {
		if w.rule(w.t, c).is == TypeParameters {
			w.typeParameters(c)
		}
	}
	of := d.rule.of.In(w.t, d.stub)
	if d.takes.self {
		for c := range w.t.Kids(d.rule.args.In(w.t, d.stub)) {
			if r := w.rule(w.t, c); r.is == Binds && of == 0 {
				of = r.typ.In(w.t, c)
			}
		}
	}
	if e := w.target(of); e != nil {
		if s := a.slotAt(e, d.name); s[ofCall] == nil {
			s[ofCall] = d.ent
		}
	}
}

// inherit finds the types that a type or an extension is made from.
func (a *analyzer) inherit(d *def) {
	if d.ent == nil || d.rule.bases == nil {
		return
	}
	w := a.inside(d, true)
	w.eachBase(d, d.stub, func(v value, _ *rule) {
		d.derived = true
		if t := v.typ; t.ent != nil && t.ent != d.ent && t.param == 0 {
			d.bases = append(d.bases, t)
		}
	})
}

// eachBase calls visit for every type that the definition at i says it is made from.
func (w *walker) eachBase(d *def, i int, visit func(value, *rule)) {
	d.rule.bases.All(w.t, i, func(b int) { w.baseIn(b, d.rule, visit) })
}

// baseIn is eachBase for one place: a type, or a list of them.
func (w *walker) baseIn(i int, around *rule, visit func(value, *rule)) {
	r := w.rule(w.t, i)
	if r.is != Types {
		visit(w.typeValue(i), around)
		return
	}
	for c := range w.t.Kids(i) {
		if w.t.Kind(c) != lang.KComment {
			w.baseIn(c, r, visit)
		}
	}
}

// mostAbove is how many types a type can inherit from, as far as is looked.
const mostAbove = 64

// flatten lists what a type inherits from, and lends its members to what holds it.
func (a *analyzer) flatten(d *def) {
	e := d.ent
	if e == nil || e.isRoom() || e.line != nil {
		return
	}
	seen := []*entity{e}
	var visit func(t typ)
	visit = func(t typ) {
		for _, d := range slices.Concat(t.ent.adds, t.ent.defs) {
			for _, b := range d.bases {
				if slices.Contains(seen, b.ent) || len(seen) > mostAbove {
					continue
				}
				seen = append(seen, b.ent)
				b = b.with(t)
				e.line = append(e.line, b)
				visit(b)
			}
		}
	}
	visit(typ{ent: e})
	if d.rule.lends && len(e.outer.defs) > 0 && !e.outer.isRoom() {
		a.flatten(e.outer.defs[0])
		e.outer.line = append(e.outer.line, typ{ent: e})
	}
}

// typeOf returns what a function gives, or what a value is. REQUIRES: Link runs, or d is settled.
func (a *analyzer) typeOf(d *def) typ {
	if d.state != untyped || d.ent == nil || !a.ready && d.kind != graph.TypeAlias {
		return d.typ
	}
	d.state = asking
	w := a.inside(d, false)
	for c := range w.t.Kids(d.top) {
		switch w.rule(w.t, c).is {
		case TypeParameters:
			w.typeParameters(c)
		case Bound:
			w.read(c)
		}
	}
	w.onType(w.typeAt(d.rule.of.In(w.t, d.stub)), d.rule)
	written := d.rule.typ.In(w.t, d.stub)
	if written == 0 {
		written = d.rule.typ.In(w.t, d.top)
	}
	switch {
	case written != 0:
		d.typ = w.typeAt(written)
	case d.rule.is != Callable && d.rule.is != Type:
		if d.typ = w.read(d.rule.initial(w.t, d.stub)).typ; d.stub != d.top && !d.typ.known() {
			d.typ = w.read(d.rule.initial(w.t, d.top)).typ
		}
	}
	if d.rule.is == Callable {
		d.args = w.takenBy(d)
		if written == 0 && w.rules.lastValue {
			d.typ = w.read(d.rule.body.In(w.t, d.stub)).typ
		}
	}
	switch {
	case d.typ.known():
	case d.kind == graph.EnumMember:
		d.typ = typ{ent: d.ent.outer}
	case d.rule.is == Value && a.manager == "": // a table is the type of what is defined in it
		d.typ = typ{ent: a.names[place{d.ent.outer, d.name}][ofType]}
	}
	d.state = settled
	return d.typ
}

// takenBy returns the types of a function's parameters, and declares them.
func (w *walker) takenBy(d *def) (out []typ) {
	for c := range w.t.Kids(d.rule.args.In(w.t, d.stub)) {
		if r := w.rule(w.t, c); r.is == Binds || r.is == Value {
			t := w.typeAt(r.typ.In(w.t, c))
			out = append(out, t)
			w.bind(r.name.In(w.t, c), t)
		}
	}
	return out
}

// overload returns what tells a function from others of its name: a hash of the types that it
// takes. The first one has none, nor has another form of it.
func (a *analyzer) overload(d *def) string {
	associated := d.kind == graph.TypeAlias && d.in >= 0 && d.f.defs[d.in].adds // one for each impl
	if d.rule.is != Callable && !associated || d.ent.defs[0] == d {
		return ""
	}
	text := a.signature(d)
	if text == a.signature(d.ent.defs[0]) {
		return ""
	}
	h := fnv.New32a()
	h.Write([]byte(text))
	return hex.EncodeToString(h.Sum(nil))
}

// signature returns the types that a function takes as they are written, and what it is written
// for.
func (a *analyzer) signature(d *def) string {
	var b strings.Builder
	t := d.f.outline
	if d.in >= 0 {
		if o := d.f.defs[d.in]; o.adds {
			o.rule.bases.All(t, o.stub, func(i int) { b.WriteString(t.Text(i) + " ") })
			b.WriteString(o.name) // for A, for &A
		}
	}
	for c := range t.Kids(d.rule.args.In(t, d.stub)) {
		if r := a.rule(t, c); r.is == Binds || r.is == Value {
			b.WriteString(t.Text(r.typ.In(t, c)) + ",")
		}
	}
	return b.String()
}

// typeInRow is a type a.b.C<D> whose parts stand side by side.
func typeInRow(w *walker, i int) value {
	var v value
	for c := range w.t.Kids(i) {
		switch r := w.rule(w.t, c); {
		case r.is == Types:
			v.typ = w.hold(v, w.typesIn(c))
		case v.at == 0 && v.typ.ent == nil:
			want := aType
			if n := w.t.Next(c); n < w.t.Next(i) && w.rule(w.t, n).is == Name {
				want = aPath
			}
			v = w.named(c, want)
		default:
			w.use(v)
			v = w.member(v, c, aType)
		}
	}
	return v
}
