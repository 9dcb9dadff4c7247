package lint

import (
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
)

// protocolRules are the scenarios that would break a promise.
const protocolRules = `1.1 1.2 1.3 1.4 1.6 1.7 1.8 1.9 1.10 1.11 1.13 2.1 2.2 2.3 3.1 3.2 4.1 4.2
	5.1 5.2 5.3 5.4 5.5 6.1 6.2`

var (
	ruleNumber = regexp.MustCompile(`^\d+\.\d+$`)
	namedTest  = regexp.MustCompile("`([a-z0-9/.]+)` `(Test\\w*)(?:/([^`]+))?`")
)

// TestProtocolTests holds docs/design/protocol.md to the tree: each scenario has a row, each row
// names tests that exist or the feature that they come with.
func TestProtocolTests(t *testing.T) {
	seen := map[string]int{}
	for _, line := range readLines(t, "docs/design/protocol.md") {
		c := cells(line)
		if len(c) != 4 || !ruleNumber.MatchString(c[0]) || c[3] == "–" {
			continue
		}
		seen[c[0]]++
		for _, complaint := range judgeRow(c[0], c[3], hasTest) {
			t.Error(complaint)
		}
	}
	for _, rule := range strings.Fields(protocolRules) {
		if seen[rule] != 1 {
			t.Errorf("docs/design/protocol.md has %d rows with tests of rule %s", seen[rule], rule)
		}
	}
}

// TestCitedRulesAreDefined wants every rule that the code cites in docs/design/protocol.md.
func TestCitedRulesAreDefined(t *testing.T) {
	page := strings.Join(readLines(t, "docs/design/protocol.md"), "\n")
	citation := regexp.MustCompile(`ules? ?(\d)[._](\d+)`)
	for _, s := range loadRepository(t) {
		for _, m := range citation.FindAllStringSubmatch(strings.Join(s.lines, "\n"), -1) {
			if rule := m[1] + "." + m[2]; !strings.Contains(page, "\n| "+rule+" |") {
				t.Errorf("%s cites rule %s, which docs/design/protocol.md does not define", s.path, rule)
			}
		}
	}
}

// judgeRow says what is wrong with a row.
func judgeRow(rule, tests string, exists func(pkg, test, part string) bool) (out []string) {
	named := namedTest.FindAllStringSubmatch(tests, -1)
	if len(named) == 0 && !strings.Contains(tests, "comes with") && tests != "missing" {
		out = append(out, "rule "+rule+": no test, and no feature that it comes with")
	}
	if strings.Count(tests, "`") != 4*len(named) {
		out = append(out, "rule "+rule+": a name is not of the form `package` `Test`: "+tests)
	}
	for _, n := range named {
		if !exists(n[1], n[2], n[3]) {
			out = append(out, "rule "+rule+": "+n[0]+" does not exist")
		}
	}
	return out
}

// hasTest tells whether a package has a test and, if a part is named, a transcript of that name.
func hasTest(pkg, test, part string) bool {
	dir := filepath.Join(root, filepath.FromSlash(pkg))
	files, err := filepath.Glob(filepath.Join(dir, "*_test.go"))
	if err != nil {
		return false
	}
	if part != "" {
		if _, err := os.Stat(filepath.Join(dir, "testdata", part+".txt")); err != nil {
			return false
		}
	}
	return slices.ContainsFunc(files, func(f string) bool {
		b, err := os.ReadFile(f)
		return err == nil && strings.Contains(string(b), "\nfunc "+test+"(t *testing.T)")
	})
}

func TestJudgeRow(t *testing.T) {
	there := func(pkg, test, part string) bool { return test == "TestA" && part != "gone" }
	for tests, want := range map[string]int{
		"`shard` `TestA`":                       0,
		"`.` `TestA`, `node/x` `TestA/b.1`":     0,
		"`shard` `TestA`; more comes with x":    0,
		"comes with split":                      0,
		"missing":                               0,
		"":                                      1,
		"some day":                              1,
		"`shard` `TestB`":                       1,
		"`shard` `TestA/gone`":                  1,
		"`shard` `TestA`, `TestA`":              1,
		"`shard` `TestB`, `shard` `TestA/gone`": 2,
	} {
		if got := judgeRow("1.1", tests, there); len(got) != want {
			t.Errorf("%q: %q", tests, got)
		}
	}
}
