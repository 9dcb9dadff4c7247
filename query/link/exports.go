package link

import (
	"context"
	"slices"

	"github.com/codegraphdb/codegraph/graph"
	"github.com/codegraphdb/codegraph/query/read"
)

// Ingest records each re-export as a step from one export name to another. A query chains the
// steps, so a library, a facade and an application link in any order of ingest.

const (
	// MaxNames is the maximum number of names that are followed for one definition or reference.
	MaxNames = 4096
	// maxNesting is how often a chain may make its name longer by passing the name of a whole module.
	// Modules that export each other would otherwise give endless names.
	maxNesting = 3
)

// exportStep is a recorded re-export, seen from one of its names.
type exportStep struct {
	to       graph.ExportName
	wildcard bool
}

// exportSteps returns the steps of one direction that start at names, by the key of the name.
func (l *Linker) exportSteps(ctx context.Context, names []graph.ExportName,
	direction graph.EdgeType) (map[string][]exportStep, error) {
	steps := map[string][]exportStep{}
	var keys []string
	var from, to []*read.Vertex
	for _, n := range names {
		key := n.Key()
		if _, seen := steps[key]; !seen {
			steps[key] = nil
			keys, from = append(keys, key), append(from, l.r.Vertex(graph.IDOf(key)))
		}
	}
	var sources []string
	var wildcards []bool
	spec := graph.ExpandSpec{Out: true, Types: graph.NewEdgeSet(direction)}
	err := l.r.Expand(ctx, from, spec, func(i int, edges []graph.HalfEdge) error {
		for _, e := range edges {
			to, sources = append(to, l.r.Vertex(e.Other)), append(sources, keys[i])
			wildcards = append(wildcards, e.Resolution != graph.Exact)
		}
		return l.r.Charge(int64(len(edges)) * edgeBytes)
	})
	if err == nil {
		err = l.r.Fetch(ctx, to, false)
	}
	if err != nil {
		return nil, err
	}
	for i, v := range to {
		if name, ok := graph.ParseExportKey(v.Props.Key); ok {
			steps[sources[i]] = append(steps[sources[i]], exportStep{name, wildcards[i]})
		}
	}
	return steps, nil
}

// exportChain is a name that a search has reached.
type exportChain struct {
	name    graph.ExportName
	search  *exportSearch
	nesting int  // see maxNesting
	private bool // the name is not exported, so only a re-export of the name itself applies
	// assumed, if not zero, is the length of a prefix that is only assumed to lead here, by a
	// wildcard or by convention. A re-export of that prefix overrules the assumption.
	assumed int
}

// exportSearch collects the names of one definition.
type exportSearch struct {
	members int             // parts of the definition's name below its module
	seen    map[string]bool // true if the name is certain
	names   []graph.ExportName
}

// prefixes returns the prefixes of the chains' names, including the whole names.
func prefixes(chains []exportChain) (out []graph.ExportName) {
	for _, ch := range chains {
		for k := range ch.name.Path {
			out = append(out, ch.name.Prefix(k+1))
		}
	}
	return out
}

// next returns the chains that are one step longer.
func (ch exportChain) next(steps map[string][]exportStep) (out []exportChain) {
	for k := range ch.name.Path {
		rest := ch.name.Path[k+1:]
		for _, s := range steps[ch.name.Prefix(k+1).Key()] {
			if ch.private && (s.wildcard || len(rest) > 0) {
				continue
			}
			n := exportChain{name: s.to.Child(rest...), search: ch.search, nesting: ch.nesting}
			if len(s.to.Path) > k+1 && len(rest) >= ch.search.members {
				n.nesting++
				if s.wildcard && len(rest) > ch.search.members && ch.nesting > 0 {
					continue // n modules that import their parent's names would give n^3 names
				}
			}
			if s.wildcard {
				if len(rest) == 0 || rest[0] == "default" && s.to.Manager == graph.ManagerNPM {
					continue
				}
				n.assumed = len(s.to.Path) + 1
			}
			if n.nesting <= maxNesting {
				out = append(out, n)
			}
		}
	}
	return out
}

// unseen drops the chains whose names their searches have, and those beyond the limit.
func (l *Linker) unseen(chains []exportChain) []exportChain {
	return slices.DeleteFunc(chains, func(ch exportChain) bool {
		key := ch.name.Key()
		if certain, seen := ch.search.seen[key]; certain || seen && ch.assumed > 0 {
			return true
		}
		if len(ch.search.seen) >= MaxNames {
			l.truncated = true
			return true
		}
		ch.search.seen[key] = ch.assumed == 0
		return false
	})
}

// followExports adds to the searches of the chains all names that re-exports give them.
func (l *Linker) followExports(ctx context.Context, level []exportChain) error {
	for level = l.unseen(level); len(level) > 0; level = l.unseen(level) {
		var assumed []graph.ExportName
		for _, ch := range level {
			if ch.assumed > 0 {
				assumed = append(assumed, ch.name.Prefix(ch.assumed))
			}
		}
		explicit, err := l.exportSteps(ctx, assumed, graph.ExportOf)
		if err != nil {
			return err
		}
		level = slices.DeleteFunc(level, func(ch exportChain) bool {
			return ch.assumed > 0 && slices.ContainsFunc(explicit[ch.name.Prefix(ch.assumed).Key()],
				func(s exportStep) bool { return !s.wildcard })
		})
		steps, err := l.exportSteps(ctx, prefixes(level), graph.ExportedAs)
		if err != nil {
			return err
		}
		var next []exportChain
		for _, ch := range level {
			ch.search.names = append(ch.search.names, ch.name)
			for _, n := range ch.next(steps) {
				next = append(append(next, n), n.scriptSpellings()...)
			}
		}
		level = next
	}
	return nil
}

// exportOrigins returns the names that an imported name may stand for, itself included, and whether
// a re-export was found for it. It may return too many: followExports decides.
func (l *Linker) exportOrigins(ctx context.Context, name graph.ExportName, members int) (
	names []graph.ExportName, recorded bool, err error) {
	search := &exportSearch{members: members, seen: map[string]bool{}}
	level := []exportChain{{name: name, search: search}}
	for len(level) > 0 {
		for _, ch := range level {
			level = append(level, ch.scriptSources()...)
		}
		level = l.unseen(level)
		steps, err := l.exportSteps(ctx, prefixes(level), graph.ExportOf)
		if err != nil {
			return nil, false, err
		}
		var next []exportChain
		for _, ch := range level {
			names = append(names, ch.name)
			for _, n := range ch.next(steps) {
				n.assumed, recorded = 0, true
				next = append(next, n)
			}
		}
		level = next
	}
	return names, recorded, nil
}
