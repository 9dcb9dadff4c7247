package txns

import (
	"context"
	"crypto/rand"
	"crypto/sha256"
	"encoding/binary"
	"errors"
	"math/big"
	"time"

	"github.com/codegraphdb/codegraph/graph"
	"github.com/codegraphdb/codegraph/txn"
)

const (
	// attempts is how often a statement runs before others that are in its way are the client's
	// matter.
	attempts = 12
	// attemptPause is the most that a statement waits before its second attempt; it doubles.
	attemptPause    = 2 * time.Millisecond
	maxAttemptPause = 100 * time.Millisecond
)

// Statement runs a statement that writes, without effect. It reads at a timestamp or, if that is
// zero, at one that is granted now; it returns the transaction, which has the id, and when it read.
type Statement func(ctx context.Context, id graph.TxnID, at graph.Timestamp) (*graph.TxnPart,
	graph.Timestamp, error)

// Carry runs a statement and commits what it did; while another transaction was in its way it
// begins again. It returns the timestamp of the commit, or, if nothing was to be changed, that of
// the read.
//
// A request with an id is carried out once, however often it comes: a transaction of its own, the
// claim, fixes when each attempt reads, so the same attempt makes the same transaction again.
func (l *Local) Carry(ctx context.Context, request graph.TxnID, run Statement) (
	graph.Timestamp, error) {
	if err := l.cluster.Enable(ctx); err != nil {
		return 0, err
	}
	once := request != graph.TxnID{}
	if !once {
		if _, err := rand.Read(request[:]); err != nil {
			return 0, err
		}
	}
	for n := uint64(0); ; n++ {
		commit, err := l.attempt(ctx, request, n, once, run)
		if !inTheWay(err) {
			return commit, err
		}
		if n+1 == attempts {
			return 0, crowded(err)
		}
		if err := restPause(ctx, n); err != nil {
			return 0, err
		}
	}
}

func (l *Local) attempt(ctx context.Context, request graph.TxnID, n uint64, once bool,
	run Statement) (graph.Timestamp, error) {
	var at graph.Timestamp
	var err error
	if once {
		if at, err = l.claim(ctx, attemptID(request, "claim", n)); err != nil {
			return 0, err
		}
	}
	id := attemptID(request, "write", n)
	part, start, err := run(ctx, id, at)
	if err != nil || len(part.Mutations) == 0 && part.Index.Empty() {
		return start, err
	}
	commit, err := l.do(ctx, txn.ID(id), start, part)
	if !once || !inTheWay(err) {
		return commit, err
	}
	// The next attempt may only begin when this one can never commit.
	rec, aerr := l.abort(ctx, part.Primary(), start, id)
	switch {
	case aerr != nil:
		return 0, graph.Errorf(opMutate, graph.KindUnknown,
			"the outcome of transaction %s is not known yet: %w", id, aerr).
			WithRemedy("retry with the same request id")
	case rec.Status == txn.Committed:
		return rec.Commit, nil
	}
	return 0, err
}

// attemptID returns an id that belongs to one attempt of a request.
func attemptID(request graph.TxnID, what string, n uint64) (id graph.TxnID) {
	b := binary.BigEndian.AppendUint64(append(request[:], what...), n)
	sum := sha256.Sum256(b)
	copy(id[:], sum[:])
	return id
}

// claim commits a transaction that changes nothing, or finds that it has: its timestamp is the same
// each time, and the first time it is a fresh one.
func (l *Local) claim(ctx context.Context, id graph.TxnID) (graph.Timestamp, error) {
	own := graph.Element{Vertex: graph.RefOf(graph.MadeKey(id, 0))}
	return l.do(ctx, txn.ID(id), 0,
		&graph.TxnPart{Checks: []graph.Check{{Kind: graph.CheckAbsent, On: own}}})
}

// inTheWay tells whether an error is about another transaction, so that beginning again may help.
func inTheWay(err error) bool {
	switch graph.ReasonOf(err) {
	case graph.ReasonLocked, graph.ReasonChanged, graph.ReasonEnded, graph.ReasonTooOld,
		graph.ReasonUnclaimed:
		return true
	}
	return false
}

func crowded(err error) error {
	e := graph.Errorf(opMutate, graph.KindConflict,
		"conflicts with other transactions in %d attempts; last error: %w", attempts, err)
	return e.WithReason(graph.ReasonOf(err)).WithRemedy("retry the statement")
}

// restPause waits for a random time, so that statements in each other's way part.
func restPause(ctx context.Context, n uint64) error {
	most := min(attemptPause<<n, maxAttemptPause)
	wait, err := rand.Int(rand.Reader, big.NewInt(int64(most)))
	if err != nil {
		return err
	}
	select {
	case <-time.After(time.Duration(wait.Int64())):
		return nil
	case <-ctx.Done():
		return errors.Join(graph.Errorf(opMutate, graph.KindDeadline, "the statement did not commit"),
			ctx.Err())
	}
}
