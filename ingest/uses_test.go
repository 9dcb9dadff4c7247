package ingest

import (
	"context"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/codegraphdb/codegraph/graph"
	"github.com/codegraphdb/codegraph/graph/document"
	"github.com/codegraphdb/codegraph/internal/changeset"
	"github.com/codegraphdb/codegraph/internal/shardsearch"
	"github.com/codegraphdb/codegraph/query"
	"github.com/codegraphdb/codegraph/query/analysis"
	"github.com/codegraphdb/codegraph/query/querytest/memory"
	"github.com/codegraphdb/codegraph/query/search"
)

// TestUses ingests each archive in testdata/uses and asks the model-labelled questions of its
// "want" part. See askAboutUses for the answers.
func TestUses(t *testing.T) {
	files, err := filepath.Glob("testdata/uses/*.txt")
	if err != nil || len(files) == 0 {
		t.Fatalf("archives: %v, %v", files, err)
	}
	for name := range analyzersOfBuild() {
		more, _ := filepath.Glob("testdata/uses/full/" + name + ".txt") // the pattern is valid
		files = append(files, more...)
	}
	for _, file := range files {
		t.Run(strings.TrimSuffix(filepath.Base(file), ".txt"), func(t *testing.T) {
			data, err := os.ReadFile(file)
			if err != nil {
				t.Fatal(err)
			}
			tree := splitArchive(string(data))
			lines := tree["want"]
			delete(tree, "want")
			env, _ := ingestWithSource(t, writeTree(t, tree))
			for line := range strings.Lines(strings.TrimSpace(lines)) {
				question, want, _ := strings.Cut(strings.TrimSpace(line)+" ", ": ")
				got, err := askAboutUses(t.Context(), env, strings.Fields(question))
				if err != nil || got != strings.TrimSpace(want) {
					t.Errorf("%s: got %q (%v), want %q", question, got, err, strings.TrimSpace(want))
				}
			}
		})
	}
}

// storedSource is a sink that keeps facts and texts, and serves the texts as a search backend.
type storedSource struct {
	gatherer
	search.Backend
	texts map[graph.OwnerID]string
}

func (s *storedSource) PutSource(ctx context.Context, f *graph.OwnerFacts, text []byte) error {
	s.mu.Lock()
	s.texts[f.Owner()] = string(text)
	s.mu.Unlock()
	return s.Put(ctx, f)
}

func (*storedSource) Enabled(context.Context) error { return nil }

func (*storedSource) Broadcast(context.Context, *shardsearch.Request) ([]*shardsearch.Response,
	error) {
	return nil, nil
}

func (s *storedSource) Send(_ context.Context, req *shardsearch.Request) (*shardsearch.Response,
	error) {
	text, ok := s.texts[req.Document.Owner]
	resp := &shardsearch.Response{Found: ok}
	rows, err := (&document.Document{Source: text}).Rows(req.Document)
	for _, row := range rows {
		if row.Key[0] == req.Section {
			resp.Data = append(resp.Data, row.Value...)
		}
	}
	return resp, err
}

func ingestWithSource(t *testing.T, root string) (*query.Env, *storedSource) {
	t.Helper()
	s := &storedSource{texts: map[graph.OwnerID]string{},
		gatherer: gatherer{facts: map[string]*graph.OwnerFacts{}}}
	r, err := Run(t.Context(), discover(t, root), Options{Repo: 7}, s)
	if err != nil || len(r.Defects) > 0 {
		t.Fatal(err, r)
	}
	rev := query.Revision{Repo: 7, Name: "app", Skipped: uint64(r.SkippedCode),
		Partial: uint64(r.PartialAll), GapFamilies: r.GapFamilies,
		TemplateFamilies: r.GapFamilies &^ r.Unrecorded}
	return &query.Env{Source: memory.FromFacts(slices.Collect(maps.Values(s.facts))), Index: s,
		Snapshot: &query.Snapshot{Revisions: []query.Revision{rev}}}, s
}

var placeInText = regexp.MustCompile(`[\w./-]+\.\w+:\d+`)

func sortedWords(words []string) string {
	slices.Sort(words)
	return strings.Join(slices.Compact(words), " ")
}

// askAboutUses answers:
//
//	callers S, impact S  the symbols (~ marks a dynamic call); then "complete", or the gaps' places
//	dead                 the certainly dead symbols
//	rename S             the uncertain sites and the places that raise the risk, or "known"
//	sites S              the sites of a rename
//	tests S              the selected tests
//	lines S              the span
//	clones               the members of exact clones
func askAboutUses(ctx context.Context, env *query.Env, words []string) (string, error) {
	ref := query.Ref{Symbol: words[len(words)-1]}
	switch words[0] {
	case "callers":
		return describeRelations(env.Callers(ctx, ref))
	case "impact":
		return describeRelations(env.Impact(ctx, ref, 0))
	case "lines":
		s, _, err := env.GetSymbol(ctx, ref)
		if err != nil {
			return "", err
		}
		return fmt.Sprint(s.Span.Line, s.Span.EndLine), nil
	case "dead", "clones":
		return askAnalysis(ctx, env, words[0])
	}
	plan, _, err := env.PlanRefactoring(ctx, ref, analysis.Rename, "Renamed")
	if err != nil {
		return "", err
	}
	var out []string
	switch words[0] {
	case "tests":
		for _, test := range plan.Tests {
			out = append(out, test.Symbol.Name)
		}
	case "sites":
		for _, step := range plan.Steps {
			for _, s := range step.Sites {
				out = append(out, fmt.Sprintf("%s:%d:%d", s.Path, s.Line, s.Column))
			}
		}
	default:
		out = placeInText.FindAllString(strings.Join(plan.Reasons, " "), -1)
		for _, s := range plan.Uncertain {
			out = append(out, fmt.Sprintf("%s:%d", s.Path, s.Line))
		}
		if len(out) == 0 {
			return "known", nil
		}
	}
	return sortedWords(out), nil
}

func describeRelations(answer *query.Relations, err error) (string, error) {
	if err != nil {
		return "", err
	}
	var names, places []string
	for _, r := range answer.Relations {
		if name := r.Symbol.Name; r.Edge.Resolution == graph.Dynamic {
			names = append(names, "~"+name)
		} else {
			names = append(names, name)
		}
	}
	for _, g := range answer.Trailer.Gaps {
		places = append(places, placeInText.FindAllString(g.Detail, -1)...)
	}
	if answer.Trailer.Complete {
		places = []string{"complete"}
	}
	return strings.TrimSpace(sortedWords(names) + " | " + sortedWords(places)), nil
}

func askAnalysis(ctx context.Context, env *query.Env, kind string) (string, error) {
	var names []string
	_, err := env.Analyze(ctx, "", func(ctx context.Context, s *analysis.Session) error {
		if kind == "clones" {
			groups, err := s.Clones(ctx, analysis.CloneRequest{MinLines: 1, MinSimilarity: 1})
			for _, g := range groups {
				for _, member := range g.Symbols {
					names = append(names, member.Name)
				}
			}
			return err
		}
		dead, err := s.DeadCode(ctx, analysis.DeadCodeRequest{CertainOnly: true})
		for _, d := range dead {
			names = append(names, d.Symbol.Name)
		}
		return err
	})
	return sortedWords(names), err
}

func TestRevisionWithoutRecordOfUses(t *testing.T) {
	env, _ := ingestWithSource(t, writeTree(t, map[string]string{"a.py": "def _f(): pass\n"}))
	for _, lacks := range []bool{false, true} {
		env.Snapshot.Revisions[0].LacksUses = lacks
		for question, want := range map[string][2]string{"callers _f": {"| complete", "|"},
			"impact _f": {"| complete", "|"}, "dead": {"_f", ""}, "rename _f": {"known", "a.py:1"}} {
			got, err := askAboutUses(t.Context(), env, strings.Fields(question))
			if wanted := want[map[bool]int{true: 1}[lacks]]; err != nil || got != wanted {
				t.Errorf("%s, lacking %v: got %q (%v), want %q", question, lacks, got, err, wanted)
			}
		}
	}
}

func TestTemplatesAreHashedByContent(t *testing.T) {
	for _, name := range []string{"page.html", "view.erb", "app.yaml"} {
		hash := func(text string) [16]byte {
			return runTree(t, writeTree(t, map[string]string{name: text}), Options{Repo: 7})[name].
				ContentHash
		}
		if hash("{{ a }}") == hash("{{ b }}") {
			t.Errorf("%s: two texts of one size have one hash", name)
		}
	}
}

// TestCheckReadsRecordOfUses removes a method that a template names, with and without that place.
func TestCheckReadsRecordOfUses(t *testing.T) {
	const model = "class Song:\n    def _title(self): pass\n"
	base := map[string]string{"m.py": model + "    def _length(self): pass\n",
		"song.html": "{{ song._length }}"}
	env, _ := ingestWithSource(t, writeTree(t, base))
	for page, want := range map[string]string{"": "song.html:1", "\n{{ s._length }}": "song.html:2",
		"{{ song._title }}": ""} {
		changed := map[string]string{"m.py": model}
		if page != "" {
			changed["song.html"] = page
		}
		req := analysis.CheckRequest{Base: env.State(t.Context())}
		for path, facts := range runTree(t, writeTree(t, changed), Options{Repo: 7}) {
			if path != "" {
				req.Files = append(req.Files, analysis.ChangedFile{Path: path,
					Facts: changeset.Encode(facts), Source: changed[path]})
			}
		}
		result, _, err := env.CheckChange(t.Context(), req)
		if err != nil {
			t.Fatal(err)
		}
		var got []string
		for _, b := range result.Breaking {
			for _, u := range b.Users {
				got = append(got, fmt.Sprintf("%s:%d", u.Site.Path, u.Site.Line))
			}
		}
		if sortedWords(got) != want {
			t.Errorf("with the page %q: users %v, want %q", page, got, want)
		}
	}
}

// TestCheckReadsComponentTemplate removes a method that its component's template still calls.
func TestCheckReadsComponentTemplate(t *testing.T) {
	const head = "import { Component } from '@angular/core';\n" +
		"@Component({ templateUrl: 'a.html' })\nexport class A {\n"
	env, _ := ingestWithSource(t, writeTree(t, map[string]string{"a.ts": head + "save() {}\n}",
		"a.html": `<a (click)="save()"></a>`}))
	facts := runTree(t, writeTree(t, map[string]string{"a.ts": head + "}"}), Options{Repo: 7})
	result, _, err := env.CheckChange(t.Context(), analysis.CheckRequest{Base: env.State(t.Context()),
		Files: []analysis.ChangedFile{{Path: "a.ts", Facts: changeset.Encode(facts["a.ts"]),
			Source: head + "}"}}})
	if err != nil {
		t.Fatal(err)
	}
	if b := result.Breaking; len(b) != 1 || len(b[0].Users) != 1 ||
		b[0].Users[0].Site.Path != "a.html" {
		t.Errorf("breaking changes %+v, want one that a.html uses", b)
	}
}
