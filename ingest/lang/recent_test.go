package lang

import (
	"bytes"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"testing"
	"time"
)

// TestRecent edits sources at random, and checks that the trees that are made from earlier ones are
// what parsing the whole text gives (L7).
func TestRecent(t *testing.T) {
	names, _ := filepath.Glob("*.go")
	r := rand.New(rand.NewPCG(1, 1))
	pieces := []string{"}", "{", "\n", "`", "\"", "//", "/*", "*/", "x := f(1)\n", "func g() {}\n",
		")", "if a { b() }\n", "return", "'", "\t", "func() { h() }()\n", "é", ";",
		"type t struct{ a int }\n"}
	spliced, parsed := 0, 0
	p, whole := NewParser(time.Minute), NewParser(time.Minute)
	defer p.Close()
	defer whole.Close()
	for _, name := range names {
		src, err := os.ReadFile(name)
		if err != nil {
			t.Fatal(err)
		}
		p.Recent = NewRecent(1 << 20)
		if _, err := p.Parse(t.Context(), Go, src); err != nil {
			t.Fatal(err)
		}
		good := src
		for range 20 {
			at := r.IntN(len(good))
			if r.IntN(4) > 0 { // where a statement may begin
				at += bytes.IndexByte(good[at:], '\n') + 1
			}
			to := min(len(good), at+max(0, r.IntN(40)-30))
			with := pieces[r.IntN(len(pieces))]
			src := slices.Concat(good[:at], []byte(with), good[to:])
			if slices.ContainsFunc(p.Recent.texts, func(k *recentText) bool { // Parse tries each
				return k.edited(t.Context(), whole, src) != nil
			}) {
				spliced++
			}
			got, err := p.Parse(t.Context(), Go, src)
			if err != nil {
				t.Fatal(err)
			}
			want, err := whole.Parse(t.Context(), Go, src)
			if err != nil {
				t.Fatal(err)
			}
			parsed++
			if got.hasError != want.hasError || !slices.Equal(got.n, want.n) {
				t.Fatalf("%s: %q for %q at %d: another tree", name, with, good[at:to], at)
			}
			if !want.hasError {
				good = src
			}
		}
		if again, err := p.Parse(t.Context(), Go, src); err != nil || again.Len() == 0 {
			t.Errorf("%s: %v", name, err)
		}
	}
	if spliced < parsed/20 || p.Recent.size > 1<<20 {
		t.Errorf("%d of %d texts were parsed in part, %d bytes kept", spliced, parsed, p.Recent.size)
	}
}
