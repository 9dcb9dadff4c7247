// Package reads is both ends of a read of one shard that another node serves: the reader that asks,
// and the answer; Source offers any reader to a query. It knows neither which node is asked nor how
// a replica is opened.
//
// Invariants:
//
//	B1  An answer is bounded in bytes and ids; the asking end asks for the rest, so that a reader
//	    returns all that it was asked for, like one of a local shard.
//	B2  All requests of a reader carry the same view, and after the first one the term in which a
//	    leader was confirmed for it.
//	B3  A node that does not answer costs a reader answerWithin, not its deadline; then another
//	    replica is asked, and for a while others are asked first. Counting may take longer, and a
//	    fragment of a query as long as its node says that it is at work.
package reads
