package read

import (
	"hash/maphash"
	"math/bits"

	"github.com/codegraphdb/codegraph/graph"
)

// handles finds the vertices of a query by id. Most queries do little but add to it, and a map
// spends most of that on growing.
type handles struct {
	slots []*Vertex // a power of two, at most half of them taken
	n     int
	spare []Vertex // made in advance: many at a time cost less
}

// handleSeed keeps ids that a client makes up from sharing a slot. No order depends on it.
var handleSeed = maphash.MakeSeed()

// of returns the handle of an id, and whether it is new.
func (h *handles) of(id graph.VertexID) (v *Vertex, fresh bool) {
	h.expect(1)
	hash := uint32(maphash.Bytes(handleSeed, id[:]))
	at := h.slot(hash, id)
	if *at != nil {
		return *at, false
	}
	v, h.spare = &h.spare[0], h.spare[1:]
	v.ID, v.hash, *at = id, hash, v
	h.n++
	return v, true
}

func (h *handles) slot(hash uint32, id graph.VertexID) **Vertex {
	for mask := uint32(len(h.slots) - 1); ; hash++ {
		if at := &h.slots[hash&mask]; *at == nil || (*at).ID == id {
			return at
		}
	}
}

// expect makes room for some more.
func (h *handles) expect(more int) {
	const least, most = 2, 256
	more = min(more, BatchRows) // who expects may yet want only a few
	if len(h.spare) == 0 {
		h.spare = make([]Vertex, min(max(h.n/2, more, least), most))
	}
	if 2*(h.n+more) <= len(h.slots) {
		return
	}
	old := h.slots
	h.slots = make([]*Vertex, max(16, 2<<bits.Len(uint(h.n+more))))
	for _, v := range old {
		if v != nil {
			*h.slot(v.hash, v.ID) = v
		}
	}
}
