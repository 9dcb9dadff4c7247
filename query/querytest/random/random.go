package random

import (
	"fmt"
	"math/rand/v2"
	"strings"
)

// Generator writes queries over the graphs that Graph writes.
type Generator struct {
	random *rand.Rand
	names  int
	vars   [kinds][]string // the variables in scope by what they hold
}

// What variables hold.
const (
	vertex = iota
	edge
	number
	text
	kinds
)

// New makes a Generator.
func New(r *rand.Rand) *Generator { return &Generator{random: r} }

// Query is a query in three parts, so that a test can change the condition.
type Query struct {
	Match  string // MATCH without WHERE
	Where  string // a condition on its variables
	Return string // the rest
}

// String is the whole query.
func (q Query) String() string { return q.Match + " WHERE " + q.Where + " " + q.Return }

// Graph writes a CREATE: 2 to 7 vertices with labels of A, B, C, an integer n and a string s, each
// of which may be missing; 6 to 14 edges of types T and U with an integer w, loops and parallel
// ones among them.
func (g *Generator) Graph() string {
	var parts []string
	n := 2 + g.random.IntN(6)
	for i := range n {
		labels := ""
		for _, l := range []string{":A", ":B", ":C"} {
			if g.chance(2) {
				labels += l
			}
		}
		parts = append(parts, fmt.Sprintf("(v%d%s%s)", i, labels,
			g.properties(fmt.Sprintf("n: %d", g.random.IntN(3)), "s: "+g.string())))
	}
	for range 6 + g.random.IntN(9) {
		parts = append(parts, fmt.Sprintf("(v%d)-[:%s%s]->(v%d)", g.random.IntN(n), g.pick("T", "U"),
			g.properties(fmt.Sprintf("w: %d", g.random.IntN(4))), g.random.IntN(n)))
	}
	return "CREATE " + strings.Join(parts, ", ")
}

// Query writes a query that reads.
func (g *Generator) Query() Query {
	g.vars = [kinds][]string{}
	if g.chance(25) { // has a step of its own
		return Query{"MATCH (a" + g.pick("", ":A&B", " {n: 1}", ":C {n: 2}") + ")" +
			g.pick("-[*1..3]->", "<-[:T*0..2]-", "-[:T*1..4]->") + "(b)",
			g.pick("true", "a <> b", "b <> a"), "RETURN count(DISTINCT b) AS n"}
	}
	if g.chance(6) {
		return []func() Query{g.reach, g.reach, g.shortest, g.join}[g.random.IntN(4)]()
	}
	q := Query{Match: "MATCH " + g.pattern()}
	if g.chance(3) {
		q.Match += ", " + g.pattern()
	}
	q.Where = "true" // half of them, so that there are rows for what comes next
	if g.chance(2) {
		q.Where = g.condition(1)
	}
	switch g.random.IntN(7) {
	case 0:
		q.Return = "OPTIONAL MATCH " + g.pattern() + " WHERE " + g.condition(1) + " "
	case 1:
		q.Return = g.with()
	case 2:
		name := g.name(number)
		q.Return = fmt.Sprintf("UNWIND [1, null, 2] AS %s ", name)
	case 3:
		q.Return = g.call()
	case 4:
		q.Return = g.repeated()
	}
	q.Return += g.returns()
	return q
}

// Plain writes a query that returns the variables of its MATCH and nothing else.
func (g *Generator) Plain() Query {
	q := g.Query()
	g.vars = [kinds][]string{}
	q.Match = "MATCH " + g.pattern()
	q.Where = g.condition(3)
	q.Return = "RETURN *"
	return q
}

// chance is true once in n times.
func (g *Generator) chance(n int) bool { return g.random.IntN(n) == 0 }

func (g *Generator) pick(of ...string) string { return of[g.random.IntN(len(of))] }

func (g *Generator) string() string { return g.pick("'a'", "'b'", "'ab'", "''") }

// properties writes a map of some of the entries, or nothing.
func (g *Generator) properties(entries ...string) string {
	var some []string
	for _, e := range entries {
		if !g.chance(5) {
			some = append(some, e)
		}
	}
	if len(some) == 0 {
		return ""
	}
	return " {" + strings.Join(some, ", ") + "}"
}

// name makes a variable.
func (g *Generator) name(kind int) string {
	g.names++
	n := fmt.Sprintf("x%d", g.names)
	g.vars[kind] = append(g.vars[kind], n)
	return n
}

// variable is one in scope, if there is any.
func (g *Generator) variable(kind int) (string, bool) {
	if len(g.vars[kind]) == 0 {
		return "", false
	}
	return g.pick(g.vars[kind]...), true
}
