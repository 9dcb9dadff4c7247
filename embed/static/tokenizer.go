package static

import (
	"strings"

	"github.com/cespare/xxhash/v2"

	"github.com/codegraphdb/codegraph/fulltext/token"
)

// The fields of a symbol's text, in order. Any other text, such as a query, is all Prose.
const (
	Name = iota
	Container
	Prose
	Signature
	Path
	Body
	Fields
)

// Separator stands between fields.
const Separator = "\t\n"

// Buckets is the number of rows that stems outside the vocabulary are hashed to.
const Buckets = 1024

const (
	maxCount     = 15
	maxFeatures  = 512
	maxTextBytes = 16 << 10
	minPiece     = 3
	maxPiece     = 14
	cacheSize    = 1 << 13
)

// Vocabulary maps stems to rows.
type Vocabulary map[string]uint16

// NewVocabulary numbers distinct stems from Buckets on.
func NewVocabulary(stems []string) Vocabulary {
	v := make(Vocabulary, len(stems))
	for i, stem := range stems {
		v[stem] = uint16(Buckets + i)
	}
	return v
}

// Feature counts the occurrences of a row in each field.
type Feature struct {
	Row    uint16
	Counts [Fields]uint8
}

// Tokenizer turns texts into features. It is not safe for concurrent use.
type Tokenizer struct {
	identifiers *token.Cache
	rows        []uint32         // of one field
	members     [Fields][]uint16 // the features that occur in each field
	vocabulary  Vocabulary
	scanner     token.Scanner
	features    []Feature
	position    []uint16 // by row: 1 + index in features
	cache       [cacheSize]wordRows
}

// wordRows has a word's own row, or its bucket and the known words it is made of.
type wordRows struct {
	word    [24]byte
	size, n uint8
	rows    [3]uint16
}

// NewTokenizer returns a tokenizer for v.
func NewTokenizer(v Vocabulary) *Tokenizer {
	return &Tokenizer{vocabulary: v, identifiers: new(token.Cache),
		position: make([]uint16, Buckets+len(v))}
}

// Features returns the features of text, or none if it has no known word. The next call overwrites
// the result.
func (t *Tokenizer) Features(text string) []Feature {
	t.features = t.features[:0]
	for field, part := range splitFields(text[:min(len(text), maxTextBytes)]) {
		t.rows = t.identifiers.Append(t.rows[:0], part, t.appendRows)
		t.count(field)
	}
	known := false
	for _, f := range t.features {
		t.position[f.Row] = 0
		known = known || f.Row >= Buckets
	}
	if !known {
		return nil
	}
	return t.features
}

func splitFields(text string) (fields [Fields]string) {
	rest, ok := text, false
	for i := range Body {
		if fields[i], rest, ok = strings.Cut(rest, Separator); !ok {
			return [Fields]string{Prose: text}
		}
	}
	fields[Body] = rest
	return fields
}

// count adds t.rows to the features.
func (t *Tokenizer) count(field int) {
	features, members := t.features, t.members[field][:0]
	for _, row := range t.rows {
		at := &t.position[row]
		if *at == 0 {
			if len(features) == maxFeatures {
				continue
			}
			features = append(features, Feature{Row: uint16(row)})
			*at = uint16(len(features))
		}
		n := &features[*at-1].Counts[field]
		if *n == 0 {
			members = append(members, *at-1)
		}
		*n = min(*n+1, maxCount)
	}
	t.features, t.members[field] = features, members
}

func (t *Tokenizer) appendRows(rows []uint32, text string) []uint32 {
	s := &t.scanner
	for s.Reset(text); s.Next(); {
		for i := range s.Words() {
			w := t.lookup(s.Word(i))
			for _, row := range w.rows[:w.n] {
				rows = append(rows, uint32(row))
			}
		}
	}
	return rows
}

func (t *Tokenizer) lookup(word []byte) *wordRows {
	word = word[:min(len(word), len(wordRows{}.word))]
	w := &t.cache[xxhash.Sum64(word)%cacheSize]
	if string(w.word[:w.size]) != string(word) {
		*w = t.vocabulary.resolve(word)
	}
	return w
}

func (v Vocabulary) resolve(word []byte) (w wordRows) {
	var buf [len(w.word)]byte
	stem := func(word []byte) []byte { return token.Stem(append(buf[:0], word...)) }
	w.size, w.n = uint8(copy(w.word[:], word)), 1
	if row, ok := v[string(stem(word))]; ok {
		w.rows[0] = row
		return w
	}
	w.rows[0] = uint16(xxhash.Sum64(stem(word)) % Buckets)
	// Add the longest known prefix and suffix: "raftlog" is raft and log.
	for n := min(len(word)-1, maxPiece); n >= minPiece; n-- {
		if row, ok := v[string(stem(word[:n]))]; ok {
			w.rows[w.n], w.n, word = row, w.n+1, word[n-1:]
			break
		}
	}
	for n := min(len(word), maxPiece); n >= minPiece; n-- {
		if row, ok := v[string(stem(word[len(word)-n:]))]; ok {
			w.rows[w.n], w.n = row, w.n+1
			break
		}
	}
	return w
}
