package uses

import (
	"context"
	"slices"
	"strings"

	"github.com/codegraphdb/codegraph/graph"
	"github.com/codegraphdb/codegraph/graph/usage"
)

// Base is a member whose calls may run a method that does not declare to override it.
type Base struct {
	*graph.Vertex
	// Structural is set if the method's type merely has the members of the base's type. Otherwise a
	// subtype inherits both the method and the base.
	Structural bool
}

// Bases returns the undeclared bases of each symbol. Only methods have any, and none in Go, where
// ingest infers the edges.
func (f *Finder) Bases(ctx context.Context, symbols []*graph.Vertex) ([][]Base, error) {
	out := make([][]Base, len(symbols))
	methods := slices.DeleteFunc(slices.Clone(symbols), func(v *graph.Vertex) bool {
		return !dispatched(v)
	})
	if err := f.loadFamilies(ctx, methods); err != nil {
		return nil, err
	}
	var names []graph.VertexID
	for _, v := range methods {
		if graph.FamilyOf(v.Lang)&(graph.FamilyJavaScript|graph.FamilyPython) != 0 {
			names = append(names, usage.OfInterfaceMember(v.Repo, v.Name))
		}
	}
	origins, err := f.record.load(ctx, f.g, names)
	if err == nil {
		err = f.fetch(ctx, origins)
	}
	for i := 0; err == nil && i < len(symbols); i++ {
		if v := symbols[i]; dispatched(v) {
			out[i], err = f.basesOf(ctx, v)
		}
	}
	return out, err
}

func dispatched(v *graph.Vertex) bool {
	return v.Kind == graph.Method && v.Lang != "go" && !v.Has(graph.FlagStatic) &&
		!strings.Contains(v.Signature, "private ")
}

func (f *Finder) basesOf(ctx context.Context, v *graph.Vertex) (out []Base, err error) {
	owners := f.parents.ends(v.ID)
	declared, heirs := f.supertypes.closure(owners...), f.subtypes.closure(owners...)
	add := func(members []*graph.Vertex, structural bool) {
		for _, m := range members {
			if !slices.ContainsFunc(out, func(b Base) bool { return b.ID == m.ID }) {
				out = append(out, Base{m, structural})
			}
		}
	}
	for _, heir := range heirs[len(owners):] {
		if len(f.supertypes.edges[heir]) < 2 {
			continue
		}
		others := slices.DeleteFunc(f.supertypes.closure(heir), func(id graph.VertexID) bool {
			return slices.Contains(declared, id)
		})
		members, err := f.membersOf(ctx, others)
		if err != nil {
			return nil, err
		}
		members = slices.DeleteFunc(members, func(m *graph.Vertex) bool { return !mayServe(v, m) })
		if !slices.ContainsFunc(members, func(m *graph.Vertex) bool { // the heir has its own
			return slices.Contains(f.members.ends(heir), m.ID)
		}) {
			add(members, false)
		}
	}
	if slices.ContainsFunc(owners, func(id graph.VertexID) bool {
		return f.vertices[id].Kind == graph.Interface || f.vertices[id].Kind == graph.TypeAlias
	}) {
		return out, nil // it implements nothing
	}
	for _, e := range f.record.edges[usage.OfInterfaceMember(v.Repo, v.Name)] {
		o := f.origin(e.Other)
		id, ok := graph.ParseVertexID(o.Path)
		if !ok || !sameFamily(o.Origin, v) || slices.Contains(declared, id) {
			continue
		}
		members, err := f.structuralBases(ctx, v, id, heirs)
		if err != nil {
			return nil, err
		}
		add(members, true)
	}
	return out, nil
}

// structuralBases returns the members of an interface that v serves, if one of the types has all
// that the interface requires.
func (f *Finder) structuralBases(ctx context.Context, v *graph.Vertex, iface graph.VertexID,
	types []graph.VertexID) ([]*graph.Vertex, error) {
	if err := f.supertypes.loadAll(ctx, f.g, []graph.VertexID{iface}); err != nil {
		return nil, err
	}
	wanted, err := f.membersOf(ctx, f.supertypes.closure(iface))
	if err != nil {
		return nil, err
	}
	has, err := f.membersOf(ctx, f.supertypes.closure(types...))
	names := map[string]bool{}
	for _, m := range has {
		names[m.Name] = true
	}
	if err != nil || slices.ContainsFunc(wanted, func(m *graph.Vertex) bool {
		// The data members of an object literal have no vertices.
		return !names[m.Name] && !strings.Contains(m.Signature, m.Name+"?") &&
			(m.Kind == graph.Method || f.inType(v))
	}) {
		return nil, err
	}
	return slices.DeleteFunc(wanted, func(m *graph.Vertex) bool { return !mayServe(v, m) }), nil
}

// mayServe reports whether a call of base can run v.
func mayServe(v, base *graph.Vertex) bool {
	overloads := graph.FamilyOf(v.Lang)&(graph.FamilyJVM|graph.FamilyC) != 0 || v.Lang == "csharp"
	return base.Name == v.Name && base.ID != v.ID && isMember(base) &&
		(!overloads || base.Arity == v.Arity)
}

func (f *Finder) membersOf(ctx context.Context, types []graph.VertexID) (out []*graph.Vertex,
	err error) {
	if _, err = f.members.load(ctx, f.g, types); err != nil {
		return nil, err
	}
	ids := f.members.ends(types...)
	err = f.fetch(ctx, ids)
	for _, id := range ids {
		out = append(out, f.vertices[id])
	}
	return out, err
}
