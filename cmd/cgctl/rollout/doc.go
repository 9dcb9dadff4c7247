// Package rollout replaces the release of a cluster's nodes, one at a time, and rolls back when the
// new release misbehaves. A [Driver] restarts the nodes; [Rollout] decides when.
//
// Invariants:
//
//	RO1  A running node is stopped only while the other voters of each of its groups are a
//	     caught-up quorum.
//	RO2  Progress is derived from the release that each node runs, and every step can be repeated.
//	     The cluster stores only the intent, a [Record], so a rollout can be killed at any point.
//	RO3  Only RPCs and stored formats of cluster version 1 are used.
//	RO4  The record is untrusted: a driver installs only releases that the operator has named.
//	RO5  A node is blamed only while other nodes can be observed. Losing the connection to the whole
//	     cluster interrupts a rollout and does not roll it back.
package rollout
