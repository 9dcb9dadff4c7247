package vector

import (
	"math/bits"

	"github.com/codegraphdb/codegraph/vector/kernel"
)

const (
	levelBits = 10
	// chunkBlocks is the largest number of blocks estimated between two updates of the bound.
	chunkBlocks = 16
)

// shortlist finds the rows with the highest estimates. It counts estimates in a histogram and keeps
// every row of the lowest level it needs, so the outcome does not depend on the order of the rows.
type shortlist struct {
	want    int
	shift   int // from an estimate to its level
	level   int // the highest level with at least want rows at or above it, or 0
	count   int // rows at or above level
	counts  [1 << levelBits]int32
	entries []shortlisted // in order of arrival; includes rows that the bound has since passed
	mask    [chunkBlocks]uint64
}

type shortlisted struct {
	row      uint32
	estimate int16
}

func (l *shortlist) reset(e *estimator, want int) {
	shift := max(0, bits.Len(uint(e.groups()*kernel.MaxEntry))-levelBits)
	*l = shortlist{want: want, shift: shift, entries: l.entries[:0]}
}

// bound returns the lowest estimate that is on the list.
func (l *shortlist) bound() int16 { return int16(l.level << l.shift) }

// scan fills estimates for up to chunkBlocks blocks from first and considers their allowed rows.
func (l *shortlist) scan(e *estimator, p *Part, first int, estimates []int16) {
	mask := l.mask[:len(estimates)/kernel.BlockRows]
	kernels.Scan(estimates, e.table, p.Segment.blocksFrom(first))
	kernels.Above(mask, estimates, l.bound()-1)
	for block, word := range mask {
		if word == 0 {
			continue
		}
		for word &= p.allowedIn(first + block); word != 0; word &= word - 1 {
			i := 64*block + bits.TrailingZeros64(word)
			l.entries = append(l.entries, shortlisted{uint32(64*first + i), estimates[i]})
			l.counts[estimates[i]>>(l.shift&15)]++
			l.count++
		}
	}
	for l.count-int(l.counts[l.level]) >= l.want {
		l.count -= int(l.counts[l.level])
		l.level++
	}
}
