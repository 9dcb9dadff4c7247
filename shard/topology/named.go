package topology

import (
	"bytes"
	"cmp"
	"math/bits"
	"slices"
	"strings"

	"github.com/codegraphdb/codegraph/graph"
)

const (
	// maxOdd is how many vertices a search by name leaves to the rows, maxNames how many bytes of
	// names it looks at: beyond that the index of the rows is the shorter way.
	maxOdd   = 256
	maxNames = 32 << 20
	// maxGrams is how many runs of a text are looked up; more would exclude few further strips.
	maxGrams = 8
)

// Named is a vertex that a search by name has found.
type Named struct {
	ID  graph.VertexID
	Low string // its name in lower case
}

// SortNamed sorts vertices of a shard as its index of names in lower case has them.
func SortNamed(list []Named) {
	slices.SortFunc(list, func(a, b Named) int {
		if a.ID[0] != b.ID[0] {
			return cmp.Compare(a.ID[0], b.ID[0])
		}
		return cmp.Or(strings.Compare(a.Low, b.Low), bytes.Compare(a.ID[:], b.ID[:]))
	})
}

// Search finds the vertices that a scan of the index of names in lower case would, before it looks
// at repositories: for each of Shards, unsorted. Of the vertices in odd only the rows can
// tell. False: the index is to be scanned.
func (v *View) Search(spec *graph.ScanSpec) (found [][]Named, odd []graph.VertexID, ok bool) {
	text := spec.Value
	if spec.Index == graph.IndexUser {
		return v.searchMarked(text == "")
	}
	if text == "" || len(text) > maxName || strings.IndexByte(text, 0) >= 0 {
		return nil, nil, false
	}
	if spec.Match != graph.MatchSubstring {
		text = "\x00" + text
	}
	if spec.Match == graph.MatchExact {
		text += "\x00"
	}
	s, names := search{v, text, rarest(text), spec.Kinds, spec.Index == graph.IndexExternal}, 0
	found = make([][]Named, len(v.parts))
	var list []candidate
	for i, p := range v.parts {
		v.t.mu.RLock()
		own := p.own // it only grows; the view has no blocks for what is newer
		v.t.mu.RUnlock()
		list = v.candidates(list[:0], own, text)
		for _, c := range list {
			n := c.number
			if c.marked != 0 {
				odd = v.odd(odd, n)
			}
			for may := c.strips; may != 0; may &= may - 1 {
				from, to := v.blocks[n].strip(bits.TrailingZeros16(may))
				found[i] = s.within(found[i], n, from, to)
				names += to - from
			}
		}
		if len(odd) > maxOdd || names > maxNames {
			return nil, nil, false
		}
	}
	for n := range v.touched {
		odd = append(odd, v.id(n))
	}
	return found, odd, len(odd) <= maxOdd
}

// searchMarked is Search for what Cypher has changed: only marked and touched vertices can be.
func (v *View) searchMarked(external bool) (found [][]Named, odd []graph.VertexID, ok bool) {
	var list []candidate
	for _, p := range v.parts {
		v.t.mu.RLock()
		own := p.own
		v.t.mu.RUnlock()
		list = v.candidates(list[:0], own, "")
		for _, c := range list {
			if c.marked == 0 || len(odd) > maxOdd {
				continue
			}
			for place, kind := range &c.block.kind {
				if external && !kind.External() || !c.block.apart(uint32(place)) {
					continue
				}
				if _, touched := v.touched[c.number*blockSize+uint32(place)]; !touched {
					odd = append(odd, v.ids[c.number][place])
				}
			}
		}
	}
	for n := range v.touched {
		odd = append(odd, v.id(n))
	}
	return make([][]Named, len(v.parts)), odd, len(odd) <= maxOdd
}

// candidate says where to search in a block.
type candidate struct {
	block  *block
	number uint32
	strips uint16 // that may have the text
	marked uint64 // not zero if it has marked vertices
}

// candidates appends the view's blocks among some. Each read of a block misses the cache, so the
// loops do not branch on what they read, which lets the misses overlap.
func (v *View) candidates(out []candidate, numbers []uint32, text string) []candidate {
	out = slices.Grow(out, len(numbers))
	for _, n := range numbers {
		if int(n) < len(v.blocks) && v.blocks[n] != nil {
			out = append(out, candidate{block: v.blocks[n], number: n, strips: 1<<strips - 1})
		}
	}
	for at := range min(len(text)-2, maxGrams) {
		g := gram(text[len(text)-3-at:]) // names differ most at their ends
		for i := range out {
			out[i].strips &= out[i].block.grams[g]
		}
	}
	for i := range out {
		for _, word := range &out[i].block.rows {
			out[i].marked |= word
		}
	}
	return out
}

// odd appends the marked vertices of a block.
func (v *View) odd(out []graph.VertexID, n uint32) []graph.VertexID {
	b := v.blocks[n]
	for place := range uint32(blockSize) {
		if _, touched := v.touched[n*blockSize+place]; b.apart(place) && !touched {
			out = append(out, v.ids[n][place])
		}
	}
	return out
}

// search looks for a text among names.
type search struct {
	v        *View
	text     string
	rare     int
	kinds    graph.KindSet
	external bool // look for the vertices that indexes lack instead
}

// within appends what some names of a block have.
func (s *search) within(out []Named, n uint32, from, to int) []Named {
	v, b := s.v, s.v.blocks[n]
	for at := from; at < to; {
		next := index(b.names[at:to], s.text, s.rare)
		if next < 0 {
			break
		}
		after, _ := slices.BinarySearch(b.named[:], uint32(at+next)+1) // the first that begins later
		place := uint32(after - 1)
		low := b.names[b.named[place]+1 : b.named[after]]
		at = int(b.named[after])
		_, touched := v.touched[n*blockSize+place]
		wanted := indexed(b.kind[place], s.kinds)
		if s.external {
			wanted = b.kind[place].External()
		}
		if !touched && !b.apart(place) && wanted {
			out = append(out, Named{v.ids[n][place], low})
		}
	}
	return out
}

// frequent has what names are made of, the most frequent first.
const frequent = "etnoirasclpdum\x00gfhvykbwxjqz"

// rarest returns where the byte stands that names have least.
func rarest(text string) (at int) {
	most := -1
	for i := range len(text) {
		rank := strings.IndexByte(frequent, text[i])
		if rank < 0 {
			return i
		}
		if rank > most {
			at, most = i, rank
		}
	}
	return at
}

// index is strings.Index, but looks for one byte of part, the one at rare: strings looks for the
// first, which most names have.
func index(text, part string, rare int) int {
	for at := rare; at < len(text); at++ {
		next := strings.IndexByte(text[at:], part[rare])
		if next < 0 {
			return -1
		}
		if at += next; strings.HasPrefix(text[at-rare:], part) {
			return at - rare
		}
	}
	return -1
}

// indexed tells whether the rows' indexes have vertices of a kind, and whether they are asked for.
func indexed(k graph.VertexKind, want graph.KindSet) bool {
	return k != graph.KindNone && k != graph.ExternalSymbol && k != graph.UnresolvedRef &&
		want.Allows(k)
}
