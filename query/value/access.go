package value

import (
	"regexp"
	"slices"
	"strings"

	"github.com/codegraphdb/codegraph/query/temporal"
)

// Property is v.key. What is not there is null.
func Property(v any, key string) (any, error) {
	switch v := v.(type) {
	case nil:
		return nil, nil
	case map[string]any:
		return v[key], nil
	case *Vertex:
		return carried(v, v.Content, v.Properties, v.Deleted, key)
	case *Edge:
		return carried(v, v.Content, v.Properties, v.Deleted, key)
	case temporal.Instant:
		return timePart(v, v.Field(key), key)
	case temporal.Duration:
		return timePart(v, v.Field(key), key)
	}
	return nil, Errorf(TypeError, InvalidArgumentType,
		"%s has no properties, so .%s cannot be read: only maps, nodes and relationships do",
		describe(v), key)
}

func timePart(of, part any, key string) (any, error) {
	if part == nil {
		return nil, Errorf(ArgumentError, InvalidArgumentValue, "%s has no part %s", describe(of), key)
	}
	return part, nil
}

// carried is one property of a vertex or an edge.
func carried(v any, content Content, props map[string]any, deleted bool, key string) (any, error) {
	if deleted {
		return nil, alive(true, v)
	}
	if content != nil {
		return content.LoadProperty(key)
	}
	return props[key], nil
}

// Properties returns what a vertex or an edge carries, and a map itself; ok is false for others.
func Properties(v any) (props map[string]any, ok bool, err error) {
	var content Content
	deleted := false
	switch v := v.(type) {
	case map[string]any:
		return v, true, nil
	case *Vertex:
		props, content, deleted = v.Properties, v.Content, v.Deleted
	case *Edge:
		props, content, deleted = v.Properties, v.Content, v.Deleted
	default:
		return nil, false, nil
	}
	if err := alive(deleted, v); err != nil {
		return nil, true, err
	}
	if content != nil {
		props, err = content.LoadProperties()
	}
	if props == nil {
		props = map[string]any{}
	}
	return props, true, err
}

// LabelsOf returns the labels of a vertex, sorted.
func LabelsOf(v *Vertex) ([]string, error) {
	if err := alive(v.Deleted, v); err != nil {
		return nil, err
	}
	if v.Content != nil {
		return v.Content.LoadLabels()
	}
	return v.Labels, nil
}

// alive is an error for what this query has deleted.
func alive(deleted bool, v any) error {
	if !deleted {
		return nil
	}
	return Errorf(EntityNotFound, DeletedEntityAccess,
		"%s was deleted by this query: read its properties before DELETE", describe(v))
}

// Index is v[key]: an element of a list, counted from the end if negative, or a property.
func Index(v, key any) (any, error) {
	if v == nil || key == nil {
		return nil, nil
	}
	i, isInt := key.(int64)
	name, isName := key.(string)
	switch v := v.(type) {
	case []any:
		if !isInt {
			return nil, badIndex(ListElementAccessByNonInteger, "a list", "an integer", key)
		}
		if i < 0 {
			i += int64(len(v))
		}
		if i < 0 || i >= int64(len(v)) {
			return nil, nil
		}
		return v[i], nil
	case map[string]any:
		if !isName {
			return nil, badIndex(MapElementAccessByNonString, "a map", "a string", key)
		}
	case *Vertex, *Edge:
		if !isName {
			return nil, badIndex(PropertyAccessByNonString, describe(v), "a string", key)
		}
	default:
		return nil, badOperand("[ ]", v)
	}
	return Property(v, name)
}

func badIndex(d Detail, of, wanted string, key any) error {
	return Errorf(TypeError, d, "the index of %s is %s, not %s", of, wanted, describe(key))
}

// Slice is v[from..to]; a bound that was not written is absent. Bounds beyond the ends are cut.
func Slice(v any, from, to Bound) (any, error) {
	if v == nil || from.null() || to.null() {
		return nil, nil
	}
	list, ok := v.([]any)
	if !ok {
		return nil, badOperand("[ .. ]", v)
	}
	i, err := from.in(list, 0)
	if err != nil {
		return nil, err
	}
	j, err := to.in(list, len(list))
	if err != nil {
		return nil, err
	}
	return slices.Clone(list[i:max(i, j)]), nil
}

// Bound is an end of a Slice. The zero value is a bound that was not written.
type Bound struct {
	Written bool
	Value   any
}

func (b Bound) null() bool { return b.Written && b.Value == nil }

// in turns the bound into a position in the list.
func (b Bound) in(list []any, absent int) (int, error) {
	if !b.Written {
		return absent, nil
	}
	i, ok := b.Value.(int64)
	if !ok {
		return 0, badIndex(ListElementAccessByNonInteger, "a list", "an integer", b.Value)
	}
	n := int64(len(list))
	if i < 0 {
		i += n
	}
	return int(min(max(i, 0), n)), nil
}

// In is v IN list: whether any element equals v.
func In(v, list any) (any, error) {
	if list == nil {
		return nil, nil
	}
	items, ok := list.([]any)
	if !ok {
		return nil, badOperand("IN", list)
	}
	var result any = false
	for _, x := range items {
		result = Or(result, Equal(v, x))
	}
	return result, nil
}

// StartsWith is a STARTS WITH b. It is not known for what is not a string, as in the next two.
func StartsWith(a, b any) any { return onStrings(strings.HasPrefix, a, b) }

// EndsWith is a ENDS WITH b.
func EndsWith(a, b any) any { return onStrings(strings.HasSuffix, a, b) }

// Contains is a CONTAINS b.
func Contains(a, b any) any { return onStrings(strings.Contains, a, b) }

func onStrings(holds func(s, part string) bool, a, b any) any {
	s, ok := a.(string)
	t, also := b.(string)
	if !ok || !also {
		return nil
	}
	return holds(s, t)
}

// Patterns keeps the regular expressions of a query, so that each is read once.
type Patterns struct{ read map[string]*regexp.Regexp }

// Matches is a =~ b: whether the regular expression b matches the whole of a.
func (p *Patterns) Matches(a, b any) (any, error) {
	s, ok := a.(string)
	pattern, also := b.(string)
	if !ok || !also {
		return nil, nil
	}
	re := p.read[pattern]
	if re == nil {
		var err error
		if re, err = regexp.Compile("^(?:" + pattern + ")$"); err != nil {
			return nil, Errorf(ArgumentError, InvalidArgumentValue,
				"invalid regular expression %q: %v (the syntax is RE2's)", pattern, err)
		}
		const most = 1000 // expressions that are made of properties may be many
		if p.read == nil || len(p.read) == most {
			p.read = map[string]*regexp.Regexp{}
		}
		p.read[pattern] = re
	}
	return re.MatchString(s), nil
}

// Matches is a =~ b, read anew.
func Matches(a, b any) (any, error) { return new(Patterns).Matches(a, b) }
