package embed

import (
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"strconv"
	"strings"
	"unicode"

	"github.com/codegraphdb/codegraph/graph"
)

var (
	errTooLarge  = errors.New("input too large")
	errNotFinite = errors.New("a vector contains NaN or another value that is not a finite number")
)

// component rejects null, which servers write for NaN and encoding/json would read as zero.
type component float32

func (c *component) UnmarshalJSON(data []byte) error {
	x, err := strconv.ParseFloat(string(data), 32)
	if err != nil {
		return errNotFinite
	}
	*c = component(x)
	return nil
}

// parseReply returns count unit vectors in the order of the inputs. A dim of zero accepts any.
func parseReply(data []byte, count, dim int) ([][]float32, error) {
	var reply struct {
		Data []struct {
			Index     *int
			Embedding []component
		}
	}
	if err := json.Unmarshal(data, &reply); err != nil {
		if errors.Is(err, errNotFinite) || containsAny(string(data), "NaN", "Infinity") {
			return nil, errNotFinite
		}
		return nil, errors.New("not JSON of the OpenAI embeddings API")
	}
	if len(reply.Data) != count {
		return nil, fmt.Errorf("%d vectors for %d inputs", len(reply.Data), count)
	}
	vectors := make([][]float32, count)
	for i, item := range reply.Data {
		if item.Index != nil {
			i = *item.Index
		}
		switch n := len(item.Embedding); {
		case i < 0 || i >= count || vectors[i] != nil:
			return nil, fmt.Errorf("index %d is repeated or out of range", i)
		case dim != 0 && n != dim:
			return nil, fmt.Errorf("wrong dimension %d, expected %d", n, dim)
		case n == 0 || n > MaxDim:
			return nil, fmt.Errorf("wrong dimension %d, expected 1 to %d", n, MaxDim)
		case !slices.ContainsFunc(item.Embedding, func(x component) bool { return x != 0 }):
			return nil, errors.New("a vector is all zeros")
		}
		vectors[i] = make([]float32, len(item.Embedding))
		for d, x := range item.Embedding {
			vectors[i][d] = float32(x)
		}
		normalize(vectors[i])
	}
	return vectors, nil
}

// statusError classifies a reply other than 200 OK.
func (e *endpoint) statusError(resp *http.Response, body []byte) error {
	status, message := resp.StatusCode, statusText(resp.StatusCode)
	if status == http.StatusUnauthorized || status == http.StatusForbidden {
		// The body is left out because providers quote parts of the key in it.
		return errorf(graph.KindForbidden, "%s: %s", e.peer, message).
			WithRemedy("check the API key of the embedding provider")
	}
	if detail := e.sanitize(serverMessage(body)); detail != "" {
		message += ": " + detail
	}
	switch {
	case status == http.StatusTooManyRequests:
		// OpenAI uses the same status for an account without credit.
		return &transientError{message: "rate-limited: " + message, wait: retryAfter(resp.Header),
			limited: !containsAny(string(body), "insufficient_quota")}
	// There is no agreed status for an input with too many tokens: llama-server answers 500.
	case status <= 500 && containsAny(strings.ToLower(message), "too large", "too long",
		"context length", "context size", "batch size", "too many tokens", "must have less than"):
		return errorf(graph.KindLimit, "%s: %s: %w", e.peer, message, errTooLarge)
	case isTransient(status):
		return &transientError{message: message, wait: retryAfter(resp.Header)}
	}
	kind := graph.KindInvalid
	if status == http.StatusNotFound {
		kind = graph.KindNotFound
	}
	return errorf(kind, "%s: %s", e.peer, message).
		WithRemedy("check the model name %q and the base URL", e.model)
}

// serverMessage extracts the message of a JSON error. Other bodies are never shown.
func serverMessage(body []byte) string {
	var reply struct{ Error, Message, Detail any }
	if json.Unmarshal(body, &reply) != nil {
		return ""
	}
	nested, _ := reply.Error.(map[string]any)
	for _, field := range []any{nested["message"], reply.Error, reply.Message, reply.Detail} {
		if text, ok := field.(string); ok {
			return text
		}
	}
	return ""
}

// sanitize makes a server's text safe to log: short, printable and without the key.
func (e *endpoint) sanitize(text string) string {
	if e.key != "" {
		text = strings.ReplaceAll(text, e.key, "[redacted]")
	}
	return strings.Map(func(r rune) rune {
		if !unicode.IsPrint(r) {
			return ' '
		}
		return r
	}, head(text, 300))
}

func containsAny(s string, parts ...string) bool {
	return slices.ContainsFunc(parts, func(part string) bool { return strings.Contains(s, part) })
}
