package value

import (
	"fmt"
	"math"
	"strconv"
	"strings"
)

const aNumber = "a number"

// mathFunctions give floats, except abs of an integer and sign.
func mathFunctions() []Function {
	out := []Function{
		{Name: "abs", Min: 1, Max: 1, call: abs},
		{Name: "sign", Min: 1, Max: 1, call: sign},
		{Name: "rand", call: func(env *Env, _ []any) (any, error) { return env.Random(), nil }},
		{Name: "timestamp", call: func(env *Env, _ []any) (any, error) { return env.Now(), nil }},
		{Name: "round", Min: 1, Max: 3, call: round},
		{Name: "randomUUID", call: randomUUID},
		{Name: "pi", call: func(*Env, []any) (any, error) { return math.Pi, nil }},
		{Name: "e", call: func(*Env, []any) (any, error) { return math.E, nil }},
		{Name: "atan2", Min: 2, Max: 2, call: func(_ *Env, args []any) (any, error) {
			for _, a := range args {
				if !isNumber(a) {
					return nil, badArgument("atan2", a, "numbers")
				}
			}
			return math.Atan2(ToFloat(args[0]), ToFloat(args[1])), nil
		}},
	}
	for _, f := range []struct {
		name string
		f    func(float64) float64
	}{
		{"ceil", math.Ceil}, {"floor", math.Floor}, {"sqrt", math.Sqrt},
		{"exp", math.Exp}, {"log", math.Log}, {"log10", math.Log10},
		{"sin", math.Sin}, {"cos", math.Cos}, {"tan", math.Tan},
		{"cot", func(x float64) float64 { return 1 / math.Tan(x) }},
		{"asin", math.Asin}, {"acos", math.Acos}, {"atan", math.Atan},
		{"degrees", func(x float64) float64 { return x * 180 / math.Pi }},
		{"radians", func(x float64) float64 { return x * math.Pi / 180 }},
		{"haversin", func(x float64) float64 { return (1 - math.Cos(x)) / 2 }},
	} {
		out = append(out, Function{Name: f.name, Min: 1, Max: 1, call: ofFloat(f.name, f.f)})
	}
	return out
}

func ofFloat(name string, f func(float64) float64) func(*Env, []any) (any, error) {
	return func(_ *Env, args []any) (any, error) {
		if !isNumber(args[0]) {
			return nil, badArgument(name, args[0], aNumber)
		}
		return f(ToFloat(args[0])), nil
	}
}

// modes says how round treats a number between two whole ones.
var modes = map[string]func(float64) float64{
	"UP":        func(x float64) float64 { return math.Copysign(math.Ceil(math.Abs(x)), x) },
	"DOWN":      math.Trunc,
	"CEILING":   math.Ceil,
	"FLOOR":     math.Floor,
	"HALF_UP":   math.Round,
	"HALF_EVEN": math.RoundToEven,
	"HALF_DOWN": func(x float64) float64 {
		return math.Copysign(math.Ceil(math.Abs(x)-0.5), x)
	},
}

// round takes a number and perhaps the digits to keep after the point and a mode. Alone, it takes
// halves up: 1.5 to 2, -1.5 to -1.
func round(_ *Env, args []any) (any, error) {
	if !isNumber(args[0]) {
		return nil, badArgument("round", args[0], aNumber)
	}
	x := ToFloat(args[0])
	if len(args) == 1 || len(args) == 2 && args[1] == int64(0) {
		whole := math.Floor(x)
		if x-whole >= 0.5 {
			whole++
		}
		return whole, nil
	}
	digits, ok := args[1].(int64)
	mode := modes["HALF_UP"]
	if len(args) == 3 {
		name, _ := args[2].(string)
		mode = modes[strings.ToUpper(name)]
	}
	if !ok || digits < 0 || digits > 300 || mode == nil {
		return nil, Errorf(ArgumentError, InvalidArgumentValue, "round takes digits from 0 to 300 and "+
			"one of UP, DOWN, CEILING, FLOOR, HALF_UP, HALF_DOWN, HALF_EVEN")
	}
	// The point is moved in the decimal text, so that 1.005 is halfway between 1.00 and 1.01.
	shift := func(x float64, by int64) float64 {
		mantissa, exponent, _ := strings.Cut(strconv.FormatFloat(x, 'e', -1, 64), "e")
		n, _ := strconv.ParseInt(exponent, 10, 64)
		x, _ = strconv.ParseFloat(fmt.Sprintf("%se%d", mantissa, n+by), 64)
		return x
	}
	if math.IsNaN(x) || math.IsInf(x, 0) || math.IsInf(shift(x, digits), 0) {
		return x, nil
	}
	return shift(mode(shift(x, digits)), -digits), nil
}

// randomUUID makes a version 4 UUID.
func randomUUID(env *Env, _ []any) (any, error) {
	var b [16]byte
	for i := range b {
		b[i] = byte(env.Random() * 256)
	}
	b[6] = b[6]&0x0f | 0x40
	b[8] = b[8]&0x3f | 0x80
	return fmt.Sprintf("%x-%x-%x-%x-%x", b[:4], b[4:6], b[6:8], b[8:10], b[10:]), nil
}

func abs(_ *Env, args []any) (any, error) {
	switch v := args[0].(type) {
	case int64:
		if v < 0 {
			return Negate(v)
		}
		return v, nil
	case float64:
		return math.Abs(v), nil
	}
	return nil, badArgument("abs", args[0], aNumber)
}

func sign(_ *Env, args []any) (any, error) {
	if !isNumber(args[0]) {
		return nil, badArgument("sign", args[0], aNumber)
	}
	f := ToFloat(args[0])
	switch {
	case f > 0:
		return int64(1), nil
	case f < 0:
		return int64(-1), nil
	}
	return int64(0), nil
}
