package exec

import (
	"container/heap"
	"slices"

	"github.com/codegraphdb/codegraph/query/plan"
	"github.com/codegraphdb/codegraph/query/value"
)

// sortStep orders rows; with a limit it keeps only the rows that can be among the first.
type sortStep struct {
	flow
	op   *plan.Sort
	keys []plan.Expr
	need *plan.Need
	keep int64 // rows that are needed; -1: all
	heap sortHeap
	seq  int64
	held int64
}

// sortRow is a row with its keys. seq keeps equal rows in the order in which they came.
type sortRow struct {
	w    row
	keys []any
	seq  int64
}

func (r *sortRow) bytes() int64 { return rowBytes(r.w) + rowBytes(r.keys) + 40 }

func newSortStep(f flow, op *plan.Sort) (*sortStep, error) {
	s := &sortStep{flow: f, op: op, keep: -1}
	for _, k := range op.Keys {
		s.keys = append(s.keys, k.Expr)
		s.heap.desc = append(s.heap.desc, k.Desc)
	}
	s.need = plan.NeedOf(s.keys...)
	var err error
	if op.Limit != nil {
		s.keep, err = f.x.wanted(op.Skip, op.Limit)
	}
	return s, err
}

func (s *sortStep) push(b batch) error {
	if err := s.x.prepare(b, s.need); err != nil {
		return err
	}
	keys, err := s.x.columns(s.keys, b)
	if err != nil {
		return err
	}
	next := &sortRow{}
	for i := range b.n {
		r := next
		r.keys, r.seq = across(r.keys[:0], keys, i), s.seq
		s.seq++
		if s.keep == 0 || s.keep > 0 && int64(len(s.heap.rows)) == s.keep &&
			s.heap.compare(r, s.heap.rows[0]) >= 0 {
			continue
		}
		r.w, r.keys, next = s.x.r.Keep(b.row(i)), s.x.r.Keep(r.keys), &sortRow{}
		charge := r.bytes()
		if s.keep > 0 && int64(len(s.heap.rows)) == s.keep {
			charge -= s.heap.rows[0].bytes()
			s.heap.rows[0] = r
			heap.Fix(&s.heap, 0)
		} else if s.keep > 0 {
			heap.Push(&s.heap, r)
		} else {
			s.heap.rows = append(s.heap.rows, r)
		}
		s.held += charge
		if err := s.x.r.Charge(charge); err != nil {
			return err
		}
	}
	return nil
}

func (s *sortStep) finish() error {
	rows := s.heap.rows
	s.heap.rows = nil
	slices.SortFunc(rows, s.heap.compare)
	for _, r := range rows {
		if err := s.emit(r.w); err != nil {
			if err == errDone {
				break
			}
			return err
		}
	}
	s.x.r.Release(s.held)
	s.held = 0
	return s.flow.finish()
}

// sortHeap has the last of its rows on top.
type sortHeap struct {
	rows []*sortRow
	desc []bool
}

func (h *sortHeap) compare(a, b *sortRow) int {
	for i, desc := range h.desc {
		c := value.Order(a.keys[i], b.keys[i])
		if desc {
			c = -c
		}
		if c != 0 {
			return c
		}
	}
	if a.seq < b.seq {
		return -1
	}
	return 1
}

// Len, Less, Swap, Push and Pop are those of container/heap.
func (h *sortHeap) Len() int           { return len(h.rows) }
func (h *sortHeap) Less(i, j int) bool { return h.compare(h.rows[i], h.rows[j]) > 0 }
func (h *sortHeap) Swap(i, j int)      { h.rows[i], h.rows[j] = h.rows[j], h.rows[i] }

// Push adds a row.
func (h *sortHeap) Push(r any) { h.rows = append(h.rows, r.(*sortRow)) }

// Pop removes the last row of the slice.
func (h *sortHeap) Pop() any {
	r := h.rows[len(h.rows)-1]
	h.rows = h.rows[:len(h.rows)-1]
	return r
}
