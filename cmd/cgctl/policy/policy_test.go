package policy

import (
	"fmt"
	"os"
	"regexp"
	"strings"
	"testing"
)

func TestManualExample(t *testing.T) {
	page, err := os.ReadFile("../../../docs/changes.md")
	if err != nil {
		t.Fatal(err)
	}
	p, err := Parse("p", regexp.MustCompile("(?s)```yaml\n(.*?)```").FindSubmatch(page)[1])
	if err != nil {
		t.Fatal(err)
	}
	lowest := p.Rules[0].GetDependencies().GetForbid()[2]
	got := fmt.Sprint(len(p.Rules), lowest.GetFrom(), lowest.GetTo(), p.Rules[4].GetWarnOnly(),
		p.Rules[4].GetComplexity().GetLines(), p.QueryLines, p.Exceptions[0].GetExpires())
	if want := "6 [store] [cmd service jobs] true 80 map[no-exit:16]2027-03-31"; got != want {
		t.Errorf("got %s, want %s", got, want)
	}
}

const rule = "rules:\n- id: a\n  no_new_cycles: true\n"

var mistakes = map[string]string{
	"":                                  "1: the policy is empty",
	"rules: []":                         "1: the list is empty",
	"rules:\n- id: a\n\tlayers: b":      "found a tab",
	"\nrule: []":                        `2: unknown key "rule"`,
	rule + "---\n" + rule:               "4: a policy is one YAML document",
	rule + "  id: b":                    "4: id is given twice",
	rule + "  cypher: RETURN 1":         "2: a rule needs exactly one of",
	rule + "  severity: low":            "4: expected one of error, warning",
	rule + "- {id: a, cypher: x}":       `4: the id "a" is already used in line 2`,
	rule + "- {id: b, layers: [x]}":     "4: layers needs a list",
	rule + "- {id: b, complexity: {}}":  "4: complexity needs a limit",
	rule + "- {id: b, cypher: }":        "4: expected text",
	rule + "- {id: b, forbid: {to: x}}": "4: from is missing",

	rule + "- {id: b, no_new_cycles: false}":                         "4: expected one of",
	rule + "- {id: b, layers: [x, '[']}":                             "4: malformed path pattern",
	rule + "- id: b\n  complexity:\n    lines: -1":                   "6: expected a positive integer",
	rule + "exceptions:\n- {rule: a, reason: r}":                     "5: expires is missing",
	rule + "exceptions:\n- {rule: a, expires: 2030-01-01}":           "5: reason is missing",
	rule + "exceptions:\n- {rule: a, reason: r, expires: soon}":      "5: expected a date",
	rule + "exceptions: {rule: b, reason: r, expires: '2030-01-01'}": `4: there is no rule "b"`,
}

func TestMistakes(t *testing.T) {
	for text, want := range mistakes {
		if _, err := Parse("p", []byte(text)); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%q: got %v, want %s", text, err, want)
		}
	}
}

func FuzzParse(f *testing.F) {
	for text := range mistakes {
		f.Add([]byte(text))
	}
	f.Add([]byte("rules: &a [*a]"))
	located := regexp.MustCompile(`^p:[1-9]\d*: `)
	f.Fuzz(func(t *testing.T, text []byte) {
		p, err := Parse("p", text)
		if err == nil && len(p.Rules) == 0 || err != nil && !located.MatchString(err.Error()) {
			t.Errorf("%d rules, error %v", len(p.Rules), err)
		}
	})
}
