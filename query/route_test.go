package query

import (
	"fmt"
	"strings"
	"testing"

	"github.com/codegraphdb/codegraph/graph"
	"github.com/codegraphdb/codegraph/query/querytest/memory"
)

// linkedEnv has app.top -> app.run -> lib.total -> lib.helper. The middle call ends at an alias,
// and total has two more callers.
func linkedEnv() *Env {
	define := func(repo graph.RepoID, key string) graph.Vertex {
		v := graph.Vertex{ID: graph.IDOf(key), Kind: graph.Function, Key: key, Repo: repo, Path: "f.py",
			Lang: "python", Span: graph.Span{Line: 10}}
		v.Name = v.Symbol().Name()
		return v
	}
	call := func(from graph.Vertex, to string) graph.Edge {
		return graph.Edge{Src: from.ID, Type: graph.Calls, Dst: graph.IDOf(to), DstKey: to,
			Resolution: graph.Exact, Count: 1, Sites: []graph.Site{{Line: 2, Column: 1}}}
	}
	top, run := define(1, "pip app m/top()."), define(1, "pip app m/run().")
	total, helper := define(2, "pip lib `shop.core`/total()."), define(2, "pip lib util/helper().")
	others := []graph.Vertex{define(2, "pip lib util/a()."), define(2, "pip lib util/b().")}
	source := memory.FromFacts([]*graph.OwnerFacts{{
		Vertices: append(others, top, run, total, helper),
		Edges: []graph.Edge{call(top, run.Key), call(run, "pip shop shop/total()."),
			call(total, helper.Key), call(others[0], total.Key), call(others[1], total.Key)},
	}})
	return &Env{Source: source, Snapshot: &Snapshot{Revisions: []Revision{{Repo: 1, Name: "app"},
		{Repo: 2, Name: "lib"}}}}
}

func describePath(p *Path) string {
	if p == nil {
		return ""
	}
	parts := []string{p.Symbols[0].Name}
	for i, e := range p.Edges {
		if e.Src != p.Symbols[i].ID || e.Dst != p.Symbols[i+1].ID {
			return "an edge does not join its symbols"
		}
		for _, site := range e.Sites {
			parts = append(parts, fmt.Sprintf("%s:%d", e.Resolution, site.Line))
		}
		parts = append(parts, p.Symbols[i+1].Name)
	}
	return strings.Join(parts, " ")
}

func TestPathsFollowLinks(t *testing.T) {
	for _, c := range []struct {
		from, to string
		depth    int
		want     string
	}{
		{"top", "helper", 3, "top exact:12 run heuristic:12 total exact:12 helper"},
		{"top", "helper", 2, ""},
		{"helper", "top", 3, ""},
		{"top", "run", 3, "top exact:12 run"},
	} {
		env := linkedEnv()
		env.Limits.MaxRows = 1 // of the result, not of the search
		path, _, err := env.FindPath(t.Context(),
			PathRequest{From: Ref{Symbol: c.from}, To: Ref{Symbol: c.to}, MaxDepth: c.depth})
		if got := describePath(path); err != nil || got != c.want {
			t.Errorf("FindPath %+v: got %q (%v)", c, got, err)
		}
		var result ruleRows
		_, err = env.Execute(t.Context(), "CALL cg.path($from, $to, $depth) YIELD path RETURN path",
			map[string]any{"from": c.from, "to": c.to, "depth": int64(c.depth)}, &result)
		got := ""
		for _, row := range result.rows {
			got += describePath(row[0].(*Path))
		}
		if err != nil || got != c.want {
			t.Errorf("cg.path %+v: got %q (%v)", c, got, err)
		}
	}
}

func TestLinksCannotBeWritten(t *testing.T) {
	for _, clause := range []string{"SET r.seen = true", "DELETE r"} {
		_, err := linkedEnv().Write(t.Context(), graph.TxnID{1},
			"CALL cg.path('run', 'total') YIELD path UNWIND relationships(path) AS r "+clause, nil)
		if graph.KindOf(err) != graph.KindInvalid || !strings.Contains(err.Error(), "not a stored edge") {
			t.Errorf("%s: got %v, want a refusal", clause, err)
		}
	}
}
