//go:build linux

package cell

import (
	"context"
	"sync"
	"time"

	"github.com/codegraphdb/codegraph"
	"github.com/codegraphdb/codegraph/chaos/check"
	"github.com/codegraphdb/codegraph/chaos/rig"
	"github.com/codegraphdb/codegraph/chaos/workload"
	"github.com/codegraphdb/codegraph/internal/pace"
)

// final reads everything once through each node, through all at the same time, and compares all
// replicas. What fails is recorded as a step that did not come to its end.
func (r *run) final(ctx context.Context) {
	var all sync.WaitGroup
	for i := range r.opts.Nodes {
		all.Go(func() {
			job := "final reads through " + rig.Name(i)
			r.job(job, check.JobRunning)
			if err := r.finalOf(ctx, i); err != nil {
				r.opts.Log("%s: %v", job, err)
				return
			}
			r.job(job, check.JobDone)
		})
	}
	all.Wait()
	r.digests(ctx)
}

// finalOf reads everything through one node.
func (r *run) finalOf(ctx context.Context, node int) error {
	env := *r.env
	env.Dial = func(...int) (*codegraph.Client, error) {
		return r.rig.Dial(codegraph.Options{Gateway: true}, node)
	}
	w, err := env.NewWorker(r.opts.Writers+r.opts.Readers+node, r.opts.Seed)
	if err != nil {
		return err
	}
	defer w.Close()
	return r.work.Final(ctx, w)
}

const (
	pollDigests = 250 * time.Millisecond // how often replicas are asked that are not even yet
	evenWithin  = 30 * time.Second
)

// digests records the digests of all replicas until those of each shard are of one index, or the
// time is over: then the checker says that they were not compared.
func (r *run) digests(ctx context.Context) {
	ctx, cancel := context.WithTimeout(ctx, evenWithin)
	defer cancel()
	for !r.compare(ctx) {
		if pace.Sleep(ctx, pollDigests) != nil {
			return
		}
	}
}

// compare records the digests that all replicas have now, and tells whether those of each shard are
// of one index.
func (r *run) compare(ctx context.Context) bool {
	shards, err := r.rig.Shards(ctx, true)
	return err == nil && workload.RecordShards(r.rec, shards)
}
