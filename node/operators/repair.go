package operators

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"strings"
	"time"

	"github.com/codegraphdb/codegraph/cluster"
	"github.com/codegraphdb/codegraph/graph"
	"github.com/codegraphdb/codegraph/internal/coldsort"
)

const (
	// ReportEvery is how often a node repeats what it reports; reportKept is how long a report
	// counts: the node may have died, or the replica may be gone.
	ReportEvery = time.Second
	reportKept  = 10 * time.Second
	// maxRepairs is how many operators that repair may be under way: each copies a replica.
	maxRepairs = 4
	maxReason  = 512
	// repairPause lies between a repair that failed and the next one: a disk may be bad for good.
	repairPause = 30_000 // milliseconds
)

// Corrupt is a replica whose stored bytes are not what was written.
type Corrupt struct {
	Shard   uint64 // cluster.MetaShard is the meta group
	Replica cluster.Replica
	Reason  string
}

type replicaKey struct {
	shard uint64
	rep   cluster.Replica
}

type corruption struct {
	reason string
	heard  time.Time
}

// Report remembers what a node says of its replicas.
func (d *Driver) Report(list []Corrupt) {
	d.mu.Lock()
	defer d.mu.Unlock()
	for _, c := range list {
		key := replicaKey{c.Shard, c.Replica}
		if _, known := d.corrupt[key]; !known {
			d.logger.Error("a replica is corrupt", "group", cluster.GroupName(c.Shard), "replica",
				c.Replica.ServerID(), "reason", c.Reason)
		}
		d.corrupt[key] = corruption{c.Reason, time.Now()}
	}
}

// Repairs returns how many repairs this process has started, and how many corrupt replicas there
// are to its knowledge.
func (d *Driver) Repairs() (started uint64, corrupt int) {
	d.mu.Lock()
	defer d.mu.Unlock()
	return d.repairs, len(d.corrupt)
}

// reported returns the corrupt replicas that nodes tell of, in a fixed order.
func (d *Driver) reported() []Corrupt {
	d.mu.Lock()
	defer d.mu.Unlock()
	maps.DeleteFunc(d.corrupt, func(_ replicaKey, c corruption) bool {
		return time.Since(c.heard) > reportKept
	})
	var out []Corrupt
	for key, c := range d.corrupt {
		out = append(out, Corrupt{key.shard, key.rep, c.reason})
	}
	coldsort.SortFunc(out, func(a, b Corrupt) int {
		return cmp.Or(cmp.Compare(a.Shard, b.Shard), cmp.Compare(a.Replica.Node, b.Replica.Node))
	})
	return out
}

// repair starts operators that replace corrupt replicas.
func (d *Driver) repair(ctx context.Context) {
	for _, c := range Plan(d.state.Snapshot(), d.reported(), d.node.Alive) {
		ctx, cancel := context.WithTimeout(ctx, stepWithin)
		err := d.node.Propose(ctx, c)
		cancel()
		if err != nil && !graph.IsKind(err, graph.KindConflict) {
			d.logger.Warn("starting a repair", "operator", commandID(c), "err", err)
			continue
		}
		if err == nil {
			d.mu.Lock()
			d.repairs++
			d.mu.Unlock()
			d.logger.Warn("repairing by itself", "operator", commandID(c))
		}
	}
}

func commandID(c cluster.Command) string {
	switch c := c.(type) {
	case *cluster.StartOperator:
		return c.ID
	case *cluster.CancelOperator:
		return c.ID
	}
	return ""
}

// Plan says what is to be done about corrupt replicas: an operator for each voter that can be
// spared, at most one for a group and maxRepairs in all. A learner that is corrupt ends the
// operator that made it, which would wait for it for ever.
func Plan(s *cluster.Snapshot, corrupt []Corrupt, alive func(node string) bool) []cluster.Command {
	open, _ := s.Operators()
	busy, free := map[uint64]*cluster.Operator{}, maxRepairs
	now := time.Now().UnixMilli()
	var out []cluster.Command
	for _, o := range open {
		for _, id := range o.Sources() {
			if o.Occupies(id) {
				busy[id] = o
			}
		}
		if isRepair(o) {
			free--
		}
		if waitsForTheDead(o, alive) {
			out = append(out, &cluster.CancelOperator{ID: o.ID, Reason: "its node does not answer",
				NowMillis: now})
		}
	}
	bad := map[replicaKey]bool{}
	for _, c := range corrupt {
		bad[replicaKey{c.Shard, c.Replica}] = true
	}
	for _, o := range unfinished(s) {
		if busy[o.Shard] != nil || free <= 0 || !alive(o.Node) || now-o.ChangedMillis < repairPause {
			continue
		}
		free--
		busy[o.Shard] = &cluster.Operator{}
		out = append(out, &cluster.StartOperator{Op: cluster.AddReplica, Shard: o.Shard, Node: o.Node,
			ID:     unused(s, fmt.Sprintf("repair-%d-%s-after-%d", o.Shard, o.Node, o.New.Incarnation)),
			Reason: "no replica since " + shorten(o.ID), NowMillis: now})
	}
	for _, c := range corrupt {
		if s.Descriptor(c.Shard) == nil { // retired, or not in the map yet
			continue
		}
		reason := "corrupt: " + shorten(c.Reason)
		o := busy[c.Shard]
		switch s.Standing(c.Shard, c.Replica) {
		case cluster.Learner:
			if o != nil && o.New == c.Replica && o.Cancelled == "" {
				out = append(out, &cluster.CancelOperator{ID: o.ID, Reason: reason, NowMillis: now})
			}
		case cluster.Voter:
			if o != nil || free <= 0 || !spared(s.Descriptor(c.Shard), c.Replica, bad, alive) {
				continue
			}
			free--
			busy[c.Shard] = &cluster.Operator{}
			out = append(out, &cluster.StartOperator{Op: cluster.ReplaceReplica, Shard: c.Shard,
				ID:   unused(s, fmt.Sprintf("repair-%d-%s", c.Shard, c.Replica.ServerID())),
				Node: c.Replica.Node, From: c.Replica.Node, Old: c.Replica.Incarnation,
				Reason: reason, NowMillis: now})
		}
	}
	return out
}

// PlannedPrefix begins the ids of operators that the placement planner starts and supervises.
const PlannedPrefix = "place-"

func isRepair(o *cluster.Operator) bool {
	return o.Reason != "" && !strings.HasPrefix(o.ID, PlannedPrefix)
}

// waitsForTheDead tells whether a repair has changed nothing yet and cannot begin. The node may be
// gone for good, and whoever wants to replace it must not find the group taken.
func waitsForTheDead(o *cluster.Operator, alive func(node string) bool) bool {
	return isRepair(o) && o.Step == cluster.StepCheck && o.Cancelled == "" && !alive(o.Node)
}

// unused returns an id like the one given that no operator has had that is still remembered.
func unused(s *cluster.Snapshot, id string) string {
	for {
		if _, used := s.Operator(id); !used {
			return id
		}
		id += "-again"
	}
}

// unfinished returns the repairs that were given up when the old replica had gone, and after which
// nobody has changed the group: the last word on their shards.
func unfinished(s *cluster.Snapshot) (out []*cluster.Operator) {
	_, ended := s.Operators()
	last := map[uint64]*cluster.Operator{}
	for _, o := range ended {
		last[o.Shard] = o
	}
	for _, o := range ended {
		begun := o.New.Node != "" || o.Kind == cluster.AddReplica
		if last[o.Shard] != o || !isRepair(o) || o.Cancelled == "" || !begun ||
			s.Descriptor(o.Shard) == nil {
			continue
		}
		if _, there := s.Descriptor(o.Shard).Replica(o.Node); !there {
			out = append(out, o)
		}
	}
	return out
}

// spared tells whether the voters but for one are a quorum of those that stay.
func spared(d *cluster.Descriptor, but cluster.Replica, bad map[replicaKey]bool,
	alive func(string) bool) bool {
	healthy := 0
	for _, r := range d.Replicas {
		if r != but && !bad[replicaKey{d.ID, r}] && alive(r.Node) {
			healthy++
		}
	}
	return healthy > (len(d.Replicas)-1)/2
}

// shorten makes text fit into a command: one line.
func shorten(text string) string {
	line := []rune(text)
	for i, r := range line {
		if r < ' ' || r == 0x7f {
			line[i] = ' '
		}
	}
	return string(line[:min(len(line), maxReason)])
}
