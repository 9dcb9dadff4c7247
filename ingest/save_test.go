package ingest

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"
)

// TestSaveLarge saves a file whose tree a run has ready: twice in the middle, then so that nearly
// all of it begins elsewhere, and compares with clean runs.
func TestSaveLarge(t *testing.T) {
	var b strings.Builder
	b.WriteString("package a\n\n")
	for i := range 8000 {
		fmt.Fprintf(&b, "func f%d(x int) int {\n\treturn f%d(x) + one\n}\n\n", i, (i*7)%8000)
	}
	b.WriteString("var one = f1(2)\n")
	text := b.String()
	if len(text) < large {
		t.Fatalf("a file of %d bytes is not large", len(text))
	}
	root := writeTree(t, map[string]string{"go.mod": "module a\n", "a.go": text})
	said, opts := NewMirror(), Options{Repo: 7, Remember: true, Live: true, FileTime: time.Hour}
	report, err := Run(t.Context(), discover(t, root), opts, said)
	if err != nil {
		t.Fatal(err)
	}
	m := report.Memory
	t.Cleanup(m.Close)
	for _, at := range []int{4000, 4001, 17} {
		head := fmt.Sprintf("func f%d(x int) int {\n", at)
		text = strings.Replace(text, head, head+"\tf9(x)\n", 1)
		if err := os.WriteFile(filepath.Join(root, "a.go"), []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
		edits, err := m.Edits(t.Context(), []string{"a.go"})
		if err != nil || edits == nil || edits.Len() != 1 {
			t.Fatalf("f%d: %v, %v", at, edits, err)
		}
		if err := edits.Put(t.Context(), said); err != nil {
			t.Fatal(err)
		}
		clean := NewMirror()
		if _, err := Run(t.Context(), discover(t, root), Options{Repo: 7, FileTime: time.Hour},
			clean); err != nil {
			t.Fatal(err)
		}
		if diff := said.Differences(clean); len(diff) > 0 {
			t.Errorf("f%d: %v differ", at, diff)
		}
	}
	if n := m.live.run.said.joined; n != 3 {
		t.Errorf("one function was enough %d times, want 3", n)
	}
}
