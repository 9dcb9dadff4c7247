package exec

import (
	"slices"

	"github.com/codegraphdb/codegraph/graph"
	"github.com/codegraphdb/codegraph/query/plan"
	"github.com/codegraphdb/codegraph/query/read"
)

// fusedStep gives properties of what edges lead to. Mostly there is a single row: then they go from
// the source's memory into columns, if it has them there.
type fusedStep struct {
	flow
	op    *plan.Expand
	apart step // follows the edges and then computes; made when it is needed
}

func (s *fusedStep) push(b batch) error {
	if from, ok := read.VertexOf(b.of(s.op.From).at(0)); ok && b.n == 1 {
		if ends, ok := s.x.r.Ends(from, edgesOf(s.op)); ok {
			return s.take(b, ends)
		}
	}
	if s.apart == nil {
		s.apart = &expandStep{flow: flow{x: s.x, next: newProjectStep(s.flow, s.op.For)}, op: s.op}
	}
	return s.apart.push(b)
}

func (s *fusedStep) take(from batch, ends []*graph.Vertex) error {
	for part := range slices.Chunk(ends, read.BatchRows) {
		b := from.pick(make([]int32, len(part)))
		for _, a := range s.op.For {
			b.cols[a.To.N] = s.x.r.Properties(part, a.Expr.(*plan.Prop).Key)
		}
		if _, err := s.x.r.Live(s.x.ctx); err != nil {
			return err
		}
		if err := s.pass(b); err != nil {
			return err
		}
	}
	return nil
}

func (s *fusedStep) finish() error {
	if s.apart != nil {
		return s.apart.finish()
	}
	return s.flow.finish()
}
