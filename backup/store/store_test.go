package store

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/codegraphdb/codegraph/graph"
)

func open(t *testing.T, url string) Store {
	t.Helper()
	l, err := ParseLocation(url)
	if err != nil {
		t.Fatal(err)
	}
	s, err := Open(l)
	if err != nil {
		t.Fatal(err)
	}
	return s
}

func testContract(t *testing.T, s Store, objects int) {
	ctx := t.Context()
	if list, err := s.List(ctx, "d"); err != nil || len(list) != 0 {
		t.Fatalf("empty listing: %v, %v", list, err)
	}
	for i := range objects {
		if err := s.Put(ctx, fmt.Sprintf("d/%04d", i), []byte("data")); err != nil {
			t.Fatal(err)
		}
	}
	if data, err := s.Get(ctx, "d/0000", 4); err != nil || string(data) != "data" {
		t.Errorf("got %q, %v", data, err)
	}
	if _, err := s.Get(ctx, "d/0000", 3); !graph.IsKind(err, graph.KindCorrupt) {
		t.Errorf("an object over the limit: %v", err)
	}
	for range 2 {
		if err := s.Delete(ctx, "d/0000"); err != nil {
			t.Error(err)
		}
	}
	if _, err := s.Get(ctx, "d/0000", 4); !graph.IsKind(err, graph.KindNotFound) {
		t.Errorf("a deleted object: %v", err)
	}
	list, err := s.List(ctx, "d")
	if err != nil || len(list) != objects-1 || list[0].Name != "0001" || list[0].Size != 4 {
		t.Errorf("listed %d of %d objects: %v", len(list), objects-1, err)
	}
}

func TestDirectory(t *testing.T) {
	dir := filepath.Join(t.TempDir(), "new")
	s := open(t, "file://"+dir)
	testContract(t, s, 3)
	if err := os.Symlink(t.TempDir(), filepath.Join(dir, "link")); err != nil {
		t.Fatal(err)
	}
	for _, name := range []string{"../x", "link/x"} {
		if s.Put(t.Context(), name, nil) == nil {
			t.Errorf("%s was written outside the directory", name)
		}
	}
}

func TestKMSKeyIsRequested(t *testing.T) {
	t.Setenv("AWS_ACCESS_KEY_ID", "access")
	t.Setenv("AWS_SECRET_ACCESS_KEY", "secret")
	t.Setenv("AWS_EC2_METADATA_DISABLED", "true")
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.Header.Get("X-Amz-Server-Side-Encryption-Aws-Kms-Key-Id") != "alias/k" {
			w.WriteHeader(http.StatusBadRequest)
		}
	}))
	defer server.Close()
	s := open(t, "s3://bucket?region=r&sse-kms=alias/k&endpoint="+server.URL)
	if err := s.Put(t.Context(), "d/x", []byte("data")); err != nil {
		t.Error(err)
	}
}

func TestLocations(t *testing.T) {
	for _, url := range []string{"/secret", "http://secret/x", "s3://key:secret@b/p", "file://secret/x",
		"s3://b/p?token=secret", "s3://b/p/../secret", "s3://b/%2e%2e/secret", "s3://secret:9000/b",
		"s3://b?endpoint=http://u:secret@h", "s3:///secret", "s3://b?path-style=secret"} {
		if _, err := ParseLocation(url); err == nil || strings.Contains(err.Error(), "secret") {
			t.Errorf("%s: %v", url, err)
		}
	}
	allowed, _ := ParseLocation("s3://b/p/")
	for url, want := range map[string]bool{"s3://b/p": true, "s3://b//p/q": true, "s3://b/pq": false,
		"s3://b": false, "s3://c/p": false, "file:///p": false, "s3://b/p?endpoint=http://h": false} {
		if l, err := ParseLocation(url); err != nil || allowed.Contains(l) != want {
			t.Errorf("%s: want allowed=%v; %v", url, want, err)
		}
	}
}

func FuzzParseLocation(f *testing.F) {
	f.Add("s3://b/a b/?endpoint=http://h:1&sse-kms=arn:x/y%26")
	f.Add("file:///a%3Fb//c")
	f.Fuzz(func(t *testing.T, url string) {
		if l, err := ParseLocation(url); err == nil {
			if again, err := ParseLocation(l.String()); err != nil || again != l {
				t.Fatalf("%#v became %#v, %v", l, again, err)
			}
		}
	})
}
