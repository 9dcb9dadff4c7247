package main

import (
	"context"
	"encoding/json"
	"strings"
	"testing"

	queryv1 "github.com/codegraphdb/codegraph/api/codegraph/query/v1"
)

const controlSnippet = "func put() {\r\n\t// \x1b[2J\a\r\u009b\u202e é\n"

// fakeSearch returns two results; the second has no source and no text score.
type fakeSearch struct {
	queryv1.UnimplementedSearchServiceServer
}

// Search implements SearchService.
func (fakeSearch) Search(_ context.Context, req *queryv1.SearchRequest) (
	*queryv1.SearchResponse, error) {
	resp := &queryv1.SearchResponse{Scores: []float64{12.5, 0.25},
		Trailer: &queryv1.Trailer{Complete: true}, Symbols: []*queryv1.Symbol{
			{Kind: "Function", QualifiedName: "db.put", Path: "db.go", Line: 9, Repo: "shop"},
			{Kind: "Class", QualifiedName: "A\x1b", Path: "\a.py", Line: 1, Repo: "shop"}}}
	if req.GetText() == "nothing" {
		return &queryv1.SearchResponse{Trailer: resp.Trailer}, nil
	}
	if req.GetSnippetLines() > 0 {
		resp.Snippets = []*queryv1.SourceText{{Text: controlSnippet, Line: 9}, {}}
	}
	if req.GetExplain() {
		resp.Explanations = []*queryv1.ScoreParts{
			{Text: 2, Vector: 3, Name: 8, Prior: -0.5, Bm25: new(7.0), Cosine: new(0.5)},
			{Vector: 0.25, Cosine: new(0.0)}}
	}
	return resp, nil
}

func TestRankedSearchTable(t *testing.T) {
	const (
		first = "KIND      NAME    LOCATION  REPO   SCORE\n" +
			"Function  db.put  db.go:9   shop  12.500\n"
		source = "    9 | func put() {\n   10 | \t" + `// \x1b[2J\a\r\u009b\u202e é` + "\n"
		second = `Class     A\x1b   \a.py:1   shop   0.250` + "\n"
	)
	cgctl := invocation{env: map[string]string{"CGCTL_ADDRESS": serve(t, &fakeNode{}, &fakeIngest{})}}
	for line, want := range map[string]string{
		"search save an item":           first + source + second,
		"similar db.get":                first + source + second,
		"search save --snippet-lines 0": first + second,
		"search save --explain": first +
			"      = text 2.000 (BM25 7.000) + vector 3.000 (cosine 0.500) + name 8.000 + prior -0.500\n" +
			source + second +
			"      = text 0.000 (BM25 none) + vector 0.250 (cosine 0.000) + name 0.000 + prior 0.000\n",
	} {
		out, notes, code := cgctl.run(split(line)...)
		if out != want || code != 0 || !strings.Contains(notes, "2 symbols, complete") {
			t.Errorf("%s: exit %d\n%s%swant\n%s", line, code, out, notes, want)
		}
	}
}

func TestRankedSearchJSON(t *testing.T) {
	cgctl := invocation{env: map[string]string{"CGCTL_ADDRESS": serve(t, &fakeNode{}, &fakeIngest{})}}
	out, notes, _ := cgctl.run("search", "save an item", "--explain", "-o", "json")
	var got struct {
		Symbols, Snippets, Explanations []map[string]any
		Scores                          []float64
	}
	err := json.Unmarshal([]byte(out), &got)
	if err != nil || len(got.Symbols) != 2 || len(got.Scores) != 2 || len(got.Snippets) != 2 ||
		len(got.Explanations) != 2 {
		t.Fatalf("want four lists of two: %v\n%s%s", err, out, notes)
	}
	if got.Symbols[0]["qualified_name"] != "db.put" || got.Scores[0] != 12.5 ||
		got.Snippets[0]["text"] != controlSnippet || got.Explanations[1]["bm25"] != nil ||
		got.Explanations[1]["cosine"] != 0.0 {
		t.Errorf("got %q", out)
	}
}

func TestRankedSearchExplainsMistakes(t *testing.T) {
	cgctl := invocation{env: map[string]string{"CGCTL_ADDRESS": serve(t, &fakeNode{}, &fakeIngest{})}}
	for line, want := range map[string]string{
		"search nothing --lang pyton":     "lists the language names",
		"search nothing --path /srv/shop": "repository's root",
		"search caf\xe9 menu":             "search text is not valid UTF-8",
		"search a --mode exact --explain": "--explain needs --mode",
	} {
		if _, notes, _ := cgctl.run(split(line)...); !strings.Contains(notes, want) {
			t.Errorf("%q: got %q, want %q", line, notes, want)
		}
	}
}
