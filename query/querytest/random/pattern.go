package random

import (
	"fmt"
	"strings"
)

// pattern writes a path pattern of up to two hops, perhaps from a vertex that is bound already.
func (g *Generator) pattern() string {
	var b strings.Builder
	b.WriteString(g.vertex())
	for range g.random.IntN(5) / 2 {
		b.WriteString(g.hop() + g.vertex())
	}
	return b.String()
}

func (g *Generator) vertex() string {
	if v, ok := g.variable(vertex); ok && g.chance(3) {
		return "(" + v + ")"
	}
	name := g.name(vertex)
	if g.chance(10) {
		return "(" + name + " {n: " + g.pick("0", "1", "2") + "})"
	}
	if g.chance(12) {
		return "(" + name + g.pick(" WHERE "+name+".n > 0", ":$('A')", ":$any(['B', 'C'])", " IS B") + ")"
	}
	return "(" + name + g.pick("", "", "", "", "", ":A", ":A&B", ":A|C", ":!B") + ")"
}

// call writes a subquery that runs for each row.
func (g *Generator) call() string {
	v, _ := g.variable(vertex)
	body := g.pick("MATCH (%[1]s)-->(i) RETURN count(i) AS %[2]s",
		"MATCH (%[1]s)--(i) RETURN i.n AS %[2]s ORDER BY %[2]s LIMIT 2",
		"MATCH (%[1]s)-[*0..2]->(i) RETURN DISTINCT i.n AS %[2]s",
		"MATCH (%[1]s)--(i) WITH i.s AS s, max(i.n) AS m WHERE m > 0 RETURN count(*) AS %[2]s",
		"RETURN %[1]s.n AS %[2]s UNION MATCH (%[1]s)-->(i) RETURN i.n AS %[2]s")
	out := fmt.Sprintf("CALL (%[1]s) { "+body+" } ", v, fmt.Sprintf("x%d", g.names+1))
	g.name(number)
	return g.pick("", "", "OPTIONAL ") + out
}

// repeated writes a match of a repeated path, or of a shortest one.
func (g *Generator) repeated() string {
	v, _ := g.variable(vertex)
	pattern := g.pick("(%s) ((o)-[p:T]->(q) WHERE o.n <> 2){1,2} (%s)",
		"(%s) ((o)-[:T]-()<-[:U]-(q)){0,2} (%s)", "SHORTEST 2 (%s)-[*1..3]->(%s)",
		"allShortestPaths((%s)-[*..3]->(%s))", "SHORTEST 2 GROUPS (%s)-[:T*1..3]-(%s:A)")
	return "MATCH " + fmt.Sprintf(pattern, v, g.name(vertex)) + " "
}

func (g *Generator) hop() string {
	kind := g.pick("", "", ":T", ":U", ":T|U")
	inner := kind
	if g.chance(4) {
		inner += g.pick("*1..2", "*0..1", "*2")
	} else if g.chance(2) {
		inner = g.name(edge) + kind
	}
	left, right := "-", "->"
	switch g.random.IntN(3) {
	case 0:
		left, right = "<-", "-"
	case 1:
		right = "-"
	}
	return fmt.Sprintf("%s[%s]%s", left, inner, right)
}
