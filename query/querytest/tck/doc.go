// Package tck grades a database by the features of openCypher's technology compatibility kit, and
// by features of our own in the same format. It knows no engine: what is graded is a Database.
//
// Grading is strict:
//
//	T1  Every scenario counts, each row of an outline as one of its own. A step that is not known
//	    is an error of the suite, not a scenario that passes.
//	T2  Columns are compared by name and place, rows as a multiset or in order, values with their
//	    types: 1 is not 1.0.
//	T3  An expected error must have the expected type, phase and detail, and change nothing.
//	T4  Side effects are what really differs between the graph before and after, read with two
//	    queries. A scenario that does not mention them is not graded on them.
//	T5  Answers that are wrong are counted apart from errors: they are what a user cannot see.
package tck
