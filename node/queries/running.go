package queries

import (
	"cmp"
	"context"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"sync"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/grpc/metadata"

	"github.com/codegraphdb/codegraph/api"
	peerv1 "github.com/codegraphdb/codegraph/api/codegraph/peer/v1"
	queryv1 "github.com/codegraphdb/codegraph/api/codegraph/query/v1"
	"github.com/codegraphdb/codegraph/graph"
	"github.com/codegraphdb/codegraph/node/admission"
	"github.com/codegraphdb/codegraph/node/auth"
)

// running lists what is being asked on this node (QS1).
type running struct {
	node string

	mu   sync.Mutex
	next uint64
	all  map[uint64]*asked
}

// asked is a request under way, as lists show it.
type asked struct {
	number uint64
	who    string
	req    request
	began  time.Time
	end    context.CancelCauseFunc
	loan   *admission.Loan
}

// newRunning begins to count anywhere, so that an id from before a restart names nothing.
func newRunning(node string) *running {
	return &running{node: node, next: uint64(rand.Uint32()), all: map[uint64]*asked{}}
}

// add lists a request; its number is given here.
func (r *running) add(a *asked) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.next++
	a.number = r.next
	r.all[a.number] = a
}

func (r *running) remove(a *asked) {
	r.mu.Lock()
	defer r.mu.Unlock()
	delete(r.all, a.number)
}

// shortNode is how much of a node's id stands in the ids of its queries.
const shortNode = 8

// id names a query in the whole cluster.
func (r *running) id(a *asked) string {
	return fmt.Sprintf("%s-%d", r.node[:min(len(r.node), shortNode)], a.number)
}

// describe is a query for lists and logs.
func (r *running) describe(a *asked) *queryv1.RunningQuery {
	o := a.req.GetOptions()
	return &queryv1.RunningQuery{Id: r.id(a), Node: r.node, Principal: a.who, Tag: o.GetTag(),
		Query: asksFor(a.req), ElapsedMicros: uint64(time.Since(a.began).Microseconds()),
		Memory: uint64(a.loan.Held()), Priority: o.GetPriority()}
}

func (r *running) list() []*queryv1.RunningQuery {
	r.mu.Lock()
	all := make([]*asked, 0, len(r.all))
	for _, a := range r.all {
		all = append(all, a)
	}
	r.mu.Unlock()
	out := make([]*queryv1.RunningQuery, len(all))
	for i, a := range all {
		out[i] = r.describe(a)
	}
	return out
}

// cancel ends the query with an id.
func (r *running) cancel(id, by string) (*queryv1.RunningQuery, error) {
	r.mu.Lock()
	var found *asked
	for _, a := range r.all {
		if r.id(a) == id {
			found = a
		}
	}
	r.mu.Unlock()
	if found == nil {
		return nil, notRunning(id)
	}
	found.end(graph.Errorf("query.CancelQuery", graph.KindCanceled, "query %s was cancelled by %s", id,
		by).WithReason(graph.ReasonKilled))
	return r.describe(found), nil
}

func notRunning(id string) error {
	return graph.Errorf("query.CancelQuery", graph.KindNotFound, "no query %s is running", id).
		WithRemedy("it may have finished; see SHOW QUERIES")
}

// asksFor is what a request asks for.
func asksFor(req request) string {
	if e, ok := req.(*queryv1.ExecuteRequest); ok {
		return e.GetQuery()
	}
	name := string(req.ProtoReflect().Descriptor().Name())
	words := []string{strings.TrimSuffix(name, "Request")}
	switch r := req.(type) {
	case interface{ GetRef() *queryv1.SymbolRef }:
		words = append(words, r.GetRef().GetSymbol())
	case *queryv1.FindPathRequest:
		words = append(words, r.GetFrom().GetSymbol(), r.GetTo().GetSymbol())
	case *queryv1.SearchSymbolsRequest:
		words = append(words, r.GetText())
	case *queryv1.ExportRequest:
		words = append(words, r.GetRepo())
	}
	return strings.Join(words, " ")
}

// pushBack tells clients that retry by gRPC's service config to wait a while.
func pushBack(ctx context.Context, err error) error {
	if graph.IsKind(err, graph.KindUnavailable) {
		_ = grpc.SetTrailer(ctx, metadata.Pairs("grpc-retry-pushback-ms", "250"))
	}
	return err
}

// askedWithin bounds what another node is asked about its queries.
const askedWithin = 2 * time.Second

// ListQueries implements QueryService.
func (s *Server) ListQueries(ctx context.Context, _ *queryv1.ListQueriesRequest) (
	*queryv1.ListQueriesResponse, error) {
	resp := &queryv1.ListQueriesResponse{Queries: s.running.list()}
	ctx, cancel := context.WithTimeout(ctx, askedWithin)
	defer cancel()
	var mu sync.Mutex
	var wg sync.WaitGroup
	for _, node := range s.Cluster.Others() {
		wg.Go(func() {
			there, err := s.listAt(ctx, node)
			mu.Lock()
			defer mu.Unlock()
			resp.Queries = append(resp.Queries, there...)
			if err != nil {
				resp.Unreachable = append(resp.Unreachable, "node "+node+": "+err.Error())
			}
		})
	}
	wg.Wait()
	if !auth.From(ctx).IsAdmin() {
		resp.Queries = slices.DeleteFunc(resp.Queries,
			func(q *queryv1.RunningQuery) bool { return q.GetPrincipal() != auth.Who(ctx) })
	}
	slices.Sort(resp.Unreachable)
	slices.SortFunc(resp.Queries, func(a, b *queryv1.RunningQuery) int {
		return cmp.Or(cmp.Compare(b.GetElapsedMicros(), a.GetElapsedMicros()),
			cmp.Compare(a.GetId(), b.GetId()))
	})
	return resp, nil
}

func (s *Server) listAt(ctx context.Context, node string) ([]*queryv1.RunningQuery, error) {
	client, err := s.Cluster.Peer(node)
	if err != nil {
		return nil, err
	}
	resp, err := client.LocalQueries(ctx, &peerv1.LocalQueriesRequest{})
	return resp.GetQueries(), err
}

// CancelQuery implements QueryService.
func (s *Server) CancelQuery(ctx context.Context, req *queryv1.CancelQueryRequest) (
	*queryv1.CancelQueryResponse, error) {
	id := req.GetQueryId()
	auth.Destructive(ctx) // also as KILL QUERY
	if !auth.From(ctx).IsAdmin() {
		own, err := s.ListQueries(ctx, nil)
		if err != nil || !slices.ContainsFunc(own.GetQueries(),
			func(q *queryv1.RunningQuery) bool { return q.GetId() == id }) {
			return nil, cmp.Or(err, notRunning(id))
		}
	}
	short, _, _ := strings.Cut(id, "-")
	if short != "" && !strings.HasPrefix(s.Node, short) {
		for _, node := range s.Cluster.Others() {
			if strings.HasPrefix(node, short) {
				return s.cancelAt(ctx, node, id)
			}
		}
	}
	q, err := s.running.cancel(id, auth.Who(ctx))
	return &queryv1.CancelQueryResponse{Query: q}, err
}

func (s *Server) cancelAt(ctx context.Context, node, id string) (*queryv1.CancelQueryResponse,
	error) {
	client, err := s.Cluster.Peer(node)
	if err != nil {
		return nil, err
	}
	resp, err := client.CancelLocal(ctx, &peerv1.CancelLocalRequest{QueryId: id})
	if err != nil {
		e, _ := api.FromStatus("query.CancelQuery", err)
		return nil, e
	}
	return &queryv1.CancelQueryResponse{Query: resp.GetQuery()}, nil
}

// Peer serves the other nodes.
type Peer struct {
	peerv1.UnimplementedQueriesServiceServer
	Server *Server
}

// LocalQueries implements QueriesService.
func (p *Peer) LocalQueries(context.Context, *peerv1.LocalQueriesRequest) (
	*peerv1.LocalQueriesResponse, error) {
	return &peerv1.LocalQueriesResponse{Queries: p.Server.running.list()}, nil
}

// CancelLocal implements QueriesService.
func (p *Peer) CancelLocal(_ context.Context, req *peerv1.CancelLocalRequest) (
	*peerv1.CancelLocalResponse, error) {
	q, err := p.Server.running.cancel(req.GetQueryId(), "a client of another node")
	return &peerv1.CancelLocalResponse{Query: q}, err
}

// logSlow writes a query down that took longer than it should, with its plan.
func (s *Server) logSlow(q *question) {
	took := time.Since(q.began)
	if s.Slow <= 0 || took < s.Slow {
		return
	}
	s.counters.mu.Lock()
	s.counters.slow++
	s.counters.mu.Unlock()
	d := s.running.describe(q.asked)
	const most = 4 << 10
	plan := ""
	if e, ok := q.req.(*queryv1.ExecuteRequest); ok && q.env != nil {
		if tree, err := q.env.Explain(e.GetQuery()); err == nil {
			plan = tree
		}
	}
	s.Logger.Warn("slow query", "id", d.GetId(), "took", took, "tag", d.GetTag(),
		"principal", d.GetPrincipal(), "memory", d.GetMemory(),
		"query", d.GetQuery()[:min(len(d.GetQuery()), most)], "plan", plan[:min(len(plan), most)])
}
