package query

import (
	"context"
	"encoding/binary"
	"errors"
	"math/rand/v2"
	"strings"
	"time"

	"github.com/codegraphdb/codegraph/graph"
	"github.com/codegraphdb/codegraph/query/draft"
	"github.com/codegraphdb/codegraph/query/exec"
	"github.com/codegraphdb/codegraph/query/read"
	"github.com/codegraphdb/codegraph/query/value"
)

// ErrWrites is in the chain of the error of Execute for a query that changes the graph: Write runs
// it.
var ErrWrites = &graph.Error{Op: opExecute, Kind: graph.KindConflict,
	Msg: "cannot run a writing query in a read-only context"}

// Changes counts how a query has changed the graph.
type Changes = draft.Changes

// Written is what a query that changes the graph comes to. Nothing has changed before the
// transaction Part has committed, which began at the timestamp of the trailer.
type Written struct {
	Columns []string
	Batches []Batch
	Trailer *Trailer
	Part    *graph.TxnPart
	Changes Changes
}

// Write runs a query that changes the graph, without effect. The same query with the same id at the
// same snapshot gives the same. Bounds that are met are errors: there are no partial changes.
func (e *Env) Write(ctx context.Context, id graph.TxnID, text string, params map[string]Value) (
	*Written, error) {
	params, err := checkParams(params)
	if err != nil {
		return nil, err
	}
	o := e.planOptions(params)
	o.Statistics = nil // a request that is sent again must do the same on a node that has others
	q, err := e.planIndexed(ctx, text, params, o)
	if err != nil {
		return nil, err
	}
	if q.Batches {
		return nil, ErrBatches
	}
	d := draft.New(e.Source, id)
	d.Keyed = e.Indexes
	c, ctx := e.beginWith(ctx, read.NewWriter(d, e.Snapshot, e.Limits))
	defer c.cancel()
	out := &Written{Columns: q.Columns}
	functions := e.Functions
	if functions == nil {
		functions = settled(id, e.Snapshot.Timestamp)
	}
	profile := e.profile(q)
	err = exec.Run(ctx, c.r, q, exec.RunOptions{Params: params, Env: functions,
		Procedures: c.procedure, Profile: profile, OnBound: func(err error) error { return err },
		Sink: out.sink(c.r)})
	if err != nil {
		return nil, withWriteRemedy(err)
	}
	out.Part, out.Changes = d.Part()
	if err := e.admit(ctx, out.Part); err != nil {
		return nil, err
	}
	warnings := c.warnings(ctx, q)
	out.Trailer = c.end("")
	out.Trailer.Warnings, out.Trailer.Profile = warnings, profiled(q, profile)
	return out, nil
}

// withWriteRemedy replaces the advice to accept a partial result, which a write cannot have.
func withWriteRemedy(err error) error {
	var limit *graph.Error
	if errors.As(err, &limit) && strings.Contains(limit.Remedy, "--allow-partial") {
		limit.Remedy = "nothing was written; write fewer rows in one statement, or index what it matches"
	}
	return err
}

// sink keeps the rows until the commit, and charges them to r.
func (w *Written) sink(r *read.Reader) func(Batch) error {
	return func(b Batch) error {
		w.Batches = append(w.Batches, b)
		bytes := int64(b.Len()*len(b)) * valueBytes
		for _, column := range b {
			bytes += value.Size(column)
		}
		return r.Charge(bytes)
	}
}

// admit checks a transaction's rights, size and constraints, in that order.
func (e *Env) admit(ctx context.Context, part *graph.TxnPart) error {
	if e.Authorize != nil {
		if err := e.Authorize(ctx, part); err != nil {
			return err
		}
	}
	if err := fits(part); err != nil {
		return err
	}
	return e.Claim(ctx, part)
}

// fits refuses a transaction that no log would take.
func fits(p *graph.TxnPart) error {
	size := 0
	for i := range p.Mutations {
		size += p.Mutations[i].Size()
	}
	if size <= graph.MaxBatchBytes {
		return nil
	}
	return graph.Errorf(opExecute, graph.KindLimit, "the query changes %d bytes at once, over the "+
		"limit of %d", size, graph.MaxBatchBytes).WithRemedy(
		"split it into smaller statements, e.g. with LIMIT")
}

// valueBytes is about what a value of an answer that waits for the commit takes beside its Size.
const valueBytes = 32

// settled is what functions are told of the outside where a query must give the same when it runs
// again: the time of its snapshot, and chance that follows from its id.
func settled(id graph.TxnID, at graph.Timestamp) *value.Env {
	chance := rand.New(rand.NewPCG(binary.BigEndian.Uint64(id[:8]), binary.BigEndian.Uint64(id[8:])))
	return &value.Env{Random: chance.Float64, Now: at.UnixMilli, Zones: time.LoadLocation}
}
