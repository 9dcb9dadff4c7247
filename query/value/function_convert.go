package value

import (
	"math"
	"regexp"
	"strconv"
	"strings"
)

// decimalForm leaves out the other spellings that strconv reads: inf, 1_0, 0x1p2.
var decimalForm = regexp.MustCompile(`^[+-]?([\d.eE+-]+|NaN|Infinity)$`)

// conversions give null for a string that does not read as what they make.
func conversions() []Function {
	return []Function{
		{Name: "toString", Min: 1, Max: 1, call: toStringValue},
		{Name: "toBoolean", Min: 1, Max: 1, call: toBoolean},
		{Name: "toInteger", Min: 1, Max: 1, call: toInteger},
		{Name: "toFloat", Min: 1, Max: 1, call: toFloatValue},
	}
}

func toStringValue(_ *Env, args []any) (any, error) {
	s, ok := toText(args[0])
	if !ok {
		return nil, badArgument("toString", args[0], "a string, a number or a boolean")
	}
	return s, nil
}

func toBoolean(_ *Env, args []any) (any, error) {
	switch v := args[0].(type) {
	case bool:
		return v, nil
	case int64:
		return v != 0, nil
	case string:
		switch strings.ToLower(strings.TrimSpace(v)) {
		case "true":
			return true, nil
		case "false":
			return false, nil
		}
		return nil, nil
	}
	return nil, badArgument("toBoolean", args[0], "a string, an integer or a boolean")
}

func toInteger(_ *Env, args []any) (any, error) {
	v := args[0]
	if s, ok := v.(string); ok {
		if n, err := strconv.ParseInt(s, 10, 64); err == nil {
			return n, nil
		}
		f, err := strconv.ParseFloat(s, 64)
		if err != nil || !decimalForm.MatchString(s) {
			return nil, nil
		}
		v = f
	}
	switch v := v.(type) {
	case bool:
		return map[bool]int64{true: 1}[v], nil
	case int64:
		return v, nil
	case float64:
		if math.IsNaN(v) || v >= math.MaxInt64 || v < math.MinInt64 {
			return nil, nil
		}
		return int64(v), nil
	}
	return nil, badArgument("toInteger", v, "a number or a string")
}

func toFloatValue(_ *Env, args []any) (any, error) {
	switch v := args[0].(type) {
	case int64, float64:
		return ToFloat(v), nil
	case string:
		v = strings.TrimSpace(v)
		if f, err := strconv.ParseFloat(v, 64); err == nil && decimalForm.MatchString(v) {
			return f, nil
		}
		return nil, nil
	}
	return nil, badArgument("toFloat", args[0], "a number or a string")
}
