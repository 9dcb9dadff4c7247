// Package graded lets querytest/tck grade the engine: the graph of a scenario is made by
// querytest/reference and offered to the engine as a source in memory, which answers as a cluster
// of several shards would.
//
// Invariants:
//
//	G1  What the engine sees is what a cluster would show of the same graph: ids follow from keys,
//	    labels and types have the form that the storage gives them, indexes have what it indexes.
//	G2  The order of a scan does not depend on that in which the graph was made.
package graded
