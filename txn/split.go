package txn

import "github.com/codegraphdb/codegraph/graph"

// Part is the part of a transaction in one shard.
type Part struct {
	Shard uint64
	Slots graph.SlotRange // what it touches there
	Part  graph.TxnPart
}

// Split cuts a transaction into its parts by shard, in the order of the shards. The two halves of
// an edge go to the shards of its ends. It fails if a slot has no shard.
func Split(p *graph.TxnPart, shards []graph.ShardRange) ([]Part, error) {
	parts := make([]graph.TxnPart, len(shards))
	var lost error
	at := func(s graph.Slot) *graph.TxnPart {
		for i := range shards {
			if shards[i].Slots.Has(s) {
				return &parts[i]
			}
		}
		lost = graph.Errorf("txn.Split", graph.KindUnavailable, "no shard has slot %d", s)
		return &graph.TxnPart{}
	}
	for _, m := range p.Mutations {
		splitMutation(m, at)
	}
	for _, c := range p.Checks {
		t := at(c.On.Vertex.ID.Slot())
		t.Checks = append(t.Checks, c)
	}
	for _, l := range p.Locks {
		t := at(l.Vertex.ID.Slot())
		t.Locks = append(t.Locks, l)
	}
	for _, r := range p.Reads {
		if r.Kind == graph.ReadIndex {
			for i := range parts {
				parts[i].Reads = append(parts[i].Reads, r)
			}
			continue
		}
		t := at(r.Vertex.Slot())
		t.Reads = append(t.Reads, r)
	}
	for _, id := range p.Index.Reindex {
		t := at(id.Slot())
		t.Index.Reindex = append(t.Index.Reindex, id)
	}
	for _, u := range p.Index.Unlabel {
		t := at(u.Vertex.Slot())
		t.Index.Unlabel = append(t.Index.Unlabel, u)
	}
	if lost != nil {
		return nil, lost
	}
	var out []Part
	for i := range parts {
		t := &parts[i]
		t.Index.Keys, t.Index.Catalog = p.Index.Keys, p.Index.Catalog
		slots, touched := t.Slots()
		if !touched && !t.ReadsIndex() {
			continue
		}
		if t.ReadsIndex() {
			slots = shards[i].Slots
		}
		out = append(out, Part{shards[i].ID, slots, *t})
	}
	return out, nil
}

func splitMutation(m graph.Mutation, at func(graph.Slot) *graph.TxnPart) {
	if !m.On.IsEdge() {
		t := at(m.On.Vertex.ID.Slot())
		t.Mutations = append(t.Mutations, m)
		return
	}
	src, dst := at(m.On.Vertex.ID.Slot()), at(m.On.Other.ID.Slot())
	if src == dst {
		src.Mutations = append(src.Mutations, m)
		return
	}
	for _, out := range [...]bool{true, false} {
		if half := m; m.At(out) {
			t := src
			half.Halves = graph.HalfOut
			if !out {
				t, half.Halves = dst, graph.HalfIn
			}
			t.Mutations = append(t.Mutations, half)
		}
	}
}
