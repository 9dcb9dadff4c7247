package token

import (
	"unicode"
	"unicode/utf8"
)

// MaxIdentifier is the length in bytes at which a Scanner cuts an identifier and starts another.
const MaxIdentifier = 128

type class uint8

const (
	separator class = iota
	underscore
	lower
	upper
	digit
	ideograph // a word by itself, since these scripts have no spaces
	multibyte
)

var classes = func() (t [256]class) {
	for c := range t {
		switch {
		case c >= utf8.RuneSelf:
			t[c] = multibyte
		case c >= 'a' && c <= 'z':
			t[c] = lower
		case c >= 'A' && c <= 'Z':
			t[c] = upper
		case c >= '0' && c <= '9':
			t[c] = digit
		case c == '_':
			t[c] = underscore
		}
	}
	return t
}()

// Scanner iterates over the identifiers of a text without allocating. It splits each at underscores
// and changes of case: "parseHTTPHeader_v2" has the words parse, http, header and v2. The slices it
// returns are valid until the next call of Next.
type Scanner struct {
	rest   string
	words  int
	folded [MaxIdentifier + utf8.UTFMax]byte
	stem   [MaxIdentifier + utf8.UTFMax]byte
	bounds [MaxIdentifier + 1]uint8 // word i is folded[bounds[i]:bounds[i+1]]
}

// Reset starts scanning text.
func (s *Scanner) Reset(text string) { s.rest = text }

// Next advances to the next identifier and reports whether there is one.
func (s *Scanner) Next() bool {
	text, i, n, words, previous := s.rest, 0, 0, 0, separator
	for i < len(text) && classes[text[i]] <= underscore {
		i++
	}
	for i < len(text) && n < MaxIdentifier {
		r, size, c := rune(text[i]|0x20), 1, classes[text[i]]
		if c == multibyte {
			r, size, c = decode(text[i:])
		}
		i += size
		if c == separator && n > 0 {
			break
		}
		if c > underscore {
			if startsWord(previous, c, text[i:]) {
				s.bounds[words] = uint8(n)
				words++
			}
			n += utf8.EncodeRune(s.folded[n:], r)
			for c != ideograph && i < len(text) && text[i]-'a' < 26 && n < MaxIdentifier {
				s.folded[n] = text[i]
				n, i, c = n+1, i+1, lower
			}
		}
		previous = c
	}
	s.bounds[words], s.words, s.rest = uint8(n), words, ""
	if i < len(text) { // an empty substring would keep the text alive
		s.rest = text[i:]
	}
	return n > 0
}

func startsWord(previous, c class, rest string) bool {
	if previous <= underscore || previous == ideograph || c == ideograph {
		return true
	}
	if c != upper || previous != upper {
		return c == upper
	}
	// A run of capitals ends before "Server" in HTTPServer, but not in IDs or IPv6.
	if rest == "" || classes[rest[0]] != lower {
		return false
	}
	return rest[0] != 's' && rest[0] != 'v' || len(rest) > 1 && classes[rest[1]] == lower
}

func decode(text string) (folded rune, size int, c class) {
	r, size := utf8.DecodeRuneInString(text)
	switch {
	case unicode.IsUpper(r):
		return unicode.ToLower(r), size, upper
	case unicode.In(r, unicode.Han, unicode.Hiragana, unicode.Katakana):
		return r, size, ideograph
	case unicode.IsLetter(r) || unicode.IsMark(r) || unicode.IsDigit(r):
		return r, size, lower
	}
	return r, size, separator
}

// Identifier returns the current identifier in lower case and without underscores.
func (s *Scanner) Identifier() []byte { return s.folded[:s.bounds[s.words]] }

// Words returns the number of words in the current identifier.
func (s *Scanner) Words() int { return s.words }

// Word returns word i of the current identifier in lower case.
func (s *Scanner) Word(i int) []byte { return s.folded[s.bounds[i]:s.bounds[i+1]] }

// Stem returns the stem of word i. The next call overwrites it.
func (s *Scanner) Stem(i int) []byte { return Stem(append(s.stem[:0], s.Word(i)...)) }
