package shell

import (
	"bufio"
	"bytes"
	"encoding/binary"
	"io"
	"slices"
	"unicode/utf16"
	"unicode/utf8"
)

const byteOrderMark = "\uFEFF"

// Decode converts a script in UTF-8 or UTF-16 to UTF-8 without a byte order mark. Malformed input
// is an error: substituting characters would change what a statement writes.
func Decode(script []byte) ([]byte, error) {
	if order := utf16Order(script); order != nil {
		codes := make([]uint16, len(script)/2)
		for i := range codes {
			codes[i] = order.Uint16(script[2*i:])
		}
		runes := utf16.Decode(codes)
		if len(script)%2 != 0 || !slices.Equal(utf16.Encode(runes), codes) {
			return nil, refuse("the input is malformed or truncated UTF-16")
		}
		script = []byte(string(runes))
	}
	if !utf8.Valid(script) {
		return nil, refuse("the input is neither UTF-8 nor UTF-16")
	}
	return bytes.TrimPrefix(script, []byte(byteOrderMark)), nil
}

// utf16Order recognizes UTF-16 by its byte order mark, or by the zero byte of a leading ASCII
// character. It returns nil for other encodings.
func utf16Order(b []byte) binary.ByteOrder {
	switch {
	case len(b) < 2:
		return nil
	case b[0] == 0xFF && b[1] == 0xFE, b[1] == 0:
		return binary.LittleEndian
	case b[0] == 0xFE && b[1] == 0xFF, b[0] == 0:
		return binary.BigEndian
	}
	return nil
}

// decoder streams plain UTF-8, so that a pipe can drive the shell statement by statement. Input in
// UTF-16 or with a byte order mark is read to its end and decoded first.
type decoder struct {
	raw     *bufio.Reader
	decoded io.Reader // nil before the first Read
}

func (d *decoder) Read(p []byte) (int, error) {
	if d.decoded == nil {
		head, err := d.raw.Peek(2)
		if err != nil && err != io.EOF {
			return 0, err
		}
		d.decoded = d.raw
		if utf16Order(head) != nil || string(head) == byteOrderMark[:2] {
			script, err := io.ReadAll(d.raw)
			if err == nil {
				script, err = Decode(script)
			}
			if err != nil {
				return 0, err
			}
			d.decoded = bytes.NewReader(script)
		}
	}
	return d.decoded.Read(p)
}
