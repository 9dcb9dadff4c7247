// Package usage defines the record of uses: the places from which a symbol may be reached in a way
// that the resolver did not follow. Package ingest/uses writes it and query/uses reads it.
//
// An entry is an edge from a Subject to an Origin, and its sites are the places. The file that has
// the places owns the edge, so the record follows incremental ingest, history and access rights
// like any other fact.
//
//	subject (repository, name or symbol) --> origin (repository, way, language family, path)
//
// Both ends have keys of the kind that re-exports use. No scan returns those and no symbol has an
// edge to them, so the record does not show in Cypher, in any release that stores re-exports.
package usage
