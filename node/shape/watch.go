package shape

import (
	"github.com/codegraphdb/codegraph/graph"
	"github.com/codegraphdb/codegraph/query"
)

// Watch implements query.Watched. What the topology answers counts like what a replica does: one
// request to each shard that has a part in it.
func (s *Source) Watch(tell func(query.ShardRead)) {
	s.tell = tell
	if rows, ok := s.Source.(query.Watched); ok {
		rows.Watch(tell)
	}
}

// tally sums up what one answer has of each shard.
type tally map[uint64]*query.ShardRead

// of returns the sum for the shard of a vertex.
func (t tally) of(shards []graph.ShardRange, id graph.VertexID) *query.ShardRead {
	for i := range shards {
		if !shards[i].Slots.Has(id.Slot()) {
			continue
		}
		r := t[shards[i].ID]
		if r == nil {
			r = &query.ShardRead{Shard: shards[i].ID, Requests: 1}
			t[shards[i].ID] = r
		}
		return r
	}
	return &query.ShardRead{} // of a shard that is elsewhere: its rows were read
}

// answered says what was answered for ids, but for those at the positions in rest.
func (s *Source) answered(ids []graph.VertexID, rest []int, count func(r *query.ShardRead, i int)) {
	if s.tell == nil {
		return
	}
	shards, sums := s.open().Shards(), tally{}
	for i, id := range ids {
		if len(rest) > 0 && rest[0] == i {
			rest = rest[1:]
			continue
		}
		count(sums.of(shards, id), i)
	}
	s.say(sums)
}

// followed says that the ends of a vertex's edges were answered.
func (s *Source) followed(from graph.VertexID, ends []*graph.Vertex) {
	if s.tell == nil {
		return
	}
	shards, sums := s.open().Shards(), tally{}
	sums.of(shards, from).Edges = int64(len(ends))
	for _, v := range ends {
		sums.of(shards, v.ID).Rows++
	}
	s.say(sums)
}

func (s *Source) say(sums tally) {
	for _, r := range sums {
		s.tell(*r)
	}
}

// walked sums up what a walk looks at, until the function that it returns is called.
func (s *Source) walked(w *graph.Walk) (end func()) {
	if s.tell == nil {
		return func() {}
	}
	shards, sums := s.open().Shards(), tally{}
	w.Looked = func(at graph.VertexID, edges int64) {
		r := sums.of(shards, at)
		r.Rows, r.Edges = r.Rows+1, r.Edges+edges
	}
	return func() { s.say(sums) }
}
