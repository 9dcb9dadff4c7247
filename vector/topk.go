package vector

import (
	"math"
	"slices"
)

// ranked is a scored row of a part.
type ranked struct {
	key   uint64
	score int32
	row   uint32
	part  int
}

func (a ranked) better(b ranked) bool {
	return a.score > b.score || a.score == b.score && a.key < b.key
}

// topK keeps the k best rows in a binary heap with the worst at the root.
type topK struct {
	k     int
	floor int32 // no lower score can enter
	heap  []ranked
}

func (t *topK) reset(k int) { t.k, t.floor, t.heap = k, math.MinInt32, t.heap[:0] }

func (t *topK) offer(r ranked) {
	switch {
	case len(t.heap) < t.k:
		if t.heap = append(t.heap, r); len(t.heap) < t.k {
			return
		}
		for i := t.k/2 - 1; i >= 0; i-- {
			t.siftDown(i, t.heap[i])
		}
	case r.better(t.heap[0]):
		t.siftDown(0, r)
	}
	t.floor = t.heap[0].score
}

// siftDown stores r at or below position i.
func (t *topK) siftDown(i int, r ranked) {
	heap := t.heap
	for child := 2*i + 1; child < len(heap); i, child = child, 2*child+1 {
		if child+1 < len(heap) && heap[child].better(heap[child+1]) {
			child++
		}
		if !r.better(heap[child]) {
			break
		}
		heap[i] = heap[child]
	}
	heap[i] = r
}

// worstFirst sorts the rows, which leaves them a valid heap.
func (t *topK) worstFirst() []ranked {
	slices.SortFunc(t.heap, func(a, b ranked) int {
		switch {
		case a.better(b):
			return 1
		case b.better(a):
			return -1
		}
		return 0
	})
	return t.heap
}
