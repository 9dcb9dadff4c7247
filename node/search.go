package node

import (
	"cmp"
	"context"
	"time"

	"github.com/codegraphdb/codegraph/cluster"
	"github.com/codegraphdb/codegraph/node/embedding"
	"github.com/codegraphdb/codegraph/node/reads"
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
	n.search = &reads.Search{Index: n.index, Enabled: n.requireSearch, Embed: n.models.Embed,
		Model: func(revisions []cluster.ViewRevision) cluster.EmbeddingModel {
			return embedding.ForView(n.meta.state.Snapshot().Embedding(), revisions)
		},
		VectorSearchTook: func(d time.Duration) { n.metrics.vectorSearch.Observe(d.Seconds()) }}
}

func (n *Node) requireSearch(ctx context.Context) error {
	return n.require(ctx, cluster.VersionSearch, "code search")
}
