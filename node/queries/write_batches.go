package queries

import (
	"context"

	queryv1 "github.com/codegraphdb/codegraph/api/codegraph/query/v1"
	"github.com/codegraphdb/codegraph/graph"
	"github.com/codegraphdb/codegraph/node/auth"
	"github.com/codegraphdb/codegraph/node/wire"
	"github.com/codegraphdb/codegraph/query"
)

// batches commits the transactions of a query with IN TRANSACTIONS.
type batches struct {
	q       *question
	options *queryv1.ReadOptions
	open    []*question
	token   graph.Timestamp // of the last commit
}

// commitBatches runs a query with IN TRANSACTIONS and sends its answer when all have committed.
func (q *question) commitBatches(ctx context.Context, id graph.TxnID, req *queryv1.ExecuteRequest,
	params map[string]query.Value, send func(*queryv1.ExecuteResponse) error) error {
	b := &batches{q: q, options: req.GetOptions()}
	defer b.close()
	if _, err := b.Latest(ctx); err != nil {
		return wire.Describe(err)
	}
	first := b.open[0]
	out, err := first.env.WriteBatches(ctx, id, req.GetQuery(), params, b)
	if err != nil {
		return wire.Describe(err)
	}
	trailer := first.trailer(out.Trailer)
	trailer.Token = max(trailer.Token, uint64(b.token))
	trailer.Changes = wire.Changes(&out.Changes)
	return sendWritten(out, trailer, send)
}

// Commit implements query.Committer.
func (b *batches) Commit(ctx context.Context, request graph.TxnID,
	run func(*query.Env, graph.TxnID) (*graph.TxnPart, error)) error {
	deletes := false
	commit, err := b.q.server.Txns.Carry(ctx, request, func(ctx context.Context, id graph.TxnID,
		at graph.Timestamp) (*graph.TxnPart, graph.Timestamp, error) {
		attempt := &question{asked: b.q.asked, server: b.q.server}
		if err := attempt.open(ctx, writeOptions(b.options, at)); err != nil {
			return nil, 0, err
		}
		defer attempt.reading.Close()
		attempt.env.Authorize = attempt.authorize
		part, err := run(attempt.env, id)
		if err != nil {
			return nil, 0, err
		}
		for i := range part.Mutations {
			deletes = deletes || part.Mutations[i].Kind == graph.MutateDelete
		}
		return part, attempt.env.Snapshot.Timestamp, nil
	})
	if err == nil && deletes {
		auth.Destructive(ctx)
	}
	b.token = max(b.token, commit)
	return missingRight(ctx, err)
}

// Latest implements query.Committer.
func (b *batches) Latest(ctx context.Context) (query.Source, error) {
	view := &question{asked: b.q.asked, server: b.q.server}
	if err := view.open(ctx, writeOptions(b.options, 0)); err != nil {
		return nil, err
	}
	b.open = append(b.open, view)
	return view.env.Source, nil
}

func (b *batches) close() {
	for _, view := range b.open {
		view.reading.Close()
	}
}
