package model2vec

import (
	"strings"
	"unicode"
	"unicode/utf8"

	"golang.org/x/text/unicode/norm"
)

// normalizer is BERT's text normalization.
type normalizer struct {
	Type         string
	Normalizers  []normalizer // of a Sequence
	Clean        bool         `json:"clean_text"`
	SplitChinese bool         `json:"handle_chinese_chars"`
	StripAccents *bool        `json:"strip_accents"` // defaults to Lowercase
	Lowercase    bool
}

func (n *normalizer) apply(text string) string {
	out := make([]byte, 0, len(text))
	for _, r := range text {
		switch {
		case r >= ' ' && r <= '~':
			out = append(out, byte(r))
		case n.Clean && isControl(r):
		case n.Clean && unicode.IsSpace(r):
			out = append(out, ' ')
		case n.SplitChinese && isChinese(r):
			out = append(utf8.AppendRune(append(out, ' '), r), ' ')
		default:
			out = utf8.AppendRune(out, r)
		}
	}
	text = string(out)
	if n.StripAccents == nil && n.Lowercase || n.StripAccents != nil && *n.StripAccents {
		text = strings.Map(func(r rune) rune {
			if r >= utf8.RuneSelf && unicode.Is(unicode.Mn, r) {
				return -1
			}
			return r
		}, norm.NFD.String(text))
	}
	if n.Lowercase {
		text = strings.ToLower(text)
	}
	return text
}

func isControl(r rune) bool {
	return r != '\t' && r != '\n' && r != '\r' &&
		(r == utf8.RuneError || unicode.In(r, unicode.Cc, unicode.Cf, unicode.Co))
}

// isChinese reports whether r is in one of the blocks of ideographs that BERT splits.
func isChinese(r rune) bool {
	return r >= 0x3400 && r <= 0x4dbf || r >= 0x4e00 && r <= 0x9fff || r >= 0xf900 && r <= 0xfaff ||
		r >= 0x20000 && r <= 0x2a6df || r >= 0x2a700 && r <= 0x2b81f ||
		r >= 0x2b920 && r <= 0x2ceaf || r >= 0x2f800 && r <= 0x2fa1f
}
