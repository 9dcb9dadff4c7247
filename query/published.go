package query

import (
	"context"
	"path"
	"slices"
	"strings"

	"github.com/codegraphdb/codegraph/graph"
	"github.com/codegraphdb/codegraph/query/read"
)

// published returns the external symbols under which other repositories may call v. An importer
// knows a package and a name but not the defining file, so its key differs from that of the
// definition. Joining them here holds in any order of ingest and follows a definition that moves.
func (c *call) published(ctx context.Context, v *read.Vertex) ([]*read.Vertex, error) {
	if v.Props.Path == "" || repositoryPrivate(v.Props) {
		return nil, nil
	}
	var out []*read.Vertex
	for _, s := range publicNames(v.Props.Symbol()) {
		if alias := c.r.Vertex(graph.IDOf(s.String())); alias != v && !slices.Contains(out, alias) {
			out = append(out, alias)
		}
	}
	if len(out) == 0 {
		return nil, nil
	}
	if err := c.r.Fetch(ctx, out, false); err != nil {
		return nil, err
	}
	return slices.DeleteFunc(out, func(alias *read.Vertex) bool {
		return alias.Props.Kind != graph.ExternalSymbol
	}), nil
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
	case s.Manager == graph.ManagerMaven:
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
	case s.Manager == "cargo":
		for i := range n + 1 {
			add(strings.ReplaceAll(s.Package, "-", "_"), modules[:i]...)
		}
	}
	return out
}
