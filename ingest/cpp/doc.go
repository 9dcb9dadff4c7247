// Package cpp reads C and C++ (package syntax parses them). Names are followed through what a file
// includes, linkage, namespaces, classes and their bases; receivers through declarations, `auto`,
// typedefs, templates' arguments and what functions return.
//
// There is one walk over declarations for both passes: a scanner. In the first pass it fills the
// tables, in the second it tells a resolver, which also goes through the bodies of functions.
//
//	source -- syntax --> tree -- scanner --> declarations -- Link --> entities: one for all
//	                                 |                                 declarations of a thing
//	                             resolver --> vertices, edges
//
// Invariants:
//
//	CP1  A CALLS edge leads to what the compiler binds. A function that one file defines is meant
//	     wherever its name is known; of several definitions the one in view, then the nearest; where
//	     two are equally near, or overloads fit equally well, the call is unresolved.
//	CP2  A call through a variable or field is dynamic: a CALL_REFERENCE to it, never a guess.
//	CP3  The use of a macro calls what its body calls, at the place of the use: that is what the
//	     compiler sees. The macro itself is referred to.
//	CP4  What has internal linkage, or is defined in several files, carries the file in its key.
//	CP5  Which branch of an #if counts is judged for one platform, by the macros of the file and of
//	     what it includes; what other platforms have is in the graph, too.
//	CP6  A function whose head a macro writes is a function, under the name that the macro gives it.
package cpp
