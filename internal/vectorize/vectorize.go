package vectorize

import (
	"context"

	"github.com/codegraphdb/codegraph/embed"
	"github.com/codegraphdb/codegraph/graph"
	"github.com/codegraphdb/codegraph/vector"
)

// Texts returns the quantized vectors of texts, one after the other.
func Texts(ctx context.Context, m embed.Model, texts []string) ([]int8, error) {
	vectors, err := m.Embed(ctx, texts)
	if err != nil {
		return nil, err
	}
	out := make([]int8, 0, len(texts)*m.Dim())
	for _, v := range vectors {
		codes, err := vector.Quantize(v)
		if err != nil {
			return nil, graph.Errorf("", graph.KindInvalid, "model %s returned a bad vector: %w", m.ID(),
				err)
		}
		out = append(out, codes...)
	}
	return out, nil
}
