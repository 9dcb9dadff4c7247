package uses

import "strings"

type tokenKind uint8

const (
	tokenWord   tokenKind = iota + 1 // an identifier, keyword or number
	tokenPunct                       // one byte, or one of :: -> =>
	tokenString                      // with its quotes
	tokenSymbol                      // :name in Ruby, or a word of %i[]
)

// token is a piece of source code other than a comment.
type token struct {
	start, end uint32
	open       int32 // the enclosing bracket, or -1
	close      int32 // of an opening bracket: the closing one, or 0
	kind       tokenKind
	first      bool // on its line
}

// lexer knows no grammar. A quote that is not closed is punctuation, so that one mistake does not
// spread.
type lexer struct {
	*dialect
	src      string
	tokens   []token
	open     int32
	newline  bool
	heredoc  string // the word that ends the text which starts on the next line
	unclosed [3]int // by quote: the offset before which no literal can start
	regexEnd int    // the same for regular expressions
}

func lex(src string, d *dialect) []token {
	l := &lexer{dialect: d, src: src, open: -1, newline: true, tokens: make([]token, 0, len(src)/6)}
	for at := 0; at < len(src); {
		at = l.next(at)
	}
	return l.tokens
}

func isWordByte(c byte) bool {
	return c|0x20 >= 'a' && c|0x20 <= 'z' || c >= '0' && c <= '9' || c == '_' || c == '$' || c >= 0x80
}

func isDigit(c byte) bool { return '0' <= c && c <= '9' }

func isUpper(c byte) bool { return 'A' <= c && c <= 'Z' }

func wordEnd(s string, at int) int {
	for at < len(s) && isWordByte(s[at]) {
		at++
	}
	return at
}

// through returns the offset after the first delimiter from an offset on, or the end of s.
func through(s string, from int, delimiter string) int {
	if i := strings.Index(s[min(from, len(s)):], delimiter); i >= 0 {
		return from + i + len(delimiter)
	}
	return len(s)
}

func lineEnd(s string, at int) int {
	if i := strings.IndexByte(s[at:], '\n'); i >= 0 {
		return at + i
	}
	return len(s)
}

func (l *lexer) emit(kind tokenKind, start, end int) int {
	l.tokens = append(l.tokens, token{start: uint32(start), end: uint32(end), open: l.open,
		kind: kind, first: l.newline})
	l.newline = false
	return end
}

// next reads what starts at an offset, and returns where that ends.
func (l *lexer) next(at int) int {
	c, rest := l.src[at], l.src[at:]
	switch {
	case c == '\n':
		l.newline = true
		if l.heredoc != "" {
			end := through(l.src, at, l.heredoc)
			l.heredoc = ""
			return l.emit(tokenString, at, end)
		}
		return at + 1
	case c <= ' ':
		return at + 1
	case isWordByte(c):
		return l.emit(tokenWord, at, wordEnd(l.src, at))
	}
	switch c {
	case '(', '[', '{':
		l.emit(tokenPunct, at, at+1)
		l.open = int32(len(l.tokens) - 1)
		return at + 1
	case ')', ']', '}':
		if l.open >= 0 {
			l.tokens[l.open].close = int32(len(l.tokens))
			l.open = l.tokens[l.open].open
		}
	case '"', '\'', '`':
		if end := l.literal(at); end > 0 {
			return l.emit(tokenString, at, end)
		}
	case '.', ',', ';':
	default:
		if end := l.special(at); end > 0 {
			return end
		}
		if strings.HasPrefix(rest, "::") || strings.HasPrefix(rest, "->") ||
			strings.HasPrefix(rest, "=>") {
			return l.emit(tokenPunct, at, at+2)
		}
	}
	return l.emit(tokenPunct, at, at+1)
}

// special reads a comment or a literal without quotes; it returns 0 if there is none.
func (l *lexer) special(at int) int {
	rest := l.src[at:]
	for _, c := range l.comments {
		switch {
		case !strings.HasPrefix(rest, c.open) || l.attributes == "#[" && strings.HasPrefix(rest, "#["):
		case c.close == "":
			return lineEnd(l.src, at)
		default:
			return through(l.src, at+len(c.open), c.close)
		}
	}
	if l.regex && rest[0] == '/' && at >= l.regexEnd && l.expectsValue() {
		if end := closingQuote(l.src, at, false); end > 0 {
			return l.emit(tokenPunct, at, end)
		}
		l.regexEnd = lineEnd(l.src, at)
	}
	if l.heredocs != "" && strings.HasPrefix(rest, l.heredocs) {
		word := strings.TrimLeft(rest[len(l.heredocs):min(len(rest), 80)], `~-'"`)
		if word = word[:wordEnd(word, 0)]; len(word) > 1 && isUpper(word[0]) {
			l.heredoc = word
		}
	}
	if l.symbols {
		return l.symbol(at)
	}
	return 0
}

func (l *lexer) expectsValue() bool {
	if len(l.tokens) == 0 {
		return true
	}
	t := l.tokens[len(l.tokens)-1]
	last := l.src[t.start:t.end]
	return last == "return" || last == "=>" || len(last) == 1 && strings.Contains("(,=:[!&|?;{~", last)
}

// symbol reads :name and the lists %i[a b] and %w[a b].
func (l *lexer) symbol(at int) int {
	s := l.src
	if s[at] == ':' && at+1 < len(s) && isWordByte(s[at+1]) && (at == 0 || !isWordByte(s[at-1])) {
		return l.emit(tokenSymbol, at+1, wordEnd(s, at+1))
	}
	if s[at] != '%' || at+2 >= len(s) || s[at+1]|0x20 != 'i' && s[at+1]|0x20 != 'w' {
		return 0
	}
	bracket := strings.IndexByte("[({", s[at+2])
	if bracket < 0 {
		return 0
	}
	end := through(s, at+3, "])}"[bracket:bracket+1])
	for i := at + 3; i < end; i++ {
		if isWordByte(s[i]) {
			i = l.emit(tokenSymbol, i, wordEnd(s, i))
		}
	}
	return end
}

// literal returns the end of the string that starts at an offset; 0 if it is not closed.
func (l *lexer) literal(at int) int {
	s, quote := l.src, l.src[at]
	which := strings.IndexByte("\"'`", quote)
	switch triple := s[at:min(at+3, len(s))]; {
	case at < l.unclosed[which], quote == '`' && !l.backticks:
		return 0
	case l.tripleQuotes && len(triple) == 3 && triple[1] == quote && triple[2] == quote:
		return through(s, at+3, triple)
	case quote == '`' && !l.regex: // raw
		return through(s, at+1, "`")
	case quote == '\'' && l.characters:
		if end := closingQuote(s[:min(at+12, len(s))], at, false); end == at+3 ||
			end > 0 && s[at+1] == '\\' {
			return end
		}
		return 0
	}
	multiline := quote == '`' || l.multiline
	end := closingQuote(s, at, multiline)
	if end == 0 {
		if l.unclosed[which] = lineEnd(s, at); multiline {
			l.unclosed[which] = len(s)
		}
	}
	return end
}

// closingQuote returns the offset after the byte that closes the one at an offset, or 0.
func closingQuote(s string, at int, multiline bool) int {
	for i := at + 1; i < len(s) && (multiline || s[i] != '\n'); i++ {
		switch s[i] {
		case '\\':
			i++
		case s[at]:
			return i + 1
		}
	}
	return 0
}
