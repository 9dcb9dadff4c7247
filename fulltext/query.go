package fulltext

import (
	"fmt"
	"math/bits"
	"strings"

	"github.com/cespare/xxhash/v2"
)

// ScoreOne is 1.0 in fixed point. A term adds at most its inverse document frequency in bits.
const ScoreOne = 1 << scoreBits

const (
	scoreBits    = 16
	fractionBits = 20
	maxDocs      = 1 << 40 // keeps the arithmetic from overflowing
)

// Stats are the collection statistics of BM25. They add up over segments and shards.
type Stats struct {
	Docs, Length int64   // the number of documents and their total length
	Freq         []int64 // per term, the number of documents that contain it
}

// Add adds the statistics of the same terms in other documents. The zero value is an empty sum.
func (s *Stats) Add(other Stats) {
	s.Docs += other.Docs
	s.Length += other.Length
	for i, n := range other.Freq {
		if i == len(s.Freq) {
			s.Freq = append(s.Freq, 0)
		}
		s.Freq[i] += n
	}
}

// Query is a list of weighted terms. It is immutable.
type Query struct {
	terms         []weightedTerm
	averageLength uint64 // with fractionBits binary places
}

type weightedTerm struct {
	hash, weight uint64
	exact        bool
}

// NewQuery weights the result of Terms by the statistics of the whole collection. It rejects
// statistics that no collection can have.
func NewQuery(terms []string, global Stats) (*Query, error) {
	if global.Docs == 0 && len(global.Freq) == 0 { // the sum over no segments
		global.Freq = make([]int64, len(terms))
	}
	if err := validate(terms, global); err != nil {
		return nil, err
	}
	docs, length := uint64(max(global.Docs, 1)), uint64(global.Length)
	q := &Query{averageLength: min(max(length/docs, 1), 1<<32)<<fractionBits +
		length%docs<<fractionBits/docs}
	var total uint64
	for i, term := range terms {
		t := weightedTerm{hash: xxhash.Sum64String(term), exact: strings.HasPrefix(term, exactMark)}
		if !t.exact {
			// log(1 + (N - n + 0.5) / (n + 0.5))
			t.weight = max(1, log2(2*docs+2)-log2(2*uint64(global.Freq[i])+1))
			total += t.weight
		}
		q.terms = append(q.terms, t)
	}
	for i := range q.terms {
		if q.terms[i].exact { // outweighs all words together
			q.terms[i].weight = total + 1
		}
	}
	return q, nil
}

func validate(terms []string, s Stats) error {
	switch {
	case len(s.Freq) != len(terms):
		return fmt.Errorf("fulltext: %d frequencies for %d terms", len(s.Freq), len(terms))
	case s.Docs < 0 || s.Docs > maxDocs || s.Length < 0:
		return fmt.Errorf("fulltext: invalid statistics: %d documents of length %d", s.Docs, s.Length)
	}
	exact := 0
	for i, n := range s.Freq {
		if n < 0 || n > s.Docs {
			return fmt.Errorf("fulltext: invalid statistics: a term in %d of %d documents", n, s.Docs)
		}
		if strings.HasPrefix(terms[i], exactMark) {
			exact++
		}
	}
	if len(terms) > MaxTerms || exact > maxExactTerms {
		return fmt.Errorf("fulltext: %d terms with %d exact names exceed the limits of %d and %d",
			len(terms), exact, MaxTerms, maxExactTerms)
	}
	return nil
}

// log2 returns the binary logarithm of x > 0 with scoreBits binary places. Squaring the mantissa
// doubles its logarithm and so exposes the next bit.
func log2(x uint64) uint64 {
	log := uint64(bits.Len64(x) - 1)
	x <<= bits.LeadingZeros64(x)
	for range scoreBits {
		x, _ = bits.Mul64(x, x)
		bit := x >> 63
		log, x = log<<1|bit, x<<(1-bit)
	}
	return log
}
