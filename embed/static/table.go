package static

import (
	"encoding/binary"
	"errors"
	"math"
	"strings"
	"sync"
)

// Dim is the number of dimensions of a vector.
const Dim = 256

const (
	magic       = "cgembed1"
	maxDistinct = 127
	rowBytes    = 2*Fields + Dim/2
	// weightBudget bounds the sum of a text's weights, so that sums of nibbles fit in 16 bits.
	weightBudget = math.MaxUint16 / 15
)

type header struct {
	Magic      [len(magic)]byte
	Rows       uint32
	ByCount    [Fields][maxCount + 1]uint16
	ByDistinct [Fields][maxDistinct + 1]uint16
}

// Table is a parsed model, safe for concurrent use.
type Table struct {
	header  header
	rows    []byte
	workers sync.Pool
}

// worker is the scratch space of one call of Embed.
type worker struct {
	sums sums // first, for alignment
	*Tokenizer
	weights [maxFeatures]uint64
}

// Parse reads a table file. The table refers to data, which must not change.
func Parse(data []byte) (*Table, error) {
	t := &Table{}
	n, err := binary.Decode(data, binary.LittleEndian, &t.header)
	if err != nil || string(t.header.Magic[:]) != magic || t.header.Rows > math.MaxUint16 {
		return nil, errors.New("invalid embedding table header")
	}
	rows := int(t.header.Rows)
	if data = data[n:]; len(data) < rows*rowBytes {
		return nil, errors.New("truncated embedding table")
	}
	t.rows = data[:rows*rowBytes]
	stems := strings.Split(string(data[len(t.rows):]), "\n")
	vocabulary := NewVocabulary(stems)
	if len(vocabulary) != len(stems) || Buckets+len(stems) != rows {
		return nil, errors.New("the embedding table's vocabulary does not match its rows")
	}
	t.workers.New = func() any { return &worker{Tokenizer: NewTokenizer(vocabulary)} }
	return t, nil
}

// Embed writes the unit vector of text to out, or zeros if text has no known word.
func (t *Table) Embed(text string, out *[Dim]float32) {
	w := t.workers.Get().(*worker)
	defer t.workers.Put(w)
	features := w.Features(text)
	if len(features) == 0 {
		clear(out[:])
		return
	}
	total := t.weigh(w, features)
	w.sums = sums{}
	for i, f := range features {
		addRow(&w.sums, (*[Dim / 2]byte)(t.row(f.Row)[2*Fields:]), w.weights[i])
	}
	var squares int64
	center := func(sum uint64) float32 {
		x := 2*int64(uint16(sum)) - 15*total
		squares += x * x
		return float32(x)
	}
	for i := range Dim / 16 {
		o := (*[16]float32)(out[16*i:])
		for j := range 4 {
			s := w.sums[j][i]
			o[j], o[j+4], o[j+8], o[j+12] = center(s), center(s>>16), center(s>>32), center(s>>48)
		}
	}
	scale := float32(1 / math.Sqrt(float64(max(squares, 1))))
	for d := range out {
		out[d] *= scale
	}
}

func (t *Table) row(i uint16) *[rowBytes]byte { return (*[rowBytes]byte)(t.rows[int(i)*rowBytes:]) }

// weigh fills in each feature's weight and returns their sum, at most weightBudget.
func (t *Table) weigh(w *worker, features []Feature) (total int64) {
	weights, sum := w.weights[:len(features)], uint64(0)
	clear(weights)
	for field, members := range &w.members {
		factor := uint64(t.header.ByDistinct[field][min(len(members), maxDistinct)])
		for _, i := range members {
			f := &features[i]
			weight := uint64(binary.LittleEndian.Uint16(t.row(f.Row)[2*field:])) *
				uint64(t.header.ByCount[field][f.Counts[field]]) * factor
			weights[i] += weight
			sum += weight
		}
	}
	unit := sum/(weightBudget-maxFeatures/2) + 1 // leaves room for rounding up
	for i := range weights {
		weights[i] = (weights[i] + unit/2) / unit
		total += int64(weights[i])
	}
	return total
}
