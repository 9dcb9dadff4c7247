package node

import (
	"slices"
	"testing"

	adminv1 "github.com/codegraphdb/codegraph/api/codegraph/admin/v1"
)

// A node that loses its vote in the meta group falls behind until its replica is replaced. Its
// listings must still include every change that was acknowledged before the call.
func TestListingsIncludeAcknowledgedChanges(t *testing.T) {
	t.Parallel()
	nodes := four(t)
	spare := nodes[3]
	leader := metaLeader(t, nodes[:3]...)
	removed := others(nodes[:3], leader)[0]
	over(leader, changeMeta(leader, "meta", moveReplica, spare.id(), removed.id()))
	for shard := uint64(1); shard <= 3; shard++ {
		over(leader, change(leader, moveReplica, shard, spare.id(), removed.id()))
		resp, err := removed.admin().ListShards(call(t), &adminv1.ListShardsRequest{})
		if err != nil {
			t.Fatal(told(err))
		}
		for _, s := range resp.GetShards() {
			if s.GetId() == shard && slices.ContainsFunc(s.GetReplicas(), func(r *adminv1.Replica) bool {
				return r.GetNodeId() == removed.id()
			}) {
				t.Errorf("a replica that was moved is still listed: %v", s)
			}
		}
	}
}
