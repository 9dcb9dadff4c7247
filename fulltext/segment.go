package fulltext

import (
	"math/bits"
	"slices"

	"github.com/cespare/xxhash/v2"
)

// Segment is an immutable inverted index, safe for concurrent use.
type Segment struct {
	params       Params
	hashes       []uint64 // of the terms, sorted
	offsets      []int    // term i has postings[offsets[i]:offsets[i+1]]
	postings     []byte   // per document: uvarint row delta, one byte of weighted count
	lengths      []uint32 // weighted number of words per row
	blockLengths []int64  // sums of 64 lengths
}

// Len returns the number of rows.
func (s *Segment) Len() int { return len(s.lengths) }

// Bytes returns the memory that the segment's arrays occupy.
func (s *Segment) Bytes() int64 {
	words := cap(s.hashes) + cap(s.offsets) + cap(s.blockLengths)
	return int64(8*words + cap(s.postings) + 4*cap(s.lengths))
}

func (s *Segment) list(hash uint64) []byte {
	i, ok := slices.BinarySearch(s.hashes, hash)
	if !ok {
		return nil
	}
	return s.postings[s.offsets[i]:s.offsets[i+1]]
}

// posting decodes the posting at list[i:].
func posting(list []byte, i int) (delta int, count uint64, next int) {
	for shift := uint(0); ; shift, i = shift+7, i+1 {
		delta |= int(list[i]&0x7f) << shift
		if list[i] < 0x80 {
			return delta, uint64(list[i+1]), i + 2
		}
	}
}

// Stats returns the statistics of terms over the rows whose bit is set in live: row r is bit r%64
// of live[r/64]. Missing words count as zero, so a nil bitmap selects nothing.
func (s *Segment) Stats(terms []string, live []uint64) Stats {
	stats := Stats{Freq: make([]int64, len(terms))}
	for block, set := range live[:min(len(live), len(s.blockLengths))] {
		all := ^uint64(0) >> max(0, (block+1)*64-s.Len())
		set &= all
		stats.Docs += int64(bits.OnesCount64(set))
		if set == all {
			stats.Length += s.blockLengths[block]
			continue
		}
		for ; set != 0; set &= set - 1 {
			stats.Length += int64(s.lengths[block*64+bits.TrailingZeros64(set)])
		}
	}
	for t, term := range terms {
		list := s.list(xxhash.Sum64String(term))
		for i, row := 0, 0; i < len(list); {
			delta, _, next := posting(list, i)
			if i, row = next, row+delta; row>>6 >= len(live) {
				break
			}
			stats.Freq[t] += int64(live[row>>6] >> (row & 63) & 1)
		}
	}
	return stats
}

// Score writes every row's score to scores, which must have length Len. A score is positive if the
// row contains a term of the query and zero otherwise.
func (s *Segment) Score(q *Query, scores []int32) {
	clear(scores)
	// k1 * (1 - b + b*length/average) = base + slope*length, with fractionBits binary places.
	k1, b := uint64(s.params.K1), uint64(min(s.params.B, 100))
	base := k1 * (100 - b) << fractionBits / 100
	slope := k1 * b << (2 * fractionBits) / 100 / q.averageLength
	for _, term := range q.terms {
		list := s.list(term.hash)
		for i, row := 0, 0; i < len(list); {
			delta, count, next := posting(list, i)
			i, row = next, row+delta
			score := term.weight
			if !term.exact {
				count <<= fractionBits
				score = max(1, score*count/(count+base+slope*uint64(s.lengths[row])))
			}
			scores[row] += int32(score)
		}
	}
}
