//go:build compat

package compat

import (
	"strings"

	"github.com/codegraphdb/codegraph"
	queryv1 "github.com/codegraphdb/codegraph/api/codegraph/query/v1"
	"github.com/codegraphdb/codegraph/graph"
)

const createConstraint = "CREATE CONSTRAINT note FOR (n:Note) REQUIRE n.n IS UNIQUE"

// onNode runs the current cgctl against one node, and returns its output on one line.
func (c *cluster) onNode(node int, args ...string) string {
	c.t.Helper()
	out := c.cgctl(current, append(args, "--address="+c.Addresses()[node], "--gateway",
		"--no-headers")...)
	return strings.Join(strings.Fields(out), " ")
}

// checkCypher runs what the first release lacks on data that a release wrote. Node 0 is current;
// strong reads also involve the other nodes, whatever they run.
func (c *cluster) checkCypher() {
	c.t.Helper()
	for _, pair := range [][2]string{
		{"MATCH (n) WHERE n:ExternalSymbol OR n:UnresolvedRef RETURN count(n)",
			"MATCH ()-->(n) WHERE n:ExternalSymbol OR n:UnresolvedRef RETURN count(DISTINCT n)"},
		{"MATCH (g {name: 'Errorf'}) MATCH (f)-[:CALLS]->(g) RETURN count(*)",
			"MATCH (f:Callable)-[:CALLS]->(g) WHERE g.name + '' = 'Errorf' RETURN count(*)"},
		{"MATCH (a:Note), (b:Note) WHERE a.n = b.n RETURN count(a{.n})",
			"MATCH (a:Note) RETURN count(a)"},
	} {
		got, want := c.onNode(0, "query", "--strong", pair[0]), c.onNode(0, "query", "--strong", pair[1])
		if got != want || got == "0" {
			c.t.Fatalf("%s returns %s, but %s returns %s", pair[0], got, pair[1], want)
		}
	}
	out := c.onNode(0, "analyze", "hotspots", "--repo=r", "--strong")
	if !strings.Contains(out, ".go:") {
		c.t.Fatalf("hotspots: %s", out)
	}
	for node, address := range c.Addresses() {
		c.onNode(node, "query", "UNWIND [1, 2, 1] AS k MERGE (:Merged {k: k})")
		client, err := codegraph.Dial(c.ctx, codegraph.Options{Addresses: []string{address},
			Gateway: true})
		c.must(err)
		_, err = client.QueryAll(c.ctx, &queryv1.ExecuteRequest{Query: "CREATE (:Merged)",
			ReadOnly: true})
		c.must(client.Close())
		if !graph.IsKind(err, graph.KindInvalid) {
			c.t.Fatalf("a read-only write on %s: %v", c.releases[node], err)
		}
	}
	if got := c.onNode(0, "query", "--strong", "MATCH (n:Merged) RETURN count(n)"); got != "2" {
		c.t.Fatalf("%s merged vertices, want 2", got)
	}
	c.wantEqualDigests()
}

// checkConstraint checks that the index covers the first note, which a release wrote.
func (c *cluster) checkConstraint() {
	c.t.Helper()
	const lookup = "MATCH (n:Note {n: 1}) RETURN count(n)"
	if plan := c.onNode(0, "explain", lookup); !strings.Contains(plan, "using index note") {
		c.t.Fatalf("the plan does not use the index: %s", plan)
	}
	if got := c.onNode(0, "query", "--strong", lookup); got != "1" {
		c.t.Fatalf("the index finds %s notes, want 1", got)
	}
	c.says(false, "note", "query", "CREATE (:Note {n: 1})")
}
