package node

import (
	"cmp"
	"context"
	"runtime"
	"sync/atomic"
	"time"

	"golang.org/x/sync/errgroup"

	peerv1 "github.com/codegraphdb/codegraph/api/codegraph/peer/v1"
	"github.com/codegraphdb/codegraph/cluster"
	"github.com/codegraphdb/codegraph/graph"
	"github.com/codegraphdb/codegraph/internal/shardsearch"
	"github.com/codegraphdb/codegraph/node/embedding"
	"github.com/codegraphdb/codegraph/node/reads"
	"github.com/codegraphdb/codegraph/node/views"
	"github.com/codegraphdb/codegraph/shard"
	"github.com/codegraphdb/codegraph/shard/index"
)

// defaultSearchCache is the budget of the search index on a node without a memory limit.
const defaultSearchCache = 512 << 20

func (n *Node) openSearch() {
	n.index = index.NewCache(index.Options{
		Budget: cmp.Or(n.opts.SearchCacheSize, n.opts.MemoryLimit/4, defaultSearchCache)})
	n.models = embedding.NewRegistry(embedding.Options{Allowed: n.opts.EmbeddingModels,
		AllowAny:   len(n.opts.EmbeddingModels) == 0 && n.opts.LocalClientsOnly(),
		APIKeyFile: n.opts.EmbeddingAPIKeyFile, CacheDir: n.dir.Join("models")})
}

func (n *Node) requireSearch(ctx context.Context) error {
	return n.require(ctx, cluster.VersionSearch, "code search")
}

// searchBackend implements search.Backend on the replicas that a query's source reads.
type searchBackend struct {
	src   *source
	model cluster.EmbeddingModel // chosen on first use
}

// Enabled implements search.Backend.
func (b *searchBackend) Enabled(ctx context.Context) error { return b.src.node.requireSearch(ctx) }

func (b *searchBackend) chosenModel() cluster.EmbeddingModel {
	if b.model.ID == "" {
		b.model = embedding.ForView(b.src.node.meta.state.Snapshot().Embedding(), b.src.view.Revisions())
	}
	return b.model
}

// Model implements search.Backend.
func (b *searchBackend) Model() shardsearch.Model {
	m := b.chosenModel()
	return shardsearch.Model{ID: m.ID, Dim: m.Dim}
}

// Embed implements search.Backend.
func (b *searchBackend) Embed(ctx context.Context, text string) ([]int8, error) {
	codes, err := b.src.node.models.Embed(ctx, b.chosenModel(), []string{text})
	if err != nil {
		return nil, graph.Errorf("", graph.KindOf(err), "embedding the query: %w", err).
			WithRemedy("--mode text needs no model")
	}
	return codes, nil
}

// Broadcast implements search.Backend.
func (b *searchBackend) Broadcast(ctx context.Context, req *shardsearch.Request) (
	[]*shardsearch.Response, error) {
	if len(req.Vector) > 0 {
		began := time.Now()
		defer func() { b.src.node.metrics.vectorSearch.Observe(time.Since(began).Seconds()) }()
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
func (b *searchBackend) workers() int {
	for _, d := range b.src.shards.Shards {
		r := b.src.node.ownReplica(d.ID)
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
func (b *searchBackend) Send(ctx context.Context, req *shardsearch.Request) (
	*shardsearch.Response, error) {
	return b.send(ctx, b.src.shards.ShardOf(req.Document.Slot), req)
}

func (b *searchBackend) send(ctx context.Context, d *cluster.Descriptor,
	req *shardsearch.Request) (*shardsearch.Response, error) {
	out := &shardsearch.Response{}
	err := b.src.on(ctx, d, func(r *reads.Source) (err error) {
		resp := &shardsearch.Response{Loading: true}
		for err == nil && resp.Loading {
			if remote, ok := r.Reader.(*reads.Remote); ok {
				resp, err = remote.Search(ctx, req)
			} else {
				resp, err = b.src.node.searchReplica(ctx, d.ID, b.src.view.View(), r.Reader, req)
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
func (n *Node) searchReplica(ctx context.Context, id uint64, at graph.View, r reads.Reader,
	req *shardsearch.Request) (*shardsearch.Response, error) {
	local := r.(interface{ Shard() *shard.Shard })
	view, _ := r.(*shard.View)
	return n.index.Serve(ctx, index.Replica{ID: id, State: local.Shard(), At: at, View: view}, req)
}

// serveSearch answers another node's request.
func (n *Node) serveSearch(ctx context.Context, r *served, read *peerv1.ReadRequest) (
	*peerv1.ReadResponse, error) {
	req, err := shardsearch.DecodeRequest(read.GetSearch())
	if err != nil {
		return nil, err
	}
	resp, err := n.searchReplica(ctx, read.GetShardId(), r.view, r.rows, req)
	if err != nil {
		return nil, err
	}
	return &peerv1.ReadResponse{Data: resp.Encode()}, nil
}
