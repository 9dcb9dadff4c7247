package ecma

import (
	"github.com/codegraphdb/codegraph/graph"
	"github.com/codegraphdb/codegraph/ingest/ecma/infer"
	"github.com/codegraphdb/codegraph/ingest/lang"
)

// noteMember notes a member that could not be looked up, or that several types have.
func (r *resolver) noteMember(v infer.Value, at int) {
	if at != 0 && (v.Ref == infer.RefNone && v.Type == nil || v.Ref == infer.RefSeveral) {
		r.out.NoteUnknownMember(at)
	}
}

// noteModule notes a name that stands for a module.
func (r *resolver) noteModule(v infer.Value, at int) {
	if m := v.Type.Module(); m != nil {
		r.out.NoteValue(at, m.Symbol, false)
	}
}

// noteArguments notes the instances that are given to a function outside the tree.
func (r *resolver) noteArguments(callee, args int) {
	if r.eval(callee).Ref == infer.RefFunc {
		return
	}
	for arg := range r.t.Kids(args) {
		r.noteInstance(arg)
	}
}

// noteInstance notes the class of the value that a name holds.
func (r *resolver) noteInstance(at int) {
	if k := r.t.Kind(at); k != lang.KIdentifier && k != lang.KMemberExpression && k != lang.KThis {
		return
	}
	t := r.c.Force(r.eval(at).Type)
	if t != nil && t.Kind == infer.KindObject && t.Class.Kind == graph.Class &&
		t.Class.Module != r.a.Lib {
		r.out.NoteValue(at, t.Class.Symbol, true)
	}
}
