// Package parse turns the text of a Cypher query into a syntax tree, and the tree back into text.
//
// It is a hand-written lexer, a recursive descent parser for clauses and patterns, and a Pratt
// parser for expressions. It knows grammar only: whether a variable is bound, a function exists or
// an argument has the right type is judged by query/check. The tree is that of query/ast.
//
// The grammar, widest first (words in capitals are keywords, any case; [x] may be left out, {x} may
// repeat; "a , ..." is a list of one or more):
//
//	query    = [EXPLAIN | PROFILE] [AS OF (string | int | param)]
//	           (parts | show | KILL QUERY expr) [";"]
//	show     = SHOW name [where | YIELD ("*" | name [AS name] , ...) order [where] [return]]
//	parts    = part { UNION [ALL] part }
//	part     = { reads | writes | with } [return]   after writes, WITH comes before what reads
//	reads    = [OPTIONAL] MATCH path , ... [where]
//	         | UNWIND expr AS name
//	         | CALL name { "." name } ["(" [expr , ...] ")"] [yield]
//	         | CALL ["(" ["*" | name , ...] ")"] "{" parts "}" [IN TRANSACTIONS ...]
//	writes   = CREATE path , ...
//	         | MERGE path { ON (CREATE | MATCH) SET set , ... }
//	         | SET set , ... | REMOVE target , ... | [DETACH] DELETE expr , ...
//	         | FOREACH "(" name IN expr "|" writes { writes } ")"
//	set      = target "=" expr | name ("=" | "+=") expr | target   which is labels then
//	target   = expr "." name | expr labels
//	yield    = YIELD ("*" | name [AS name] , ...) [where]
//	with     = WITH project [where]
//	return   = RETURN project
//	project  = [DISTINCT] ("*" | expr [AS name] , ...)
//	           order
//	order    = [ORDER BY expr [ASC | DESC] , ...] [SKIP expr] [LIMIT expr]
//	path     = [name "="] ((shortestPath | allShortestPaths) "(" chain ")" | [search] chain)
//	search   = SHORTEST [int] [GROUPS] | (ANY | ALL) [SHORTEST]
//	chain    = vertex { edge vertex | repeat [vertex] }   which may begin with repeat
//	repeat   = "(" chain [where] ")" times
//	vertex   = "(" [name] [labels] [map | param] [where] ")"
//	edge     = ["<"] "-" ["[" [name] [labels] ["*" [int] [".." [int]]] [map | param] "]"] "-" [">"]
//	           [times]
//	times    = "+" | "*" | "{" int "}" | "{" [int] "," [int] "}"
//	labels   = ":" any
//	any      = all { "|" [":"] all }
//	all      = label { (":" | "&") label }
//	label    = name | "%" | "!" label | "(" any ")" | "$" [ALL | ANY] "(" expr ")"
//
// Operators, weakest first: OR; XOR; AND; NOT; comparison (chained); IN, STARTS WITH, ENDS WITH,
// CONTAINS, =~, IS [NOT] NULL; + - ||; * / %; ^; unary + -; label; property, index and slice.
//
// Invariants:
//
//	P1  Every element of the tree carries the byte offsets [Start, End) of the text it was read from.
//	P2  The parser never looks back: whether "(" opens a pattern and "[" a comprehension is decided
//	    by looking ahead at brackets only. Parsing time is linear in the text times the nesting.
//	P3  Text is at most MaxQueryBytes, nesting at most MaxNesting, operators at most MaxOperators:
//	    no input makes the parser, the printer or a walker of the tree exhaust the stack.
//	P4  Printing is a fixed point: Query(Print(s)) gives the same tree but for positions, unless
//	    the blanks and parentheses that printing adds pass a limit.
//	P5  A tree shares no memory that the parser writes later; names and plain strings are
//	    substrings of the query text.
//	P6  Every error is an *Error that names the place. Text is judged from left to right: what is
//	    wrong further on, an unclosed string included, does not hide what is wrong before it.
package parse
