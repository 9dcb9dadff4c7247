//go:build embedserver

package embed

import (
	"bytes"
	"encoding/json"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/codegraphdb/codegraph/graph"
)

func reference(t *testing.T, texts []string, args ...string) (vectors map[string][][]float32) {
	t.Helper()
	input, err := json.Marshal(texts)
	check(t, err)
	cmd := exec.CommandContext(t.Context(), os.Getenv("CODEGRAPH_TEST_PYTHON"),
		append([]string{"testdata/reference.py"}, args...)...)
	cmd.Stdin, cmd.Stderr = bytes.NewReader(input), os.Stderr
	output, err := cmd.Output()
	if err != nil {
		t.Fatalf("%v (run make test-embed-server)", err)
	}
	check(t, json.Unmarshal(output, &vectors))
	return vectors
}

func compare(t *testing.T, m Model, texts []string, want [][]float32, least float64) {
	t.Helper()
	for i, got := range mustEmbed(t, m, texts...) {
		normalize(want[i])
		if c := dot(got, want[i]); c < least && !slices.Equal(got, want[i]) {
			t.Errorf("cosine %f for %.80q", c, texts[i])
		}
	}
}

func TestRealServer(t *testing.T) {
	base := os.Getenv("CODEGRAPH_TEST_EMBED_URL")
	m, err := Open(t.Context(), "openai:all-MiniLM-L6-v2@"+base, Options{})
	check(t, err)
	if m.ID() != "openai:all-MiniLM-L6-v2:384" {
		t.Fatalf("ID = %s", m.ID())
	}
	texts := sourceChunks(t, 100)[:batchSize+8]
	compare(t, m, texts, reference(t, texts, "minilm")["minilm"], 0.9999)

	// One token per byte exceeds the server's 512 tokens, which fails the whole request.
	got := mustEmbed(t, m, texts[0], strings.Repeat("{}", 1<<20), "", "\xff\x00 x")
	if dot(got[0], mustEmbed(t, m, texts[0])[0]) < 0.9999 || dot(got[1], got[1]) < 0.9999 {
		t.Error("an oversized input damaged its batch")
	}
	_, err = Open(t.Context(), "openai:all-MiniLM-L6-v2@"+base+"/wrong", Options{})
	wantError(t, err, graph.KindNotFound, "base URL")
}

func TestRealModel2Vec(t *testing.T) {
	texts := append(sourceChunks(t, 400), "", "🦀", "Ünïcödé café İstanbul ΟΔΟΣ Straße",
		"读取文件 ファイル 파일", "a\x00b\u200bc\u00a0d\u0085e\vf — “g”…", "x [CLS] y[SEP] [UNK] [mask]",
		strings.Repeat("a", 101)+" b", strings.Repeat("a ", 500)+strings.Repeat("b ", 500))
	dir := t.TempDir()
	want := reference(t, texts, "model2vec", dir)
	for _, name := range []string{"float32", "float16", "int8", "mapped"} {
		t.Run(name, func(t *testing.T) {
			m, err := Open(t.Context(), "model2vec:"+filepath.Join(dir, name), Options{})
			check(t, err)
			compare(t, m, texts, want[name], 0.99999)
		})
	}
}

func TestRealHubTransformerIsRefused(t *testing.T) {
	_, err := Open(t.Context(), "model2vec:sentence-transformers/all-MiniLM-L6-v2",
		Options{CacheDir: t.TempDir()})
	wantError(t, err, graph.KindUnsupported, "OpenAI-compatible endpoint")
}
