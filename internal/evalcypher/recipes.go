package main

import (
	"os"
	"regexp"
	"strings"
)

// The markers of testdata/recipes.txt. Blank lines separate scripts, each of which starts on an
// empty graph. A statement is one line, followed by its answers.
const (
	neo4jMark   = "  => "
	oursMark    = "  we: " // our answer, where it differs as docs/cypher.md says
	commentMark = "//"
)

// script is statements that run one after the other, with the answers that were recorded.
type script struct {
	comments                []string
	statements, neo4j, ours []string // ours is empty where it agrees
}

func readRecipes(path string) ([]*script, error) {
	data, err := os.ReadFile(path)
	if err != nil {
		return nil, err
	}
	var all []*script
	for block := range strings.SplitSeq(strings.TrimSpace(string(data)), "\n\n") {
		s := &script{}
		for line := range strings.SplitSeq(block, "\n") {
			last := len(s.statements) - 1
			if answer, ok := strings.CutPrefix(line, neo4jMark); ok && last >= 0 {
				s.neo4j[last] = answer
			} else if answer, ok := strings.CutPrefix(line, oursMark); ok && last >= 0 {
				s.ours[last] = answer
			} else if strings.HasPrefix(line, commentMark) {
				s.comments = append(s.comments, line)
			} else {
				s.statements = append(s.statements, line)
				s.neo4j, s.ours = append(s.neo4j, ""), append(s.ours, "")
			}
		}
		all = append(all, s)
	}
	return all, nil
}

func writeRecipes(path string, all []*script) error {
	var lines []string
	for _, s := range all {
		lines = append(lines, s.comments...)
		for i, statement := range s.statements {
			if lines = append(lines, statement, neo4jMark+s.neo4j[i]); s.ours[i] != "" {
				lines = append(lines, oursMark+s.ours[i])
			}
		}
		lines = append(lines, "")
	}
	return os.WriteFile(path, []byte(strings.Join(lines, "\n")), 0o644)
}

// manualGraph is a code graph on which the examples of the manual find rows.
const manualGraph = "UNWIND ['main', 'checkout', 'unused', 'put'] AS name " +
	"CREATE (f:Callable {name: name, qualified_name: 'shop.' + name, path: 'shop.py', " +
	"line: size(name), test: false, body_hash: toString(size(name))}) " +
	"SET f:$(CASE name WHEN 'put' THEN 'Method' ELSE 'Function' END) WITH collect(f) AS fs " +
	"UNWIND [[0, 1], [1, 3], [3, 1]] AS call WITH fs[call[0]] AS a, fs[call[1]] AS b " +
	"CREATE (a)-[:CALLS {confidence: 100}]->(b)"

var cypherBlock = regexp.MustCompile("(?s)```cypher\n(.*?)```")

// manualScript returns the examples of a page of the manual, but for those with our own procedures.
func manualScript(path string) ([]string, error) {
	page, err := os.ReadFile(path)
	statements := []string{manualGraph}
	for _, block := range cypherBlock.FindAllSubmatch(page, -1) {
		if statement := string(block[1]); !strings.Contains(statement, "CALL cg.") {
			statements = append(statements, strings.Join(strings.Fields(statement), " "))
		}
	}
	return statements, err
}
