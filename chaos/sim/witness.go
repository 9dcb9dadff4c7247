package sim

import (
	"context"
	"sync"
	"time"

	"github.com/codegraphdb/codegraph"
	"github.com/codegraphdb/codegraph/internal/pace"
)

// witnessPause is how long a witness rests between two operations.
const witnessPause = 100 * time.Millisecond

const (
	// writersThere is how many write to the node alone: one for each shard, as a rule, so that the
	// main loops of its groups hang.
	writersThere = 6
	// writersElsewhere is how many write to the others, one after the other: who asks before there
	// is a new leader waits for the old one.
	writersElsewhere = 8
	nextWriter       = 300 * time.Millisecond
	readersThere     = 3
	// readWithin ends a read of the node alone: it may ask nodes that do not hear it.
	readWithin = 100 * time.Millisecond
)

// witness has registers written by somebody who sees all nodes but one, and read by somebody who
// sees that one only, until the end: a node that wrongly believes to lead shows them old values.
func (w *world) witness(node int) (end func()) {
	var others []int
	for i := range w.machines {
		if i != node {
			others = append(others, i)
		}
	}
	ctx, stop := context.WithCancel(context.Background())
	var all sync.WaitGroup
	for _, k := range w.works {
		if k.name != "W1" { // the others know their workers by number
			continue
		}
		for range readersThere {
			w.send(ctx, k, w.plan.Writers|1, []int{node}, &all) // odd ones only read
		}
		all.Go(func() {
			for i := 0; i < writersElsewhere && pace.Sleep(ctx, nextWriter) == nil; i++ {
				w.send(ctx, k, 0, others, &all)
			}
		})
		for range writersThere {
			w.send(ctx, k, 0, []int{node}, &all)
		}
	}
	return func() {
		stop()
		all.Wait()
	}
}

// send has a worker see some nodes only.
func (w *world) send(ctx context.Context, k *work, id int, nodes []int, all *sync.WaitGroup) {
	env := *w.env
	env.Dial = func(...int) (*codegraph.Client, error) {
		return codegraph.Dial(ctx, codegraph.Options{Addresses: w.addresses(nodes...), Gateway: true,
			DialOptions: w.calls(), RetryFor: witnessPause, ConnectFor: witnessPause})
	}
	worker, err := env.NewWorker(id, w.plan.Seed+uint64(w.env.Rec.Acknowledged()))
	if err != nil {
		w.wrong("%v", err)
		return
	}
	all.Go(func() {
		defer worker.Close()
		for pace.Sleep(ctx, witnessPause) == nil {
			op, cancel := ctx, func() {}
			if worker.Writes {
				w.witnessed.Add(1)
			} else {
				op, cancel = context.WithTimeout(ctx, readWithin)
			}
			k.Op(op, worker)
			cancel()
		}
	})
}
