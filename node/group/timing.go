package group

import (
	"time"

	"github.com/hashicorp/go-hclog"
	"github.com/hashicorp/raft"
)

// Timeouts are the time-outs of one kind of group.
//
// A leader sends a heartbeat every tenth to fifth of the time-out. Package transport sends those of
// all groups in common frames, which makes them cheap: half as many (a longer HeartbeatTimeout for
// leaders, through ReloadConfig) cost 6.6 instead of 7.4 % of a core with 64 groups, and the pauses
// between them would come near the time-outs on a loaded machine.
//
// Invariants:
//
//	TO1 The longest pause between two heartbeats, a fifth of Heartbeat and the transport's windows,
//	    is below half of Heartbeat and of Lease: one beat that is late by as much again changes no
//	    leader.
//	TO2 A write that does not end is given up before the bar of 5 s for a stalled disk.
type Timeouts struct {
	Heartbeat time.Duration // silence of the leader after which a follower campaigns
	Lease     time.Duration // silence of a quorum after which a leader steps down
	Commit    time.Duration // pause after which an append that failed is tried again
	// News is how long followers wait for a further entry to tell them that the last one is committed.
	// Whoever opens or commits an import through a follower of the meta group waits that long.
	News time.Duration
}

var (
	// DataTimeouts are the time-outs of the shards' groups.
	DataTimeouts = Timeouts{Heartbeat: 750 * time.Millisecond, Lease: 750 * time.Millisecond,
		Commit: 200 * time.Millisecond, News: 50 * time.Millisecond}
	// MetaTimeouts are those of the meta group.
	MetaTimeouts = Timeouts{Heartbeat: 750 * time.Millisecond, Lease: 750 * time.Millisecond,
		Commit: 100 * time.Millisecond, News: 2 * time.Millisecond}
)

// WriteDeadline is how long one write to a group's log may take. Heartbeats go on while a leader's
// disk stands still, so nothing else ends its leadership; the node ends and others lead.
const WriteDeadline = 3500 * time.Millisecond

// Config is the library's configuration of a replica.
func (t Timeouts) Config(id raft.ServerID, logger hclog.Logger) *raft.Config {
	c := raft.DefaultConfig()
	c.LocalID = id
	c.HeartbeatTimeout, c.ElectionTimeout = t.Heartbeat, t.Heartbeat
	c.LeaderLeaseTimeout, c.CommitTimeout = t.Lease, t.Commit
	c.MaxAppendEntries = 128 // the library makes room for so many each time
	c.BatchApplyCh = true
	c.NoLegacyTelemetry = true
	c.Logger = logger
	return c
}
