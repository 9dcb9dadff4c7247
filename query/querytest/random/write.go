package random

import (
	"fmt"
	"strings"
)

// Statement writes a query that changes the graph and then reads all of it. What it does to a
// vertex or an edge for one row does not depend on what it did for others (Q2).
func (g *Generator) Statement() string {
	g.vars = [kinds][]string{}
	var b strings.Builder
	if g.chance(4) {
		b.WriteString(g.merge())
	} else {
		b.WriteString("MATCH " + g.pattern())
		if g.chance(2) {
			b.WriteString(" WHERE " + g.condition(0))
		}
		b.WriteString(" " + g.change())
		if g.chance(3) {
			b.WriteString(" " + g.change())
		}
	}
	b.WriteString(" WITH count(*) AS rows OPTIONAL MATCH (z) OPTIONAL MATCH (z)-[y]->() ")
	b.WriteString("RETURN rows, count(DISTINCT z) AS a, count(y) AS b, sum(z.n) AS c, " +
		"sum(y.w) AS d, count(z.s) AS e, sum(size(labels(z))) AS f")
	return b.String()
}

// change writes one clause for the variables in scope.
func (g *Generator) change() string {
	v, _ := g.variable(vertex)
	e, edges := g.variable(edge)
	if edges && g.chance(2) {
		return g.pick(fmt.Sprintf("SET %s.w = %d", e, g.random.IntN(4)), "REMOVE "+e+".w",
			fmt.Sprintf("SET %s += {w: null, x: 1}", e))
	}
	n := g.random.IntN(4)
	u, _ := g.variable(vertex)
	return g.pick(
		fmt.Sprintf("SET %s.n = %d", v, n),
		fmt.Sprintf("SET %s.n = %s.n + 1", v, v),
		fmt.Sprintf("SET %s = {n: %d}", v, n),
		fmt.Sprintf("SET %s:C REMOVE %s:A", v, v),
		"REMOVE "+v+".s",
		fmt.Sprintf("FOREACH (i IN [1, %d] | SET %s['n'] = i SET %s:$('B'))", n, v, v),
		fmt.Sprintf("CREATE (:B {n: %d})-[:U {w: %d}]->(%s)", n, n, v),
		fmt.Sprintf("CREATE (%s)-[:T]->(:A), (:C)", v),
		fmt.Sprintf("MERGE (%s)-[:U]->(%s)", v, u),
		fmt.Sprintf("MERGE (%s)-[:T {w: %d}]->(:B {n: 7})", v, n),
	)
}

// merge writes a MERGE whose rows meet each other.
func (g *Generator) merge() string {
	return fmt.Sprintf("UNWIND [%d, 1, 2, 1] AS i MERGE (x:A {n: i}) "+
		"ON CREATE SET x.s = 'a' ON MATCH SET x:C", g.random.IntN(4))
}

// Deletion writes a query that deletes what it finds. It fails if vertices keep edges.
func (g *Generator) Deletion() string {
	g.vars = [kinds][]string{}
	match := "MATCH " + g.pattern()
	v, _ := g.variable(vertex)
	if e, ok := g.variable(edge); ok && g.chance(2) {
		return match + " DELETE " + e
	}
	return match + g.pick(" DETACH", " DETACH", "") + " DELETE " + v
}
