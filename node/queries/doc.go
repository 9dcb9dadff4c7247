// Package queries serves QueryService: it lets a question in, binds it to a view, hands both to
// package query, and knows what is being asked on this node.
//
//	ask       admission.Gate lets it in; Cluster.Open gives view and source; it is listed
//	call      a method of query.Env answers, within the limits of the request
//	close     what it held is given back; if it took long, it is logged with its plan
//
// Invariants:
//
//	QS1  Whatever is asked is listed from its admission to its end, and can be ended by its id from
//	     any node. It then fails with the reason; its reads on other nodes end with it.
//	QS2  A resume token names a snapshot, a number of rows and a checksum of them. The answer goes on
//	     only if the rows before it are the same again: none is skipped, none repeated.
//	QS3  All pages of an answer are cut out of the same whole, read from one snapshot.
//	QS4  A token is taken only with the request that it was given for.
//	QS5  A request in a conversation is admitted, bounded, refused and counted like any other.
//
// A query that writes is one transaction: it reads at one timestamp, commits, and then responds.
//
//	ST1  Nothing is sent before the commit. So a statement that meets another transaction is run
//	     again without the client, and one that fails has changed nothing.
//	ST2  A statement reads what was acknowledged before it came, whatever the options say.
//	ST3  A request with an id is carried out once and gives the same answer each time (txns.Carry).
package queries
