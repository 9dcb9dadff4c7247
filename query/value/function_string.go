package value

import (
	"math"
	"strings"
)

const aString = "a string"

// stringFunctions count characters, not bytes.
func stringFunctions() []Function {
	return []Function{
		one("toLower", aString, func(s string) any { return strings.ToLower(s) }),
		one("toUpper", aString, func(s string) any { return strings.ToUpper(s) }),
		one("trim", aString, func(s string) any { return strings.TrimSpace(s) }),
		{Name: "split", Min: 2, Max: 2, call: split},
		{Name: "replace", Min: 3, Max: 3, call: ofStrings("replace", replace)},
		{Name: "left", Min: 2, Max: 2, call: cut("left", func(_, n int, _ []int) (int, int) {
			return 0, n
		})},
		{Name: "right", Min: 2, Max: 2, call: cut("right", func(size, n int, _ []int) (int, int) {
			return size - n, size
		})},
		{Name: "substring", Min: 2, Max: 3, call: cut("substring",
			func(size, n int, more []int) (int, int) {
				if len(more) == 0 {
					return n, size
				}
				return n, n + more[0]
			})},
	}
}

// ofStrings makes a function whose arguments are all strings.
func ofStrings(name string, f func([]string) (any, error)) func(*Env, []any) (any, error) {
	return func(_ *Env, args []any) (any, error) {
		texts := make([]string, len(args))
		for i, a := range args {
			s, ok := a.(string)
			if !ok {
				return nil, badArgument(name, a, "strings")
			}
			texts[i] = s
		}
		return f(texts)
	}
}

// part says where a part of a string begins and ends, by the string's size in characters and the
// numbers that follow it.
type part func(size, n int, more []int) (from, to int)

// cut makes a function that takes a part out of a string.
func cut(name string, where part) func(*Env, []any) (any, error) {
	return func(_ *Env, args []any) (any, error) {
		s, ok := args[0].(string)
		if !ok {
			return nil, badArgument(name, args[0], aString)
		}
		var numbers []int
		for _, a := range args[1:] {
			n, ok := a.(int64)
			if !ok {
				return nil, badArgument(name, a, "an integer")
			}
			if n < 0 {
				return nil, Errorf(ArgumentError, NumberOutOfRange, "%s does not accept a negative number: %d",
					name, n)
			}
			numbers = append(numbers, int(min(n, math.MaxInt32)))
		}
		runes := []rune(s)
		from, to := where(len(runes), numbers[0], numbers[1:])
		from = min(max(from, 0), len(runes))
		return string(runes[from:min(to, len(runes))]), nil
	}
}

func replace(s []string) (any, error) {
	if len(s[0])+strings.Count(s[0], s[1])*(len(s[2])-len(s[1])) > maxText {
		return nil, tooLong("replace")
	}
	return strings.ReplaceAll(s[0], s[1], s[2]), nil
}
