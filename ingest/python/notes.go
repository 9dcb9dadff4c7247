package python

import "github.com/codegraphdb/codegraph/ingest/lang"

// seeArguments tells the reporter about the arguments of a call that are names.
func (w *walker) seeArguments(call *expr, list int) {
	if w.r == nil || w.t.Kind(list) != lang.KArgumentList {
		return
	}
	n := 0
	for c := range w.t.Kids(list) {
		if w.t.Kind(c) == lang.KComment {
			continue
		}
		arg := call.args[n]
		if n++; arg.op == opKeyword {
			arg, c = arg.x, w.t.Child(c, lang.FValue)
		}
		if k := w.t.Kind(c); k == lang.KIdentifier || k == lang.KAttribute {
			if n == 1 && injectors[call.x.name] {
				w.see(applied, arg, c)
			}
			w.see(given, &expr{op: opKeyword, x: arg, args: []*expr{call.x}}, c)
		}
	}
}

// noteArgument notes the class of an instance that is given to a function outside the tree.
func (r *reporter) noteArgument(x event) {
	if ref := r.v.bind(x.e.args[0]).ref; ref == rFunc || ref == rClass {
		return
	}
	for _, s := range r.v.types(x.e.x) {
		if s.kind == sInstance {
			r.out.NoteValue(x.at, s.class.sym, true)
		}
	}
}

// noteUse notes the uses that have no edge: modules, and members of values of unknown type.
func (r *reporter) noteUse(x event, b value) {
	switch {
	case b.ref == rModule:
		r.out.NoteValue(x.at, b.sym, false)
	case x.e.op == opMember && r.t.Kind(x.at) == lang.KAttribute &&
		(b.ref == rNone || b.ref == rForeignMember && !r.a.external(b.path)):
		r.out.NoteUnknownMember(x.at)
	}
}
