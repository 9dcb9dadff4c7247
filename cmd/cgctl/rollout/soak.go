package rollout

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"math"
	"sync"
	"time"

	"github.com/codegraphdb/codegraph/internal/pace"
)

const (
	sampleEvery = time.Second
	probeEvery  = 200 * time.Millisecond
	maxMissed   = 3 // samples in a row
	// A rate counts from this many failures: at the end of a soak, and to end it early.
	finalFailures = 3
	earlyFailures = 10
)

// soak watches an upgraded node. It fails if the node restarts or stops being ready, or if too many
// requests fail on it or on the others. Probe queries give an idle cluster something to fail.
func (r *Rollout) soak(ctx context.Context, in Instance, d time.Duration, limit float64) error {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	others := r.sampleOthers(ctx, in)
	var first sample
	if err := await(ctx, callTimeout, func() (err error) {
		first, err = r.sample(ctx, in)
		return err
	}); err != nil {
		return err
	}
	end := time.Now().Add(d)
	probes := r.startProbes(ctx, in, end)
	last, missed := first, 0
	for time.Now().Before(end) || missed > 0 {
		if err := pace.Sleep(ctx, sampleEvery); err != nil {
			return err
		}
		next, err := r.sample(ctx, in)
		if err != nil {
			if missed++; missed == maxMissed {
				return err
			}
			continue
		}
		// The start time is derived from the boot time, which moves when the clock is adjusted.
		if math.Abs(next.started-first.started) > 1.5 || next.total < last.total {
			return errors.New("it restarted")
		}
		last, missed = next, 0
		if err := cmp.Or(last.minus(first.counts).check("requests", limit, earlyFailures),
			probes.check(limit, earlyFailures)); err != nil {
			return err
		}
	}
	probes.running.Wait()
	var elsewhere counts
	for name, now := range r.sampleOthers(ctx, in) {
		if before, ok := others[name]; ok && now.total >= before.total {
			elsewhere.total += now.total - before.total
			elsewhere.failed += now.failed - before.failed
		}
	}
	return cmp.Or(last.minus(first.counts).check("requests", limit, finalFailures),
		probes.check(limit, finalFailures),
		elsewhere.check("requests to other nodes", limit, finalFailures))
}

// sampleOthers returns the samples of the other nodes that are ready, by name.
func (r *Rollout) sampleOthers(ctx context.Context, in Instance) map[string]sample {
	out := map[string]sample{}
	for _, other := range r.instances {
		if other.Name != in.Name {
			if s, err := r.sample(ctx, other); err == nil {
				out[other.Name] = s
			}
		}
	}
	return out
}

// probes are queries sent at a fixed rate, whether or not earlier ones have returned.
type probes struct {
	running sync.WaitGroup
	mu      sync.Mutex
	counts  counts
	last    error
}

func (r *Rollout) startProbes(ctx context.Context, in Instance, end time.Time) *probes {
	p := &probes{}
	p.running.Go(func() {
		for time.Now().Before(end) && pace.Sleep(ctx, probeEvery) == nil {
			p.running.Go(func() {
				ctx, cancel := context.WithTimeout(ctx, callTimeout)
				defer cancel()
				p.observe(r.Probe(ctx, in.Node))
			})
		}
	})
	return p
}

func (p *probes) observe(err error) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.counts.total++
	if err != nil {
		p.counts.failed++
		p.last = err
	}
}

func (p *probes) check(limit, minFailures float64) error {
	p.mu.Lock()
	defer p.mu.Unlock()
	if err := p.counts.check("probe queries", limit, minFailures); err != nil {
		return fmt.Errorf("%w: %w", err, p.last)
	}
	return nil
}
