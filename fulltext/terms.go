package fulltext

import (
	"slices"
	"strings"

	"github.com/codegraphdb/codegraph/fulltext/token"
)

// MaxTerms is the largest number of terms in a query.
const MaxTerms = 64

const (
	exactMark     = "=" // starts a term that matches a whole name
	maxExactTerms = 2   // the name, and the name with its container
	maxExactBytes = 256
)

// Terms returns the distinct terms of a query, at most MaxTerms. Stop words are dropped unless
// nothing else remains. A query without spaces also matches whole names: Name or Container.Name.
func Terms(query string) []string {
	var terms, stops []string
	add := func(list *[]string, term []byte) {
		if len(*list) < MaxTerms-maxExactTerms && !slices.Contains(*list, string(term)) {
			*list = append(*list, string(term))
		}
	}
	var s token.Scanner
	for s.Reset(query); s.Next(); {
		if s.Words() == 1 && token.IsStop(s.Word(0)) {
			add(&stops, s.Stem(0))
			continue
		}
		for i := range s.Words() {
			add(&terms, s.Stem(i))
		}
		if s.Words() > 1 {
			add(&terms, token.Stem(s.Identifier()))
		}
	}
	if len(terms) == 0 {
		terms = stops
	}
	if container, name, ok := SplitName(query); ok {
		terms = append(terms, string(appendExact(nil, "", name)))
		if container != "" {
			terms = append(terms, string(appendExact(nil, container, name)))
		}
	}
	return terms
}

// SplitName interprets a query as a name, such as Apply, raft.Log.Apply() or Log::apply, and
// returns its last two parts. It fails for a query of several words.
func SplitName(query string) (container, name string, ok bool) {
	query = strings.TrimSpace(query)
	if len(query) > maxExactBytes || strings.ContainsAny(query, " \t\r\n") {
		return "", "", false
	}
	rest, name := cutLast(query)
	_, container = cutLast(rest)
	return container, name, name != ""
}

func cutLast(qualified string) (rest, last string) {
	const separators = ".:#/\\()*"
	qualified = strings.TrimRight(qualified, separators)
	i := strings.LastIndexAny(qualified, separators) + 1
	return qualified[:i], qualified[i:]
}

func appendExact(term []byte, container, name string) []byte {
	term = append(term, exactMark...)
	if container != "" {
		term = append(append(term, strings.ToLower(container)...), '.')
	}
	return append(term, strings.ToLower(name)...)
}
