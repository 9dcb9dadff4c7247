package ingest

import (
	"bytes"
	"unicode/utf8"

	"golang.org/x/text/encoding/charmap"
	"golang.org/x/text/encoding/japanese"
	"golang.org/x/text/encoding/unicode"
)

// decode returns a file as UTF-8 with line feeds, or the reason why it is not text. It may change
// data in place.
func decode(data []byte) (text []byte, skip string) {
	if noText(data) == SkipUTF16 {
		var err error
		if data, err = unicode.UTF16(unicode.LittleEndian, unicode.ExpectBOM).NewDecoder().
			Bytes(data); err != nil {
			return nil, SkipUTF16
		}
	}
	blankQuotedZeros(data)
	if skip := noText(data); skip != "" {
		return nil, skip
	}
	if !utf8.Valid(data) {
		if data = decodeLegacy(data); data == nil {
			return nil, SkipNotUTF8
		}
	}
	if bytes.Count(data, []byte("\r")) > 2*bytes.Count(data, []byte("\n")) { // classic Mac OS
		data = bytes.ReplaceAll(bytes.ReplaceAll(data, []byte("\r\n"), []byte("\n")),
			[]byte("\r"), []byte("\n"))
	}
	return data, ""
}

// blankQuotedZeros replaces a few NUL bytes inside string literals with spaces. Any other NUL marks
// the file as binary.
func blankQuotedZeros(data []byte) {
	const most, quotes = 16, "\"'`"
	if n := bytes.Count(data, []byte{0}); n == 0 || n > most {
		return
	}
	for line := range bytes.Lines(data) {
		for i := bytes.IndexAny(line, quotes); i >= 0 && i < bytes.LastIndexAny(line, quotes); {
			n := bytes.IndexByte(line[i:bytes.LastIndexAny(line, quotes)], 0)
			if n < 0 {
				break
			}
			i += n
			line[i] = ' '
		}
	}
}

// decodeLegacy converts text that is not UTF-8; nil if control characters show that it is no text.
// Shift-JIS is detected, because its second bytes include the backslash. Everything else is read as
// Windows-1252, which keeps the code intact even where it garbles comments and strings.
func decodeLegacy(data []byte) []byte {
	controls := 0
	for _, c := range data {
		if c < '\t' || c > '\r' && c < ' ' {
			controls++
		}
	}
	if controls > 1+len(data)/100 {
		return nil
	}
	kana := func(r rune) bool { return r >= 'ぁ' && r <= 'ヶ' }
	if out, err := japanese.ShiftJIS.NewDecoder().Bytes(data); err == nil &&
		!bytes.ContainsRune(out, utf8.RuneError) && bytes.ContainsFunc(out, kana) {
		return out
	}
	out := make([]byte, 0, len(data)+len(data)/8)
	for len(data) > 0 {
		r, size := utf8.DecodeRune(data)
		if r == utf8.RuneError && size == 1 {
			r = charmap.Windows1252.DecodeByte(data[0])
		}
		out, data = utf8.AppendRune(out, r), data[size:]
	}
	return out
}
