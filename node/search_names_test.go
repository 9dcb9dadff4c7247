package node

import (
	"cmp"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"github.com/codegraphdb/codegraph/graph"
	"github.com/codegraphdb/codegraph/internal/eventually"
	"github.com/codegraphdb/codegraph/node/reads"
	"github.com/codegraphdb/codegraph/query"
)

// randomNames returns a file whose names share prefixes, differ in case and often tie.
func randomNames(rng *rand.Rand, module string) *graph.OwnerFacts {
	// The Kelvin sign has three bytes, and its lower case has one.
	words := []string{"get", "Get", "GET", "key", "Key", "\u212Aey", "s"}
	f := &graph.OwnerFacts{Path: "x.go", Source: graph.SourceTreeSitter}
	for i := range 300 {
		v := graph.Vertex{Path: f.Path, Span: graph.Span{Line: 1 + rng.Uint32N(9), EndLine: 10},
			Kind:  []graph.VertexKind{graph.Function, graph.Variable}[rng.IntN(2)],
			Flags: []graph.Flags{0, graph.FlagTest, graph.FlagExported}[rng.IntN(3)]}
		for range 1 + rng.IntN(3) {
			v.Name += words[rng.IntN(len(words))]
		}
		if i%100 == 0 { // too long for the topology
			v.Name += strings.Repeat("x", 200)
		}
		v.Key = graph.Symbol{Manager: graph.ManagerGo, Package: module}.
			Child(graph.NamespaceDesc, fmt.Sprintf("m%d/p%d", i, i%3)).
			Child(graph.TermDesc, v.Name).String()
		v.ID, f.Home = graph.IDOf(v.Key), graph.SlotOf(v.Key)
		f.Vertices = append(f.Vertices, v)
	}
	return f
}

// sortedMatches is the reference: it filters and sorts every vertex.
func sortedMatches(all []graph.Vertex, req query.SearchRequest, repo graph.RepoID) (keys []string) {
	name, qualified := strings.CutPrefix(req.Text, "p1.")
	matches := map[query.SearchMode]func(a, b string) bool{query.SearchExact: strings.EqualFold,
		query.SearchPrefix: strings.HasPrefix, query.SearchSubstring: strings.Contains}[req.Mode]
	class := func(v *graph.Vertex) string { // false sorts first
		return fmt.Sprint(v.Name != name, !strings.EqualFold(v.Name, name), v.Has(graph.FlagTest),
			!v.Has(graph.FlagExported))
	}
	all = slices.DeleteFunc(slices.Clone(all), func(v graph.Vertex) bool {
		return !matches(strings.ToLower(v.Name), strings.ToLower(name)) || !req.Kinds.Allows(v.Kind) ||
			repo != 0 && v.Repo != repo || qualified && !strings.Contains(v.Key, "/p1")
	})
	slices.SortFunc(all, func(a, b graph.Vertex) int {
		return cmp.Or(cmp.Compare(class(&a), class(&b)), len(a.Name)-len(b.Name),
			cmp.Compare(a.Repo, b.Repo), cmp.Compare(a.Span.Line, b.Span.Line), cmp.Compare(a.Key, b.Key))
	})
	for i := range all {
		keys = append(keys, all[i].Key)
	}
	return keys
}

func TestSearchByNameMatchesReference(t *testing.T) {
	t.Parallel()
	n, rng := single(t, twoShards), rand.New(rand.NewPCG(1, 2))
	ingestFile(n, "a", "1", randomNames(rng, "a"))
	ingestFile(n, "b", "1", randomNames(rng, "b"))
	var rows, shared query.Source
	var all []graph.Vertex
	spec := graph.ScanSpec{Index: graph.IndexNameLower, Value: "get", Match: graph.MatchPrefix}
	shares := func() bool {
		_, _, ok, err := shared.(query.NameSharer).ShareNamed(call(t), &spec)
		return ok && err == nil
	}
	eventually.Nil(t, "the topology has the names", func() error {
		view, err := n.viewFor(call(t), nil)
		if err != nil {
			return err
		}
		src := n.reads.Open(view, reads.Options{})
		t.Cleanup(src.Close)
		rows, shared, all = src, n.shape.Over(src, view), nil
		err = rows.Scan(call(t), &graph.ScanSpec{Index: graph.IndexKind,
			Kinds: graph.NewKindSet(graph.Function, graph.Variable)},
			func(page []graph.Vertex) error { all = append(all, page...); return nil })
		if err == nil && (len(all) != 600 || !shares()) {
			err = fmt.Errorf("the rows have %d of 600", len(all))
		}
		return err
	})
	if spec.Limit = 10; shares() {
		t.Error("a scan that stops at its limit depends on the order of the index")
	}
	snap := &query.Snapshot{Revisions: []query.Revision{{Repo: all[0].Repo, Name: "one"}}}
	envs := map[string]*query.Env{"topology": {Source: shared, Snapshot: snap},
		"rows": {Source: rows, Snapshot: snap},
		// This one has to drop properties during the scan.
		"little memory": {Source: rows, Snapshot: snap, Limits: query.Limits{MaxMemory: 100 << 10}}}
	texts := []string{"g", "e", "get", "Get", "key", "getKey", "keys", "p1.get", "none"}
	for range 200 {
		req := query.SearchRequest{Text: texts[rng.IntN(len(texts))], Limit: 1 << rng.IntN(10),
			Mode:  query.SearchExact + query.SearchMode(rng.IntN(3)),
			Kinds: []graph.KindSet{0, graph.NewKindSet(graph.Function)}[rng.IntN(2)]}
		var repo graph.RepoID
		if rng.IntN(3) == 0 {
			req.Repo, repo = "one", all[0].Repo
		}
		for name, env := range envs {
			wantMatches(t, name, env, req, sortedMatches(all, req, repo))
		}
	}
}

func wantMatches(t *testing.T, name string, env *query.Env, req query.SearchRequest, all []string) {
	t.Helper()
	symbols, trailer, err := env.SearchSymbols(call(t), req)
	if err != nil {
		t.Fatalf("%s, %+v: %v", name, req, err)
	}
	var got []string
	for _, s := range symbols {
		got = append(got, s.Key)
	}
	total := len(got)
	for _, gap := range trailer.Gaps {
		total += int(gap.Count)
	}
	if want := all[:min(len(all), req.Limit)]; !slices.Equal(got, want) || total != len(all) {
		t.Fatalf("%s, %+v:\ngot  %q of %d\nwant %q of %d", name, req, got, total, want, len(all))
	}
}
