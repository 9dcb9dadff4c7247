package vector

import (
	"encoding/binary"

	"github.com/codegraphdb/codegraph/vector/kernel"
)

const (
	// entryZero is the table entry for a partial dot product of zero.
	entryZero = kernel.MaxEntry / 2
	// fraction is the fixed-point scale of values measured in table steps.
	fraction = 256
)

// estimator predicts scores from 1-bit codes. The estimate of a row is the dot product of the
// rotated query with the signs of the rotated row, summed from a table four dimensions at a time.
type estimator struct {
	table   []byte // 16 entries per four dimensions
	squares int64  // squared length of the rotated query, scaled like the table times fraction
}

// prepare fills the table. rotated is scratch space of codeBits values.
func (e *estimator) prepare(codes []int8, rotated []int32) {
	rotate(rotated, codes)
	peak := int64(1)
	for v := rotated; len(v) >= 4; v = v[4:] {
		peak = max(peak, abs(v[0])+abs(v[1])+abs(v[2])+abs(v[3]))
	}
	scale := (entryZero * fraction << 40) / peak
	scaled := func(x int32) int64 { return int64(x) * scale / (1 << 40) }
	e.table, e.squares = resize(e.table, 4*len(rotated)), 0
	for v, entries := rotated, e.table; len(v) >= 4; v, entries = v[4:], entries[16:] {
		a, b, c, d := scaled(v[0]), scaled(v[1]), scaled(v[2]), scaled(v[3])
		e.squares += a*a + b*b + c*c + d*d
		for i, high := range [4]int64{d + c, d - c, c - d, -c - d} {
			high += entryZero*fraction + fraction/2
			entry := func(low int64) uint32 { return uint32(high+low) / fraction }
			binary.LittleEndian.PutUint32(entries[4*i:],
				entry(b+a)|entry(b-a)<<8|entry(a-b)<<16|entry(-a-b)<<24)
		}
	}
}

// groups returns the number of table entries summed in an estimate.
func (e *estimator) groups() int { return len(e.table) / 16 }

// cutoff returns the estimate that lies margin hundredths of a standard deviation below the one
// expected of a row with the given score.
//
// Under a random rotation to n dimensions, the estimate for a unit query at cosine c has mean
// c*sqrt(2n/pi) and variance 1-(2+c*c)/pi. Rounding adds a variance of 1/12 per table entry.
func (e *estimator) cutoff(score int32, margin int) int16 {
	if score <= 0 {
		return 0 // zero rows can qualify, and their signs mean nothing
	}
	overPi := func(x int64) int64 { return x * 113 / 355 }
	c, groups := int64(score), int64(e.groups())
	mean := c * sqrt(overPi(8*groups*e.squares)) / ScoreOne
	variance := e.squares - overPi(e.squares*(2*ScoreOne+c*c/ScoreOne)/ScoreOne) +
		groups*fraction*fraction/12
	return int16(max(0, groups*entryZero+(mean-sqrt(variance)*int64(margin)/100)/fraction))
}

func abs(x int32) int64 { return max(int64(x), -int64(x)) }
