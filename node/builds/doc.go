// Package builds runs the jobs that build and drop indexes and constraints.
//
// The catalog is the only durable record of a job: an index that is not online is unfinished.
//
// Invariants:
//
//	B1  A job runs on the node that received the statement, until it ends or that node stops. It
//	    retries every failure, except duplicates and a drop of its index.
//	B2  The meta leader adopts an unfinished index that no node is working on.
//	B3  Several jobs for one index are safe, so adoption needs no lease.
//	B4  Diagnostics contain no property values, because monitors read them.
package builds
