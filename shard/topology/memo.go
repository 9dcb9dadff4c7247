package topology

import (
	"sync/atomic"

	"github.com/codegraphdb/codegraph/graph"
)

// memoShare is the part of the budget that vertices may take which were looked up before.
const memoShare = 4

// memo bounds what is remembered of vertices. Blocks hold it, so that it goes with what it follows
// from.
type memo struct{ size atomic.Int64 }

// remembered is a vertex that was looked up.
type remembered struct {
	bare   graph.Vertex // without its documentation
	doc    string
	hasDoc bool // it was asked for
}

func (r *remembered) bytes() int64 {
	const fixed = 400 // without its strings
	if r == nil {
		return 0
	}
	x := &r.bare
	return fixed + int64(len(x.Key)+len(x.Name)+len(x.Path)+len(x.Signature)+len(r.doc))
}

// recall returns where a vertex of the view's parts would be remembered, nil if that is nowhere.
func (v *View) recall(number uint32) *atomic.Pointer[remembered] {
	if _, touched := v.touched[number]; touched {
		return nil
	}
	n := number / blockSize
	if int(n) >= len(v.blocks) || v.blocks[n] == nil {
		return nil
	}
	return &v.blocks[n].memo[number%blockSize]
}

// Lookup returns vertices that were looked up before, as the rows have them. They must not be
// changed. The positions of the others are in rest.
func (v *View) Lookup(ids []graph.VertexID, doc bool) (out []*graph.Vertex, rest []int) {
	out = make([]*graph.Vertex, len(ids))
	v.t.mu.RLock()
	defer v.t.mu.RUnlock()
	all := make([]*remembered, len(ids))
	for i, have := range v.t.findAll(ids) {
		if at := v.recall(have - 1); have > 0 && at != nil && v.shows(ids[i]) {
			all[i] = at.Load()
		}
	}
	for i, known := range all {
		switch {
		case known == nil || doc && !known.hasDoc:
			rest = append(rest, i)
		case doc && known.doc != "":
			out[i] = new(known.bare)
			out[i].Doc = known.doc
		default:
			out[i] = &known.bare
		}
	}
	return out, rest
}

// Ends is Lookup of what Expand leads to from one vertex, by numbers alone; false if either would
// leave something to the rows.
func (v *View) Ends(from graph.VertexID, spec *graph.ExpandSpec) ([]*graph.Vertex, bool) {
	at, rest := v.places([]graph.VertexID{from})
	if len(rest) > 0 || len(v.parts) < len(v.t.parts) {
		return nil, false
	}
	f := filterOf(spec)
	n := v.count(at, &f)
	if n > spec.MaxEdges {
		return nil, false
	}
	out := make([]*graph.Vertex, 0, n)
	to, class := v.edges(at[0], &f)
	for i, c := range class {
		if !f.allows(&v.classes[c]) {
			continue
		}
		var known *remembered
		if at := v.recall(to[i]); at != nil {
			known = at.Load()
		}
		if known == nil {
			return nil, false
		}
		out = append(out, &known.bare)
	}
	return out, true
}

// Remember takes in what the rows say of vertices, with or without their documentation. When there
// is no room, everything is forgotten.
func (v *View) Remember(list []graph.Vertex, doc bool) {
	v.t.mu.RLock()
	defer v.t.mu.RUnlock()
	size := int64(0)
	for i := range list {
		number, _, known := v.t.find(list[i].ID)
		at := v.recall(number)
		// Of a vertex without a kind perhaps the shard could not be read.
		if !known || at == nil || !v.shows(list[i].ID) || list[i].Kind == graph.KindNone {
			continue
		}
		r := &remembered{list[i], list[i].Doc, doc}
		r.bare.Doc = ""
		size += r.bytes() - at.Swap(r).bytes()
	}
	if v.t.memo.size.Add(size) <= v.t.budget/memoShare {
		return
	}
	for _, b := range v.t.blocks {
		for i := 0; b != nil && i < blockSize; i++ {
			b.memo[i].Store(nil)
		}
	}
	v.t.memo.size.Store(0)
}
