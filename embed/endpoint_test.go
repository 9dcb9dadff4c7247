package embed

import (
	"context"
	"encoding/json"
	"io"
	"math"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/codegraphdb/codegraph/graph"
)

// answer replies in reverse order with the vectors (1, length of the input).
func answer(w http.ResponseWriter, inputs []string) {
	var data []any
	for i, text := range slices.Backward(inputs) {
		data = append(data, map[string]any{"index": i, "embedding": []int{1, len(text)}})
	}
	_ = json.NewEncoder(w).Encode(map[string]any{"data": data})
}

func lengths(vectors [][]float32) (out []int) {
	for _, v := range vectors {
		out = append(out, int(v[1]/max(v[0], 1e-9)+0.5))
	}
	return out
}

// mockEndpoint answers the probe itself and passes later requests to handle.
func mockEndpoint(t *testing.T,
	handle func(http.ResponseWriter, []string)) (Model, *httptest.Server) {
	var probed atomic.Bool
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		var req struct {
			Model string
			Input []string
		}
		if json.NewDecoder(r.Body).Decode(&req) != nil || req.Model != "m" ||
			len(req.Input) > batchSize || slices.Contains(req.Input, "") ||
			r.URL.Path != "/v1/embeddings" || r.Header.Get("Authorization") != "Bearer "+secret {
			t.Errorf("bad request to %s: %+v", r.URL, req)
		}
		if probed.Swap(true) {
			handle(w, req.Input)
		} else {
			answer(w, req.Input)
		}
	}))
	t.Cleanup(server.Close)
	m, err := Open(t.Context(), "openai:m@"+server.URL, Options{APIKey: secret + "\n"})
	check(t, err)
	m.(*endpoint).retry.backoff = time.Microsecond
	return m, server
}

func TestEndpointBatches(t *testing.T) {
	m, _ := mockEndpoint(t, answer)
	var texts []string
	var want []int
	for i := range 100 {
		n := i % 70 * 20
		texts, want = append(texts, "\t"+strings.Repeat("x", n)), append(want, min(n, maxInputBytes))
	}
	if got := lengths(mustEmbed(t, m, texts...)); !slices.Equal(got, want) || m.ID() != "openai:m:2" {
		t.Errorf("%s: got %v, want %v", m.ID(), got, want)
	}
}

func TestEndpointShortensOnlyTheRefusedInput(t *testing.T) {
	m, _ := mockEndpoint(t, func(w http.ResponseWriter, inputs []string) {
		if slices.ContainsFunc(inputs, func(s string) bool { return len(s) > 300 }) {
			http.Error(w, `{"error":{"message":"input is too large"}}`, http.StatusInternalServerError)
			return
		}
		answer(w, inputs)
	})
	got := lengths(mustEmbed(t, m, strings.Repeat("x", 300), strings.Repeat("x", 800), "x"))
	if !slices.Equal(got, []int{300, 200, 1}) {
		t.Errorf("lengths %v", got)
	}
}

func TestEndpointErrors(t *testing.T) {
	second := func(item string) string { return `{"data":[{"embedding":[1,2]},{` + item + `}]}` }
	for _, c := range []struct {
		status   int
		body     string
		kind     graph.ErrorKind
		text     string
		requests int32
	}{
		{200, second(`"embedding":[1,2,3]`), graph.KindInvalid, "dimension 3, expected 2", 1},
		{200, second(`"embedding":[1,NaN]`), graph.KindInvalid, "NaN", 1},
		{200, second(`"embedding":[1,null]`), graph.KindInvalid, "NaN", 1},
		{200, second(`"embedding":[1,1e39]`), graph.KindInvalid, "finite", 1},
		{200, second(`"embedding":[0,0]`), graph.KindInvalid, "zeros", 1},
		{200, second(`"embedding":[1,2],"index":0`), graph.KindInvalid, "repeated", 1},
		{200, `{"data":[]}`, graph.KindInvalid, "0 vectors for 2 inputs", 1},
		{200, "<html>" + secret, graph.KindInvalid, "not JSON", 1},
		{200, strings.Repeat(" ", 1<<20), graph.KindLimit, "more than", 1},
		{307, "", graph.KindInvalid, "Redirect", 1},
		{400, `{"error":"bad\n\u001b` + secret + `"}`, graph.KindInvalid, "[redacted]", 1},
		{401, `{"error":"` + secret + `"}`, graph.KindForbidden, "API key", 1},
		{404, `{"error":{"message":"no such model"}}`, graph.KindNotFound, "no such model", 1},
		{413, "", graph.KindLimit, "too large", 2},
		{429, "", graph.KindUnavailable, "rate-limited", 4},
		{503, "", graph.KindUnavailable, "503", 4},
	} {
		t.Run(c.text, func(t *testing.T) {
			var requests atomic.Int32
			m, _ := mockEndpoint(t, func(w http.ResponseWriter, _ []string) {
				requests.Add(1)
				w.Header().Set("Location", "/elsewhere")
				w.WriteHeader(c.status)
				_, _ = io.WriteString(w, c.body)
			})
			vectors, err := m.Embed(t.Context(), []string{"a", "b"})
			wantError(t, err, c.kind, c.text)
			if vectors != nil || requests.Load() != c.requests {
				t.Errorf("%d vectors after %d requests", len(vectors), requests.Load())
			}
		})
	}
}

func TestEndpointLongRetryAfterThenDown(t *testing.T) {
	m, server := mockEndpoint(t, func(w http.ResponseWriter, _ []string) {
		w.Header().Set("Retry-After", "3600")
		w.WriteHeader(http.StatusTooManyRequests)
	})
	_, err := m.Embed(t.Context(), []string{"a"})
	wantError(t, err, graph.KindUnavailable, "retry in 1h")
	server.Close()
	_, err = m.Embed(t.Context(), []string{"a"})
	wantError(t, err, graph.KindUnavailable, "attempt 4")
}

func TestOnlyARateLimitIsWorthWaitingFor(t *testing.T) {
	for _, c := range []struct {
		status           int
		retryAfter, body string
		want             graph.Reason
	}{{429, "", "", graph.ReasonProviderLimit}, {429, "3600", "", ""}, {503, "", "", ""},
		{429, "", `{"error": {"code": "insufficient_quota"}}`, ""}} {
		m, _ := mockEndpoint(t, func(w http.ResponseWriter, _ []string) {
			w.Header().Set("Retry-After", c.retryAfter)
			w.WriteHeader(c.status)
			_, _ = io.WriteString(w, c.body)
		})
		if _, err := m.Embed(t.Context(), []string{"a"}); graph.ReasonOf(err) != c.want {
			t.Errorf("%+v: reason %q: %v", c, graph.ReasonOf(err), err)
		}
	}
}

func TestEndpointHangs(t *testing.T) {
	m, _ := mockEndpoint(t, func(http.ResponseWriter, []string) { <-t.Context().Done() })
	ctx, cancel := context.WithTimeout(t.Context(), 20*time.Millisecond)
	defer cancel()
	_, err := m.Embed(ctx, []string{"a"})
	wantError(t, err, graph.KindDeadline, "waiting for embedding endpoint")
}

func TestRetryAfter(t *testing.T) {
	for _, value := range []string{"7", "Sat, 01 Jan 2000 00:00:07 GMT"} {
		synctest.Test(t, func(t *testing.T) {
			start, calls := time.Now(), 0
			check(t, defaultRetry.do(t.Context(), "peer", func() error {
				if calls++; calls > 1 {
					return nil
				}
				return &transientError{wait: retryAfter(http.Header{"Retry-After": {value}})}
			}))
			if time.Since(start) != 7*time.Second {
				t.Errorf("waited %s for %q", time.Since(start), value)
			}
		})
	}
}

func FuzzReply(f *testing.F) {
	f.Add([]byte(`{"data":[{"index":1,"embedding":[3e38,3e38]},{"index":0,"embedding":[0,1e-45]}]}`))
	f.Fuzz(func(t *testing.T, data []byte) {
		serverMessage(data)
		vectors, _ := parseReply(data, 2, 2)
		for _, v := range vectors {
			if n := dot(v, v); len(v) != 2 || math.IsNaN(n) || math.Abs(n-1) > 1e-5 {
				t.Fatalf("accepted %v", v)
			}
		}
	})
}
