package analysis

import (
	"slices"
	"strings"

	"github.com/codegraphdb/codegraph/graph"
)

// importable reports whether other repositories may import a file.
func (g *Graph) importable(f *file) bool {
	switch {
	case f.test:
		return false
	case f.lang != "go":
		return true
	}
	dir := "/" + f.dir + "/"
	return f.pkg != none && g.vertex[f.pkg].Signature != "package main" &&
		!strings.Contains(dir, "/internal/") && !strings.Contains(dir, "/testdata/")
}

// api marks the exported symbols of importable files, the types that these expose, and the exported
// members of both.
func (g *Graph) api() []bool {
	in := make([]bool, len(g.vertex))
	var queue []node
	add := func(n node) {
		if !in[n] {
			in[n], queue = true, append(queue, n)
		}
	}
	for _, f := range g.fileList {
		importable := g.importable(f)
		for _, n := range f.symbols {
			if v := g.vertex[n]; importable && g.parent[n] == none && v.Has(graph.FlagExported) &&
				!v.Has(graph.FlagTest) {
				add(n)
			}
		}
	}
	exposing := graph.NewEdgeSet(graph.UsesType, graph.Embeds, graph.Extends)
	for i := 0; i < len(queue); i++ {
		n := queue[i]
		kind := g.vertex[n].Kind
		for _, e := range g.out[n] {
			switch to := g.vertex[e.to]; {
			case to == nil || to.Has(graph.FlagTest):
			case e.typ == graph.Contains:
				if to.Has(graph.FlagExported) || to.Kind == graph.EnumMember {
					add(e.to)
				}
			case typeKinds.Has(to.Kind) && (exposing.Has(e.typ) || kind == graph.TypeAlias &&
				e.typ == graph.References || kind == graph.Variable && e.typ == graph.Instantiates):
				add(e.to)
			}
		}
	}
	return in
}

// isTest reports whether a test runner starts a symbol by its name.
func isTest(v *graph.Vertex) bool {
	switch {
	case !v.Has(graph.FlagTest) || !v.Kind.Callable() || family(v.Lang) == "typescript":
		return false
	case v.Lang != "go":
		return strings.HasPrefix(strings.ToLower(v.Name), "test")
	}
	return v.Kind == graph.Function && v.Name != "TestMain" &&
		slices.ContainsFunc([]string{"Test", "Benchmark", "Example", "Fuzz"},
			func(prefix string) bool { return strings.HasPrefix(v.Name, prefix) })
}

// protocolMethod reports whether a runtime or standard library calls methods of this name without
// a declared interface.
func protocolMethod(v *graph.Vertex) bool {
	switch v.Name {
	case "Error", "String", "GoString", "Format", "Unwrap", "Is", "As":
		return v.Lang == "go"
	case "toString", "toJSON", "valueOf", "then", "next", "return", "throw", "equals", "hashCode",
		"readObject", "writeObject", "readResolve", "writeReplace":
		return v.Lang != "go"
	}
	for _, prefix := range []string{"Marshal", "Unmarshal", "Gob", "__", "["} {
		if strings.HasPrefix(v.Name, prefix) {
			return true
		}
	}
	return false
}

// calledFromOutside reports whether a method is known to be a hook for code outside the repository.
func (g *Graph) calledFromOutside(n node) bool {
	v, p := g.vertex[n], g.parent[n]
	return protocolMethod(v) || g.hasForeign(n, graph.Overrides) ||
		p != none && v.Lang != "go" && g.hasForeign(p, graph.Extends, graph.Implements) &&
			(v.Has(graph.FlagExported) || !strings.Contains(v.Signature, "private "))
}
