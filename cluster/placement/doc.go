// Package placement plans where replicas and leaders go. Plan is a pure function.
//
// In order of priority, a plan replaces replicas on dead and leaving nodes, keeps the replication
// factor, spreads each group over regions and zones, balances bytes, and balances leaders.
//
// Invariants:
//
//	PL1 No step needs or leaves a group without a quorum of responding voters.
//	PL2 Planning again after a plan has run gives no steps.
//	PL3 A pinned group changes only to leave a dead or leaving node.
//	PL4 Nothing is moved for balance while a node with replicas is unreachable.
package placement
