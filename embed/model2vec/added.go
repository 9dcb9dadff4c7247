package model2vec

import (
	"strings"
	"unicode"
	"unicode/utf8"
)

// addedToken is matched as a whole before the text is split into words.
type addedToken struct {
	ID         uint32
	Content    string
	SingleWord bool `json:"single_word"`
	Normalized bool
}

// addedTokens lists tokens by their first byte.
type addedTokens [256][]addedToken

func (set *addedTokens) add(a addedToken) {
	if a.Content != "" {
		set[a.Content[0]] = append(set[a.Content[0]], a)
	}
}

// encode appends the leftmost longest matches to ids, and calls plain for the text around them.
func (set *addedTokens) encode(ids []int, text string, plain func([]int, string) []int) []int {
	start := 0
	for i := 0; i < len(text); {
		var match addedToken
		for _, a := range set[text[i]] {
			if len(a.Content) > len(match.Content) && strings.HasPrefix(text[i:], a.Content) {
				match = a
			}
		}
		end := i + max(1, len(match.Content))
		if match.Content != "" {
			before, _ := utf8.DecodeLastRuneInString(text[:i])
			after, _ := utf8.DecodeRuneInString(text[end:])
			if !match.SingleWord || !isWordRune(before) && !isWordRune(after) {
				ids, start = append(plain(ids, text[start:i]), int(match.ID)), end
			}
		}
		i = end
	}
	return plain(ids, text[start:])
}

func isWordRune(r rune) bool { return unicode.In(r, unicode.L, unicode.M, unicode.Nd, unicode.Pc) }
