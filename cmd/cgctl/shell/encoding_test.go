package shell

import (
	"bufio"
	"bytes"
	"encoding/binary"
	"io"
	"testing"
	"unicode/utf16"
	"unicode/utf8"
)

func encodeUTF16(text string, order binary.AppendByteOrder) (out []byte) {
	for _, code := range utf16.Encode([]rune(text)) {
		out = order.AppendUint16(out, code)
	}
	return out
}

func FuzzDecode(f *testing.F) {
	f.Add("'größe 𝄞';\r\n")
	f.Add("\xff\xfe\x00")
	f.Fuzz(func(t *testing.T, text string) {
		if got, err := Decode([]byte(text)); err == nil && !utf8.Valid(got) {
			t.Fatalf("Decode(%q) = %q, which is not UTF-8", text, got)
		}
		want := "RETURN " + string([]rune(text))
		for _, script := range []string{want, byteOrderMark + want} {
			for _, in := range [][]byte{[]byte(script), encodeUTF16(script, binary.LittleEndian),
				encodeUTF16(script, binary.BigEndian)} {
				got, err := io.ReadAll(&decoder{raw: bufio.NewReader(bytes.NewReader(in))})
				if err != nil || string(got) != want {
					t.Errorf("decoding %q = %q, %v; want %q", in, got, err, want)
				}
			}
		}
	})
}

func TestDecodeRejectsMalformedInput(t *testing.T) {
	for _, in := range []string{"\xff\xfeR\x00E", "\xff\xfe\x00\xd8R\x00", "RETURN '\xe4'"} {
		if got, err := Decode([]byte(in)); err == nil {
			t.Errorf("Decode(%q) = %q, want an error", in, got)
		}
	}
}
