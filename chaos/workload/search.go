package workload

import (
	"context"
	"strings"

	queryv1 "github.com/codegraphdb/codegraph/api/codegraph/query/v1"
)

// markers returns the markers of a repository. In W10, a marker whose stored source is not that of
// its vertex gets a name that nobody published.
func (r *revisions) markers(ctx context.Context, w *Worker, a ask, repo string) (
	[]*queryv1.Symbol, *queryv1.Trailer, error) {
	if !r.ranked {
		return search(ctx, a, repo, markPrefix)
	}
	modes := []queryv1.Ranking{queryv1.Ranking_RANKING_HYBRID, queryv1.Ranking_RANKING_TEXT,
		queryv1.Ranking_RANKING_SEMANTIC}
	req := &queryv1.SearchRequest{Text: markPrefix, Mode: modes[w.Rand.IntN(len(modes))],
		Filter: &queryv1.SearchFilter{Repo: repo}, SnippetLines: 1, Options: a.options()}
	req.Options.MaxRows = 4 * filesOfRevision
	resp, err := a.db.Search(ctx, req)
	for i, s := range resp.GetSymbols() {
		if text := strings.TrimSpace(resp.GetSnippets()[i].GetText()); text != s.GetName() {
			s.Name = text + "_stale"
		}
	}
	return resp.GetSymbols(), resp.GetTrailer(), err
}

// text returns the source of a made-up file: the name of each symbol on a line.
func (s *source) text() (out []byte) {
	for _, v := range s.symbols {
		out = append(out, v.name+"\n"...)
	}
	return out
}
