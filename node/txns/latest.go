package txns

import (
	"context"

	"github.com/codegraphdb/codegraph/graph"
	"github.com/codegraphdb/codegraph/shard"
)

// Latest is a vertex as it is now.
type Latest struct {
	Vertex graph.Vertex
	// At is the timestamp of the version; zero if nothing was ever stored.
	At graph.Timestamp
}

// Leads tells whether this node leads a shard, as far as it knows.
func (l *Local) Leads(shard uint64) bool {
	rep := l.cluster.Replica(shard)
	return rep != nil && rep.LeaderTerm() != 0
}

// Latest returns vertices that transactions made, in a shard that this node leads: with everything
// acknowledged before the call, and perhaps more. No timestamp is drawn for that. The leader is
// confirmed after the call began, so it has applied all that leaders before it acknowledged, and it
// acknowledges what it has applied; only a transaction over several shards may be acknowledged
// while here its lock still stands, so locks are waited for. Each vertex is a read of its own.
func (l *Local) Latest(ctx context.Context, shard uint64, ids []graph.VertexID) ([]Latest, error) {
	ld, err := l.leaderOf(shard)
	if err != nil {
		return nil, err
	}
	if err := ld.rep.Confirm(ctx); err != nil {
		return nil, err
	}
	if ld.rep.LeaderTerm() != ld.term {
		return nil, ld.ended()
	}
	for {
		out, locks, err := ld.latest(ctx, ids)
		if ld.rep.State().Stats().Frozen != 0 { // later writes may be in another shard
			return nil, graph.Errorf(opStep, graph.KindUnavailable, "shard %d is frozen", shard)
		}
		if err != nil || len(locks) == 0 {
			return out, err
		}
		for i := range locks {
			if err := ld.clear(ctx, &locks[i]); err != nil {
				return nil, err
			}
		}
	}
}

// latest reads vertices, unless there are locks on them.
func (ld *leader) latest(ctx context.Context, ids []graph.VertexID) (out []Latest,
	locks []graph.Lock, err error) {
	v, err := ld.rep.State().View(graph.View{At: graph.MaxTimestamp})
	if err != nil {
		return nil, nil, err
	}
	defer func(v *shard.View) {
		if cerr := v.Close(); err == nil {
			err = cerr
		}
	}(v)
	if locks, err = v.Locks(ids, false); err != nil || len(locks) > 0 {
		return nil, locks, err
	}
	out = make([]Latest, len(ids))
	for i := range ids {
		vertex, at, err := v.Made(ids[i])
		if err != nil {
			return nil, nil, err
		}
		if vertex != nil {
			out[i].Vertex = *vertex
		}
		out[i].At = at
	}
	return out, nil, nil
}
