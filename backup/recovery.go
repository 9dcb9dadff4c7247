package backup

import "github.com/codegraphdb/codegraph/graph"

// Recovery describes a backup made from the data directories that survived the loss of a quorum.
// codegraphd writes it as JSON for cgctl.
type Recovery struct {
	ClusterName string `json:"cluster_name"`
	ClusterID   string `json:"cluster_id"` // of the lost cluster
	RaftLog     string `json:"raft_log"`
	Nodes       int    `json:"nodes"`
	Survivors   int    `json:"survivors"`
	Shards      int    `json:"shards"`
	// At is the last timestamp at which the survivors are complete.
	At           graph.Timestamp       `json:"timestamp,string"`
	Repositories []RecoveredRepository `json:"repositories"`
	// LostTransactions counts the committed transactions after At that the survivors know of.
	LostTransactions int      `json:"lost_transactions"`
	Warnings         []string `json:"warnings"`
}

// RecoveredRepository is a repository after a recovery.
type RecoveredRepository struct {
	Name     string `json:"name"`
	Revision string `json:"revision"`                // empty if none was recovered
	Lost     string `json:"lost_revision,omitempty"` // the newest one, if it was not recovered
}
