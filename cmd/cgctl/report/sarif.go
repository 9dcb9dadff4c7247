package report

import (
	"cmp"
	"net/url"
	"strings"

	queryv1 "github.com/codegraphdb/codegraph/api/codegraph/query/v1"
)

type object = map[string]any

// Policy is what SARIF says about the rules of a check.
type Policy struct {
	File  string // relative to the repository's root
	Rules []*queryv1.PolicyRule
	Lines map[string]int // of each rule, by id
	// OmitExcepted drops excepted violations instead of marking them as suppressed.
	OmitExcepted bool
}

// SARIF renders a check as a SARIF 2.1.0 log, ready to be marshaled as JSON. A rule that was not
// evaluated is an error at its line in the policy, and marks the run as unsuccessful.
func SARIF(c *queryv1.CheckChangeResponse, p Policy, version string) any {
	rules, results, notifications, evaluated := []object{}, []object{}, []object{}, true
	for i, r := range c.GetRules() {
		rule := p.Rules[i]
		level := "error"
		if rule.GetWarnOnly() {
			level = "warning"
		}
		rules = append(rules, object{"id": r.GetId(), "defaultConfiguration": object{"level": level},
			"shortDescription": object{"text": cmp.Or(rule.GetDescription(), r.GetId())}})
		inPolicy := &queryv1.Site{Path: p.File, Line: uint32(p.Lines[r.GetId()])}
		add := func(level, text string, site *queryv1.Site) object {
			results = append(results, object{"ruleId": r.GetId(), "ruleIndex": i, "level": level,
				"message": message(text), "locations": []object{location(cmp.Or(site, inPolicy))}})
			return results[len(results)-1]
		}
		for _, v := range r.GetViolations() {
			if p.OmitExcepted && v.GetException() != nil {
				continue
			}
			if result, e := add(level, v.GetMessage(), v.GetSite()), v.GetException(); e != nil {
				result["suppressions"] = []object{{"kind": "external", "status": "accepted",
					"justification": e.GetReason() + " (until " + e.GetExpires() + ")"}}
			}
		}
		if r.GetStatus() == queryv1.RuleStatus_RULE_STATUS_NOT_EVALUATED {
			add("error", "not evaluated: "+r.GetError(), nil)
			evaluated = false
		}
	}
	for _, note := range notes(c) {
		notifications = append(notifications, object{"level": "warning", "message": message(note)})
	}
	return object{"version": "2.1.0", "runs": []object{{
		"tool":    object{"driver": object{"name": "codegraph", "version": version, "rules": rules}},
		"results": results,
		"invocations": []object{{"executionSuccessful": evaluated,
			"toolExecutionNotifications": notifications}}}}}
}

// message escapes SARIF's links and placeholders.
func message(text string) object {
	return object{"text": strings.NewReplacer(`\`, `\\`, "[", `\[`, "]", `\]`, "{", "{{", "}", "}}").
		Replace(text)}
}

// location leaves out the column: SARIF counts characters, and sites count bytes.
func location(s *queryv1.Site) object {
	return object{"physicalLocation": object{
		"artifactLocation": object{"uri": (&url.URL{Path: s.GetPath()}).String()},
		"region":           object{"startLine": max(s.GetLine(), 1)}}}
}
