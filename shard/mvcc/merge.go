package mvcc

import (
	"slices"

	"github.com/codegraphdb/codegraph/graph"
)

// Merge returns the state of a shard that has the rows of two. It allows the reads that both
// allowed. The watermark is the lower one, so the caller must supply the outcomes of the imports
// between the two watermarks.
func (s *State) Merge(other *State) State {
	out := State{Safepoint: max(s.Safepoint, other.Safepoint),
		Watermark: min(s.Watermark, other.Watermark)}
	pins := slices.Compact(slices.Sorted(slices.Values(slices.Concat(s.Pins, other.Pins))))
	out.Pins = other.Honoured(s.Honoured(pins, out.Safepoint), out.Safepoint)
	for _, at := range []graph.Timestamp{s.Changed[0], s.Changed[1], other.Changed[0],
		other.Changed[1]} {
		if at != 0 {
			out.Touch(at)
		}
	}
	return out
}
