package main

import (
	"fmt"
	"math"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/codegraphdb/codegraph/embed"
)

func TestMetrics(t *testing.T) {
	scores := []int{9, 8, 8, 7, 6, 5, 4, 3, 2, 1, 0}
	for answer, want := range map[int]float64{-1: 0, 0: 1, 2: 5.0 / 12, 9: 0.1, 10: 0, 11: 0} {
		if got := reciprocalRank(scores, answer); math.Abs(got-want) > 1e-12 {
			t.Errorf("answer %d: got %v, want %v", answer, got, want)
		}
	}
	coins := slices.Repeat([]float64{0, 1}, 200) // standard error 0.025
	if e := mean(coins); e.Value != 0.5 || math.Abs(e.High-e.Low-2*1.96*0.025) > 0.01 {
		t.Errorf("mean: %v", e)
	}
	if e := ratio(coins, coins); e != (estimate{1, 1, 1}) {
		t.Errorf("the ratio is not paired: %v", e)
	}
	if got := topRows([]int32{1, 0, 5, 3, 5, 3}, 3); !slices.Equal(got, []int{2, 4, 3}) {
		t.Errorf("top rows: %v", got)
	}
}

// BM25 is perfect on this repository, so hybrid search must miss the target.
func TestRepositoryHidesDocsAndReportsMiss(t *testing.T) {
	dir := t.TempDir()
	for extension, format := range map[string]string{
		"go": "package p\n\n// Get fetches hidden go%d. More.\nfunc Get() {\n\tgo%[1]d()\n}\n",
		"py": "def get():\n    '''fetches hidden py%d.\n\n    More.'''\n    py%[1]d()\n",
		"ts": "/**\n * fetches hidden ts%d.\n * @returns x\n */\nfunction get() {\n  ts%[1]d()\n}\n",
	} {
		for i := range 10 {
			file := filepath.Join(dir, fmt.Sprintf("f%d.%s", i, extension))
			if err := os.WriteFile(file, fmt.Appendf(nil, format, i), 0o644); err != nil {
				t.Fatal(err)
			}
		}
	}
	set, err := loadRepository(t.Context(), dir)
	if err != nil {
		t.Fatal(err)
	}
	for _, q := range slices.Concat(set.dev, set.test) {
		word := strings.TrimSuffix(strings.TrimPrefix(q.text, "fetches hidden "), ".")
		text := set.documents[q.answer].Text()
		if !strings.Contains(text, word+"()") || strings.Contains(text, "hidden") {
			t.Errorf("query %q has the answer %q", q.text, text)
		}
	}
	err = report(t.Context(), []*dataset{set}, embed.Builtin())
	if err == nil || !strings.Contains(err.Error(), "miss the target") {
		t.Errorf("got %v, want a miss", err)
	}
}
