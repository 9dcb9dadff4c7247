//go:build s3server

package e2e

import (
	"crypto/rand"
	"io"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"os"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
)

// faultyS3 is a proxy to the test server that refuses some requests and loses some responses.
type faultyS3 struct {
	location string
	stall    atomic.Bool // the next block upload gets no response

	mu    sync.Mutex
	reads map[string]int // of each block, since holdRereads
	held  string
}

// holdRereads refuses the first block that is read a second time, until release. A restore then
// passes its verification, but cannot finish loading.
func (s *faultyS3) holdRereads() { s.setReads(map[string]int{}) }

func (s *faultyS3) release() { s.setReads(nil) }

func (s *faultyS3) setReads(reads map[string]int) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.reads, s.held = reads, ""
}

func (s *faultyS3) holds(path string) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.reads != nil && s.held == "" && strings.Contains(path, "/blocks/") {
		if s.reads[path]++; s.reads[path] == 2 {
			s.held = path
		}
	}
	return path == s.held
}

func newFaultyS3(t *testing.T) *faultyS3 {
	target, err := url.Parse(os.Getenv("CODEGRAPH_TEST_S3"))
	if err != nil || target.Host == "" {
		t.Fatal("needs an S3 server: make e2e-backup")
	}
	s, proxy := &faultyS3{}, httputil.NewSingleHostReverseProxy(target)
	var requests atomic.Int64
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		upload := r.Method == http.MethodPut
		switch n := requests.Add(1); {
		case upload && strings.Contains(r.URL.Path, "/blocks/") && s.stall.Swap(false):
			_, _ = io.Copy(io.Discard, r.Body)
			<-r.Context().Done()
		case n%13 == 0 || s.holds(r.URL.Path):
			w.WriteHeader(http.StatusServiceUnavailable)
		case upload && n%5 == 0:
			proxy.ServeHTTP(httptest.NewRecorder(), r)
			panic(http.ErrAbortHandler)
		default:
			proxy.ServeHTTP(w, r)
		}
	}))
	t.Cleanup(server.Close)
	s.location = "s3://backups/" + rand.Text() + "?endpoint=" + server.URL
	return s
}
