package codegraph

import (
	"context"
	"errors"
	"io"
	"iter"
	"sync/atomic"

	"google.golang.org/grpc"
	"google.golang.org/protobuf/proto"

	"github.com/codegraphdb/codegraph/api"
	queryv1 "github.com/codegraphdb/codegraph/api/codegraph/query/v1"
	"github.com/codegraphdb/codegraph/graph"
)

// Rows is the answer to a query as it arrives. Close it, or read All to its end.
type Rows struct {
	client  *Client
	ctx     context.Context // of the query, which lasts as long as its rows
	request *queryv1.ExecuteRequest
	token   []byte // to go on behind the last rows
	id      string
	columns []string
	answer  answer[queryv1.ExecuteResponse]
	closed  atomic.Bool // the answer
	batch   *queryv1.Rows
	trailer *queryv1.Trailer
}

// Query runs a Cypher query and returns its rows as they arrive. If the node dies in the middle,
// the answer goes on through another one, behind the last rows and in the same snapshot (C3). What
// a query changes is changed once all the same.
func (c *Client) Query(ctx context.Context, req *queryv1.ExecuteRequest) (*Rows, error) {
	if err := api.CheckParameters(req.GetParameters()); err != nil {
		return nil, err
	}
	req = c.execution(req)
	r := &Rows{client: c, ctx: ctx, request: req}
	if err := r.open(req); err != nil {
		return nil, err
	}
	if r.trailer == nil { // it may be sent again after Query has returned
		r.request = proto.CloneOf(req)
	}
	return r, nil
}

// execution returns req for this session, with an id: so a query that writes may be sent again. The
// two share their parameters.
func (c *Client) execution(req *queryv1.ExecuteRequest) *queryv1.ExecuteRequest {
	out := &queryv1.ExecuteRequest{Query: req.GetQuery(), Parameters: req.GetParameters(),
		Options: &queryv1.ReadOptions{}, RequestId: req.GetRequestId(),
		ResumeToken: req.GetResumeToken(), ReadOnly: req.GetReadOnly()}
	if o := req.GetOptions(); o != nil {
		proto.Merge(out.Options, o)
	}
	c.session(out.Options)
	if out.ReadOnly {
		out.RequestId = []byte{0} // a node that ignores read_only refuses to write under this id
	} else if len(out.RequestId) == 0 {
		out.RequestId = NewTransactionID()
	}
	return out
}

// open sends the request to one node after the other until the first rows are there.
func (r *Rows) open(req *queryv1.ExecuteRequest) error {
	return r.client.do(r.ctx, r.client.reading("Execute"),
		func(_ context.Context, conn grpc.ClientConnInterface) error {
			return r.begin(r.ctx, conn, req)
		})
}

// resume goes on behind the last rows after the stream failed, or returns why it cannot (C3).
func (r *Rows) resume(err error) error {
	if errors.Is(err, io.EOF) {
		err = cutOff()
	}
	failed := wrap("Execute", "", err)
	if r.token == nil || r.ctx.Err() != nil || !passing(failed) {
		return failed
	}
	r.Close()
	req, ok := proto.Clone(r.request).(*queryv1.ExecuteRequest)
	if !ok {
		return failed
	}
	req.ResumeToken = r.token
	return r.open(req)
}

// begin opens the stream and reads up to the first rows or the trailer (C3).
func (r *Rows) begin(ctx context.Context, conn grpc.ClientConnInterface,
	req *queryv1.ExecuteRequest) error {
	q := question[queryv1.ExecuteResponse]{
		request: &queryv1.ConverseRequest{Request: &queryv1.ConverseRequest_Execute{Execute: req}},
		unwrap:  (*queryv1.ConverseResponse).GetExecute,
		call: func(ctx context.Context) (queryv1.QueryService_ExecuteClient, error) {
			return queryv1.NewQueryServiceClient(conn).Execute(ctx, req)
		}}
	a, m, err := q.ask(ctx, &r.client.gateway(conn).talks)
	r.answer, r.columns = a, nil
	r.closed.Store(err != nil)
	for r.take(m); err == nil && r.batch == nil && r.trailer == nil; {
		err = r.receive()
	}
	if err != nil {
		r.Close()
	}
	if errors.Is(err, io.EOF) {
		return cutOff()
	}
	return err
}

func cutOff() error {
	return graph.Errorf("Execute", graph.KindUnavailable, "the result ended without a trailer")
}

func (r *Rows) receive() error {
	m, err := r.answer.receive()
	if err == nil {
		r.take(m)
	}
	return err
}

// take takes in a message of the answer.
func (r *Rows) take(m *queryv1.ExecuteResponse) {
	if h := m.GetHeader(); h != nil {
		r.columns, r.id = h.GetColumns(), h.GetQueryId()
	}
	if r.batch = m.GetRows(); r.request != nil && r.batch != nil {
		r.token = m.GetRows().GetResumeToken()
	}
	if r.trailer = m.GetTrailer(); r.trailer != nil {
		r.client.observe(r.trailer.GetToken())
		r.close(true)
	}
}

// Columns names the columns.
func (r *Rows) Columns() []string { return r.columns }

// ID names the query for CancelQuery, as long as it runs.
func (r *Rows) ID() string { return r.id }

// Trailer says how complete the answer is; nil before the last row was read.
func (r *Rows) Trailer() *queryv1.Trailer { return r.trailer }

// Close gives up the rest of the rows.
func (r *Rows) Close() { r.close(false) }

func (r *Rows) close(whole bool) {
	if !r.closed.Swap(true) {
		r.answer.close(whole)
	}
}

// All yields each row with nil, or one error as the last pair.
func (r *Rows) All() iter.Seq2[[]*queryv1.Value, error] {
	return func(yield func([]*queryv1.Value, error) bool) {
		for batch, err := range r.Batches() {
			var rows [][]*queryv1.Value
			if err == nil {
				rows, err = api.Rows(batch)
			}
			if err != nil {
				yield(nil, err)
				return
			}
			for _, row := range rows {
				if !yield(row, nil) {
					return
				}
			}
		}
	}
}

// Batches is All for who wants columns, as they arrive: strings and integers are plain lists there,
// so that nothing is made for each row.
func (r *Rows) Batches() iter.Seq2[*queryv1.Rows, error] {
	return func(yield func(*queryv1.Rows, error) bool) {
		defer r.Close()
		for {
			if r.batch != nil {
				if _, err := api.CountRows(r.batch, len(r.columns)); err != nil {
					yield(nil, err)
					return
				}
				if !yield(r.batch, nil) {
					return
				}
			}
			r.batch = nil
			if r.trailer != nil {
				return
			}
			err := r.receive()
			if err != nil {
				err = r.resume(err)
			}
			if err != nil {
				yield(nil, err)
				return
			}
		}
	}
}

// Result is a whole answer.
type Result struct {
	Columns []string
	Rows    [][]*queryv1.Value
	Trailer *queryv1.Trailer
}

// QueryAll runs a Cypher query and returns the whole answer. When a node dies in the middle of it,
// it begins again, in a newer snapshot.
func (c *Client) QueryAll(ctx context.Context, req *queryv1.ExecuteRequest) (*Result, error) {
	if err := api.CheckParameters(req.GetParameters()); err != nil {
		return nil, err
	}
	req = c.execution(req)
	var out *Result
	err := c.do(ctx, c.reading("Execute"),
		func(_ context.Context, conn grpc.ClientConnInterface) error {
			r := &Rows{client: c}
			if err := r.begin(ctx, conn, req); err != nil {
				return err
			}
			out = &Result{Columns: r.columns}
			for row, err := range r.All() {
				if err != nil {
					return err
				}
				out.Rows = append(out.Rows, row)
			}
			out.Trailer = r.trailer
			return nil
		})
	if err != nil {
		return nil, err
	}
	return out, nil
}

// Export streams all vertices, then all edges that one repository gave; each message but the last
// is a symbol or an edge, the last is the trailer.
func (c *Client) Export(ctx context.Context, req *queryv1.ExportRequest) iter.Seq2[
	*queryv1.ExportResponse, error] {
	req = withSession(c, req)
	return func(yield func(*queryv1.ExportResponse, error) bool) {
		ctx, cancel := context.WithCancel(ctx)
		defer cancel()
		var stream grpc.ServerStreamingClient[queryv1.ExportResponse]
		var m *queryv1.ExportResponse
		err := c.do(ctx, c.reading("Export"),
			func(_ context.Context, conn grpc.ClientConnInterface) (err error) {
				stream, err = queryv1.NewQueryServiceClient(conn).Export(ctx, req)
				if err == nil {
					m, err = stream.Recv()
				}
				return err
			})
		for err == nil {
			c.observe(m.GetTrailer().GetToken())
			if !yield(m, nil) || m.GetTrailer() != nil {
				return
			}
			if m, err = stream.Recv(); errors.Is(err, io.EOF) {
				err = cutOff()
			} else if err != nil {
				err = wrap("Export", "", err)
			}
		}
		yield(nil, err)
	}
}
