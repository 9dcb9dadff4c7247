// Package callgraph asks nodes, PostgreSQL and Kùzu the same questions about one call graph, in
// one run, and judges what people wait for (make bench-query).
//
// The graph is exported from the nodes. Each database has a driver, a process that carries out
// tasks (package drive); while one is measured the others wait. The peers are asked in the way that
// suits them best: by numbers instead of symbol keys, with all indexes, prepared statements and no
// synchronous writes. Kùzu has no server, so it pays for no connection.
//
// The analytical queries (analytical*.go) compare the nodes with Neo4j and Kùzu instead. They read
// the whole graph, have one client, and are the same Cypher text on all three.
//
// Invariants:
//
//	Q1  Before anything is measured all databases have answered everything, and alike.
//	Q2  Nobody keeps results: each input is asked about once per pass.
//	Q3  The floor, a call that does nothing, is measured in the same run as what is held to it.
package callgraph
