// Package reference runs Cypher in the plainest way that can be right: clause by clause, row by
// row, over a graph in memory, trying every vertex and every edge. Nothing is planned, indexed or
// done early. The engine is compared with it on random queries, and the features of openCypher's
// test kit are graded on it first.
//
//	graph.go       the graph, and what a query returns
//	run.go         statements, parts, subqueries, UNION
//	match.go       MATCH: patterns by backtracking
//	quantified.go  repeated edges and paths, shortest paths
//	project.go     WITH and RETURN: groups, DISTINCT, ORDER BY, SKIP, LIMIT
//	write.go       CREATE, MERGE, SET, REMOVE, DELETE
//	call.go        CALL of procedures
//	eval.go        expressions; what they compute with is query/value
//
// Where openCypher leaves something open, this package decides it, and the engine does the same:
//
//	R1  AND and OR do not look at the right side if the left one decides.
//	R2  A clause sees all that the clauses before it changed, for all rows. Only MERGE also sees what
//	    it did for earlier rows.
//	R3  SHORTEST chooses among all paths that the pattern allows, and WHERE comes after that.
//	    shortestPath and allShortestPaths choose among those that meet the WHERE.
//	R4  A query that fails changes nothing.
package reference
