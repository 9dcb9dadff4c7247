// Package query answers questions about one snapshot of the graph: Cypher, and typed calls for what
// is asked most. It declares the Source it reads from and knows nothing of shards or networks.
//
// Parts: query/parse turns text into the tree of query/ast, query/check judges it, query/plan binds
// it to the schema and chooses the order of work, query/exec runs plans, query/read does the
// reading, query/link joins repositories, this package offers it all as methods of Env.
//
// Invariants:
//
//	Q1  Bounds always hold: deadline, rows, edges visited, memory. A bound that is met ends the
//	    call in an error of kind limit or deadline that names it, or, with AllowPartial, in an
//	    answer with a gap that is marked partial.
//	Q2  An answer ends in a Trailer. Complete means that there is no gap; a gap is never left out.
//	Q3  Equal calls on equal snapshots give equal answers, and in equal order as long as the
//	    statistics are the same. Queries that write are planned without any, so that a request which
//	    is sent again makes the same transaction.
//	Q4  A vertex counts once, however many owners describe it; an edge counts once.
//	Q5  Nothing is read per row: vertices and edges are asked for in batches of up to 1,024.
//	Q6  A name that means several symbols is an error that lists them, never a guess.
//
// What Cypher means here, where it leaves a choice:
//
//   - A vertex that ingest gave has its kind as a label; Callable, Symbol and Type stand for
//     several in patterns. Cypher gives vertices and edges any labels, types and properties. A name
//     that is nowhere finds nothing, and the trailer warns of it.
//   - No edge is taken twice in one MATCH. * and *m.. have no upper bound but those of the query.
//   - (n) without a label is any vertex, also one that is only pointed at. No stored index has
//     those, nor the paths, keys and the like of user-created vertices: scans add
//     graph.IndexExternal and graph.IndexUser, so that no plan changes the rows.
//   - The places of an edge, r.line too, are read from the side of its source.
//   - A query that writes is one transaction (Write). What ingest gave takes labels and properties
//     on top; other changes of it are refused by name.
//   - Shards add up their own numbers first: sum and avg of floats may be rounded otherwise in a
//     cluster of other shards.
//   - AS OF stands before the first clause and holds for the whole query.
package query
