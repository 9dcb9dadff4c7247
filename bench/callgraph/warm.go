package callgraph

import (
	"context"
	"errors"
	"fmt"
	"path/filepath"
	"time"

	"github.com/codegraphdb/codegraph/bench/drive"
)

// topologyWithin is how long a node is given to read the shape of the graph into memory.
const topologyWithin = 10 * time.Minute

// warm asks one node everything once. A peer has one cache, which the comparison fills; of ours
// each node has its own.
func (b *Bench) warm(ctx context.Context, addr, dir string, questions []string) (err error) {
	a := &asker{}
	if a.in, err = drive.ReadInputs(filepath.Join(dir, "inputs.json")); err != nil {
		return err
	}
	if a.client, err = dial(ctx, []string{addr}); err != nil {
		return err
	}
	defer func() { err = errors.Join(err, a.client.Close()) }()
	if err := b.awaitNode(ctx, a, addr); err != nil {
		return err
	}
	for _, q := range questions {
		for i := 0; q != drive.Empty && q != drive.Strong && i < a.in.Len(q); i++ {
			if _, err := a.ask(ctx, 0, q, i); err != nil {
				return fmt.Errorf("%s, %s, input %d: %w", addr, q, i, err)
			}
		}
	}
	return nil
}

// awaitNode waits until the node that a is connected to has the topology in memory.
func (b *Bench) awaitNode(ctx context.Context, a *asker, addr string) error {
	for began := time.Now(); !b.apart(); time.Sleep(time.Second) {
		res, err := a.client.QueryAll(ctx, a.request(drive.Callers, 0))
		if err != nil {
			return err
		}
		if res.Trailer.GetCost().GetShards() == 0 { // no rows were read
			break
		}
		if time.Since(began) > topologyWithin {
			return fmt.Errorf("%s has no topology in memory; remedy: raise MEMORY", addr)
		}
	}
	return nil
}
