package graph

import (
	"path"
	"slices"
	"strings"
)

// ManagerExport is the manager of the keys of export names. Their vertices exist only as ends of
// the edges between them, and scans do not return them.
const ManagerExport = "export"

// A re-export is stored as two edges between export names, because an edge holds only the key of
// its target. Their resolution is Heuristic for a wildcard, otherwise Exact.
const (
	ExportOf   = DependsOn  // the exported name -> the name that it stands for
	ExportedAs = References // the reverse
)

// ExportName is the path by which a module or a definition is imported. Unlike a key, it does not
// depend on what kind of thing each part names, which an importer cannot know.
//
//	npm    package, module without extension ("." for the main entry), members
//	gomod  module, import path, members
//	cargo  crate, modules, members
//	pip    the parts of the dotted name
type ExportName struct {
	Manager string
	Path    []string
}

var scriptExtensions = []string{".ts", ".tsx", ".mts", ".cts", ".js", ".jsx", ".mjs", ".cjs",
	".vue", ".svelte"}

// ExportNameOf returns the name of a symbol, and how many of its last parts are members of a
// module. The path is empty if the manager has no re-exports.
func ExportNameOf(s Symbol) (name ExportName, members int) {
	var modules, rest []string
	for _, d := range s.Descriptors {
		inFile := s.Manager == ManagerNPM && len(modules) > 0 &&
			slices.Contains(scriptExtensions, path.Ext(modules[len(modules)-1]))
		if d.Kind == NamespaceDesc && rest == nil && !inFile {
			modules = append(modules, d.Name)
		} else {
			rest = append(rest, d.Name)
		}
	}
	module := strings.Join(modules, "/")
	switch s.Manager {
	case ManagerNPM:
		if ext := path.Ext(module); slices.Contains(scriptExtensions, ext) {
			module = strings.TrimSuffix(strings.TrimSuffix(module, ext), ".d")
		}
		modules = []string{s.Package, module}
	case ManagerGo:
		modules = []string{s.Package, module}
	case ManagerPython:
		modules = strings.Split(module, ".")
	case "cargo":
		if module == "crate" {
			modules = nil
		}
		modules = slices.Insert(modules, 0, strings.ReplaceAll(s.Package, "-", "_"))
	default:
		return ExportName{}, 0
	}
	return ExportName{s.Manager, append(modules, rest...)}, len(rest)
}

// Child returns the name with more parts.
func (n ExportName) Child(parts ...string) ExportName {
	return ExportName{n.Manager, slices.Concat(n.Path, parts)}
}

// Prefix returns the first parts of the name.
func (n ExportName) Prefix(parts int) ExportName { return ExportName{n.Manager, n.Path[:parts]} }

// Key returns the key of the name's vertex.
func (n ExportName) Key() string {
	s := Symbol{Manager: ManagerExport, Package: n.Manager}
	for _, part := range n.Path {
		s.Descriptors = append(s.Descriptors, Descriptor{Kind: TermDesc, Name: part})
	}
	return s.String()
}

// IsExportKey reports whether a key is that of an export name.
func IsExportKey(key string) bool { return strings.HasPrefix(key, ManagerExport+" ") }

// ParseExportKey reverses ExportName.Key. It returns false for any other key.
func ParseExportKey(key string) (ExportName, bool) {
	s, err := ParseSymbol(key)
	if err != nil || s.Manager != ManagerExport {
		return ExportName{}, false
	}
	n := ExportName{Manager: s.Package}
	for _, d := range s.Descriptors {
		n.Path = append(n.Path, d.Name)
	}
	return n, len(n.Path) > 1 || n.Manager != ManagerNPM && n.Manager != ManagerGo
}
