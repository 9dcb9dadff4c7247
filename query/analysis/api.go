package analysis

import (
	"slices"
	"strings"

	"github.com/codegraphdb/codegraph/graph"
)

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
		importable := !f.test && rulesOf(f.lang).reach.importable(g, f)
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
	return v.Has(graph.FlagTest) && v.Kind.Callable() && rulesOf(v.Lang).reach.runsAsTest(v)
}

// protocolMethod reports whether a runtime or standard library calls methods of this name without
// a declared interface.
func protocolMethod(v *graph.Vertex) bool {
	if slices.Contains(rulesOf(v.Lang).protocolMethods, v.Name) {
		return true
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
	return protocolMethod(g.vertex[n]) || g.hasForeign(n, graph.Overrides) || g.mayOverrideForeign(n)
}

// mayOverrideForeign reports whether a member that is not private belongs to a type which declares
// a base outside the repository.
func (g *Graph) mayOverrideForeign(n node) bool {
	v, p := g.vertex[n], g.parent[n]
	return p != none && !rulesOf(v.Lang).implicitInterfaces &&
		g.hasForeign(p, graph.Extends, graph.Implements) &&
		(v.Has(graph.FlagExported) || !strings.Contains(v.Signature, "private "))
}
