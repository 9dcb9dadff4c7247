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
	total := t.weigh(features, w.weights[:len(features)])

	// Each uint64 holds four 16-bit sums: lanes[i][j] has dimensions 16i+j, +4, +8 and +12.
	const nibbles = 0x000f000f000f000f
	var lanes [Dim / 16][4]uint64
	for k, f := range features {
		weight, values := w.weights[k], (*[Dim / 2]byte)(t.row(f.Row)[2*Fields:])
		for i := range lanes {
			x, l := binary.LittleEndian.Uint64(values[8*i:]), &lanes[i]
			l[0] += x & nibbles * weight
			l[1] += x >> 4 & nibbles * weight
			l[2] += x >> 8 & nibbles * weight
			l[3] += x >> 12 & nibbles * weight
		}
	}
	var squares int64
	for d := range uint(Dim) {
		x := 2*int64(uint16(lanes[d/16][d%4]>>(d&12*4))) - 15*total
		out[d] = float32(x)
		squares += x * x
	}
	scale := float32(1 / math.Sqrt(float64(max(squares, 1))))
	for d := range out {
		out[d] *= scale
	}
}

func (t *Table) row(i uint16) *[rowBytes]byte { return (*[rowBytes]byte)(t.rows[int(i)*rowBytes:]) }

// weigh fills in each feature's weight and returns their sum, at most weightBudget.
func (t *Table) weigh(features []Feature, weights []uint64) (total int64) {
	var distinct, factors [Fields]uint64
	for i := range features {
		for field, n := range &features[i].Counts {
			distinct[field] += (uint64(n) + maxCount) / (maxCount + 1) // 1 unless n is 0
		}
	}
	for field, n := range distinct {
		factors[field] = uint64(t.header.ByDistinct[field][min(n, maxDistinct)])
	}
	var sum uint64
	for i := range features {
		row, weight := t.row(features[i].Row), uint64(0)
		for field, n := range &features[i].Counts {
			weight += uint64(binary.LittleEndian.Uint16(row[2*field:])) *
				uint64(t.header.ByCount[field][n&maxCount]) * factors[field]
		}
		weights[i] = weight
		sum += weight
	}
	unit := sum/(weightBudget-maxFeatures/2) + 1 // leaves room for rounding up
	for i := range weights {
		weights[i] = (weights[i] + unit/2) / unit
		total += int64(weights[i])
	}
	return total
}
