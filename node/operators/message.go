package operators

import (
	adminv1 "github.com/codegraphdb/codegraph/api/codegraph/admin/v1"
	"github.com/codegraphdb/codegraph/cluster"
)

// Changes says which operator makes which change.
var Changes = map[adminv1.ReplicaChange]cluster.OperatorKind{
	adminv1.ReplicaChange_REPLICA_CHANGE_ADD:     cluster.AddReplica,
	adminv1.ReplicaChange_REPLICA_CHANGE_REMOVE:  cluster.RemoveReplica,
	adminv1.ReplicaChange_REPLICA_CHANGE_REPLACE: cluster.ReplaceReplica,
}

// Prefix begins the names of operators among google.longrunning.Operations.
const Prefix = "operations/operator-"

// Name returns an operator's name among google.longrunning.Operations.
func Name(id string) string { return Prefix + id }

// Out returns the API's message of an operator.
func Out(o *cluster.Operator) *adminv1.Operator {
	out := &adminv1.Operator{Id: o.ID, ShardId: o.Shard, NodeId: o.Node, FromNodeId: o.From,
		Step: string(o.Step), Cancelled: o.Cancelled, StartedMillis: o.StartedMillis,
		ChangedMillis: o.ChangedMillis, Note: o.Note, Reason: o.Reason,
		MetaGroup: o.Shard == cluster.MetaShard, Operation: Name(o.ID)}
	if o.Reshards() {
		out.Reshard = &adminv1.Reshard{SourceShardIds: o.Sources(), TargetShardIds: o.Into}
	}
	for change, kind := range Changes {
		if kind == o.Kind {
			out.Change = change
		}
	}
	return out
}
