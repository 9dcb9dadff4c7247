package packages

import "strings"

// Crate returns the module that a file is by its place. Tests, examples and programs beside the
// first one are crates of their own.
func Crate(file, pkg string) Home {
	crate := strings.ReplaceAll(pkg[strings.LastIndexByte(pkg, '/')+1:], "-", "_")
	parts := strings.Split(strings.TrimSuffix(file, ".rs"), "/")
	if parts[0] == "src" {
		parts = parts[1:]
	}
	last := len(parts) - 1
	if last >= 0 && (parts[last] == "mod" || last == 0 && (parts[0] == "lib" || parts[0] == "main")) {
		parts = parts[:last]
	}
	return Home{Hidden: []string{crate}, Shown: parts}
}

// ForeignCrate tells which package has a path that begins with the name of a crate.
func ForeignCrate(path []string) Far {
	pkg := path[0]
	if pkg == "core" || pkg == "alloc" {
		pkg = "std"
	}
	return Far{pkg, path[1:]}
}

// Used is what a::b or a::{self} brings in, under a name if it says one.
func Used(path []string, name string) Import {
	if last := len(path) - 1; last > 0 && path[last] == "self" {
		path = path[:last]
	}
	if name == "" && len(path) > 0 {
		name = path[len(path)-1]
	}
	return Import{Path: path, Name: name}
}
