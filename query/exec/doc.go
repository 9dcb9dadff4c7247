// Package exec runs query plans.
//
// Invariants:
//
//	X1  Everything is read through the read.Reader of the query, which holds its bounds; what a step
//	    keeps is charged to it.
//	X2  A step takes and gives batches of up to 1,024 rows as columns; the edges of a batch are one
//	    request. Steps that write, call procedures or enumerate paths take rows out of them.
//	X3  Properties are fetched where an expression needs them, in batches.
//	X4  Equal plans on equal snapshots give equal rows in equal order.
//	X5  A column that is in a batch is not changed, so that batches share columns.
//	X6  Expressions are held to the deadline and the memory of the query while they are computed.
//	X7  An Exchange gives the same rows in the same order, whichever shards are on other nodes.
package exec
