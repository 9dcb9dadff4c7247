//go:build linux

package rig

import (
	"context"
	"crypto/rand"
	"fmt"
	"os"
	"path/filepath"
	"slices"

	"cloud.google.com/go/longrunning/autogen/longrunningpb"

	adminv1 "github.com/codegraphdb/codegraph/api/codegraph/admin/v1"
	"github.com/codegraphdb/codegraph/internal/pace"
)

// NodeID returns the id of node i, of the process that runs now: a node whose disk was wiped comes
// back under another one. It waits until that is known and not in the list of those that it is not.
func (r *Rig) NodeID(ctx context.Context, i int, not ...string) (string, error) {
	ctx, cancel := context.WithTimeout(ctx, r.opts.ReadyWithin)
	defer cancel()
	for {
		ask, done := context.WithTimeout(ctx, askWithin)
		resp, err := r.client.Nodes(ask)
		done()
		for _, n := range resp.GetNodes() {
			if r.index(n.GetClientAddress()) == i && n.GetAlive() && !slices.Contains(not, n.GetId()) {
				return n.GetId(), nil
			}
		}
		if pace.Sleep(ctx, pollEvery) != nil {
			return "", fmt.Errorf("rig: no node is known at the address of %s: %v", Name(i), err)
		}
	}
}

// LeaderOf returns which node leads each shard.
func (r *Rig) LeaderOf(ctx context.Context) (map[uint64]int, error) {
	shards, err := r.Shards(ctx, false)
	if err != nil {
		return nil, err
	}
	ctx, cancel := context.WithTimeout(ctx, askWithin)
	defer cancel()
	resp, err := r.client.Nodes(ctx)
	if err != nil {
		return nil, err
	}
	node := map[string]int{}
	for _, n := range resp.GetNodes() {
		node[n.GetId()] = r.index(n.GetClientAddress())
	}
	out := map[uint64]int{}
	for _, s := range shards {
		for _, rep := range s.GetReplicas() {
			if rep.GetLeader() {
				out[s.GetId()] = node[rep.GetNodeId()]
			}
		}
	}
	return out, nil
}

// Wipe deletes everything in the data directory of a dead node and returns how much that was.
func (r *Rig) Wipe(i int) (bytes int64, err error) {
	dir := r.DataDir(i)
	err = filepath.WalkDir(dir, func(_ string, d os.DirEntry, err error) error {
		if err != nil || !d.Type().IsRegular() {
			return err
		}
		info, err := d.Info()
		if err == nil {
			bytes += info.Size()
		}
		return err
	})
	if err != nil {
		return 0, err
	}
	return bytes, r.empty(i)
}

// empty deletes everything in the data directory of node i.
func (r *Rig) empty(i int) error {
	entries, err := os.ReadDir(r.DataDir(i))
	if err != nil {
		return err
	}
	for _, e := range entries { // the directory itself may be a mount
		if e.Name() == "lost+found" {
			continue
		}
		if err := os.RemoveAll(filepath.Join(r.DataDir(i), e.Name())); err != nil {
			return err
		}
	}
	return nil
}

// MetaGroup stands for the meta group where a shard is asked for.
const MetaGroup = 0

// Replace starts an operator that gives one node a replica of a shard in the place of another's; if
// both are the same node, its replica begins anew. It returns the operator's name.
func (r *Rig) Replace(ctx context.Context, shard uint64, node, from string) (string, error) {
	ctx, cancel := context.WithTimeout(ctx, askWithin)
	defer cancel()
	resp, err := r.client.ChangeReplicas(ctx, &adminv1.ChangeReplicasRequest{Id: rand.Text(),
		ShardId: shard, MetaGroup: shard == MetaGroup, NodeId: node, FromNodeId: from,
		Change: adminv1.ReplicaChange_REPLICA_CHANGE_REPLACE})
	return resp.GetOperator().GetOperation(), err
}

// GroupsOf lists the shards of which a node has, or had, a replica, and the meta group before them
// if it is a voter there.
func (r *Rig) GroupsOf(ctx context.Context, node string) (out []uint64, err error) {
	ctx, cancel := context.WithTimeout(ctx, askWithin)
	defer cancel()
	nodes, err := r.client.Nodes(ctx)
	if err != nil {
		return nil, err
	}
	for _, n := range nodes.GetNodes() {
		if n.GetId() == node && n.GetMetaVoter() {
			out = append(out, MetaGroup)
		}
	}
	shards, err := r.Shards(ctx, false)
	for _, s := range shards {
		for _, rep := range s.GetReplicas() {
			if rep.GetNodeId() == node {
				out = append(out, s.GetId())
			}
		}
	}
	return out, err
}

// Broken lists the shards of which a node's replica does not answer.
func (r *Rig) Broken(ctx context.Context, node string) (out []uint64, err error) {
	shards, err := r.Shards(ctx, false)
	for _, s := range shards {
		for _, rep := range s.GetReplicas() {
			if rep.GetNodeId() == node && rep.GetError() != "" {
				out = append(out, s.GetId())
			}
		}
	}
	return out, err
}

// Repairs counts the operators that the cluster has started by itself for a node.
func (r *Rig) Repairs(ctx context.Context, node string) (n int64) {
	list, _ := r.operators(ctx) // without an answer there is nothing to count
	for _, o := range list {
		if o.GetNodeId() == node && o.GetReason() != "" {
			n++
		}
	}
	return n
}

// Changing tells whether replicas are being made or removed: a group may have fewer voters than it
// is to have.
func (r *Rig) Changing(ctx context.Context) (bool, error) {
	list, err := r.operators(ctx)
	return slices.ContainsFunc(list, func(o *adminv1.Operator) bool {
		return o.GetStep() != "done"
	}), err
}

func (r *Rig) operators(ctx context.Context) (out []*adminv1.Operator, err error) {
	ctx, cancel := context.WithTimeout(ctx, askWithin)
	defer cancel()
	list, err := r.client.Operations(ctx, "")
	for _, op := range list {
		if o := (&adminv1.Operator{}); op.GetMetadata().UnmarshalTo(o) == nil {
			out = append(out, o)
		}
	}
	return out, err
}

// WaitOperator waits until an operator, by the name that Replace returned, has done its work; one
// that was cancelled is an error.
func (r *Rig) WaitOperator(ctx context.Context, name string) error {
	ctx, cancel := context.WithTimeout(ctx, r.opts.ReadyWithin)
	defer cancel()
	last := &adminv1.Operator{}
	_, err := r.client.WaitOperation(ctx, name, func(op *longrunningpb.Operation) {
		_ = op.GetMetadata().UnmarshalTo(last)
	})
	if err != nil {
		return fmt.Errorf("rig: operator of shard %d, last seen at %q: %s: %w", last.GetShardId(),
			last.GetStep(), last.GetError(), err)
	}
	return nil
}

// Transfer asks that another node leads a shard, or the meta group, and tells whether that was so.
func (r *Rig) Transfer(ctx context.Context, shard uint64) (bool, error) {
	req := &adminv1.TransferLeaderRequest{Meta: shard == MetaGroup}
	if shard != MetaGroup {
		req.ShardIds = []uint64{shard}
	}
	ctx, cancel := context.WithTimeout(ctx, askWithin)
	defer cancel()
	resp, err := r.client.TransferLeader(ctx, req)
	if err != nil {
		return false, err
	}
	for _, t := range resp.GetTransfers() {
		if t.GetError() == "" && t.GetToNodeId() != t.GetFromNodeId() {
			return true, nil
		}
	}
	return false, nil
}
