// Package draft holds what a running statement has changed, laid over what it reads: later clauses
// see it, nobody else does. At the end it is one transaction.
//
//	draft.go   the vertices that were made or changed; Lookup, Scan, Count
//	edges.go   the same of edges; Expand
//	pairs.go   edges between two vertices, which MERGE asks for row after row
//	change.go  what the clauses that write ask for
//	delete.go  DELETE and DETACH DELETE
//	reads.go   what the transaction relies on
//	keys.go    the keys that MERGE looked for
//	part.go    the transaction
//
// Invariants:
//
//	D1  A Draft answers as its Source would if the transaction had committed.
//	D2  The transaction says how the graph differs, not how that came about: what was made and
//	    deleted again is not in it, nor a property that got its old value back.
//	D3  Equal changes give equal transactions, ids included: trying again changes nothing twice.
//	D4  What only an import may do is refused when it is asked for, with the reason.
//	D5  The read set has what MERGE looked at where it found nothing, so that two of them do not make
//	    the same twice, and the vertices that the statement relies on. Other reads are from one
//	    snapshot, and of what is changed nothing may have changed since.
package draft
