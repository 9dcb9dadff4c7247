package node

import (
	"encoding/json"
	"fmt"
	"hash/crc32"
	"math"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/codegraphdb/codegraph"
	queryv1 "github.com/codegraphdb/codegraph/api/codegraph/query/v1"
	"github.com/codegraphdb/codegraph/embed"
	"github.com/codegraphdb/codegraph/graph"
)

// provider is an embedding endpoint that hashes words, and fails when its quota is used up.
type provider struct {
	spec         string
	quota, texts atomic.Int64
	limited      atomic.Int64 // requests that are yet to be refused by a rate limit
	key          atomic.Value
}

func newProvider(t *testing.T) *provider {
	p := &provider{}
	p.quota.Store(math.MaxInt32)
	server := httptest.NewServer(p)
	t.Cleanup(server.Close)
	p.spec = "openai:words@" + server.URL + "/v1"
	return p
}

func (p *provider) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	p.key.Store(r.Header.Get("Authorization"))
	if p.limited.Add(-1) >= 0 {
		w.WriteHeader(http.StatusTooManyRequests)
		return
	}
	var req struct{ Input []string }
	if err := json.NewDecoder(r.Body).Decode(&req); err != nil || p.quota.Add(-1) < 0 {
		http.Error(w, "no quota", http.StatusForbidden)
		return
	}
	var data []map[string]any
	for i, text := range req.Input {
		v := make([]float32, 1021)
		for word := range strings.FieldsSeq(text) {
			v[crc32.ChecksumIEEE([]byte(word))%1021]++
		}
		data = append(data, map[string]any{"index": i, "embedding": v})
	}
	p.texts.Add(int64(len(data)))
	_ = json.NewEncoder(w).Encode(map[string]any{"data": data})
}

func TestModelChange(t *testing.T) {
	t.Parallel()
	s, p := newSearcher(t, single(t, twoShards)), newProvider(t)
	s.ingest("big", randomTree(1, 40), codegraph.IndexDefault)
	past := s.ingest("shop", shopTree(), codegraph.IndexDefault)
	before := s.fingerprint(0, 0)

	p.quota.Store(12)
	_, err := s.SetModel(call(t), p.spec, nil)
	if err == nil || !strings.Contains(err.Error(), "403") {
		t.Fatalf("a provider that fails halfway: %v", err)
	}
	status, err := s.Model(call(t))
	if err != nil || status.GetServing().GetId() != embed.BuiltinID || len(status.GetPending()) != 2 {
		t.Fatalf("halfway: %v, %v", status, err)
	}
	if _, err := s.tryIngest("big", randomTree(2, 40), codegraph.IndexDefault); err == nil {
		t.Error("an ingest committed without its vectors")
	}
	if s.fingerprint(0, 0) != before {
		t.Error("results changed while the old model serves")
	}

	p.quota.Store(math.MaxInt32)
	p.texts.Store(0)
	if status, err = s.SetModel(call(t), p.spec, nil); err != nil || status.GetNext() != nil {
		t.Fatalf("resuming: %v, %v", status, err)
	}
	if n := p.texts.Load(); n > 20*12 {
		t.Errorf("resuming embedded %d of 486 texts", n)
	}
	req := &queryv1.SearchRequest{Text: "write buffered bytes", Mode: queryv1.Ranking_RANKING_SEMANTIC}
	if resp := s.want(req, "Flush..."); resp.GetModel() != status.GetServing().GetId() ||
		resp.GetModel() == embed.BuiltinID || !resp.GetTrailer().GetComplete() {
		t.Errorf("after the change: model %s, %v", resp.GetModel(), resp.GetTrailer())
	}
	repos, err := s.Repositories(call(t), "big")
	if err != nil || repos.Repositories[0].Revision != "r1" || repos.Repositories[0].Files != 40 {
		t.Errorf("the change altered the revision: %v, %v", repos, err)
	}
	s.ingest("tools", sourceTree{"log": {"Spill write buffered bytes"}}, codegraph.IndexDefault)
	s.want(req, "Spill...")

	p.quota.Store(0)
	if _, err := s.Search(call(t), req); err == nil || !strings.Contains(err.Error(), "--mode text") {
		t.Errorf("searching without the provider: %v", err)
	}
	s.want(byText("calendar"), "ParseDate")
	req.Options = &queryv1.ReadOptions{AsOf: past}
	if resp := s.want(req, "Flush..."); resp.GetModel() != embed.BuiltinID {
		t.Errorf("the past is searched with %s", resp.GetModel())
	}
	if _, err := s.SetModel(call(t), "builtin", nil); err != nil {
		t.Fatalf("leaving a provider that is down: %v", err)
	}
	req.Options, req.Filter = nil, &queryv1.SearchFilter{Repo: "tools"}
	s.want(req, "Spill")
}

func TestIngestSharesRequestsAndOutlastsARateLimit(t *testing.T) {
	t.Parallel()
	n, p := single(t, twoShards), newProvider(t)
	s := newSearcher(t, n)
	if _, err := s.SetModel(call(t), p.spec, nil); err != nil {
		t.Fatal(err)
	}
	tree := shopTree()
	for i := range 100 {
		tree[fmt.Sprint("p", i)] = []string{fmt.Sprintf("F%d a%[1]d bb%[1]d ccc%[1]d", i), "G a", "H b"}
	}
	hasty, err := codegraph.Dial(t.Context(), codegraph.Options{RetryFor: time.Nanosecond,
		Addresses: []string{n.servers.clientL.Addr().String()}})
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = hasty.Close() }()
	patient := s.Client
	s.Client = hasty
	p.limited.Store(4) // all attempts of the node
	p.quota.Store(11)  // for 306 texts in 32s
	token := s.ingest("many", tree, codegraph.IndexDefault)
	s.Client = patient
	p.quota.Store(math.MaxInt32)
	for _, i := range []int{0, 37, 99} {
		s.want(&queryv1.SearchRequest{Text: fmt.Sprintf("a%d bb%[1]d ccc%[1]d", i),
			Mode: queryv1.Ranking_RANKING_SEMANTIC, Options: &queryv1.ReadOptions{Token: token}},
			fmt.Sprintf("F%d...", i))
	}
}

func TestModelsAndKeyNeedConfiguration(t *testing.T) {
	t.Parallel()
	listed, other := newProvider(t), newProvider(t)
	keyFile := filepath.Join(t.TempDir(), "key")
	if err := os.WriteFile(keyFile, []byte("s3cret\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	nodes := three(t, twoShards, func(o *Options) {
		if o.EmbeddingAPIKeyFile = keyFile; len(o.Join) > 0 {
			o.EmbeddingModels = []string{listed.spec}
		}
	})
	s := newSearcher(t, nodes[0]) // lists no model, and so accepts any
	_, err := s.SetModel(call(t), other.spec, nil)
	wantKind(t, err, graph.KindForbidden, "--embedding-models")
	if _, err := s.SetModel(call(t), listed.spec, nil); err != nil {
		t.Fatal(err)
	}
	if listed.key.Load() != "Bearer s3cret" || other.key.Load() != "" {
		t.Errorf("the listed endpoint got key %q, the other %q", listed.key.Load(), other.key.Load())
	}
	_, err = s.SetModel(call(t), "word2vec", nil)
	wantKind(t, err, graph.KindInvalid, "model")
}
