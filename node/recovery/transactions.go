package recovery

import (
	"errors"
	"fmt"

	"github.com/codegraphdb/codegraph/graph"
	"github.com/codegraphdb/codegraph/shard"
)

// settleTransactions completes each transaction that any shard knows to have committed, or moves
// the cut before it if a participant lacks its part. The others stay staged and are not exported.
func (c *cut) settleTransactions() error {
	err := c.eachCommitted(func(r *replica, id graph.TxnID, record *graph.TxnRecord) error {
		c.hasTxns, c.newest = true, max(c.newest, record.Commit)
		if record.Prepare == 0 { // within one shard
			return nil
		}
		return c.settle(r, id, record)
	})
	if err != nil {
		return err
	}
	for _, r := range c.replicas {
		for _, p := range r.Pending() {
			primary := c.replicaOf(p.Primary)
			record, err := primary.Txn(p.Primary, p.Txn)
			if err != nil {
				return err
			}
			if record == nil && p.Prepare < primary.Stats().Safepoint {
				c.exclude(p.Prepare, "%s has a transaction whose outcome is forgotten", r)
			}
		}
	}
	return nil
}

func (c *cut) eachCommitted(do func(*replica, graph.TxnID, *graph.TxnRecord) error) error {
	for _, r := range c.replicas {
		view, err := r.View(graph.View{At: graph.MaxTimestamp})
		if err != nil {
			return err
		}
		err = view.EachTxn(func(id graph.TxnID, record *graph.TxnRecord) error {
			if record.Status != graph.TxnCommitted {
				return nil
			}
			return do(r, id, record)
		})
		if err = errors.Join(err, view.Close()); err != nil {
			return fmt.Errorf("%s: %w", r, err)
		}
	}
	return nil
}

// settle completes a transaction of which a replica has a committed record.
func (c *cut) settle(r *replica, id graph.TxnID, committed *graph.TxnRecord) error {
	primary := committed
	if !r.slots.Has(committed.Primary) {
		var err error
		if primary, err = c.replicaOf(committed.Primary).Txn(committed.Primary, id); err != nil {
			return err
		}
	}
	if primary == nil || len(primary.Participants) == 0 {
		return c.settlePart(committed.Primary, id, committed)
	}
	for _, part := range primary.Participants {
		if err := c.settlePart(graph.Anchor(committed.Primary, part), id, committed); err != nil {
			return err
		}
	}
	return nil
}

func (c *cut) settlePart(anchor graph.Slot, id graph.TxnID, committed *graph.TxnRecord) error {
	r, commit := c.replicaOf(anchor), committed.Commit
	record, err := r.Txn(anchor, id)
	switch {
	case err != nil:
		return err
	case record == nil && commit <= r.Stats().Safepoint: // resolved, and the record collected
		return nil
	case record == nil || record.Status != graph.TxnPrepared && record.Commit != commit:
		c.exclude(commit, "%s lacks its part of a transaction", r)
		return nil
	case record.Resolved:
		return nil
	}
	_, term := r.Applied()
	epoch := r.Descriptor().Epoch
	if anchor == record.Primary && record.Status == graph.TxnPrepared {
		if err := r.execute(shard.EncodeDecide(term, epoch,
			&graph.Decide{Txn: id, Primary: anchor, Start: record.Start, Commit: commit})); err != nil {
			return err
		}
	}
	return r.execute(shard.EncodeResolve(term, epoch, &graph.Resolve{Txn: id,
		Primary: record.Primary, Slots: record.Slots, Start: record.Start, Commit: commit}))
}

// execute applies a command to the copy as if it came next in the log.
func (r *replica) execute(command []byte) error {
	index, term := r.Applied()
	results, err := r.Apply([]shard.Entry{{Index: index + 1, Term: term, Data: command}})
	if err != nil {
		return err
	}
	return results[0].Err
}

// countLost counts the committed transactions after the cut, each at its primary.
func (c *cut) countLost() (lost int, err error) {
	if c.at() == c.newest {
		return 0, nil
	}
	err = c.eachCommitted(func(_ *replica, _ graph.TxnID, record *graph.TxnRecord) error {
		if record.Commit > c.at() && record.Slots.Has(record.Primary) {
			lost++
		}
		return nil
	})
	return lost, err
}
