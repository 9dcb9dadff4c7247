package lang

import (
	"slices"

	"github.com/codegraphdb/codegraph/graph"
)

// ExportName returns the name by which a symbol is imported.
func (s *Symbol) ExportName() graph.ExportName {
	parsed, err := graph.ParseSymbol(s.Key)
	if err != nil {
		return graph.ExportName{}
	}
	name, _ := graph.ExportNameOf(parsed)
	return name
}

// Export records that importers of name get target. A name that is its own target is defined here,
// and hides the same name of a wildcard.
func (f *Facts) Export(name, target graph.ExportName) { f.export(name, target, ByImport) }

// ExportAll records that a module exports the names of another one with a wildcard.
func (f *Facts) ExportAll(module, from graph.ExportName) {
	if !slices.Equal(module.Path, from.Path) {
		f.export(module, from, ByGuess)
	}
}

func (f *Facts) export(name, target graph.ExportName, ev Evidence) {
	for _, n := range []graph.ExportName{name, target} {
		if n.Manager == "" || slices.Contains(n.Path, "") {
			return
		}
	}
	public, private := f.Foreign(name.Key()), f.Foreign(target.Key())
	f.EdgeAt(Scope{Sym: public}, graph.ExportOf, private, ev, graph.Site{})
	if public != private {
		f.EdgeAt(Scope{Sym: private}, graph.ExportedAs, public, ev, graph.Site{})
	}
}
