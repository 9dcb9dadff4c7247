//go:build compat

package compat

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"maps"
	"reflect"
	"slices"
	"strings"
	"testing"
)

// unstable are the fields whose values differ between calls or may be reworded, as ends of paths.
var unstable = []string{"trailer.timestamp", "trailer.token", "trailer.cost", "message", "remedy"}

// rules relax the comparison of one result. Fields may always be added.
type rules struct {
	// unstable fields must keep their type and their own fields, but not their values.
	unstable []string
	// growing lets arrays gain elements, in any order.
	growing bool
}

func varying(fields ...string) rules { return rules{unstable: fields} }

func (r rules) isUnstable(path string) bool {
	return slices.ContainsFunc(slices.Concat(unstable, r.unstable), func(field string) bool {
		return strings.Contains(path+".", "."+field+".")
	})
}

// lost lists what a released JSON value has and another one lacks. Paths omit array indexes.
func (r rules) lost(path string, released, got any) (out []string) {
	changed := func() []string {
		return []string{fmt.Sprintf("%s was %.300s, is %.300s", path, encode(released), encode(got))}
	}
	if reflect.TypeOf(released) != reflect.TypeOf(got) {
		return changed()
	}
	switch released := released.(type) {
	case map[string]any:
		for _, key := range slices.Sorted(maps.Keys(released)) {
			if value, ok := got.(map[string]any)[key]; ok {
				out = append(out, r.lost(path+"."+key, released[key], value)...)
			} else {
				out = append(out, path+"."+key+" is missing")
			}
		}
	case []any:
		elements := got.([]any)
		if !r.growing && len(elements) != len(released) {
			return changed()
		}
		for i, want := range released {
			if !r.growing {
				out = append(out, r.lost(path, want, elements[i])...)
			} else if !slices.ContainsFunc(elements, func(e any) bool {
				return r.lost(path, want, e) == nil
			}) {
				out = append(out, fmt.Sprintf("%s lacks %.300s", path, encode(want)))
			}
		}
	default:
		if released != got && !r.isUnstable(path) {
			return changed()
		}
	}
	return out
}

func encode(value any) []byte {
	text, _ := json.Marshal(value) // it was decoded from JSON
	return text
}

// decodeAll decodes a sequence of JSON values, with exact numbers.
func decodeAll(text []byte) (values []any, _ error) {
	decoder := json.NewDecoder(bytes.NewReader(text))
	decoder.UseNumber()
	for {
		var value any
		if err := decoder.Decode(&value); errors.Is(err, io.EOF) {
			return values, nil
		} else if err != nil {
			return nil, err
		}
		values = append(values, value)
	}
}

func TestLostFields(t *testing.T) {
	for _, c := range []struct {
		released, got string
		rules         rules
		want          string
	}{
		{`{"a": 1}`, `{"a": 1, "b": 2}`, rules{}, ""},
		{`{"a": [{"b": null}]}`, `{"a": [{}]}`, rules{}, ".a.b is missing"},
		{`{"a": 1}`, `{"a": "1"}`, varying("a"), `.a was 1, is "1"`},
		{`{"a": {"b": 1}}`, `{"a": {"b": 2}}`, varying("a"), ""},
		{`{"ab": 1}`, `{"ab": 2}`, varying("a", "b"), ".ab was 1, is 2"},
		{`9007199254740993`, `9007199254740992`, rules{}, " was 9007199254740993, is 9007199254740992"},
		{`[1]`, `[2, 1]`, rules{}, " was [1], is [2,1]"},
		{`[1]`, `[2, 1]`, rules{growing: true}, ""},
		{`[1, 3]`, `[2, 1]`, rules{growing: true}, " lacks 3"},
	} {
		values, err := decodeAll([]byte(c.released + " " + c.got))
		if err != nil {
			t.Fatal(err)
		}
		if got := strings.Join(c.rules.lost("", values[0], values[1]), "; "); got != c.want {
			t.Errorf("%s and %s: got %q, want %q", c.released, c.got, got, c.want)
		}
	}
}
