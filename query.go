package codegraph

import (
	"context"
	"iter"
	"strings"

	"google.golang.org/grpc"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/reflect/protoreflect"

	queryv1 "github.com/codegraphdb/codegraph/api/codegraph/query/v1"
)

// Ref names a symbol: its key, its qualified name or a suffix of it, or path:line.
func Ref(symbol string) *queryv1.SymbolRef { return &queryv1.SymbolRef{Symbol: symbol} }

// GetSymbol returns the one symbol that a reference names.
func (c *Client) GetSymbol(ctx context.Context, req *queryv1.GetSymbolRequest) (
	*queryv1.GetSymbolResponse, error) {
	return read(ctx, c, queryv1.QueryServiceClient.GetSymbol, req)
}

// SearchSymbols finds symbols by name.
func (c *Client) SearchSymbols(ctx context.Context, req *queryv1.SearchSymbolsRequest) (
	*queryv1.SearchSymbolsResponse, error) {
	return read(ctx, c, queryv1.QueryServiceClient.SearchSymbols, req)
}

// Neighbors returns the edges of a symbol.
func (c *Client) Neighbors(ctx context.Context, req *queryv1.NeighborsRequest) (
	*queryv1.NeighborsResponse, error) {
	return read(ctx, c, queryv1.QueryServiceClient.Neighbors, req)
}

// Callers returns who calls a symbol.
func (c *Client) Callers(ctx context.Context, req *queryv1.CallersRequest) (
	*queryv1.CallersResponse, error) {
	return read(ctx, c, queryv1.QueryServiceClient.Callers, req)
}

// Callees returns what a symbol calls.
func (c *Client) Callees(ctx context.Context, req *queryv1.CalleesRequest) (
	*queryv1.CalleesResponse, error) {
	return read(ctx, c, queryv1.QueryServiceClient.Callees, req)
}

// Impact returns what may be affected by a change of a symbol.
func (c *Client) Impact(ctx context.Context, req *queryv1.ImpactRequest) (
	*queryv1.ImpactResponse, error) {
	return read(ctx, c, queryv1.QueryServiceClient.Impact, req)
}

// FindPath returns a shortest path between two symbols.
func (c *Client) FindPath(ctx context.Context, req *queryv1.FindPathRequest) (
	*queryv1.FindPathResponse, error) {
	return read(ctx, c, queryv1.QueryServiceClient.FindPath, req)
}

// Explain returns the plan of a Cypher query as text.
func (c *Client) Explain(ctx context.Context, query string) (string, error) {
	var plan string
	err := c.do(ctx, c.reading("Explain"),
		func(ctx context.Context, conn grpc.ClientConnInterface) error {
			resp, err := queryv1.NewQueryServiceClient(conn).Explain(ctx,
				&queryv1.ExplainRequest{Query: query})
			plan = resp.GetPlan()
			return err
		})
	return plan, err
}

// Await returns when snapshot reads through every node show what a token names, or names the nodes
// that are not there in time. Reads of this client see it without that.
func (c *Client) Await(ctx context.Context, token uint64) (behind []string, err error) {
	err = c.do(ctx, c.reading("Await"),
		func(ctx context.Context, conn grpc.ClientConnInterface) error {
			resp, err := queryv1.NewQueryServiceClient(conn).Await(ctx,
				&queryv1.AwaitRequest{Token: token})
			behind = resp.GetBehind()
			return err
		})
	return behind, err
}

// trailed is an answer that ends in a trailer.
type trailed interface{ GetTrailer() *queryv1.Trailer }

// read sends one typed read with the session's token and remembers the token of the answer.
func read[Req proto.Message, Resp trailed](ctx context.Context, c *Client,
	method func(queryv1.QueryServiceClient, context.Context, Req, ...grpc.CallOption) (Resp, error),
	req Req) (Resp, error) {
	return readFrom(ctx, c, queryv1.NewQueryServiceClient, method, req)
}

// readFrom is read for any service.
func readFrom[Service any, Req proto.Message, Resp trailed](ctx context.Context, c *Client,
	service func(grpc.ClientConnInterface) Service,
	method func(Service, context.Context, Req, ...grpc.CallOption) (Resp, error),
	req Req) (Resp, error) {
	var resp Resp
	req = withSession(c, req)
	op := operation(req)
	err := c.do(ctx, c.reading(op),
		func(ctx context.Context, conn grpc.ClientConnInterface) (err error) {
			resp, err = hedged(ctx, c, hedge{op, conn},
				func(ctx context.Context, conn grpc.ClientConnInterface) (Resp, error) {
					return method(service(conn), ctx, req)
				})
			return err
		})
	if err != nil {
		var none Resp
		return none, err
	}
	c.observe(resp.GetTrailer().GetToken())
	return resp, nil
}

// operation is the name of the call that a request belongs to.
func operation(req proto.Message) string {
	return strings.TrimSuffix(string(req.ProtoReflect().Descriptor().Name()), "Request")
}

// withSession returns a copy of req whose read options carry the client's token, if that is newer,
// and the moment that the client reads as of.
func withSession[Req proto.Message](c *Client, req Req) Req {
	out, ok := proto.Clone(req).(Req)
	if !ok {
		return req
	}
	m := out.ProtoReflect()
	if !m.IsValid() {
		m = m.New()
		out, _ = m.Interface().(Req)
	}
	if opts := options(m); opts != nil {
		c.session(opts)
	}
	return out
}

func (c *Client) session(opts *queryv1.ReadOptions) {
	opts.Token = max(opts.Token, c.token.Load())
	if at := &c.opts.AsOf; opts.AsOf == 0 && opts.AsOfCommit == "" {
		opts.AsOf, opts.AsOfCommit, opts.AsOfRepo = uint64(at.Timestamp), at.Commit, at.Repo
	}
}

// options returns the read options of a request, to be changed; nil if it has none.
func options(m protoreflect.Message) *queryv1.ReadOptions {
	field := m.Descriptor().Fields().ByName("options")
	if field == nil {
		return nil
	}
	opts, _ := m.Mutable(field).Message().Interface().(*queryv1.ReadOptions)
	return opts
}

// ListQueries lists what is being asked on all nodes, the oldest first.
func (c *Client) ListQueries(ctx context.Context) (*queryv1.ListQueriesResponse, error) {
	var resp *queryv1.ListQueriesResponse
	err := c.do(ctx, c.reading("ListQueries"),
		func(ctx context.Context, conn grpc.ClientConnInterface) (err error) {
			resp, err = queryv1.NewQueryServiceClient(conn).ListQueries(ctx,
				&queryv1.ListQueriesRequest{})
			return err
		})
	return resp, err
}

// CancelQuery ends a query on whatever node it runs, and returns what it was.
func (c *Client) CancelQuery(ctx context.Context, id string) (*queryv1.RunningQuery, error) {
	var resp *queryv1.CancelQueryResponse
	err := c.do(ctx, c.reading("CancelQuery"),
		func(ctx context.Context, conn grpc.ClientConnInterface) (err error) {
			resp, err = queryv1.NewQueryServiceClient(conn).CancelQuery(ctx,
				&queryv1.CancelQueryRequest{QueryId: id})
			return err
		})
	return resp.GetQuery(), err
}

// Pages asks for an answer page by page, all of one snapshot: call is a method of a Client, such as
// c.Callers, and the options of req say how large a page is. An error comes as the last pair.
func Pages[Req proto.Message, Resp trailed](ctx context.Context,
	call func(context.Context, Req) (Resp, error), req Req) iter.Seq2[Resp, error] {
	return func(yield func(Resp, error) bool) {
		for {
			resp, err := call(ctx, req)
			next := resp.GetTrailer().GetNextPageToken()
			if !yield(resp, err) || err != nil || next == "" {
				return
			}
			req, _ = proto.Clone(req).(Req)
			options(req.ProtoReflect()).PageToken = next
		}
	}
}
