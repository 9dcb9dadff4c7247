package embed

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"slices"
	"strings"
	"time"
	"unicode"

	"github.com/codegraphdb/codegraph/graph"
)

const (
	batchSize      = 32   // the default limit of Text Embeddings Inference
	maxInputBytes  = 1000 // of code, usually under the 512 tokens that small models accept
	minInputBytes  = 64   // a refused input is not shortened below this
	requestTimeout = 2 * time.Minute
)

// endpoint is a client of the OpenAI embeddings API.
type endpoint struct {
	model, url, key string
	peer            string // names the server in errors
	dim             int    // zero during the probe
	client          http.Client
	retry           retryPolicy
}

func openEndpoint(ctx context.Context, s parsedSpec, key string, r retryPolicy) (Model, error) {
	if key = strings.TrimSpace(key); strings.ContainsFunc(key, unicode.IsControl) {
		return nil, errorf(graph.KindInvalid, "the API key contains control characters")
	}
	base := strings.TrimSuffix(strings.TrimRight(s.base.String(), "/"), "/embeddings")
	if strings.Trim(s.base.Path, "/") == "" {
		base += "/v1"
	}
	e := &endpoint{
		model: s.name, url: base + "/embeddings", key: key, retry: r,
		peer: "embedding endpoint " + s.base.Host,
		client: http.Client{
			Timeout: requestTimeout,
			// Source code goes only where the operator said.
			CheckRedirect: func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse },
		},
	}
	probe, err := e.embedBatch(ctx, []string{"dimension probe"})
	if err != nil {
		return nil, err
	}
	e.dim = len(probe[0])
	return e, nil
}

func (e *endpoint) ID() string { return fmt.Sprintf("openai:%s:%d", e.model, e.dim) }
func (e *endpoint) Dim() int   { return e.dim }

func (e *endpoint) Embed(ctx context.Context, texts []string) ([][]float32, error) {
	vectors := newVectors(len(texts), e.dim)
	var inputs []string
	var targets [][]float32
	for i, text := range texts {
		text = strings.ToValidUTF8(head(text, 8*maxInputBytes), " ")
		if text = strings.Join(strings.Fields(text), " "); text != "" { // servers reject blank input
			inputs, targets = append(inputs, head(text, maxInputBytes)), append(targets, vectors[i])
		}
	}
	for batch := range slices.Chunk(inputs, batchSize) {
		results, err := e.embedBatch(ctx, batch)
		if err != nil {
			return nil, err
		}
		for i, v := range results {
			copy(targets[i], v)
		}
		targets = targets[len(batch):]
	}
	return vectors, nil
}

// embedBatch halves a batch that the server finds too large, and finally the offending input. Only
// that input is shortened, so no vector depends on its neighbours in the batch.
func (e *endpoint) embedBatch(ctx context.Context, inputs []string) ([][]float32, error) {
	var vectors [][]float32
	err := e.retry.do(ctx, e.peer, func() (err error) {
		vectors, err = e.request(ctx, inputs)
		return err
	})
	switch n := len(inputs); {
	case !errors.Is(err, errTooLarge):
		return vectors, err
	case n == 1 && len(inputs[0]) < 2*minInputBytes:
		return nil, err
	case n == 1:
		return e.embedBatch(ctx, []string{head(inputs[0], len(inputs[0])/2)})
	}
	for half := range slices.Chunk(inputs, (len(inputs)+1)/2) {
		part, err := e.embedBatch(ctx, half)
		if err != nil {
			return nil, err
		}
		vectors = append(vectors, part...)
	}
	return vectors, nil
}

func (e *endpoint) request(ctx context.Context, inputs []string) ([][]float32, error) {
	body, err := json.Marshal(map[string]any{"model": e.model, "input": inputs})
	if err != nil {
		return nil, errorf(graph.KindInternal, "%w", err)
	}
	req, err := http.NewRequestWithContext(ctx, http.MethodPost, e.url, bytes.NewReader(body))
	if err != nil {
		return nil, errorf(graph.KindInvalid, "%s: %s", e.peer, networkMessage(err))
	}
	req.Header.Set("Content-Type", "application/json")
	if e.key != "" {
		req.Header.Set("Authorization", "Bearer "+e.key)
	}
	resp, err := e.client.Do(req)
	if err != nil {
		return nil, &transientError{message: e.sanitize(networkMessage(err))}
	}
	defer func() { _ = resp.Body.Close() }()
	limit := 64<<10 + len(inputs)*MaxDim*48 // room for indented float64s
	reply, err := io.ReadAll(io.LimitReader(resp.Body, int64(limit)+1))
	switch {
	case resp.StatusCode != http.StatusOK:
		return nil, e.statusError(resp, reply)
	case err != nil:
		return nil, &transientError{message: e.sanitize(networkMessage(err))}
	case len(reply) > limit:
		return nil, errorf(graph.KindLimit, "%s sent more than %d bytes", e.peer, limit)
	}
	vectors, err := parseReply(reply, len(inputs), e.dim)
	if err != nil {
		return nil, errorf(graph.KindInvalid, "bad reply from %s: %w", e.peer, err).
			WithRemedy("check that it serves the embedding model %q", e.model)
	}
	return vectors, nil
}
