package embed

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/codegraphdb/codegraph/graph"
)

const secret = "sk-secret"

func check(t testing.TB, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func wantError(t *testing.T, err error, kind graph.ErrorKind, text string) {
	t.Helper()
	if err == nil || graph.KindOf(err) != kind || !strings.Contains(err.Error(), text) {
		t.Fatalf("got %v (%v), want %q (%v)", err, graph.KindOf(err), text, kind)
	}
	if strings.Contains(err.Error(), secret) || strings.ContainsAny(err.Error(), "\n\x1b") {
		t.Fatalf("unsafe to log: %q", err)
	}
}

func mustEmbed(t testing.TB, m Model, texts ...string) [][]float32 {
	t.Helper()
	vectors, err := m.Embed(t.Context(), texts)
	if err != nil || len(vectors) != len(texts) {
		t.Fatalf("%d vectors for %d texts: %v", len(vectors), len(texts), err)
	}
	return vectors
}

func dot(a, b []float32) (sum float64) {
	for i := range a {
		sum += float64(a[i]) * float64(b[i])
	}
	return sum
}

// sourceChunks returns real code in pieces of size characters.
func sourceChunks(t testing.TB, size int) (chunks []string) {
	files, err := filepath.Glob("../ingest/*.go")
	check(t, err)
	for _, file := range files {
		data, err := os.ReadFile(file)
		check(t, err)
		for chunk := range slices.Chunk([]rune(string(data)), size) {
			chunks = append(chunks, string(chunk))
		}
	}
	return chunks
}
