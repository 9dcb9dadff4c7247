package ecma

import (
	"slices"

	"github.com/codegraphdb/codegraph/graph"
	"github.com/codegraphdb/codegraph/ingest/ecma/infer"
	"github.com/codegraphdb/codegraph/ingest/ecma/tables"
	"github.com/codegraphdb/codegraph/ingest/lang"
)

// unknownModule reports a call as unresolved if nothing shows that its module is external. The call
// is recorded under the exported name, which is the one that its definition has.
func (r *resolver) unknownModule(v infer.Value, at int) bool {
	if r.a.External(v.Type.From) {
		return false
	}
	name := v.Type.Name[infer.LastDot(v.Type.Name)+1:]
	if name == "" || name == "default" {
		name = r.t.Text(at)
	}
	r.out.Unresolved(r.from, name, lang.NoEvidence, at)
	return true
}

// outsideEdge adds an edge other than a call to a key in a module that the tree does not have.
func (r *resolver) outsideEdge(t graph.EdgeType, spec, key string, at int) {
	if ev, ok := r.a.Evidence(spec); ok {
		r.out.Edge(r.from, t, r.out.Foreign(key), ev, at)
	}
}

// rendered reports the component that a JSX element names as called. The call is dynamic, because
// the runtime makes it.
func (r *resolver) rendered(name int) {
	v, at := r.eval(name), name
	if r.t.Kind(name) == lang.KMemberExpression {
		at = r.t.Child(name, lang.FProperty)
	}
	switch v.Ref {
	case infer.RefFunc, infer.RefVar:
		r.out.Edge(r.from, graph.Calls, v.Symbol, lang.ByDynamic, at)
	case infer.RefClass:
		r.out.Edge(r.from, graph.Instantiates, v.Symbol, lang.ByDynamic, at)
	case infer.RefOutside:
		r.unknownModule(v, at)
	case infer.RefLocal:
		if !r.reportValue(v, at) {
			r.localCall(v, at)
		}
	case infer.RefNone, infer.RefSeveral:
		r.out.Unresolved(r.from, r.t.Text(at), lang.ByDynamic, at)
	}
}

// componentWrappers return a component that renders the one they are given or load.
var componentWrappers = tables.WordSet(`memo forwardRef observer lazy dynamic loadable
	defineAsyncComponent`)

// wrapped reports the component in memo(Card) or lazy(() => import("./Card")) as called.
func (r *resolver) wrapped(fn, arg int) {
	t := r.t
	name := fn
	if t.Kind(fn) == lang.KMemberExpression {
		name = t.Child(fn, lang.FProperty)
	}
	if arg == 0 || !componentWrappers[string(t.Bytes(name))] || r.eval(fn).Ref != infer.RefOutside {
		return
	}
	switch t.Kind(arg) {
	case lang.KIdentifier:
		if v := r.eval(arg); v.Ref == infer.RefFunc {
			r.out.Edge(r.from, graph.Calls, v.Symbol, lang.ByDynamic, arg)
		}
	case lang.KArrowFunction:
		body := t.Child(arg, lang.FBody)
		if t.Kind(body) != lang.KCallExpression {
			return
		}
		if d := r.a.Required(r.m, tables.RequireOf(t, body), "default").Decl; d != nil {
			r.out.Edge(r.from, graph.Calls, d.Value, lang.ByDynamic, name)
		}
	}
}

// severalCall reports a call of a member of a union as a call of each of its methods.
func (r *resolver) severalCall(v infer.Value, at int) {
	if len(v.Several) == 0 {
		r.out.Unresolved(r.from, v.Label, lang.NoEvidence, at)
	}
	for i, method := range v.Several {
		if slices.Index(v.Several, method) == i {
			r.out.Edge(r.from, graph.Calls, method, lang.ByAlternative, at)
		}
	}
}
