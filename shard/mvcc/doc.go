// Package mvcc decides which row versions are visible at a timestamp, and which versions and
// transaction records garbage collection may remove. It does no I/O.
//
// Invariants:
//
//	V1  What a read has seen once at a timestamp it sees again, whatever becomes known later; what
//	    an aborted import wrote is never seen.
//
// Encoding of the garbage collection state:
//
//	format1, then uvarints: safepoint, watermark, pass, first and last change, index and safepoint
//	of the last complete pass, number of pins, pins; the rest is the cursor
package mvcc
