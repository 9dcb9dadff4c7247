package link

import (
	"path"
	"slices"
	"strings"
	"unicode"

	"github.com/codegraphdb/codegraph/graph"
)

// conventionalNames returns the first chains of a definition: its own name, and its name in each
// enclosing module, which may export it in a way that ingest does not see.
func conventionalNames(s graph.Symbol, search *exportSearch) []exportChain {
	name, members := graph.ExportNameOf(s)
	if search.members = members; members == 0 {
		return nil
	}
	out := []exportChain{{name: name, search: search}}
	switch inner := name.Path[len(name.Path)-members:]; name.Manager {
	case graph.ManagerGo:
	case graph.ManagerNPM:
		out = append(out, out[0].scriptSpellings()...)
	default:
		for k := 1; k < len(name.Path)-members; k++ {
			out = append(out, exportChain{name: name.Prefix(k).Child(inner...), search: search,
				assumed: k + 1})
		}
	}
	return out
}

// guessedIDs returns the ids that importers could give a definition by convention, whatever the
// re-exports say, and those of its own name with each kind.
func guessedIDs(def *graph.Vertex) []graph.VertexID {
	own := def.Symbol()
	if !graph.SymbolKinds.Has(def.Kind) || len(own.Descriptors) == 0 {
		return nil
	}
	var symbols []graph.Symbol
	if s, ok := unpackaged(own); ok {
		symbols = append(symbols, s)
	}
	for _, ch := range conventionalNames(own, &exportSearch{}) {
		symbols = append(symbols, importedSymbols(ch.name)...)
	}
	return importedIDs(append(symbols, own))
}

// inModule returns the chain of an npm name with another module and other members.
func (ch exportChain) inModule(module string, members []string) exportChain {
	ch.name, ch.assumed = ch.name.Prefix(1).Child(module).Child(members...), 3
	return ch
}

// scriptSpellings returns the other names by which a member of an npm module is usually imported:
// from the built file, without the source directory, or from an enclosing directory.
func (ch exportChain) scriptSpellings() (out []exportChain) {
	if ch.name.Manager != graph.ManagerNPM || len(ch.name.Path) < 3 {
		return nil
	}
	file, members := ch.name.Path[1], ch.name.Path[2:]
	isDefault := members[0] == "default"
	modules := []string{file}
	for m := file; m != path.Dir(m) && (!isDefault || path.Base(m) == "index"); {
		m = path.Dir(m)
		modules = append(modules, m)
	}
	for i, m := range modules {
		top, below, nested := strings.Cut(m, "/")
		if nested && (top == "src" || top == "lib") {
			modules = append(modules, below)
		}
		if nested && top == "src" && (i == 0 || path.Base(file) == "index" && i == 1) {
			modules = append(modules, "dist/"+below, "lib/"+below)
		}
	}
	for _, m := range modules {
		out = append(out, ch.inModule(m, members))
		if isDefault && len(members) > 1 { // importers take it for a member of the module
			out = append(out, ch.inModule(m, members[1:]))
		}
	}
	return out
}

// scriptSources reverses scriptSpellings, except for enclosing directories.
func (ch exportChain) scriptSources() (out []exportChain) {
	if ch.name.Manager != graph.ManagerNPM || len(ch.name.Path) < 3 {
		return nil
	}
	module, members := ch.name.Path[1], ch.name.Path[2:]
	modules := []string{module, path.Join("src", module), path.Join("lib", module)}
	if top, below, _ := strings.Cut(module, "/"); top == "dist" || top == "lib" {
		modules = append(modules, path.Join("src", below))
	}
	for _, m := range modules {
		for _, m := range []string{m, path.Join(m, "index")} {
			out = append(out, ch.inModule(m, members))
			if members[0] != "default" && ch.nesting == 0 {
				member := ch.inModule(m, slices.Concat([]string{"default"}, members))
				member.nesting++
				out = append(out, member)
			}
		}
	}
	return out
}

// importedSymbols returns the symbols that importers give to a name, up to the kind of the last
// descriptor.
func importedSymbols(n graph.ExportName) (out []graph.Symbol) {
	add := func(pkg string, modules, members []string) {
		if len(members) == 0 {
			return
		}
		s := graph.Symbol{Manager: n.Manager, Package: pkg}
		for _, m := range modules {
			s = s.Child(graph.NamespaceDesc, m)
		}
		for _, m := range members {
			kind := graph.TypeDesc
			if n.Manager == graph.ManagerNPM && !capitalized(m) {
				kind = graph.TermDesc
			}
			s = s.Child(kind, m)
		}
		out = append(out, s)
	}
	p, last := n.Path, len(n.Path)-1
	switch {
	case last < 1:
	case n.Manager == graph.ManagerNPM:
		add(p[0], strings.Split(p[1], "/"), p[2:])
		if p[1] != "." {
			add(p[0], strings.Split(p[1]+".js", "/"), p[2:])
		}
	case n.Manager == graph.ManagerGo:
		add(p[0], p[1:2], p[2:])
	case n.Manager == graph.ManagerPython:
		add(p[0], []string{strings.Join(p[:last], ".")}, p[last:])
		if last > 1 && capitalized(p[last-1]) {
			add(p[0], []string{strings.Join(p[:last-1], ".")}, p[last-1:])
		}
	default:
		k := 1
		for k < last && !capitalized(p[k]) {
			k++
		}
		add(p[0], p[1:k], p[k:])
	}
	return out
}

func capitalized(name string) bool { return name != "" && unicode.IsUpper(rune(name[0])) }

// unpackaged returns the symbol that importers give a definition in the languages whose imports do
// not name a package.
func unpackaged(s graph.Symbol) (graph.Symbol, bool) {
	out := graph.Symbol{Manager: s.Manager}
	member := false
	for _, d := range s.Descriptors { // importers cannot tell overloads apart
		out, member = out.Child(d.Kind, d.Name), member || d.Kind != graph.NamespaceDesc
	}
	return out, member &&
		(s.Manager == graph.ManagerMaven || s.Manager == "composer" || s.Manager == "nuget")
}

// importedIDs returns the ids of symbols with each kind that their last descriptor may have: a call
// does not tell whether it names a function, a class or a variable.
func importedIDs(symbols []graph.Symbol) (out []graph.VertexID) {
	for _, s := range symbols {
		last := &s.Descriptors[len(s.Descriptors)-1]
		for _, last.Kind = range []graph.DescriptorKind{graph.MethodDesc, graph.TypeDesc,
			graph.TermDesc} {
			out = append(out, graph.IDOf(s.String()))
		}
	}
	return out
}
