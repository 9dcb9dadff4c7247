package exec

import (
	"crypto/sha256"
	"errors"
	"fmt"
	"slices"

	"github.com/codegraphdb/codegraph/graph"
	"github.com/codegraphdb/codegraph/query/ast"
	"github.com/codegraphdb/codegraph/query/plan"
	"github.com/codegraphdb/codegraph/query/read"
	"github.com/codegraphdb/codegraph/query/value"
)

// Transactions commits the parts of a query with IN TRANSACTIONS.
type Transactions interface {
	// Run calls steps, perhaps several times, with the reader of a new transaction, and commits what
	// the last call changed. Rows is a digest of their input. It returns the id of the transaction.
	Run(rows [sha256.Size]byte, steps func(*read.Reader, *value.Env) error) (string, error)
	// Latest returns the graph with all that was committed.
	Latest() (read.Source, error)
}

// transactionsStep runs steps for so many rows at a time, each time in a transaction of its own. It
// holds all rows, and passes them on when the last one has committed.
type transactionsStep struct {
	flow
	op               *plan.Transactions
	size             int
	in               []row
	held             int64
	begun, committed int
	broken           bool // by ON ERROR BREAK
}

func newTransactionsStep(f flow, op *plan.Transactions) (step, error) {
	n, err := f.x.count(op.Rows, "OF ... ROWS")
	if err == nil && n == 0 {
		err = value.Errorf(value.ArgumentError, value.NumberOutOfRange, "OF ... ROWS needs at least 1")
	}
	return &transactionsStep{flow: f, op: op, size: int(min(n, 1<<30))}, err
}

func (s *transactionsStep) push(b batch) error {
	rows := b.rows()
	s.in = append(s.in, rows...)
	return s.hold(rows)
}

func (s *transactionsStep) hold(rows []row) error {
	before := s.held
	s.held += rowsBytes(nil, rows)
	return s.x.r.Charge(s.held - before)
}

func (s *transactionsStep) finish() error {
	var out []row
	for rows := range slices.Chunk(s.in, s.size) {
		done, err := s.commit(rows)
		if err == nil {
			err = s.hold(done)
		}
		if err != nil {
			return s.failed(err)
		}
		out = append(out, done...)
	}
	src, err := s.x.opts.Transactions.Latest()
	if err != nil {
		return err
	}
	s.x.r.Rebase(src)
	s.x.r.Release(s.held)
	s.in, s.held = nil, 0
	for rows := range slices.Chunk(out, read.BatchRows) {
		if err := s.x.refresh(rows); err != nil {
			return err
		}
		if err := s.pass(batchOf(rows...)); err == errDone {
			break
		} else if err != nil {
			return err
		}
	}
	return s.flow.finish()
}

// failed adds to an error what stays of the query.
func (s *transactionsStep) failed(err error) error {
	note := fmt.Sprintf(" (%d earlier transactions stay committed)", s.committed)
	if mistake := (*value.Error)(nil); errors.As(err, &mistake) {
		return &value.Error{Type: mistake.Type, Detail: mistake.Detail, Msg: mistake.Msg + note}
	}
	return fmt.Errorf("%w%s", err, note)
}

// commit runs one transaction and returns its output rows.
func (s *transactionsStep) commit(rows []row) ([]row, error) {
	status := map[string]any{"started": !s.broken, "committed": false, "transactionId": nil,
		"errorMessage": nil}
	if !s.broken {
		var out []row
		id, err := s.x.opts.Transactions.Run(s.digest(rows), func(r *read.Reader, env *value.Env) error {
			var err error
			out, err = s.attempt(r, env, rows)
			return err
		})
		switch status["transactionId"] = id; {
		case err == nil:
			rows, status["committed"], s.committed = out, true, s.committed+1
		case s.op.OnError == ast.OnErrorFail || !refused(err):
			return nil, err
		default:
			status["errorMessage"], s.broken = err.Error(), s.op.OnError == ast.OnErrorBreak
		}
	}
	for i := 0; s.op.Status != nil && i < len(rows); i++ {
		rows[i][s.op.Status.N] = status
	}
	return rows, nil
}

// refused reports whether a transaction failed for its own content, and so has surely not
// committed.
func refused(err error) bool {
	var mistake *value.Error
	return errors.As(err, &mistake) || slices.Contains([]graph.ErrorKind{graph.KindInvalid,
		graph.KindConflict, graph.KindNotFound, graph.KindExists, graph.KindLimit}, graph.KindOf(err))
}

// digest identifies a transaction among those of its query, also when the query is sent again.
func (s *transactionsStep) digest(rows []row) [sha256.Size]byte {
	key := value.AppendKey(nil, []any{int64(slices.Index(s.x.part.Ops, plan.Op(s.op))),
		int64(s.begun)})
	s.begun++
	for _, w := range rows {
		sum := sha256.Sum256(value.AppendKey(key, []any(w)))
		key = sum[:]
	}
	return sha256.Sum256(key)
}

// attempt runs the steps on the reader of a transaction.
func (s *transactionsStep) attempt(r *read.Reader, env *value.Env, in []row) ([]row, error) {
	opts := *s.x.opts
	opts.Env, opts.Profile = env, nil
	x := newRun(s.x.ctx, r, s.x.query, s.x.part, &opts)
	end := &rowsEnd{}
	first, err := x.build(s.op.Ops, end)
	if err != nil {
		return nil, err
	}
	for rows := range slices.Chunk(adopt(r, in), read.BatchRows) {
		if err := x.refresh(rows); err != nil {
			return nil, err
		}
		if err := x.push(first, batchOf(rows...)); err != nil {
			return nil, err
		}
	}
	err = first.finish()
	for _, d := range s.x.query.Doubts {
		if r.Met(d) {
			s.x.r.Note(d.Kind, d.Name)
		}
	}
	return adopt(s.x.r, end.rows), err
}

func adopt(r *read.Reader, rows []row) []row {
	out := make([]row, len(rows))
	for i, w := range rows {
		out[i] = r.Adopt([]any(w)).([]any)
	}
	return out
}

// refresh reads again the vertices and edges of rows, which other transactions may have changed.
func (x *run) refresh(rows []row) error {
	var vs []*read.Vertex
	var edges []*read.EdgeHandle
	for _, w := range rows {
		vs, edges = collectVertices(vs, []any(w)), collectEdges(edges, []any(w))
	}
	return x.r.Refresh(x.ctx, vs, edges)
}

// rowsEnd is a last step that keeps its rows.
type rowsEnd struct{ rows []row }

func (e *rowsEnd) push(b batch) error {
	e.rows = append(e.rows, b.rows()...)
	return nil
}

func (e *rowsEnd) finish() error { return nil }
