// Package uses writes a file's part of the record of uses (graph/usage).
//
// It runs after the resolver, on tokens and on the edges that the resolver made, so one
// implementation serves every language. What differs between languages and frameworks is in the
// tables of facts.go and frameworks.go.
//
//	record.go       entries, and the entry points
//	lex.go          tokens of source code
//	strings.go      names in strings and symbols
//	values.go       owners that are passed on or indexed by computed names
//	definitions.go  decorators, hooks and base classes
//	registrations.go  routes, components and other registrations that a framework explains
//	template.go     expressions in templates
//	config.go       values in configuration files
//
// Invariants:
//
//	U1  The record of a file depends only on its text and its facts, so incremental ingest needs to
//	    know nothing about it.
//	U2  The work is linear in the size of the file.
//	U3  Comments and prose are not recorded.
package uses
