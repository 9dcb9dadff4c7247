package reads

import (
	"context"
	"slices"
	"sync"

	"github.com/codegraphdb/codegraph/cluster"
	"github.com/codegraphdb/codegraph/graph"
	"github.com/codegraphdb/codegraph/node/views"
	"github.com/codegraphdb/codegraph/query"
)

// sideBySide is how many shards a query asks at a time.
const sideBySide = 8

// elsewhere tells whether a shard is going to be read on another node. It is a guess, on which only
// speed depends.
func (s *Fanout) elsewhere(id uint64) bool {
	if s.view.By == views.Leaders {
		return s.router.cluster.Leader(id) != s.router.self
	}
	return s.router.cluster.Replica(id) == nil
}

// Shards implements query.Sharded.
func (s *Fanout) Shards() []query.Shard {
	out := make([]query.Shard, len(s.shards.Shards))
	for i := range out {
		id := s.shards.Shards[i].ID
		out[i] = query.Shard{ID: id, Remote: s.elsewhere(id), Slots: s.shards.Shards[i].Slots()}
	}
	return out
}

// Send implements query.Sharded.
func (s *Fanout) Send(ctx context.Context, id uint64, fragment []byte) query.Replies {
	return Start(ctx, func(ctx context.Context, reply func([]byte) error) error {
		return s.on(ctx, s.shards.Shard(id), func(r *Source) error {
			if remote, ok := r.Reader.(*Remote); ok {
				return remote.RunFragment(ctx, fragment, s.priority, reply)
			}
			// A reader of our own serves one goroutine: that of the query.
			return graph.Errorf("node.read", graph.KindUnsupported, "shard %d is on this node", id)
		})
	})
}

// Scan implements query.Source.
func (s *Fanout) Scan(ctx context.Context, spec *graph.ScanSpec,
	yield func([]graph.Vertex) error) error {
	return s.ScanBeside(ctx, spec, nil, yield)
}

// ScanBeside implements shape.Rows: shard after shard, in the order of their slots.
func (s *Fanout) ScanBeside(ctx context.Context, spec *graph.ScanSpec,
	instead func(shard uint64) (bool, error), yield func([]graph.Vertex) error) error {
	shards := s.shards.Shards
	if spec.Shard != 0 {
		shards = []cluster.Descriptor{*s.shards.Shard(spec.Shard)}
	}
	for some := range slices.Chunk(shards, sideBySide) {
		scans, errs := s.beginScans(ctx, some, spec)
		for i := range some {
			done, err := false, errs[i]
			if err == nil && instead != nil {
				done, err = instead(some[i].ID)
			}
			if err == nil && !done {
				err = scans[i].All(func() error { return s.readPage(ctx, &some[i], &scans[i]) }, yield)
			}
			if err != nil {
				return err
			}
		}
	}
	return nil
}

// beginScans reads the first pages of other nodes side by side, where that is probably all.
func (s *Fanout) beginScans(ctx context.Context, shards []cluster.Descriptor,
	spec *graph.ScanSpec) ([]Scan, []error) {
	scans, errs := make([]Scan, len(shards)), make([]error, len(shards))
	var all sync.WaitGroup
	for i := range shards {
		if scans[i].Spec = *spec; spec.Index != graph.IndexKind && s.elsewhere(shards[i].ID) {
			all.Go(func() { errs[i] = s.readPage(ctx, &shards[i], &scans[i]) })
		}
	}
	all.Wait()
	return scans, errs
}

func (s *Fanout) readPage(ctx context.Context, d *cluster.Descriptor, scan *Scan) error {
	scan.End() // so it stays if the shard is left out of a partial answer
	return s.on(ctx, d, func(r *Source) error { return scan.Read(ctx, r) })
}
