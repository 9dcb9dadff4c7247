package sim

import (
	"context"
	"math/rand/v2"
	"slices"
	"sync"
	"time"

	"github.com/codegraphdb/codegraph/chaos/history"
	"github.com/codegraphdb/codegraph/chaos/workload"
)

const (
	reshardFault = "reshard"
	// reshardEvery says which seeds split, merge and move shards beside their other faults.
	reshardEvery = 4
	// reshardRetention lets garbage collection run, and replaced shards be destroyed, in such a seed.
	reshardRetention = 4 * time.Second
	// reshardWithin outlasts the locks of a coordinator that died.
	reshardWithin = time.Minute
)

func (p *Plan) reshards() bool {
	return p.Only == reshardFault || p.Only == "" && p.Seed%reshardEvery == 0
}

func (p *Plan) retention() time.Duration {
	if p.reshards() && !slices.Contains(p.Workloads, "W9") { // which repeats old requests at the end
		return reshardRetention
	}
	return time.Hour
}

// reshard changes shards until end is called, which needs a healthy cluster. The other faults go
// on, so they meet the changes at every step.
func (w *world) reshard(ctx context.Context) (end func()) {
	if !w.plan.reshards() {
		return func() {}
	}
	db, err := w.dial()
	if err != nil {
		w.wrong("%v", err)
		return func() {}
	}
	r := &workload.Resharder{DB: db, Rand: rand.New(rand.NewPCG(w.plan.Seed, 9)),
		Effect: history.Effect{}}
	running, cancel := context.WithCancel(ctx)
	var wg sync.WaitGroup
	wg.Go(func() { r.Run(running) })
	return func() {
		cancel()
		wg.Wait()
		soon, cancel := context.WithTimeout(ctx, reshardWithin)
		defer cancel()
		if err := r.Finish(soon); err != nil {
			w.wrong("%v", err)
		}
		_ = db.Close()
		for kind, n := range r.Effect {
			for range n {
				w.effects.add(reshardFault+":"+kind, history.Effect{kind: 1})
			}
		}
	}
}
