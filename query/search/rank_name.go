package search

import (
	"slices"
	"strings"

	"github.com/codegraphdb/codegraph/fulltext"
	"github.com/codegraphdb/codegraph/fulltext/token"
)

// nameMatcher compares candidates' names with a query.
type nameMatcher struct {
	isName          bool // the query is one identifier, possibly qualified
	qualifier, name string
	words           string // of the name, or of the whole query
}

func newNameMatcher(query string) (m nameMatcher) {
	if m.qualifier, m.name, m.isName = fulltext.SplitName(query); m.isName {
		query = m.name
	}
	m.words = string(appendStems(nil, query))
	return m
}

// bonus gives a step each for the exact name and its qualifier, and less for near matches. Partial
// overlap earns nothing here, since the text and vector scores already favour names.
func (m *nameMatcher) bonus(c *Signals, step int64) int64 {
	var buf [token.MaxIdentifier]byte
	switch {
	case m.isName && strings.EqualFold(c.Name, m.name):
		bonus := step + rankUnit/2
		if c.Name == m.name {
			bonus += rankUnit / 2
		}
		if m.qualifies(c.Container) {
			bonus += 2 * step
		} else if m.qualifies(c.Path) {
			bonus += step
		}
		return bonus
	case m.words != "" && string(appendStems(buf[:0], c.Name)) == m.words: // "read a file": readFile
		return rankUnit
	case m.isName && strings.EqualFold(c.Name[:min(len(c.Name), len(m.name))], m.name):
		return rankUnit / 2
	}
	return 0
}

// qualifies reports whether the query's qualifier is a part of a container's name or of a path.
func (m *nameMatcher) qualifies(scope string) bool {
	parts := strings.FieldsFunc(scope, func(r rune) bool { return r == '/' || r == '.' || r == ':' })
	return slices.ContainsFunc(parts, func(p string) bool { return strings.EqualFold(p, m.qualifier) })
}

// appendStems appends the stems of the words of text, except articles.
func appendStems(stems []byte, text string) []byte {
	var s token.Scanner
	for s.Reset(text); s.Next(); {
		for i := range s.Words() {
			if word := string(s.Word(i)); word != "a" && word != "an" && word != "the" {
				stems = append(stems, s.Stem(i)...)
			}
		}
	}
	return stems
}
