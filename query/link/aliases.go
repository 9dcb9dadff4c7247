package link

import (
	"context"
	"path"
	"slices"
	"strings"

	"github.com/codegraphdb/codegraph/graph"
	"github.com/codegraphdb/codegraph/query/read"
)

// Alias is a symbol under which other repositories refer to a definition.
type Alias struct {
	Of, ID graph.VertexID // the definition, and the symbol
	Grade  Grade
}

// nameSet holds the names that other repositories may use for a definition.
type nameSet struct {
	ids     []graph.VertexID // other than its own
	renamed []string         // the other names that re-exports give it
}

// Aliases returns the aliases of defs that the graph has, down to the weakest grade, in the order
// of defs. A definition may come from an earlier revision than the Reader's.
func (l *Linker) Aliases(ctx context.Context, defs []*graph.Vertex, weakest Grade) ([]Alias,
	error) {
	if weakest == Likely {
		return l.likelyAliases(ctx, defs)
	}
	// Analyses pass whole repositories, and most names that are tried do not exist. A temporary
	// reader for each batch keeps those names from accumulating in memory.
	const batchSize = 128
	limits := l.r.Limits()
	limits.Lender = nil // a reservation would last until the request ends
	var out []Alias
	for batch := range slices.Chunk(defs, batchSize) {
		part := New(read.NewReader(l.r.Source(), l.r.Snapshot(), limits))
		aliases, err := part.allAliases(ctx, batch)
		if err == nil {
			err = l.r.Spent(part.r.Cost())
		}
		if err != nil {
			return nil, err
		}
		out, l.truncated = append(out, aliases...), l.truncated || part.truncated
	}
	return out, nil
}

// likelyAliases returns the candidates of defs that are external symbols.
func (l *Linker) likelyAliases(ctx context.Context, defs []*graph.Vertex) ([]Alias, error) {
	if err := l.findNames(ctx, defs); err != nil {
		return nil, err
	}
	var symbols []*read.Vertex
	for _, def := range defs {
		for _, id := range l.candidateIDs(def.ID) {
			symbols = append(symbols, l.r.Vertex(id))
		}
	}
	if err := l.r.Fetch(ctx, symbols, false); err != nil {
		return nil, err
	}
	var out []Alias
	for _, def := range defs {
		for _, id := range l.candidateIDs(def.ID) {
			if l.r.Vertex(id).Props.Kind == graph.ExternalSymbol {
				out = append(out, Alias{def.ID, id, Likely})
			}
		}
	}
	return out, nil
}

// allAliases is likelyAliases with the conventional names that a re-export overrules or that
// another definition has.
func (l *Linker) allAliases(ctx context.Context, defs []*graph.Vertex) ([]Alias, error) {
	if err := l.findNames(ctx, defs); err != nil {
		return nil, err
	}
	guesses, all := make([][]graph.VertexID, len(defs)), make([][]*read.Vertex, len(defs))
	var symbols []*read.Vertex
	for i, def := range defs {
		guesses[i] = guessedIDs(def)
		own := l.r.Vertex(def.ID)
		seen := map[*read.Vertex]bool{own: true}
		for _, id := range slices.Concat(guesses[i], l.candidateIDs(def.ID)) {
			if v := l.r.Vertex(id); !seen[v] {
				seen[v], all[i] = true, append(all[i], v)
			}
		}
		symbols = append(append(symbols, own), all[i]...)
	}
	if err := l.r.Fetch(ctx, symbols, false); err != nil {
		return nil, err
	}
	var out []Alias
	for i, def := range defs {
		// Whatever took the name of a removed definition has also taken its users.
		removed := l.r.Vertex(def.ID).Props.Path == ""
		for _, v := range all[i] {
			external := v.Props.Kind == graph.ExternalSymbol
			if v.Props.Kind == graph.KindNone || !external && !slices.Contains(guesses[i], v.ID) {
				continue
			}
			grade := Uncertain
			if (external || removed) && slices.Contains(l.candidateIDs(def.ID), v.ID) {
				grade = Likely
			}
			out = append(out, Alias{def.ID, v.ID, grade})
		}
	}
	return out, nil
}

// candidateIDs returns the ids that findNames found for a definition.
func (l *Linker) candidateIDs(id graph.VertexID) []graph.VertexID {
	if p := l.names[id]; p != nil {
		return p.ids
	}
	return nil
}

// findNames adds definitions to l.names.
func (l *Linker) findNames(ctx context.Context, defs []*graph.Vertex) error {
	several := l.severalRepositories()
	searches := map[*graph.Vertex]*exportSearch{}
	var chains []exportChain
	for _, v := range defs {
		if v.Path == "" || l.names[v.ID] != nil {
			continue
		}
		searches[v] = &exportSearch{seen: map[string]bool{}}
		first := conventionalNames(v.Symbol(), searches[v])
		if Private(v) && len(first) > 0 {
			first, first[0].private = first[:1], true
		}
		chains = append(chains, first...)
		if several && len(first) > 0 && len(defs) <= maxImporterLookups && !Private(v) {
			more, err := l.namesInImporters(ctx, v, searches[v])
			if err != nil {
				return err
			}
			chains = append(chains, more...)
		}
	}
	if !several {
		for _, ch := range l.unseen(chains) {
			ch.search.names = append(ch.search.names, ch.name)
		}
	} else if err := l.followExports(ctx, chains); err != nil {
		return err
	}
	var size int64
	for v, search := range searches {
		p := &nameSet{}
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
		l.names[v.ID] = p
		size += int64(len(p.ids) * len(v.ID))
	}
	return l.r.Charge(size)
}

// maxImporterLookups is the most definitions of one step for which namesInImporters is called.
const maxImporterLookups = 64

// namesInImporters returns the names that v has if a module that imports its module exports it
// again. A module that defines the name itself does not. This covers revisions that were ingested
// before re-exports were recorded.
func (l *Linker) namesInImporters(ctx context.Context, v *graph.Vertex, search *exportSearch) (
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
	importers, err := l.r.Neighbors(ctx, []*read.Vertex{l.r.Vertex(graph.IDOf(module.String()))},
		graph.ExpandSpec{In: true, Types: graph.NewEdgeSet(graph.Imports)})
	if err != nil {
		return nil, err
	}
	var moved []*read.Vertex
	var names []graph.Symbol
	for _, file := range importers {
		if s, ok := moduleOf(module, v.Path, file.Props.Path); ok && file.Props.Repo == v.Repo {
			s.Descriptors = slices.Concat(s.Descriptors, inner)
			moved, names = append(moved, l.r.Vertex(graph.IDOf(s.String()))), append(names, s)
		}
	}
	if err := l.r.Fetch(ctx, moved, false); err != nil {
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
