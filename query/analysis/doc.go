// Package analysis derives decisions from the graph: dead code, cycles, hotspots, clones and
// architecture; differences between revisions; policy checks of a change; and refactoring plans.
//
// A Session loads one repository into a Graph, and the algorithms run in memory. Other repositories
// are read edge by edge, where users are looked up, with the links of query/link.
//
// What differs between languages is declared in language.go and implemented in the lang_*.go files.
//
// Invariants:
//
//	AN1  Nothing is written, and everything is read through the session's State, so a reader's scope
//	     and the query's limits apply. A limit or a missing shard is an error, never a smaller graph.
//	AN2  Results and their order do not depend on the sharding.
//	AN3  The graph can lack references. Whatever is called certain was also checked against the
//	     stored source text.
//	AN4  A rule that could not be evaluated fails the check.
package analysis
