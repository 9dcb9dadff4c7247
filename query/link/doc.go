// Package link connects references in one repository to definitions in another.
//
// Ingest reads one repository at a time. An importer knows a package and a name but not the
// defining file, so in most languages its edge ends at an external symbol whose key differs from
// that of the definition: an alias. A Linker joins the two while a request runs.
//
//	linker.go       the Linker, and Incoming
//	aliases.go      from a definition to its aliases
//	definitions.go  from an alias to its definitions
//	spelling.go     how each package manager's importers spell a name
//	exports.go      chains of re-exports
//	returned.go     method calls on values that a library returned
//	unlinked.go     calls that may reach a definition but cannot be linked
//
// Invariants:
//
//	LK1  Nothing is written, and links do not depend on the order of ingest.
//	LK2  Everything is read from the Reader's source, so its scope and its limits apply.
//	LK3  Definitions returns a definition only if the symbol is one of its Likely aliases.
package link
