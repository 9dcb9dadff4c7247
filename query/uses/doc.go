// Package uses finds the ways in which a symbol can be reached other than by a resolved call.
//
// Find reads the record of uses (graph/usage) and decides which of its places concern a symbol.
// Callers, impact, dead code, plans, checks and test selection all ask it. Bases finds the methods
// through which a call may be dispatched although no edge says so.
//
// Invariants:
//
//	US1  Nothing is written, and everything is read through the Graph, so its limits apply.
//	US2  A symbol's places do not depend on the other symbols of the request.
package uses
