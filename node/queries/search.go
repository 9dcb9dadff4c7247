package queries

import (
	"context"

	queryv1 "github.com/codegraphdb/codegraph/api/codegraph/query/v1"
	"github.com/codegraphdb/codegraph/graph"
	"github.com/codegraphdb/codegraph/internal/shardsearch"
	"github.com/codegraphdb/codegraph/node/wire"
	"github.com/codegraphdb/codegraph/query"
	"github.com/codegraphdb/codegraph/query/search"
)

// pagedResults is how many results a paged search has in all, unless the request names a number.
const pagedResults = 100

// SearchServer serves SearchService under the admission control and limits of a Server.
type SearchServer struct {
	queryv1.UnimplementedSearchServiceServer
	Queries *Server
}

// Search implements SearchService.
func (s *SearchServer) Search(ctx context.Context, req *queryv1.SearchRequest) (
	*queryv1.SearchResponse, error) {
	ranked, err := rankedRequest(req)
	if err != nil {
		return nil, err
	}
	p, options, err := pageOf(req)
	if err != nil {
		return nil, err
	}
	if p.size > 0 && ranked.Limit == 0 {
		ranked.Limit = pagedResults
	}
	q, ctx, err := s.Queries.ask(ctx, req, options)
	if err != nil {
		return nil, err
	}
	defer q.close()
	matches, t, err := q.env.Search(ctx, ranked)
	if err != nil {
		return nil, failed(ctx, err)
	}
	resp := &queryv1.SearchResponse{Trailer: q.trailer(t), Model: q.env.Index.Model().ID}
	for _, m := range cut(p, matches, resp.Trailer) {
		resp.Symbols = append(resp.Symbols, wire.Symbol(m.Symbol))
		resp.Scores = append(resp.Scores, m.Score.Total)
		if req.GetSnippetLines() > 0 {
			resp.Snippets = append(resp.Snippets, sourceText(m.Snippet))
		}
		if req.GetExplain() {
			resp.Explanations = append(resp.Explanations, scoreParts(m.Hit))
		}
	}
	return resp, nil
}

func rankedRequest(req *queryv1.SearchRequest) (*query.RankedRequest, error) {
	const op = "query.Search"
	switch {
	case queryv1.Ranking_name[int32(req.GetMode())] == "":
		return nil, graph.Errorf(op, graph.KindInvalid, "unknown search mode %d", req.GetMode())
	case queryv1.Accuracy_name[int32(req.GetAccuracy())] == "":
		return nil, graph.Errorf(op, graph.KindInvalid, "unknown accuracy %d", req.GetAccuracy())
	case req.GetSimilarTo() != nil && len(req.GetVector()) > 0:
		return nil, graph.Errorf(op, graph.KindInvalid, "give vector or similar_to, not both")
	}
	f := req.GetFilter()
	return &query.RankedRequest{Text: req.GetText(), Mode: search.Mode(req.GetMode()),
		Vector: req.GetVector(), Model: req.GetModel(), SimilarTo: optionalRef(req.GetSimilarTo()),
		Accuracy: shardsearch.Accuracy(req.GetAccuracy()), SnippetLines: int(req.GetSnippetLines()),
		Limit: int(req.GetOptions().GetMaxRows()),
		Filter: query.SearchFilter{Repo: f.GetRepo(), Languages: f.GetLanguages(), Kinds: f.GetKinds(),
			Paths: f.GetPaths(), Near: optionalRef(f.GetNear()), Hops: int(f.GetHops())}}, nil
}

func optionalRef(r *queryv1.SymbolRef) *query.Ref {
	if r == nil {
		return nil
	}
	return new(refFromAPI(r))
}

func sourceText(s query.SourceText) *queryv1.SourceText {
	return &queryv1.SourceText{Text: s.Text, Line: s.Line, Truncated: s.Truncated}
}

func scoreParts(h search.Hit) *queryv1.ScoreParts {
	out := &queryv1.ScoreParts{Text: h.Score.Text, Vector: h.Score.Vector, Name: h.Score.Name,
		Prior: h.Score.Prior}
	if h.Text > 0 {
		out.Bm25 = new(h.BM25())
	}
	if h.HasVector {
		out.Cosine = new(h.Cosine())
	}
	return out
}

// GetSource implements SearchService.
func (s *SearchServer) GetSource(ctx context.Context, req *queryv1.GetSourceRequest) (
	*queryv1.GetSourceResponse, error) {
	q, ctx, err := s.Queries.ask(ctx, req, req.GetOptions())
	if err != nil {
		return nil, err
	}
	defer q.close()
	out, err := q.env.GetSource(ctx, refFromAPI(req.GetRef()))
	if err != nil {
		return nil, failed(ctx, err)
	}
	return &queryv1.GetSourceResponse{Symbol: wire.Symbol(out.Symbol), Source: sourceText(out.Source),
		Trailer: q.trailer(out.Trailer)}, nil
}
