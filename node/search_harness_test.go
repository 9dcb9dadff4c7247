package node

import (
	"crypto/sha256"
	"fmt"
	"math/rand/v2"
	"strings"
	"testing"

	"github.com/codegraphdb/codegraph"
	ingestv1 "github.com/codegraphdb/codegraph/api/codegraph/ingest/v1"
	queryv1 "github.com/codegraphdb/codegraph/api/codegraph/query/v1"
	"github.com/codegraphdb/codegraph/graph"
)

// sourceTree maps a package to its lines. Each line defines the function named by its first word,
// which calls the next one.
type sourceTree map[string][]string

func shopTree() sourceTree {
	return sourceTree{
		"net": {"Resend retry the request with backoff", "Dial open a connection to the server",
			"Hangup close the connection to the server"},
		"disk": {"Flush write buffered bytes to a file", "Unlink delete a file from the directory"},
		"time": {"ParseDate parse a calendar date from a string"},
	}
}

func randomTree(seed uint64, packages int) sourceTree {
	words := strings.Fields("retry request leader parse date file socket buffer lock queue tree " +
		"sort hash cache token user image color price order")
	rng, tree := rand.New(rand.NewPCG(seed, 1)), sourceTree{}
	for p := range packages {
		pkg := fmt.Sprint("p", p)
		for f := range 12 {
			line := fmt.Sprint("F", f)
			for range 2 + rng.IntN(5) {
				line += " " + words[rng.IntN(len(words))]
			}
			tree[pkg] = append(tree[pkg], line)
		}
	}
	return tree
}

// searcher is a client with shorthands for search tests.
type searcher struct {
	*codegraph.Client
	t *testing.T
}

func newSearcher(t *testing.T, nodes ...*testNode) searcher {
	return searcher{client(t, nodes...), t}
}

func twoShards(o *Options) { o.Shards = 2 }

func (s searcher) tryIngest(repo string, tree sourceTree, index codegraph.SearchIndexing) (
	uint64, error) {
	ctx := call(s.t)
	im, err := s.OpenImport(ctx, codegraph.OpenOptions{Repo: repo, Revision: "r1", Index: index})
	if err != nil {
		return 0, err
	}
	defer im.Abort("test")
	for pkg, lines := range tree {
		var names []string
		for _, line := range lines {
			names = append(names, strings.Fields(line)[0])
		}
		f, text := file(pkg, nil, names...), []byte(strings.Join(lines, "\n")+"\n")
		sum := sha256.Sum256(text)
		f.Repo, f.ContentHash = im.RepoID(), [16]byte(sum[:16])
		if pkg == "time" { // a document need not be in the shard of its symbols
			f.Home += graph.Slots / 2
		}
		for i := range f.Vertices {
			f.Vertices[i].Repo = f.Repo
			f.Vertices[i].Span = graph.Span{Line: uint32(i + 1), EndLine: uint32(i + 1)}
		}
		if err := im.PutSource(ctx, f, text); err != nil {
			return 0, err
		}
	}
	if err := im.Seal(ctx); err != nil {
		return 0, err
	}
	at, err := im.Commit(ctx, &ingestv1.Stats{Files: uint64(len(tree))})
	return uint64(at), err
}

func (s searcher) ingest(repo string, tree sourceTree, index codegraph.SearchIndexing) uint64 {
	s.t.Helper()
	at, err := s.tryIngest(repo, tree, index)
	if err != nil {
		s.t.Fatal(err)
	}
	return at
}

func (s searcher) search(req *queryv1.SearchRequest) *queryv1.SearchResponse {
	s.t.Helper()
	resp, err := s.Search(call(s.t), req)
	if err != nil {
		s.t.Fatalf("%v: %v", req, err)
	}
	return resp
}

// want checks the names of the results; a final "..." stands for any others.
func (s searcher) want(req *queryv1.SearchRequest, want string) *queryv1.SearchResponse {
	s.t.Helper()
	resp := s.search(req)
	var names []string
	for _, symbol := range resp.GetSymbols() {
		names = append(names, symbol.GetName())
	}
	got := strings.Join(names, " ")
	if first, open := strings.CutSuffix(want, "..."); got != want &&
		(!open || !strings.HasPrefix(got, first)) {
		s.t.Errorf("%v: got %q, want %q", req, got, want)
	}
	return resp
}

func byText(text string) *queryv1.SearchRequest {
	return &queryv1.SearchRequest{Text: text, Mode: queryv1.Ranking_RANKING_TEXT}
}

// fingerprint returns ids, exact scores and snippets of searches in every mode.
func (s searcher) fingerprint(token uint64, accuracy queryv1.Accuracy) (out string) {
	s.t.Helper()
	for _, text := range []string{"retry a request", "sort the queue by price", "cache"} {
		for mode := range queryv1.Ranking(3) {
			resp := s.search(&queryv1.SearchRequest{Text: text, Mode: mode + 1, Accuracy: accuracy,
				SnippetLines: 1, Options: &queryv1.ReadOptions{Token: token, MaxRows: 20}})
			if len(resp.GetSymbols()) != 20 {
				s.t.Fatalf("%q in mode %v: %d results", text, mode+1, len(resp.GetSymbols()))
			}
			for i, symbol := range resp.GetSymbols() {
				out += fmt.Sprintf("%s %x %s", symbol.GetId(), resp.Scores[i], resp.Snippets[i].GetText())
			}
		}
	}
	return out
}

func wantKind(t *testing.T, err error, kind graph.ErrorKind, text string) {
	t.Helper()
	if !graph.IsKind(err, kind) || !strings.Contains(err.Error(), text) {
		t.Errorf("got %v (%s), want %s with %q", err, graph.KindOf(err), kind, text)
	}
}
