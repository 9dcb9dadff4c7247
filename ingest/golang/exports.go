package golang

import (
	"github.com/codegraphdb/codegraph/graph"
	"github.com/codegraphdb/codegraph/ingest/lang"
)

// exportAlias records var B = x.A or type B = x.A. v is the value of the right side.
func (r *goResolver) exportAlias(name string, v value) {
	obj := r.f.pkg.scope[name]
	if obj == nil || obj.sym == nil || r.f.test {
		return
	}
	var target *lang.Symbol
	switch {
	case v.mode == mForeign:
		target = r.foreign(outside{v.imp.path, "", v.name, graph.TermDesc})
	case v.mode == mFunc, v.mode == mType, v.mode == mVar && v.typ != nil && v.typ.kind == tFunc:
		target = v.sym
	}
	if target != nil {
		r.out.Export(obj.sym.ExportName(), target.ExportName())
	}
}

// exportType records type B = x.A, whose right side is at node i.
func (r *goResolver) exportType(name string, i int) {
	if r.t.Kind(i) == lang.KGenericType {
		i = r.t.First(i)
	}
	if k := r.t.Kind(i); k == lang.KTypeIdentifier || k == lang.KQualifiedType {
		r.exportAlias(name, r.expr(i))
	}
}
