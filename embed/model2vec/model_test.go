package model2vec

import (
	"bytes"
	"errors"
	"math"
	"os"
	"strings"
	"testing"
)

// tiny returns a model saved by the Python library. With its weights and mapping, the tokens are
// read (3, 0), file (0, 4), ##s (-0.5, 0), "." (30, 0) and the added token c++ (0, 200).
func tiny(t testing.TB) (tokenizer, tensors []byte) {
	tokenizer, err1 := os.ReadFile("testdata/tiny/" + TokenizerFile)
	tensors, err2 := os.ReadFile("testdata/tiny/" + TensorFile)
	if err := errors.Join(err1, err2); err != nil {
		t.Fatal(err)
	}
	return tokenizer, tensors
}

func parseEdited(t *testing.T, from, to string) (*Model, error) {
	tokenizer, tensors := tiny(t)
	edit := func(b []byte) []byte { return bytes.Replace(b, []byte(from), []byte(to), 1) }
	return parse(edit(tokenizer), edit(tensors))
}

func TestSum(t *testing.T) {
	m, err := parse(tiny(t))
	if err != nil {
		t.Fatal(err)
	}
	for text, want := range map[string][2]float32{
		"": {}, "reader [UNK]": {}, "RÉAD\tfi\x00les": {2.5, 4}, "file.read": {33, 4},
		"read C++": {3, 200}, "文file": {0, 4}, strings.Repeat("read ", 600): {3 * maxTokens, 0},
	} {
		var got [2]float32
		if m.Sum(text, got[:]); got != want {
			t.Errorf("%.30q: got %v, want %v", text, got, want)
		}
	}
	for from, to := range map[string]string{"read": "load", "\x00\x42": "\x00\x43"} {
		if other, err := parseEdited(t, from, to); err != nil || other.Hash() == m.Hash() {
			t.Errorf("the hash ignores %q: %v", from, err)
		}
	}
}

func TestBadModels(t *testing.T) {
	for _, c := range [][3]string{
		{"WordPiece", "Unigram", `unsupported tokenizer "Unigram": only WordPiece`},
		{"WordPiece", "BPE", `unsupported tokenizer "BPE"`},
		{"BertNormalizer", "Precompiled", "unsupported normalizer"},
		{"BertPreTokenizer", "ByteLevel", "unsupported pre-tokenizer"},
		{`"read":`, `"extra":99,"read":`, "100 tokens"},
		{"embeddings", "attentions", "without a tensor"},
		{"F16", "C64", "unsupported type"},
		{"[4,2]", "[4,3]", "wrong shape"},
		{"[4,2]", "[0,2]", "empty"},
		{"[4,2]", "[2,4]", "row 2 of 2"},
		{"\x00\x42", "\x00\x7e", "NaN"},
	} {
		if _, err := parseEdited(t, c[0], c[1]); err == nil || !strings.Contains(err.Error(), c[2]) {
			t.Errorf("%q: got %v, want %q", c[1], err, c[2])
		}
	}
	tokenizer, tensors := tiny(t)
	for n := range tensors {
		if _, err := parse(tokenizer, tensors[:n]); err == nil {
			t.Errorf("accepted the first %d bytes", n)
		}
	}
}

func FuzzModel(f *testing.F) {
	tokenizer, tensors := tiny(f)
	f.Add(tokenizer, tensors, "Reads c++ files. \xff")
	f.Fuzz(func(t *testing.T, tokenizer, tensors []byte, text string) {
		m, err := parse(tokenizer, tensors)
		if err != nil {
			return
		}
		out := make([]float32, m.Dim())
		m.Sum(text, out)
		for _, x := range out {
			if math.IsNaN(float64(x)) || math.IsInf(float64(x), 0) {
				t.Fatalf("vector %v", out)
			}
		}
	})
}
