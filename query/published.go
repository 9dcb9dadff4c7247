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

// aliasSet is how other repositories may refer to a definition.
type aliasSet struct {
	ids     []graph.VertexID // other than its own
	renamed []string         // the other names that re-exports give it
}

// published returns the aliases of vs, whose properties are fetched. An importer knows a package
// and a name but not the defining file, so its key differs from that of the definition. Joining
// them here holds in any order of ingest and follows a definition that moves.
func (c *call) published(ctx context.Context, vs []*read.Vertex) ([]alias, error) {
	defs := make([]*graph.Vertex, len(vs))
	for i, v := range vs {
		defs[i] = v.Props
	}
	if err := c.findPublicNames(ctx, defs); err != nil {
		return nil, err
	}
	var out []alias
	var names []*read.Vertex
	for _, v := range vs {
		for _, id := range c.publicIDs(v.ID) {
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

// publicIDs returns the ids that findPublicNames found for a definition.
func (c *call) publicIDs(id graph.VertexID) []graph.VertexID {
	if p := c.public[id]; p != nil {
		return p.ids
	}
	return nil
}

// reexportedIDs returns, for each definition, its aliases that some repository uses. It takes a few
// at a time, each with a reader of its own, because most names that are tried do not exist.
func (c *call) reexportedIDs(ctx context.Context, defs []*graph.Vertex) (
	[][]graph.VertexID, error) {
	const atOnce = 128
	used, limits := map[graph.VertexID][]graph.VertexID{}, c.r.Limits()
	limits.Lender = nil // a loan would last until the request ends
	for some := range slices.Chunk(defs, atOnce) {
		part := &call{env: c.env, r: read.NewReader(c.r.Source(), c.env.Snapshot, limits),
			gaps: c.gaps, exportsCut: c.exportsCut}
		vs := make([]*read.Vertex, len(some))
		for i, v := range some {
			vs[i] = part.r.Vertex(v.ID)
			part.r.SetProps(vs[i], v, false)
		}
		aliases, err := part.published(ctx, vs)
		if err == nil {
			err = c.r.Spent(part.r.Cost())
		}
		if err != nil {
			return nil, err
		}
		c.gaps, c.exportsCut = part.gaps, part.exportsCut
		for _, a := range aliases {
			used[a.of.ID] = append(used[a.of.ID], a.as.ID)
		}
	}
	out := make([][]graph.VertexID, len(defs))
	for i, v := range defs {
		out[i] = used[v.ID]
	}
	return out, nil
}

// findPublicNames adds definitions to c.public.
func (c *call) findPublicNames(ctx context.Context, defs []*graph.Vertex) error {
	if c.public == nil {
		c.public = map[graph.VertexID]*aliasSet{}
	}
	several := len(c.env.Snapshot.Revisions) > 1
	searches := map[*graph.Vertex]*exportSearch{}
	var chains []exportChain
	for _, v := range defs {
		if v == nil || v.Path == "" || c.public[v.ID] != nil {
			continue
		}
		searches[v] = &exportSearch{seen: map[string]bool{}}
		first := conventionalNames(v.Symbol(), searches[v])
		if repositoryPrivate(v) && len(first) > 0 {
			first, first[0].private = first[:1], true
		}
		chains = append(chains, first...)
		if several && len(first) > 0 && len(defs) <= maxImporterLookups && !repositoryPrivate(v) {
			more, err := c.namesInImporters(ctx, v, searches[v])
			if err != nil {
				return err
			}
			chains = append(chains, more...)
		}
	}
	if !several {
		for _, ch := range c.unseen(chains) {
			ch.search.names = append(ch.search.names, ch.name)
		}
	} else if err := c.followExports(ctx, chains); err != nil {
		return err
	}
	var size int64
	for v, search := range searches {
		p := &aliasSet{}
		var symbols []graph.Symbol
		if s, ok := unpackaged(v.Symbol()); ok {
			symbols = append(symbols, s)
		}
		for _, n := range search.names {
			symbols = append(symbols, importedSymbols(n)...)
			if last := n.Path[len(n.Path)-1]; last != v.Name && !slices.Contains(p.renamed, last) {
				p.renamed = append(p.renamed, last)
			}
		}
		seen := map[graph.VertexID]bool{v.ID: true}
		for _, id := range importedIDs(symbols) {
			if !seen[id] {
				seen[id], p.ids = true, append(p.ids, id)
			}
		}
		c.public[v.ID] = p
		size += int64(len(p.ids) * len(v.ID))
	}
	return c.r.Charge(size)
}

// maxImporterLookups is the most definitions of one step for which namesInImporters is asked.
const maxImporterLookups = 64

// namesInImporters returns the names that v has if a module that imports its module exports it
// again. A module that defines the name itself does not. This covers revisions that were ingested
// before re-exports were recorded.
func (c *call) namesInImporters(ctx context.Context, v *graph.Vertex, search *exportSearch) (
	[]exportChain, error) {
	module := v.Symbol()
	n := slices.IndexFunc(module.Descriptors, func(d graph.Descriptor) bool {
		return d.Kind != graph.NamespaceDesc
	})
	if n < 0 || module.Manager == graph.ManagerGo {
		return nil, nil
	}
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
	var out []exportChain
	for i, s := range names {
		name, members := graph.ExportNameOf(s)
		if moved[i].Props.Path == "" && inner[0].Name != "default" {
			ch := exportChain{name: name, search: search, assumed: len(name.Path) - members + 1}
			out = append(append(out, ch), ch.scriptSpellings()...)
		}
	}
	return out, nil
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

// defaultCallers adds the gap for calls of a default export that may be v, because the graph does
// not record which definition it is.
func (c *call) defaultCallers(ctx context.Context, v *graph.Vertex) error {
	name, members := graph.ExportNameOf(v.Symbol())
	if name.Manager != graph.ManagerNPM || !v.Has(graph.FlagExported) || members != 1 ||
		v.Name == "default" {
		return nil
	}
	var calls uint64
	for _, ch := range (exportChain{name: name}).scriptSpellings() {
		public := ch.name.Prefix(2).Child("default")
		var aliases []*read.Vertex
		for _, id := range importedIDs(importedSymbols(public)) {
			aliases = append(aliases, c.r.Vertex(id))
		}
		if err := c.r.Fetch(ctx, aliases, false); err != nil {
			return err
		}
		aliases = slices.DeleteFunc(aliases, func(a *read.Vertex) bool {
			return a.Props.Kind != graph.ExternalSymbol
		})
		if len(aliases) == 0 {
			continue
		}
		_, recorded, err := c.exportOrigins(ctx, public, 1)
		if err == nil && !recorded {
			var n uint64
			n, err = c.countCalls(ctx, aliases, graph.ExpandSpec{In: true,
				Types: graph.NewEdgeSet(graph.Calls, graph.Instantiates)})
			calls += n
		}
		if err != nil {
			return err
		}
	}
	c.gap(GapUnresolved, calls, false, "%d calls of a default export of %s are not resolved", calls,
		name.Path[0])
	return nil
}

// renamedCallers adds the gap for unresolved calls in other repositories that are spelled like a
// re-export of one of defs.
func (c *call) renamedCallers(ctx context.Context, defs ...*graph.Vertex) error {
	var names, callers []*read.Vertex
	var of []*graph.Vertex
	seen := map[string]bool{"default": true}
	for _, v := range defs {
		if v == nil || c.public[v.ID] == nil {
			continue
		}
		for _, name := range c.public[v.ID].renamed {
			if !seen[name] {
				seen[name] = true
				names, of = append(names, c.r.Vertex(graph.IDOf(graph.UnresolvedKey(name)))), append(of, v)
			}
		}
	}
	var callees []*graph.Vertex
	var counts []uint32
	spec := graph.ExpandSpec{In: true, Types: graph.NewEdgeSet(graph.UnresolvedCall)}
	err := c.r.Expand(ctx, names, spec, func(i int, edges []graph.HalfEdge) error {
		for _, e := range edges {
			callers, callees = append(callers, c.r.Vertex(e.Other)), append(callees, of[i])
			counts = append(counts, max(e.Count, 1))
		}
		return nil
	})
	if err == nil {
		err = c.r.Fetch(ctx, callers, false)
	}
	if err != nil {
		return err
	}
	var n uint64
	for i, caller := range callers {
		if p, v := caller.Props, callees[i]; p.Repo != v.Repo &&
			graph.FamilyOf(p.Lang)&graph.FamilyOf(v.Lang) != 0 {
			n += uint64(counts[i])
		}
	}
	c.gap(GapUnresolved, n, false, "%d calls named like a re-export are not resolved", n)
	return nil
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
		if h.to.Props.Kind != graph.ExternalSymbol {
			continue
		}
		found, err := c.definitionsOf(ctx, h.to.Props)
		if err != nil {
			return err
		}
		if len(found) == 1 {
			h.to, h.edge.Other, h.edge.Resolution = c.r.Vertex(found[0].ID), found[0].ID, graph.Heuristic
		}
	}
	return nil
}

// definitionsOf returns the definitions that have an external symbol as an alias.
func (c *call) definitionsOf(ctx context.Context, external *graph.Vertex) ([]*graph.Vertex, error) {
	symbol := external.Symbol()
	wanted, packages := []string{external.Name}, map[string]bool{}
	if name, members := graph.ExportNameOf(symbol); members > 0 {
		origins, recorded, err := c.exportOrigins(ctx, name, members)
		if err != nil || !recorded && name.Manager == graph.ManagerGo {
			return nil, err
		}
		for _, n := range origins {
			wanted, packages[n.Path[0]] = append(wanted, n.Path[len(n.Path)-1]), true
		}
	}
	slices.Sort(wanted)
	var found []*graph.Vertex
	for _, text := range slices.Compact(wanted) {
		spec := &graph.ScanSpec{Index: graph.IndexName, Value: text}
		err := c.r.Scan(ctx, spec, func(batch []*read.Vertex) error {
			for _, v := range batch {
				s := v.Props.Symbol()
				n, _ := graph.ExportNameOf(s)
				if s.Manager == symbol.Manager && (len(n.Path) == 0 || packages[n.Path[0]]) {
					found = append(found, v.Props)
				}
			}
			return nil
		})
		if err != nil {
			return nil, err
		}
	}
	if err := c.findPublicNames(ctx, found); err != nil {
		return nil, err
	}
	found = slices.DeleteFunc(found, func(v *graph.Vertex) bool {
		return !slices.Contains(c.publicIDs(v.ID), external.ID)
	})
	// A variable or type alias that only renames another definition gives way to it.
	if targets := slices.DeleteFunc(slices.Clone(found), func(v *graph.Vertex) bool {
		return valueKinds.Has(v.Kind) || v.Kind == graph.TypeAlias
	}); len(targets) > 0 {
		return targets, nil
	}
	return found, nil
}

// reached returns the vertices that hops lead to.
func reached(hops []hop) []*read.Vertex {
	out := make([]*read.Vertex, len(hops))
	for i := range hops {
		out[i] = hops[i].to
	}
	return out
}
