package query

import (
	"context"
	"crypto/sha256"
	"encoding/hex"
	"fmt"

	"github.com/codegraphdb/codegraph/graph"
	"github.com/codegraphdb/codegraph/query/draft"
	"github.com/codegraphdb/codegraph/query/exec"
	"github.com/codegraphdb/codegraph/query/read"
	"github.com/codegraphdb/codegraph/query/value"
)

// ErrBatches is the error of Execute and Write for a query with IN TRANSACTIONS: WriteBatches runs
// it. It is an ErrWrites.
var ErrBatches = fmt.Errorf("%w", ErrWrites)

// Committer commits the transactions of a query with IN TRANSACTIONS.
type Committer interface {
	// Commit calls run with the present state of the graph and commits what it returns, again if
	// another transaction is in the way. A request that is not zero is carried out at most once.
	Commit(ctx context.Context, request graph.TxnID,
		run func(*Env, graph.TxnID) (*graph.TxnPart, error)) error
	// Latest returns the graph with all that was committed. It stays readable until the query ends.
	Latest(ctx context.Context) (Source, error)
}

// WriteBatches runs a query with IN TRANSACTIONS. It has committed when it returns, so the result
// has no Part; after an error the earlier transactions stay. If request is not zero, sending the
// query again skips the transactions that have committed for the same rows.
func (e *Env) WriteBatches(ctx context.Context, request graph.TxnID, text string,
	params map[string]Value, to Committer) (*Written, error) {
	params, err := checkParams(params)
	if err != nil {
		return nil, err
	}
	o := e.planOptions(params)
	o.Statistics = nil // see Write
	q, err := e.planIndexed(ctx, text, params, o)
	if err != nil {
		return nil, err
	}
	c, ctx := e.begin(ctx)
	defer c.cancel()
	out := &Written{Columns: q.Columns}
	functions := e.functions()
	if request != (graph.TxnID{}) && e.Functions == nil {
		functions = settled(request, e.Snapshot.Timestamp)
	}
	profile := e.profile(q)
	err = exec.Run(ctx, c.r, q, exec.RunOptions{Params: params, Env: functions,
		Procedures: c.procedure, Profile: profile, OnBound: func(err error) error { return err },
		Sink:         out.sink(c.r),
		Transactions: &batches{ctx: ctx, call: c, to: to, request: request, changes: &out.Changes}})
	if err != nil {
		return nil, err
	}
	warnings := c.warnings(ctx, q)
	out.Trailer = c.end("")
	out.Trailer.Warnings, out.Trailer.Profile = warnings, profiled(q, profile)
	return out, nil
}

// batches implements exec.Transactions.
type batches struct {
	ctx     context.Context
	call    *call
	to      Committer
	request graph.TxnID
	changes *Changes
}

func (b *batches) Run(rows [sha256.Size]byte, steps func(*read.Reader, *value.Env) error) (
	string, error) {
	var request, last graph.TxnID
	if b.request != request {
		sum := sha256.Sum256(append(b.request[:], rows[:]...))
		copy(request[:], sum[:])
	}
	var changes Changes
	err := b.to.Commit(b.ctx, request, func(e *Env, id graph.TxnID) (*graph.TxnPart, error) {
		last = id
		d := draft.New(e.Source, id)
		d.Keyed = e.Indexes
		r := read.NewWriter(d, e.Snapshot, e.Limits)
		defer r.Close()
		outer := b.call.r
		b.call.r = r // procedures read through it
		defer func() { b.call.r = outer }()
		functions := e.Functions
		if functions == nil {
			functions = settled(id, e.Snapshot.Timestamp)
		}
		if err := steps(r, functions); err != nil {
			return nil, err
		}
		var part *graph.TxnPart
		part, changes = d.Part()
		return part, e.admit(b.ctx, part)
	})
	if err == nil {
		b.changes.Add(&changes)
	}
	return hex.EncodeToString(last[:]), err
}

func (b *batches) Latest() (read.Source, error) { return b.to.Latest(b.ctx) }
