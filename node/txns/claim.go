package txns

import (
	"context"

	peerv1 "github.com/codegraphdb/codegraph/api/codegraph/peer/v1"
	"github.com/codegraphdb/codegraph/graph"
	"github.com/codegraphdb/codegraph/txn"
)

// Claimer is a Cluster that can check uniqueness constraints.
type Claimer interface {
	// Claim checks a transaction at a timestamp, or now if that is zero, and adds the keys that it
	// claims. It returns the timestamp.
	Claim(ctx context.Context, at graph.Timestamp, part *graph.TxnPart) (graph.Timestamp, error)
}

// mutate carries out a transaction of WriteService. Most write no unique key and are sent without
// a read. One that a shard refuses for a missing claim is checked and carried out as a statement,
// under an id that follows from its own, so a request that is sent again still takes effect once.
func (l *Local) mutate(ctx context.Context, j *job) (graph.Timestamp, error) {
	commit, refusal := l.do(ctx, j.id, j.start, j.part)
	claimer, ok := l.cluster.(Claimer)
	unclaimed := graph.ReasonOf(refusal) == graph.ReasonUnclaimed
	if !ok || !unclaimed && !l.mayHide(j.part, refusal) {
		return commit, refusal
	}
	request := attemptID(graph.TxnID(j.id), "checked", 0)
	if !unclaimed {
		if begun, err := l.begun(ctx, request); err != nil {
			return 0, errUnknown(j.id, err)
		} else if !begun {
			return 0, refusal
		}
	}
	switch rec, err := l.abort(ctx, j.part.Primary(), j.start, graph.TxnID(j.id)); {
	case err != nil:
		return 0, errUnknown(j.id, err)
	case rec.Status == txn.Committed:
		return rec.Commit, nil
	}
	return l.Carry(ctx, request, func(ctx context.Context, _ graph.TxnID, at graph.Timestamp) (
		*graph.TxnPart, graph.Timestamp, error) {
		part := *j.part
		at, err := claimer.Claim(ctx, at, &part)
		if j.start != 0 {
			at = min(at, j.start)
		}
		return &part, at, err
	})
}

// mayHide reports whether an earlier sending of a refused transaction may have been refused for a
// missing claim. Only the record of a one-phase commit keeps the first reason.
func (l *Local) mayHide(part *graph.TxnPart, refusal error) bool {
	switch graph.KindOf(refusal) {
	case graph.KindConflict, graph.KindExists, graph.KindNotFound:
		parts, _ := txn.Split(part, l.cluster.Shards())
		return len(parts) > 1 || graph.ReasonOf(refusal) == graph.ReasonEnded
	}
	return false
}

// begun reports whether Carry has begun a request.
func (l *Local) begun(ctx context.Context, request graph.TxnID) (bool, error) {
	id := attemptID(request, "claim", 0)
	slot := graph.IDOf(graph.MadeKey(id, 0)).Slot()
	resp, err := l.ask(ctx, slot, &peerv1.TransactRequest{TransactionId: id[:],
		Step: peerv1.TransactionStep_TRANSACTION_STEP_STATUS, Slot: uint32(slot)})
	return len(resp.GetRecord()) > 0, err
}

func errUnknown(id txn.ID, cause error) error {
	return graph.Errorf(opMutate, graph.KindUnknown,
		"the outcome of transaction %s is not known yet: %w", id, cause).
		WithRemedy("retry with the same id")
}
