package random

import "fmt"

// neo4jCondition writes a condition on a vertex in the syntax that Neo4j 5 adds.
func (g *Generator) neo4jCondition(v string) string {
	switch g.random.IntN(6) {
	case 0:
		return "(" + g.pick(v+".n", v+".s", "["+v+".n]") + g.pick(" IS :: ", " IS NOT :: ") +
			g.pick("INTEGER", "STRING NOT NULL", "INTEGER | STRING", "LIST<INTEGER NOT NULL>") + ")"
	case 1:
		return v +
			g.pick(":A&!B", ":%", ":(A|B)&C")
	case 2:
		return "isEmpty(" + g.text() + ")"
	case 3:
		return fmt.Sprintf("EXISTS { (%s)%s(i%s) }", v, g.search(), g.pick(":A", " {n: 1}", "",
			" WHERE i.n > "+v+".n"))
	case 4:
		return fmt.Sprintf("EXISTS { MATCH (%[1]s)%[2]s(%[1]s) }", v, g.search())
	}
	return fmt.Sprintf("CASE %s WHEN 0, 2 THEN true WHEN IS NULL THEN null WHEN > 0 THEN false END",
		v+".n")
}

// search writes an edge of variable length that has few trails even without an upper bound.
func (g *Generator) search() string {
	return g.pick("-[:T*]->", "<-[:U*]-", "-[:U*0..]->", "-[*1..3]->", "-[:T*1..3]-", "-[:U*..4]-",
		"-[* {w: 1}]->", "-[j WHERE j.w > 1]->+", "-[j:T WHERE j.w <> 0]-{1,3}", "-[:T*2..3]->")
}

// reach writes a query that asks where paths lead, or how long the shortest is.
func (g *Generator) reach() Query {
	q := Query{Match: "MATCH p = (a" + g.pick("", ":A", " {n: 1}") + ")" + g.search() + "(b)"}
	q.Where = g.pick("true", "a <> b", g.pathCondition())
	q.Return = g.pick("RETURN DISTINCT b.n AS n", "RETURN count(DISTINCT b) AS n",
		"WITH DISTINCT a, b RETURN a.n AS m, b.n AS n", "RETURN count(*) AS n",
		"WITH a, b, min(length(p)) AS l RETURN a.n AS m, b.n AS n, l")
	return q
}

// shortest writes a search for shortest paths with a condition on them.
func (g *Generator) shortest() Query {
	edge := g.pick("-[*..4]->", "-[:T*..4]-", "<-[:T|U*..3]-", "-[:U*]->")
	if g.chance(3) { // the WHERE comes after the search, so all paths of a length are taken
		return Query{"MATCH p = " + g.pick("ALL SHORTEST", "SHORTEST 2 GROUPS") + " (a)" +
			g.pick("-[j WHERE j.w > 0]->{1,4}", " ((i)-[:T]-(k) WHERE i.n <= k.n){1,3} ") + "(b)",
			g.pathCondition(), "RETURN a.n AS m, b.n AS n, length(p) AS l"}
	}
	return Query{"MATCH (a), (b) WHERE a <> b MATCH p = " +
		g.pick("shortestPath", "allShortestPaths") +
		"((a)" + edge + "(b))", g.pathCondition(), "RETURN a.n AS m, b.n AS n, length(p) AS l"}
}

func (g *Generator) pathCondition() string {
	return g.pick("all(r IN relationships(p) WHERE r.w > 0)", "none(v IN nodes(p) WHERE v.n = 1)",
		"all(r IN relationships(p) WHERE r.w >= a.n)", "any(v IN nodes(p) WHERE v:C)", "length(p) > 1",
		"length(p) <= 2", "NOT any(r IN relationships(p) WHERE r.w = 2)", "length(p) % 2 = 0")
}

// join writes a query that joins two patterns by values.
func (g *Generator) join() Query {
	return Query{"MATCH (a" + g.pick("", ":A") + "), (b" + g.pick("", ":B") + ")" +
		g.pick("", "-->(c)"),
		g.pick("a.n = b.n", "a.s = b.s AND b.n = a.n", "a.n + 1 = b.n", "[a.n] = [b.n * 1.0]"),
		"RETURN a{.n, s: b.s} AS m, b{.*} AS n"}
}
