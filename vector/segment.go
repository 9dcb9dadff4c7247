package vector

import (
	"fmt"
	"math"
	"runtime"
	"slices"
	"unsafe"

	"github.com/codegraphdb/codegraph/vector/kernel"
)

// Segment is an immutable set of rows, safe for concurrent use. Its memory is released after it
// becomes unreachable.
type Segment struct {
	dim      int
	stride   int     // dim padded for the kernels
	signs    []byte  // 1-bit codes, in the blocks that kernel.Set.Scan reads
	codes    []int8  // stride values per row
	inverses []int64 // inverse norm per row
	keys     []uint64
}

// NewSegment copies len(keys) rows of dim codes each. Keys break ties between equal scores.
// The code -128, which Quantize never produces, is read as -127.
func NewSegment(dim int, keys []uint64, codes []int8) (*Segment, error) {
	if err := checkDim(dim); err != nil {
		return nil, err
	}
	rows := len(keys)
	if rows > math.MaxInt32 {
		return nil, fmt.Errorf("segment has %d rows, the limit is %d", rows, math.MaxInt32)
	}
	if len(codes) != rows*dim {
		return nil, fmt.Errorf("segment has %d codes, want %d rows of %d", len(codes), rows, dim)
	}
	s := &Segment{dim: dim, stride: roundUp(dim, kernel.Align)}
	memory, err := newArena(s, int(SegmentBytes(dim, rows)))
	if err != nil {
		return nil, err
	}
	s.signs = carve[byte](&memory, wordCount(rows)*blockBytes(dim))
	s.codes = carve[int8](&memory, rows*s.stride)
	s.inverses = carve[int64](&memory, rows)
	s.keys = carve[uint64](&memory, rows)
	copy(s.keys, keys)
	rotated := make([]int32, codeBits(dim))
	for row := range rows {
		s.inverses[row] = loadCodes(s.padded(row), codes[row*dim:][:dim])
		rotate(rotated, s.padded(row))
		packSigns(s.blocksFrom(row / kernel.BlockRows)[kernel.Lane(row):], rotated)
	}
	return s, nil
}

// packSigns writes one row's lane of a block. A bit is set for a negative component.
func packSigns(lane []byte, rotated []int32) {
	for j := range len(rotated) / 8 {
		v := (*[8]int32)(rotated[8*j:])
		lane[j*kernel.BlockRows] = byte(v[0]>>31&1 | v[1]>>31&2 | v[2]>>31&4 | v[3]>>31&8 |
			v[4]>>31&16 | v[5]>>31&32 | v[6]>>31&64 | v[7]>>31&128)
	}
}

// SegmentBytes returns the memory that a segment of this shape occupies.
func SegmentBytes(dim, rows int) int64 {
	const keyAndNorm = 16
	return int64(wordCount(rows))*int64(blockBytes(dim)) +
		int64(rows)*int64(roundUp(dim, kernel.Align)+keyAndNorm)
}

func blockBytes(dim int) int { return codeBits(dim) / 8 * kernel.BlockRows }

// Len returns the number of rows.
func (s *Segment) Len() int { return len(s.keys) }

// Bytes returns the memory that the segment occupies.
func (s *Segment) Bytes() int64 { return SegmentBytes(s.dim, s.Len()) }

// Key returns the key of row i.
func (s *Segment) Key(i int) uint64 {
	defer runtime.KeepAlive(s)
	return s.keys[i]
}

// Row returns a copy of the codes of row i.
func (s *Segment) Row(i int) []int8 {
	defer runtime.KeepAlive(s)
	return slices.Clone(s.padded(i)[:s.dim])
}

// Score returns the cosine of the query and a row, times ScoreOne. A query of another dimension
// scores 0.
func (s *Segment) Score(q *Query, row int) int32 {
	if q.dim != s.dim {
		return 0
	}
	defer runtime.KeepAlive(s)
	inverse := s.inverses[row] // checks the bounds, which the kernel does not
	w := searchers.Get().(*searcher)
	defer searchers.Put(w)
	w.rows[0] = uint32(row)
	kernels.Dots(w.scores[:1], q.codes, s.codes, w.rows[:1])
	return cosine(w.scores[0], inverse, q.inverse)
}

// point is a padded vector with its inverse norm.
type point struct {
	codes   []int8
	inverse int64
}

func (s *Segment) point(row uint32) point { return point{s.padded(int(row)), s.inverses[row]} }

// scoreRows returns the scores of rows against p, stored in buffer.
func (s *Segment) scoreRows(buffer []int32, p point, rows []uint32) []int32 {
	scores := buffer[:len(rows)]
	kernel.Prefetch(unsafe.Pointer(unsafe.SliceData(s.inverses)), 8, rows)
	kernels.Dots(scores, p.codes, s.codes, rows)
	for i, row := range rows {
		scores[i] = cosine(scores[i], s.inverses[row], p.inverse)
	}
	return scores
}

func (s *Segment) padded(row int) []int8 { return s.codes[row*s.stride:][:s.stride] }

func (s *Segment) blocksFrom(block int) []byte { return s.signs[block*blockBytes(s.dim):] }
