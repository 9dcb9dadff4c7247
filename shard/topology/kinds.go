package topology

import (
	"bytes"
	"cmp"
	"encoding/binary"
	"slices"

	"github.com/codegraphdb/codegraph/graph"
)

// Kinded is a vertex that a scan by kind finds, with its place in the order of the kind index.
type Kinded struct {
	order uint64 // bucket, kind, and the next six bytes of the id
	ID    graph.VertexID
}

// KindedOf returns the entry of a vertex that the kind index has under a kind.
func KindedOf(id graph.VertexID, kind graph.VertexKind) Kinded {
	head := binary.BigEndian.Uint64(id[:8])
	return Kinded{head&(0xff<<56) | uint64(kind)<<48 | head<<8>>16, id}
}

// SortKinded sorts vertices of a shard as its kind index has them.
func SortKinded(list []Kinded) {
	slices.SortFunc(list, compareKinded)
}

func compareKinded(a, b Kinded) int {
	if a.order != b.order {
		return cmp.Compare(a.order, b.order)
	}
	return bytes.Compare(a.ID[:], b.ID[:])
}

// OfKinds finds, unsorted, the vertices that a scan of the kind index, or of all external vertices,
// would in one of Shards. Of those in odd only the rows can tell. False: scan the rows instead.
func (v *View) OfKinds(shard int, spec *graph.ScanSpec) (found []Kinded, odd []graph.VertexID,
	ok bool) {
	external := spec.Index == graph.IndexExternal
	p := v.parts[shard]
	v.t.mu.RLock()
	own := p.own
	v.t.mu.RUnlock()
	for _, c := range v.candidates(nil, own, "") {
		if c.marked != 0 {
			odd = v.odd(odd, c.number)
		}
		for place, kind := range &c.block.kind {
			wanted := indexed(kind, spec.Kinds)
			if external { // they come in the order of their ids
				wanted, kind = kind.External(), graph.KindNone
			}
			if !wanted || c.block.apart(uint32(place)) {
				continue
			}
			if len(v.touched) > 0 {
				if _, touched := v.touched[c.number*blockSize+uint32(place)]; touched {
					continue
				}
			}
			found = append(found, KindedOf(v.ids[c.number][place], kind))
		}
	}
	for n := range v.touched {
		if id := v.id(n); p.shard.Slots.Has(id.Slot()) {
			odd = append(odd, id)
		}
	}
	return found, odd, len(odd) <= maxOdd
}

// HasRoom reports whether a scan may have more vertices remembered. It leaves a quarter of the room
// to point queries, and so never makes the topology forget what they need.
func (v *View) HasRoom() bool { return v.t.memo.size.Load() < v.t.budget/memoShare*3/4 }
