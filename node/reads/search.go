package reads

import (
	"context"
	"runtime"
	"sync/atomic"
	"time"

	"golang.org/x/sync/errgroup"

	peerv1 "github.com/codegraphdb/codegraph/api/codegraph/peer/v1"
	"github.com/codegraphdb/codegraph/cluster"
	"github.com/codegraphdb/codegraph/graph"
	"github.com/codegraphdb/codegraph/internal/shardsearch"
	"github.com/codegraphdb/codegraph/node/views"
	"github.com/codegraphdb/codegraph/shard"
	"github.com/codegraphdb/codegraph/shard/index"
)

// Search holds what searches need from a node.
type Search struct {
	Index *index.Cache
	// Enabled fails if the cluster version does not allow search.
	Enabled func(context.Context) error
	// Model chooses the embedding model for a view's revisions.
	Model func([]cluster.ViewRevision) cluster.EmbeddingModel
	Embed func(context.Context, cluster.EmbeddingModel, []string) ([]int8, error)
	// VectorSearchTook records the duration of a vector search over all shards.
	VectorSearchTook func(time.Duration)
}

// Backend returns a backend that searches the replicas that src reads.
func (s *Search) Backend(src *Fanout) *SearchBackend { return &SearchBackend{search: s, src: src} }

// SearchBackend implements search.Backend on the replicas that a query's source
type SearchBackend struct {
	search *Search
	src    *Fanout
	model  cluster.EmbeddingModel // chosen on first use
}

// Enabled implements search.Backend.
func (b *SearchBackend) Enabled(ctx context.Context) error { return b.search.Enabled(ctx) }

func (b *SearchBackend) chosenModel() cluster.EmbeddingModel {
	if b.model.ID == "" {
		b.model = b.search.Model(b.src.view.Revisions())
	}
	return b.model
}

// Model implements search.Backend.
func (b *SearchBackend) Model() shardsearch.Model {
	m := b.chosenModel()
	return shardsearch.Model{ID: m.ID, Dim: m.Dim}
}

// Embed implements search.Backend.
func (b *SearchBackend) Embed(ctx context.Context, text string) ([]int8, error) {
	codes, err := b.search.Embed(ctx, b.chosenModel(), []string{text})
	if err != nil {
		return nil, graph.Errorf("", graph.KindOf(err), "embedding the query: %w", err).
			WithRemedy("--mode text needs no model")
	}
	return codes, nil
}

// Broadcast implements search.Backend.
func (b *SearchBackend) Broadcast(ctx context.Context, req *shardsearch.Request) (
	[]*shardsearch.Response, error) {
	if len(req.Vector) > 0 {
		began := time.Now()
		defer func() { b.search.VectorSearchTook(time.Since(began)) }()
	}
	shards := b.src.shards.Shards
	out := make([]*shardsearch.Response, len(shards))
	g, ctx := errgroup.WithContext(ctx)
	var next atomic.Int64
	for range min(b.workers(), len(shards)) {
		g.Go(func() (err error) {
			for err == nil {
				i := int(next.Add(1)) - 1
				if i >= len(shards) {
					break
				}
				out[i], err = b.send(ctx, &shards[i], req)
			}
			return err
		})
	}
	return out, g.Wait()
}

// workers returns how many shards to search at a time. More than one per core helps only if some
// have to wait, and each has to grow a new stack.
func (b *SearchBackend) workers() int {
	for _, d := range b.src.shards.Shards {
		r := b.src.router.cluster.Replica(d.ID)
		if r == nil || b.src.view.By != views.Any {
			return sideBySide
		}
		if applied, _ := r.State().Applied(); applied < b.src.view.MinAppliedOf(d.ID) {
			return sideBySide
		}
	}
	return min(runtime.GOMAXPROCS(0), sideBySide)
}

// Send implements search.Backend.
func (b *SearchBackend) Send(ctx context.Context, req *shardsearch.Request) (
	*shardsearch.Response, error) {
	return b.send(ctx, b.src.shards.ShardOf(req.Document.Slot), req)
}

func (b *SearchBackend) send(ctx context.Context, d *cluster.Descriptor,
	req *shardsearch.Request) (*shardsearch.Response, error) {
	out := &shardsearch.Response{}
	err := b.src.on(ctx, d, func(r *Source) (err error) {
		resp := &shardsearch.Response{Loading: true}
		for err == nil && resp.Loading {
			if remote, ok := r.Reader.(*Remote); ok {
				resp, err = remote.Search(ctx, req)
			} else {
				resp, err = b.search.searchReplica(ctx, d.ID, b.src.view.View(), r.Reader, req)
			}
		}
		if err == nil {
			out = resp
		}
		return err
	})
	return out, err
}

// searchReplica runs a request on the local replica that a reader was opened on. Only imports write
// documents, so a strong read has no lock to wait for.
func (s *Search) searchReplica(ctx context.Context, id uint64, at graph.View, r Reader,
	req *shardsearch.Request) (*shardsearch.Response, error) {
	local := r.(interface{ Shard() *shard.Shard })
	view, _ := r.(*shard.View)
	return s.Index.Serve(ctx, index.Replica{ID: id, State: local.Shard(), At: at, View: view}, req)
}

// Serve answers another node's request.
func (s *Search) Serve(ctx context.Context, r Reader, at graph.View, read *peerv1.ReadRequest) (
	*peerv1.ReadResponse, error) {
	req, err := shardsearch.DecodeRequest(read.GetSearch())
	if err != nil {
		return nil, err
	}
	resp, err := s.searchReplica(ctx, read.GetShardId(), at, r, req)
	if err != nil {
		return nil, err
	}
	return &peerv1.ReadResponse{Data: resp.Encode()}, nil
}
