package exec

import (
	"slices"

	"github.com/codegraphdb/codegraph/graph"
	"github.com/codegraphdb/codegraph/query/plan"
	"github.com/codegraphdb/codegraph/query/read"
)

// countReachStep counts what searches lead to. Mostly there is a single row: then a source that can
// walk is asked, and the query holds nothing of what is counted. So the first row waits.
type countReachStep struct {
	flow
	op     *plan.CountReach
	search *reachStep // for more rows; it passes them to ends
	ends   endSet
	first  row
	came   int   // rows; -1 when the number has been passed on
	walked int64 // what the source has counted
}

func newCountReachStep(f flow, op *plan.CountReach) *countReachStep {
	s := &countReachStep{flow: f, op: op, ends: endSet{r: f.x.r, op: op}}
	s.search = &reachStep{flow: flow{x: f.x, next: &s.ends}, op: op.Reach,
		adj: newAdjacency(f.x, op.Reach)}
	return s
}

func (s *countReachStep) push(b batch) error {
	if s.came += b.n; s.came == 1 {
		s.first = b.row(0)
		return nil
	}
	if w := s.first; w != nil {
		s.first = nil
		if err := s.search.push(batchOf(w)); err != nil {
			return err
		}
	}
	return s.search.push(b)
}

// finish is called again if a bound ends the search and a partial answer is allowed.
func (s *countReachStep) finish() error {
	if w := s.first; w != nil {
		s.first = nil
		ok, err := s.walk(w)
		if !ok && err == nil {
			err = s.search.push(batchOf(w))
		}
		if err != nil {
			return err
		}
	}
	if s.came >= 0 {
		if err := s.search.flush(); err != nil {
			return err
		}
		out := make(row, s.x.width)
		out[s.op.To.N], s.came = s.walked+int64(len(s.ends.seen)), -1
		s.rows = []row{out}
	}
	return s.flow.finish()
}

// walk leaves the search from a row to the source, if it can walk.
func (s *countReachStep) walk(w row) (ok bool, err error) {
	op := s.op.Reach
	from, ok := read.VertexOf(w[op.From.N])
	if !ok {
		return true, nil
	}
	if !s.search.adj.bare || op.Max == 0 {
		return false, nil
	}
	itself := op.Min == 0
	ok, err = s.x.r.Levels(s.x.ctx, &graph.Walk{From: from.ID, Max: op.Max, Edges: s.search.adj.spec},
		func(found []graph.VertexID) error {
			if s.walked += int64(len(found)); slices.Contains(found, from.ID) {
				s.walked, itself = s.walked-1, true
			}
			return nil
		})
	if ok && itself && !s.op.Others {
		s.walked++
	}
	return ok, err
}

// endSet is a last step that keeps the ends of searches.
type endSet struct {
	r    *read.Reader
	op   *plan.CountReach
	seen map[any]struct{}
}

func (e *endSet) push(b batch) error {
	const endBytes = 40
	if e.seen == nil {
		e.seen = map[any]struct{}{}
	}
	before := len(e.seen)
	for i, to := range b.of(e.op.Reach.To) {
		if !e.op.Others || to != b.of(e.op.Reach.From)[i] {
			e.seen[to] = struct{}{}
		}
	}
	return e.r.Charge(int64(len(e.seen)-before) * endBytes)
}

func (e *endSet) finish() error { return nil }
