package rebalance

import (
	"fmt"
	"slices"

	"github.com/codegraphdb/codegraph/cluster"
	"github.com/codegraphdb/codegraph/graph"
	"github.com/codegraphdb/codegraph/node/operators"
)

// splitRetryMillis is the pause before a split by size that was cancelled is tried again.
const splitRetryMillis = 10 * 60 * 1000

// maxMergeSource keeps the copy of a merge well within the time for which clients retry.
const maxMergeSource = 256 << 20

// liveBytes returns the size of the rows of some shards, each on its largest replica.
func (s *Survey) liveBytes(shards ...uint64) (total uint64) {
	for _, id := range shards {
		var size uint64
		for _, node := range s.State.Descriptor(id).Nodes() {
			size = max(size, s.replica(node, id).GetLiveBytes())
		}
		total += size
	}
	return total
}

func (s *Survey) tooLarge(size uint64) bool {
	limit := s.State.Policy().SplitSize
	return limit != cluster.SplitNever && size > uint64(limit)
}

// resharding reports whether a shard is the source of a split or merge.
func (s *Survey) resharding(shard uint64) bool {
	open, _ := s.State.Operators()
	return slices.ContainsFunc(open, func(o *cluster.Operator) bool {
		return o.Reshards() && slices.Contains(o.Sources(), shard)
	})
}

// oversized returns the shards that should be split and can be.
func (s *Survey) oversized() (ids []uint64) {
	for _, d := range s.State.Map().Shards {
		if int(d.Hi)-int(d.Lo) >= cluster.SlotBucket && s.tooLarge(s.liveBytes(d.ID)) &&
			!s.resharding(d.ID) {
			ids = append(ids, d.ID)
		}
	}
	return ids
}

const splitReason = "larger than the split size"

// nextSplit returns a split by size, or nil. One runs at a time.
func (s *Survey) nextSplit(nowMillis int64) *cluster.StartReshard {
	open, ended := s.State.Operators()
	splits := func(o *cluster.Operator) bool { return o.Kind == cluster.SplitShard }
	if slices.ContainsFunc(open, splits) {
		return nil
	}
	for _, id := range s.oversized() {
		failed := func(o *cluster.Operator) bool {
			return o.Reshards() && o.Shard == id && nowMillis-o.ChangedMillis < splitRetryMillis
		}
		if !slices.ContainsFunc(ended, failed) && s.checkSources(id) == nil {
			return &cluster.StartReshard{Shard: id, Reason: splitReason, NowMillis: nowMillis,
				ID: fmt.Sprintf("%ssplit-%d-%d", operators.PlannedPrefix, id, nowMillis)}
		}
	}
	return nil
}

// checkSources refuses to reshard without a quorum, or without room for the rewritten files.
func (s *Survey) checkSources(shards ...uint64) error {
	for _, id := range shards {
		if !s.quorate(id) {
			return refusal("shard %d has no quorum", id)
		}
		for _, node := range s.State.Descriptor(id).Nodes() {
			r := s.Reports[node]
			if r != nil && (r.GetDiskFull() || r.GetDiskFreeBytes() < s.liveBytes(shards...)) {
				return refusal("node %s has too little free disk space", node)
			}
		}
	}
	return nil
}

func (s *Survey) checkReshard(c *cluster.StartReshard) error {
	o, _ := s.State.Operator(c.ID)
	if o.Step != cluster.StepCheck { // a repeated request
		return nil
	}
	if o.Kind == cluster.MergeShards && s.tooLarge(s.liveBytes(o.Sources()...)) {
		return graph.Errorf("", graph.KindConflict,
			"the merged shard would be larger than the split size, and would be split again").
			WithRemedy("raise it with `cgctl rebalance set --split-size`")
	}
	for _, id := range o.Sources() {
		if o.Kind == cluster.MergeShards && s.liveBytes(id) > maxMergeSource {
			return graph.Errorf("", graph.KindConflict,
				"shard %d is larger than %d MiB: writes would time out while it is copied", id,
				maxMergeSource>>20)
		}
	}
	return s.checkSources(o.Sources()...)
}
