// Package memory holds a graph in memory that answers as a cluster does and takes transactions: for
// tests of the layers above, and to grade the engine without a cluster.
//
// Invariants:
//
//	M1  What a transaction does is the core's work (graph.Mutation); this package only keeps it.
//	M2  A transaction that is refused changes nothing.
package memory
