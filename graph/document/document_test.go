package document

import (
	"encoding/hex"
	"reflect"
	"strings"
	"testing"

	"github.com/codegraphdb/codegraph/graph"
)

func sample() *Document {
	return &Document{Repo: 7, Path: "a.go", Lang: "go", Source: "x\n",
		Symbols: []Symbol{{ID: graph.VertexID{1}, Kind: graph.Method, Flags: graph.FlagTest, Line: 1,
			EndLine: 2, Name: "n", Container: "c", Signature: "s", Doc: "d"}},
		Vectors: []Vectors{{Model: "m", Dim: 2, Codes: []int8{-128, 127}}}}
}

// The stored bytes of format 1.
var golden = map[byte]string{
	'Y': "01010704612e676f02676f010000000000000000000000000000000d020102016e016301730164",
	'S': "010000780a",
	'V': "01016d0202807f",
}

func TestStoredFormat(t *testing.T) {
	ref, got := Ref{Slot: 3, Owner: 4}, &Document{}
	rows, err := sample().Rows(ref)
	if err != nil {
		t.Fatal(err)
	}
	for _, r := range rows {
		if text := hex.EncodeToString(r.Value); text != golden[r.Key[0]] || RefOf(r.Key) != ref {
			t.Errorf("row %x is %s, want %s", r.Key, text, golden[r.Key[0]])
		}
		if err := got.Decode(r.Key[0], r.Value); err != nil {
			t.Fatal(err)
		}
	}
	if !reflect.DeepEqual(got, sample()) {
		t.Errorf("decoded %+v", got)
	}
	if err := got.Decode('Y', []byte{2}); !graph.IsKind(err, graph.KindUnsupported) {
		t.Errorf("a newer format: %v", err)
	}
}

func TestExcerptEqualsLines(t *testing.T) {
	for _, width := range []int{0, 63, 100, 1023, 1024, 3000} {
		for _, end := range []string{"", "no line break"} {
			d := &Document{}
			for i := range 40 {
				d.Source += strings.Repeat(string(rune('A'+i)), width) + "\n"
			}
			d.Source += end
			for first := range uint32(44) {
				for _, last := range []uint32{0, first, first + 2, first + 20, 1<<32 - 1} {
					if d.Excerpt(first, last) != d.Lines(first, last) {
						t.Fatalf("width %d: lines %d to %d differ", width, first, last)
					}
				}
			}
		}
	}
}

func TestDecodeCopiesSource(t *testing.T) {
	for _, source := range []string{"x", strings.Repeat("compressible ", 100)} {
		rows, err := (&Document{Source: source}).Rows(Ref{})
		if err != nil {
			t.Fatal(err)
		}
		var d Document
		err = d.Decode(graph.RowSource, rows[1].Value)
		if clear(rows[1].Value); err != nil || d.Source != source {
			t.Errorf("got %q, %v", d.Source, err)
		}
	}
}

func TestLines(t *testing.T) {
	d := &Document{Source: "a\r\n\nc"}
	for span, want := range map[[2]uint32]string{{1, 1}: "a\r\n", {2, 9}: "\nc", {3, 0}: "c",
		{0, 2}: "", {4, 4}: ""} {
		if got := d.Lines(span[0], span[1]); got != want {
			t.Errorf("lines %v are %q, want %q", span, got, want)
		}
	}
	if got := Clip("aé", 2); got != "a" {
		t.Errorf("Clip split a character: %q", got)
	}
}

func FuzzDecode(f *testing.F) {
	for section, text := range golden {
		data, _ := hex.DecodeString(text)
		f.Add(section, data)
	}
	f.Fuzz(func(t *testing.T, section byte, data []byte) {
		d := sample()
		if d.Decode(section, data) != nil {
			return
		}
		for i := range d.Symbols {
			if body := d.Body(&d.Symbols[i]); len(body) > maxBody {
				t.Errorf("body of %d bytes", len(body))
			}
		}
	})
}
