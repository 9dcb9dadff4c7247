package embedding

import (
	"context"
	"os"
	"slices"
	"strings"
	"sync"
	"time"

	"golang.org/x/sync/singleflight"

	"github.com/codegraphdb/codegraph/cluster"
	"github.com/codegraphdb/codegraph/embed"
	"github.com/codegraphdb/codegraph/graph"
	"github.com/codegraphdb/codegraph/internal/vectorize"
)

const (
	builtinSpec = "builtin"
	openTimeout = 10 * time.Minute // includes a download
	maxLoaded   = 4
)

// Options configure a Registry.
type Options struct {
	// Allowed lists the specs that the operator trusts. Only these get the API key.
	Allowed []string
	// AllowAny also permits other specs. A spec makes the node read a directory or call a URL, so
	// this is for nodes that only local clients can reach.
	AllowAny   bool
	APIKeyFile string
	CacheDir   string
}

// Registry holds the loaded models. It is safe for concurrent use.
type Registry struct {
	opts    Options
	opening singleflight.Group

	mu     sync.Mutex
	loaded map[string]embed.Model // by spec
	checks map[cluster.EmbeddingModel]*check
}

// NewRegistry returns a registry that loads models on first use.
func NewRegistry(o Options) *Registry {
	return &Registry{opts: o, loaded: map[string]embed.Model{},
		checks: map[cluster.EmbeddingModel]*check{}}
}

// Describe loads a model from scratch and returns its identity.
func (r *Registry) Describe(ctx context.Context, spec string) (cluster.EmbeddingModel, error) {
	m, err := r.open(ctx, spec)
	if err != nil {
		return cluster.EmbeddingModel{}, err
	}
	return cluster.EmbeddingModel{Spec: spec, ID: m.ID(), Dim: m.Dim()}, nil
}

// Embed returns the quantized vectors of texts, one after the other.
func (r *Registry) Embed(ctx context.Context, want cluster.EmbeddingModel, texts []string) (
	codes []int8, err error) {
	r.mu.Lock()
	m := r.loaded[want.Spec]
	r.mu.Unlock()
	if m == nil || m.ID() != want.ID {
		if m, err = r.open(ctx, want.Spec); err != nil {
			return nil, err
		}
	}
	if m.ID() != want.ID {
		return nil, errChanged(want, m)
	}
	codes, err = vectorize.Texts(ctx, m, texts)
	if graph.IsKind(err, graph.KindUnauthorized) || graph.IsKind(err, graph.KindForbidden) {
		r.mu.Lock()
		delete(r.loaded, want.Spec) // the next call reads the key file again
		r.mu.Unlock()
	}
	return codes, err
}

func errChanged(want cluster.EmbeddingModel, got embed.Model) error {
	return graph.Errorf("", graph.KindConflict,
		"%s is now model %q, but the stored vectors are of %q", want.Spec, got.ID(), want.ID).
		WithRemedy("restore that model, pin it as model2vec:ORG/NAME@COMMIT, or switch with " +
			"`cgctl model set`")
}

// open loads a model. The load continues if ctx ends, so a long download is not lost.
func (r *Registry) open(ctx context.Context, spec string) (embed.Model, error) {
	opts, err := r.authorize(spec)
	if err != nil {
		return nil, err
	}
	result := r.opening.DoChan(spec, func() (any, error) {
		ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), openTimeout)
		defer cancel()
		m, err := embed.Open(ctx, spec, opts)
		if err != nil {
			return nil, err
		}
		r.mu.Lock()
		defer r.mu.Unlock()
		if len(r.loaded) >= maxLoaded {
			clear(r.loaded)
		}
		r.loaded[spec] = m
		return m, nil
	})
	select {
	case res := <-result:
		m, _ := res.Val.(embed.Model)
		return m, res.Err
	case <-ctx.Done():
		return nil, graph.Errorf("", graph.KindUnavailable, "model %s is still loading", spec).
			WithRemedy("try again")
	}
}

func (r *Registry) authorize(spec string) (embed.Options, error) {
	opts := embed.Options{CacheDir: r.opts.CacheDir}
	if err := embed.CheckSpec(spec); err != nil || spec == builtinSpec {
		return opts, err
	}
	listed := slices.Contains(r.opts.Allowed, spec)
	if !listed && !r.opts.AllowAny {
		return opts, graph.Errorf("", graph.KindForbidden, "this node may not load model %s", spec).
			WithRemedy("list it in --embedding-models on every node")
	}
	if listed && r.opts.APIKeyFile != "" && strings.HasPrefix(spec, "openai:") {
		key, err := os.ReadFile(r.opts.APIKeyFile)
		if err != nil {
			return opts, graph.Errorf("", graph.KindInvalid, "embedding-api-key-file: %w", err)
		}
		opts.APIKey = strings.TrimSpace(strings.TrimPrefix(string(key), "\uFEFF"))
	}
	return opts, nil
}
