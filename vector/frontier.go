package vector

// candidate packs a score and a row so that a larger value is a higher score, then a lower row.
type candidate int64

func newCandidate(score int32, row uint32) candidate {
	return candidate(score)<<32 | candidate(^row)
}

func (c candidate) score() int32 { return int32(c >> 32) }

func (c candidate) row() uint32 { return ^uint32(c) }

// frontier is a binary heap of candidates with the best at the root.
type frontier []candidate

func (f *frontier) push(c candidate) {
	*f = append(*f, c)
	f.siftUp(len(*f)-1, c)
}

// pop moves the hole at the root down to a leaf, without a branch to mispredict, and refills it.
func (f *frontier) pop() candidate {
	heap := *f
	best, last, hole := heap[0], len(heap)-1, 0
	for child := 1; child < last; hole, child = child, 2*child+1 {
		child += int(uint64(heap[child]-heap[child+1]) >> 63)
		heap[hole] = heap[child]
	}
	f.siftUp(hole, heap[last])
	*f = heap[:last]
	return best
}

func (f *frontier) siftUp(i int, c candidate) {
	heap := *f
	for ; i > 0 && heap[(i-1)/2] < c; i = (i - 1) / 2 {
		heap[i] = heap[(i-1)/2]
	}
	heap[i] = c
}
