package vector

import (
	"errors"
	"fmt"
	"math/bits"
)

// Part is a segment as one search sees it.
type Part struct {
	Segment *Segment
	Allow   Bitmap // the rows that may be returned; nil allows all
	Graph   *Graph // built from Segment; nil scans
}

func (p *Part) check(dim int) error {
	switch {
	case p.Segment == nil:
		return errors.New("part has no segment")
	case p.Segment.dim != dim:
		return fmt.Errorf("query has %d dimensions, the index has %d", dim, p.Segment.dim)
	case p.Allow != nil && len(p.Allow) < p.blocks():
		return fmt.Errorf("filter covers %d of %d rows", 64*len(p.Allow), p.Segment.Len())
	case p.Graph != nil && p.Graph.segment != p.Segment:
		return errors.New("graph was built from another segment")
	}
	return nil
}

// blocks returns the number of blocks of 1-bit codes. A block matches one word of a bitmap.
func (p *Part) blocks() int { return wordCount(p.Segment.Len()) }

// allowedIn returns the allowed rows of a block.
func (p *Part) allowedIn(block int) uint64 {
	word := ^uint64(0)
	if p.Allow != nil {
		word = p.Allow[block]
	}
	if rest := p.Segment.Len() - 64*block; rest < 64 {
		word &= 1<<rest - 1
	}
	return word
}

func (p *Part) allows(row uint32) bool { return p.Allow == nil || p.Allow.Has(int(row)) }

func (p *Part) allowedCount() int {
	last := p.blocks() - 1
	if p.Allow == nil || last < 0 {
		return p.Segment.Len()
	}
	return p.Allow[:last].Count() + bits.OnesCount64(p.allowedIn(last))
}
