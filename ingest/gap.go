package ingest

import (
	"path"

	"github.com/codegraphdb/codegraph/graph"
	"github.com/codegraphdb/codegraph/ingest/lang"
)

// manifestNames are the files whose loss changes how code is resolved.
var manifestNames = lang.WordSet(`go.mod package.json pom.xml tsconfig.json jsconfig.json
	pyproject.toml Cargo.toml composer.json compile_commands.json`)

// hidesCode reports whether a skipped file may hold definitions or calls of the project. Images,
// data and vendored dependencies do not, so they leave answers complete.
func hidesCode(file, language, reason string) bool {
	switch reason {
	case SkipVendored:
		return false
	case SkipLanguage, SkipSubmodule, SkipDeep:
		return true
	case SkipUnreadable: // it may be a directory
		if path.Ext(file) == "" {
			return true
		}
	}
	return language != "" || lang.Unread(file) || manifestNames[path.Base(file)] ||
		hidesTemplate(file, reason)
}

// gapFamilies returns the languages whose callers a skipped or partial file may hide. A manifest or
// a directory may hide any.
func gapFamilies(file, language, reason string) graph.LanguageSet {
	if language != "" || reason != SkipLanguage && !lang.Unread(file) {
		return graph.FamilyOf(language)
	}
	return graph.FamilyOther | graph.FamiliesCalledBy(file)
}

// readAnyway reports whether a file that looks like no text is a manifest that was decoded.
func readAnyway(file, reason string) bool {
	return reason == SkipUTF16 && manifestNames[path.Base(file)]
}
