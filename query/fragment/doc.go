// Package fragment has the bytes by which a shard on another node runs the steps of a
// plan.Exchange: the request, and the replies with rows. Nodes move them and do not look inside.
//
// A request has no plan but what it was made of, so that it passes the same parser and checks as
// the query of a client, and plans need no format.
//
// Invariants:
//
//	F1  A node that does not know the version of a request, or comes to another plan, refuses with
//	    an error of kind unsupported. Who asked then runs the steps itself.
//	F2  A reply says where among all rows it begins and what was read so far, so that a replica which
//	    takes over may begin anew: no row counts twice.
//	F3  Bytes that are malformed give an error; no more is allocated than their length justifies.
package fragment
