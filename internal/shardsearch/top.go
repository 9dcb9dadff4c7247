package shardsearch

import (
	"math"
	"sort"
)

// Top keeps the k best values in the order that shards and the coordinator share: higher score
// first, then smaller key.
type Top[T any] struct{ items []ranked[T] } // sorted; the capacity is k

type ranked[T any] struct {
	score int32
	key   uint64
	value T
}

// NewTop returns an empty Top; k is at least 1.
func NewTop[T any](k int) *Top[T] { return &Top[T]{make([]ranked[T], 0, k)} }

// Floor returns the score below which Add has no effect.
func (t *Top[T]) Floor() int32 {
	if len(t.items) < cap(t.items) {
		return math.MinInt32
	}
	return t.items[len(t.items)-1].score
}

// Add offers a value.
func (t *Top[T]) Add(score int32, key uint64, value T) {
	if score < t.Floor() {
		return
	}
	at := sort.Search(len(t.items), func(i int) bool {
		other := &t.items[i]
		return other.score < score || other.score == score && other.key > key
	})
	if at == cap(t.items) {
		return
	}
	t.items = t.items[:min(len(t.items)+1, cap(t.items))]
	copy(t.items[at+1:], t.items[at:])
	t.items[at] = ranked[T]{score, key, value}
}

// AppendTo appends the values, best first.
func (t *Top[T]) AppendTo(out []T) []T {
	for i := range t.items {
		out = append(out, t.items[i].value)
	}
	return out
}
