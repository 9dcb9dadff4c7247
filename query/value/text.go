package value

import (
	"math"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/codegraphdb/codegraph/query/temporal"
)

// Text writes a value as openCypher's test features do:
//
//	null true 1 1.5 NaN 'it\'s' '1984-10-11' [1, 2] {a: 1}
//	(:A:B {a: 1})  [:T {a: 1}]  <(:A)-[:T]->(:B)<-[:T]-()>
//
// Labels and keys are sorted, so that equal values have one text. Identities are not in it.
func Text(v any) string {
	var b strings.Builder
	writeText(&b, v)
	return b.String()
}

func writeText(b *strings.Builder, v any) {
	switch v := v.(type) {
	case nil:
		b.WriteString("null")
	case string:
		b.WriteString(quote(v))
	case temporal.Instant:
		b.WriteString(quote(v.String()))
	case temporal.Duration:
		b.WriteString(quote(v.String()))
	case []any:
		b.WriteByte('[')
		for i, x := range v {
			if i > 0 {
				b.WriteString(", ")
			}
			writeText(b, x)
		}
		b.WriteByte(']')
	case map[string]any:
		writeMap(b, v)
	case *Vertex:
		writeVertex(b, v)
	case *Edge:
		writeEdge(b, v)
	case *Path:
		writePath(b, v)
	case float64:
		b.WriteString(floatText(v))
	default:
		s, _ := toText(v)
		b.WriteString(s)
	}
}

func writeMap(b *strings.Builder, m map[string]any) {
	b.WriteByte('{')
	for i, k := range sortedKeys(m) {
		if i > 0 {
			b.WriteString(", ")
		}
		b.WriteString(name(k))
		b.WriteString(": ")
		writeText(b, m[k])
	}
	b.WriteByte('}')
}

func writeVertex(b *strings.Builder, v *Vertex) {
	b.WriteByte('(')
	for _, l := range slices.Sorted(slices.Values(v.Labels)) {
		b.WriteString(":" + name(l))
	}
	if len(v.Labels) > 0 && len(v.Properties) > 0 {
		b.WriteByte(' ')
	}
	if len(v.Properties) > 0 {
		writeMap(b, v.Properties)
	}
	b.WriteByte(')')
}

func writeEdge(b *strings.Builder, e *Edge) {
	b.WriteString("[:" + name(e.Type))
	if len(e.Properties) > 0 {
		b.WriteByte(' ')
		writeMap(b, e.Properties)
	}
	b.WriteByte(']')
}

func writePath(b *strings.Builder, p *Path) {
	b.WriteByte('<')
	writeVertex(b, p.Vertices[0])
	for i, e := range p.Edges {
		before, after := "-", "->"
		if e.From.ID != p.Vertices[i].ID {
			before, after = "<-", "-"
		}
		b.WriteString(before)
		writeEdge(b, e)
		b.WriteString(after)
		writeVertex(b, p.Vertices[i+1])
	}
	b.WriteByte('>')
}

var plainName = regexp.MustCompile(`^[\pL_][\pL\pN_]*$`)

// name writes a name, in backticks where it needs them.
func name(s string) string {
	if plainName.MatchString(s) {
		return s
	}
	return "`" + strings.ReplaceAll(s, "`", "``") + "`"
}

var escapes = strings.NewReplacer(`\`, `\\`, `'`, `\'`, "\n", `\n`, "\t", `\t`, "\r", `\r`)

func quote(s string) string { return "'" + escapes.Replace(s) + "'" }

// toText is what toString and + make of a scalar; false for anything else.
func toText(v any) (string, bool) {
	switch v := v.(type) {
	case string:
		return v, true
	case bool:
		return strconv.FormatBool(v), true
	case int64:
		return strconv.FormatInt(v, 10), true
	case float64:
		return floatString(v), true
	case temporal.Instant:
		return v.String(), true
	case temporal.Duration:
		return v.String(), true
	}
	return "", false
}

// floatText always shows that it is a float. Negative zero is written as zero.
func floatText(f float64) string {
	switch {
	case math.IsInf(f, 1):
		return "Infinity"
	case math.IsInf(f, -1):
		return "-Infinity"
	}
	s := strconv.FormatFloat(f+0, 'g', -1, 64)
	if strings.ContainsAny(s, ".eN") {
		return s
	}
	return s + ".0"
}

// floatString writes a float as Neo4j does: with an exponent below 0.001 and from ten million on.
func floatString(f float64) string {
	if math.IsInf(f, 0) || math.IsNaN(f) {
		return floatText(f)
	}
	format := byte('f')
	if size := math.Abs(f); size >= 1e7 || size < 1e-3 && size != 0 {
		format = 'E'
	}
	digits, exponent, scientific := strings.Cut(strconv.FormatFloat(f, format, -1, 64), "E")
	if !strings.Contains(digits, ".") {
		digits += ".0"
	}
	if n, _ := strconv.Atoi(exponent); scientific {
		return digits + "E" + strconv.Itoa(n)
	}
	return digits
}
