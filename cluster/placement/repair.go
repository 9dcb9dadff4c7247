package placement

import (
	"cmp"
	"slices"

	"github.com/codegraphdb/codegraph/cluster"
)

const needNode = "start or undrain a node, free disk space, or lower the replication factor"

func (p *planner) block(g *group, text, remedy string) {
	p.out.Blocked = append(p.out.Blocked, Problem{g.ID, text, remedy})
}

// repair moves a group off departing nodes and brings it to the replication factor.
func (p *planner) repair(g *group) {
	if !g.quorate(nil) {
		p.block(g, "no quorum", "restart the nodes that hold the other replicas")
		return
	}
	for _, n := range slices.Clone(g.voters) {
		if n.departing() {
			p.evacuate(g, n)
		}
	}
	for len(g.voters) < p.factor {
		to := p.target(g, nil)
		switch {
		case g.Pinned:
			p.block(g, "pinned below the replication factor", "cgctl rebalance run --unpin")
			return
		case to == nil:
			p.block(g, "too few nodes for the replication factor", needNode)
			return
		}
		p.move(g, nil, to, "below the replication factor")
	}
	for p.surplus(g) {
		worst := slices.MaxFunc(g.voters, func(a, b *node) int {
			return cmp.Or(cmp.Compare(a.Health, b.Health), inactive(a)-inactive(b),
				g.overlap(a, nil)-g.overlap(b, nil), cmp.Compare(a.load, b.load))
		})
		p.move(g, worst, nil, "above the replication factor")
	}
}

func inactive(n *node) int {
	if n.Role == cluster.RoleActive {
		return 0
	}
	return 1
}

// surplus reports whether a group should shrink. The meta group keeps its voters.
func (p *planner) surplus(g *group) bool {
	return len(g.voters) > p.factor && !g.Pinned && g.ID != cluster.MetaShard
}

func (p *planner) evacuate(g *group, from *node) {
	reason := "node is dead"
	switch {
	case from.Role == cluster.RoleLeaving:
		reason = "node is being decommissioned"
	case from.Successor != "":
		reason = "node was wiped"
	}
	to := p.target(g, from)
	// Shrink only on request, and below the factor only if waiting cannot help.
	mayShrink := from.Role == cluster.RoleLeaving && (len(g.voters) > p.factor ||
		!slices.ContainsFunc(p.nodes, func(n *node) bool { return !n.departing() && !g.has(n) }))
	switch {
	case g.quorate(from) && (p.surplus(g) || to == nil && mayShrink):
		p.move(g, from, nil, reason)
	case to != nil:
		p.move(g, from, to, reason)
	default:
		p.block(g, "no node can take the replica of "+from.ID+": "+reason, needNode)
	}
}
