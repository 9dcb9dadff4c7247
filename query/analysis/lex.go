package analysis

import "strings"

// tokenKind classifies a piece of source text.
type tokenKind uint8

const (
	tokenWord  tokenKind = iota + 1 // an identifier, keyword or number
	tokenPunct                      // one byte, or the ${ of a template
	tokenString
	tokenComment
)

// token is a piece of source text. Lines and columns count from 1, columns in bytes.
type token struct {
	kind         tokenKind
	text         string
	line, column uint32
}

// syntax is what the lexer needs to know of a language.
type syntax struct {
	hashComments bool // comments begin with #, and not with // or /*
	tripleQuotes bool
	rawBackticks bool
	script       bool // templates, regular expressions and #private names
}

// lexer splits source text well enough to tell names from comments and strings. It knows no
// grammar. A quote that is not closed on its line is punctuation, so one mistake does not spread.
type lexer struct {
	syntax
	src       string
	at        int
	line      uint32
	lineStart int
	last      string // the previous token that is no comment
	braces    []bool // open braces; true for the ${ of a template
	template  bool   // the text of a template continues at this position
}

func newLexer(src, language string) *lexer {
	return &lexer{syntax: rulesOf(language).syntax, src: src, line: 1}
}

func isWordByte(c byte) bool {
	return c|0x20 >= 'a' && c|0x20 <= 'z' || c >= '0' && c <= '9' || c == '_' || c == '$' || c >= 0x80
}

// next returns the next token; its kind is zero at the end.
func (l *lexer) next() token {
	for !l.template && l.at < len(l.src) && l.src[l.at] <= ' ' {
		if l.at++; l.src[l.at-1] == '\n' {
			l.line, l.lineStart = l.line+1, l.at
		}
	}
	if l.at == len(l.src) {
		return token{}
	}
	kind, n := l.measure(l.src[l.at:])
	t := token{kind, l.src[l.at : l.at+n], l.line, uint32(l.at-l.lineStart) + 1}
	if kind >= tokenString {
		if i := strings.LastIndexByte(t.text, '\n'); i >= 0 {
			l.line, l.lineStart = l.line+uint32(strings.Count(t.text, "\n")), l.at+i+1
		}
	}
	if l.at += n; kind != tokenComment {
		l.last = t.text
	}
	return t
}

func (l *lexer) measure(s string) (tokenKind, int) {
	if l.template {
		return l.templateText(s, 0)
	}
	c := s[0]
	if isWordByte(c) {
		n := 1
		for n < len(s) && isWordByte(s[n]) {
			n++
		}
		return tokenWord, n
	}
	switch c {
	case '#', '/':
		return l.slashOrHash(s)
	case '"', '\'':
		if triple := s[:min(3, len(s))]; l.tripleQuotes && triple == string([]byte{c, c, c}) {
			return tokenString, through(s, 3, triple)
		}
		if n := quoted(s, c); n > 0 {
			return tokenString, n
		}
	case '`':
		if l.script {
			return l.templateText(s, 1)
		}
		if l.rawBackticks {
			return tokenString, through(s, 1, "`")
		}
	case '{':
		l.braces = append(l.braces, false)
	case '}':
		if n := len(l.braces) - 1; n >= 0 {
			l.template, l.braces = l.braces[n], l.braces[:n]
		}
	}
	return tokenPunct, 1
}

func (l *lexer) slashOrHash(s string) (tokenKind, int) {
	switch {
	case l.hashComments && s[0] == '#', !l.hashComments && strings.HasPrefix(s, "//"):
		return tokenComment, len(strings.TrimSuffix(s[:through(s, 1, "\n")], "\n"))
	case !l.hashComments && strings.HasPrefix(s, "/*"):
		return tokenComment, through(s, 2, "*/")
	case !l.script:
	case s[0] == '#' && len(s) > 1 && isWordByte(s[1]): // a private name
		_, n := l.measure(s[1:])
		return tokenWord, n + 1
	case s[0] == '/' && (l.last == "return" || len(l.last) == 1 &&
		strings.Contains("(,=:[!&|?;{>", l.last)):
		if n := quoted(s, '/'); n > 0 {
			return tokenString, n
		}
	}
	return tokenPunct, 1
}

// templateText measures the text of a template from an offset up to its end or its next ${.
func (l *lexer) templateText(s string, from int) (tokenKind, int) {
	l.template = false
	for i := from; i < len(s); i++ {
		switch {
		case s[i] == '\\':
			i++
		case s[i] == '`':
			return tokenString, i + 1
		case strings.HasPrefix(s[i:], "${") && i == 0:
			l.braces = append(l.braces, true)
			return tokenPunct, 2
		case strings.HasPrefix(s[i:], "${"):
			l.template = true
			return tokenString, i
		}
	}
	return tokenString, len(s)
}

// through returns the length of s up to the end of the first delimiter after an offset.
func through(s string, from int, delimiter string) int {
	if i := strings.Index(s[from:], delimiter); i >= 0 {
		return from + i + len(delimiter)
	}
	return len(s)
}

// quoted returns the length of a literal that ends on its line, or zero.
func quoted(s string, quote byte) int {
	const longest = 1 << 16 // keeps a line of unclosed quotes from taking quadratic time
	class := false          // within [] of a regular expression
	for i := 1; i < min(len(s), longest) && s[i] != '\n'; i++ {
		switch c := s[i]; {
		case c == '\\':
			i++
		case quote == '/' && (c == '[' || c == ']'):
			class = c == '['
		case c == quote && !class:
			return i + 1
		}
	}
	return 0
}

// words calls visit for each word inside a string or comment.
func (t token) words(visit func(token)) {
	line, start := t.line, 1-int(t.column) // start is the offset of the line's first byte
	for i := 0; i < len(t.text); {
		n := i
		for n < len(t.text) && isWordByte(t.text[n]) {
			n++
		}
		if n > i {
			visit(token{t.kind, t.text[i:n], line, uint32(i-start) + 1})
			i = n
		} else if i++; t.text[n] == '\n' {
			line, start = line+1, i
		}
	}
}

// spelling returns the tokens of a text without its comments.
func spelling(text, language string) (out []string) {
	l := newLexer(text, language)
	for t := l.next(); t.kind != 0; t = l.next() {
		if t.kind != tokenComment {
			out = append(out, t.text)
		}
	}
	return out
}
