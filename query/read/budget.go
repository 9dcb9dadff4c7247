package read

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/codegraphdb/codegraph/graph"
)

// Limits bound what one question may cost. A zero field means its default.
type Limits struct {
	Deadline  time.Duration
	MaxRows   int
	MaxEdges  int64 // edges visited
	MaxMemory int64 // bytes held at one time
	Lender    Lender
	// AllowPartial cuts the answer at a bound and says so instead of failing.
	AllowPartial bool
}

// Lender lends a query the memory that it holds, out of what all queries of a node may hold
// together; it gets it back when the query has ended. Nil lends without end.
type Lender interface {
	// Lend grants n more bytes, or says which bound they would break.
	Lend(n int64) error
}

// The defaults of Limits.
const (
	DefaultDeadline  = 30 * time.Second
	DefaultMaxRows   = 100_000
	DefaultMaxEdges  = 10_000_000
	DefaultMaxMemory = 256 << 20
)

// WithDefaults returns l with every zero bound replaced by its default.
func (l Limits) WithDefaults() Limits {
	if l.Deadline <= 0 {
		l.Deadline = DefaultDeadline
	}
	if l.MaxRows <= 0 {
		l.MaxRows = DefaultMaxRows
	}
	if l.MaxEdges <= 0 {
		l.MaxEdges = DefaultMaxEdges
	}
	if l.MaxMemory <= 0 {
		l.MaxMemory = DefaultMaxMemory
	}
	return l
}

// Cost is what an answer took. Elapsed is filled in by whoever has a clock.
type Cost struct {
	Elapsed      time.Duration
	VerticesRead int64
	EdgesVisited int64
}

const opRun = "query.Run"

// errFound ends a read early: what was looked for is there.
var errFound = errors.New("found")

// ErrRows is in the chain of the error for an answer of too many rows: what was passed on is
// right as far as it goes.
var ErrRows = errors.New("too many rows")

// RowLimit is the error for an answer of more than n rows.
func RowLimit(n int) error {
	return &graph.Error{Op: opRun, Kind: graph.KindLimit, Reason: graph.ReasonRows, Err: rowsError(n),
		Remedy: "add LIMIT, raise --limit (API: max_rows), or use --allow-partial"}
}

// rowsError is the number of rows that were too few.
type rowsError int

// Error says what the answer has.
func (e rowsError) Error() string { return fmt.Sprintf("the result has more than %d rows", int(e)) }

// Is makes rowsError an ErrRows.
func (e rowsError) Is(target error) bool { return target == ErrRows }

func edgeLimit(n int64) error {
	return graph.Errorf(opRun, graph.KindLimit, "the query visits more than %d edges", n).
		WithReason(graph.ReasonEdges).
		WithRemedy("specify edge types, limit the path length, raise --max-edges (API: max_edges), or " +
			"use --allow-partial")
}

func memoryLimit(n int64) error {
	return graph.Errorf(opRun, graph.KindLimit,
		"the query exceeds its budget of %s of memory", graph.Size(n)).
		WithReason(graph.ReasonMemory).
		WithRemedy(
			"narrow the pattern, add LIMIT, raise --max-memory (API: max_memory), " +
				"or use --allow-partial")
}

// contextError turns the end of ctx into an error of its kind; nil if ctx goes on.
func contextError(ctx context.Context) error {
	switch err := ctx.Err(); {
	case err == nil:
		return nil
	case errors.Is(err, context.DeadlineExceeded):
		return (&graph.Error{Op: opRun, Kind: graph.KindDeadline, Reason: graph.ReasonTimeout,
			Msg: "the query exceeded its deadline"}).
			WithRemedy("narrow the query, raise --timeout (at most 30s), or use --allow-partial")
	default:
		return &graph.Error{Op: opRun, Kind: graph.KindCanceled, Msg: "the query was canceled"}
	}
}

// SourceError prefers the end of ctx to what the source made of it.
func SourceError(ctx context.Context, err error) error {
	if ended := contextError(ctx); ended != nil {
		return ended
	}
	return err
}
