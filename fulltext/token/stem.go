package token

import (
	"bytes"
	"strings"
)

// Stem strips English suffixes from a lower-case word in place, so that "retries", "retried" and
// "retrying" agree. It keeps -er and -or: in code, a reader is not a read.
func Stem(w []byte) []byte {
	if len(w) < 3 {
		return w
	}
	w = trimDerivation(trimPlural(w))
	n := len(w)
	switch {
	case w[n-1] == 'y' && n > 2 && !isVowel(w[n-2]):
		w[n-1] = 'i'
	case w[n-1] == 'e' && n > 3 && !isShort(w[:n-1]):
		w, n = w[:n-1], n-1
	}
	switch {
	case n > 6 && hasSuffix(w, "at"): // configuration, configure
		return w[:n-2]
	case n > 5 && hasSuffix(w, "ll"): // cancelled, canceled
		return w[:n-1]
	}
	return w
}

func trimPlural(w []byte) []byte {
	n := len(w)
	if w[n-1] != 's' || w[n-2] == 's' || w[n-2] == 'u' || w[n-2] == 'i' ||
		n == 3 && string(w) != "ids" || string(w) == "alias" || string(w) == "https" {
		return w
	}
	return w[:n-1]
}

func trimDerivation(w []byte) []byte {
	switch n := len(w); {
	case n > 4 && hasSuffix(w, "ing"):
		return trimVerb(w, n-3)
	case n > 3 && hasSuffix(w, "ed") && w[n-3] != 'e' && string(w) != "embed":
		return trimVerb(w, n-2)
	case n > 7 && hasSuffix(w, "ion") && (w[n-4] == 't' || w[n-4] == 's'):
		if hasSuffix(w, "ification") {
			return w[:n-6]
		}
		return w[:n-3]
	case n > 5 && hasSuffix(w, "ly") && w[n-3] != 'p' && w[n-3] != 'b':
		return w[:n-2]
	}
	return w
}

// trimVerb cuts w to n bytes and undoes the change of spelling that the suffix caused.
func trimVerb(w []byte, n int) []byte {
	switch last := w[n-1]; {
	case !bytes.ContainsAny(w[:n], "aeiouy"): // string
		return w
	case n > 3 && last == w[n-2] && strings.IndexByte("bdgmnprt", last) >= 0:
		return w[:n-1]
	case isShort(w[:n]) || n == 2 && !isVowel(last):
		return append(w[:n], 'e')
	}
	return w[:n]
}

// isShort reports whether w is one syllable whose meaning a final e changes: stat, state.
func isShort(w []byte) bool {
	n := len(w)
	if n < 3 || n > 5 || isVowel(w[n-1]) || w[n-1] >= 'w' && w[n-1] <= 'y' || !isVowel(w[n-2]) {
		return false
	}
	for _, c := range w[:n-2] {
		if isVowel(c) {
			return false
		}
	}
	return true
}

func isVowel(c byte) bool { return c == 'a' || c == 'e' || c == 'i' || c == 'o' || c == 'u' }

func hasSuffix(w []byte, suffix string) bool {
	return len(w) >= len(suffix) && string(w[len(w)-len(suffix):]) == suffix
}
