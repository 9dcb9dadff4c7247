package link

import (
	"context"
	"slices"

	"github.com/codegraphdb/codegraph/graph"
	"github.com/codegraphdb/codegraph/query/read"
)

// Private reports whether the language keeps other repositories from calling v.
func Private(v *graph.Vertex) bool {
	f := graph.FamilyOf(v.Lang)
	return v.Kind == graph.Function && !v.Has(graph.FlagExported) &&
		(f == graph.FamilyGo || f == graph.FamilyJavaScript)
}

// MayCall reports whether an unresolved call in caller can be a call of v.
func MayCall(caller, v *graph.Vertex) bool {
	if Private(v) && caller.Repo != v.Repo {
		return false
	}
	// Code that is generated from Protobuf is called in every language.
	shared := graph.FamilyOf(caller.Lang) & graph.FamilyOf(v.Lang)
	return v.Lang == "protobuf" || shared&^graph.FamilyOther != 0 ||
		v.Lang == "" || caller.Lang == "" || caller.Lang == v.Lang
}

// DefaultExportCalls counts the calls of a default export that may be v, because the graph does not
// record which definition it is.
func (l *Linker) DefaultExportCalls(ctx context.Context, v *graph.Vertex) (uint64, error) {
	name, members := graph.ExportNameOf(v.Symbol())
	if name.Manager != graph.ManagerNPM || !v.Has(graph.FlagExported) || members != 1 ||
		v.Name == "default" {
		return 0, nil
	}
	var calls uint64
	for _, ch := range (exportChain{name: name}).scriptSpellings() {
		public := ch.name.Prefix(2).Child("default")
		var aliases []*read.Vertex
		for _, id := range importedIDs(importedSymbols(public)) {
			aliases = append(aliases, l.r.Vertex(id))
		}
		if err := l.r.Fetch(ctx, aliases, false); err != nil {
			return 0, err
		}
		aliases = slices.DeleteFunc(aliases, func(a *read.Vertex) bool {
			return a.Props.Kind != graph.ExternalSymbol
		})
		if len(aliases) == 0 {
			continue
		}
		_, recorded, err := l.exportOrigins(ctx, public, 1)
		if err == nil && !recorded {
			var n uint64
			n, err = l.r.CountSites(ctx, aliases, graph.ExpandSpec{In: true,
				Types: graph.NewEdgeSet(graph.Calls, graph.Instantiates)})
			calls += n
		}
		if err != nil {
			return 0, err
		}
	}
	return calls, nil
}

// RenamedCalls counts the unresolved calls in other repositories that are spelled like a re-export
// of one of defs. It considers only definitions whose Likely aliases were already requested.
func (l *Linker) RenamedCalls(ctx context.Context, defs []*graph.Vertex) (uint64, error) {
	var names, callers []*read.Vertex
	var of []*graph.Vertex
	seen := map[string]bool{"default": true}
	for _, v := range defs {
		if v == nil || l.names[v.ID] == nil {
			continue
		}
		for _, name := range l.names[v.ID].renamed {
			if !seen[name] {
				seen[name] = true
				names, of = append(names, l.r.Vertex(graph.IDOf(graph.UnresolvedKey(name)))), append(of, v)
			}
		}
	}
	var callees []*graph.Vertex
	var counts []uint32
	spec := graph.ExpandSpec{In: true, Types: graph.NewEdgeSet(graph.UnresolvedCall)}
	err := l.r.Expand(ctx, names, spec, func(i int, edges []graph.HalfEdge) error {
		for _, e := range edges {
			callers, callees = append(callers, l.r.Vertex(e.Other)), append(callees, of[i])
			counts = append(counts, max(e.Count, 1))
		}
		return nil
	})
	if err == nil {
		err = l.r.Fetch(ctx, callers, false)
	}
	if err != nil {
		return 0, err
	}
	var n uint64
	for i, caller := range callers {
		if p, v := caller.Props, callees[i]; p.Repo != v.Repo &&
			graph.FamilyOf(p.Lang)&graph.FamilyOf(v.Lang) != 0 {
			n += uint64(counts[i])
		}
	}
	return n, nil
}
