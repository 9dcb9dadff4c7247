package topology

import (
	"encoding/binary"

	"github.com/codegraphdb/codegraph/graph"
)

// blockSize is how many vertices a block has.
const blockSize = 256

// idBlock has the ids of a block. Places are filled one after the other and stay.
type idBlock [blockSize]graph.VertexID

// numbers finds the numbers of vertices and their ids.
type numbers struct {
	table []uint32 // number+1 by hash, zero where it is free
	ids   []*idBlock
	used  int
}

// hash takes a part of the id, which is a hash itself.
func hash(id graph.VertexID) uint64 { return binary.LittleEndian.Uint64(id[8:]) }

// find returns the number of a vertex, and where it would stand if it has none.
func (n *numbers) find(id graph.VertexID) (number uint32, at int, ok bool) {
	if len(n.table) == 0 {
		return 0, 0, false
	}
	mask := len(n.table) - 1
	for at = int(hash(id)) & mask; ; at = (at + 1) & mask {
		have := n.table[at]
		if have == 0 {
			return 0, at, false
		}
		if n.id(have-1) == id {
			return have - 1, at, true
		}
	}
}

// findAll returns number+1 of each vertex, zero if it has none. Each is two misses of the cache,
// which short loops wait for side by side.
func (n *numbers) findAll(ids []graph.VertexID) []uint32 {
	out := make([]uint32, len(ids))
	if len(n.table) == 0 {
		return out
	}
	for i, id := range ids {
		out[i] = n.table[int(hash(id))&(len(n.table)-1)]
	}
	for i, have := range out {
		if have == 0 || n.id(have-1) == ids[i] {
			continue
		}
		out[i] = 0
		if number, _, ok := n.find(ids[i]); ok {
			out[i] = number + 1
		}
	}
	return out
}

func (n *numbers) id(number uint32) graph.VertexID {
	return n.ids[number/blockSize][number%blockSize]
}

// number returns the number of a vertex, a new one in the blocks of its part if it has none.
func (n *numbers) number(id graph.VertexID, p *Part) uint32 {
	number, at, ok := n.find(id)
	if ok {
		return number
	}
	if 3*n.used >= 2*len(n.table) {
		n.grow()
		_, at, _ = n.find(id)
	}
	if p.next%blockSize == 0 { // its last block is full, or it has none
		p.next = uint32(len(n.ids)) * blockSize
		p.own = append(p.own, uint32(len(n.ids)))
		n.ids = append(n.ids, &idBlock{})
	}
	number = p.next
	n.ids[number/blockSize][number%blockSize] = id
	n.table[at] = number + 1
	n.used++
	p.next++
	return number
}

// grow doubles the table. Readers hold no part of it.
func (n *numbers) grow() {
	old := n.table
	n.table = make([]uint32, max(1<<12, 2*len(old)))
	mask := len(n.table) - 1
	for _, have := range old {
		if have == 0 {
			continue
		}
		at := int(hash(n.id(have-1))) & mask
		for n.table[at] != 0 {
			at = (at + 1) & mask
		}
		n.table[at] = have
	}
}

// bytes is what the numbers take.
func (n *numbers) bytes() int64 {
	const idLen = 16
	return int64(4*len(n.table)) + int64(len(n.ids))*blockSize*idLen
}
