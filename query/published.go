package query

import (
	"context"
	"path"
	"slices"
	"strings"

	"github.com/codegraphdb/codegraph/graph"
	"github.com/codegraphdb/codegraph/query/read"
)

// alias is an external symbol under which other repositories refer to a definition.
type alias struct{ of, as *read.Vertex }

// published returns the aliases of vs, whose properties are fetched. An importer knows a package
// and a name but not the defining file, so its key differs from that of the definition. Joining
// them here holds in any order of ingest and follows a definition that moves.
func (c *call) published(ctx context.Context, vs []*read.Vertex) ([]alias, error) {
	var out []alias
	var names []*read.Vertex
	for _, v := range vs {
		ids := publicIDs(v.Props)
		if len(ids) > 0 && len(vs) <= maxReexported && len(c.env.Snapshot.Revisions) > 1 {
			var err error
			if ids, err = c.reexports(ctx, v.Props, ids); err != nil {
				return nil, err
			}
		}
		for _, id := range ids {
			names = append(names, c.r.Vertex(id))
			out = append(out, alias{v, c.r.Vertex(id)})
		}
	}
	if err := c.r.Fetch(ctx, names, false); err != nil {
		return nil, err
	}
	return slices.DeleteFunc(out, func(a alias) bool {
		return a.as.Props.Kind != graph.ExternalSymbol
	}), nil
}

// maxReexported is the most definitions of one step for which reexports is asked.
const maxReexported = 64

// reexports adds to ids the names that v has if a module that imports its module exports it again.
// A module that defines the name itself does not.
func (c *call) reexports(ctx context.Context, v *graph.Vertex, ids []graph.VertexID) (
	[]graph.VertexID, error) {
	module := v.Symbol()
	n := slices.IndexFunc(module.Descriptors, func(d graph.Descriptor) bool {
		return d.Kind != graph.NamespaceDesc
	})
	inner := module.Descriptors[n:]
	module.Descriptors = module.Descriptors[:n]
	importers, err := c.neighbours(ctx, []*read.Vertex{c.r.Vertex(graph.IDOf(module.String()))},
		graph.ExpandSpec{In: true, Types: graph.NewEdgeSet(graph.Imports)})
	if err != nil {
		return nil, err
	}
	var moved []*read.Vertex
	var names []graph.Symbol
	for _, file := range importers {
		if s, ok := moduleOf(module, v.Path, file.Props.Path); ok && file.Props.Repo == v.Repo {
			s.Descriptors = slices.Concat(s.Descriptors, inner)
			moved, names = append(moved, c.r.Vertex(graph.IDOf(s.String()))), append(names, s)
		}
	}
	if err := c.r.Fetch(ctx, moved, false); err != nil {
		return nil, err
	}
	for i, s := range names {
		if moved[i].Props.Path == "" {
			ids = appendPublicIDs(ids, s, v.ID)
		}
	}
	return ids, nil
}

// moduleOf returns the module of another file of a package, given the module of one file.
func moduleOf(module graph.Symbol, file, other string) (graph.Symbol, bool) {
	var names []string
	for _, d := range module.Descriptors {
		names = append(names, d.Name)
	}
	name := strings.Join(names, "/")
	switch module.Manager {
	case graph.ManagerPython:
		name = strings.ReplaceAll(name, ".", "/")
	case graph.ManagerNPM, "cargo":
	default:
		return module, false
	}
	at := strings.LastIndex(file, name)
	if at < 0 || name == "" || !strings.HasPrefix(other, file[:at]) {
		return module, false
	}
	name, module.Descriptors = other[at:], nil
	switch bare := strings.TrimSuffix(name, path.Ext(name)); module.Manager {
	case graph.ManagerPython:
		name = strings.ReplaceAll(strings.TrimSuffix(bare, "/__init__"), "/", ".")
	case "cargo":
		name = strings.TrimSuffix(bare, "/mod")
	}
	for part := range strings.SplitSeq(name, "/") {
		module = module.Child(graph.NamespaceDesc, part)
	}
	return module, true
}

// publicIDs returns the ids that importers may give a definition, other than its own.
func publicIDs(v *graph.Vertex) []graph.VertexID {
	if v == nil || v.Path == "" || repositoryPrivate(v) {
		return nil
	}
	return appendPublicIDs(nil, v.Symbol(), v.ID)
}

func appendPublicIDs(out []graph.VertexID, defined graph.Symbol,
	own graph.VertexID) []graph.VertexID {
	for _, s := range publicNames(defined) {
		// A call does not tell whether it names a function, a class or a variable.
		last := &s.Descriptors[len(s.Descriptors)-1]
		for _, last.Kind = range []graph.DescriptorKind{graph.MethodDesc, graph.TypeDesc,
			graph.TermDesc} {
			if id := graph.IDOf(s.String()); id != own && !slices.Contains(out, id) {
				out = append(out, id)
			}
		}
	}
	return out
}

// defaultCallers adds the gap for calls of a default export that may be v. The graph does not
// record which definition of a module that is.
func (c *call) defaultCallers(ctx context.Context, v *graph.Vertex) error {
	if graph.FamilyOf(v.Lang) != graph.FamilyJavaScript || !v.Has(graph.FlagExported) {
		return nil
	}
	s := v.Symbol()
	n := len(s.Descriptors)
	if n < 2 || s.Descriptors[n-2].Kind != graph.NamespaceDesc || v.Name == "default" {
		return nil
	}
	s.Descriptors[n-1].Name = "default"
	var names []*read.Vertex
	for _, id := range appendPublicIDs(nil, s, graph.IDOf(s.String())) {
		names = append(names, c.r.Vertex(id))
	}
	calls, err := c.countCalls(ctx, names, graph.ExpandSpec{In: true,
		Types: graph.NewEdgeSet(graph.Calls, graph.Instantiates)})
	c.gap(GapUnresolved, calls, false, "%d calls of a default export of %s are not resolved", calls,
		s.Package)
	return err
}

// linkedTo returns the edges of some types that reach vs from other repositories without naming
// their keys: through an alias, or as calls on a value that a library returned.
func (c *call) linkedTo(ctx context.Context, vs []*read.Vertex, types graph.EdgeSet) ([]hop,
	error) {
	if err := c.r.Fetch(ctx, vs, false); err != nil {
		return nil, err
	}
	aliases, err := c.published(ctx, vs)
	if err != nil {
		return nil, err
	}
	names := make([]*read.Vertex, len(aliases))
	for i, a := range aliases {
		names[i] = a.as
	}
	var hops []hop
	spec := graph.ExpandSpec{In: true, Types: types}
	err = c.r.Expand(ctx, names, spec, func(i int, edges []graph.HalfEdge) error {
		for _, e := range edges {
			e.Resolution = graph.Heuristic
			hops = append(hops, hop{from: aliases[i].of, to: c.r.Vertex(e.Other), edge: e, depth: 1,
				stored: read.EdgeID{Src: c.r.Vertex(e.Other), Type: e.Type, Dst: names[i]}})
		}
		return c.r.Charge(int64(len(edges)) * hopBytes)
	})
	if err != nil || types != 0 && !types.Has(graph.Calls) {
		return hops, err
	}
	returned, err := c.callsOnReturned(ctx, vs)
	return append(hops, returned...), err
}

// linkTargets redirects outgoing hops from an alias to its definition, if it has exactly one.
func (c *call) linkTargets(ctx context.Context, hops []hop) error {
	if len(c.env.Snapshot.Revisions) < 2 {
		return nil
	}
	for i := range hops {
		h := &hops[i]
		if !h.edge.Out {
			continue
		}
		if h.to.Props == nil {
			if err := c.r.Fetch(ctx, reached(hops[i:]), false); err != nil {
				return err
			}
		}
		if h.to.Props.Kind != graph.ExternalSymbol || h.to.Props.Symbol().Manager == graph.ManagerGo {
			continue
		}
		var found []*read.Vertex
		spec := &graph.ScanSpec{Index: graph.IndexName, Value: h.to.Props.Name}
		err := c.r.Scan(ctx, spec, func(batch []*read.Vertex) error {
			for _, v := range batch {
				if slices.Contains(publicIDs(v.Props), h.to.ID) {
					found = append(found, v)
				}
			}
			return nil
		})
		if err != nil {
			return err
		}
		if len(found) == 1 {
			h.to, h.edge.Other, h.edge.Resolution = found[0], found[0].ID, graph.Heuristic
		}
	}
	return nil
}

// reached returns the vertices that hops lead to.
func reached(hops []hop) []*read.Vertex {
	out := make([]*read.Vertex, len(hops))
	for i := range hops {
		out[i] = hops[i].to
	}
	return out
}

// publicNames returns the symbols that importers give a definition: in its own module, and in each
// enclosing one, which may re-export it.
func publicNames(s graph.Symbol) []graph.Symbol {
	n := slices.IndexFunc(s.Descriptors, func(d graph.Descriptor) bool {
		return d.Kind != graph.NamespaceDesc
	})
	if n < 0 {
		return nil
	}
	var modules []string
	for _, d := range s.Descriptors[:n] {
		modules = append(modules, d.Name)
	}
	var out []graph.Symbol
	add := func(pkg string, namespaces ...string) {
		alias := graph.Symbol{Manager: s.Manager, Package: pkg}
		for _, name := range namespaces {
			alias = alias.Child(graph.NamespaceDesc, name)
		}
		for _, d := range s.Descriptors[n:] { // importers cannot tell overloads apart
			alias = alias.Child(d.Kind, d.Name)
		}
		out = append(out, alias)
	}
	switch {
	case s.Manager == graph.ManagerMaven, s.Manager == "composer", s.Manager == "nuget":
		add("", modules...)
	case s.Manager == graph.ManagerPython && n == 1:
		parts := strings.Split(modules[0], ".")
		for i := range parts {
			add(parts[0], strings.Join(parts[:i+1], "."))
		}
	case s.Manager == graph.ManagerNPM && n > 0:
		add(s.Package, ".")
		modules[n-1] = strings.TrimSuffix(modules[n-1], path.Ext(modules[n-1]))
		for i := range modules {
			add(s.Package, modules[:i+1]...)
			if i > 0 && (modules[0] == "src" || modules[0] == "lib") {
				add(s.Package, modules[1:i+1]...)
			}
		}
		if n > 1 && modules[0] == "src" { // the file as it is built
			file := modules[n-1]
			for _, modules[0] = range []string{"dist", "lib"} {
				for _, modules[n-1] = range []string{file, file + ".js"} {
					add(s.Package, modules...)
				}
			}
		}
	case s.Manager == "cargo":
		for i := range n + 1 {
			add(strings.ReplaceAll(s.Package, "-", "_"), modules[:i]...)
		}
	}
	return out
}
