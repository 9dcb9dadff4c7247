package value

import (
	"bytes"
	"cmp"
	"math"
	"slices"

	"github.com/codegraphdb/codegraph/query/temporal"
)

// Equal is a = b: true, false, or nil where a null decides.
func Equal(a, b any) any {
	if a == nil || b == nil {
		return nil
	}
	switch a := a.(type) {
	case string: // what filters compare most
		b, ok := b.(string)
		return ok && a == b
	case *Vertex:
		b, ok := b.(*Vertex)
		return ok && a.ID == b.ID
	case []any:
		if b, ok := b.([]any); ok {
			return equalLists(a, b)
		}
		return false
	case map[string]any:
		if b, ok := b.(map[string]any); ok {
			return equalMaps(a, b)
		}
		return false
	}
	if k := KindOf(a); k != KindOf(b) || k == KindNaN {
		return false
	}
	return Order(a, b) == 0
}

func equalLists(a, b []any) any {
	if len(a) != len(b) {
		return false
	}
	var result any = true
	for i := range a {
		result = And(result, Equal(a[i], b[i]))
	}
	return result
}

func equalMaps(a, b map[string]any) any {
	if !slices.Equal(sortedKeys(a), sortedKeys(b)) {
		return false
	}
	var result any = true
	for k := range a { // And does not care for the order
		result = And(result, Equal(a[k], b[k]))
	}
	return result
}

// Comparison is the result of Compare.
type Comparison uint8

// The results. Unordered stands for NaN, which is neither below nor above nor equal to any number;
// Incomparable for values of different kinds and for kinds without an order.
const (
	Incomparable Comparison = iota
	Unordered
	Below
	Same
	Above
)

// Compare compares as < and its kin do.
func Compare(a, b any) Comparison {
	ka, kb := KindOf(a), KindOf(b)
	if (ka == KindNaN && isNumber(b)) || (kb == KindNaN && isNumber(a)) {
		return Unordered
	}
	if ka != kb {
		return Incomparable
	}
	switch ka {
	case KindList:
		return compareLists(a.([]any), b.([]any))
	case KindString, KindBool, KindNumber, KindDateTime, KindLocalDateTime, KindDate, KindTime,
		KindLocalTime:
		return ordered(Order(a, b))
	}
	return Incomparable
}

// compareLists decides by the first elements that differ, then by length.
func compareLists(a, b []any) Comparison {
	for i := range min(len(a), len(b)) {
		if c := Compare(a[i], b[i]); c != Same {
			return c
		}
	}
	return ordered(cmp.Compare(len(a), len(b)))
}

// ordered turns -1, 0 and 1 into Below, Same and Above.
func ordered(c int) Comparison { return Comparison(int(Same) + c) }

// Less is a < b: true, false or nil for not known.
func Less(a, b any) any { return holds(Compare(a, b), Below, Below) }

// LessOrEqual is a <= b.
func LessOrEqual(a, b any) any { return holds(Compare(a, b), Below, Same) }

func holds(c, one, other Comparison) any {
	if c == Incomparable {
		return nil
	}
	return c == one || c == other
}

// isNumber says whether v is a number; NaN counts.
func isNumber(v any) bool {
	switch v.(type) {
	case int64, float64:
		return true
	}
	return false
}

// Order compares any two values as ORDER BY does: by kind, then within it. It returns -1, 0 or 1.
func Order(a, b any) int {
	k := KindOf(a)
	if c := cmp.Compare(k, KindOf(b)); c != 0 {
		return c
	}
	switch k {
	case KindMap:
		return orderMaps(a.(map[string]any), b.(map[string]any))
	case KindVertex:
		return orderVertices(a.(*Vertex), b.(*Vertex))
	case KindEdge:
		return orderEdges(a.(*Edge), b.(*Edge))
	case KindList:
		return slices.CompareFunc(a.([]any), b.([]any), Order)
	case KindPath:
		x, y := a.(*Path), b.(*Path)
		return cmp.Or(slices.CompareFunc(x.Vertices, y.Vertices, orderVertices),
			slices.CompareFunc(x.Edges, y.Edges, orderEdges))
	case KindString:
		return cmp.Compare(a.(string), b.(string))
	case KindBool:
		return orderBools(a.(bool), b.(bool))
	case KindNumber:
		return orderNumbers(a, b)
	case KindDuration:
		return temporal.CompareDurations(a.(temporal.Duration), b.(temporal.Duration))
	case KindDateTime, KindLocalDateTime, KindDate, KindTime, KindLocalTime:
		return temporal.Compare(a.(temporal.Instant), b.(temporal.Instant))
	}
	return 0
}

func orderMaps(a, b map[string]any) int {
	keys := sortedKeys(a)
	if c := slices.Compare(keys, sortedKeys(b)); c != 0 {
		return c
	}
	for _, k := range keys {
		if c := Order(a[k], b[k]); c != 0 {
			return c
		}
	}
	return 0
}

func orderVertices(a, b *Vertex) int { return bytes.Compare(a.ID[:], b.ID[:]) }

func orderEdges(a, b *Edge) int {
	return cmp.Or(orderVertices(a.From, b.From), cmp.Compare(a.Type, b.Type),
		orderVertices(a.To, b.To), bytes.Compare(a.ID[:], b.ID[:]))
}

func orderBools(a, b bool) int {
	switch {
	case a == b:
		return 0
	case b:
		return -1
	}
	return 1
}

// orderNumbers compares integers and floats by their exact values: 2^53 + 1 is above 2.0^53.
func orderNumbers(a, b any) int {
	x, xInt := a.(int64)
	y, yInt := b.(int64)
	switch {
	case xInt && yInt:
		return cmp.Compare(x, y)
	case xInt:
		return orderIntFloat(x, b.(float64))
	case yInt:
		return -orderIntFloat(y, a.(float64))
	}
	return cmp.Compare(a.(float64), b.(float64))
}

func orderIntFloat(i int64, f float64) int {
	switch {
	case f >= math.MaxInt64: // as a float it is 2^63, above all integers
		return -1
	case f < math.MinInt64:
		return 1
	}
	whole := math.Trunc(f)
	return cmp.Or(cmp.Compare(i, int64(whole)), cmp.Compare(0, f-whole))
}
