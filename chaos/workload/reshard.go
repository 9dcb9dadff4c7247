package workload

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"time"

	"github.com/codegraphdb/codegraph"
	adminv1 "github.com/codegraphdb/codegraph/api/codegraph/admin/v1"
	"github.com/codegraphdb/codegraph/chaos/history"
	"github.com/codegraphdb/codegraph/graph"
)

// Resharder splits, merges and moves shards, one change at a time, around their initial number.
type Resharder struct {
	DB   *codegraph.Client
	Rand *rand.Rand
	// Effect counts the changes that have finished: split, merged, moved and cancelled.
	Effect history.Effect

	initial int
	pending *adminv1.UpdatePlacementRequest
}

const reshardPoll = 100 * time.Millisecond

// Run makes changes until ctx ends. Requests may fail: other faults run at the same time.
func (r *Resharder) Run(ctx context.Context) {
	for ctx.Err() == nil {
		if r.pending == nil {
			r.pending = r.choose(ctx)
		}
		_ = r.Finish(ctx)
		select {
		case <-ctx.Done():
		case <-time.After(time.Duration(1+r.Rand.IntN(10)) * reshardPoll):
		}
	}
}

// Finish waits for the change that is under way, if there is one.
func (r *Resharder) Finish(ctx context.Context) error {
	for r.pending != nil {
		soon, cancel := context.WithTimeout(ctx, 3*time.Second)
		err := r.poll(soon)
		cancel()
		select {
		case <-ctx.Done():
			if r.pending != nil {
				return fmt.Errorf("%v has not finished: %w", r.pending, errors.Join(err, ctx.Err()))
			}
		case <-time.After(reshardPoll):
		}
	}
	return nil
}

// poll sends the pending request again, which is harmless, and looks whether it is done.
func (r *Resharder) poll(ctx context.Context) error {
	id, kind := r.pending.GetMove().GetId(), "moved"
	if req := r.pending.GetReshard(); req != nil {
		id, kind = req.GetId(), []string{"split", "merged"}[len(req.GetShardIds())-1]
	}
	op, err := r.DB.Operation(ctx, "operations/operator-"+id)
	if graph.IsKind(err, graph.KindNotFound) {
		_, err = r.DB.UpdatePlacement(ctx, r.pending)
		if graph.IsKind(err, graph.KindConflict) || graph.IsKind(err, graph.KindNotFound) {
			r.pending = nil // refused: the cluster is not whole, or the map was old
		}
		return err
	}
	if err != nil || !op.GetDone() {
		return errors.Join(err, fmt.Errorf("%v", op.GetMetadata()))
	}
	if op.GetError() != nil {
		kind = "cancelled"
	}
	r.Effect[kind]++
	r.pending = nil
	return nil
}

// choose draws the next change; nil if the cluster does not answer.
func (r *Resharder) choose(ctx context.Context) *adminv1.UpdatePlacementRequest {
	ctx, cancel := context.WithTimeout(ctx, 3*time.Second)
	defer cancel()
	resp, err := r.DB.Shards(ctx, false)
	nodes, nodesErr := r.DB.Nodes(ctx)
	shards := resp.GetShards()
	if err != nil || nodesErr != nil || len(shards) == 0 {
		return nil
	}
	if r.initial == 0 {
		r.initial = len(shards)
	}
	id, at := fmt.Sprintf("chaos-%x", r.Rand.Uint64()), r.Rand.IntN(len(shards))
	s := shards[at]
	for _, n := range nodes.GetNodes() {
		here := func(rep *adminv1.Replica) bool { return rep.GetNodeId() == n.GetId() }
		if !slices.ContainsFunc(s.GetReplicas(), here) && r.Rand.IntN(4) == 0 {
			return &adminv1.UpdatePlacementRequest{Move: &adminv1.ChangeReplicasRequest{Id: id,
				ShardId: s.GetId(), Change: adminv1.ReplicaChange_REPLICA_CHANGE_REPLACE,
				NodeId: n.GetId(), FromNodeId: s.GetReplicas()[0].GetNodeId()}}
		}
	}
	req := &adminv1.ReshardRequest{Id: id, ShardIds: []uint64{s.GetId()}}
	if len(shards) > max(r.initial-r.Rand.IntN(2), 1) {
		at = r.Rand.IntN(len(shards) - 1)
		req.ShardIds = []uint64{shards[at].GetId(), shards[at+1].GetId()}
	}
	return &adminv1.UpdatePlacementRequest{Reshard: req}
}
