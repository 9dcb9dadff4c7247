package main

import (
	"fmt"
	"strings"

	queryv1 "github.com/codegraphdb/codegraph/api/codegraph/query/v1"
	"github.com/codegraphdb/codegraph/internal/render"
	"github.com/codegraphdb/codegraph/internal/safetext"
)

// matchTable lists ranked results, each followed by its explanation and snippet.
func matchTable(resp *queryv1.SearchResponse) *table {
	t := newTable("KIND", "NAME", "LOCATION", "REPO", "SCORE").numbers(4)
	for i, score := range resp.GetScores()[:min(len(resp.GetScores()), len(resp.GetSymbols()))] {
		s := resp.GetSymbols()[i]
		t.add(s.GetKind(), render.Name(s), render.Location(s), s.GetRepo(),
			fmt.Sprintf("%.3f", score))
		if i < len(resp.GetExplanations()) {
			t.addBelow(explanation(resp.GetExplanations()[i]))
		}
		if i < len(resp.GetSnippets()) {
			t.addBelow(numberedSource(resp.GetSnippets()[i]))
		}
	}
	return t
}

func explanation(p *queryv1.ScoreParts) string {
	raw := func(v *float64) string {
		if v == nil {
			return "none"
		}
		return fmt.Sprintf("%.3f", *v)
	}
	return fmt.Sprintf(
		"      = text %.3f (BM25 %s) + vector %.3f (cosine %s) + name %.3f + prior %.3f\n",
		p.GetText(), raw(p.Bm25), p.GetVector(), raw(p.Cosine), p.GetName(), p.GetPrior())
}

func numberedSource(source *queryv1.SourceText) string {
	var out []byte
	number := source.GetLine()
	for line := range strings.Lines(source.GetText()) {
		out = fmt.Appendf(out, "%5d | %s\n", number, safetext.SourceLine(strings.TrimRight(line, "\r\n")))
		number++
	}
	return string(out)
}
