package query

import (
	"context"
	"fmt"

	"github.com/codegraphdb/codegraph/graph"
	"github.com/codegraphdb/codegraph/query/link"
	"github.com/codegraphdb/codegraph/query/read"
)

// linker returns the request's Linker.
func (c *call) linker() *link.Linker {
	if c.links == nil {
		c.links = link.New(c.r)
	}
	return c.links
}

// linkedTo returns the links from other repositories to vs, as hops against their direction.
func (c *call) linkedTo(ctx context.Context, vs []*read.Vertex, types graph.EdgeSet) ([]hop,
	error) {
	if err := c.r.Fetch(ctx, vs, false); err != nil {
		return nil, err
	}
	defs := make([]*graph.Vertex, len(vs))
	for i, v := range vs {
		defs[i] = v.Props
	}
	links, err := c.linker().Incoming(ctx, defs, types, link.Likely)
	hops := make([]hop, len(links))
	for i, l := range links {
		hops[i] = hop{from: l.Target, to: l.Stored.Src, edge: l.Edge, depth: 1, stored: l.Stored}
	}
	return hops, err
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
		if h.to.Props.Kind != graph.ExternalSymbol {
			continue
		}
		found, err := c.linker().Definitions(ctx, h.to.Props)
		if err != nil {
			return err
		}
		if len(found) == 1 {
			h.to, h.edge.Other, h.edge.Resolution = c.r.Vertex(found[0].ID), found[0].ID, graph.Heuristic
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

// defaultCallers adds the gap for calls of a default export that may be v.
func (c *call) defaultCallers(ctx context.Context, v *graph.Vertex) error {
	n, err := c.linker().DefaultExportCalls(ctx, v)
	if n > 0 {
		c.gap(GapUnresolved, n, false, "%d calls of a default export of %s are not resolved", n,
			v.Symbol().Package)
	}
	return err
}

// renamedCallers adds the gap for unresolved calls that are spelled like a re-export of defs.
func (c *call) renamedCallers(ctx context.Context, defs ...*graph.Vertex) error {
	n, err := c.linker().RenamedCalls(ctx, defs)
	c.gap(GapUnresolved, n, false, "%d calls named like a re-export are not resolved", n)
	return err
}

// linkGaps returns the gap for names that the Linker did not follow, if there are any.
func (c *call) linkGaps() []Gap {
	if c.links == nil || !c.links.Truncated() {
		return nil
	}
	return []Gap{{Cause: GapLimit, Count: 1,
		Detail: fmt.Sprintf("a symbol is re-exported under more than %d names", link.MaxNames)}}
}
