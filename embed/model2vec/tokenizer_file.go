package model2vec

import (
	"encoding/json"
	"errors"
	"fmt"
)

// tokenizerFile is the part of a Hugging Face tokenizer.json that affects static models.
type tokenizerFile struct {
	Added        []addedToken `json:"added_tokens"`
	Normalizer   normalizer
	PreTokenizer struct{ Type string } `json:"pre_tokenizer"`
	Model        struct {
		Type     string
		Unknown  string `json:"unk_token"`
		Prefix   string `json:"continuing_subword_prefix"`
		MaxChars int    `json:"max_input_chars_per_word"`
		Vocab    json.RawMessage
	}
}

func parseTokenizer(data []byte) (*tokenizer, error) {
	var f tokenizerFile
	if err := json.Unmarshal(data, &f); err != nil {
		return nil, err
	}
	n := &f.Normalizer
	for n.Type == "Sequence" && len(n.Normalizers) == 1 {
		n = &n.Normalizers[0]
	}
	for _, part := range [][3]string{
		{"tokenizer", f.Model.Type, "WordPiece"},
		{"normalizer", n.Type, "BertNormalizer"},
		{"pre-tokenizer", f.PreTokenizer.Type, "BertPreTokenizer"},
	} {
		if part[1] != part[2] {
			return nil, fmt.Errorf("%w %s %.40q: only %s is supported",
				ErrUnsupported, part[0], part[1], part[2])
		}
	}
	t := &tokenizer{normalizer: *n, prefix: f.Model.Prefix, maxChars: f.Model.MaxChars, unknown: -1}
	if err := json.Unmarshal(f.Model.Vocab, &t.vocabulary); err != nil {
		return nil, fmt.Errorf("vocabulary: %w", err)
	}
	if t.maxChars < 1 || t.maxChars > 1000 || len(t.prefix) > 16 {
		return nil, errors.New("invalid word length or subword prefix")
	}
	if id, ok := t.vocabulary[f.Model.Unknown]; ok {
		t.unknown = int(id)
	}
	for _, id := range t.vocabulary {
		t.size = max(t.size, int(id)+1)
	}
	for _, a := range f.Added {
		t.size = max(t.size, int(a.ID)+1)
		if a.Normalized {
			a.Content = n.apply(a.Content)
			t.normalized.add(a)
		} else {
			t.raw.add(a)
		}
	}
	return t, nil
}
