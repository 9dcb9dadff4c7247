package random

import (
	"fmt"
	"strings"
)

// condition writes something that is true, false or null.
func (g *Generator) condition(depth int) string {
	if depth > 0 && g.chance(2) {
		a, b := g.condition(depth-1), g.condition(depth-1)
		return g.pick("("+a+" AND "+b+")", "("+a+" OR "+b+")", "("+a+" OR "+b+")",
			"("+a+" XOR "+b+")", "NOT ("+a+")")
	}
	compare := g.pick("=", "<>", "<>", "<", "<=", "<=", ">=", ">=")
	v, _ := g.variable(vertex)
	if v == "" {
		return g.number(1) + " " + compare + " " + g.number(1)
	}
	switch g.random.IntN(14) {
	case 9, 10:
		return g.neo4jCondition(v)
	case 0:
		return v + g.pick(":A", ":B", ":C", ":A&C")
	case 1:
		return v + g.pick(".n IS NULL", ".s IS NOT NULL")
	case 2:
		return fmt.Sprintf("%s.n IN [1, %s, null]", v, g.number(0))
	case 3:
		return g.text() + g.pick(" STARTS WITH ", " CONTAINS ", " ENDS WITH ") + g.string()
	case 4:
		return fmt.Sprintf("(%s)%s()", v, g.pick("-->", "<--", "-[:T]-", "-[:U*1..2]->"))
	case 5:
		return fmt.Sprintf("%s(i IN [%s, 1, null] WHERE i %s %s)", g.pick("any", "all", "none", "single"),
			g.number(0), compare, g.number(0))
	case 6:
		return g.text() + " " + compare + " " + g.text()
	case 7:
		return fmt.Sprintf("EXISTS { MATCH (%s)--(i) WHERE i.n %s %s }", v, compare, g.number(0))
	case 8:
		return fmt.Sprintf("any(i IN [%s, null] WHERE (i)%s())", v, g.pick("-->", "<-[:U]-"))
	}
	return g.number(1) + " " + compare + " " + g.number(1)
}

// number writes an integer that stays small, or null.
func (g *Generator) number(depth int) string {
	if depth > 0 && g.chance(3) {
		a, b := g.number(depth-1), g.number(depth-1)
		return g.pick("("+a+" + "+b+")", "("+a+" * "+b+")", "coalesce("+a+", "+b+")", "abs("+a+")",
			"nullIf("+a+", "+b+")",
			"CASE WHEN "+a+" > "+b+" THEN "+a+" ELSE 0 END")
	}
	if v, ok := g.variable(vertex); ok && !g.chance(3) {
		return v + ".n"
	}
	if e, ok := g.variable(edge); ok && g.chance(2) {
		return e + ".w"
	}
	if n, ok := g.variable(number); ok && g.chance(2) {
		return n
	}
	if v, ok := g.variable(vertex); ok && g.chance(4) {
		return g.pick("COUNT { ("+v+")-[:T]->() }", "size([("+v+")--(u:A) WHERE u.n > 0 | u])",
			"size(COLLECT { MATCH ("+v+")-->(u) RETURN DISTINCT u.n })")
	}
	return g.pick("0", "1", "2", "-1", "null")
}

func (g *Generator) text() string {
	if v, ok := g.variable(vertex); ok && !g.chance(3) {
		return v + ".s"
	}
	if s, ok := g.variable(text); ok && g.chance(2) {
		return s
	}
	return g.string()
}

// aggregate writes one whose result does not depend on the order of the rows.
func (g *Generator) aggregate() string {
	return g.pick("count(*)", "count("+g.number(1)+")", "count(DISTINCT "+g.text()+")",
		"sum("+g.number(1)+")", "min("+g.text()+")", "max("+g.number(0)+")",
		"avg("+g.number(0)+")")
}

// with writes a WITH, after which only its columns are in scope.
func (g *Generator) with() string {
	var items []string
	next := [kinds][]string{}
	if v, ok := g.variable(vertex); ok && !g.chance(4) {
		items = append(items, v)
		next[vertex] = []string{v}
	}
	add := func(kind int, expr string) {
		g.names++
		name := fmt.Sprintf("x%d", g.names)
		items = append(items, expr+" AS "+name)
		next[kind] = append(next[kind], name)
	}
	add(text, g.text())
	distinct := ""
	if g.chance(2) {
		add(number, g.pick("count(*)", "count("+g.number(1)+")", "max("+g.number(0)+")"))
	} else {
		distinct = g.pick("", "DISTINCT ")
		add(number, g.number(1))
	}
	g.vars = next
	out := "WITH " + distinct + strings.Join(items, ", ") + " "
	if g.chance(4) {
		out += "WHERE " + g.condition(1) + " "
	}
	return out
}

// returns writes the RETURN. It cuts only rows that are ordered by all columns.
func (g *Generator) returns() string {
	items := []string{g.number(1) + " AS a", g.text() + " AS b"}
	distinct := g.pick("", "", "DISTINCT ")
	if g.chance(3) {
		items, distinct = append(items, g.aggregate()+" AS c"), ""
	}
	out := "RETURN " + distinct + strings.Join(items, ", ")
	if g.chance(3) {
		order := g.pick("a, b", "b DESC, a", "a DESC, b DESC")
		if len(items) == 3 {
			order += ", c"
		}
		out += " ORDER BY " + order + g.pick("", " LIMIT 3", " SKIP 1", " SKIP 1 LIMIT 2")
	}
	return out
}
