package python

import (
	"github.com/codegraphdb/codegraph/graph"
	"github.com/codegraphdb/codegraph/ingest/lang"
)

// isOverload reports whether a function is a signature of one that the file implements. The symbol
// is the implementation.
func (r *reporter) isOverload(fn *function) bool {
	if fn.overload && r.implemented == nil {
		r.implemented = map[string]bool{}
		for _, f := range r.m.functions {
			if !f.overload && f.sym != nil {
				r.implemented[f.sym.Key] = true
			}
		}
	}
	return fn.overload && r.implemented[fn.sym.Key]
}

// seeImplicit tells that the language calls methods of x, for a statement or an operator.
func (w *walker) seeImplicit(x *expr, at int, methods ...string) {
	for i := 0; w.r != nil && x.op != opMake && at != 0 && i < len(methods); i++ {
		w.see(implied, &expr{op: opMember, x: x, name: methods[i]}, at)
	}
}

// implicitCall reports a method that the language calls.
func (r *reporter) implicitCall(x event) {
	for _, s := range r.v.types(x.e.x) {
		if s.kind != sInstance {
			continue
		}
		if fn := r.v.method(s.class, x.e.name); fn != nil {
			r.furtherEdge(graph.Calls, fn.sym, lang.ByDynamic, x.at)
		}
	}
}

// alternatives reports the members that the other types of a union have under a name. b is that of
// the first type. It also reports a function that stands in for an import.
func (r *reporter) alternatives(x event, b value) {
	if o := b.fallback; o != nil && o.kind == isFunc {
		typ := graph.CallReference
		if x.how == called {
			typ = graph.Calls
		}
		r.furtherEdge(typ, o.sym, lang.ByAlternative, x.at)
	}
	if x.e.op != opMember || b.sym == nil {
		return
	}
	all, seen := r.v.types(x.e.x), map[*lang.Symbol]bool{b.sym: true}
	for i := 1; i < len(all); i++ {
		other := r.v.memberOf(all[i], x.e.name)
		if other.sym == nil || seen[other.sym] {
			continue
		}
		switch seen[other.sym] = true; {
		case other.ref == rFunc && x.how == called:
			r.furtherEdge(graph.Calls, other.sym, lang.ByAlternative, x.at)
		case other.ref == rFunc:
			r.furtherEdge(graph.CallReference, other.sym, lang.ByAlternative, x.at)
		case other.ref == rVar:
			r.furtherEdge(graph.References, other.sym, lang.ByAlternative, x.at)
		}
	}
}

func (r *reporter) furtherEdge(t graph.EdgeType, to *lang.Symbol, ev lang.Evidence, at int) {
	r.out.EdgeAt(r.from, t, to, ev, r.out.SiteOf(at))
}
