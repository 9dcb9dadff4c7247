package safetext

import (
	"fmt"
	"regexp"
	"strconv"
	"strings"
	"unicode"
	"unicode/utf8"
)

// Unsafe reports whether a character can control a terminal, end a line or reorder text.
func Unsafe(r rune) bool {
	return unicode.IsControl(r) ||
		r > unicode.MaxASCII && unicode.In(r, unicode.Bidi_Control, unicode.Zl, unicode.Zp)
}

// Line escapes unsafe characters and invalid UTF-8 as Go string literals do.
func Line(text string) string { return escape(text, "") }

// SourceLine is Line, but keeps tabs.
func SourceLine(text string) string { return escape(text, "\t") }

// Lines is Line, but keeps tabs and newlines.
func Lines(text string) string { return escape(text, "\t\n") }

func escape(text, keep string) string {
	if utf8.ValidString(text) && !strings.ContainsFunc(text, Unsafe) {
		return text
	}
	var b strings.Builder
	for len(text) > 0 {
		r, size := utf8.DecodeRuneInString(text)
		switch {
		case r == utf8.RuneError && size == 1:
			fmt.Fprintf(&b, `\x%02x`, text[0])
		case Unsafe(r) && !strings.ContainsRune(keep, r):
			b.WriteString(strings.Trim(strconv.QuoteRuneToASCII(r), "'"))
		default:
			b.WriteRune(r)
		}
		text = text[size:]
	}
	return b.String()
}

// JSON writes as \uXXXX the unsafe characters that encoding/json leaves in strings.
func JSON(encoded []byte) []byte {
	out := make([]byte, 0, len(encoded))
	for _, r := range string(encoded) {
		if r > '~' && Unsafe(r) {
			out = fmt.Appendf(out, `\u%04x`, r)
		} else {
			out = utf8.AppendRune(out, r)
		}
	}
	return out
}

// Cell escapes a CSV cell, and prefixes an apostrophe if a spreadsheet would run it as a formula.
func Cell(text string) string {
	text = Line(text)
	if strings.IndexAny(strings.TrimSpace(text), "=+-@＝＋－＠") == 0 {
		return "'" + text
	}
	return text
}

// Clip shortens a text to about limit bytes by leaving out its middle.
func Clip(text string, limit int) string {
	if len(text) <= limit {
		return text
	}
	head, tail := text[:limit*3/4], text[len(text)-limit/4:]
	return fmt.Sprintf("%s…(%d bytes omitted)…%s", strings.ToValidUTF8(head, ""),
		len(text)-len(head)-len(tail), strings.ToValidUTF8(tail, ""))
}

var (
	urlQuery = regexp.MustCompile(`(://[^\s"?]*\?)[^\s"]*[^\s"':,)]`)
	urlLogin = regexp.MustCompile(`(?i)(https?://)[^\s"/]+@`)
)

// RedactURLs replaces the query string of every URL in a text, and the login of HTTP URLs.
func RedactURLs(text string) string {
	if !strings.Contains(text, "://") {
		return text
	}
	return urlLogin.ReplaceAllString(urlQuery.ReplaceAllString(text, "${1}REDACTED"), "${1}REDACTED@")
}

// RedactURL replaces the query string of one URL. Anything else, such as a path, is unchanged.
func RedactURL(url string) string {
	if base, _, found := strings.Cut(url, "?"); found && strings.Contains(base, "://") {
		return base + "?REDACTED"
	}
	return url
}
