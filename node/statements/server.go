package statements

import (
	"context"

	queryv1 "github.com/codegraphdb/codegraph/api/codegraph/query/v1"
	"github.com/codegraphdb/codegraph/graph"
	"github.com/codegraphdb/codegraph/node/txns"
	"github.com/codegraphdb/codegraph/node/wire"
	"github.com/codegraphdb/codegraph/query"
)

// Server runs queries that write.
type Server struct {
	Txns *txns.Local
	// Ask opens a snapshot with what the options allow.
	Ask func(ctx context.Context, o *queryv1.ReadOptions) (*Question, error)
}

// Question is a snapshot under way.
type Question struct {
	Env     *query.Env
	Trailer func(*query.Trailer) *queryv1.Trailer
	Close   func()
}

const op = "query.Execute"

// Execute runs a query that writes, and sends its answer when it has committed.
func (s *Server) Execute(ctx context.Context, req *queryv1.ExecuteRequest,
	params map[string]query.Value, send func(*queryv1.ExecuteResponse) error) error {
	id, err := requestID(req)
	if err != nil {
		return err
	}
	var out *query.Written
	var trailer *queryv1.Trailer
	commit, err := s.Txns.Carry(ctx, id, func(ctx context.Context, id graph.TxnID,
		at graph.Timestamp) (*graph.TxnPart, graph.Timestamp, error) {
		q, err := s.Ask(ctx, options(req.GetOptions(), at))
		if err != nil {
			return nil, 0, err
		}
		defer q.Close()
		if out, err = q.Env.Write(ctx, id, req.GetQuery(), params); err != nil {
			return nil, 0, err
		}
		trailer = q.Trailer(out.Trailer)
		return out.Part, q.Env.Snapshot.Timestamp, nil
	})
	if err != nil {
		return wire.Describe(err)
	}
	trailer.Token = max(trailer.Token, uint64(commit))
	trailer.Changes = wire.Changes(&out.Changes)
	return answer(out, trailer, send)
}

func requestID(req *queryv1.ExecuteRequest) (id graph.TxnID, err error) {
	if o := req.GetOptions(); o.GetAsOf() != 0 || o.GetAsOfCommit() != "" {
		return id, graph.Errorf(op, graph.KindInvalid, "the past cannot be changed").
			WithRemedy("leave out as_of")
	}
	switch n := len(req.GetRequestId()); n {
	case 0:
	case len(id):
		copy(id[:], req.GetRequestId())
	default:
		return id, graph.Errorf(op, graph.KindInvalid, "a request id has %d bytes, not %d", len(id), n)
	}
	return id, nil
}

// options are those of a strong read, or of one at a timestamp, with the bounds of the request.
func options(o *queryv1.ReadOptions, at graph.Timestamp) *queryv1.ReadOptions {
	return &queryv1.ReadOptions{Mode: queryv1.ReadMode_READ_MODE_STRONG, AsOf: uint64(at),
		MaxRows: o.GetMaxRows(), MaxEdges: o.GetMaxEdges(), MaxMemory: o.GetMaxMemory()}
}

func answer(out *query.Written, trailer *queryv1.Trailer,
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
