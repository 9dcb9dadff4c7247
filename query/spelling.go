package query

import (
	"context"
	"slices"
	"strings"

	"github.com/codegraphdb/codegraph/graph"
	"github.com/codegraphdb/codegraph/query/read"
)

var separators = strings.NewReplacer("#", ".", "::", ".", "->", ".", `\`, ".")

// plainName removes an argument list and turns the member separators of other notations into dots.
func plainName(text string) string {
	if open := strings.LastIndexByte(text, '('); open > 0 && strings.HasSuffix(text, ")") {
		text = text[:open]
	}
	return separators.Replace(text)
}

// dottedName writes the namespaces of a qualified name with dots, as Java and Rust names are given.
func dottedName(name string) string { return strings.ReplaceAll(name, "/", ".") }

// bySpelling finds a symbol that is written otherwise than its qualified name, or is not ingested.
func (c *call) bySpelling(ctx context.Context, text string, repo graph.RepoID) ([]*read.Vertex,
	error) {
	plain := plainName(text)
	if plain != text {
		if found, err := c.byName(ctx, plain, repo); err != nil || len(found) > 0 {
			return found, err
		}
	}
	var found []*read.Vertex
	for _, key := range externalKeys(plain) {
		if v := c.r.Vertex(graph.IDOf(key)); !slices.Contains(found, v) {
			found = append(found, v)
		}
	}
	if err := c.r.Fetch(ctx, found, false); err != nil {
		return nil, err
	}
	return slices.DeleteFunc(found, func(v *read.Vertex) bool {
		return v.Props.Kind != graph.ExternalSymbol
	}), nil
}

// externalKeys returns the keys that module.name or module.Type.name may have outside the graph.
// External symbols are in no index, so they are found by key.
func externalKeys(text string) []string {
	const longest = 300
	dot := strings.LastIndexByte(text, '.')
	if dot <= 0 || dot == len(text)-1 || len(text) > longest || strings.ContainsAny(text, " \t\n") {
		return nil
	}
	owner, name := text[:dot], text[dot+1:]
	var keys []string
	for _, s := range externalModules(owner) {
		keys = append(keys, s.Child(graph.MethodDesc, name).String(),
			s.Child(graph.TypeDesc, name).String())
	}
	if dot = strings.LastIndexByte(owner, '.'); dot > 0 && dot < len(owner)-1 {
		for _, s := range externalModules(owner[:dot]) {
			class := s.Child(graph.TypeDesc, owner[dot+1:])
			keys = append(keys, class.Child(graph.MethodDesc, name).String())
		}
	}
	return keys
}

// externalModules returns the symbols that a module may have under each package manager.
func externalModules(module string) []graph.Symbol {
	var out []graph.Symbol
	add := func(manager, pkg string, namespaces ...string) {
		s := graph.Symbol{Manager: manager, Package: pkg}
		for _, name := range namespaces {
			s = s.Child(graph.NamespaceDesc, name)
		}
		out = append(out, s)
	}
	add(graph.ManagerGo, "std", module)
	for end := len(module); end > 0; end = strings.LastIndexByte(module[:end], '/') {
		add(graph.ManagerGo, module[:end], module)
	}
	parts := strings.Split(module, ".")
	add(graph.ManagerPython, "python-stdlib", module)
	add(graph.ManagerPython, parts[0], module)
	add(graph.ManagerNPM, module, ".")
	add(graph.ManagerNPM, "node", strings.Split(strings.TrimPrefix(module, "node:"), "/")...)
	add(graph.ManagerMaven, "jdk", parts...)
	add(graph.ManagerMaven, "", parts...)
	return out
}

// longestPaths returns the files whose paths match most of an absolute path.
func longestPaths(files []*read.Vertex) []*read.Vertex {
	longest := 0
	for _, f := range files {
		longest = max(longest, len(f.Props.Path))
	}
	return slices.DeleteFunc(files, func(f *read.Vertex) bool { return len(f.Props.Path) < longest })
}
