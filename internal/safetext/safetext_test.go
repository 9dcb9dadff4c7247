package safetext

import (
	"strings"
	"testing"
	"unicode/utf8"
)

func TestText(t *testing.T) {
	for _, c := range [][2]string{
		{Line("é\x1b[2J\n\t\u202e\u009b\xff"), `é\x1b[2J\n\t\u202e\u009b\xff`},
		{Lines("a\tb\r\n"), "a\tb\\r\n"},
		{string(JSON([]byte("\"é\u202e\x7f\"\n"))), `"é\u202e\u007f"` + "\n"},
		{Cell(" =1+1"), "' =1+1"}, {Cell("@x"), "'@x"}, {Cell("\t=1"), `\t=1`}, {Cell("a-b"), "a-b"},
		{Clip("0123456789abcdef", 8), "012345…(8 bytes omitted)…ef"},
		{RedactURLs(`'https://h/r?t=s&u=v/': no; "http://u:p@h/?s"`),
			`'https://h/r?REDACTED': no; "http://REDACTED@h/?REDACTED"`},
		{RedactURLs("ssh://git@h/r, why?x"), "ssh://git@h/r, why?x"},
		{RedactURL("https://h/r?a b"), "https://h/r?REDACTED"}, {RedactURL("/a?b"), "/a?b"},
	} {
		if c[0] != c[1] {
			t.Errorf("got %q, want %q", c[0], c[1])
		}
	}
}

func FuzzLine(f *testing.F) {
	f.Add("a\x1b\u2066\xc2")
	f.Fuzz(func(t *testing.T, text string) {
		if out := Line(text); !utf8.ValidString(out) || strings.ContainsFunc(out, Unsafe) {
			t.Errorf("Line(%q) = %q", text, out)
		}
	})
}
