package value

import (
	"math"
	"math/bits"
)

// Add is a + b: it adds numbers and durations and joins strings and lists. A string takes numbers
// too; a list takes anything as one more element.
func Add(a, b any) (any, error) {
	if a == nil || b == nil {
		return nil, nil
	}
	x, xList := a.([]any)
	y, yList := b.([]any)
	switch {
	case xList && yList:
		return append(x[:len(x):len(x)], y...), nil
	case xList:
		return append(x[:len(x):len(x)], b), nil
	case yList:
		return append([]any{a}, y...), nil
	}
	if isNumber(a) && isNumber(b) {
		return calculate("+", a, b)
	}
	if v, ok, err := calculateTime("+", a, b); ok || err != nil {
		return v, err
	}
	_, xText := a.(string)
	_, yText := b.(string)
	s, sOK := toText(a)
	t, tOK := toText(b)
	if (xText || yText) && sOK && tOK {
		if len(s)+len(t) > maxText {
			return nil, tooLong("+")
		}
		return s + t, nil
	}
	return nil, badOperand("+", a, b)
}

// Arithmetic is a op b for - * / % and ^. Integers stay integers, except under ^; a result that
// does not fit, and an integer divided by zero, is an error.
func Arithmetic(op string, a, b any) (any, error) {
	if a == nil || b == nil {
		return nil, nil
	}
	if isNumber(a) && isNumber(b) {
		return calculate(op, a, b)
	}
	if v, ok, err := calculateTime(op, a, b); ok || err != nil {
		return v, err
	}
	return nil, badOperand(op, a, b)
}

// calculate works on two numbers.
func calculate(op string, a, b any) (any, error) {
	x, xInt := a.(int64)
	y, yInt := b.(int64)
	if xInt && yInt && op != "^" {
		return calculateInts(op, x, y)
	}
	f, g := ToFloat(a), ToFloat(b)
	switch op {
	case "+":
		return f + g, nil
	case "-":
		return f - g, nil
	case "*":
		return f * g, nil
	case "/":
		return f / g, nil
	case "%":
		return math.Mod(f, g), nil
	}
	return math.Pow(f, g), nil
}

func calculateInts(op string, x, y int64) (any, error) {
	fits := true
	var out int64
	switch op {
	case "+":
		out = x + y
		fits = (x < 0) != (y < 0) || (x < 0) == (out < 0)
	case "-":
		out = x - y
		fits = (x < 0) == (y < 0) || (x < 0) == (out < 0)
	case "*":
		out, fits = multiply(x, y)
	default:
		if y == 0 {
			return nil, Errorf(ArithmeticError, DivisionByZero, "%d %s 0: an integer cannot be "+
				"divided by zero; with a float the result is Infinity or NaN", x, op)
		}
		if op == "%" {
			return x % y, nil
		}
		out = x / y
		fits = x != math.MinInt64 || y != -1
	}
	if !fits {
		return nil, Errorf(ArithmeticError, IntegerOverflow,
			"%d %s %d does not fit into 64 bits; make one of them a float", x, op, y)
	}
	return out, nil
}

// multiply works on the absolute values, whose product has at most 126 bits.
func multiply(x, y int64) (int64, bool) {
	high, low := bits.Mul64(magnitude(x), magnitude(y))
	if (x < 0) != (y < 0) {
		return int64(-low), high == 0 && low <= 1<<63
	}
	return int64(low), high == 0 && low < 1<<63
}

func magnitude(x int64) uint64 {
	if x < 0 {
		return -uint64(x)
	}
	return uint64(x)
}

// Negate is -v.
func Negate(v any) (any, error) {
	if f, ok := v.(float64); ok {
		return -f, nil
	}
	return Arithmetic("-", int64(0), v)
}

// ToFloat returns a number as a float; large integers lose digits. Anything else is NaN.
func ToFloat(v any) float64 {
	switch v := v.(type) {
	case int64:
		return float64(v)
	case float64:
		return v
	}
	return math.NaN()
}
