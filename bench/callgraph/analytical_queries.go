package callgraph

import "strings"

// statement is a named Cypher query. Its ORDER BY leaves no ties between different rows.
type statement struct{ name, cypher string }

// text returns the query in a system's dialect, on one line.
func (s statement) text(system string) string {
	text := strings.Join(strings.Fields(s.cypher), " ")
	if system == kuzu { // without SHORTEST it lists every walk
		text = strings.ReplaceAll(text, "*1..", "* SHORTEST 1..")
	}
	return text
}

// analyticalQueries count towards the geometric means. Kuzu lets a pattern use an edge twice, so
// the queries exclude that themselves.
var analyticalQueries = []statement{
	{"complex files", `MATCH (f:Callable) WHERE f.complexity > 0
		RETURN f.path AS path, count(*) AS functions, sum(f.complexity) AS total, max(f.loc) AS longest
		ORDER BY total DESC, path LIMIT 20`},
	{"filtered scan", `MATCH (f:Callable)
		WHERE f.complexity >= 15 AND NOT f.test AND f.path CONTAINS 'controller'
		RETURN f.path AS path, f.line AS line, f.name AS name ORDER BY path, line, name`},
	{"most called", `MATCH (:Callable)-[:CALLS]->(f:Callable)
		RETURN f.qualified_name AS name, count(*) AS callers ORDER BY callers DESC, name LIMIT 20`},
	{"coupled files", `MATCH (a:Callable)-[:CALLS]->(b:Callable) WHERE a.path <> b.path
		RETURN a.path AS caller, b.path AS callee, count(*) AS calls
		ORDER BY calls DESC, caller, callee LIMIT 20`},
	{"clones", `MATCH (a:Callable), (b:Callable)
		WHERE a.body_hash = b.body_hash AND a.loc >= 10 AND b.loc >= 10 AND a.path < b.path
		RETURN a.path AS one, b.path AS other, count(*) AS clones
		ORDER BY clones DESC, one, other LIMIT 20`},
	{"two hops", `MATCH (a:Callable)-[:CALLS]->(b:Callable)-[:CALLS]->(c:Callable) WHERE a <> b
		RETURN c.qualified_name AS name, count(DISTINCT a) AS callers
		ORDER BY callers DESC, name LIMIT 20`},
	{"dead code", `MATCH (f:Callable)
		WHERE NOT f.exported AND NOT f.test AND NOT EXISTS { MATCH (f)<-[:CALLS]-() }
		RETURN f.path AS path, f.line AS line, f.name AS name ORDER BY path, line, name`},
	{"reachable from main", `MATCH (m:Callable {name: 'main'})-[:CALLS*1..30]->(f:Callable)
		WHERE f.name <> 'main' RETURN count(DISTINCT f) AS reached`},
	{"2-cycles", `MATCH (a:Callable)-[:CALLS]->(b:Callable)-[:CALLS]->(a) WHERE a <> b
		RETURN a.qualified_name AS one, b.qualified_name AS two ORDER BY one, two`},
	{"3-cycles", `MATCH (a:Callable)-[:CALLS]->(b:Callable)-[:CALLS]->(c:Callable)-[:CALLS]->(a)
		WHERE a <> b AND b <> c AND c <> a
		RETURN a.qualified_name AS one, b.qualified_name AS two, c.qualified_name AS three
		ORDER BY one, two, three`},
}

// fullScan reads one property of every vertex.
var fullScan = statement{"full scan", `MATCH (n) RETURN count(*) AS vertices, sum(n.line) AS total`}
