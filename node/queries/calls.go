package queries

import (
	"context"
	"strings"

	queryv1 "github.com/codegraphdb/codegraph/api/codegraph/query/v1"
	"github.com/codegraphdb/codegraph/graph"
	"github.com/codegraphdb/codegraph/node/wire"
	"github.com/codegraphdb/codegraph/query"
)

func refFromAPI(r *queryv1.SymbolRef) query.Ref {
	return query.Ref{Symbol: r.GetSymbol(), Repo: r.GetRepo()}
}

func edgeTypes(op string, names []string) ([]graph.EdgeType, error) {
	var out []graph.EdgeType
	for _, name := range names {
		t, ok := graph.ParseEdgeType(strings.ToUpper(name))
		if !ok {
			return nil, graph.Errorf(op, graph.KindInvalid, "unknown edge type %q", name).
				WithRemedy("docs/SCHEMA.md lists them")
		}
		out = append(out, t)
	}
	return out, nil
}

// GetSymbol implements QueryService.
func (s *Server) GetSymbol(ctx context.Context, req *queryv1.GetSymbolRequest) (
	*queryv1.GetSymbolResponse, error) {
	q, ctx, err := s.ask(ctx, req, req.GetOptions())
	if err != nil {
		return nil, err
	}
	defer q.close()
	sym, t, err := q.env.GetSymbol(ctx, refFromAPI(req.GetRef()))
	if err != nil {
		return nil, failed(ctx, err)
	}
	return &queryv1.GetSymbolResponse{Symbol: wire.Symbol(sym), Trailer: q.trailer(t)}, nil
}

// SearchSymbols implements QueryService.
func (s *Server) SearchSymbols(ctx context.Context, req *queryv1.SearchSymbolsRequest) (
	*queryv1.SearchSymbolsResponse, error) {
	const op = "query.SearchSymbols"
	var kinds graph.KindSet
	for _, label := range req.GetKinds() {
		set, ok := graph.ParseLabel(label)
		if !ok {
			return nil, graph.Errorf(op, graph.KindInvalid, "unknown label %q", label).
				WithRemedy("docs/SCHEMA.md lists them")
		}
		kinds |= set
	}
	p, options, err := pageOf(req)
	if err != nil {
		return nil, err
	}
	limit := int(options.GetMaxRows())
	if p.size > 0 && limit == 0 {
		limit = mostPaged
	}
	q, ctx, err := s.ask(ctx, req, options)
	if err != nil {
		return nil, err
	}
	defer q.close()
	found, t, err := q.env.SearchSymbols(ctx, query.SearchRequest{Text: req.GetText(),
		Mode: query.SearchMode(req.GetMode()), Kinds: kinds, Repo: req.GetRepo(),
		Limit: limit})
	if err != nil {
		return nil, failed(ctx, err)
	}
	resp := &queryv1.SearchSymbolsResponse{Trailer: q.trailer(t)}
	resp.Symbols = wire.Symbols(cut(p, found, resp.Trailer))
	return resp, nil
}

// mostPaged is how many symbols a search has on all its pages unless the request names a number.
const mostPaged = 1000

// related is an answer that lists relations.
type related struct {
	symbol    *queryv1.Symbol
	relations []*queryv1.Relation
	trailer   *queryv1.Trailer
}

// relations answers the calls that return one symbol's relations.
func (s *Server) relations(ctx context.Context, req request,
	call func(context.Context, *query.Env) (*query.Relations, error)) (related, error) {
	p, options, err := pageOf(req)
	if err != nil {
		return related{}, err
	}
	q, ctx, err := s.ask(ctx, req, options)
	if err != nil {
		return related{}, err
	}
	defer q.close()
	r, err := call(ctx, q.env)
	if err != nil {
		return related{}, failed(ctx, err)
	}
	t := q.trailer(r.Trailer)
	return related{wire.Symbol(r.Symbol), wire.Relations(cut(p, r.Relations, t)), t}, nil
}

// Neighbors implements QueryService.
func (s *Server) Neighbors(ctx context.Context, req *queryv1.NeighborsRequest) (
	*queryv1.NeighborsResponse, error) {
	types, err := edgeTypes("query.Neighbors", req.GetTypes())
	if err != nil {
		return nil, err
	}
	r, err := s.relations(ctx, req,
		func(ctx context.Context, e *query.Env) (*query.Relations, error) {
			return e.Neighbors(ctx, refFromAPI(req.GetRef()), types,
				query.Direction(req.GetDirection()))
		})
	if err != nil {
		return nil, err
	}
	return &queryv1.NeighborsResponse{Symbol: r.symbol, Relations: r.relations,
		Trailer: r.trailer}, nil
}

// Callers implements QueryService.
func (s *Server) Callers(ctx context.Context, req *queryv1.CallersRequest) (
	*queryv1.CallersResponse, error) {
	r, err := s.relations(ctx, req,
		func(ctx context.Context, e *query.Env) (*query.Relations, error) {
			return e.Callers(ctx, refFromAPI(req.GetRef()))
		})
	if err != nil {
		return nil, err
	}
	return &queryv1.CallersResponse{Symbol: r.symbol, Relations: r.relations,
		Trailer: r.trailer}, nil
}

// Callees implements QueryService.
func (s *Server) Callees(ctx context.Context, req *queryv1.CalleesRequest) (
	*queryv1.CalleesResponse, error) {
	r, err := s.relations(ctx, req,
		func(ctx context.Context, e *query.Env) (*query.Relations, error) {
			return e.Callees(ctx, refFromAPI(req.GetRef()))
		})
	if err != nil {
		return nil, err
	}
	return &queryv1.CalleesResponse{Symbol: r.symbol, Relations: r.relations,
		Trailer: r.trailer}, nil
}

// Impact implements QueryService.
func (s *Server) Impact(ctx context.Context, req *queryv1.ImpactRequest) (
	*queryv1.ImpactResponse, error) {
	r, err := s.relations(ctx, req,
		func(ctx context.Context, e *query.Env) (*query.Relations, error) {
			return e.Impact(ctx, refFromAPI(req.GetRef()), int(req.GetMaxDepth()))
		})
	if err != nil {
		return nil, err
	}
	return &queryv1.ImpactResponse{Symbol: r.symbol, Relations: r.relations,
		Trailer: r.trailer}, nil
}

// FindPath implements QueryService.
func (s *Server) FindPath(ctx context.Context, req *queryv1.FindPathRequest) (
	*queryv1.FindPathResponse, error) {
	types, err := edgeTypes("query.FindPath", req.GetTypes())
	if err != nil {
		return nil, err
	}
	q, ctx, err := s.ask(ctx, req, req.GetOptions())
	if err != nil {
		return nil, err
	}
	defer q.close()
	p, t, err := q.env.FindPath(ctx, query.PathRequest{From: refFromAPI(req.GetFrom()),
		To: refFromAPI(req.GetTo()), Types: types, MaxDepth: int(req.GetMaxDepth())})
	if err != nil {
		return nil, failed(ctx, err)
	}
	resp := &queryv1.FindPathResponse{Found: p != nil, Trailer: q.trailer(t)}
	if p != nil {
		resp.Path = wire.Path(p)
	}
	return resp, nil
}
