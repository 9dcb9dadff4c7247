package rollout

import (
	"context"
	"time"
)

// Phase is the direction of a rollout, or its result.
type Phase string

// The phases.
const (
	Upgrading   Phase = "upgrading"
	Upgraded    Phase = "upgraded"
	RollingBack Phase = "rolling back"
	RolledBack  Phase = "rolled back"
)

// Gates are the conditions that each upgraded node must meet.
type Gates struct {
	CanarySoak   time.Duration `json:"canary_soak"`
	Soak         time.Duration `json:"soak"`
	NodeTimeout  time.Duration `json:"node_timeout"`
	MaxErrorRate float64       `json:"max_error_rate"`
}

// Record is the stored intent of the latest rollout.
type Record struct {
	// ClusterID tells a record that came with a restored backup from the cluster's own.
	ClusterID      string `json:"cluster"`
	ClusterVersion uint32 `json:"cluster_version"`
	Driver         string `json:"driver"`
	From           string `json:"from"`
	To             string `json:"to"`
	Phase          Phase  `json:"phase"`
	Paused         bool   `json:"paused,omitempty"`
	Reason         string `json:"reason,omitempty"` // of a rollback
	Gates
}

// Unfinished reports whether nodes are left to replace. A nil record is finished.
func (r *Record) Unfinished() bool {
	return r != nil && (r.Phase == Upgrading || r.Phase == RollingBack)
}

// Store keeps the record and the lock that allows one rollout at a time.
type Store interface {
	// Load returns nil if there is no record.
	Load(ctx context.Context) (*Record, error)
	Save(ctx context.Context, r *Record) error
	// Lock returns a lock whose context ends if the lock is lost.
	Lock(ctx context.Context) (context.Context, Lock, error)
}

// Lock is held while a rollout runs.
type Lock interface {
	// Report publishes the current step.
	Report(step string)
	Release(result error)
}
