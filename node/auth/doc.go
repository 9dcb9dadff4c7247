// Package auth identifies the callers of the client port and decides what they may do.
//
// Invariants:
//
//	A1  While authentication is on, a method without an entry in policy.go is denied to everyone.
//	A2  Credentials and grants are checked for every request, and every second while it runs.
//	A3  This package filters listings. Reads of the graph are filtered in the shards, by the
//	    graph.Scope that the node derives from the caller.
//	A4  A repository that the caller may not read looks like one that does not exist.
//	A5  No secret reaches the access table, a log or an error.
package auth
