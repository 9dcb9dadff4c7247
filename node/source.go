package node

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
	"github.com/codegraphdb/codegraph/internal/planted"
	"github.com/codegraphdb/codegraph/node/reads"
	"github.com/codegraphdb/codegraph/node/shape"
	"github.com/codegraphdb/codegraph/node/views"
	"github.com/codegraphdb/codegraph/query"
	"github.com/codegraphdb/codegraph/shard"
)

// source answers a query from all shards at one view: from this node's replicas where they have
// applied enough, else from another node's.
type source struct {
	node     *Node
	view     *views.Read
	shards   cluster.Map
	partial  bool // go on without a shard that cannot be read
	priority queryv1.Priority

	mu      sync.Mutex
	readers map[uint64]reads.Reader
	missing map[uint64]error
	remote  uint32 // readers that are on other nodes

	told func(query.ShardRead) // nil if nobody asks what is read
}

var _ interface {
	query.Watched
	shape.Rows
} = (*source)(nil)

// Watch implements query.Watched.
func (s *source) Watch(tell func(query.ShardRead)) { s.told = tell }

func (n *Node) newSource(view *views.Read, partial bool) *source {
	return &source{node: n, view: view, shards: n.meta.state.Snapshot().Map(), partial: partial,
		readers: map[uint64]reads.Reader{}, missing: map[uint64]error{}}
}

// close gives the local views back.
func (s *source) close() {
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, r := range s.readers {
		if v, ok := r.(*shard.View); ok {
			v.Close()
		}
	}
	clear(s.readers)
}

// cost returns how many shards were read, and how many of them on other nodes.
func (s *source) cost() (shards, remote uint32) {
	s.mu.Lock()
	defer s.mu.Unlock()
	return uint32(len(s.readers)), s.remote
}

// Unavailable names the shards that could not be read.
func (s *source) Unavailable() []string {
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
func (s *source) Lookup(ctx context.Context, ids []graph.VertexID, doc bool) (
	[]graph.Vertex, error) {
	out := make([]graph.Vertex, len(ids))
	for i, id := range ids {
		out[i].ID = id
	}
	err := s.scatter(ctx, ids, func(ctx context.Context, r *reads.Source, part []int) error {
		vs, err := r.Lookup(ctx, pick(ids, part), doc)
		for i, at := range part[:min(len(part), len(vs))] {
			out[at] = vs[i]
		}
		return err
	})
	return out, err
}

// Expand implements query.Source.
func (s *source) Expand(ctx context.Context, ids []graph.VertexID, spec *graph.ExpandSpec) (
	[]graph.Adjacency, error) {
	out := make([]graph.Adjacency, len(ids))
	for i, id := range ids {
		out[i].Vertex = id
	}
	err := s.scatter(ctx, ids, func(ctx context.Context, r *reads.Source, part []int) error {
		adj, err := r.Expand(ctx, pick(ids, part), spec)
		for i, at := range part[:min(len(part), len(adj))] {
			out[at] = adj[i]
		}
		return err
	})
	return out, err
}

// Count implements query.Source.
func (s *source) Count(ctx context.Context, spec *graph.ScanSpec) (int64, error) {
	var total atomic.Int64
	g, ctx := errgroup.WithContext(ctx)
	for _, d := range s.shards.Shards {
		g.Go(func() error {
			return s.on(ctx, &d, func(r *reads.Source) error {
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
func (s *source) Owners(ctx context.Context, repo graph.RepoID,
	yield func([]graph.Row) error) error {
	for i := range s.shards.Shards {
		var cursor []byte
		var stop error
		err := s.on(ctx, &s.shards.Shards[i], func(r *reads.Source) error {
			for {
				rows, next, err := r.Reader.Owners(ctx, repo, cursor, reads.OwnersPage)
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

// owner calls yield with the F rows of one owner, if it has any.
func (s *source) owner(ctx context.Context, repo graph.RepoID, ref graph.OwnerRef,
	yield func([]graph.Row) error) error {
	var rows []graph.Row
	err := s.on(ctx, s.shards.ShardOf(ref.Home), func(r *reads.Source) (err error) {
		rows, _, err = r.Reader.Owners(ctx, repo, graph.BeforeOwner(repo, ref), 1)
		return err
	})
	prefix := graph.OwnerPrefix(ref.Home, ref.Owner)
	if err == nil && len(rows) > 0 && bytes.HasPrefix(rows[0].Key, prefix) {
		err = yield(rows) // else they are the next one's
	}
	return err
}

func pick(ids []graph.VertexID, part []int) []graph.VertexID {
	out := make([]graph.VertexID, len(part))
	for i, at := range part {
		out[i] = ids[at]
	}
	return out
}

// scatter groups ids by shard and calls fn once per shard, side by side.
func (s *source) scatter(ctx context.Context, ids []graph.VertexID,
	fn func(context.Context, *reads.Source, []int) error) error {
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
		return s.on(ctx, descs[0], func(r *reads.Source) error {
			return fn(ctx, r, parts[descs[0].ID])
		})
	}
	g, ctx := errgroup.WithContext(ctx)
	g.SetLimit(sideBySide)
	for _, d := range descs {
		g.Go(func() error {
			return s.on(ctx, d, func(r *reads.Source) error { return fn(ctx, r, parts[d.ID]) })
		})
	}
	return g.Wait()
}

// on calls fn with a reader of the shard. If the reader fails because its node is gone, the next
// one is tried; fn must be safe to repeat from its beginning.
func (s *source) on(ctx context.Context, d *cluster.Descriptor,
	fn func(*reads.Source) error) error {
	const attempts = 4
	var err error
	for attempt := range attempts {
		var r reads.Reader
		if r, err = s.reader(ctx, d, attempt == 0); err != nil {
			break
		}
		if err = fn(&reads.Source{Reader: r, Shard: d.ID, Tell: s.told}); !gone(r, err) ||
			ctx.Err() != nil {
			return err
		}
		s.drop(d.ID, r)
	}
	if s.node.meta.state.Snapshot().Map().Replaced(d.ID) { // its rows are readable elsewhere
		return errMoved(d.ID)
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
func gone(r reads.Reader, err error) bool {
	switch graph.KindOf(err) {
	case graph.KindUnavailable, graph.KindNotLeader:
		return true
	case graph.KindLimit, graph.KindUnsupported:
		return false
	}
	remote, ok := r.(*reads.Remote)
	return err != nil && ok && !remote.Answered()
}

func (s *source) drop(id uint64, r reads.Reader) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.readers[id] == r {
		delete(s.readers, id)
	}
	switch r := r.(type) {
	case *shard.View:
		r.Close()
	case *reads.Remote:
		s.node.routes.troubles.Avoid(r.Node)
	}
}

// reader returns the cached reader of a shard, or makes one. With trust, that may be of a node
// which was not asked whether it answers.
func (s *source) reader(ctx context.Context, d *cluster.Descriptor, trust bool) (
	reads.Reader, error) {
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
	if _, ok := r.(*reads.Remote); ok {
		s.remote++
	}
	return r, nil
}

func (s *source) openReader(ctx context.Context, d *cluster.Descriptor, trust bool) (
	reads.Reader, error) {
	need := s.view.MinAppliedOf(d.ID)
	if s.view.By != views.Any {
		index, known := s.node.views.Closed.Needs(d.ID, s.view.At)
		if s.view.By == views.Leaders || !known {
			return s.node.routes.troubles.Try(reads.Way{Shard: d.ID, Leader: true},
				func() (reads.Reader, error) { return s.strongReader(ctx, d) })
		}
		need = max(need, index)
	}
	if planted.On(planted.EarlyRevision) {
		need = 0
	}
	if trust && s.elsewhere(d.ID) && !s.node.routes.troubles.Has(reads.Way{Shard: d.ID}) {
		if order := s.node.readOrder(d); len(order) > 0 && !s.node.routes.troubles.Avoided(order[0]) {
			if r, err := s.newRemote(order[0], d, need); err == nil {
				return r, nil
			}
		}
	}
	return s.node.routes.troubles.Try(reads.Way{Shard: d.ID},
		func() (reads.Reader, error) { return s.anyReader(ctx, d, need) })
}

// anyReader returns a reader of any replica that has applied what the view needs, our own first.
func (s *source) anyReader(ctx context.Context, d *cluster.Descriptor, need uint64) (
	reads.Reader, error) {
	if now := s.node.meta.state.Snapshot().Map().Shard(d.ID); now != nil && now.Lo == d.Lo &&
		now.Hi == d.Hi {
		d = now // its replicas may be others than when the query began
	}
	local := s.node.ownReplica(d.ID)
	if local != nil {
		grace, cancel := context.WithTimeout(ctx, s.view.By.Grace())
		err := local.WaitApplied(grace, need)
		cancel()
		if err == nil {
			v, err := local.State().View(s.view.View())
			if !graph.IsKind(err, graph.KindUnavailable) { // else it is being taken away
				return v, err
			}
		}
	}
	var err error
	for _, target := range s.node.readOrder(d) {
		var r reads.Reader
		if r, err = s.remoteReader(ctx, target, d, need, false); err == nil {
			return r, nil
		}
		if ctx.Err() == nil {
			s.node.routes.troubles.Avoid(target)
		}
	}
	if local != nil { // nobody else: wait for our own
		if werr := local.WaitApplied(ctx, need); werr == nil {
			return local.State().View(s.view.View())
		}
	}
	return nil, graph.Errorf("node.read", graph.KindUnavailable,
		"shard %d: no replica can be read (last: %v)", d.ID, err).WithReason(graph.ReasonShard).
		WithRemedy("try again; `cgctl shard list` shows the replicas")
}

// remoteReader returns a reader of a node that answers and has applied enough, or leads.
func (s *source) remoteReader(ctx context.Context, target string, d *cluster.Descriptor,
	need uint64, strong bool) (reads.Reader, error) {
	r, err := s.newRemote(target, d, need)
	if err != nil {
		return nil, err
	}
	r.View.Strong = strong
	return r, r.Probe(ctx)
}

func (s *source) newRemote(target string, d *cluster.Descriptor, need uint64) (*reads.Remote,
	error) {
	client, err := s.node.peers.client(target)
	return &reads.Remote{Client: client, Node: target, Shard: d.ID, Epoch: d.Epoch,
		View: reads.ViewToPeer(s.view.View(), need), Wrap: fromReplica}, err
}
