package exec

import (
	"context"

	"github.com/codegraphdb/codegraph/query/check"
	"github.com/codegraphdb/codegraph/query/plan"
	"github.com/codegraphdb/codegraph/query/read"
	"github.com/codegraphdb/codegraph/query/value"
)

// Procedure is what CALL can run.
type Procedure struct {
	check.Procedure
	// Run computes one call. It reads through the reader of the call only, so that the bounds of the
	// query hold.
	Run func(c *ProcedureCall) error
}

// ProcedureCall is one call of a procedure.
type ProcedureCall struct {
	Ctx    context.Context
	Reader *read.Reader
	Args   []any // as many as were given
	// Yield passes on a row with one value for each column: those of query/value, and *read.Vertex.
	Yield func(values ...any) error
}

// procedureStep calls a procedure for each row and goes on with a row for each that it yields. One
// without columns keeps the row.
type procedureStep struct {
	flow
	op   *plan.Procedure
	proc *Procedure
	need *plan.Need
}

func newProcedureStep(f flow, op *plan.Procedure) (*procedureStep, error) {
	p := f.x.opts.Procedures(op.Signature.Name)
	if p == nil {
		return nil, value.Errorf(value.ProcedureError, value.ProcedureNotFound,
			"unknown procedure %s", op.Signature.Name)
	}
	return &procedureStep{flow: f, op: op, proc: p, need: plan.NeedOf(op.Args...)}, nil
}

func (s *procedureStep) push(b batch) error {
	if err := s.x.prepare(b, s.need); err != nil {
		return err
	}
	for _, w := range b.rows() {
		args, err := s.x.evalAll(s.op.Args, w)
		if err != nil {
			return err
		}
		err = s.proc.Run(&ProcedureCall{Ctx: s.x.ctx, Reader: s.x.r, Args: args,
			Yield: func(values ...any) error { return s.yield(w, values) }})
		if err != nil {
			return err
		}
		if len(s.proc.Out) == 0 {
			if err := s.emit(w); err != nil {
				return err
			}
		}
	}
	return s.flush()
}

func (s *procedureStep) yield(w row, values []any) error {
	if len(s.proc.Out) == 0 {
		return nil
	}
	out := clone(w)
	for _, y := range s.op.Yield {
		v := values[y.Column]
		if h, ok := v.(*read.Vertex); ok {
			v = &h.Vertex
		}
		out[y.To.N] = v
	}
	return s.emit(out)
}
