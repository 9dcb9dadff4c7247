package uses

import (
	"cmp"
	"context"
	"slices"
	"strings"

	"github.com/codegraphdb/codegraph/graph"
	"github.com/codegraphdb/codegraph/graph/usage"
	"github.com/codegraphdb/codegraph/internal/coldsort"
)

// Place is a place from which a symbol may be reached.
type Place struct {
	graph.Place
	Way usage.Way
	// OfOwner is set if the place concerns the symbol's type, object or module.
	OfOwner bool
	// Weak places apply to all members of a type alike, or probably mean something else. They count
	// only for a symbol that no code other than tests uses, which suggests that they are its use.
	Weak bool
	// Calls is set if all that the place does is known: a framework or a template calls the symbol.
	Calls bool
}

var descriptions = map[usage.Way]string{
	usage.InString:      "named in a string",
	usage.InPath:        "named in a string",
	usage.InTemplate:    "named in a template",
	usage.InConfig:      "named in configuration",
	usage.UnknownMember: "a member of this name on a value of unknown type",
	usage.Parameter:     "a parameter that asks for this fixture",
	usage.Pattern:       "a computed name that may be this one",
	usage.Computed:      "its owner may be indexed by a computed name",
	usage.Passed:        "used as a value",
	usage.Value:         "used as a value",
	usage.Instance:      "an instance of its type is passed to outside code",
	usage.Decorated:     "registered by a decorator or annotation",
	usage.Hook:          "called by the language or through an outside base",
	usage.ForeignBase:   "an outside base class may use it",
	usage.Registry:      "a base class registers it",
}

// Why describes the place's way.
func (p Place) Why() string {
	if p.OfOwner && (p.Way == usage.Passed || p.Way == usage.Decorated) {
		return "its owner is " + descriptions[p.Way]
	}
	return descriptions[p.Way]
}

// ByName reports whether the symbol's name, or a part of it, is written at the place.
func (p Place) ByName() bool { return p.Way <= usage.Pattern && !p.OfOwner }

// Missing describes the gap of a repository whose revision has no record.
func Missing(repo string) string {
	return repo + ": this revision has no record of uses other than calls; " +
		"ingest it again with this release, at cluster version 3"
}

// role is what a subject of the record is to a symbol.
type role uint8

const (
	ownName  role = iota
	property      // the name by which an accessor is reached
	typeName      // of a constructor
	anyOwner
	itself
	owner     // or a type that inherits from it
	supertype // of the symbol or its owner
)

type subject struct {
	id   graph.VertexID
	role role
}

// Keep says which weak places count even for a symbol that is used.
type Keep uint8

// The choices.
const (
	KeepNone  Keep = iota
	KeepNames      // those that have its name, which a rename would leave behind
	KeepAll
)

// Find returns the places of each symbol, sorted, the weak ones last.
func (f *Finder) Find(ctx context.Context, symbols []*graph.Vertex, keep Keep) ([][]Place,
	error) {
	if err := f.loadFamilies(ctx, symbols); err != nil {
		return nil, err
	}
	subjects := make([][]subject, len(symbols))
	var ids []graph.VertexID
	shared := map[graph.VertexID][]subject{}
	for i, v := range symbols {
		subjects[i] = f.subjects(v, shared)
		for _, s := range subjects[i] {
			ids = append(ids, s.id)
		}
	}
	origins, err := f.record.load(ctx, f.g, ids)
	if err == nil {
		err = f.fetch(ctx, origins)
	}
	if err == nil {
		err = f.loadComponents(ctx, symbols, subjects)
	}
	if err != nil {
		return nil, err
	}
	out := make([][]Place, len(symbols))
	for i, v := range symbols {
		out[i] = f.places(v, subjects[i])
	}
	if keep == KeepAll {
		return out, nil
	}
	return out, f.dropWeak(ctx, symbols, out, keep)
}

// subjects lists where the record may have places for v. Shared holds those of each owner.
func (f *Finder) subjects(v *graph.Vertex, shared map[graph.VertexID][]subject) (out []subject) {
	if v.Repo == 0 || !graph.SymbolKinds.Has(v.Kind) {
		return nil
	}
	named := func(r role, names ...string) {
		for _, name := range names {
			out = append(out, subject{usage.OfName(v.Repo, name), r})
		}
	}
	of := func(r role, ids []graph.VertexID) (list []subject) {
		for _, id := range ids {
			list = append(list, subject{usage.OfSymbol(v.Repo, id), r})
		}
		return list
	}
	out = of(itself, []graph.VertexID{v.ID})
	if graph.TypeKinds.Has(v.Kind) {
		out = append(out, of(supertype, f.supertypes.closure(v.ID)[1:])...)
	}
	if name := strings.TrimRight(v.Name, "?!="); v.Kind != graph.Constructor {
		named(ownName, name)
		named(ownName, usage.Patterns(name)...)
	}
	if v.Kind == graph.Method {
		named(anyOwner, usage.AnyOwner)
		named(property, propertyNames(v)...)
	}
	for _, id := range f.parents.ends(v.ID) {
		if shared[id] == nil {
			below := f.subtypes.closure(id)
			above := f.supertypes.closure(below...)[len(below):]
			shared[id] = append(of(owner, below), of(supertype, above)...)
		}
		if out = append(out, shared[id]...); v.Kind == graph.Constructor {
			named(typeName, f.vertices[id].Name)
		}
	}
	return out
}

// propertyNames returns how templates and configuration spell an accessor: name for getName.
func propertyNames(v *graph.Vertex) []string {
	if graph.FamilyOf(v.Lang)&(graph.FamilyJVM|graph.FamilyPHP) == 0 {
		return nil
	}
	for _, prefix := range []string{"get", "set", "is", "has"} {
		if rest, ok := strings.CutPrefix(v.Name, prefix); ok && rest != "" && rest[0] >= 'A' &&
			rest[0] <= 'Z' {
			return []string{strings.ToLower(rest[:1]) + rest[1:]}
		}
	}
	return nil
}

// origin has the general way in Way.
type origin struct {
	usage.Origin
	special usage.Way
}

func (f *Finder) origin(id graph.VertexID) origin {
	o, ok := f.origins[id]
	if !ok {
		o.Origin, _ = usage.ParseOrigin(f.vertices[id].Key)
		o.Way, o.special = o.Way.General(), o.Way
		f.origins[id] = o
	}
	return o
}

func (f *Finder) places(v *graph.Vertex, subjects []subject) (out []Place) {
	const mostWeak = 16 // there may be thousands, for each of thousands of symbols
	fixture, weakOnes := false, 0
	for _, s := range subjects { // the symbol itself comes first
		for i := range f.record.edges[s.id] {
			e := &f.record.edges[s.id][i]
			o := f.origin(e.Other)
			fixture = fixture || o.Way == usage.Fixture && s.role == itself
			if !sameFamily(o.Origin, v) || o.Way == usage.Parameter && !fixture {
				continue
			}
			applies, weak := f.applies(v, s.role, o.Origin)
			calls := false
			if applies {
				applies, calls = f.explain(v, s.role, o, subjects)
			}
			capped := weak && s.role != ownName
			for j := 0; applies && j < len(e.Sites) && (!capped || weakOnes < mostWeak); j++ {
				at := graph.Place{Path: o.Path, Line: e.Sites[j].Line + 1, Column: e.Sites[j].Column}
				out = append(out, Place{at, o.Way, s.role > itself || s.role == typeName, weak,
					calls})
				if capped {
					weakOnes++
				}
			}
		}
	}
	coldsort.SortFunc(out, func(a, b Place) int {
		switch {
		case a.Weak && !b.Weak:
			return 1
		case b.Weak && !a.Weak:
			return -1
		}
		return cmp.Or(strings.Compare(a.Path, b.Path), cmp.Compare(a.Line, b.Line),
			cmp.Compare(a.Column, b.Column), cmp.Compare(a.Way, b.Way))
	})
	return slices.Compact(out)
}

func sameFamily(o usage.Origin, v *graph.Vertex) bool {
	return o.Families&graph.FamilyOf(v.Lang) != 0
}

// applies decides whether the places of an origin concern v.
func (f *Finder) applies(v *graph.Vertex, r role, o usage.Origin) (applies, weak bool) {
	exported := v.Has(graph.FlagExported)
	switch r {
	case ownName, typeName:
		return o.Way <= usage.Pattern && f.reachableByName(v, o), o.Way == usage.InPath && isMember(v)
	case property:
		return o.Way == usage.InTemplate || o.Way == usage.InConfig, false
	case anyOwner:
		return o.Way == usage.Computed && exported, true
	case itself:
		return o.Way == usage.Passed || o.Way == usage.Value || o.Way == usage.Decorated ||
			o.Way == usage.Hook || o.Way == usage.ForeignBase, o.Way == usage.ForeignBase
	}
	constructor, member := v.Kind == graph.Constructor, isMember(v) && f.inType(v)
	switch o.Way {
	case usage.Computed:
		topLevel := !isMember(v) && r == owner
		return isMember(v) || topLevel && (exported || o.Path == v.Path), false
	case usage.Registry:
		return constructor || r == supertype && graph.TypeKinds.Has(v.Kind), false
	case usage.ForeignBase:
		return !strings.Contains(v.Signature, "private ") && v.Kind != graph.Field, true
	case usage.Passed, usage.Decorated:
		visible := exported || constructor || isMember(v) && !member // as all of an object literal is
		return r == owner && visible && v.Kind != graph.Field, member
	case usage.Instance:
		return r == owner && exported && v.Kind == graph.Method, true
	}
	return false, false
}

func (f *Finder) inType(v *graph.Vertex) bool {
	return slices.ContainsFunc(f.parents.ends(v.ID), func(id graph.VertexID) bool {
		return isType(f.vertices[id])
	})
}

// reachableByName reports whether the language lets a name that is written at an origin reach v.
func (f *Finder) reachableByName(v *graph.Vertex, o usage.Origin) bool {
	exported, member := v.Has(graph.FlagExported), isMember(v)
	switch family := graph.FamilyOf(v.Lang); {
	case o.Way == usage.UnknownMember:
		return member
	case o.Way == usage.Pattern && !v.Kind.Callable() && !graph.TypeKinds.Has(v.Kind):
		return false
	case family == graph.FamilyGo: // only reflection goes by name
		return exported && member && (v.Kind == graph.Method || o.Way == usage.InTemplate)
	case family == graph.FamilyC && v.Lang != "swift":
		return o.Way == usage.InString
	case family == graph.FamilyRust:
		return o.Way != usage.InConfig
	case family == graph.FamilyJavaScript && !exported && !member:
		// A component sees its own script, and a page the globals of a plain script.
		return o.Way == usage.InTemplate && (o.Path == v.Path || v.Lang == "javascript")
	case family == graph.FamilyPython && o.Way == usage.InTemplate && !member:
		return len(f.record.edges[usage.OfSymbol(v.Repo, v.ID)]) > 0 // it must be registered
	}
	return true
}

// dropWeak removes the weak places of the symbols that code other than tests uses, directly or
// through what they override.
func (f *Finder) dropWeak(ctx context.Context, symbols []*graph.Vertex, places [][]Place,
	keep Keep) error {
	const examined = 16 // users of each
	isWeak := func(p Place) bool { return p.Weak && (keep == KeepNone || !p.ByName()) }
	var ids []graph.VertexID
	for i, v := range symbols {
		if keep == KeepNone && slices.ContainsFunc(places[i], func(p Place) bool { return p.Calls }) {
			places[i] = slices.DeleteFunc(places[i], isWeak)
		}
		if slices.ContainsFunc(places[i], isWeak) {
			ids = append(ids, v.ID)
		}
	}
	err := f.overridden.loadAll(ctx, f.g, ids)
	if err == nil {
		_, err = f.users.load(ctx, f.g, f.overridden.closure(ids...))
	}
	users := map[graph.VertexID][]graph.VertexID{}
	var all []graph.VertexID
	for _, id := range ids {
		list := slices.DeleteFunc(f.users.ends(f.overridden.closure(id)...),
			func(user graph.VertexID) bool { return user == id })
		users[id] = list[:min(len(list), examined)]
		all = append(all, users[id]...)
	}
	if err == nil {
		err = f.fetch(ctx, all)
	}
	for i := 0; err == nil && i < len(symbols); i++ {
		if slices.ContainsFunc(users[symbols[i].ID], func(id graph.VertexID) bool {
			return !f.vertices[id].Has(graph.FlagTest)
		}) {
			places[i] = slices.DeleteFunc(places[i], isWeak)
		}
	}
	return err
}
