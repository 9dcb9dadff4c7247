package vector

import "math/bits"

const (
	// The first headHits hits are protected by headMargin and the others by tailMargin, both in
	// hundredths of a standard deviation of the estimate, at DefaultEffort.
	headHits   = 10
	headMargin = 250
	tailMargin = 150

	// exactRows is the number of allowed rows, beyond a few per hit, up to which scoring them all
	// is cheaper than estimating first.
	exactRows = 512
)

// scannedPart is a part that is answered by the scan.
type scannedPart struct {
	Part
	index     int
	estimates []int16 // per row; unspecified for blocks without an allowed row
	listed    int     // length of the shortlist after this part
}

// scan adds the best rows of s.scanned to s.top. It scores the rows with the highest estimates,
// which yields a score to beat, and then every row whose estimate is within the margin of error of
// that score. Both thresholds are global, which makes the result independent of the layout.
func (s *searcher) scan(q *Query, allowed int, o Options) {
	if o.Exact || allowed <= exactRows+4*o.K {
		for i := range s.scanned {
			s.rerank(q, &s.scanned[i], nil)
		}
		return
	}
	s.estimate(q, 2*o.K+32*o.Effort/DefaultEffort)
	s.rerankShortlist(q)

	best := s.top.worstFirst()
	cutoff := min(q.cutoff(best[0].score, tailMargin*o.Effort/DefaultEffort),
		q.cutoff(best[max(0, len(best)-headHits)].score, headMargin*o.Effort/DefaultEffort))
	if cutoff >= s.shortlist.bound() {
		return
	}
	for i := range s.scanned {
		p := &s.scanned[i]
		s.selected = resize(s.selected, p.blocks())
		kernels.Above(s.selected, p.estimates, cutoff-1)
		s.rerank(q, p, s.selected)
	}
}

// estimate scans the 1-bit codes of all blocks with an allowed row and shortlists want rows.
func (s *searcher) estimate(q *Query, want int) {
	total := 0
	for i := range s.scanned {
		total += 64 * s.scanned[i].blocks()
	}
	s.estimates = resize(s.estimates, total)
	s.shortlist.reset(&q.estimator, want)
	free, chunk := s.estimates, 1 // chunks start small, while the bound still admits most rows
	for i := range s.scanned {
		p := &s.scanned[i]
		blocks := p.blocks()
		p.estimates, free = free[:64*blocks], free[64*blocks:]
		for first := 0; first < blocks; {
			end, limit := first, min(first+chunk, blocks)
			for end < limit && (p.Allow == nil || p.Allow[end] != 0) {
				end++
			}
			if end > first {
				s.shortlist.scan(&q.estimator, &p.Part, first, p.estimates[64*first:64*end])
				chunk = min(chunk+1, chunkBlocks)
			}
			first = max(end, first+1)
		}
		p.listed = len(s.shortlist.entries)
	}
}

// rerankShortlist scores the shortlisted rows and lowers their estimates below any cutoff.
func (s *searcher) rerankShortlist(q *Query) {
	start, bound := 0, s.shortlist.bound()
	for i := range s.scanned {
		p, rows := &s.scanned[i], s.rows[:0]
		for _, entry := range s.shortlist.entries[start:p.listed] {
			if entry.estimate < bound {
				continue
			}
			p.estimates[entry.row] = -1
			if rows = append(rows, entry.row); len(rows) == batchRows {
				s.offer(q, p, rows)
				rows = rows[:0]
			}
		}
		s.offer(q, p, rows)
		start = p.listed
	}
}

// rerank scores the allowed rows that are in selected, or all of them if it is nil.
func (s *searcher) rerank(q *Query, p *scannedPart, selected Bitmap) {
	rows := s.rows[:0]
	for block := range p.blocks() {
		word := p.allowedIn(block)
		if selected != nil {
			word &= selected[block]
		}
		for ; word != 0; word &= word - 1 {
			rows = append(rows, uint32(64*block+bits.TrailingZeros64(word)))
		}
		if len(rows) > batchRows-64 {
			s.offer(q, p, rows)
			rows = rows[:0]
		}
	}
	s.offer(q, p, rows)
}

func (s *searcher) offer(q *Query, p *scannedPart, rows []uint32) {
	for i, score := range p.Segment.scoreRows(s.scores[:], q.point, rows) {
		if score >= s.top.floor {
			s.top.offer(ranked{p.Segment.keys[rows[i]], score, rows[i], p.index})
		}
	}
}
