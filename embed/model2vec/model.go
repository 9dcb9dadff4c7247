package model2vec

import (
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"fmt"
	"os"
	"path/filepath"
)

// The files of a model, and the size limit of each.
const (
	TokenizerFile = "tokenizer.json"
	TensorFile    = "model.safetensors"
	MaxFileBytes  = 512 << 20
)

// ErrUnsupported marks a model that may be valid but needs a feature this package lacks.
var ErrUnsupported = errors.New("unsupported")

// Model is a loaded model, safe for concurrent use.
type Model struct {
	tokenizer *tokenizer
	dim       int
	values    []float32
	tokens    []tokenRow
	hash      string
}

type tokenRow struct {
	start  int // in values
	weight float32
}

// Load reads the model in dir.
func Load(dir string) (*Model, error) {
	tokenizer, err := readFile(filepath.Join(dir, TokenizerFile))
	if err != nil {
		return nil, err
	}
	tensors, err := readFile(filepath.Join(dir, TensorFile))
	if err != nil {
		return nil, err
	}
	return parse(tokenizer, tensors)
}

func readFile(path string) ([]byte, error) {
	info, err := os.Stat(path)
	if err != nil {
		return nil, err
	}
	if !info.Mode().IsRegular() || info.Size() > MaxFileBytes {
		return nil, fmt.Errorf("%s is not a regular file of at most %d bytes", path, MaxFileBytes)
	}
	return os.ReadFile(path)
}

func parse(tokenizer, tensors []byte) (*Model, error) {
	t, err := parseTokenizer(tokenizer)
	if err != nil {
		return nil, fmt.Errorf("%s: %w", TokenizerFile, err)
	}
	m := &Model{tokenizer: t}
	if err := m.loadTensors(tensors); err != nil {
		return nil, fmt.Errorf("%s: %w", TensorFile, err)
	}
	a, b := sha256.Sum256(tokenizer), sha256.Sum256(tensors)
	sum := sha256.Sum256(append(a[:], b[:]...))
	m.hash = hex.EncodeToString(sum[:12])
	return m, nil
}

func (m *Model) loadTensors(data []byte) error {
	file, err := parseSafetensors(data)
	if err != nil {
		return err
	}
	name := "embeddings"
	if _, ok := file.tensors[name]; !ok {
		name = "embedding.weight" // as sentence-transformers saves it
	}
	if _, ok := file.tensors[name]; !ok {
		return fmt.Errorf("%w model without a tensor \"embeddings\": "+
			"serve a transformer through an OpenAI-compatible endpoint", ErrUnsupported)
	}
	values, err1 := file.read(name, 2)
	weights, err2 := file.read("weights", 1)
	mapping, err3 := file.read("mapping", 1)
	if err := errors.Join(err1, err2, err3); err != nil {
		return err
	}
	rows, size := file.tensors[name].Shape[0], m.tokenizer.size
	if mapping == nil && rows != size || mapping != nil && len(mapping) != size ||
		weights != nil && len(weights) != size {
		return fmt.Errorf("the tensors do not match the tokenizer's %d tokens", size)
	}
	m.values, m.dim, m.tokens = values, len(values)/rows, make([]tokenRow, size)
	for id := range m.tokens {
		t := tokenRow{id * m.dim, 1}
		if mapping != nil {
			if mapping[id] < 0 || float64(mapping[id]) >= float64(rows) {
				return fmt.Errorf("token %d is mapped to row %v of %d", id, mapping[id], rows)
			}
			t.start = int(mapping[id]) * m.dim
		}
		if weights != nil {
			t.weight = weights[id]
		}
		m.tokens[id] = t
	}
	return nil
}

// Dim returns the length of a vector.
func (m *Model) Dim() int { return m.dim }

// Hash returns a digest of the model's files.
func (m *Model) Hash() string { return m.hash }

// Sum adds the vectors of the first 512 known tokens of text to out, which has length Dim.
func (m *Model) Sum(text string, out []float32) {
	for _, id := range m.tokenizer.encode(text) {
		t := m.tokens[id]
		for d, x := range m.values[t.start:][:len(out)] {
			out[d] += float32(x * t.weight) // the conversion prevents a fused multiply-add
		}
	}
}
