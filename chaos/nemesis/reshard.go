//go:build linux

package nemesis

import (
	"context"
	"math/rand/v2"
	"sync"
	"time"

	"github.com/codegraphdb/codegraph/chaos/history"
	"github.com/codegraphdb/codegraph/chaos/workload"
)

// reshard splits, merges and moves shards as long as the fault lasts.
func reshard(n *Nemesis, _ context.Context) (*Fault, error) {
	r := &workload.Resharder{DB: n.rig.Client(), Rand: rand.New(rand.NewPCG(n.rng.Uint64(), 0)),
		Effect: history.Effect{}}
	var wg sync.WaitGroup
	stop := func() {}
	return &Fault{Kind: "reshard",
		Begin: func(ctx context.Context) error {
			ctx, stop = context.WithCancel(context.WithoutCancel(ctx))
			wg.Go(func() { r.Run(ctx) })
			return nil
		},
		End: func(ctx context.Context) (history.Effect, string, error) {
			stop()
			wg.Wait()
			ctx, cancel := context.WithTimeout(ctx, time.Minute)
			defer cancel()
			err := r.Finish(ctx)
			return r.Effect, "", err
		}}, nil
}
