package query

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/codegraphdb/codegraph/graph"
	"github.com/codegraphdb/codegraph/graph/usage"
	"github.com/codegraphdb/codegraph/query/read"
	"github.com/codegraphdb/codegraph/query/uses"
)

// shownPlaces is how many places a gap names.
const shownPlaces = 10

// finder returns the request's reader of the record of uses.
func (c *call) finder() *uses.Finder {
	if c.uses == nil {
		c.uses = uses.New(uses.Stored{Reader: c.r})
	}
	return c.uses
}

// undeclaredBases returns, for each of vs, the members whose calls may run it without an edge.
func (c *call) undeclaredBases(ctx context.Context, vs []*read.Vertex) ([][]*read.Vertex, error) {
	defs, err := c.definitions(ctx, vs)
	if err != nil {
		return nil, err
	}
	bases, err := c.finder().Bases(ctx, defs)
	out := make([][]*read.Vertex, len(vs))
	for i, list := range bases {
		for _, b := range list {
			out[i] = append(out[i], c.r.Vertex(b.ID))
		}
	}
	return out, err
}

func (c *call) definitions(ctx context.Context, vs []*read.Vertex) ([]*graph.Vertex, error) {
	err := c.r.Fetch(ctx, vs, false)
	defs := make([]*graph.Vertex, len(vs))
	for i := 0; err == nil && i < len(vs); i++ {
		defs[i], err = vs[i].Read(false)
	}
	return defs, err
}

// callerGaps adds the gaps for everything that may reach v and is not listed as a caller.
func (c *call) callerGaps(ctx context.Context, v *read.Vertex) error {
	if err := c.unresolvedCallers(ctx, v); err != nil {
		return err
	}
	if err := c.unresolvedConstructions(ctx, v); err != nil {
		return err
	}
	bases, err := c.overridden(ctx, v)
	if err != nil {
		return err
	}
	all := append([]*read.Vertex{v}, bases...)
	defs, err := c.definitions(ctx, all)
	if err != nil {
		return err
	}
	found, err := c.finder().Find(ctx, defs, uses.KeepNone)
	if err != nil {
		return err
	}
	var places []string
	for i, list := range found {
		list = slices.DeleteFunc(list, func(p uses.Place) bool {
			return i > 0 && (p.Weak || p.ByName())
		})
		if list, err = c.listRegistered(ctx, v, defs[i].Repo, list); err != nil {
			return err
		}
		for _, p := range list {
			places = append(places, describePlace(p))
		}
	}
	values, err := c.unrecordedValues(ctx, all)
	c.placesGap(append(places, values...), v.Props.Name)
	c.recordGaps(defs[:1])
	return err
}

// unresolvedConstructions adds the gap for unresolved calls of the type of a constructor.
func (c *call) unresolvedConstructions(ctx context.Context, v *read.Vertex) error {
	if v.Props.Kind != graph.Constructor {
		return nil
	}
	owners, err := c.incoming(ctx, []*read.Vertex{v}, graph.Contains)
	for i := 0; err == nil && i < len(owners); i++ {
		if t := owners[i].to; typeKinds.Has(t.Props.Kind) && t.Props.Name != v.Props.Name {
			err = c.unresolvedCallers(ctx, t)
		}
	}
	return err
}

// unrecordedValues describes the uses of callables as values that the record of their repository
// does not have: those in other repositories, and those that only a SCIP index knows.
func (c *call) unrecordedValues(ctx context.Context, vs []*read.Vertex) (out []string, err error) {
	if !vs[0].Props.Kind.Callable() {
		return nil, nil
	}
	hops, err := c.linkedTo(ctx, vs, graph.NewEdgeSet(graph.CallReference, graph.References))
	if err != nil {
		return nil, err
	}
	stored, err := c.incoming(ctx, vs, graph.CallReference)
	if err != nil {
		return nil, err
	}
	found, err := c.relate(ctx, append(hops, slices.DeleteFunc(stored, func(h hop) bool {
		return h.to.Props.Repo == vs[0].Props.Repo && h.edge.Provenance != graph.FromSCIP
	})...))
	for _, r := range found {
		for _, site := range r.Edge.Sites {
			out = append(out, r.Symbol.RepoName+": "+
				describePlace(uses.Place{Place: site, Way: usage.Value}))
		}
	}
	return out, err
}

// impactGaps adds the gaps for the places that may reach an affected symbol. The walk has followed
// the uses as values.
func (c *call) impactGaps(ctx context.Context, vs []*read.Vertex) error {
	defs, err := c.definitions(ctx, vs)
	if err != nil {
		return err
	}
	found, err := c.finder().Find(ctx, defs, uses.KeepNone)
	var places []string
	for _, p := range slices.Concat(found...) {
		if p.Way != usage.Value && (p.Way != usage.Passed || p.OfOwner) {
			places = append(places, describePlace(p))
		}
	}
	c.placesGap(places, "an affected symbol")
	c.recordGaps(defs)
	return err
}

// unresolvedExamples returns the first few unresolved calls that are spelled like one of defs.
func (c *call) unresolvedExamples(ctx context.Context, defs []*graph.Vertex) ([]Relation, error) {
	const examples = 3
	names := make([]*read.Vertex, len(defs))
	for i, v := range defs {
		names[i] = c.r.Vertex(graph.IDOf(graph.UnresolvedKey(v.Name)))
	}
	var hops []hop
	spec := graph.ExpandSpec{In: true, Types: graph.NewEdgeSet(graph.UnresolvedCall)}
	err := c.r.Expand(ctx, names, spec, func(i int, edges []graph.HalfEdge) error {
		for j := 0; j < len(edges) && len(hops) < examples && slices.Index(names, names[i]) == i; j++ {
			hops = append(hops, hop{from: names[i], to: c.r.Vertex(edges[j].Other), edge: edges[j]})
		}
		return nil
	})
	if err != nil {
		return nil, err
	}
	return c.relate(ctx, hops)
}

func describePlace(p uses.Place) string {
	return fmt.Sprintf("%s:%d (%s)", p.Path, p.Line, p.Why())
}

func (c *call) placesGap(places []string, what string) {
	seen := map[string]bool{}
	places = slices.DeleteFunc(places, func(p string) bool {
		again := seen[p]
		seen[p] = true
		return again
	})
	text := strings.Join(places[:min(len(places), shownPlaces)], ", ")
	if len(places) > shownPlaces {
		text += ", ..."
	}
	c.gap(GapUnresolved, uint64(len(places)), false, "%d other places may reach %s: %s", len(places),
		what, text)
}

// recordGaps adds a gap for each repository of defs whose revision has no record of uses.
func (c *call) recordGaps(defs []*graph.Vertex) {
	c.readUses = true
	for i := range c.env.Snapshot.Revisions {
		rev := &c.env.Snapshot.Revisions[i]
		if rev.LacksUses && slices.ContainsFunc(defs, func(v *graph.Vertex) bool {
			return v.Repo == rev.Repo
		}) {
			c.gaps = append(c.gaps, Gap{Cause: GapNotIndexed, Detail: uses.Missing(rev.Name)})
		}
	}
}
