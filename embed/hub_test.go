package embed

import (
	"net/http"
	"net/http/httptest"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"

	"github.com/codegraphdb/codegraph/graph"
)

const tinyModel = "./model2vec/testdata/tiny"

func TestHub(t *testing.T) {
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		switch dir, file := path.Split(r.URL.Path); {
		case r.Header.Get("Authorization") != "":
			t.Error("the endpoint's key was sent to the hub")
		case dir == "/org/tiny/resolve/main/":
			http.ServeFile(w, r, filepath.Join(tinyModel, file))
		case strings.HasPrefix(dir, "/org/huge/"):
			w.Header().Set("Content-Length", "9999999999")
		case !strings.HasPrefix(dir, "/org/empty/"):
			http.NotFound(w, r)
		}
	}))
	defer server.Close()
	t.Setenv("HF_ENDPOINT", server.URL)
	cache := t.TempDir()
	open := func(name string) (Model, error) {
		return Open(t.Context(), "model2vec:"+name, Options{CacheDir: cache, APIKey: secret})
	}
	for name, kind := range map[string]graph.ErrorKind{"org/missing": graph.KindNotFound,
		"org/huge": graph.KindLimit, "org/empty": graph.KindInvalid, "./org/tiny": graph.KindNotFound} {
		_, err := open(name)
		wantError(t, err, kind, name)
	}
	var wg sync.WaitGroup
	for range 3 {
		wg.Go(func() {
			if _, err := open("org/tiny"); err != nil {
				t.Error(err)
			}
		})
	}
	wg.Wait()
	entries, err := filepath.Glob(filepath.Join(cache, "*/*/*"))
	if err != nil || len(entries) != 1 {
		t.Fatalf("the cache holds %v: %v", entries, err)
	}

	server.Close()
	cached, err := open("org/tiny")
	check(t, err)
	local, err := open(tinyModel)
	check(t, err)
	got := mustEmbed(t, cached, "read file")[0]
	if cached.ID() != local.ID() || !slices.Equal(got, []float32{0.6, 0.8}) {
		t.Errorf("IDs %s and %s, vector %v", cached.ID(), local.ID(), got)
	}
	check(t, os.Truncate(filepath.Join(entries[0], "model.safetensors"), 20))
	_, err = open("org/tiny")
	wantError(t, err, graph.KindInvalid, "download it again")
}

func TestHubRevision(t *testing.T) {
	const commit = "0123456789abcdef0123456789abcdef01234567"
	tiny, err := filepath.Abs(tinyModel)
	check(t, err)
	server := httptest.NewServer(http.StripPrefix("/org/tiny/resolve/"+commit,
		http.FileServer(http.Dir(tiny))))
	defer server.Close()
	t.Setenv("HF_ENDPOINT", server.URL)
	o := Options{CacheDir: t.TempDir()}
	_, err = Open(t.Context(), "model2vec:org/tiny@"+commit, o)
	check(t, err)
	for _, name := range []string{"org/tiny", "org/tiny@v2"} { // not served from the pinned copy
		_, err = Open(t.Context(), "model2vec:"+name, o)
		wantError(t, err, graph.KindNotFound, "cannot download")
	}
	_, err = Open(t.Context(), "model2vec:org/tiny@../"+commit, o)
	wantError(t, err, graph.KindNotFound, "no such file")

	t.Chdir(t.TempDir())
	check(t, os.CopyFS("models/tiny@2", os.DirFS(tiny)))
	_, err = Open(t.Context(), "model2vec:models/tiny@2", o)
	check(t, err)
}

func TestUnigramModelIsRefused(t *testing.T) {
	dir := t.TempDir()
	check(t, os.CopyFS(dir, os.DirFS(tinyModel)))
	check(t, os.WriteFile(filepath.Join(dir, "tokenizer.json"), []byte(`{"normalizer": null,
		"pre_tokenizer": {"type": "Metaspace"},
		"model": {"type": "Unigram", "unk_id": 0, "vocab": [["[UNK]", 0], ["read", -1.5]]}}`), 0o600))
	_, err := Open(t.Context(), "model2vec:"+dir, Options{})
	wantError(t, err, graph.KindUnsupported, `"Unigram": only WordPiece is supported (choose another`)
}
