package embed

import (
	"context"
	"crypto/sha256"
	"encoding/binary"
	"fmt"
	"math"
	"reflect"
	"strings"
	"sync"
	"testing"
	"unicode/utf8"

	"github.com/codegraphdb/codegraph/graph"
)

// The samples cover the tokenizer, the stemmer and every limit of Symbol.Text.
func TestBuiltinID(t *testing.T) {
	texts := []string{"retry a request after the leader changed",
		"parseHTTPHeader_v2 userIDs IPv6 raftlog zzqxj Größe 读取文件 \xff"}
	stems := strings.Fields(string(builtinFile[len(builtinFile)-100_000:]))
	for i, suffix := range []string{"", "s", "es", "ed", "ing", "ly", "ion", "ation", "ification"} {
		field := func(n int) string { return strings.Join(stems[1000*i+100*n:][:400], suffix+" ") }
		texts = append(texts, Symbol{field(0), field(1), field(2), field(3), field(4), field(5)}.Text())
	}
	h := sha256.New()
	h.Write(builtinFile)
	for _, v := range mustEmbed(t, Builtin(), texts...) {
		check(t, binary.Write(h, binary.LittleEndian, v))
	}
	if id := fmt.Sprintf("builtin-%x", h.Sum(nil)[:6]); id != BuiltinID {
		t.Errorf("the model's vectors changed: BuiltinID must become %q", id)
	}
	if len(builtinFile) > 4<<20 {
		t.Errorf("the table has %d bytes, over 4 MiB", len(builtinFile))
	}
}

func TestBuiltinMatchesSynonyms(t *testing.T) {
	cases := [][2]string{
		{"delete a folder", "removeDir"},
		{"pause for a few seconds", "sleep"},
		{"verify the user's credentials", "checkPassword"},
		{"how many elements are there", "size"},
		{"make a duplicate", "clone"},
		{"shrink a picture", "resize_image"},
	}
	for _, c := range cases {
		for _, other := range cases {
			v := mustEmbed(t, Builtin(), c[0], Symbol{Name: c[1]}.Text(), Symbol{Name: other[1]}.Text())
			if c != other && dot(v[0], v[1]) <= dot(v[0], v[2]) {
				t.Errorf("%q is closer to %s than to %s", c[0], other[1], c[1])
			}
		}
	}
}

func TestBuiltinZeroVector(t *testing.T) {
	for i, v := range mustEmbed(t, Builtin(), "", " {}\n", "zqzqzq", "\xff🦀", Symbol{}.Text()) {
		if len(v) != Builtin().Dim() || dot(v, v) != 0 {
			t.Errorf("text %d has no zero vector", i)
		}
	}
}

func TestBuiltinConcurrent(t *testing.T) {
	texts := sourceChunks(t, 1000)
	want := mustEmbed(t, Builtin(), texts...)
	var wg sync.WaitGroup
	for i := range 4 {
		wg.Go(func() {
			got, err := Builtin().Embed(t.Context(), texts[i:])
			if err != nil || !reflect.DeepEqual(got, want[i:]) {
				t.Errorf("vectors differ between calls: %v", err)
			}
		})
	}
	wg.Wait()
}

func TestBuiltinCanceled(t *testing.T) {
	ctx, cancel := context.WithCancel(t.Context())
	cancel()
	_, err := Builtin().Embed(ctx, []string{"x"})
	wantError(t, err, graph.KindCanceled, "canceled")
}

func FuzzBuiltin(f *testing.F) {
	f.Add("readFile\t\n\t\n\xff")
	f.Add(strings.Repeat("读é x", 1000))
	f.Fuzz(func(t *testing.T, s string) {
		text := Symbol{s, s, s, s, s, s}.Text()
		if len(text) >= 2<<10 || utf8.ValidString(s) && !utf8.ValidString(text) {
			t.Fatalf("bad text %q", text)
		}
		for _, v := range mustEmbed(t, Builtin(), s, text) {
			if n := dot(v, v); math.IsNaN(n) || n != 0 && math.Abs(n-1) > 1e-5 {
				t.Fatalf("squared norm %v", n)
			}
		}
	})
}

// One operation is one symbol with 500 bytes of source.
func BenchmarkBuiltin(b *testing.B) {
	chunks := sourceChunks(b, 500)
	b.ReportAllocs()
	for i := 0; b.Loop(); i++ {
		s := Symbol{Name: "readManifest", Path: "ingest/manifest.go", Body: chunks[i%len(chunks)]}
		if _, err := Builtin().Embed(b.Context(), []string{s.Text()}); err != nil {
			b.Fatal(err)
		}
	}
}
