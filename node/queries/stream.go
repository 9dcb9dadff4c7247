package queries

import (
	"context"
	"errors"

	"github.com/codegraphdb/codegraph/api"
	queryv1 "github.com/codegraphdb/codegraph/api/codegraph/query/v1"
	"github.com/codegraphdb/codegraph/graph"
	"github.com/codegraphdb/codegraph/graph/moment"
	"github.com/codegraphdb/codegraph/node/wire"
	"github.com/codegraphdb/codegraph/query"
)

// Execute implements QueryService: it streams the rows of a Cypher query.
func (s *Server) Execute(req *queryv1.ExecuteRequest,
	stream queryv1.QueryService_ExecuteServer) error {
	if err := api.CheckParameters(req.GetParameters()); err != nil {
		return err
	}
	params, err := wire.Params(req.GetParameters())
	if err != nil {
		return err
	}
	ctx, cancel := WithDeadline(stream.Context())
	defer cancel()
	if a := administration(req.GetQuery(), params); a != nil {
		if a.kill && req.GetReadOnly() {
			return errReadOnly()
		}
		return s.administer(ctx, a, stream)
	}
	out := &rowSink{stream: stream, request: req, room: sendRoom}
	options := req.GetOptions()
	if len(req.GetResumeToken()) > 0 {
		if out.resume, err = parseToken(opResume, req.GetResumeToken(), checksum(req)); err != nil {
			return err
		}
		options = out.resume.options(options)
	}
	q, ctx, err := s.ask(ctx, req, options)
	if err != nil {
		return err
	}
	defer q.close()
	out.ctx, out.id, out.at = ctx, s.running.id(q.asked), q.reading.Snapshot.Timestamp
	q.env.Past = len(req.GetResumeToken()) > 0 // it names the snapshot that AS OF led to
	t, err := q.env.Execute(ctx, req.GetQuery(), params, out)
	var past *query.PastError
	if errors.As(err, &past) {
		if err = q.goBack(ctx, options, past.Moment); err == nil {
			out.at = q.reading.Snapshot.Timestamp
			t, err = q.env.Execute(ctx, req.GetQuery(), params, out)
		}
	}
	if schema, ok := errors.AsType[*query.SchemaError](err); ok {
		return q.changeSchema(ctx, req, schema, params, out.send)
	}
	if errors.Is(err, query.ErrWrites) {
		return q.write(ctx, req, errors.Is(err, query.ErrBatches), params, out.send)
	}
	if err == nil {
		err = out.finish(q.trailer(t))
	}
	if err != nil {
		return failed(ctx, err)
	}
	return nil
}

// goBack makes the question one about a moment that its query names with AS OF. That wins over what
// the options say, which a client may have for all that it asks.
func (q *question) goBack(ctx context.Context, o *queryv1.ReadOptions, then moment.Moment) error {
	at := token{at: then.At}.options(o)
	at.AsOfRepo, at.AsOfCommit = then.Repo, then.Commit
	q.reading.Close()
	q.reading = nil
	if err := q.open(ctx, at); err != nil {
		return err
	}
	q.env.Past = true
	return nil
}

const opResume = "query.Resume"

// rowSink sends what a query yields, behind the rows that the client has (QS2).
type rowSink struct {
	stream  queryv1.QueryService_ExecuteServer
	ctx     context.Context // of the question
	room    int             // bytes that the stream takes without waiting for the client
	id      string
	at      graph.Timestamp
	request *queryv1.ExecuteRequest
	asked   uint64 // checksum of request; 0 until a message is not the last
	resume  token
	rows    uint64                   // yielded
	sum     rowSum                   // of those that were sent, now or before
	next    *queryv1.ExecuteResponse // not sent yet
}

// fewRows are probably all: they wait for what comes next, so that a short answer is one message.
const fewRows = 1000

// Header implements query.Sink.
func (r *rowSink) Header(names []string) error {
	r.next = &queryv1.ExecuteResponse{
		Header: &queryv1.Header{Columns: names, QueryId: r.id, Timestamp: uint64(r.at)}}
	return nil
}

// Rows implements query.Sink.
func (r *rowSink) Rows(b query.Batch) error {
	if r.next.GetRows() != nil {
		if err := r.pass(); err != nil {
			return err
		}
	}
	if r.rows < r.resume.behind {
		had := int(min(uint64(b.Len()), r.resume.behind-r.rows))
		r.sum.add(wire.Rows(b.Slice(0, had)))
		if r.rows += uint64(had); r.rows == r.resume.behind && r.sum.sum() != r.resume.sum {
			return notRepeatable()
		}
		b = b.Slice(had, b.Len())
	}
	if r.rows += uint64(b.Len()); b.Len() == 0 {
		return nil
	}
	first := r.next != nil
	if !first {
		r.next = &queryv1.ExecuteResponse{}
	}
	if r.next.Rows = wire.Rows(b); first && b.Len() <= fewRows {
		return nil
	}
	return r.pass()
}

// pass sends rows that are not the last.
func (r *rowSink) pass() error {
	m := r.next
	r.sum.add(m.Rows)
	if r.asked == 0 {
		r.asked = checksum(r.request)
	}
	behind := token{request: r.asked, at: r.at, behind: r.rows, sum: r.sum.sum()}
	m.Rows.ResumeToken, r.next = behind.encode(), nil
	return r.send(m)
}

// finish sends what is left, if there were as many rows as the client has.
func (r *rowSink) finish(t *queryv1.Trailer) error {
	if r.rows < r.resume.behind {
		return notRepeatable()
	}
	if r.next == nil {
		r.next = &queryv1.ExecuteResponse{}
	}
	r.next.Trailer = t
	return r.send(r.next)
}

// sendRoom is less than what gRPC takes before it waits for the client to read.
const sendRoom = 32 << 10

// send sends a message. Short answers take no other way than the stream's own.
func (r *rowSink) send(m *queryv1.ExecuteResponse) error {
	if r.room > 0 {
		r.room -= m.SizeVT()
	}
	if r.room > 0 {
		return r.stream.Send(m)
	}
	return patiently(r.ctx, func() error { return r.stream.Send(m) })
}

// patiently calls send, which waits for a client to read, until ctx ends: a question that is over
// must not hold its place for a client that sleeps. gRPC ends the call that is left behind with the
// stream.
func patiently(ctx context.Context, send func() error) error {
	done := make(chan error, 1)
	go func() { done <- send() }()
	select {
	case err := <-done:
		return err
	case <-ctx.Done():
	}
	kind := graph.KindCanceled
	if errors.Is(ctx.Err(), context.DeadlineExceeded) {
		kind = graph.KindDeadline
	}
	return graph.Errorf("query.Send", kind, "the client did not read the result in time").
		WithReason(graph.ReasonTimeout)
}

func notRepeatable() error {
	return graph.Errorf(opResume, graph.KindConflict,
		"cannot resume: the query now returns different rows").WithReason(graph.ReasonNotRepeatable).
		WithRemedy("restart the query; use ORDER BY and avoid rand() for repeatable rows")
}

// Explain implements QueryService.
func (s *Server) Explain(ctx context.Context, req *queryv1.ExplainRequest) (
	*queryv1.ExplainResponse, error) {
	env := &query.Env{Procedures: s.procedure, Statistics: s.statistics(ctx)}
	done := func() {}
	defer func() { done() }()
	text, err := env.ExplainIndexed(ctx, req.GetQuery(), func() (*query.Env, error) {
		reading, err := s.Cluster.Open(ctx, writeOptions(nil, 0))
		if err != nil {
			return nil, err
		}
		done = reading.Close
		return &query.Env{Source: reading.Source, Indexes: reading.Indexes}, nil
	})
	if err != nil {
		return nil, wire.Describe(err)
	}
	return &queryv1.ExplainResponse{Plan: text}, nil
}

// Export implements QueryService. A whole repository takes longer than a query: only the caller's
// deadline bounds it.
func (s *Server) Export(req *queryv1.ExportRequest,
	stream queryv1.QueryService_ExportServer) error {
	types, err := edgeTypes("query.Export", req.GetEdgeTypes())
	if err != nil {
		return err
	}
	q, ctx, err := s.ask(stream.Context(), req, req.GetOptions())
	if err != nil {
		return err
	}
	defer q.close()
	t, err := q.env.Export(ctx, req.GetRepo(), query.ExportSink{Types: graph.NewEdgeSet(types...),
		Symbols: func(symbols []*query.Symbol) error {
			return patiently(ctx, func() error {
				for _, sym := range symbols {
					m := &queryv1.ExportResponse_Symbol{Symbol: wire.Symbol(sym)}
					if err := stream.Send(&queryv1.ExportResponse{Message: m}); err != nil {
						return err
					}
				}
				return nil
			})
		},
		Edges: func(edges []*query.Edge) error {
			return patiently(ctx, func() error {
				for _, e := range edges {
					m := &queryv1.ExportResponse_Edge{Edge: wire.Edge(e)}
					if err := stream.Send(&queryv1.ExportResponse{Message: m}); err != nil {
						return err
					}
				}
				return nil
			})
		},
	})
	if err != nil {
		return failed(ctx, err)
	}
	return stream.Send(&queryv1.ExportResponse{
		Message: &queryv1.ExportResponse_Trailer{Trailer: q.trailer(t)}})
}
