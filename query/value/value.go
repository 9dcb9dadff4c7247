package value

import (
	"fmt"
	"maps"
	"math"
	"slices"

	"github.com/codegraphdb/codegraph/graph"
	"github.com/codegraphdb/codegraph/query/temporal"
)

// Vertex is a vertex, which Cypher calls a node. Its identity is ID; the other fields hold what was
// read of it.
type Vertex struct {
	ID         graph.VertexID
	Labels     []string // sorted
	Properties map[string]any
	Content    Content // if set, is asked instead of the two fields before
	Deleted    bool    // by this query: what it carried can no longer be asked for
}

// Edge is an edge, which Cypher calls a relationship. Its identity is From, Type, To and ID.
type Edge struct {
	ID         graph.EdgeID // tells parallel edges apart; zero where there can be only one
	Type       string
	From, To   *Vertex
	Properties map[string]any
	Content    Content // if set, is asked instead of Properties
	Deleted    bool
}

// Content is what a vertex or an edge carries where it is read only when an expression asks.
type Content interface {
	// LoadLabels returns the labels of a vertex, sorted.
	LoadLabels() ([]string, error)
	// LoadProperty returns one property, nil if there is none.
	LoadProperty(key string) (any, error)
	// LoadProperties returns all properties.
	LoadProperties() (map[string]any, error)
}

// Path is an alternating sequence of vertices and edges, with one vertex more than edges.
type Path struct {
	Vertices []*Vertex
	Edges    []*Edge
}

// Kind is the type of a value.
type Kind uint8

// The kinds, in the order in which ORDER BY puts them.
const (
	KindMap Kind = iota
	KindVertex
	KindEdge
	KindList
	KindPath
	KindDateTime
	KindLocalDateTime
	KindDate
	KindTime
	KindLocalTime
	KindDuration
	KindString
	KindBool
	KindNumber
	KindNaN // not a type of its own, but it comes after all numbers
	KindNull
	kindInvalid
)

var kindNames = [...]string{
	KindMap: "a map", KindVertex: "a node", KindEdge: "a relationship", KindList: "a list",
	KindPath: "a path", KindDateTime: "a date and time", KindLocalDateTime: "a local date and time",
	KindDate: "a date", KindTime: "a time", KindLocalTime: "a local time",
	KindDuration: "a duration", KindString: "a string", KindBool: "a boolean", KindNumber: "a number",
	KindNaN: "NaN", KindNull: "null", kindInvalid: "a value of an unknown type",
}

// String is the kind with its article, for messages.
func (k Kind) String() string { return kindNames[k] }

// KindOf returns the kind of a value.
func KindOf(v any) Kind {
	switch v := v.(type) {
	case nil:
		return KindNull
	case bool:
		return KindBool
	case int64:
		return KindNumber
	case float64:
		if math.IsNaN(v) {
			return KindNaN
		}
		return KindNumber
	case string:
		return KindString
	case []any:
		return KindList
	case map[string]any:
		return KindMap
	case *Vertex:
		return KindVertex
	case *Edge:
		return KindEdge
	case *Path:
		return KindPath
	case temporal.Instant:
		return KindDateTime + Kind(v.Kind)
	case temporal.Duration:
		return KindDuration
	}
	return kindInvalid
}

// describe names what a value is, for messages: numbers by their type.
func describe(v any) string {
	switch v.(type) {
	case int64:
		return "an integer"
	case float64:
		return "a float"
	}
	return KindOf(v).String()
}

// Check says whether a value that came from outside, name, is made only of what this package knows.
func Check(name string, v any) error {
	switch v := v.(type) {
	case []any:
		for i, x := range v {
			if err := Check(fmt.Sprintf("%s[%d]", name, i), x); err != nil {
				return err
			}
		}
	case map[string]any:
		for _, k := range sortedKeys(v) {
			if err := Check(name+"."+k, v[k]); err != nil {
				return err
			}
		}
	default:
		if KindOf(v) == kindInvalid {
			return Errorf(TypeError, InvalidArgumentType, "%s is a %T, which is not a Cypher value: use "+
				"nil, bool, int64, float64, string, []any or map[string]any", name, v)
		}
	}
	return nil
}

func sortedKeys(m map[string]any) []string { return slices.Sorted(maps.Keys(m)) }

// listOf makes a list value of a typed slice.
func listOf[T any](items []T) []any {
	out := make([]any, len(items))
	for i, x := range items {
		out[i] = x
	}
	return out
}

// Storable says whether v can be a property, named key: a string, a number, a boolean, a date, time
// or duration, or a list of them.
func Storable(key string, v any) error {
	items, isList := v.([]any)
	if !isList {
		items = []any{v}
	}
	for _, x := range items {
		switch x.(type) {
		case bool, int64, float64, string, temporal.Instant, temporal.Duration:
		default:
			return Errorf(TypeError, InvalidPropertyType, "the property %s cannot hold %s: only "+
				"strings, numbers, booleans, dates, times and lists of them are stored", key, describe(x))
		}
	}
	return nil
}
