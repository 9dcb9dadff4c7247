package render

import (
	"fmt"
	"maps"
	"math"
	"slices"
	"strconv"
	"strings"

	queryv1 "github.com/codegraphdb/codegraph/api/codegraph/query/v1"
)

const shownSites = 3

// Value is a Cypher value in a cell of a table; a symbol shows where it stands.
func Value(v *queryv1.Value) string {
	switch k := v.GetKind().(type) {
	case *queryv1.Value_BoolValue:
		return strconv.FormatBool(k.BoolValue)
	case *queryv1.Value_IntValue:
		return strconv.FormatInt(k.IntValue, 10)
	case *queryv1.Value_FloatValue:
		return floatText(k.FloatValue)
	case *queryv1.Value_StringValue:
		return k.StringValue
	case *queryv1.Value_ListValue:
		var parts []string
		for _, item := range k.ListValue.GetValues() {
			parts = append(parts, Value(item))
		}
		return "[" + strings.Join(parts, ", ") + "]"
	case *queryv1.Value_MapValue:
		var parts []string
		for _, name := range slices.Sorted(maps.Keys(k.MapValue.GetEntries())) {
			parts = append(parts, name+": "+Value(k.MapValue.GetEntries()[name]))
		}
		return "{" + strings.Join(parts, ", ") + "}"
	case *queryv1.Value_SymbolValue:
		return symbolText(k.SymbolValue)
	case *queryv1.Value_EdgeValue:
		return edgeText(k.EdgeValue)
	case *queryv1.Value_PathValue:
		return pathText(k.PathValue)
	case *queryv1.Value_TemporalValue:
		return temporalText(k.TemporalValue)
	}
	return "null"
}

// temporalText is a date, a time or a duration: the one of its texts that is set.
func temporalText(t *queryv1.TemporalValue) string {
	return t.GetDate() + t.GetTime() + t.GetLocalTime() + t.GetDateTime() + t.GetLocalDateTime() +
		t.GetDuration()
}

// floatText shows that a number is a float.
func floatText(f float64) string {
	s := strconv.FormatFloat(f, 'g', -1, 64)
	if !math.IsInf(f, 0) && !math.IsNaN(f) && !strings.ContainsAny(s, ".e") {
		s += ".0"
	}
	return s
}

func symbolText(s *queryv1.Symbol) string {
	text := "(:" + s.GetKind() + " " + Name(s)
	if at := Location(s); at != "" {
		text += " " + at
	}
	return text + ")"
}

func edgeText(e *queryv1.Edge) string {
	text := "[:" + e.GetType()
	if at := Sites(e); at != "" {
		text += " " + at
	}
	return text + "]"
}

func pathText(p *queryv1.PathValue) string {
	var b strings.Builder
	for i, s := range p.GetSymbols() {
		if i > 0 && i <= len(p.GetEdges()) {
			e := p.GetEdges()[i-1]
			if e.GetSourceId() == s.GetId() && e.GetTargetId() != s.GetId() {
				b.WriteString("<-" + edgeText(e) + "-")
			} else {
				b.WriteString("-" + edgeText(e) + "->")
			}
		}
		b.WriteString(symbolText(s))
	}
	return b.String()
}

// Location is path:line, or empty for a symbol without a file.
func Location(s *queryv1.Symbol) string {
	switch {
	case s.GetPath() == "":
		return ""
	case s.GetLine() == 0:
		return s.GetPath()
	}
	return fmt.Sprintf("%s:%d", s.GetPath(), s.GetLine())
}

// Name is a symbol's name for people.
func Name(s *queryv1.Symbol) string {
	for _, name := range []string{s.GetQualifiedName(), s.GetName(), s.GetKey()} {
		if name != "" {
			return name
		}
	}
	return s.GetId()
}

// Sites lists the first places of an edge.
func Sites(e *queryv1.Edge) string {
	var parts []string
	for i, s := range e.GetSites() {
		if i == shownSites {
			break
		}
		parts = append(parts, fmt.Sprintf("%s:%d", s.GetPath(), s.GetLine()))
	}
	if more := int(e.GetCount()) - len(parts); more > 0 && len(parts) > 0 {
		parts = append(parts, fmt.Sprintf("+%d", more))
	}
	return strings.Join(parts, " ")
}

// Gap describes why a result may be incomplete.
func Gap(g *queryv1.Gap) string {
	cause := strings.TrimPrefix(g.GetCause().String(), "GAP_CAUSE_")
	text := strings.ReplaceAll(strings.ToLower(cause), "_", " ")
	if g.GetCount() > 0 {
		text += fmt.Sprintf(" (%d)", g.GetCount())
	}
	if g.GetDetail() != "" {
		text += ": " + g.GetDetail()
	}
	if g.GetPartial() {
		text += "; the result is truncated"
	}
	return text
}
