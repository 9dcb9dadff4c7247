package embed

import (
	"context"
	"errors"
	"math"

	"github.com/codegraphdb/codegraph/graph"
)

// MaxDim is the largest number of dimensions that Open accepts.
const MaxDim = 4096

// Model maps texts to vectors. Implementations are safe for concurrent use.
type Model interface {
	// ID identifies the vector space in at most 128 bytes. It contains no URL and no key.
	ID() string
	// Dim returns the length of every vector.
	Dim() int
	// Embed returns one finite unit vector per text, or an error and no vectors. A text that is
	// blank or has no word known to the model gets the zero vector.
	Embed(ctx context.Context, texts []string) ([][]float32, error)
}

func errorf(kind graph.ErrorKind, format string, args ...any) *graph.Error {
	return graph.Errorf("embed", kind, format, args...)
}

// contextError returns the error of ctx with its kind, or nil.
func contextError(ctx context.Context) error {
	switch err := ctx.Err(); {
	case err == nil:
		return nil
	case errors.Is(err, context.DeadlineExceeded):
		return errorf(graph.KindDeadline, "%w", err)
	default:
		return errorf(graph.KindCanceled, "%w", err)
	}
}

// newVectors returns n zero vectors that share one allocation.
func newVectors(n, dim int) [][]float32 {
	vectors, values := make([][]float32, n), make([]float32, n*dim)
	for i := range vectors {
		vectors[i] = values[i*dim : (i+1)*dim : (i+1)*dim]
	}
	return vectors
}

// embedEach runs an in-process model over texts.
func embedEach(ctx context.Context, texts []string, dim int,
	embed func(text string, out []float32)) ([][]float32, error) {
	vectors := newVectors(len(texts), dim)
	for i, text := range texts {
		if err := contextError(ctx); err != nil {
			return nil, err
		}
		embed(text, vectors[i])
	}
	return vectors, nil
}

// normalize scales a finite vector to unit length unless it is zero.
func normalize(v []float32) {
	var squares float64
	for _, x := range v {
		squares += float64(x) * float64(x) // an exact product, so fusing changes nothing
	}
	if squares == 0 {
		return
	}
	norm := math.Sqrt(squares)
	for i, x := range v {
		v[i] = float32(float64(x) / norm)
	}
}
