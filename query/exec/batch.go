package exec

import (
	"slices"

	"github.com/codegraphdb/codegraph/query/plan"
)

// column holds the values of one slot for the rows of a batch; nil stands for nulls. They are those
// of query/value; vertices and edges are parts of a *read.Vertex and a *read.EdgeHandle, which read
// what they carry when it is asked for.
type column []any

// at returns the value of row i.
func (c column) at(i int) any {
	if c == nil {
		return nil
	}
	return c[i]
}

// batch is what goes from step to step: n rows, as a column for each slot of the part. Columns are
// replaced, never changed (X5).
type batch struct {
	n    int
	cols []column
}

// row holds the values of all slots for one row: what a step keeps, or works on by itself.
type row []any

func clone(w row) row { return slices.Clone(w) }

// nulls returns a batch of one row in which nothing is bound.
func nulls(width int) batch { return batch{1, make([]column, width)} }

// batchOf turns rows, at least one, into columns.
func batchOf(rows ...row) batch {
	b := batch{len(rows), make([]column, len(rows[0]))}
	for i, w := range rows {
		for slot, v := range w {
			if v == nil {
				continue
			}
			if b.cols[slot] == nil {
				b.cols[slot] = make(column, b.n)
			}
			b.cols[slot][i] = v
		}
	}
	return b
}

// of returns the column of a slot.
func (b batch) of(s *plan.Slot) column { return b.cols[s.N] }

// load copies row i into w.
func (b batch) load(w row, i int) row {
	for slot, c := range b.cols {
		w[slot] = c.at(i)
	}
	return w
}

// row returns a copy of row i.
func (b batch) row(i int) row { return b.load(make(row, len(b.cols)), i) }

// rows returns a copy of all rows.
func (b batch) rows() []row {
	out := make([]row, b.n)
	for i := range out {
		out[i] = b.row(i)
	}
	return out
}

// shared returns a batch of the same columns, to be given away while b is kept.
func (b batch) shared() batch { return batch{b.n, slices.Clone(b.cols)} }

// pick returns the rows at some positions, which may repeat.
func (b batch) pick(at []int32) batch {
	out := batch{len(at), make([]column, len(b.cols))}
	for slot, c := range b.cols {
		if c == nil {
			continue
		}
		picked := make(column, len(at))
		for i, from := range at {
			picked[i] = c[from]
		}
		out.cols[slot] = picked
	}
	return out
}

// where returns the rows for which keep is true; it is asked once for each, in their order.
func (b batch) where(keep func(i int) bool) batch {
	at := make([]int32, 0, b.n)
	for i := range b.n {
		if keep(i) {
			at = append(at, int32(i))
		}
	}
	if len(at) == b.n {
		return b
	}
	return b.pick(at)
}
