package token

import "slices"

const cacheBits = 13

// Cache remembers the ids that a caller derives from identifiers. Code repeats its identifiers so
// often that most need no splitting, stemming or dictionary lookup. The zero value is empty. A
// Cache is not safe for concurrent use.
type Cache [1 << cacheBits]cacheEntry

// cacheEntry fills one cache line.
type cacheEntry struct {
	ids     [7]uint32
	size, n uint8
	run     [34]byte
}

// Append cuts text at ASCII spaces and punctuation and appends the ids of each run in between.
// For a run it does not remember it calls resolve, which must always append the same ids for it.
func (c *Cache) Append(ids []uint32, text string,
	resolve func(ids []uint32, run string) []uint32) []uint32 {
	for i := 0; i < len(text); i++ {
		if classes[text[i]] == separator {
			continue
		}
		start, hash := i, uint32(0)
		for ; i < len(text) && classes[text[i]] != separator; i++ {
			hash = hash*33 + uint32(text[i])
		}
		run, e, n := text[start:i], &c[hash*0x9e3779b1>>(32-cacheBits)], len(ids)
		if string(e.run[:e.size]) == run {
			ids = slices.Grow(ids, len(e.ids))[:n+int(e.n)]
			all := e.ids // copying a fixed size through a variable avoids a call
			*(*[len(all)]uint32)(ids[n : n+len(all)]) = all
		} else if ids = resolve(ids, run); len(run) <= len(e.run) && len(ids)-n <= len(e.ids) {
			e.size, e.n = uint8(copy(e.run[:], run)), uint8(copy(e.ids[:], ids[n:]))
		}
	}
	return ids
}
