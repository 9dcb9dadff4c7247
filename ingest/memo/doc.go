// Package memo decides which files of a tree have to be resolved again. A run leaves a File for
// each file that it read: what others may ask of it (its outline), which words it mentions, what
// its facts counted. The next run makes the same of the tree as it is then, which costs no more
// than to read it, and Compare tells the difference:
//
//	files that changed --> parts of outlines that changed --> their names
//	                                   ^                         |  who mentions a name
//	                                   |                         v
//	                    parts of theirs that mention it <-- files to resolve again
//
// The facts of a file are a pure function of its contents and of what it can ask of others; one and
// the same function makes them in every run. So the result of an incremental run equals that of a
// clean one as long as no file is left out that could have got another answer.
//
// Invariants:
//
//	M1  A file whose own contents did not change is left out only if it mentions no name of a part
//	    that changed, directly or through other parts, and Link found out the same about it.
//	M2  A part counts as changed if anything in the tables of its language did that it stands for
//	    (lang.Description hashes them whole), if its order among the others of its file did, or if
//	    an import that it mentions leads elsewhere.
//	M3  Words are compared by hash, and mean everything of that name that a file may reach: that can
//	    only add files.
//	M4  Without an outline everything in a family of languages depends on everything else, but
//	    for what its analyzer says that nobody notices: the bodies of functions in C and C++.
//	M5  What is on disk is used only by the program that wrote it, for the tree, the repository and
//	    the revision that it was written for. Anything else counts as nothing: all is read anew.
package memo
