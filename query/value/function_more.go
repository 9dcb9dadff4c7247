package value

import (
	"math"
	"strings"
	"unicode"
	"unicode/utf8"

	"golang.org/x/text/unicode/norm"
)

var normalForms = map[string]norm.Form{"NFC": norm.NFC, "NFD": norm.NFD, "NFKC": norm.NFKC,
	"NFKD": norm.NFKD}

// neo4jFunctions are those that Neo4j 5 adds to openCypher.
func neo4jFunctions() []Function {
	length := func(s string) any { return int64(utf8.RuneCountInString(s)) }
	out := []Function{
		one("lower", aString, func(s string) any { return strings.ToLower(s) }),
		one("upper", aString, func(s string) any { return strings.ToUpper(s) }),
		one("char_length", aString, length), one("character_length", aString, length),
		trimming("btrim", strings.TrimFunc), trimming("ltrim", strings.TrimLeftFunc),
		trimming("rtrim", strings.TrimRightFunc),
		{Name: "normalize", Min: 1, Max: 2, call: ofStrings("normalize", normalize)},
		{Name: "isEmpty", Min: 1, Max: 1, call: isEmpty},
		{Name: "isNaN", Min: 1, Max: 1, call: func(_ *Env, args []any) (any, error) {
			if !isNumber(args[0]) {
				return nil, badArgument("isNaN", args[0], aNumber)
			}
			return math.IsNaN(ToFloat(args[0])), nil
		}},
		{Name: "nullIf", Min: 2, Max: 2, Nulls: true, call: func(_ *Env, args []any) (any, error) {
			if Equal(args[0], args[1]) == true {
				return nil, nil
			}
			return args[0], nil
		}},
		{Name: "valueType", Min: 1, Max: 1, Nulls: true, call: func(_ *Env, args []any) (any, error) {
			return unionType(args), nil
		}},
	}
	for _, f := range conversions() {
		orNull := func(v any) any {
			if v, err := f.Call(nil, []any{v}); err == nil {
				return v
			}
			return nil
		}
		out = append(out, one(f.Name+"OrNull", "", orNull), one(f.Name+"List", aList, func(l []any) any {
			converted := make([]any, len(l))
			for i, v := range l {
				converted[i] = orNull(v)
			}
			return converted
		}))
	}
	return out
}

// trimming makes a function that removes white space, or the characters of its second argument.
func trimming(name string, trim func(string, func(rune) bool) string) Function {
	return Function{Name: name, Min: 1, Max: 2, call: ofStrings(name, func(s []string) (any, error) {
		if len(s) == 1 {
			return trim(s[0], unicode.IsSpace), nil
		}
		set := map[rune]bool{}
		for _, r := range s[1] {
			set[r] = true
		}
		return trim(s[0], func(r rune) bool { return set[r] }), nil
	})}
}

func normalize(s []string) (any, error) {
	form, ok := normalForms[append(s, "NFC")[1]]
	if !ok {
		return nil, Errorf(ArgumentError, InvalidArgumentValue, "normalize takes NFC, NFD, NFKC or NFKD")
	}
	if out := form.String(s[0]); len(out) <= maxText {
		return out, nil
	}
	return nil, tooLong("normalize")
}

func isEmpty(_ *Env, args []any) (any, error) {
	switch v := args[0].(type) {
	case string:
		return v == "", nil
	case []any:
		return len(v) == 0, nil
	case map[string]any:
		return len(v) == 0, nil
	}
	return nil, badArgument("isEmpty", args[0], "a list, a map or a string")
}

// split takes a delimiter or a list of them; where several match, the first one counts.
func split(_ *Env, args []any) (any, error) {
	delimiters, many := args[1].([]any)
	if !many {
		delimiters = args[1:]
	}
	return ofStrings("split", func(s []string) (any, error) {
		text := s[0]
		if text == "" {
			return []any{""}, nil
		}
		if len(s) == 2 {
			return listOf(strings.Split(text, s[1])), nil
		}
		var pairs []string
		const mark = "\xff" // no part of UTF-8 text
		for _, d := range s[1:] {
			if d != "" {
				pairs = append(pairs, d, mark)
			}
		}
		return listOf(strings.Split(strings.NewReplacer(pairs...).Replace(text), mark)), nil
	})(nil, append([]any{args[0]}, delimiters...))
}
