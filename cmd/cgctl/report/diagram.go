package report

import (
	"fmt"
	"strings"
	"unicode"

	queryv1 "github.com/codegraphdb/codegraph/api/codegraph/query/v1"
	"github.com/codegraphdb/codegraph/internal/safetext"
)

// syntax has the formats of a diagram's parts.
type syntax struct {
	begin, cluster, node, endCluster, edge, end string
	escape                                      func(string) string
}

// Mermaid draws packages in their communities, as a flowchart.
func Mermaid(a *queryv1.GetArchitectureResponse) string {
	return draw(a, syntax{"flowchart LR\n", "  subgraph c%d [\"community %[1]d\"]\n",
		"    p%d[\"%s\"]\n",
		"  end\n", "  p%d -->|%[3]d| p%[2]d\n", "", func(name string) string {
			var b strings.Builder
			for _, r := range name {
				if unicode.IsLetter(r) || unicode.IsDigit(r) || strings.ContainsRune("/._- ", r) {
					b.WriteRune(r)
				} else {
					fmt.Fprintf(&b, "#%d;", r)
				}
			}
			return b.String()
		}})
}

// DOT draws packages in their communities, for Graphviz.
func DOT(a *queryv1.GetArchitectureResponse) string {
	return draw(a, syntax{"digraph architecture {\n  rankdir=LR;\n  node [shape=box];\n",
		"  subgraph cluster_%d {\n    label=\"community %[1]d\";\n", "    p%d [label=\"%s\"];\n", "  }\n",
		"  p%d -> p%d [label=%d];\n", "}\n", strings.NewReplacer(`\`, `\\`, `"`, `\"`).Replace})
}

func draw(a *queryv1.GetArchitectureResponse, s syntax) string {
	var b strings.Builder
	b.WriteString(s.begin)
	numbers, packages := map[string]int{}, a.GetPackages()
	for i, p := range packages {
		if i == 0 || packages[i-1].GetCommunity() != p.GetCommunity() {
			fmt.Fprintf(&b, s.cluster, p.GetCommunity())
		}
		numbers[p.GetPath()] = i + 1
		fmt.Fprintf(&b, s.node, i+1, s.escape(safetext.Line(p.GetPath())))
		if i == len(packages)-1 || packages[i+1].GetCommunity() != p.GetCommunity() {
			b.WriteString(s.endCluster)
		}
	}
	for _, d := range a.GetDependencies() {
		if from, to := numbers[d.GetFrom()], numbers[d.GetTo()]; from > 0 && to > 0 {
			fmt.Fprintf(&b, s.edge, from, to, d.GetReferences())
		}
	}
	return b.String() + s.end
}
