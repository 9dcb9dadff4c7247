package python

import (
	"strings"

	"github.com/codegraphdb/codegraph/graph"
	"github.com/codegraphdb/codegraph/ingest/lang"
)

func exportName(dotted string) graph.ExportName {
	return graph.ExportName{Manager: graph.ManagerPython, Path: strings.Split(dotted, ".")}
}

// exporting reports whether other repositories can be expected to import from the module.
func (m *module) exporting() bool { return !m.test && strings.HasSuffix(m.path, ".py") }

// exportImport records a name that an import of the top level binds, because it can be imported
// from this module in turn.
func (r *reporter) exportImport(imp imported) {
	switch self := exportName(r.m.name); {
	case !r.m.exporting():
	case imp.star:
		r.out.ExportAll(self, r.imported(imp.ref))
	case imp.ref.name != "" || r.m.isPackage && imp.bound == imp.ref:
		r.out.Export(self.Child(imp.binds), r.imported(imp.ref))
	}
}

// imported returns the name that an import refers to, or the zero name for the standard library.
func (r *reporter) imported(ref importRef) graph.ExportName {
	m, full := r.a.find(r.m, ref)
	if m != nil {
		full = m.name
	} else if ref.level == 0 && r.a.standard(full) {
		return graph.ExportName{}
	}
	if ref.name == "" {
		return exportName(full)
	}
	return exportName(full).Child(ref.name)
}

// exportAlias records an assignment of the top level that gives a function, a class or an import
// another name.
func (r *reporter) exportAlias(left, right int) {
	if !r.m.exporting() || right == 0 || r.t.Kind(left) != lang.KIdentifier {
		return
	}
	parts := strings.Split(dotted(r.t, right), ".")
	o, self := r.m.scope[parts[0]], exportName(r.m.name)
	switch {
	case o == nil || o.kind == isVar:
	case o.kind == isImport:
		r.out.Export(self.Child(r.t.Text(left)), r.imported(o.imp).Child(parts[1:]...))
	default:
		r.out.Export(self.Child(r.t.Text(left)), self.Child(parts...))
	}
}

// exportDefinitions records the functions and classes that hide a name of a star import or of a
// submodule.
func (r *reporter) exportDefinitions() {
	if !r.m.exporting() || !r.m.isPackage && len(r.m.stars) == 0 {
		return
	}
	for _, x := range r.m.inOrder {
		if o, ok := x.(*object); ok && (o.kind == isFunc || o.kind == isClass) {
			name := exportName(r.m.name).Child(o.name)
			r.out.Export(name, name)
		}
	}
}
