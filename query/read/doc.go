// Package read does the reading for every question: vertices and edges in batches, counted against
// the bounds of the question. It declares the Source that a query reads from, and has what answers
// are made of.
//
//	source.go, walk.go      what a query reads from
//	reader.go, budget.go    the reader of one question, its bounds
//	vertex.go, edge.go      vertices and edges as a running query holds them
//	page.go                 those that it holds only while a scan passes them
//	neighbors.go            the ends and the counts of edges
//	path.go                 a search from both ends
//	result.go               vertices, edges and paths in an answer
//
// Invariants:
//
//	R1  A Reader counts all vertices, edges and memory, and fails with an error of kind limit,
//	    deadline or canceled when a bound is met.
//	R2  There is one Vertex per id, so that pointers are compared; and another one within a page,
//	    which is compared only with those of the page.
//	R3  Ids first: properties are fetched in batches, and may be dropped at any time to save memory.
package read
