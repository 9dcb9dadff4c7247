package tables

import (
	"fmt"

	"github.com/codegraphdb/codegraph/graph"
	"github.com/codegraphdb/codegraph/ingest/lang"
	"github.com/codegraphdb/codegraph/ingest/tables/outline"
	"github.com/codegraphdb/codegraph/ingest/tables/packages"
)

// Outline implements lang.Outliner.
func (a *analyzer) Outline(i int) lang.Outline {
	a.mu.Lock()
	f := a.files[i]
	a.mu.Unlock()
	r := &a.language.rules
	defs := make([]outline.Definition, len(f.defs))
	for i, d := range f.defs {
		unnamed := d.name != "" && (d.name == r.constructor || d.name == r.apply)
		defs[i] = outline.Definition{Name: d.name, In: d.in, At: d.top,
			Says: fmt.Sprint(d.says, d.takes), Room: spaceOf(d.rule) == ofRoom,
			Type: d.rule.is == Type || d.rule.is == Extension, Adds: d.adds,
			Lent: d.rule.lends || d.kind == graph.Constructor || unnamed}
	}
	return outline.Of(f.outline, defs)
}

// Linked implements lang.Outliner.
func (a *analyzer) Linked(i int, _ func(string) bool) lang.Linked {
	f := a.files[i]
	if f == nil {
		return lang.Linked{}
	}
	l := outline.NewLinks(f.prefix + f.scope.key)
	shareRooms(l, f.scope)
	for _, d := range f.defs {
		if d.ent != nil && d.ent.isRoom() {
			shareRooms(l, d.ent)
		}
	}
	for i := range f.uses {
		u := &f.uses[i]
		m := outline.Import{Path: u.path, File: u.file, Name: u.name, To: a.leads(u),
			Far: u.to != nil && u.to.far != ""}
		if l.Import(m); a.rules.reexports {
			l.Reexport(f.path, m, a.importer(f, u).name, "super", packages.Top)
		}
	}
	for _, e := range f.extends {
		l.Share("extended "+e.name, append(a.literal(e.name), outline.Words(e.name)...)...)
	}
	return l.Linked
}

// shareRooms shares a namespace and those around it: that they are there, and which symbols they
// have.
func shareRooms(l *outline.Links, e *entity) {
	for ; e != nil && e.isRoom() && e.name != ""; e = e.outer {
		l.Share(fmt.Sprint("namespace ", e.key, " ", e.symbolKey(), " ", e.own), outline.Words(e.name)...)
	}
}

// leads describes what an import leads to.
func (a *analyzer) leads(u *use) (to string) {
	if e := u.to; e != nil {
		to = fmt.Sprint(e.key, " ", e.far, " ", e.rooms, " ", e.name, " ", e.symbolKey(), " ",
			a.missing(e.far))
	}
	if u.target != nil {
		to += " " + u.target.path
	}
	return to
}

func (e *entity) symbolKey() string {
	if e.sym == nil {
		return ""
	}
	return e.sym.Key
}

// literal returns the word for everything if values of a type are written without its name.
func (a *analyzer) literal(name string) []lang.Word {
	for _, n := range a.language.nodes {
		if n.is == Literal && n.called == name {
			return []lang.Word{lang.AnyWord}
		}
	}
	return nil
}

var _ lang.Outliner = (*analyzer)(nil)
