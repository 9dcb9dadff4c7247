package main

import (
	"fmt"
	"maps"
	"math"
	"regexp"
	"slices"
	"strings"

	"github.com/codegraphdb/codegraph/query/querytest/graded"
	"github.com/codegraphdb/codegraph/query/value"
)

const errorPrefix = "error: "

// lastOrder finds an ORDER BY of the last RETURN.
var lastOrder = regexp.MustCompile(`RETURN [^}]*ORDER BY [^}]*$`)

// ours runs statements on an empty graph of the engine and returns their answers.
func ours(statements []string) ([]string, error) {
	db := &graded.Writer{}
	if err := db.Reset(nil); err != nil {
		return nil, err
	}
	answers := make([]string, len(statements))
	for i, statement := range statements {
		result, err := db.Run(statement, nil)
		if err != nil {
			answers[i] = errorPrefix + err.Error()
			continue
		}
		var rows []string
		for _, row := range result.Rows {
			rows = append(rows, texts(row, ", "))
		}
		if !lastOrder.MatchString(statement) {
			slices.Sort(rows)
		}
		if answers[i] = strings.Join(rows, " | "); len(rows) == 0 {
			answers[i] = "no rows"
		}
	}
	return answers, nil
}

// agree reports whether two answers are the same rows, or both errors.
func agree(a, b string) bool {
	return a == b || strings.HasPrefix(a, errorPrefix) && strings.HasPrefix(b, errorPrefix)
}

var escapes = strings.NewReplacer(`\`, `\\`, "\n", `\n`, "\r", `\r`)

// text writes a value as Runner.java does. Floats are compared by their first 11 digits.
func text(v any) string {
	switch v := v.(type) {
	case nil:
		return "null"
	case string:
		return "'" + escapes.Replace(v) + "'"
	case float64:
		if math.IsInf(v, 0) || math.IsNaN(v) {
			return value.Text(v)
		}
		return fmt.Sprintf("%.10e", v+0)
	case []any:
		return "[" + texts(v, ", ") + "]"
	case map[string]any:
		var entries []string
		for _, key := range slices.Sorted(maps.Keys(v)) {
			entries = append(entries, key+": "+text(v[key]))
		}
		return "{" + strings.Join(entries, ", ") + "}"
	case *value.Vertex:
		return "(" + strings.Join(append([]string{""}, v.Labels...), ":") + text(v.Properties) + ")"
	case *value.Edge:
		return "[:" + v.Type + text(v.Properties) + "]"
	case *value.Path:
		parts := []any{v.Vertices[0]}
		for i, e := range v.Edges {
			parts = append(parts, e, v.Vertices[i+1])
		}
		return "<" + texts(parts, "-") + ">"
	}
	return fmt.Sprint(v)
}

func texts(values []any, separator string) string {
	out := make([]string, len(values))
	for i, v := range values {
		out[i] = text(v)
	}
	return strings.Join(out, separator)
}
