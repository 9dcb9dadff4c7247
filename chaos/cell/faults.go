//go:build linux

package cell

import (
	"context"
	"time"

	"github.com/codegraphdb/codegraph/chaos/history"
	"github.com/codegraphdb/codegraph/chaos/nemesis"
	"github.com/codegraphdb/codegraph/internal/pace"
)

// span is a range of durations.
type span struct{ least, most time.Duration }

// spans returns how long faults last and how much calm is between them.
func (o *Options) spans() (fault, calm span) {
	if o.Rounds > 0 {
		return span{50 * time.Millisecond, 300 * time.Millisecond},
			span{300 * time.Millisecond, 1200 * time.Millisecond}
	}
	return span{3 * time.Second, 9 * time.Second}, span{time.Second, 5 * time.Second}
}

// draw draws a duration.
func (r *run) draw(s span) time.Duration {
	return s.least + time.Duration(r.rng.Int64N(int64(s.most-s.least)))
}

// more says whether there is another fault after the first n: each class of them has one in any
// case.
func (r *run) more(n int, end time.Time) bool {
	if r.opts.Rounds > 0 {
		return n < r.opts.Rounds
	}
	return n < r.nemesis.Least() || time.Now().Before(end)
}

// faults makes faults until the time is over. It returns why it could not go on.
func (r *run) faults(ctx context.Context) error {
	end := time.Now().Add(r.opts.Time)
	if r.nemesis == nil {
		return pace.Sleep(ctx, r.opts.Time)
	}
	_, calm := r.opts.spans()
	for n := 0; r.more(n, end); n++ {
		if err := pace.Sleep(ctx, r.draw(calm)); err != nil {
			return err
		}
		r.fallen()
		f, err := r.nemesis.Next(ctx)
		if err != nil {
			return err
		}
		if err := r.fault(ctx, f); err != nil {
			return err
		}
		if err := r.rig.WaitHealthy(ctx); err != nil {
			return err
		}
		r.compare(ctx) // what has gone apart may be replaced by the next fault
	}
	return nil
}

// fault puts one fault into effect and heals it. Whatever fails on the way, it is healed.
func (r *run) fault(ctx context.Context, f *nemesis.Fault) error {
	o := r.rec.Fault(f.Kind, f.Targets...)
	r.opts.Log("%s %v", f.Kind, f.Targets)
	began := f.Begin(ctx)
	if began == nil {
		fault, _ := r.opts.spans()
		_ = pace.Sleep(ctx, max(f.Least, r.draw(fault))) // it is healed in any case
	}
	effect, note, ended := f.End(ctx)
	if began != nil {
		effect, note = nil, began.Error()
		r.opts.Log("%s: %v", f.Kind, began)
	}
	o.End(history.Effect(effect), note)
	r.opts.Log("%s ends: %v %s", f.Kind, effect, note)
	if began != nil {
		return began
	}
	return ended
}
