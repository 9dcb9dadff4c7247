package coldsort

import (
	"math/rand/v2"
	"slices"
	"testing"
)

// TestSameOrderAsSlices checks CS1 on inputs with many ties, in the patterns that pdqsort treats
// specially. Replicated state depends on it.
func TestSameOrderAsSlices(t *testing.T) {
	type item struct{ key, position int }
	byKey := func(a, b item) int { return a.key - b.key }
	random := rand.New(rand.NewPCG(1, 2))
	for name, key := range map[string]func(i int) int{
		"few keys":   func(int) int { return random.IntN(4) },
		"many keys":  func(int) int { return random.IntN(200) },
		"ascending":  func(i int) int { return i/3 + random.IntN(2) },
		"descending": func(i int) int { return -i / 3 },
		"sawtooth":   func(i int) int { return i % 17 },
	} {
		for _, n := range []int{0, 1, 2, 12, 13, 49, 50, 333, 5000} {
			input := make([]item, n)
			for i := range input {
				input[i] = item{key(i), i}
			}
			want, got := slices.SortedFunc(slices.Values(input), byKey), slices.Clone(input)
			SortFunc(got, byKey)
			if !slices.Equal(got, want) || !slices.Equal(SortedFunc(slices.Values(input), byKey), want) {
				t.Errorf("%s, %d items: the unstable order differs", name, n)
			}
			want = slices.SortedStableFunc(slices.Values(input), byKey)
			if SortStableFunc(input, byKey); !slices.Equal(input, want) {
				t.Errorf("%s, %d items: the stable order differs", name, n)
			}
		}
	}
}
