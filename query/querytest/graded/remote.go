package graded

import (
	"cmp"
	"context"
	"io"

	"github.com/codegraphdb/codegraph/graph"
	"github.com/codegraphdb/codegraph/query"
	"github.com/codegraphdb/codegraph/query/querytest/memory"
)

// spread is a graph of which some shards are on other nodes: fragments for them go through their
// bytes, to a source that has nothing but the shard.
type spread struct {
	*seen
	engine *Engine
}

// Shards implements query.Sharded.
func (s spread) Shards() (out []query.Shard) {
	for i := range s.Graph.Shards {
		out = append(out, query.Shard{ID: uint64(i + 1), Remote: i < s.engine.Remote})
	}
	return out
}

// Send implements query.Sharded.
func (s spread) Send(ctx context.Context, shard uint64, fragment []byte) query.Replies {
	e, out := s.engine, &replies{}
	env := &query.Env{Source: oneShard{s.Graph, shard}, Procedures: e.procedure, Plans: e.plans,
		Functions: e.reference.Functions()}
	out.err = env.RunFragment(ctx, fragment, func(reply []byte) error {
		out.list = append(out.list, reply)
		return nil
	})
	if out.err != nil {
		e.refused++
	} else if e.fragments++; e.disturb != nil {
		e.disturb(out)
	}
	return out
}

type replies struct {
	list [][]byte
	err  error // after them
}

// Next implements query.Replies.
func (r *replies) Next() (reply []byte, err error) {
	if len(r.list) == 0 {
		return nil, cmp.Or(r.err, io.EOF)
	}
	reply, r.list = r.list[0], r.list[1:]
	return reply, nil
}

// Close implements query.Replies.
func (r *replies) Close() {}

// oneShard fails where it is asked for a vertex of another shard.
type oneShard struct {
	*memory.Graph
	id uint64
}

func (s oneShard) has(ids []graph.VertexID) error {
	for _, id := range ids {
		if s.ShardOf(id) != s.id {
			return graph.Errorf("graded", graph.KindInternal, "shard %d is asked for %s", s.id, id)
		}
	}
	return nil
}

// Lookup implements query.Source.
func (s oneShard) Lookup(ctx context.Context, ids []graph.VertexID, doc bool) ([]graph.Vertex,
	error) {
	out, err := s.Graph.Lookup(ctx, ids, doc)
	return out, cmp.Or(err, s.has(ids))
}

// Expand implements query.Source.
func (s oneShard) Expand(ctx context.Context, ids []graph.VertexID, spec *graph.ExpandSpec) (
	[]graph.Adjacency, error) {
	out, err := s.Graph.Expand(ctx, ids, spec)
	return out, cmp.Or(err, s.has(ids))
}

// Scan implements query.Source.
func (s oneShard) Scan(ctx context.Context, spec *graph.ScanSpec,
	yield func([]graph.Vertex) error) error {
	own := *spec
	own.Shard = s.id
	return s.Graph.Scan(ctx, &own, yield)
}
