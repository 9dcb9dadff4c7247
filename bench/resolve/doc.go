// Package resolve judges how well ingest resolves: it compares what ingest says of a tree with what
// an oracle says, a program that asks the language's own compiler.
//
// An oracle is called as `ORACLE DIR OUT.jsonl` and writes one JSON object a line. Paths are
// relative to DIR, places are offsets of bytes; a definition is known by the place of its name:
//
//	{"t":"file","path":P}                              a file that the compiler understood
//	{"t":"skip","path":P,"at":10,"end":90}       a part that the compiler does not look at
//	{"t":"def","path":P,"at":120,"name":"render","kind":"method","key":"npm ui src/B#render()."}
//	{"t":"call","path":P,"at":530,"to":{"path":Q,"at":120}}    at the last name of the callee
//	{"t":"call","path":P,"at":530,"ext":"npm react useState"}  the callee is not in the tree
//	{"t":"call","path":P,"at":530,"dyn":"any"}         the compiler does not bind it
//	{"t":"ref","path":P,"at":530,"to":{...}}           any other use of a definition
//	{"t":"ref","path":P,"at":530,"dyn":"not bound"}    a name that the compiler knows nothing of
//	{"t":"impl","from":{...},"to":{...}}               it implements, extends or overrides
//	{"t":"import","path":P,"to":"a/c.ts"} or "ext":"npm react"
//
// A key is a symbol key. Definitions of the kinds parameter, typeparameter, anonymous and local are
// counted, not graded.
// `ext` is a whole symbol key, or manager, package and, for a call, the name of the function.
//
// Invariants:
//
//	RE1  Only files that the oracle understood and that nobody vendored are graded, without what a
//	     compiler does not look at: the other branches of an #if.
//	RE2  A site counts once. It is right if an edge from there points at what the compiler binds;
//	     every edge that points elsewhere in the tree is wrong.
//	RE3  A call that the compiler does not bind is counted, neither right nor wrong; other uses of
//	     names that it knows nothing of are left out.
//	RE4  A constructor's call may be said as INSTANTIATES of the class or as CALLS of the
//	     constructor, whether or not it is written: see constructs.
//	RE5  Where nothing was graded a rate is 0, so that an empty oracle misses the bars.
//	RE6  Whether callers is complete is the query engine's own answer. A complete answer is lacking
//	     if the compiler binds a call to the function on a line that the answer does not list.
package resolve
