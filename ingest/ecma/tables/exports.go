package tables

import (
	"maps"
	"path"
	"slices"
	"strings"

	"github.com/codegraphdb/codegraph/graph"
	"github.com/codegraphdb/codegraph/ingest/lang"
)

// findEntries records for each module the subpaths under which its package's manifest exports it.
func (a *Tables) findEntries(files []*Module) {
	patterns := map[string][]string{} // by the directory of the package
	for i := range a.Base.Units {
		u := &a.Base.Units[i]
		for _, sub := range slices.Sorted(maps.Keys(u.Entries)) {
			if strings.Contains(sub, "*") {
				patterns[u.Dir] = append(patterns[u.Dir], sub)
				continue
			}
			for _, file := range u.Entries[sub] {
				p := path.Join(u.Dir, file)
				a.trySource(p).addEntry(u, sub)
				a.tryFile(p, true).addEntry(u, sub)
			}
		}
	}
	for _, m := range files {
		u := a.Base.UnitOf(graph.ManagerNPM, strings.TrimSuffix(path.Dir(m.Path), "."))
		for _, sub := range patterns[u.Dir] {
			// The star may stand for any tail of the module's path.
			tail, more := strings.TrimSuffix(m.Path, path.Ext(m.Path)), true
			for ; more; _, tail, more = strings.Cut(tail, "/") {
				for _, file := range u.Entries[sub] {
					if strings.Contains(file, "*") &&
						a.trySource(path.Join(u.Dir, strings.ReplaceAll(file, "*", tail))) == m {
						m.addEntry(u, strings.Replace(sub, "*", tail, 1))
					}
				}
			}
		}
	}
}

// maxEntries bounds the subpaths of one module, each of which repeats all its exports.
const maxEntries = 32

func (m *Module) addEntry(u *lang.Unit, sub string) {
	if m == nil || len(m.entries) == maxEntries || u.Name == "" || u.Name != u.Package {
		return
	}
	if key := ForeignKey(path.Join(u.Name, sub), "", 0); !slices.Contains(m.entries, key) {
		m.entries = append(m.entries, key)
	}
}

// ReportExports records the exports of a module that the keys of its definitions do not show. It
// follows one import only, so the facts do not depend on the contents of other files.
func (m *Module) ReportExports(out *lang.Facts) {
	if m.Test || strings.HasSuffix(m.Path, ".d.ts") {
		return
	}
	x := exporter{m: m, self: m.Symbol.ExportName(), out: out}
	x.module(x.self, len(m.stars) > 0)
	for _, key := range m.entries {
		x.module(lang.NewSymbol(key).ExportName(), true)
	}
}

// exporter reports the exports of one module.
type exporter struct {
	m    *Module
	self graph.ExportName
	out  *lang.Facts
}

// module reports the exports under one name of the module. With own, that includes the definitions
// that are exported under their own names.
func (x exporter) module(as graph.ExportName, own bool) {
	for _, spec := range x.m.stars {
		x.out.ExportAll(as, x.imported(importRef{spec, "*"}))
	}
	for _, name := range slices.Sorted(maps.Keys(x.m.Exports)) {
		e, whole := x.m.Exports[name], name == "="
		if whole {
			name = "default"
		}
		public := as.Child(name)
		if e.from != "" {
			x.reference(public, importRef{e.from, e.name})
			continue
		}
		d := x.m.Top.Names[e.Local]
		if d == nil {
			continue
		}
		ref, value := d.imp, initializer(d)
		if spec := specOf(value); spec != "" {
			ref = &importRef{spec, "="}
		}
		if ref != nil {
			x.reference(public, *ref)
			if whole && ref.name == "=" {
				x.out.ExportAll(as, x.imported(*ref))
			}
			continue
		}
		if own || e.Local != name || name == "default" {
			x.out.Export(public, x.self.Child(e.Local))
		}
		x.value(public, value)
	}
}

// reference reports a name that stands for an import.
func (x exporter) reference(public graph.ExportName, ref importRef) {
	x.out.Export(public, x.imported(ref))
	if ref.name == "=" { // require gives the module, or the one value that it exports
		x.out.Export(public, x.imported(importRef{ref.from, "default"}))
	}
}

// value reports an exported value that is another name, or an object of names.
func (x exporter) value(public graph.ExportName, v Place) {
	if v.Kind() != lang.KObject {
		x.out.Export(public, x.named(v, 0))
		return
	}
	for _, p := range v.Kids() {
		switch name, _ := MemberName(p); p.Kind() {
		case lang.KShorthandPropertyIdentifier:
			x.out.Export(public.Child(p.Text()), x.named(p, 0))
		case lang.KPair:
			x.out.Export(public.Child(name), x.named(Unwrap(p.Child(lang.FValue)), 0))
		}
	}
}

// named returns what a dotted name of the top level stands for, or the zero name.
func (x exporter) named(v Place, depth int) graph.ExportName {
	if spec := specOf(v); spec != "" {
		return x.imported(importRef{spec, "="})
	}
	switch v.Kind() {
	case lang.KMemberExpression:
		if depth < Deepest {
			return x.named(v.Child(lang.FObject), depth+1).Child(v.Child(lang.FProperty).Text())
		}
	case lang.KIdentifier, lang.KShorthandPropertyIdentifier:
		d := x.m.Top.Names[v.Text()]
		if d == nil || depth >= Deepest {
			break
		}
		if d.imp != nil {
			return x.imported(*d.imp)
		}
		if next := x.named(initializer(d), depth+1); next.Manager != "" {
			return next
		}
		return x.self.Child(d.Name)
	}
	return graph.ExportName{}
}

// imported returns the name that an import refers to, or the zero name.
func (x exporter) imported(ref importRef) graph.ExportName {
	to := x.m.Linked[ref.from].Symbol
	switch {
	case to == nil:
		return graph.ExportName{}
	case ref.name == "*", ref.name == "=":
		return to.ExportName()
	}
	return to.ExportName().Child(ref.name)
}

// initializer returns the value that a declaration gives to its name, if it has one.
func initializer(d *Decl) Place {
	v := d.Val
	if v.None() {
		return v
	}
	switch up := v.Up(); up.Kind() {
	case lang.KVariableDeclarator:
		return Unwrap(up.Child(lang.FValue))
	case lang.KExportStatement, lang.KAssignmentExpression, lang.KPair:
		return Unwrap(v)
	}
	return Place{}
}

// specOf returns the specifier if v is a call of require.
func specOf(v Place) string {
	if v.None() {
		return ""
	}
	return RequireOf(v.Source.Tree, v.Node)
}
