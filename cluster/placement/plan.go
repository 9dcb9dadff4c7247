package placement

import (
	"cmp"
	"slices"
	"strings"

	"github.com/codegraphdb/codegraph/cluster"
)

// Health is whether a node responds.
type Health uint8

// The degrees of health.
const (
	Up   Health = iota
	Down        // within the grace period
	Dead        // beyond it, or wiped
)

// Node is a node as the planner sees it.
type Node struct {
	ID        string
	Locality  string // e.g. region=eu,zone=a
	Health    Health
	Role      cluster.NodeRole
	Room      int64  // bytes of new replicas that it can take
	Successor string // the node that took its place after a wipe
}

// Group is a shard or the meta group.
type Group struct {
	ID     uint64
	Bytes  int64
	Voters []string // the preferred leader first
	Pinned bool
}

// Step changes one group: it adds a replica on To, removes the one on From, or both.
type Step struct {
	Group    uint64
	From, To string
	Leader   bool // only the preferred leader moves
	Reason   string
}

// Problem is something that the plan cannot or does not fix.
type Problem struct {
	Group        uint64
	Text, Remedy string
}

// Result is a plan. The steps of one group must run in order.
type Result struct {
	Steps    []Step
	Blocked  []Problem
	Deferred bool    // balancing waits for an unreachable node (PL4)
	Groups   []Group // after the steps
}

// replicaOverhead is added to a shard's size, so that small shards are balanced by count.
const replicaOverhead = 8 << 20

type node struct {
	Node
	region, zone string
	load         int64
}

func (n *node) usable() bool { return n.Health == Up && n.Role == cluster.RoleActive }

// departing reports whether the node's replicas have to go.
func (n *node) departing() bool { return n.Health == Dead || n.Role == cluster.RoleLeaving }

type group struct {
	Group
	voters []*node
	weight int64
}

func (g *group) has(n *node) bool { return slices.Contains(g.voters, n) }

// quorate reports whether most voters respond, not counting one that is to be removed.
func (g *group) quorate(without *node) bool {
	margin := 0
	for _, n := range g.voters {
		switch {
		case n == without:
		case n.Health == Up:
			margin++
		default:
			margin--
		}
	}
	return margin > 0
}

// overlap counts the regions and zones that n shares with the other voters, except one.
func (g *group) overlap(n, except *node) (shared int) {
	for _, other := range g.voters {
		if other != n && other != except && other.region == n.region {
			if shared++; other.zone == n.zone {
				shared++
			}
		}
	}
	return shared
}

type planner struct {
	nodes  []*node // sorted by id
	groups []*group
	factor int
	out    Result
}

// Plan returns the steps that bring the groups to a replication factor and into balance.
func Plan(nodes []Node, groups []Group, factor int) Result {
	p := newPlanner(nodes, groups, factor)
	for steps := -1; steps != len(p.out.Steps); { // a step may make room for one that was blocked
		steps, p.out.Blocked = len(p.out.Steps), nil
		for _, g := range p.groups {
			p.repair(g)
		}
		if p.allRespond() {
			p.spread()
			p.balanceBytes()
		}
	}
	if p.out.Deferred = !p.allRespond(); !p.out.Deferred {
		p.balanceLeaders()
	}
	for _, g := range p.groups {
		g.Voters = nil
		for _, n := range g.voters {
			g.Voters = append(g.Voters, n.ID)
		}
		p.out.Groups = append(p.out.Groups, g.Group)
	}
	return p.out
}

func newPlanner(nodes []Node, groups []Group, factor int) *planner {
	p, byID := &planner{factor: factor}, map[string]*node{}
	add := func(n Node) {
		byID[n.ID] = &node{Node: n, region: label(n.Locality, "region"), zone: label(n.Locality, "zone")}
		p.nodes = append(p.nodes, byID[n.ID])
	}
	for _, n := range nodes {
		add(n)
	}
	for _, in := range groups {
		g := &group{Group: in}
		if g.ID != cluster.MetaShard { // every node has a copy of that anyway
			g.weight = g.Bytes + replicaOverhead
		}
		for _, id := range in.Voters {
			if byID[id] == nil { // a founder that has not registered yet
				add(Node{ID: id, Health: Down, Role: cluster.RoleActive})
			}
			byID[id].load += g.weight
			g.voters = append(g.voters, byID[id])
		}
		p.groups = append(p.groups, g)
	}
	slices.SortFunc(p.nodes, func(a, b *node) int { return cmp.Compare(a.ID, b.ID) })
	return p
}

func label(locality, key string) string {
	for pair := range strings.SplitSeq(locality, ",") {
		if k, v, _ := strings.Cut(pair, "="); strings.EqualFold(strings.TrimSpace(k), key) {
			return strings.TrimSpace(v)
		}
	}
	return ""
}

func (p *planner) allRespond() bool {
	return !slices.ContainsFunc(p.groups, func(g *group) bool {
		return slices.ContainsFunc(g.voters, func(n *node) bool { return n.Health != Up })
	})
}

// move records a step and applies it; from or to may be nil.
func (p *planner) move(g *group, from, to *node, reason string) {
	step, at := Step{Group: g.ID, Reason: reason}, len(g.voters)
	if from != nil {
		at, step.From = slices.Index(g.voters, from), from.ID
		g.voters = slices.Delete(g.voters, at, at+1)
		from.load, from.Room = from.load-g.weight, from.Room+g.Bytes
	}
	if to != nil {
		g.voters, step.To = slices.Insert(g.voters, at, to), to.ID
		to.load, to.Room = to.load+g.weight, to.Room-g.Bytes
	}
	p.out.Steps = append(p.out.Steps, step)
}

func (g *group) fits(n *node) bool { return n.usable() && !g.has(n) && n.Room >= g.Bytes }

// target returns the best node for a replica that replaces the one on from, which may be nil.
func (p *planner) target(g *group, from *node) (best *node) {
	for _, n := range p.nodes {
		switch {
		case !g.fits(n):
		case from != nil && n.ID == from.Successor:
			return n
		case best == nil,
			cmp.Or(g.overlap(n, from)-g.overlap(best, from), cmp.Compare(n.load, best.load)) < 0:
			best = n
		}
	}
	return best
}
