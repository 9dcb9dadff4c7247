package lang

import (
	"os"
	"path/filepath"
	"reflect"
	"testing"
	"time"
)

// keptTrees keeps trees in memory, or what a test makes of them.
type keptTrees struct {
	packed map[TreeKey][]byte
	got    int
	change func([]byte) []byte
}

func (k *keptTrees) Get(key TreeKey) []byte {
	b := k.packed[key]
	if b != nil {
		k.got++
	}
	if k.change != nil && b != nil {
		return k.change(b)
	}
	return b
}

func (k *keptTrees) Put(key TreeKey, packed []byte) { k.packed[key] = packed }

// TestPacked checks that a tree that was kept is the one that was parsed, also if what was kept is
// damaged.
func TestPacked(t *testing.T) {
	kept := &keptTrees{packed: map[TreeKey][]byte{}}
	p := NewParser(time.Minute)
	defer p.Close()
	again := NewParser(time.Minute)
	again.Trees = kept
	defer again.Close()
	files, err := filepath.Glob("../testdata/*.txt")
	if err != nil || len(files) == 0 {
		t.Fatalf("texts: %v, %v", files, err)
	}
	for _, name := range files {
		src, err := os.ReadFile(name)
		if err != nil {
			t.Fatal(err)
		}
		src = src[:min(len(src), 4000)]
		for g := range grammars {
			want, err := p.parseWhole(t.Context(), g, src)
			if err != nil {
				t.Fatal(err)
			}
			for _, change := range []func([]byte) []byte{nil, nil,
				func(b []byte) []byte { return b[:len(b)/2] },
				func(b []byte) []byte { return append([]byte{0xff, 0xff, 0xff}, b...) },
			} {
				kept.change = change
				got, err := again.parseWhole(t.Context(), g, src)
				if err != nil || !reflect.DeepEqual(got.n, want.n) || got.Result() != want.Result() {
					t.Fatalf("%s, grammar %d: another tree, %v", name, g, err)
				}
			}
		}
	}
	if want := len(files) * int(grammars) * 3; kept.got != want {
		t.Errorf("%d trees were asked for, want %d", kept.got, want)
	}
}
