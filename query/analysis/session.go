package analysis

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/codegraphdb/codegraph/graph"
	"github.com/codegraphdb/codegraph/internal/shardsearch"
	"github.com/codegraphdb/codegraph/query/link"
	"github.com/codegraphdb/codegraph/query/read"
	"github.com/codegraphdb/codegraph/query/search"
)

const op = "query.Analyze"

// Symbol is a vertex in a result.
type Symbol = read.Symbol

// State is the graph at one timestamp.
type State struct {
	Source   read.Source
	Snapshot *read.Snapshot
	Index    search.Backend // nil if there is no stored source
}

// Session is one request. It serves one goroutine.
type Session struct {
	// State is the request's own snapshot, in which other repositories are read.
	State
	// Reader enforces the limits.
	Reader *read.Reader
	// Linker finds users in other repositories, through Reader.
	Linker *link.Linker
	// Unindexed describes source text or vectors that were needed and are not stored.
	Unindexed []string

	held int64
}

func (s *Session) charge(bytes int) error {
	s.held += int64(bytes)
	return s.Reader.Charge(int64(bytes))
}

// Close releases the memory of the session's graphs.
func (s *Session) Close() { s.releaseTo(0) }

func (s *Session) releaseTo(held int64) {
	s.Reader.Release(s.held - held)
	s.held = held
}

func (s *Session) live(ctx context.Context) error {
	_, err := s.Reader.Live(ctx)
	return err
}

func (s *Session) unindexed(format string, args ...any) {
	if text := fmt.Sprintf(format, args...); !slices.Contains(s.Unindexed, text) {
		s.Unindexed = append(s.Unindexed, text)
	}
}

// Revision finds a repository. The empty name stands for the only one.
func (st State) Revision(name string) (*read.Revision, error) {
	all := st.Snapshot.Revisions
	var names []string
	for i := range all {
		if all[i].Name == name || name == "" && len(all) == 1 {
			return &all[i], nil
		}
		if len(names) < 10 {
			names = append(names, all[i].Name)
		}
	}
	switch {
	case len(all) == 0:
		return nil, graph.Errorf(op, graph.KindNotFound, "there is no repository in this snapshot").
			WithRemedy("ingest one with `cgctl ingest`")
	case name == "":
		return nil, invalid("there are %d repositories", len(all)).
			WithRemedy("choose one with --repo: %s", strings.Join(names, ", "))
	}
	return nil, graph.Errorf(op, graph.KindNotFound, "there is no repository %q", name).
		WithRemedy("there are: %s", strings.Join(names, ", "))
}

// RepoAt returns the repository whose revision begins with a commit; empty if there is none.
func (st State) RepoAt(commit string) string {
	for _, r := range st.Snapshot.Revisions {
		if strings.HasPrefix(r.Revision, commit) {
			return r.Name
		}
	}
	return ""
}

// complete fails if a partial read has left out shards (AN1).
func (st State) complete() error {
	if st.Snapshot.Unavailable == nil || len(st.Snapshot.Unavailable()) == 0 {
		return nil
	}
	return graph.Errorf(op, graph.KindUnavailable, "an analysis needs every shard; unavailable: %s",
		strings.Join(st.Snapshot.Unavailable(), ", "))
}

func invalid(format string, args ...any) *graph.Error {
	return graph.Errorf(op, graph.KindInvalid, format, args...)
}

// Scope selects what an analysis reports.
type Scope struct {
	Repo  string
	Paths []string // files, directories or globs; empty means all
	Tests bool     // include test code
}

func (s *Session) loadScope(ctx context.Context, scope Scope, sites bool) (*Graph, error) {
	if err := checkPatterns(scope.Paths); err != nil {
		return nil, err
	}
	g, err := s.load(ctx, s.State, scope.Repo, loading{sites: sites})
	if err != nil {
		return nil, err
	}
	for _, pattern := range scope.Paths {
		if !g.hasFile(pattern) {
			return nil, graph.Errorf(op, graph.KindNotFound, "no file of %s matches %q", g.rev.Name,
				pattern).WithRemedy("paths are relative to the repository's root")
		}
	}
	return g, nil
}

// selection returns a test for the vertices that a scope reports.
func (g *Graph) selection(scope Scope) func(*graph.Vertex) bool {
	chosen := map[string]bool{}
	for _, f := range g.fileList {
		chosen[f.path] = (scope.Tests || !f.test) &&
			(len(scope.Paths) == 0 || matchAny(scope.Paths, f.path))
	}
	return func(v *graph.Vertex) bool {
		return chosen[v.Path] && (scope.Tests || !v.Has(graph.FlagTest))
	}
}

func (g *Graph) hasFile(pattern string) bool {
	return slices.ContainsFunc(g.fileList, func(f *file) bool {
		return shardsearch.MatchPath(pattern, f.path)
	})
}

func matchAny(patterns []string, path string) bool {
	return slices.ContainsFunc(patterns, func(p string) bool { return shardsearch.MatchPath(p, path) })
}

func checkPatterns(patterns []string) error {
	const maxPatterns, maxLength = 1000, 1000
	if len(patterns) > maxPatterns {
		return invalid("more than %d path patterns", maxPatterns)
	}
	for _, p := range patterns {
		if len(p) > maxLength || shardsearch.CheckPath(p) != nil {
			return invalid("malformed path pattern %.100q", p)
		}
	}
	return nil
}
