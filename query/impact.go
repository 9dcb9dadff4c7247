package query

import (
	"context"
	"slices"

	"github.com/codegraphdb/codegraph/graph"
	"github.com/codegraphdb/codegraph/query/read"
)

// Depths of Impact.
const (
	DefaultImpactDepth = 5
	MaxImpactDepth     = 20
)

// dispatch are the edge types along which a vertex is used through what it overrides.
var dispatch = graph.NewEdgeSet(graph.Calls, graph.CallReference, graph.References)

// Impact returns what may be affected by a change of a symbol, nearest first, each symbol once with
// the first edge that led to it.
//
// A symbol affects who calls, references, extends, implements, overrides, embeds, instantiates,
// imports or depends on it, and so on up to maxDepth hops (zero means DefaultImpactDepth). A symbol
// that holds others (a file, a package, a type) stands for all it holds. A method may be called
// through what it overrides: that method follows by an OVERRIDES edge as one hop, and from there
// only those who call or reference it, not its other implementations.
func (e *Env) Impact(ctx context.Context, ref Ref, maxDepth int) (*Relations, error) {
	if maxDepth == 0 {
		maxDepth = DefaultImpactDepth
	}
	if maxDepth < 0 || maxDepth > MaxImpactDepth {
		return nil, graph.Errorf("query.Impact", graph.KindInvalid, "depth %d is not between 1 and %d",
			maxDepth, MaxImpactDepth)
	}
	c, ctx := e.begin(ctx)
	defer c.cancel()
	start, err := c.resolve(ctx, ref)
	if err != nil {
		return nil, err
	}
	out := &Relations{Symbol: c.r.Symbol(start)}
	c.about = start.Props
	if out.Relations, err = c.impact(ctx, start, maxDepth); err != nil {
		return nil, err
	}
	out.Trailer = c.end(ref.Repo)
	return out, nil
}

// impact walks from a vertex whose properties are there.
func (c *call) impact(ctx context.Context, start *read.Vertex, maxDepth int) ([]Relation, error) {
	w := &impactWalk{call: c, state: map[*read.Vertex]reach{}}
	if err := c.cut(ctx, w.run(ctx, start, maxDepth)); err != nil {
		return nil, err
	}
	out, err := c.relate(ctx, w.hops)
	if err = c.cut(ctx, err); err != nil {
		return nil, err
	}
	return out, c.cut(ctx, w.unresolved(ctx, start, out))
}

// reach says how a walk got to a vertex.
type reach uint8

const (
	asDispatch reach = 1 + iota // as what an affected method overrides
	asAffected
)

// impactWalk is a breadth-first search against the edges of dependence.
type impactWalk struct {
	*call
	state map[*read.Vertex]reach
	seeds []*read.Vertex
	hops  []hop
	next  []*read.Vertex
}

func (w *impactWalk) run(ctx context.Context, start *read.Vertex, maxDepth int) error {
	if err := w.seed(ctx, start); err != nil {
		return err
	}
	level := w.seeds
	for depth := 1; depth <= maxDepth && len(level) > 0; depth++ {
		w.next = nil
		var affected, through []*read.Vertex
		for _, v := range level {
			if w.state[v] == asAffected {
				affected = append(affected, v)
			} else {
				through = append(through, v)
			}
		}
		over := graph.NewEdgeSet(graph.Overrides)
		steps := []struct {
			from []*read.Vertex
			spec graph.ExpandSpec
			as   reach
		}{
			{affected, graph.ExpandSpec{In: true, Types: graph.DependencyEdges}, asAffected},
			{through, graph.ExpandSpec{In: true, Types: dispatch}, asAffected},
			{affected, graph.ExpandSpec{Out: true, Types: over, Sites: true}, asDispatch},
			{through, graph.ExpandSpec{Out: true, Types: over, Sites: true}, asDispatch},
		}
		for _, s := range steps {
			if err := w.step(ctx, s.from, s.spec, s.as, depth); err != nil {
				return err
			}
		}
		if err := w.undeclared(ctx, affected, depth); err != nil {
			return err
		}
		if err := w.cross(ctx, affected, graph.DependencyEdges, depth); err != nil {
			return err
		}
		if err := w.cross(ctx, through, dispatch, depth); err != nil {
			return err
		}
		level = w.next
	}
	return nil
}

// seed collects start and all that it holds.
func (w *impactWalk) seed(ctx context.Context, start *read.Vertex) error {
	const levels = 64
	w.seeds = []*read.Vertex{start}
	w.state[start] = asAffected
	level := w.seeds
	for depth := 0; depth < levels && len(level) > 0; depth++ {
		var next []*read.Vertex
		spec := graph.ExpandSpec{Out: true, Types: graph.NewEdgeSet(graph.Contains)}
		err := w.r.Expand(ctx, level, spec, func(_ int, edges []graph.HalfEdge) error {
			for i := range edges {
				if v := w.r.Vertex(edges[i].Other); w.state[v] == 0 {
					w.state[v] = asAffected
					next = append(next, v)
				}
			}
			return w.r.Charge(int64(len(edges)) * hopBytes)
		})
		if err != nil {
			return err
		}
		w.seeds = append(w.seeds, next...)
		level = next
	}
	return nil
}

// hopBytes is about what a walk keeps per vertex.
const hopBytes = 184

// step follows the edges of one kind from one level. A vertex is listed when it is reached first;
// one reached by dispatch is walked again when it turns out to be affected itself.
func (w *impactWalk) step(ctx context.Context, from []*read.Vertex, spec graph.ExpandSpec, as reach,
	depth int) error {
	return w.r.Expand(ctx, from, spec, func(i int, edges []graph.HalfEdge) error {
		for _, e := range edges {
			h := hop{from: from[i], to: w.r.Vertex(e.Other), edge: e, depth: depth}
			if err := w.visit(h, as); err != nil {
				return err
			}
		}
		return nil
	})
}

// undeclared goes from the methods of one level to the bases that no edge leads to.
func (w *impactWalk) undeclared(ctx context.Context, from []*read.Vertex, depth int) error {
	bases, err := w.undeclaredBases(ctx, from)
	for i := 0; err == nil && i < len(from); i++ {
		for j := 0; err == nil && j < len(bases[i]); j++ {
			to := bases[i][j]
			err = w.visit(hop{from: from[i], to: to, depth: depth, edge: graph.HalfEdge{Out: true,
				Type: graph.Overrides, Other: to.ID, Resolution: graph.Heuristic,
				Provenance: graph.FromType, Count: 1}}, asDispatch)
		}
	}
	return err
}

// cross follows the links from other repositories to one level.
func (w *impactWalk) cross(ctx context.Context, from []*read.Vertex, types graph.EdgeSet,
	depth int) error {
	linked, err := w.linkedTo(ctx, from, types)
	for i := 0; i < len(linked) && err == nil; i++ {
		linked[i].depth = depth
		err = w.visit(linked[i], asAffected)
	}
	return err
}

func (w *impactWalk) visit(h hop, as reach) error {
	had := w.state[h.to]
	if had >= as {
		return nil
	}
	w.state[h.to] = as
	w.next = append(w.next, h.to)
	if had != 0 {
		return nil
	}
	if most := w.r.Limits().MaxRows; len(w.hops) == most {
		return read.RowLimit(most)
	}
	w.hops = append(w.hops, h)
	return w.r.Charge(hopBytes)
}

// unresolved adds the gap for calls spelled like the symbol or one of those it affects.
func (w *impactWalk) unresolved(ctx context.Context, start *read.Vertex, out []Relation) error {
	const most = 1024
	vs := []*read.Vertex{start}
	more := false
	for _, v := range w.seeds[1:] { // what the symbol holds
		if v.Props != nil && v.Props.Kind.Callable() {
			if more = len(vs) == most; more {
				break
			}
			vs = append(vs, v)
		}
	}
	for i := range out {
		s := out[i].Symbol
		if !s.Kind.Callable() {
			continue
		}
		if len(vs) == most {
			more = true
			break
		}
		vs = append(vs, w.r.Vertex(s.ID))
	}
	if err := w.r.Fetch(ctx, vs, false); err != nil {
		return err
	}
	defs := make([]*graph.Vertex, len(vs))
	for i, v := range vs {
		defs[i] = v.Props
	}
	n, err := w.unresolvedNamed(ctx, vs)
	var examples []Relation
	if err == nil && n > 0 {
		examples, err = w.unresolvedExamples(ctx, defs)
	}
	atLeast := ""
	if more {
		atLeast = "at least "
	}
	w.gap(GapUnresolved, n, false, "%s%d calls named like affected symbols are not resolved%s",
		atLeast, n, exampleSites(examples))
	if err != nil {
		return err
	}
	all := slices.Clone(w.seeds)
	for i := range w.hops {
		all = append(all, w.hops[i].to)
	}
	if err := w.impactGaps(ctx, all); err != nil {
		return err
	}
	return w.renamedCallers(ctx, defs...)
}
