package shard

import (
	"github.com/codegraphdb/codegraph/graph"
	"github.com/codegraphdb/codegraph/internal/planted"
)

// EncodeFreeze makes the command after which the shard's rows stay as they are, so that other
// shards can be derived from them. It is refused while a transaction is prepared. The result's
// SealIndex is the index of the first such command. It needs cluster version 2.
func EncodeFreeze(term, epoch uint64) []byte { return commandBytes(cmdFreeze, term, epoch, 0) }

// EncodeThaw makes the command that undoes EncodeFreeze.
func EncodeThaw(term, epoch uint64) []byte { return commandBytes(cmdThaw, term, epoch, 0) }

// ErrFrozen returns the refusal of a write to a frozen shard. The write has had no effect.
func ErrFrozen(shard uint64) error {
	return errorf("Apply", graph.KindStaleEpoch, "shard %d is being split or merged", shard).
		WithRemedy("fetch the map and retry")
}

// refuseFrozen rejects the commands that would change a frozen shard.
func (a *applier) refuseFrozen(typ commandType) error {
	switch {
	case a.st.frozen == 0, planted.On(planted.WriteFrozen):
		return nil
	case typ == cmdConfigure, typ == cmdDigest, typ == cmdFreeze, typ == cmdThaw:
		return nil
	}
	return ErrFrozen(a.st.desc.ID)
}

func (a *applier) freeze(e *Entry, r *Result) error {
	if n := len(a.st.pending); n > 0 {
		r.Err = conflict(graph.ReasonLocked, "shard %d has %d prepared transactions", a.st.desc.ID, n)
		return nil
	}
	if r.Duplicate = a.st.frozen != 0; !r.Duplicate {
		a.st.frozen = e.Index
	}
	r.SealIndex = a.st.frozen
	return a.batch.Set(keyFrozen, encodeU64(a.st.frozen), nil)
}

func (a *applier) thaw() error {
	a.st.frozen = 0
	return a.batch.Delete(keyFrozen, nil)
}

// Median returns the first slot of the upper half of the shard: the bucket boundary that divides
// its rows most evenly. It returns false if the shard has only one bucket.
func (s *Shard) Median() (graph.Slot, bool) {
	s.apply.Lock()
	defer s.apply.Unlock()
	var rows [256]int64
	var total, below int64
	for slot, state := range s.st.slots {
		rows[slot>>8] += state.rows
		total += state.rows
	}
	lo, hi := int(s.st.desc.Slots.Lo>>8), int(s.st.desc.Slots.Hi>>8)
	middle := (lo + hi + 1) / 2
	best, bestGap := middle, total+1
	for cut := lo + 1; cut <= hi; cut++ {
		below += rows[cut-1]
		gap := abs(total - 2*below)
		if gap < bestGap || gap == bestGap && abs(cut-middle) < abs(best-middle) {
			best, bestGap = cut, gap
		}
	}
	return graph.Slot(best << 8), lo < hi
}

func abs[T int | int64](n T) T { return max(n, -n) }
