package query

import (
	"context"
	"slices"
	"strings"

	"github.com/codegraphdb/codegraph/graph"
	"github.com/codegraphdb/codegraph/query/read"
)

// implicitCalls adds dynamic calls of vs[0] that are not stored as calls of it: uses of a property,
// calls of a variable that holds it, and calls through an interface without a name. The rest of vs
// are what it overrides.
func (c *call) implicitCalls(ctx context.Context, vs []*read.Vertex, hops []hop) ([]hop, error) {
	v := vs[0]
	if graph.TypeKinds.Has(v.Props.Kind) {
		return hops, nil
	}
	values, err := c.incoming(ctx, vs, graph.CallReference)
	if err != nil {
		return nil, err
	}
	targets := slices.Clone(vs)
	for _, h := range values {
		if k := h.to.Props.Kind; k == graph.Variable || k == graph.Constant || k == graph.Field {
			targets = append(targets, h.to)
		}
	}
	found, err := c.incoming(ctx, targets[len(vs):], graph.Calls, graph.CallReference)
	found = slices.DeleteFunc(append(found, values...), func(h hop) bool {
		return h.edge.Type == graph.CallReference && h.edge.Resolution != graph.Dynamic
	})
	if err == nil && v.Props.Kind == graph.Method {
		var more []hop
		more, err = c.implicitMethodCalls(ctx, vs)
		found = append(found, more...)
	}
	for _, h := range found {
		h.stored, h.from, h.edge.Resolution = h.incoming(), v, graph.Dynamic
		hops = append(hops, h)
	}
	return hops, err
}

func (c *call) implicitMethodCalls(ctx context.Context, vs []*read.Vertex) ([]hop, error) {
	v := vs[0].Props
	switch graph.FamilyOf(v.Lang) {
	case graph.FamilyGo:
		name := c.r.Vertex(graph.IDOf(graph.UnresolvedKey(v.Name)))
		hops, err := c.incomingIf(ctx, []*read.Vertex{name}, func(e *graph.HalfEdge) bool {
			return e.Resolution == graph.OverloadSet
		}, graph.UnresolvedCall)
		return slices.DeleteFunc(hops, func(h hop) bool { return !callsAnyMethod(&h, v) }), err
	case graph.FamilyJavaScript:
		if getter := strings.Replace(v.Key, "<set>", "<get>", 1); getter != v.Key {
			vs = append(slices.Clip(vs), c.r.Vertex(graph.IDOf(getter))) // it has the uses of both
		}
	case graph.FamilyPython:
	default:
		return nil, nil
	}
	return c.incoming(ctx, vs, graph.References)
}

// callsAnyMethod reports whether an unresolved call goes through a Go interface without a name, in
// the repository of method v.
func callsAnyMethod(h *hop, v *graph.Vertex) bool {
	return h.edge.Resolution == graph.OverloadSet && v.Lang == "go" && v.Kind == graph.Method &&
		h.to.Props.Lang == "go" && h.to.Props.Repo == v.Repo
}

// incoming returns the edges of some types into vs, with the properties of their sources.
func (c *call) incoming(ctx context.Context, vs []*read.Vertex, types ...graph.EdgeType) ([]hop,
	error) {
	return c.incomingIf(ctx, vs, func(*graph.HalfEdge) bool { return true }, types...)
}

func (c *call) incomingIf(ctx context.Context, vs []*read.Vertex, keep func(*graph.HalfEdge) bool,
	types ...graph.EdgeType) (hops []hop, err error) {
	spec := graph.ExpandSpec{In: true, Types: graph.NewEdgeSet(types...)}
	err = c.r.Expand(ctx, vs, spec, func(i int, edges []graph.HalfEdge) error {
		before := len(hops)
		for j := range edges {
			if e := &edges[j]; keep(e) {
				hops = append(hops, hop{from: vs[i], to: c.r.Vertex(e.Other), edge: *e, depth: 1})
			}
		}
		return c.r.Charge(int64(len(hops)-before) * hopBytes)
	})
	if err == nil {
		err = c.r.Fetch(ctx, reached(hops), false)
	}
	if err != nil {
		return nil, err
	}
	return hops, nil
}
