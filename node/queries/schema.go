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
	defer b.close()
	index, err := statement.Begin(ctx, id, params, b)
	if err == nil && index != nil {
		err = q.server.AwaitBuild(ctx, index)
	}
	if err == nil {
		_, err = b.Latest(ctx) // its timestamp covers the job's commits
	}
	if err != nil {
		return failed(ctx, err)
	}
	at := b.open[0].reading.Snapshot.Timestamp
	trailer := q.trailer(&query.Trailer{Timestamp: at, Token: at, Complete: true})
	return sendWritten(&query.Written{}, trailer, send)
}

// RunJob gives work that belongs to no request the means to read and commit, with all rights.
func (s *Server) RunJob(ctx context.Context,
	work func(context.Context, query.Committer) error) error {
	ctx, end := context.WithCancelCause(ctx)
	defer end(nil)
	loan := s.pool.Open(0, end)
	defer loan.Close()
	b := &batches{q: &question{server: s, asked: &asked{loan: loan}}}
	defer b.close()
	return work(ctx, b)
}

// Catalog returns the declared indexes, from a strong read or a snapshot read.
func (s *Server) Catalog(ctx context.Context, strong bool) (graph.Catalog, error) {
	options := &queryv1.ReadOptions{}
	if strong {
		options.Mode = queryv1.ReadMode_READ_MODE_STRONG
	}
	reading, err := s.Cluster.Open(ctx, options)
	if err != nil {
		return nil, err
	}
	defer reading.Close()
	return (&query.Env{Source: reading.Source, Indexes: reading.Indexes}).Catalog(ctx)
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
