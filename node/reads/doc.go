// Package reads is the read path between a query and the shards.
//
// A Fanout is a query.Source over all shards at one view. It reads each shard from the local
// replica or from another node, and fails over between replicas. It reaches the node only through
// Cluster. Remote and Answer are the two ends of a read that another node serves, and Source offers
// one shard's reader to a query.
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
