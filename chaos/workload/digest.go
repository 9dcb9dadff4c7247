package workload

import (
	adminv1 "github.com/codegraphdb/codegraph/api/codegraph/admin/v1"
	"github.com/codegraphdb/codegraph/chaos/history"
)

// recordDigests records what the replicas of a shard say and tells whether all did, of one index.
func recordDigests(rec *history.Recorder, s *adminv1.ShardInfo) bool {
	even := true
	for _, rep := range s.GetReplicas() {
		if rep.GetError() != "" || rep.GetDigest() == "" {
			even = false
			continue
		}
		even = even && rep.GetAppliedIndex() == s.GetReplicas()[0].GetAppliedIndex()
		rec.Digest(rep.GetNodeId(), s.GetId(), rep.GetAppliedIndex(), rep.GetDigest())
	}
	return even
}

// RecordShards records the shard map and its digests, and reports whether the replicas of every
// shard are at one index.
func RecordShards(rec *history.Recorder, shards []*adminv1.ShardInfo) bool {
	if len(shards) == 0 {
		return false
	}
	even, ids := true, make([]uint64, len(shards))
	for i, s := range shards {
		even, ids[i] = recordDigests(rec, s) && even, s.GetId()
	}
	rec.Shards(ids)
	return even
}
