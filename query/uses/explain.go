package uses

import (
	"context"
	"path"
	"slices"
	"strings"

	"github.com/codegraphdb/codegraph/graph"
	"github.com/codegraphdb/codegraph/graph/usage"
)

// explain uses what is known about an origin that concerns v in general. It reports whether the
// origin can still reach v, and whether it does nothing but have v called.
func (f *Finder) explain(v *graph.Vertex, r role, o origin, subjects []subject) (applies,
	calls bool) {
	switch o.special {
	case usage.Routed, usage.Entry, usage.Lifecycle, usage.Tag:
		return true, r == itself
	case usage.Managed, usage.Provided:
		return true, r == itself || r == owner && v.Kind == graph.Constructor
	case usage.Parameter: // elsewhere the fixture is visible only by an import or as a plugin
		dir := path.Dir(v.Path)
		return true, r == ownName && (o.Path == v.Path || path.Base(v.Path) == "conftest.py" &&
			(dir == "." || strings.HasPrefix(o.Path, dir+"/")))
	case usage.AsTag:
		return true, r == ownName && f.isTag(v)
	}
	if !isFreeName(v, o) {
		return true, false
	}
	called := o.special == usage.AsFunction && v.Kind.Callable() || strings.Contains(v.Key, "<get>")
	if ext := path.Ext(o.Path); ext == ".vue" || ext == ".svelte" {
		return true, called && o.Path == v.Path
	}
	components := f.record.edges[usage.OfTemplate(v.Repo, o.Path)]
	// A member of an object, or one that a change has removed, has no class to compare.
	applies = len(components) == 0 || isMember(v) && !f.inType(v)
	for _, e := range components {
		c := f.origin(e.Other)
		id, _ := graph.ParseVertexID(c.Path)
		class := usage.OfSymbol(v.Repo, id)
		if isMember(v) && slices.ContainsFunc(subjects, func(s subject) bool { return s.id == class }) {
			return true, called
		}
		applies = applies || c.Way != usage.Renders
	}
	return applies, false
}

// isFreeName reports whether an origin has names that a component of v's language may provide.
func isFreeName(v *graph.Vertex, o origin) bool {
	return (o.special == usage.AsVariable || o.special == usage.AsFunction) &&
		graph.FamilyOf(v.Lang) == graph.FamilyJavaScript
}

func (f *Finder) isTag(v *graph.Vertex) bool {
	return slices.ContainsFunc(f.record.ends(usage.OfSymbol(v.Repo, v.ID)),
		func(id graph.VertexID) bool { return f.origin(id).special == usage.Tag })
}

// loadComponents reads the components of the templates that name the symbols.
func (f *Finder) loadComponents(ctx context.Context, symbols []*graph.Vertex,
	subjects [][]subject) error {
	var templates []graph.VertexID
	seen := map[graph.VertexID]bool{}
	for i, v := range symbols {
		for _, s := range subjects[i] {
			if s.role != ownName && s.role != typeName || seen[s.id] ||
				graph.FamilyOf(v.Lang) != graph.FamilyJavaScript {
				continue
			}
			seen[s.id] = true
			for _, id := range f.record.ends(s.id) {
				if o := f.origin(id); isFreeName(v, o) {
					templates = append(templates, usage.OfTemplate(v.Repo, o.Path))
				}
			}
		}
	}
	components, err := f.record.load(ctx, f.g, templates)
	if err != nil {
		return err
	}
	return f.fetch(ctx, components)
}
