package exec

import (
	"cmp"
	"slices"

	"github.com/codegraphdb/codegraph/query/plan"
	"github.com/codegraphdb/codegraph/query/read"
	"github.com/codegraphdb/codegraph/query/value"
)

// repeatStep follows a path several times, each time from where it ended. Like trailStep it goes
// deep before it goes wide, some paths at a time.
type repeatStep struct {
	flow
	op     *plan.Repeat
	sub    *body
	longer []*repeated // what the last repetition gave
	before []*repeated // the paths that it went on from
	held   int64       // bytes of the paths that wait
}

// repeated is a path so far: the row has its lists.
type repeated struct {
	w      row
	at     *value.Vertex
	rounds int
}

func newRepeatStep(f flow, op *plan.Repeat) (*repeatStep, error) {
	s := &repeatStep{flow: f, op: op}
	var err error
	s.sub, err = f.x.newBody(op.Body, (*repeatEnd)(s))
	return s, err
}

func (s *repeatStep) push(b batch) error {
	var level []*repeated
	for _, w := range b.rows() {
		at, ok := w[s.op.From.N].(*value.Vertex)
		if !ok {
			continue
		}
		w[s.op.Edges.N] = []any{}
		for _, g := range s.op.Lists {
			w[g.To.N] = []any{}
		}
		r := &repeated{w: w, at: at}
		if s.op.Min == 0 {
			if err := s.found(r); err != nil {
				return err
			}
		}
		level = append(level, r)
	}
	defer func() { s.x.r.Release(s.held); s.held = 0 }()
	stack := chunks(nil, level)
	for len(stack) > 0 {
		chunk := stack[len(stack)-1]
		stack = stack[:len(stack)-1]
		longer, err := s.round(chunk)
		if err != nil {
			return err
		}
		stack = chunks(stack, longer)
		if chunk[0].rounds > 0 {
			for _, r := range chunk {
				s.held -= rowBytes(r.w)
				s.x.r.Release(rowBytes(r.w))
			}
		}
	}
	return s.flush()
}

// round goes on from each path once, in all ways.
func (s *repeatStep) round(chunk []*repeated) ([]*repeated, error) {
	if _, err := s.x.r.Live(s.x.ctx); err != nil {
		return nil, err
	}
	in := make([]row, len(chunk))
	for i, r := range chunk {
		in[i] = clone(r.w)
		in[i][s.op.Start.N] = r.at
	}
	s.before, s.longer = chunk, nil
	if chunk[0].rounds >= s.op.Max {
		return nil, nil
	}
	if err := s.sub.run(batchOf(in...)); err != nil {
		return nil, err
	}
	longer := s.longer
	for _, r := range longer {
		if r.rounds >= s.op.Min {
			if err := s.found(r); err != nil {
				return nil, err
			}
		}
	}
	return longer, nil
}

func (s *repeatStep) found(r *repeated) error {
	if s.op.Into && r.w[s.op.To.N] != any(r.at) {
		return nil
	}
	out := clone(r.w)
	out[s.op.To.N] = r.at
	return s.emit(out)
}

// repeatEnd is where one repetition leads.
type repeatEnd repeatStep

func (s *repeatEnd) push(b batch) error {
	for _, w := range b.rows() {
		before := s.before[s.sub.number(w)]
		path := w[s.op.Round.N].(*value.Path)
		if len(path.Edges) == 0 || takenAny(before.w, s.op.Unique, path.Edges) {
			continue // a repetition without an edge would go on for ever
		}
		next := &repeated{w: clone(before.w), at: path.Vertices[len(path.Vertices)-1],
			rounds: before.rounds + 1}
		edges := slices.Clip(before.w[s.op.Edges.N].([]any))
		if err := s.x.r.Visited(len(edges) / 16); err != nil { // long paths cost more, see trail.work
			return err
		}
		for _, e := range path.Edges {
			edges = append(edges, e)
		}
		next.w[s.op.Edges.N] = edges
		for _, g := range s.op.Lists {
			next.w[g.To.N] = append(slices.Clip(before.w[g.To.N].([]any)), w[g.From.N])
		}
		s.longer = append(s.longer, next)
		s.held += rowBytes(next.w)
		if err := s.x.r.Charge(rowBytes(next.w)); err != nil {
			return err
		}
	}
	return nil
}

func (s *repeatEnd) finish() error { return nil }

func takenAny(w row, slots []*plan.Slot, edges []*value.Edge) bool {
	return slices.ContainsFunc(edges, func(e *value.Edge) bool {
		h, ok := read.EdgeOf(e)
		return ok && taken(w, slots, h)
	})
}

// chooseStep keeps the shortest of the paths that a subquery finds, for each pair of ends.
type chooseStep struct {
	flow
	op    *plan.Choose
	sub   *body
	found []row
	held  int64
}

func newChooseStep(f flow, op *plan.Choose) (*chooseStep, error) {
	s := &chooseStep{flow: f, op: op}
	var err error
	s.sub, err = f.x.newBody(op.Body, (*chooseEnd)(s))
	return s, err
}

func (s *chooseStep) push(b batch) error {
	s.found, s.held = nil, 0
	if err := s.sub.run(b); err != nil {
		return err
	}
	defer func() { s.x.r.Release(s.held) }()
	length := func(w row) int { return len(w[s.op.Path.N].(*value.Path).Edges) }
	slices.SortStableFunc(s.found, func(a, b row) int {
		return cmp.Or(cmp.Compare(s.sub.number(a), s.sub.number(b)), cmp.Compare(length(a), length(b)))
	})
	type chosen struct{ count, length int }
	byEnds := map[string]*chosen{}
	for _, w := range s.found {
		p := w[s.op.Path.N].(*value.Path)
		key := value.Key(s.sub.number(w), p.Vertices[0], p.Vertices[len(p.Vertices)-1])
		c := byEnds[key]
		if c == nil {
			c = &chosen{length: -1}
			byEnds[key] = c
		}
		if !s.op.Groups || length(w) != c.length {
			c.count, c.length = c.count+1, length(w)
		}
		if c.count > s.op.Count {
			continue
		}
		if err := s.emit(w); err != nil {
			return err
		}
	}
	return s.flush()
}

// chooseEnd is where the steps of a chooseStep lead.
type chooseEnd chooseStep

func (s *chooseEnd) push(b batch) error {
	for _, w := range b.rows() {
		s.found = append(s.found, w)
		s.held += rowBytes(w)
		if err := s.x.r.Charge(rowBytes(w)); err != nil {
			return err
		}
	}
	return nil
}

func (s *chooseEnd) finish() error { return nil }
