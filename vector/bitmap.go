package vector

import "math/bits"

// Bitmap is a set of row numbers.
type Bitmap []uint64

// NewBitmap returns an empty set for rows 0 to n-1.
func NewBitmap(n int) Bitmap { return make(Bitmap, wordCount(n)) }

// Set adds row i.
func (b Bitmap) Set(i int) { b[i>>6] |= 1 << (i & 63) }

// Clear removes row i.
func (b Bitmap) Clear(i int) { b[i>>6] &^= 1 << (i & 63) }

// Has reports whether row i is in the set.
func (b Bitmap) Has(i int) bool { return uint(i>>6) < uint(len(b)) && b[i>>6]>>(i&63)&1 != 0 }

// Count returns the number of rows in the set.
func (b Bitmap) Count() int {
	n := 0
	for _, word := range b {
		n += bits.OnesCount64(word)
	}
	return n
}

func wordCount(rows int) int { return (rows + 63) / 64 }
