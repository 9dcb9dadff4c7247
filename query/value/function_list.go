package value

import (
	"slices"
	"unicode/utf8"
)

// listFunctions are those of lists; size and reverse take strings too.
func listFunctions() []Function {
	return []Function{
		{Name: "coalesce", Min: 1, Max: unlimited, Nulls: true, call: coalesce},
		{Name: "range", Min: 2, Max: 3, call: rangeList},
		{Name: "size", Min: 1, Max: 1, call: size},
		{Name: "reverse", Min: 1, Max: 1, call: reverse},
		one("head", aList, func(l []any) any { return at(l, 0) }),
		one("last", aList, func(l []any) any { return at(l, len(l)-1) }),
		one("tail", aList, func(l []any) any { return l[min(1, len(l)):] }),
	}
}

const aList = "a list"

func at(list []any, i int) any {
	if i < 0 || i >= len(list) {
		return nil
	}
	return list[i]
}

// coalesce gives the first argument that is not null.
func coalesce(_ *Env, args []any) (any, error) {
	for _, v := range args {
		if v != nil {
			return v, nil
		}
	}
	return nil, nil
}

// rangeList gives the numbers from the first to the second argument, both included.
func rangeList(env *Env, args []any) (any, error) {
	var n [3]int64
	n[2] = 1
	for i, a := range args {
		v, ok := a.(int64)
		if !ok {
			return nil, Errorf(ArgumentError, InvalidArgumentType, "range takes integers, not %s",
				describe(a))
		}
		n[i] = v
	}
	from, to, step := n[0], n[1], n[2]
	if step == 0 {
		return nil, Errorf(ArgumentError, NumberOutOfRange, "the step of range cannot be 0")
	}
	limit := env.MaxItems
	if limit == 0 {
		limit = 1 << 21
	}
	out := []any{}
	for i := from; (step > 0 && i <= to) || (step < 0 && i >= to); i += step {
		if int64(len(out)) == limit {
			return nil, Errorf(ArgumentError, NumberOutOfRange,
				"range returns at most %d numbers; use a larger step", limit)
		}
		out = append(out, i)
		if next := i + step; (next > i) != (step > 0) { // the next would not fit into 64 bits
			break
		}
	}
	return out, nil
}

func size(_ *Env, args []any) (any, error) {
	switch v := args[0].(type) {
	case []any:
		return int64(len(v)), nil
	case string:
		return int64(utf8.RuneCountInString(v)), nil
	}
	return nil, badArgument("size", args[0], "a list or a string")
}

func reverse(_ *Env, args []any) (any, error) {
	switch v := args[0].(type) {
	case []any:
		out := slices.Clone(v)
		slices.Reverse(out)
		return out, nil
	case string:
		out := []rune(v)
		slices.Reverse(out)
		return string(out), nil
	}
	return nil, badArgument("reverse", args[0], "a list or a string")
}
