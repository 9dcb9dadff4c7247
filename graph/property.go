package graph

import (
	"encoding/binary"
	"maps"
	"math"
	"slices"
	"unicode/utf8"
)

// Properties are named values that Cypher gave a vertex or an edge. A value is a bool, an int64, a
// float64, a string, an Instant, a Duration, or a []any of these; there are no nulls.
type Properties map[string]any

// Instant is a date, a time or both as they are stored; package query/temporal computes with them.
type Instant struct {
	Kind   uint8  // what it has, as query/temporal numbers it
	Day    int64  // since 1970-01-01
	Nano   int64  // since midnight
	Offset int64  // seconds ahead of UTC
	Zone   string // name of the time zone; may be empty
}

// Duration is a length of time as it is stored.
type Duration struct{ Months, Days, Seconds, Nanos int64 }

// Limits of what Cypher writes.
const (
	MaxElementBytes = 60 << 10 // of a vertex, an edge or an overlay, as it is stored
	MaxNameBytes    = 256      // of a label, an edge type or the name of a property
	MaxLabels       = 64
	MaxKeyBytes     = 8 << 10 // of a symbol key in a mutation
)

// Tags of encoded values. They are stored.
const (
	tagFalse  = 1
	tagTrue   = 2
	tagInt    = 3 // zigzag varint
	tagFloat  = 4 // 8 bytes
	tagString = 5
	tagList   = 6
	tagTime   = 7 // kind, day, nanosecond, offset, zone
	tagLength = 8 // months, days, seconds, nanoseconds
)

// CheckValue tells why a value cannot be a property; nil if it can.
func CheckValue(v any) error {
	if list, ok := v.([]any); ok {
		for _, x := range list {
			if !scalar(x) {
				return Errorf("graph.CheckValue", KindInvalid, "a list in a property holds a %T", x).
					WithRemedy("lists hold booleans, numbers, strings and times")
			}
		}
		return nil
	}
	if !scalar(v) {
		return Errorf("graph.CheckValue", KindInvalid, "a property cannot be a %T", v).
			WithRemedy("properties are booleans, numbers, strings, times and lists of these")
	}
	return nil
}

func scalar(v any) bool {
	switch v := v.(type) {
	case bool, int64, float64, Duration:
		return true
	case string:
		return utf8.ValidString(v)
	case Instant:
		return len(v.Zone) <= MaxNameBytes && utf8.ValidString(v.Zone)
	}
	return false
}

// EqualValues compares two values of properties as Cypher's = does: 1 equals 1.0, and what is not
// a number equals nothing.
func EqualValues(a, b any) bool {
	switch a := a.(type) {
	case []any:
		b, ok := b.([]any)
		return ok && slices.EqualFunc(a, b, EqualValues)
	case int64:
		if f, ok := b.(float64); ok {
			return equalIntFloat(a, f)
		}
	case float64:
		if i, ok := b.(int64); ok {
			return equalIntFloat(i, a)
		}
	}
	if _, ok := b.([]any); ok {
		return false
	}
	return a == b
}

func equalIntFloat(i int64, f float64) bool {
	return f >= math.MinInt64 && f < math.MaxInt64 && f == math.Trunc(f) && int64(f) == i
}

// Text returns the property as text; "" if it is not one.
func (p Properties) Text(name string) string {
	s, _ := p[name].(string)
	return s
}

func checkName(what, name string) error {
	if name == "" || len(name) > MaxNameBytes || !utf8.ValidString(name) || !plainText(name) {
		return Errorf("graph.Validate", KindInvalid, "%s %q is not a valid name", what,
			name[:min(len(name), MaxNameBytes)]).
			WithRemedy("names are 1 to %d bytes of UTF-8 without NUL characters", MaxNameBytes)
	}
	return nil
}

// plainText tells whether a text has no zero byte.
func plainText(s string) bool {
	for i := range len(s) {
		if s[i] == 0 {
			return false
		}
	}
	return true
}

// each calls fn with the properties in the order of their names, until it returns an error.
func (p Properties) each(fn func(name string, v any) error) error {
	if len(p) == 1 { // nothing to sort
		for name, v := range p {
			return fn(name, v)
		}
	}
	for _, name := range slices.Sorted(maps.Keys(p)) {
		if err := fn(name, p[name]); err != nil {
			return err
		}
	}
	return nil
}

// check tells what is wrong with the properties.
func (p Properties) check() error {
	return p.each(func(name string, v any) error {
		if err := checkName("property", name); err != nil {
			return err
		}
		if err := CheckValue(v); err != nil {
			return Errorf("graph.Validate", KindInvalid, "property %s: %w", name, err)
		}
		return nil
	})
}

func (e *encoder) properties(p Properties) {
	e.Uint(uint64(len(p)))
	_ = p.each(func(name string, v any) error {
		e.String(name)
		e.value(v)
		return nil
	})
}

// value writes one value; what is not a value of a property is written as false, and is refused
// before it comes here (Mutation.Validate).
func (e *encoder) value(v any) {
	switch v := v.(type) {
	case bool:
		if v {
			e.Byte(tagTrue)
			return
		}
	case int64:
		e.Byte(tagInt)
		e.B = binary.AppendVarint(e.B, v)
		return
	case float64:
		e.Byte(tagFloat)
		if math.IsNaN(v) {
			v = math.NaN() // one of the many
		}
		e.U64(math.Float64bits(v))
		return
	case string:
		e.Byte(tagString)
		e.String(v)
		return
	case []any:
		e.Byte(tagList)
		e.Uint(uint64(len(v)))
		for _, x := range v {
			e.value(x)
		}
		return
	case Instant:
		e.Byte(tagTime)
		e.Byte(v.Kind)
		e.ints(v.Day, v.Nano, v.Offset)
		e.String(v.Zone)
		return
	case Duration:
		e.Byte(tagLength)
		e.ints(v.Months, v.Days, v.Seconds, v.Nanos)
		return
	}
	e.Byte(tagFalse)
}

func (e *encoder) ints(list ...int64) {
	for _, v := range list {
		e.B = binary.AppendVarint(e.B, v)
	}
}

func (d *decoder) int() int64 {
	v, n := binary.Varint(d.B)
	if n <= 0 {
		d.Fail()
		return 0
	}
	d.B = d.B[n:]
	return v
}

// properties reads what the encoder wrote: names ascend, each comes once.
func (d *decoder) properties() Properties {
	n := d.Count(2)
	if n == 0 {
		return nil
	}
	p := make(Properties, n)
	last := ""
	for range n {
		name := d.text()
		v := d.value(true)
		if d.Bad || name <= last || checkName("property", name) != nil {
			d.Fail()
			return nil
		}
		p[name], last = v, name
	}
	return p
}

func (d *decoder) value(lists bool) any {
	switch tag := d.Byte(); {
	case tag == tagFalse:
		return false
	case tag == tagTrue:
		return true
	case tag == tagInt:
		return d.int()
	case tag == tagTime:
		return Instant{Kind: d.Byte(), Day: d.int(), Nano: d.int(), Offset: d.int(), Zone: d.text()}
	case tag == tagLength:
		return Duration{d.int(), d.int(), d.int(), d.int()}
	case tag == tagFloat:
		return math.Float64frombits(d.U64())
	case tag == tagString:
		return d.text()
	case tag == tagList && lists:
		list := make([]any, d.Count(1))
		for i := range list {
			list[i] = d.value(false)
		}
		return list
	}
	d.Fail()
	return nil
}

// text reads a string of valid UTF-8.
func (d *decoder) text() string {
	s := d.String()
	if !utf8.ValidString(s) {
		d.Fail()
		return ""
	}
	return s
}

func (e *encoder) strings(list []string) {
	e.Uint(uint64(len(list)))
	for _, s := range list {
		e.String(s)
	}
}

func (d *decoder) strings() []string {
	n := d.Count(1)
	if n == 0 {
		return nil
	}
	out := make([]string, n)
	for i := range out {
		out[i] = d.text()
	}
	return out
}
