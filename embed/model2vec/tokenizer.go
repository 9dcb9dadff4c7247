package model2vec

import (
	"slices"
	"unicode"
	"unicode/utf8"
)

const (
	maxTokens    = 512
	maxTextBytes = 8 << 10
)

// tokenizer is BERT's WordPiece tokenizer, except that it drops unknown words.
type tokenizer struct {
	normalizer      normalizer
	raw, normalized addedTokens // matched before and after normalization
	vocabulary      map[string]uint32
	prefix          string // marks a piece that continues a word
	maxChars        int    // a longer word is unknown
	unknown         int
	size            int // the largest id + 1
}

func (t *tokenizer) encode(text string) []int {
	text = text[:min(len(text), maxTextBytes)]
	ids := t.raw.encode(make([]int, 0, len(text)/2), text, func(ids []int, part string) []int {
		return t.normalized.encode(ids, t.normalizer.apply(part), t.appendWords)
	})
	ids = slices.DeleteFunc(ids, func(id int) bool { return id == t.unknown })
	return ids[:min(len(ids), maxTokens)]
}

// appendWords splits text at spaces and around each punctuation mark.
func (t *tokenizer) appendWords(ids []int, text string) []int {
	start := 0
	for i, r := range text {
		mark := unicode.IsPunct(r) || r < utf8.RuneSelf && unicode.IsSymbol(r)
		if mark || unicode.IsSpace(r) {
			ids, start = t.appendPieces(ids, text[start:i]), i+utf8.RuneLen(r)
		}
		if mark {
			ids = t.appendPieces(ids, text[i:start])
		}
	}
	return t.appendPieces(ids, text[start:])
}

// appendPieces covers word with the longest pieces from left to right, or appends nothing.
func (t *tokenizer) appendPieces(ids []int, word string) []int {
	if utf8.RuneCountInString(word) > t.maxChars {
		return ids
	}
	var buf [128]byte
	before := len(ids)
	for prefix := ""; word != ""; prefix = t.prefix {
		key := append(append(buf[:0], prefix...), word...)
		for n := len(word); ; n-- {
			if n == 0 {
				return ids[:before]
			}
			if id, ok := t.vocabulary[string(key[:len(prefix)+n])]; ok {
				ids, word = append(ids, int(id)), word[n:]
				break
			}
		}
	}
	return ids
}
