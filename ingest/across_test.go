package ingest

import (
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/codegraphdb/codegraph/graph"
	"github.com/codegraphdb/codegraph/query"
	"github.com/codegraphdb/codegraph/query/querytest/memory"
)

// TestAcrossRepositories ingests each top-level directory of an archive in testdata/across as a
// repository, and runs the model-labelled queries of its "want" part. A repository's facts do not
// depend on the others, so the order of ingest cannot matter.
func TestAcrossRepositories(t *testing.T) {
	files, err := filepath.Glob("testdata/across/*.txt")
	if err != nil || len(files) == 0 {
		t.Fatalf("archives: %v, %v", files, err)
	}
	for _, file := range files {
		t.Run(strings.TrimSuffix(filepath.Base(file), ".txt"), func(t *testing.T) {
			data, err := os.ReadFile(file)
			if err != nil {
				t.Fatal(err)
			}
			parts := splitArchive(string(data))
			env := ingestRepositories(t, parts)
			for line := range strings.Lines(strings.TrimSpace(parts["want"])) {
				question, want, _ := strings.Cut(strings.TrimSpace(line)+" ", ": ")
				got, err := ask(t, env, strings.Fields(question))
				if err != nil || !slices.Equal(got, strings.Fields(want)) {
					t.Errorf("%s: got %v (%v), want %s", question, got, err, want)
				}
			}
		})
	}
}

func ingestRepositories(t *testing.T, parts map[string]string) *query.Env {
	trees := map[string]map[string]string{}
	for name, text := range parts {
		if repo, file, ok := strings.Cut(name, "/"); ok {
			if trees[repo] == nil {
				trees[repo] = map[string]string{}
			}
			trees[repo][file] = text
		}
	}
	var owners []*graph.OwnerFacts
	snapshot := &query.Snapshot{}
	for i, name := range slices.Sorted(maps.Keys(trees)) {
		id := graph.RepoID(i + 1)
		facts := runTree(t, writeTree(t, trees[name]), Options{Repo: id})
		owners = slices.AppendSeq(owners, maps.Values(facts))
		snapshot.Revisions = append(snapshot.Revisions, query.Revision{Repo: id, Name: name})
	}
	return &query.Env{Source: memory.FromFacts(owners), Snapshot: snapshot, InvolvedOnly: true}
}

// ask returns the names in the answer to a question: sorted, or in the order of a path.
func ask(t *testing.T, env *query.Env, words []string) (names []string, err error) {
	ctx, ref := t.Context(), query.Ref{Symbol: words[1]}
	var answer *query.Relations
	switch words[0] {
	case "callers", "revisions", "gaps":
		answer, err = env.Callers(ctx, ref)
	case "callees":
		answer, err = env.Callees(ctx, ref)
	case "impact":
		answer, err = env.Impact(ctx, ref, 0)
	case "subtypes":
		answer, err = env.Neighbors(ctx, ref, []graph.EdgeType{graph.Extends, graph.Implements},
			query.In)
	case "path":
		path, _, err := env.FindPath(ctx, query.PathRequest{From: ref, To: query.Ref{Symbol: words[2]}})
		for i := 0; path != nil && i < len(path.Symbols); i++ {
			names = append(names, path.Symbols[i].Name)
		}
		return names, err
	default:
		err = fmt.Errorf("unknown question %q", words[0])
	}
	if err != nil {
		return nil, err
	}
	if words[0] == "gaps" {
		for _, g := range answer.Trailer.Gaps {
			names = append(names, g.Cause.String())
		}
		return names, nil
	}
	if words[0] == "revisions" {
		for _, r := range answer.Trailer.Revisions {
			names = append(names, r.Name)
		}
		return names, nil
	}
	for _, r := range answer.Relations {
		switch {
		case r.Symbol.RepoName == "":
			names = append(names, "external:"+r.Symbol.Name)
		case r.Edge.Type == graph.Calls && len(r.Edge.Sites) == 0:
			t.Errorf("the call of %s has no site", r.Symbol.Name)
		case r.Symbol.Kind != graph.File && r.Symbol.Kind != graph.Module:
			names = append(names, r.Symbol.Name)
		}
	}
	slices.Sort(names)
	return names, nil
}

func TestInvolvedRevisionsOfCypher(t *testing.T) {
	env := ingestRepositories(t, map[string]string{"a/a.py": "def f(): pass\n", "b/b.py": ""})
	env.Snapshot.Revisions[1].Skipped = 1
	for text, want := range map[string]string{
		"UNWIND [1] AS n RETURN n":                  "0 revisions, 0 gaps",
		"MATCH (f:Function) RETURN f":               "1 revisions, 1 gaps",
		"MATCH (f:Function) RETURN count(f)":        "2 revisions, 1 gaps",
		"RETURN EXISTS { MATCH (f:Function) } AS e": "2 revisions, 1 gaps",
	} {
		trailer, err := env.Execute(t.Context(), text, nil, noRows{})
		if err != nil {
			t.Fatalf("%s: %v", text, err)
		}
		got := fmt.Sprintf("%d revisions, %d gaps", len(trailer.Revisions), len(trailer.Gaps))
		if got != want {
			t.Errorf("%s: %s, want %s", text, got, want)
		}
	}
}

// TestAmbiguousOverloads lists a call whose argument has an unknown type under every overload.
func TestAmbiguousOverloads(t *testing.T) {
	env := ingestRepositories(t, map[string]string{"a/A.java": `class A {
		void put(String s) {}
		void put(A a) {}
		void vague(other.Thing t) { put(t.get()); }
		void text() { put(""); }
	}`})
	for line, want := range map[string]string{"A.java:2": "text vague", "A.java:3": "vague"} {
		got, err := ask(t, env, []string{"callers", line})
		if err != nil || strings.Join(got, " ") != want {
			t.Errorf("%s: got %v (%v), want %s", line, got, err, want)
		}
	}
}

// TestGapLanguages checks which files make the callers of a Java method incomplete.
func TestGapLanguages(t *testing.T) {
	for file, complete := range map[string]bool{"a.py": true, "a.dart": true, "a.groovy": false,
		"B.java": false, "pom.xml": false} {
		p := discover(t, writeTree(t, map[string]string{"A.java": "class A { void f() {} }",
			file: "<a ((("}))
		sink := &gatherer{facts: map[string]*graph.OwnerFacts{}}
		r, err := Run(t.Context(), p, Options{Repo: 1, Remember: true, Live: true}, sink)
		if err != nil {
			t.Fatal(err)
		}
		defer r.Memory.Close()
		if totals := r.Memory.Totals(); r.GapFamilies == 0 || totals.GapFamilies() != r.GapFamilies {
			t.Errorf("%s: families %b, in the totals %b", file, r.GapFamilies, totals.GapFamilies())
		}
		env := &query.Env{Source: memory.FromFacts(slices.Collect(maps.Values(sink.facts))),
			Snapshot: &query.Snapshot{Revisions: []query.Revision{{Repo: 1, Name: "a",
				Skipped: 1, GapFamilies: r.GapFamilies}}}}
		answer, err := env.Callers(t.Context(), query.Ref{Symbol: "A.f"})
		if err != nil || answer.Trailer.Complete != complete {
			t.Errorf("%s: %+v (%v), want complete %v", file, answer, err, complete)
		}
	}
}

type noRows struct{}

func (noRows) Header([]string) error  { return nil }
func (noRows) Rows(query.Batch) error { return nil }

// TestTooManyReexports checks that an answer is incomplete if not all names were followed.
func TestTooManyReexports(t *testing.T) {
	var text strings.Builder
	for i := range 5000 {
		fmt.Fprintf(&text, "from .impl import f as f%d\n", i)
	}
	env := ingestRepositories(t, map[string]string{"lib/p/__init__.py": text.String(),
		"lib/p/impl.py": "def f(): pass\n", "app/m.py": ""})
	got, err := ask(t, env, []string{"gaps", "impl.f"})
	if err != nil || !slices.Equal(got, []string{"limit"}) {
		t.Errorf("got %v (%v), want a limit", got, err)
	}
}
