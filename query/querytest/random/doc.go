// Package random writes small graphs and queries over them, to compare one way to run Cypher with
// another. The same source of numbers gives the same text.
//
// Invariants:
//
//	Q1  Every query is right: it parses and passes the checks, and no value makes it fail.
//	Q2  Its rows are the same as a multiset however it is run: nothing in it depends on an order that
//	    Cypher leaves open.
package random
