package graded

import (
	"context"
	"encoding/binary"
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
	committed uint32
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
	var written *query.Written
	if errors.Is(err, query.ErrBatches) {
		written, err = env.WriteBatches(context.Background(), graph.TxnID{}, text, params,
			committer{w, env})
	} else {
		err = committer{w, env}.Commit(context.Background(), graph.TxnID{},
			func(env *query.Env, id graph.TxnID) (*graph.TxnPart, error) {
				if written, err = env.Write(context.Background(), id, text, params); err != nil {
					return nil, err
				}
				return written.Part, nil
			})
	}
	if err != nil {
		return nil, failure(err)
	}
	for _, b := range written.Batches {
		if err := out.Rows(b); err != nil {
			return nil, err
		}
	}
	out.Columns = written.Columns
	return &out.Result, nil
}

// committer commits to the graph of a Writer.
type committer struct {
	w   *Writer
	env *query.Env
}

// Commit implements query.Committer.
func (c committer) Commit(_ context.Context, _ graph.TxnID,
	run func(*query.Env, graph.TxnID) (*graph.TxnPart, error)) error {
	var id graph.TxnID
	c.w.committed++
	binary.LittleEndian.PutUint32(id[:], c.w.committed)
	part, err := run(c.env, id)
	if err != nil || len(part.Mutations) == 0 {
		return err
	}
	if c.w.spoil != nil {
		c.w.spoil(part)
	}
	return c.w.graph.Commit(part)
}

// Latest implements query.Committer.
func (c committer) Latest(context.Context) (query.Source, error) { return c.w.graph, nil }

func failure(err error) error {
	if err == nil {
		return nil
	}
	return reference.Failure(err)
}
