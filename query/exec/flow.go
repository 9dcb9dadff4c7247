package exec

import (
	"slices"

	"github.com/codegraphdb/codegraph/query/plan"
	"github.com/codegraphdb/codegraph/query/read"
)

// flow is the way from a step to the next one. A step passes on whole batches (pass), or has them
// put together: of rows of the batch at hand with more slots bound (branch), or of any rows (emit).
type flow struct {
	x    *run
	next step
	rows []row // emitted

	trunk batch        // what is branched from
	binds []*plan.Slot // by a branch
	from  []int32      // the row of the trunk, for each branch
	bound []column     // for each of binds
}

// push gives a step a batch. What it computes is gone afterwards, or charged by who keeps it.
func (x *run) push(to step, b batch) error {
	defer x.r.Discard(x.r.Computed())
	return to.push(b)
}

// pass pushes a batch, if it has rows.
func (f *flow) pass(b batch) error {
	if b.n == 0 {
		return nil
	}
	return f.x.push(f.next, b)
}

// emit adds a row and pushes a full batch.
func (f *flow) emit(w row) error {
	if f.rows = append(f.rows, w); len(f.rows) < read.BatchRows {
		return nil
	}
	return f.flush()
}

// begin says from what the next rows branch, and which slots they bind.
func (f *flow) begin(trunk batch, binds ...*plan.Slot) {
	f.trunk, f.binds, f.from, f.bound = trunk, binds, f.from[:0], make([]column, len(binds))
}

// expect makes room for so many more branches.
func (f *flow) expect(n int) {
	n = min(n, read.BatchRows-len(f.from))
	f.from = slices.Grow(f.from, n)
	for i := range f.bound {
		f.bound[i] = slices.Grow(f.bound[i], n)
	}
}

// branch adds row i of the trunk with values for the slots that it binds, and pushes a full batch.
func (f *flow) branch(i int, values ...any) error {
	for k := range f.bound {
		f.bound[k] = append(f.bound[k], values[k])
	}
	if f.from = append(f.from, int32(i)); len(f.from) < read.BatchRows {
		return nil
	}
	err := f.flush()
	f.expect(read.BatchRows)
	return err
}

// flush pushes what there is. Steps that read nothing learn here that the query has no more time.
func (f *flow) flush() error {
	if len(f.rows)+len(f.from) == 0 {
		return nil
	}
	if _, err := f.x.r.Live(f.x.ctx); err != nil {
		return err
	}
	if len(f.rows) > 0 {
		b := batchOf(f.rows...)
		f.rows = f.rows[:0]
		return f.pass(b)
	}
	b := f.trunk.pick(f.from)
	for k, slot := range f.binds {
		b.cols[slot.N], f.bound[k] = f.bound[k], nil
	}
	f.from = f.from[:0]
	return f.pass(b)
}

// finish pushes what there is and ends the next step. That nobody wants more is no error here.
func (f *flow) finish() error {
	if err := f.flush(); err != nil && err != errDone {
		return err
	}
	return f.next.finish()
}
