package embed

import (
	"context"
	"errors"
	"io/fs"

	"github.com/codegraphdb/codegraph/embed/model2vec"
	"github.com/codegraphdb/codegraph/graph"
)

type model2Vec struct{ *model2vec.Model }

func openModel2Vec(ctx context.Context, name, cacheDir string) (Model, error) {
	if isHubName(name) {
		return openFromHub(ctx, name, cacheDir)
	}
	return loadModel2Vec(name, name)
}

func loadModel2Vec(name, dir string) (Model, error) {
	m, err := model2vec.Load(dir)
	kind := graph.KindInvalid
	switch {
	case err == nil && m.Dim() > MaxDim:
		return nil, errorf(graph.KindLimit, "Model2Vec model %q has %d dimensions, the limit is %d",
			name, m.Dim(), MaxDim)
	case err == nil:
		return model2Vec{m}, nil
	case errors.Is(err, fs.ErrNotExist):
		kind = graph.KindNotFound
	case errors.Is(err, model2vec.ErrUnsupported):
		return nil, errorf(graph.KindUnsupported, "Model2Vec model %q: %w", name, err).
			WithRemedy("choose another model, or serve this one as openai:MODEL@BASEURL")
	}
	return nil, errorf(kind, "Model2Vec model %q: %w", name, err)
}

func (m model2Vec) ID() string { return "model2vec:" + m.Hash() }

func (m model2Vec) Embed(ctx context.Context, texts []string) ([][]float32, error) {
	return embedEach(ctx, texts, m.Dim(), func(text string, out []float32) {
		m.Sum(text, out)
		normalize(out)
	})
}
