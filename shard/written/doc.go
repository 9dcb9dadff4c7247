// Package written remembers roughly which rows an import has written into a shard, so that Apply
// looks up only those that it may write a second time.
//
// Nearly all owners bring their rows in one batch, and it is enough to know that they have been
// there. One with more rows than a batch holds sends them in order; of such an owner the first and
// the last key of each kind of rows in each batch are kept.
//
// Invariants:
//
//	WR1  An owner that Rows.Add does not name has no row in the batch that was added before.
//	WR2  Nothing is stored, and what Apply writes does not depend on it: only how long it takes.
package written
