package exec

import (
	"slices"

	"github.com/codegraphdb/codegraph/graph"
	"github.com/codegraphdb/codegraph/query/draft"
	"github.com/codegraphdb/codegraph/query/plan"
	"github.com/codegraphdb/codegraph/query/read"
)

// joinFollower keeps the table of a join usable while the statement writes between its rows, as a
// writing subquery does. Changed vertices are added under their new keys. Their old entries stay:
// probes check labels and deletions, and the filter after the join checks the keys.
type joinFollower struct {
	buffer  *draft.Draft
	pushes  int                  // under this buffer
	changes int                  // how many of buffer.Changed are in the table
	entered map[keyedVertex]bool // nil if the table is not following
	listed  map[graph.VertexID]bool
	repo    any
}

// enter records a vertex under a key, and reports whether it was there already, and in the join's
// list of all vertices.
func (f *joinFollower) enter(v any, key string) (inTable, inAll bool) {
	if f.entered == nil {
		return false, false
	}
	h, _ := read.VertexOf(v)
	entry := keyedVertex{key, h.ID}
	inTable, inAll = f.entered[entry], f.listed[h.ID]
	f.entered[entry], f.listed[h.ID] = true, true
	return inTable, inAll
}

// follow counts a batch, and reports whether a table that follows writes is worth having.
func (s *joinStep) follow() bool {
	if s.follower.buffer != s.x.r.Draft {
		if s.follower.entered != nil {
			s.table = nil
		}
		s.follower = joinFollower{buffer: s.x.r.Draft}
	}
	s.follower.pushes++
	return s.canFollow()
}

// canFollow requires keys that change only with their own vertex. External vertices come and go
// with edges, which the buffer's list of changes does not cover.
func (s *joinStep) canFollow() bool {
	computed := func(e plan.Expr) bool {
		p, ok := e.(*plan.Prop)
		return !ok || p.Of != plan.Expr(s.op.To)
	}
	return s.follower.buffer != nil && s.follower.pushes > fewLookups && !s.op.Labels.External() &&
		!slices.ContainsFunc(s.own, computed)
}

// restartFollowing is called before the table is built from a scan.
func (s *joinStep) restartFollowing(repo any) {
	f := &s.follower
	if f.entered, f.listed = nil, nil; s.canFollow() {
		f.entered, f.listed = map[keyedVertex]bool{}, map[graph.VertexID]bool{}
		f.changes, f.repo = len(f.buffer.Changed()), repo
	}
}

// enterChanged brings a following table up to date.
func (s *joinStep) enterChanged() error {
	f := &s.follower
	if f.entered == nil || s.writes == s.x.r.Writes {
		return nil
	}
	var changed []any
	for _, id := range f.buffer.Changed()[f.changes:] {
		changed = append(changed, &s.x.r.Vertex(id).Vertex)
	}
	s.writes, f.changes = s.x.r.Writes, f.changes+len(changed)
	changed, err := s.stillMatching(changed)
	if err != nil || len(changed) == 0 {
		return err
	}
	rows := make([]row, len(changed))
	for i, v := range changed {
		rows[i] = make(row, s.x.width)
		rows[i][s.op.To.N] = v
	}
	return (*joinTable)(s).push(batchOf(rows...))
}

// stillMatching returns the vertices that the join's scan would find now.
func (s *joinStep) stillMatching(candidates []any) ([]any, error) {
	if s.follower.entered == nil {
		return candidates, nil
	}
	var out []any
	for _, v := range candidates {
		h, _ := read.VertexOf(v)
		if h.Deleted {
			continue
		}
		p, err := h.Read(false)
		if err != nil {
			return nil, err
		}
		if p.Kind != graph.KindNone && s.stream.meets(p, &scanRequest{repo: s.follower.repo}) {
			out = append(out, v)
		}
	}
	return out, nil
}
