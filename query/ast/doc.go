// Package ast is the syntax tree of a Cypher query. It has no behaviour: query/parse makes trees
// and prints them, query/check judges them, query/plan and querytest/reference run them.
//
//	Statement            parts joined by UNION; also the body of a subquery
//	  Part               clauses
//	    Clause           *Match, *Unwind, *Call, *CallQuery, *With, *Return,
//	                     *Create, *Merge, *Set, *Remove, *Delete
//	      Path           path pattern: a vertex, then hops (an edge or a repeated path, and a vertex)
//	      Expr           expression (see Expr for the list)
//
// Several spellings have one tree, so that whoever walks it has less to know:
//
//	-[:T]->{1,3} -[:T]->+ -[:T]->*    Length, like -[:T*1..3]->
//	ANY SHORTEST, ANY                 SHORTEST 1
//	ALL SHORTEST                      SHORTEST 1 GROUPS
//	EXISTS { (a)-->(b) }              EXISTS { MATCH (a)-->(b) }
//	SHOW QUERIES, KILL QUERY id       CALL dbms.listQueries(), CALL dbms.killQuery(id)
//	SHOW PROCEDURES                   CALL dbms.procedures(), and so on
//	:A:B, :A&B, IS A&B                Labels with LabelAnd
//	FOREACH (x IN l | SET ...)        CALL (*) { UNWIND l AS x SET ... }
//	-[e WHERE c]->+                   (()-[e]->() WHERE c)+
//	ORDER BY, SKIP or LIMIT alone     WITH * ORDER BY ...
//
// Invariants:
//
//	A1  Every element carries the byte offsets [Start, End) of the text it was read from. An element
//	    that was not written is a zero value or nil.
//	A2  A tree is not changed once it is made: it may be shared by plans and read at the same time.
package ast
