package syntax

import (
	"bytes"
	"strconv"
)

// directive is a line that begins with '#'.
type directive struct {
	name     string
	span     span
	token    int // the token behind it
	from, to int // its tokens in lexer.lines, without the name
}

// directive reads a line that begins with '#'; next is the place of the token behind it.
func (l *lexer) directive(next int) {
	d := directive{span: span{start: uint32(l.at)}, token: next, from: len(l.lines)}
	l.fresh = false
	l.at++
	l.lines = l.read(l.lines, true)
	d.to, d.span.end = len(l.lines), uint32(l.at)
	if d.from < d.to && l.lines[d.from].form == word {
		d.name = l.text(l.lines[d.from])
		d.from++
	}
	l.directives = append(l.directives, d)
}

func (l *lexer) text(t token) string { return string(l.src[t.start:t.end]) }

// Include is an #include.
type Include struct {
	Path   string
	System bool // <...>
	Off    bool // in a branch that the reference platform does not take
	At     uint32
	End    uint32
}

// include returns what d includes, false if a macro says it.
func (l *lexer) include(d directive) (Include, bool) {
	if d.from == d.to {
		return Include{}, false
	}
	first := l.lines[d.from]
	x := Include{At: first.start}
	rest := l.src[first.start:d.span.end]
	var end int
	switch rest[0] {
	case '"':
		end = bytes.IndexByte(rest[1:], '"') + 1
	case '<':
		x.System = true
		end = bytes.IndexByte(rest, '>')
	}
	if end <= 1 {
		return x, false
	}
	x.Path, x.End = string(rest[1:end]), first.start+uint32(end)+1
	return x, true
}

// value returns the value of a literal.
func (l *lexer) value(t token) int64 {
	if t.form == char {
		return int64(l.src[min(t.start+1, t.end-1)])
	}
	text := bytes.TrimRight(bytes.ReplaceAll(l.src[t.start:t.end], []byte("'"), nil), "uUlL")
	n, _ := strconv.ParseInt(string(text), 0, 64)
	return n
}
