package corpus

import (
	"regexp"
	"slices"
	"strings"
	"unicode"
)

var (
	docstring   = regexp.MustCompile(`(?s)"""(.*?)"""|'''(.*?)'''`)
	markup      = regexp.MustCompile(`\{@\w+|</?\w+>|:\w+:|https?://\S+|[@\\]brief|[{}*` + "`]")
	sentenceEnd = regexp.MustCompile(`[^.]{2}[.!?]\s|\n\s*\n|(^|\n)\s*[@:]`)
	boilerplate = regexp.MustCompile(
		`(?i)^(todo|fixme|deprecated|copyright|see |implements |is part of|eslint)`)
)

// CutDocstring removes the first triple-quoted string from Python source.
func CutDocstring(source string) (code, doc string) {
	at := docstring.FindStringIndex(source)
	if at == nil {
		return source, ""
	}
	return source[:at[0]] + source[at[1]:], source[at[0]+3 : at[1]-3]
}

// Query returns the first sentence of the doc comment without the symbol's name. It returns "" if
// that is boilerplate, has fewer than 3 or more than 40 words, or is repeated in the body.
func (s Symbol) Query() string {
	doc := strings.TrimSpace(markup.ReplaceAllString(s.Doc[:min(len(s.Doc), 500)], " "))
	if at := sentenceEnd.FindStringIndex(doc); at != nil {
		doc = strings.TrimRight(doc[:at[1]], " \t\r\n@:")
	}
	words := slices.DeleteFunc(strings.Fields(doc), func(word string) bool {
		word = strings.TrimFunc(word, func(r rune) bool { return r != '_' && unicode.IsPunct(r) })
		return word == "" || word == s.Name
	})
	query := strings.Join(words, " ")
	if len(words) < 3 || len(words) > 40 || boilerplate.MatchString(query) ||
		strings.Contains(s.Body, doc) {
		return ""
	}
	return query
}
