//go:build compat && aged

package compat

import (
	"bytes"
	"encoding/json"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"testing"
)

// result is what one caller got for one read.
type result struct {
	name   string
	code   int
	output any // nil where only the code is compared
	rules  rules
	past   bool // it reads a revision from before the upgrade
	exempt bool // from the comparison
}

// hidden are texts of lib and svc, which the restricted reader must never see.
var hidden = []string{"s.values[key]", "Put saves", "store_test.go", "Orders.java", "report.rb"}

// results runs every read as the admin and as the restricted reader.
func (f *agedFixture) results() (out []result) {
	f.t.Helper()
	f.awaitLastNote(current)
	data, others := f.reads()
	for i, p := range slices.Concat(data, others) {
		callers := []probe{p}
		if p.token == "" {
			callers = append(callers, p.as("reader", f.reader).anyOutcome())
		}
		for _, p := range callers {
			code, values := f.send(current, p)
			raw := encode(values)
			shown := func(text string) bool { return bytes.Contains(raw, []byte(text)) }
			if p.token != "" && slices.ContainsFunc(hidden, shown) {
				f.t.Errorf("%s shows another repository: %.2000s", p.name, raw)
			}
			r := result{name: p.name, code: code, rules: p.rules, past: f.readsPast(p.name),
				exempt: p.incomparable}
			if i < len(data) {
				r.output = normalize(values, f.dir)
			}
			if strings.Contains(p.name, allVertices) || strings.Contains(p.name, allEdges) {
				sortRows(values) // they are ordered by key
			}
			out = append(out, r)
		}
	}
	return out
}

func (f *agedFixture) readsPast(name string) bool {
	return slices.ContainsFunc(f.revisions[:2], func(r revision) bool {
		return strings.Contains(name, r.Revision) || strings.Contains(name, r.Timestamp)
	})
}

var (
	// ownFields have values that each cluster chooses for itself.
	ownFields = []string{"timestamp", "token", "cost", "id", "repo_id", "token_id", "source_id",
		"target_id", "tokens"}
	// ownTexts are times, and the keys of vertices that Cypher created.
	ownTexts = regexp.MustCompile(`\b20[2-9]\d-\d\d-\d\dT\d\d:\d\d:\d\d\.\d+Z|[0-9a-f]{32}[./]\d+`)
)

// normalize removes from a JSON value what may differ between clusters with equal data.
func normalize(value any, dir string) any {
	switch value := value.(type) {
	case map[string]any:
		for key := range value {
			_, counted := value[key].(json.Number)
			value[key] = normalize(value[key], dir)
			if slices.Contains(ownFields, key) || key == "revisions" && counted {
				delete(value, key)
			}
		}
	case []any:
		for i := range value {
			value[i] = normalize(value[i], dir)
		}
	case string:
		return ownTexts.ReplaceAllString(strings.ReplaceAll(value, dir, ""), "*")
	}
	return value
}

func sortRows(values []any) {
	for _, value := range values {
		answer, _ := value.(map[string]any)
		rows, _ := answer["rows"].([]any)
		slices.SortFunc(rows, func(a, b any) int { return bytes.Compare(encode(a), encode(b)) })
	}
}

// differences compares a result with that of a fresh cluster. One that rests on a revision that a
// release ingested may differ if it reports a gap that the fresh one lacks.
func (r result) differences(fresh result, released bool) []string {
	if r.exempt {
		return nil
	}
	if r.code != fresh.code {
		return []string{fmt.Sprintf("the code is %d, not %d", r.code, fresh.code)}
	}
	missing := r.rules.lost("", fresh.output, r.output)
	added := r.rules.lost("", r.output, fresh.output)
	known := gaps(fresh.output)
	if (released || r.past) && slices.ContainsFunc(gaps(r.output), func(gap string) bool {
		return !slices.Contains(known, gap)
	}) {
		return nil
	}
	if len(missing) > 0 {
		return missing
	}
	for i := range added {
		added[i] = "in the fresh result, " + added[i]
	}
	return added
}

// gaps returns the gaps in a JSON value: those of trailers, of MCP texts and of repositories.
func gaps(value any) (found []string) {
	switch value := value.(type) {
	case string:
		for line := range strings.Lines(value) {
			if strings.HasPrefix(line, "-- may lack:") {
				found = append(found, line)
			}
		}
	case map[string]any:
		if value["lacks_uses"] == true {
			found = append(found, "lacks_uses")
		}
		listed, _ := value["gaps"].([]any)
		for _, gap := range listed {
			found = append(found, string(encode(gap)))
		}
		for _, field := range value {
			found = append(found, gaps(field)...)
		}
	case []any:
		for _, element := range value {
			found = append(found, gaps(element)...)
		}
	}
	return found
}

func TestAgedDifferences(t *testing.T) {
	const rows, gap = `{"rows": [1], "id": 1, "gaps": []}`, `{"rows": [], "gaps": [{"cause": "old"}]}`
	for _, c := range []struct {
		aged, fresh    string
		released, want bool
	}{
		{`{"rows": [1], "id": 2, "gaps": []}`, rows, false, false},
		{`{"rows": [1], "gaps": [], "more": 1}`, rows, false, true},
		{`{"rows": [], "gaps": []}`, rows, true, true},
		{gap, rows, false, true},
		{gap, rows, true, false},
		{gap, `{"rows": [1], "gaps": [{"cause": "old"}]}`, true, true},
	} {
		values, err := decodeAll([]byte(c.aged + c.fresh))
		if err != nil {
			t.Fatal(err)
		}
		normalize(values, "/")
		aged, fresh := result{output: values[0]}, result{output: values[1]}
		if got := aged.differences(fresh, c.released); len(got) > 0 != c.want {
			t.Errorf("%s and %s: %q", c.aged, c.fresh, got)
		}
	}
}
