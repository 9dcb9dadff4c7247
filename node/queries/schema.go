package queries

import (
	"context"
	"crypto/rand"

	queryv1 "github.com/codegraphdb/codegraph/api/codegraph/query/v1"
	"github.com/codegraphdb/codegraph/graph"
	"github.com/codegraphdb/codegraph/node/auth"
	"github.com/codegraphdb/codegraph/query"
)

// changeSchema runs a statement that creates or drops an index or a constraint.
func (q *question) changeSchema(ctx context.Context, req *queryv1.ExecuteRequest,
	statement *query.SchemaError, params map[string]query.Value,
	send func(*queryv1.ExecuteResponse) error) error {
	if req.GetReadOnly() {
		return errReadOnly()
	}
	if err := auth.From(ctx).RequireGraphWrite(); err != nil {
		return err
	}
	if err := q.server.Cluster.RequireIndexes(ctx); err != nil {
		return err
	}
	id, err := requestID(req)
	if err == nil && id == (graph.TxnID{}) {
		_, err = rand.Read(id[:])
	}
	if err != nil {
		return err
	}
	auth.Destructive(ctx) // it concerns every writer, so it is audited
	b := &batches{q: q, options: req.GetOptions()}
	defer func() {
		for _, view := range b.open {
			view.reading.Close()
		}
	}()
	if err := statement.Run(ctx, id, params, b); err != nil {
		return failed(ctx, err)
	}
	trailer := q.trailer(&query.Trailer{Timestamp: b.token, Token: b.token, Complete: true})
	return sendWritten(&query.Written{}, trailer, send)
}

// Claim checks a transaction of WriteService against the uniqueness constraints, at a timestamp or
// now, and returns the timestamp. See query.Env.Claim.
func (s *Server) Claim(ctx context.Context, at graph.Timestamp, part *graph.TxnPart) (
	graph.Timestamp, error) {
	reading, err := s.Cluster.Open(ctx, writeOptions(nil, at))
	if err != nil {
		return 0, err
	}
	defer reading.Close()
	env := &query.Env{Source: reading.Source, Snapshot: reading.Snapshot, Indexes: true}
	return reading.Snapshot.Timestamp, env.Claim(ctx, part)
}
