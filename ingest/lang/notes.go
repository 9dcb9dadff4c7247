package lang

import "github.com/codegraphdb/codegraph/graph"

// Notes are what a resolver knows about places that have no edge. Package ingest/uses reads them.
type Notes struct {
	Values         []Value
	UnknownMembers []uint32 // offsets of the names of members whose receiver has no known type
}

// Value is a name that stands for a module, or for an instance of a class.
type Value struct {
	At       uint32 // offset of the name
	Of       *Symbol
	Instance bool
}

// NoteValue notes what the name at a place of the tree stands for.
func (f *Facts) NoteValue(at int, of *Symbol, instance bool) {
	if of != nil && !of.Foreign {
		f.Notes.Values = append(f.Notes.Values, Value{f.tree.Start(f.tree.NameOf(at)), of, instance})
	}
}

// NoteUnknownMember notes that the member at a place of the tree could not be looked up.
func (f *Facts) NoteUnknownMember(at int) {
	f.Notes.UnknownMembers = append(f.Notes.UnknownMembers, f.tree.Start(f.tree.NameOf(at)))
}

// SiteOf returns the position of the name at a place of the tree, for an edge that is implied
// there. Such an edge is no mention in the Trace.
func (f *Facts) SiteOf(at int) (site graph.Site) {
	site.Line, site.Column = f.tree.Position(f.tree.Start(f.tree.NameOf(at)))
	return site
}
