package camel

import (
	"slices"
	"strings"
	"unicode"
	"unicode/utf8"
)

// Parts returns the words of an identifier, sorted, each once.
func Parts(name string) []string {
	parts := Words(name)
	slices.Sort(parts)
	return slices.Compact(parts)
}

// Words splits an identifier at changes of case and at separators, in lower case: "HTTPServer_v2"
// gives "http", "server", "v2". A name of one word gives it.
func Words(name string) []string {
	if len(name) == 0 {
		return nil
	}
	words := make([]string, 0, 1+len(name)/5)
	lower := strings.ToLower(name)
	ascii := utf8.RuneCountInString(name) == len(name) && len(lower) == len(name)
	start, last := 0, rune(0)
	flush := func(end int) {
		switch {
		case end <= start:
		case ascii: // words share one copy
			words = append(words, lower[start:end])
		default:
			words = append(words, strings.ToLower(name[start:end]))
		}
	}
	for i := 0; i < len(name); {
		r, size := utf8.DecodeRuneInString(name[i:])
		switch {
		case !unicode.IsLetter(r) && !unicode.IsDigit(r):
			flush(i)
			start = i + size
		case i > start && begins(last, r, name[i+size:]):
			flush(i)
			start = i
		}
		i, last = i+size, r
	}
	flush(len(name))
	return words
}

// begins tells whether a word begins with r, which stands between last and rest.
func begins(last, r rune, rest string) bool {
	if !unicode.IsUpper(r) {
		return false
	}
	next, _ := utf8.DecodeRuneInString(rest)
	return !unicode.IsUpper(last) || unicode.IsLower(next)
}
