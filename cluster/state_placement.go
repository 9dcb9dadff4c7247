package cluster

import (
	"cmp"
	"maps"
	"slices"
	"time"

	"github.com/codegraphdb/codegraph/graph"
)

// Limits and defaults of placement.
const (
	MaxReplicationFactor = 7

	defaultDeadAfter = 5 * time.Minute
	defaultMaxMoves  = 4
	limitMaxMoves    = 32

	// SplitNever as the split size turns splitting by size off.
	SplitNever       = -1
	defaultSplitSize = 2 << 30
	minSplitSize     = 64 << 10
)

// RebalanceMode says whether the cluster moves replicas by itself. Values are stored.
type RebalanceMode string

// The modes.
const (
	RebalanceAuto   RebalanceMode = "auto"
	RebalancePaused RebalanceMode = "paused"
	RebalanceOnce   RebalanceMode = "once" // paused again when nothing is left to do
)

// NodeRole is what an administrator wants of a node. Values are stored.
type NodeRole string

// The roles.
const (
	RoleActive  NodeRole = "active"
	RoleDrained NodeRole = "drained" // keeps its replicas, but leads nothing and gets no new ones
	RoleLeaving NodeRole = "leaving" // gives up its replicas too
)

// Policy is the stored configuration of placement. Zero fields stand for defaults.
type Policy struct {
	Mode      RebalanceMode       `json:"mode,omitempty"`
	DeadAfter time.Duration       `json:"dead_after,omitempty"`
	MaxMoves  int                 `json:"max_moves,omitempty"`
	SplitSize int64               `json:"split_size,omitempty"` // bytes
	Roles     map[string]NodeRole `json:"roles,omitempty"`
	Pinned    []uint64            `json:"pinned,omitempty"` // groups placed by hand, sorted
}

// Role returns a node's role.
func (p Policy) Role(node string) NodeRole { return cmp.Or(p.Roles[node], RoleActive) }

// Policy returns the placement policy with its defaults filled in.
func (s *Snapshot) Policy() Policy {
	p := s.d.policy
	p.Mode = cmp.Or(p.Mode, RebalanceAuto)
	p.DeadAfter = cmp.Or(p.DeadAfter, defaultDeadAfter)
	p.MaxMoves = cmp.Or(p.MaxMoves, defaultMaxMoves)
	p.SplitSize = cmp.Or(p.SplitSize, defaultSplitSize)
	return p
}

// SetPolicy changes the fields that it sets. It needs VersionPlacement.
type SetPolicy struct {
	Mode              RebalanceMode `json:"mode,omitempty"`
	IfMode            RebalanceMode `json:"if_mode,omitempty"` // change the mode only from this one
	ReplicationFactor int           `json:"rf,omitempty"`
	DeadAfter         time.Duration `json:"dead_after,omitempty"`
	MaxMoves          int           `json:"max_moves,omitempty"`
	SplitSize         int64         `json:"split_size,omitempty"`
	Nodes             []string      `json:"nodes,omitempty"` // get Role
	Role              NodeRole      `json:"role,omitempty"`
	Unpin             bool          `json:"unpin,omitempty"`
	// IfRoles are the roles under which the change of Nodes was found safe.
	IfRoles map[string]NodeRole `json:"if_roles,omitempty"`
}

// PreferLeader makes a voter the preferred leader of a shard. It needs VersionPlacement.
type PreferLeader struct {
	Shard uint64 `json:"shard"`
	Node  string `json:"node"`
}

// Kind implements Command.
func (*SetPolicy) Kind() string { return "set-policy" }

// Kind implements Command.
func (*PreferLeader) Kind() string { return "prefer-leader" }

func (*SetPolicy) stamp(Stamp) error    { return nil }
func (*PreferLeader) stamp(Stamp) error { return nil }

func (c *PreferLeader) validate() error { return checkNodeID(c.Node) }

func (c *SetPolicy) validate() error {
	switch {
	case !slices.Contains([]RebalanceMode{"", RebalanceAuto, RebalancePaused, RebalanceOnce}, c.Mode):
		return invalid("unknown rebalance mode %.100q", c.Mode)
	case c.ReplicationFactor < 0 || c.ReplicationFactor > MaxReplicationFactor:
		return invalid("the replication factor must be between 1 and %d", MaxReplicationFactor)
	case c.MaxMoves < 0 || c.MaxMoves > limitMaxMoves:
		return invalid("the number of concurrent moves must be between 1 and %d", limitMaxMoves)
	case c.SplitSize != 0 && c.SplitSize != SplitNever && c.SplitSize < minSplitSize:
		return invalid("the split size must be at least 64KiB")
	case c.DeadAfter != 0 && c.DeadAfter < time.Second:
		return invalid("the grace period of a dead node must be at least 1s")
	case len(c.Nodes) > 0 &&
		!slices.Contains([]NodeRole{RoleActive, RoleDrained, RoleLeaving}, c.Role):
		return invalid("unknown node role %.100q", c.Role)
	}
	return nil
}

func (c *SetPolicy) apply(d *data) (any, error) {
	if err := d.mustBeFounded(); err != nil {
		return nil, err
	}
	p := &d.policy
	if len(c.Nodes) > 0 && !maps.Equal(c.IfRoles, p.Roles) {
		return nil, graph.Errorf(opApply, graph.KindUnavailable, "another node's role has just changed").
			WithRemedy("try again")
	}
	if c.IfMode == "" || c.IfMode == p.Mode {
		p.Mode = cmp.Or(c.Mode, p.Mode)
	}
	d.rf = cmp.Or(c.ReplicationFactor, d.rf)
	p.DeadAfter, p.MaxMoves = cmp.Or(c.DeadAfter, p.DeadAfter), cmp.Or(c.MaxMoves, p.MaxMoves)
	p.SplitSize = cmp.Or(c.SplitSize, p.SplitSize)
	if c.Unpin {
		p.Pinned = nil
	}
	for _, id := range c.Nodes {
		if _, known := slices.BinarySearchFunc(d.nodes, id, compareNode); !known {
			return nil, notFound("node %.100q is not registered", id)
		}
		p.setRole(id, c.Role)
	}
	active := func(n Node) bool { return p.Role(n.ID) == RoleActive }
	if len(c.Nodes) > 0 && !slices.ContainsFunc(d.nodes, active) {
		return nil, conflict("no active node would remain").WithRemedy("add or undrain a node first")
	}
	return NoResult{}, nil
}

// setRole leaves Roles nil if it is empty, so that equal policies have equal encodings.
func (p *Policy) setRole(node string, role NodeRole) {
	roles := map[string]NodeRole{}
	maps.Copy(roles, p.Roles)
	if roles[node] = role; role == RoleActive {
		delete(roles, node)
	}
	if p.Roles = roles; len(roles) == 0 {
		p.Roles = nil
	}
}

// pin keeps the balancer from undoing a manual change of a group's replicas.
func (d *data) pin(shard uint64) {
	at, pinned := slices.BinarySearch(d.policy.Pinned, shard)
	if !pinned && d.version >= VersionPlacement {
		d.policy.Pinned = slices.Insert(slices.Clone(d.policy.Pinned), at, shard)
	}
}

func (c *PreferLeader) apply(d *data) (any, error) {
	desc := d.shards.Shard(c.Shard)
	if desc == nil {
		return nil, notFound("shard %d does not exist", c.Shard)
	}
	r, ok := desc.Replica(c.Node)
	if !ok {
		return nil, conflict("shard %d has no voter on node %q", c.Shard, c.Node)
	}
	if desc.Replicas[0] != r {
		d.changeShard(c.Shard, func(desc *Descriptor) {
			desc.Replicas = slices.Insert(without(desc.Replicas, r), 0, r)
		})
	}
	return NoResult{}, nil
}

// Preview returns the state that a command would lead to, without changing anything.
func (s *Snapshot) Preview(c Command) (*Snapshot, error) {
	next := s.d.clone()
	if _, err := applyTo(next, c, 0, 0); err != nil {
		return nil, err
	}
	return newSnapshot(next), nil
}

// Groups returns the meta group followed by the shards.
func (s *Snapshot) Groups() []Descriptor {
	if s.d.clusterID == "" {
		return nil
	}
	return append([]Descriptor{s.d.meta}, s.d.shards.Shards...)
}

// Successor returns the newest node that first joined at the peer address of another. That is
// what a node looks like after its volume was wiped.
func (s *Snapshot) Successor(old Node) (string, bool) {
	newest := old
	for _, n := range s.d.nodes {
		if n.PeerAddr == old.PeerAddr && !n.Readdressed && n.RegisteredMillis > newest.RegisteredMillis {
			newest = n
		}
	}
	return newest.ID, newest.ID != old.ID
}
