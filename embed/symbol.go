package embed

import (
	"strings"
	"unicode/utf8"

	"github.com/codegraphdb/codegraph/embed/static"
)

// Symbol is what is embedded of a definition. Body is its whole source. Any field may be empty.
type Symbol struct{ Name, Container, Path, Signature, Doc, Body string }

// Text returns the text to embed, under 2 KiB. The most telling fields come first because
// transformers truncate their input. White space marks the fields for the built-in model.
func (s Symbol) Text() string {
	fields := [static.Fields]string{
		static.Name:      head(s.Name, 100),
		static.Container: tail(s.Container, 60),
		static.Prose:     head(s.Doc, 300),
		static.Signature: head(s.Signature, 200),
		static.Path:      tail(s.Path, 80),
		static.Body:      head(s.Body, 1200),
	}
	for i := range fields[:static.Body] {
		fields[i] = strings.ReplaceAll(fields[i], static.Separator, " ")
	}
	return strings.Join(fields[:], static.Separator)
}

// head returns at most the first n bytes of s without splitting a character.
func head(s string, n int) string {
	if len(s) <= n {
		return s
	}
	for n > 0 && !utf8.RuneStart(s[n]) {
		n--
	}
	return s[:n]
}

// tail returns at most the last n bytes of s without splitting a character.
func tail(s string, n int) string {
	i := max(0, len(s)-n)
	for i < len(s) && !utf8.RuneStart(s[i]) {
		i++
	}
	return s[i:]
}
