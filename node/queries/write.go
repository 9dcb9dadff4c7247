package queries

import (
	"cmp"
	"context"
	"errors"

	"google.golang.org/grpc/metadata"

	queryv1 "github.com/codegraphdb/codegraph/api/codegraph/query/v1"
	"github.com/codegraphdb/codegraph/graph"
	"github.com/codegraphdb/codegraph/node/auth"
	"github.com/codegraphdb/codegraph/node/wire"
	"github.com/codegraphdb/codegraph/query"
	"github.com/codegraphdb/codegraph/query/value"
)

// write runs a query that writes: each of its attempts makes a view of its own, in the place and
// with the memory of the question.
func (q *question) write(ctx context.Context, req *queryv1.ExecuteRequest, inBatches bool,
	params map[string]query.Value, send func(*queryv1.ExecuteResponse) error) error {
	if req.GetReadOnly() {
		return errReadOnly()
	}
	if err := auth.From(ctx).RequireWriter(); err != nil {
		return err
	}
	err := q.commit(ctx, req, inBatches, params, send)
	if graph.IsKind(err, graph.KindCanceled) { // else it says what became of the changes
		return failed(ctx, err)
	}
	return err
}

func errReadOnly() error {
	return graph.Errorf("query.Execute", graph.KindInvalid,
		"the statement makes changes, and this request is read-only")
}

// retryHeader is what gRPC clients add when a retry policy repeats a call.
const retryHeader = "grpc-previous-rpc-attempts"

// commit runs a query that writes, and sends its answer when it has committed.
func (q *question) commit(ctx context.Context, req *queryv1.ExecuteRequest, inBatches bool,
	params map[string]query.Value, send func(*queryv1.ExecuteResponse) error) error {
	id, err := requestID(req)
	if err != nil {
		return err
	}
	if id == (graph.TxnID{}) && len(metadata.ValueFromIncomingContext(ctx, retryHeader)) > 0 {
		return graph.Errorf("query.Execute", graph.KindUnknown,
			"the client retried a write that has no request id; its first attempt may have committed").
			WithRemedy("check whether it has, and set request_id on writes")
	}
	if inBatches {
		return q.commitBatches(ctx, id, req, params, send)
	}
	var out *query.Written
	var trailer *queryv1.Trailer
	commit, err := q.server.Txns.Carry(ctx, id, func(ctx context.Context, id graph.TxnID,
		at graph.Timestamp) (*graph.TxnPart, graph.Timestamp, error) {
		attempt := &question{asked: q.asked, server: q.server}
		err := attempt.open(ctx, writeOptions(req.GetOptions(), at))
		if err != nil {
			return nil, 0, err
		}
		defer attempt.reading.Close()
		attempt.env.Authorize = attempt.authorize
		if out, err = attempt.env.Write(ctx, id, req.GetQuery(), params); err != nil {
			return nil, 0, err
		}
		trailer = attempt.trailer(out.Trailer)
		return out.Part, attempt.env.Snapshot.Timestamp, nil
	})
	if err != nil {
		return wire.Describe(missingRight(ctx, err))
	}
	if out.Changes.VerticesDeleted+out.Changes.EdgesDeleted > 0 {
		auth.Destructive(ctx)
	}
	trailer.Token = max(trailer.Token, uint64(commit))
	trailer.Changes = wire.Changes(&out.Changes)
	return sendWritten(out, trailer, send)
}

// authorize lets the writer of some repositories change only the labels and properties of their
// symbols, and of the edges that start at them.
func (q *question) authorize(ctx context.Context, part *graph.TxnPart) error {
	caller := auth.From(ctx)
	denied := caller.RequireGraphWrite()
	if denied == nil {
		return nil
	}
	ids := make([]graph.VertexID, len(part.Mutations))
	for i, m := range part.Mutations {
		if m.Kind != graph.MutateSet || m.On.ID != (graph.EdgeID{}) {
			return denied
		}
		ids[i] = m.On.Vertex.ID
	}
	vertices, err := q.env.Source.Lookup(ctx, ids, false)
	if err != nil {
		return err
	}
	for i := range vertices {
		repo := q.env.Snapshot.RepoName(vertices[i].Repo)
		if repo == "" {
			return denied
		}
		if err := caller.RequireWrite(repo); err != nil {
			return err
		}
	}
	return nil
}

// missingRight replaces a conflict that the caller could never resolve by the right that it lacks.
func missingRight(ctx context.Context, err error) error {
	caller := auth.From(ctx)
	if graph.ReasonOf(err) == graph.ReasonUnclaimed { // a restricted view cannot check constraints
		return cmp.Or(caller.RequireReadAll("set a key that a uniqueness constraint covers"), err)
	}
	if e, ok := errors.AsType[*value.Error](err); ok && e.Detail == value.DeleteConnectedNode {
		return cmp.Or(caller.RequireGraphWrite(), err)
	}
	return err
}

func requestID(req *queryv1.ExecuteRequest) (id graph.TxnID, err error) {
	const op = "query.Execute"
	if o := req.GetOptions(); o.GetAsOf() != 0 || o.GetAsOfCommit() != "" {
		return id, graph.Errorf(op, graph.KindInvalid, "cannot write to a past state").
			WithRemedy("remove as_of (cgctl --as-of)")
	}
	switch n := len(req.GetRequestId()); n {
	case 0:
	case len(id):
		copy(id[:], req.GetRequestId())
	default:
		return id, graph.Errorf(op, graph.KindInvalid, "a request id must have %d bytes, not %d",
			len(id), n)
	}
	return id, nil
}

// writeOptions are those of a strong read, or of one at a timestamp, with the request's limits.
func writeOptions(o *queryv1.ReadOptions, at graph.Timestamp) *queryv1.ReadOptions {
	return &queryv1.ReadOptions{Mode: queryv1.ReadMode_READ_MODE_STRONG, AsOf: uint64(at),
		MaxRows: o.GetMaxRows(), MaxEdges: o.GetMaxEdges(), MaxMemory: o.GetMaxMemory()}
}

func sendWritten(out *query.Written, trailer *queryv1.Trailer,
	send func(*queryv1.ExecuteResponse) error) error {
	m := &queryv1.ExecuteResponse{Header: &queryv1.Header{Columns: out.Columns}}
	for _, b := range out.Batches {
		if m.Rows != nil {
			if err := send(m); err != nil {
				return err
			}
			m = &queryv1.ExecuteResponse{}
		}
		m.Rows = wire.Rows(b)
	}
	m.Trailer = trailer
	return send(m)
}
