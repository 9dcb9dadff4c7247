package graded

import (
	"context"
	"errors"
	"math/rand/v2"
	"time"

	"github.com/codegraphdb/codegraph/graph"
	"github.com/codegraphdb/codegraph/query"
	"github.com/codegraphdb/codegraph/query/querytest/memory"
	"github.com/codegraphdb/codegraph/query/querytest/reference"
	"github.com/codegraphdb/codegraph/query/querytest/tck"
	"github.com/codegraphdb/codegraph/query/value"
)

// Writer is the engine with nothing of querytest/reference: it also runs the queries that write,
// and commits them to a graph in memory.
type Writer struct {
	Engine
	graph     *memory.Graph
	functions *value.Env
	committed byte
	spoil     func(*graph.TxnPart) // plants a mistake
}

// Reset implements tck.Database.
func (w *Writer) Reset(procedures []tck.Procedure) error {
	random := rand.New(rand.NewPCG(1, 2))
	w.graph, w.committed = memory.New(nil, nil), 0
	w.functions = &value.Env{Random: random.Float64, Now: func() int64 { return 1_700_000_000_000 },
		Zones: time.LoadLocation}
	return w.Engine.Reset(procedures)
}

// Run implements tck.Database.
func (w *Writer) Run(text string, params map[string]any) (*tck.Result, error) {
	env := &query.Env{Source: w.graph, Snapshot: &query.Snapshot{}, Functions: w.functions,
		Procedures: w.procedure, Plain: w.Plain}
	out := &result{}
	_, err := env.Execute(context.Background(), text, params, out)
	if !errors.Is(err, query.ErrWrites) {
		return &out.Result, failure(err)
	}
	w.committed++
	written, err := env.Write(context.Background(), graph.TxnID{w.committed}, text, params)
	if err != nil {
		return nil, failure(err)
	}
	if w.spoil != nil {
		w.spoil(written.Part)
	}
	if err := w.graph.Commit(written.Part); err != nil {
		return nil, err
	}
	for _, b := range written.Batches {
		if err := out.Rows(b); err != nil {
			return nil, err
		}
	}
	out.Columns = written.Columns
	return &out.Result, nil
}

func failure(err error) error {
	if err == nil {
		return nil
	}
	return reference.Failure(err)
}
