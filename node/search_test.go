package node

import (
	"fmt"
	"math"
	"strings"
	"testing"

	"github.com/codegraphdb/codegraph"
	queryv1 "github.com/codegraphdb/codegraph/api/codegraph/query/v1"
	"github.com/codegraphdb/codegraph/graph"
	"github.com/codegraphdb/codegraph/internal/eventually"
)

func TestSearch(t *testing.T) {
	t.Parallel()
	n := single(t, twoShards)
	s := newSearcher(t, n)
	s.want(&queryv1.SearchRequest{Text: "an empty cluster"}, "")
	s.ingest("shop", shopTree(), codegraph.IndexDefault)
	s.ingest("tools", sourceTree{"log": {"Rotate rename the log file"}}, codegraph.IndexDefault)
	t.Run("modes", func(t *testing.T) { testSearchModes(t, searcher{s.Client, t}) })
	t.Run("filters", func(t *testing.T) { testSearchFilters(searcher{s.Client, t}) })
	t.Run("errors", func(t *testing.T) { testSearchErrors(t, s) })
	t.Run("cypher", func(t *testing.T) { testSearchInCypher(t, s) })
}

func testSearchModes(t *testing.T, s searcher) {
	s.want(byText("erase folder"), "")
	s.want(&queryv1.SearchRequest{Text: "erase folder", Mode: queryv1.Ranking_RANKING_SEMANTIC},
		"Unlink...")
	s.want(&queryv1.SearchRequest{SimilarTo: codegraph.Ref("Dial")}, "Hangup...")
	resp := s.want(&queryv1.SearchRequest{Text: "retrying requests", Explain: true, SnippetLines: 3,
		Options: &queryv1.ReadOptions{Mode: queryv1.ReadMode_READ_MODE_STRONG}}, "Resend...")
	p := resp.Explanations[0]
	if math.Abs(p.Text+p.Vector+p.Name+p.Prior-resp.Scores[0]) > 1e-9 || p.GetBm25() <= 0 ||
		resp.Snippets[0].GetText() != shopTree()["net"][0]+"\n" || !resp.Trailer.GetComplete() {
		t.Errorf("got %v", resp)
	}
	source, err := s.GetSource(call(t), &queryv1.GetSourceRequest{Ref: codegraph.Ref("ParseDate")})
	if err != nil || source.GetSource().GetText() != shopTree()["time"][0]+"\n" {
		t.Errorf("source: %v, %v", source, err)
	}
	var sizes []int
	for page, err := range codegraph.Pages(call(t), s.Search,
		&queryv1.SearchRequest{Text: "file", Options: &queryv1.ReadOptions{PageSize: 3}}) {
		if sizes = append(sizes, len(page.GetScores())); err != nil {
			t.Fatal(err)
		}
	}
	if fmt.Sprint(sizes) != "[3 3 1]" {
		t.Errorf("pages of %v results", sizes)
	}
}

func testSearchFilters(s searcher) {
	for filter, want := range map[*queryv1.SearchFilter]string{
		{Repo: "tools"}:                            "Rotate",
		{Paths: []string{"time/"}}:                 "ParseDate",
		{Languages: []string{"Go"}, Repo: "tools"}: "Rotate",
		{Languages: []string{"python"}}:            "",
		{Kinds: []string{"Class"}}:                 "",
		{Kinds: []string{"Callable"}}:              "Hangup...",
		{Near: codegraph.Ref("Resend"), Hops: 1}:   "Dial Resend",
		{Near: codegraph.Ref("Resend")}:            "Hangup Dial Resend",
	} {
		s.want(&queryv1.SearchRequest{Text: "close the connection", Filter: filter}, want)
	}
}

func testSearchErrors(t *testing.T, s searcher) {
	nan := make([]float32, 256)
	nan[7] = float32(math.NaN())
	for want, req := range map[string]*queryv1.SearchRequest{
		"is empty":         {Text: " \n"},
		"limit 8192":       {Text: strings.Repeat("a ", 1<<20)},
		"3 dimensions":     {Vector: []float32{1, 2, 3}},
		"NaN":              {Vector: nan},
		"search mode 9":    {Text: "a", Mode: 9},
		"1 to 1000":        {Text: "a", Options: &queryv1.ReadOptions{MaxRows: 1001}},
		"path pattern":     {Text: "a", Filter: &queryv1.SearchFilter{Paths: []string{"a/["}}},
		`kind "Directory"`: {Text: "a", Filter: &queryv1.SearchFilter{Kinds: []string{"Directory"}}},
		"hops needs":       {Text: "a", Filter: &queryv1.SearchFilter{Hops: 1}},
	} {
		_, err := s.Search(call(t), req)
		wantKind(t, err, graph.KindInvalid, want)
	}
	_, err := s.Search(call(t), &queryv1.SearchRequest{Text: "a", Model: "other"})
	wantKind(t, err, graph.KindNotFound, `unknown model "other"`)
}

func testSearchInCypher(t *testing.T, s searcher) {
	const name = " YIELD node, score WHERE score IS NOT NULL RETURN node.name"
	for query, want := range map[string]string{
		"CALL cg.search('retry a request', 1)" + name:                                  "Resend",
		"CALL cg.search('file', 9, {mode: 'text', repo: 'tools', near: null})" + name:  "Rotate",
		"MATCH (f {name: 'Dial'}) CALL cg.similar(f, 1, {near: f})" + name:             "Hangup",
		"CALL cg.search('Flu') YIELD node, score WHERE score IS NULL RETURN node.name": "Flush",
		"CALL cg.search('parse a date', 1) YIELD node SET node.x = 1 RETURN node.name": "ParseDate",
		"CALL cg.search('Flush')": "", // still one column
	} {
		res, err := s.QueryAll(call(t), &queryv1.ExecuteRequest{Query: query})
		if err != nil || len(res.Rows) != 1 || len(res.Columns) != 1 ||
			res.Rows[0][0].GetStringValue() != want {
			t.Errorf("%s: %v, %v; want %s", query, res, err, want)
		}
	}
	_, err := s.QueryAll(call(t), &queryv1.ExecuteRequest{Query: "CALL cg.search('a', 1, {mod: 1})"})
	wantKind(t, err, graph.KindInvalid, `unknown search option "mod"`)
}

func TestSearchFollowsRevisions(t *testing.T) {
	t.Parallel()
	s, tree := newSearcher(t, single(t, twoShards)), shopTree()
	past := byText("calendar")
	past.Options = &queryv1.ReadOptions{AsOf: s.ingest("shop", tree, codegraph.IndexDefault)}

	// A client that knows nothing of search changes one file and deletes another.
	tree["time"] = []string{"ParseDate read the clock"}
	delete(tree, "disk")
	s.ingest("shop", tree, codegraph.IndexNothing)
	resp := s.want(&queryv1.SearchRequest{Text: "retry"}, "Resend...")
	if gaps := resp.Trailer.GetGaps(); len(resp.Symbols) != 3 || len(gaps) != 1 ||
		gaps[0].Cause != queryv1.GapCause_GAP_CAUSE_NOT_INDEXED ||
		!strings.HasSuffix(gaps[0].Detail, "shop") {
		t.Errorf("after an old client's ingest: %v", resp)
	}
	s.want(past, "ParseDate")

	s.ingest("shop", tree, codegraph.IndexDefault)
	if resp := s.want(byText("clock"), "ParseDate"); !resp.Trailer.GetComplete() {
		t.Errorf("after a full ingest: %v", resp.Trailer)
	}
	for _, index := range []codegraph.SearchIndexing{codegraph.IndexWithoutSource,
		codegraph.IndexNothing, codegraph.IndexDefault} { // the repository remembers
		tree["net"][0] += " again"
		s.ingest("shop", tree, index)
		s.want(byText("clock"), "")
		s.want(byText("parse date"), "ParseDate")
		_, err := s.GetSource(call(t), &queryv1.GetSourceRequest{Ref: codegraph.Ref("ParseDate")})
		wantKind(t, err, graph.KindNotFound, "--no-source")
	}
	s.ingest("shop", tree, codegraph.IndexWithSource)
	s.want(byText("clock"), "ParseDate")
	if _, err := s.DeleteRepository(call(t), "shop"); err != nil {
		t.Fatal(err)
	}
	s.want(&queryv1.SearchRequest{Text: "read the clock"}, "")
	s.want(past, "ParseDate")
}

func TestExactSearchIgnoresSharding(t *testing.T) {
	t.Parallel()
	var results []string
	for _, shards := range []int{1, 16} {
		s := newSearcher(t, single(t, func(o *Options) { o.Shards = shards }))
		token := s.ingest("r", randomTree(1, 200), codegraph.IndexDefault)
		results = append(results, s.fingerprint(token, queryv1.Accuracy_ACCURACY_EXACT))
	}
	if results[0] != results[1] {
		t.Errorf("1 shard:\n%s16 shards:\n%s", results[0], results[1])
	}
}

// One node has followed every commit, one searches for the first time, one has restarted and
// installed a snapshot, and one has no replica.
func TestReplicasSearchAlike(t *testing.T) {
	t.Parallel()
	nodes := three(t, smallLogs, func(o *Options) { o.Shards = 1 })
	away := others(nodes, metaLeader(t, nodes...))[0]
	rest, tree := others(nodes, away), randomTree(0, 150)
	s, lost := newSearcher(t, rest[0]), away.groups.Get(1)
	token := s.ingest("r", tree, codegraph.IndexDefault)
	s.want(&queryv1.SearchRequest{Text: "retry"}, "F...")
	away.crash()
	for !cutBehind(t, rest, 1, lost.LastIndex()) {
		im := begin(rest[0], "filler", "1")
		stream(im, withRepo(im, wide("big", 400<<10)), 1)
		im.commit()
	}
	for seed := range uint64(4) {
		s.want(&queryv1.SearchRequest{Text: "retry"}, "F...")
		for pkg, lines := range randomTree(seed+1, 40>>seed) {
			tree[pkg] = lines
		}
		token = s.ingest("r", tree, codegraph.IndexDefault)
	}
	back, o := away.again(gossipAddrs(rest...)...), testOptions(t, "d")
	o.BootstrapExpect, o.Join = 0, gossipAddrs(rest...)
	gateway := launch(t, o)
	ready(t, back, gateway)
	sameDigests(t, rest[0], rest[1], back)
	eventually.True(t, "a snapshot is installed", func() bool {
		return back.groups.Get(1).Installed() > 0
	})
	want := s.fingerprint(token, 0)
	for i, n := range []*testNode{rest[1], back, gateway} {
		if got := newSearcher(t, n).fingerprint(token, 0); got != want {
			t.Errorf("node %d:\n%swant:\n%s", i, got, want)
		}
		if local := n.index.Metrics().Loads > 0; local == (n == gateway) {
			t.Errorf("node %d searched its own index: %v", i, local)
		}
	}
}
