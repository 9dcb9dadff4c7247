package reads

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"sync/atomic"

	"golang.org/x/sync/errgroup"

	queryv1 "github.com/codegraphdb/codegraph/api/codegraph/query/v1"
	"github.com/codegraphdb/codegraph/cluster"
	"github.com/codegraphdb/codegraph/graph"
	"github.com/codegraphdb/codegraph/node/views"
	"github.com/codegraphdb/codegraph/query"
	"github.com/codegraphdb/codegraph/shard"
)

// Fanout answers a query from all shards at one view: from this node's replicas where they have
// applied enough, else from another node's.
type Fanout struct {
	router   *Router
	view     *views.Read
	shards   cluster.Map
	partial  bool // go on without a shard that cannot be read
	priority queryv1.Priority

	mu      sync.Mutex
	readers map[uint64]Reader
	missing map[uint64]error
	remote  uint32 // readers that are on other nodes

	told func(query.ShardRead) // nil if nobody asks what is read
}

var _ query.Watched = (*Fanout)(nil)

// Watch implements query.Watched.
func (s *Fanout) Watch(tell func(query.ShardRead)) { s.told = tell }

// Fork returns a Fanout of the same view and shards for another goroutine. It is never partial.
func (s *Fanout) Fork() *Fanout {
	return s.router.Open(s.view, Options{Shards: s.shards, Priority: s.priority})
}

// Close gives the local views back.
func (s *Fanout) Close() {
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, r := range s.readers {
		if v, ok := r.(*shard.View); ok {
			v.Close()
		}
	}
	clear(s.readers)
}

// Cost returns how many shards were read, and how many of them on other nodes.
func (s *Fanout) Cost() (shards, remote uint32) {
	s.mu.Lock()
	defer s.mu.Unlock()
	return uint32(len(s.readers)), s.remote
}

// Unavailable names the shards that could not be read.
func (s *Fanout) Unavailable() []string {
	s.mu.Lock()
	defer s.mu.Unlock()
	var out []string
	for id, err := range s.missing {
		out = append(out, fmt.Sprintf("shard %d: %v", id, err))
	}
	slices.Sort(out)
	return out
}

// Lookup implements query.Source.
func (s *Fanout) Lookup(ctx context.Context, ids []graph.VertexID, doc bool) (
	[]graph.Vertex, error) {
	out := make([]graph.Vertex, len(ids))
	for i, id := range ids {
		out[i].ID = id
	}
	err := s.scatter(ctx, ids, func(ctx context.Context, r *Source, part []int) error {
		vs, err := r.Lookup(ctx, Pick(ids, part), doc)
		for i, at := range part[:min(len(part), len(vs))] {
			out[at] = vs[i]
		}
		return err
	})
	return out, err
}

// Expand implements query.Source.
func (s *Fanout) Expand(ctx context.Context, ids []graph.VertexID, spec *graph.ExpandSpec) (
	[]graph.Adjacency, error) {
	out := make([]graph.Adjacency, len(ids))
	for i, id := range ids {
		out[i].Vertex = id
	}
	err := s.scatter(ctx, ids, func(ctx context.Context, r *Source, part []int) error {
		adj, err := r.Expand(ctx, Pick(ids, part), spec)
		for i, at := range part[:min(len(part), len(adj))] {
			out[at] = adj[i]
		}
		return err
	})
	return out, err
}

// Count implements query.Source.
func (s *Fanout) Count(ctx context.Context, spec *graph.ScanSpec) (int64, error) {
	var total atomic.Int64
	g, ctx := errgroup.WithContext(ctx)
	for _, d := range s.shards.Shards {
		g.Go(func() error {
			return s.on(ctx, &d, func(r *Source) error {
				n, err := r.Count(ctx, spec)
				total.Add(n)
				return err
			})
		})
	}
	if err := g.Wait(); err != nil {
		return 0, err
	}
	return total.Load(), nil
}

// Owners calls yield with the F rows of a repository's owners, all parts of an owner together.
func (s *Fanout) Owners(ctx context.Context, repo graph.RepoID,
	yield func([]graph.Row) error) error {
	for i := range s.shards.Shards {
		var cursor []byte
		var stop error
		err := s.on(ctx, &s.shards.Shards[i], func(r *Source) error {
			for {
				rows, next, err := r.Reader.Owners(ctx, repo, cursor, OwnersPage)
				if err != nil {
					return err
				}
				if len(rows) > 0 {
					if stop = yield(rows); stop != nil {
						return nil
					}
				}
				if cursor = next; next == nil {
					return nil
				}
			}
		})
		if err = errors.Join(err, stop); err != nil {
			return err
		}
	}
	return nil
}

// Owner calls yield with the F rows of one owner, if it has any.
func (s *Fanout) Owner(ctx context.Context, repo graph.RepoID, ref graph.OwnerRef,
	yield func([]graph.Row) error) error {
	var rows []graph.Row
	err := s.on(ctx, s.shards.ShardOf(ref.Home), func(r *Source) (err error) {
		rows, _, err = r.Reader.Owners(ctx, repo, graph.BeforeOwner(repo, ref), 1)
		return err
	})
	prefix := graph.OwnerPrefix(ref.Home, ref.Owner)
	if err == nil && len(rows) > 0 && bytes.HasPrefix(rows[0].Key, prefix) {
		err = yield(rows) // else they are the next one's
	}
	return err
}

// OwnerIDs lists the owners of a repository in all shards.
func (s *Fanout) OwnerIDs(ctx context.Context, repo graph.RepoID) (all []graph.OwnerID, err error) {
	for i := range s.shards.Shards {
		err := s.on(ctx, &s.shards.Shards[i], func(r *Source) error {
			owners, err := OwnerIDs(ctx, r.Reader, repo)
			all = append(all, owners...)
			return err
		})
		if err != nil {
			return nil, err
		}
	}
	return all, nil
}

// Pick returns the ids at the given positions.
func Pick(ids []graph.VertexID, part []int) []graph.VertexID {
	out := make([]graph.VertexID, len(part))
	for i, at := range part {
		out[i] = ids[at]
	}
	return out
}

// scatter groups ids by shard and calls fn once per shard, side by side.
func (s *Fanout) scatter(ctx context.Context, ids []graph.VertexID,
	fn func(context.Context, *Source, []int) error) error {
	parts := map[uint64][]int{}
	var descs []*cluster.Descriptor
	for i, id := range ids {
		d := s.shards.ShardOf(id.Slot())
		if parts[d.ID] == nil {
			descs = append(descs, d)
		}
		parts[d.ID] = append(parts[d.ID], i)
	}
	if len(descs) == 1 {
		return s.on(ctx, descs[0], func(r *Source) error {
			return fn(ctx, r, parts[descs[0].ID])
		})
	}
	g, ctx := errgroup.WithContext(ctx)
	g.SetLimit(sideBySide)
	for _, d := range descs {
		g.Go(func() error {
			return s.on(ctx, d, func(r *Source) error { return fn(ctx, r, parts[d.ID]) })
		})
	}
	return g.Wait()
}

// on calls fn with a reader of the shard. If the reader fails because its node is gone, the next
// one is tried; fn must be safe to repeat from its beginning.
func (s *Fanout) on(ctx context.Context, d *cluster.Descriptor,
	fn func(*Source) error) error {
	const attempts = 4
	var err error
	for attempt := range attempts {
		var r Reader
		if r, err = s.reader(ctx, d, attempt == 0); err != nil {
			break
		}
		if err = fn(&Source{Reader: r, Shard: d.ID, Tell: s.told}); !gone(r, err) ||
			ctx.Err() != nil {
			return err
		}
		s.drop(d.ID, r)
	}
	if s.router.cluster.Map().Replaced(d.ID) { // its rows are readable elsewhere
		return cluster.ErrMoved(d.ID)
	}
	if s.partial && ctx.Err() == nil {
		s.mu.Lock()
		s.missing[d.ID] = err
		s.mu.Unlock()
		return nil
	}
	return err
}

// gone tells whether another replica may do what a reader has failed at.
func gone(r Reader, err error) bool {
	switch graph.KindOf(err) {
	case graph.KindUnavailable, graph.KindNotLeader:
		return true
	case graph.KindLimit, graph.KindUnsupported:
		return false
	}
	remote, ok := r.(*Remote)
	return err != nil && ok && !remote.Answered()
}

func (s *Fanout) drop(id uint64, r Reader) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.readers[id] == r {
		delete(s.readers, id)
	}
	switch r := r.(type) {
	case *shard.View:
		r.Close()
	case *Remote:
		s.router.troubles.Avoid(r.Node)
	}
}

// reader returns the cached reader of a shard, or makes one. With trust, that may be of a node
// which was not asked whether it answers.
func (s *Fanout) reader(ctx context.Context, d *cluster.Descriptor, trust bool) (
	Reader, error) {
	s.mu.Lock()
	r := s.readers[d.ID]
	s.mu.Unlock()
	if r != nil {
		return r, nil
	}
	r, err := s.openReader(ctx, d, trust)
	if err != nil {
		return nil, err
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	if have := s.readers[d.ID]; have != nil {
		if v, ok := r.(*shard.View); ok {
			v.Close()
		}
		return have, nil
	}
	s.readers[d.ID] = r
	if _, ok := r.(*Remote); ok {
		s.remote++
	}
	return r, nil
}
