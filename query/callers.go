package query

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/codegraphdb/codegraph/graph"
	"github.com/codegraphdb/codegraph/query/link"
	"github.com/codegraphdb/codegraph/query/read"
)

// indirectCallers adds to the direct hops the calls that may reach v under another key: those of
// other repositories (heuristic), of its overloads, and of the methods it overrides (dynamic).
func (c *call) indirectCallers(ctx context.Context, v *read.Vertex, hops []hop) ([]hop, error) {
	bases, err := c.overridden(ctx, v)
	if err != nil {
		return hops, err
	}
	spec, most := callersSpec(v), c.r.Limits().MaxRows
	listed := map[*read.Vertex]bool{v: true} // its own call of a base is a call of super
	for i := range hops {
		listed[hops[i].to] = true
	}
	add := func(h hop) error {
		if listed[h.to] {
			return nil
		}
		if len(hops) == most {
			return read.RowLimit(most)
		}
		if listed[h.to] = true; h.from != v {
			h.edge.Resolution = graph.Dynamic
		}
		hops = append(hops, h)
		return nil
	}
	linked, err := c.linkedTo(ctx, append([]*read.Vertex{v}, bases...), spec.Types)
	if err == nil {
		linked, err = c.ambiguousCalls(ctx, v, linked)
	}
	if err == nil {
		linked, err = c.implicitCalls(ctx, append([]*read.Vertex{v}, bases...), linked)
	}
	for i := 0; i < len(linked) && err == nil; i++ {
		err = add(linked[i])
	}
	if err != nil {
		return hops, err
	}
	err = c.r.Expand(ctx, bases, spec, func(i int, edges []graph.HalfEdge) error {
		for _, e := range edges {
			if err := add(hop{from: bases[i], to: c.r.Vertex(e.Other), edge: e, depth: 1}); err != nil {
				return err
			}
		}
		return nil
	})
	return hops, err
}

// ambiguousCalls adds the calls that may mean any overload of v, and are stored with another one.
func (c *call) ambiguousCalls(ctx context.Context, v *read.Vertex, hops []hop) ([]hop, error) {
	const overloads = 32 // looked for
	if graph.FamilyOf(v.Props.Lang) != graph.FamilyJVM && v.Props.Lang != "csharp" {
		return hops, nil
	}
	s := v.Props.Symbol()
	if len(s.Descriptors) == 0 || s.Descriptors[len(s.Descriptors)-1].Kind != graph.MethodDesc {
		return hops, nil
	}
	var others []*read.Vertex
	for n := range overloads {
		last := &s.Descriptors[len(s.Descriptors)-1]
		if last.Disambiguator = ""; n > 0 {
			last.Disambiguator = fmt.Sprint("+", n)
		}
		if other := c.r.Vertex(graph.IDOf(s.String())); other != v {
			others = append(others, other)
		}
	}
	err := c.r.Expand(ctx, others, callersSpec(v), func(i int, edges []graph.HalfEdge) error {
		for _, e := range edges {
			if caller := c.r.Vertex(e.Other); e.Resolution == graph.OverloadSet {
				hops = append(hops, hop{from: v, to: caller, edge: e, depth: 1,
					stored: read.EdgeID{Src: caller, Type: e.Type, Dst: others[i]}})
			}
		}
		return nil
	})
	return hops, err
}

// overridden returns the methods that v overrides, directly or not.
func (c *call) overridden(ctx context.Context, v *read.Vertex) ([]*read.Vertex, error) {
	if v.Props.Kind != graph.Method {
		return nil, nil
	}
	all := []*read.Vertex{v}
	for level := all; len(level) > 0; {
		next, err := c.r.Neighbors(ctx, level, graph.ExpandSpec{Out: true,
			Types: graph.NewEdgeSet(graph.Overrides)})
		if err != nil {
			return nil, err
		}
		if len(all) == 1 {
			undeclared, err := c.undeclaredBases(ctx, all)
			if err != nil {
				return nil, err
			}
			next = append(next, undeclared[0]...)
		}
		level = nil
		for _, b := range next {
			if !slices.Contains(all, b) {
				all, level = append(all, b), append(level, b)
			}
		}
	}
	return all[1:], nil
}

// unresolvedCallers adds the gap for unresolved calls that are spelled like v and can reach it,
// with the places of the first few.
func (c *call) unresolvedCallers(ctx context.Context, v *read.Vertex) error {
	const examined, examples = 1024, 3 // further callers count without being looked at
	name := c.r.Vertex(graph.IDOf(graph.UnresolvedKey(v.Props.Name)))
	var hops []hop
	var callers []*read.Vertex
	var n uint64
	spec := graph.ExpandSpec{In: true, Types: graph.NewEdgeSet(graph.UnresolvedCall)}
	err := c.r.Expand(ctx, []*read.Vertex{name}, spec, func(_ int, edges []graph.HalfEdge) error {
		for _, e := range edges {
			if n += uint64(max(e.Count, 1)); len(hops) < examined {
				hops = append(hops, hop{from: name, to: c.r.Vertex(e.Other), edge: e, depth: 1})
				callers = append(callers, c.r.Vertex(e.Other))
			}
		}
		return nil
	})
	if err == nil && n > 0 {
		err = c.r.Fetch(ctx, callers, false)
	}
	var first []Relation
	if err == nil {
		hops = slices.DeleteFunc(hops, func(h hop) bool {
			if link.MayCall(h.to.Props, v.Props) && !callsAnyMethod(&h, v.Props) {
				return false
			}
			n -= uint64(max(h.edge.Count, 1))
			return true
		})
		slices.SortFunc(hops, func(a, b hop) int { return byPlace(a.to, b.to) })
		first, err = c.relate(ctx, hops[:min(len(hops), examples)])
	}
	c.gap(GapUnresolved, n, false, "%d calls named %q are not resolved%s", n, v.Props.Name,
		exampleSites(first))
	if err == nil {
		err = c.renamedCallers(ctx, v.Props)
	}
	if err != nil {
		return err
	}
	return c.defaultCallers(ctx, v.Props)
}

func exampleSites(calls []Relation) string {
	var places []string
	for _, r := range calls {
		if sites := r.Edge.Sites; len(sites) > 0 {
			places = append(places, fmt.Sprintf("%s:%d (%s)", sites[0].Path, sites[0].Line,
				r.Symbol.RepoName))
		}
	}
	if len(places) == 0 {
		return ""
	}
	return ", e.g. " + strings.Join(places, ", ")
}
