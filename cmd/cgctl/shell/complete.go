package shell

import (
	"slices"
	"strings"
	"unicode"

	"github.com/codegraphdb/codegraph/internal/safetext"
)

// Kind says what is to be completed.
type Kind int

// The kinds of words.
const (
	Keywords Kind = iota
	Labels
	EdgeTypes
	Properties
	Procedures
	Symbols
	Contexts
	Files
	commandNames
	parameters
)

// keywords are those of Cypher that a query is written with.
var keywords = strings.Fields(`MATCH OPTIONAL WHERE RETURN DISTINCT WITH ORDER BY SKIP LIMIT
	UNWIND AS UNION ALL CALL YIELD AND OR NOT XOR IN IS NULL STARTS ENDS CONTAINS EXISTS COUNT CASE
	WHEN THEN ELSE END ASC DESC CREATE MERGE SET REMOVE DELETE DETACH EXPLAIN PROFILE SHOW QUERIES
	KILL QUERY SHORTEST collect count size labels type nodes relationships length coalesce toLower
	shortestPath allShortestPaths elementId properties keys range reduce sum avg min max`)

func isWord(r rune) bool { return r == '_' || unicode.IsLetter(r) || unicode.IsDigit(r) }

// wanted says what stands before the cursor: the beginning of a word, and what kind of word it is.
func wanted(text string) (kind Kind, word string) {
	if whole, rest := split(text); len(whole) > 0 && rest != "" {
		text = rest + strings.Repeat(" ", len(text)-len(strings.TrimRight(text, " ")))
	}
	text = strings.TrimLeft(text, " \t\n")
	if strings.HasPrefix(text, ":") && !takesQuery(text) {
		return wantedOfCommand(text)
	}
	runes := []rune(text)
	begin := len(runes)
	for begin > 0 && isWord(runes[begin-1]) {
		begin--
	}
	word = string(runes[begin:])
	before := strings.TrimRight(string(runes[:begin]), " \t\n")
	if dotted := dottedWord(text); calls(text[:len(text)-len(dotted)]) {
		return Procedures, dotted
	}
	last := ""
	if before != "" {
		last = before[len(before)-1:]
	}
	named := last != "" && strings.Contains(":|&!", last)
	switch open := innermost(before); {
	case last == "$":
		return parameters, word
	case last == "." && runes[begin-1] == '.':
		return Properties, word
	case open == '{' && (last == "{" || last == ","):
		return Properties, word
	case named && open == '[':
		return EdgeTypes, word
	case named:
		return Labels, word
	}
	return Keywords, word
}

// dottedWord is the name at the end of text, with its dots.
func dottedWord(text string) string {
	i := strings.LastIndexFunc(text, func(r rune) bool { return r != '.' && !isWord(r) })
	return text[i+1:]
}

// calls tells whether the last word of text is CALL.
func calls(text string) bool {
	words := strings.Fields(text)
	return len(words) > 0 && strings.EqualFold(words[len(words)-1], "CALL")
}

// innermost returns the bracket that is open at the end of text, 0 if none is.
func innermost(text string) byte {
	var open []byte
	for i := 0; i < len(text); i++ {
		if end := skip(text, i); end > i {
			i = end - 1
			continue
		}
		switch c := text[i]; c {
		case '(', '[', '{':
			open = append(open, c)
		case ')', ']', '}':
			if len(open) > 0 {
				open = open[:len(open)-1]
			}
		}
	}
	if len(open) == 0 {
		return 0
	}
	return open[len(open)-1]
}

// wantedOfCommand is wanted for a line that begins with a colon.
func wantedOfCommand(text string) (kind Kind, word string) {
	verb, rest, argument := strings.Cut(text, " ")
	switch {
	case !argument:
		return commandNames, verb
	case verb == ":use":
		return Contexts, rest
	case verb == ":source":
		return Files, rest
	}
	return Symbols, rest
}

// fitting returns the words that begin as word does; small letters find keywords, too, and get
// them in small letters.
func fitting(words []string, word string) []string {
	var out []string
	for _, w := range words {
		small := strings.ToLower(w)
		switch {
		case strings.ContainsFunc(w, safetext.Unsafe): // a name from a repository
		case strings.HasPrefix(w, word):
			out = append(out, w)
		case word != "" && word == strings.ToLower(word) && strings.HasPrefix(small, word):
			out = append(out, small)
		}
	}
	slices.Sort(out)
	return slices.Compact(out)
}
