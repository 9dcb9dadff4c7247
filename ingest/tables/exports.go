package tables

import (
	"strings"

	"github.com/codegraphdb/codegraph/graph"
)

// exports records the public use declarations of a Rust file.
func (w *walker) exports() {
	wild := map[*entity]bool{}
	for i := range w.f.uses {
		u := &w.f.uses[i]
		in := w.importer(w.f, u)
		if !u.public || len(u.path) == 0 || !in.isRoom() || w.f.test {
			continue
		}
		module := w.roomSymbol(w.f, in).ExportName()
		if u.all {
			wild[in] = true
			w.out.ExportAll(module, w.exported(in, u))
		} else if u.name != "_" {
			w.out.Export(module.Child(u.name), w.exported(in, u))
		}
	}
	for _, d := range w.f.defs { // these hide the names of a glob
		if d.sym != nil && d.ent != nil && wild[d.ent.outer] {
			w.out.Export(d.sym.ExportName(), d.sym.ExportName())
		}
	}
}

// exported returns the name that a use declaration in a module refers to, or the zero name for the
// standard library. Only the first part of the path is looked up; queries follow the others.
func (w *walker) exported(in *entity, u *use) graph.ExportName {
	head := w.near(in, u.path[0])
	if head == nil && len(u.path) == 1 {
		head = w.inRoom(in, []byte(u.path[0]), aCall)
	}
	rest := u.path[1:]
	for ; head != nil && len(rest) > 0 && rest[0] == "super"; rest = rest[1:] {
		head = head.outer
	}
	name := graph.ExportName{Manager: w.manager, Path: u.path}
	switch {
	case head == nil, head == u.to && head.far != "":
	case head.far != "":
		name.Path = append(strings.Split(head.far, "."), rest...)
	case head.sym != nil:
		return head.sym.ExportName().Child(rest...)
	default:
		return graph.ExportName{}
	}
	if builtinCrates[name.Path[0]] {
		return graph.ExportName{}
	}
	return name
}
