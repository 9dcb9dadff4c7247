// Package recovery turns the data directories that survived the loss of a quorum into a backup.
// docs/design/backup.md explains how the cut is chosen.
//
// Invariants:
//
//	R1  The originals are only read: every store is opened in a copy.
//	R2  A revision or transaction is in the backup whole or not at all. The cut lies before the
//	    first one of which any part is known to be missing.
//	R3  If the survivors lack a shard, or have collected the versions at the cut, nothing is written.
package recovery
