package placement

import (
	"cmp"
	"slices"

	"github.com/codegraphdb/codegraph/cluster"
)

// tolerancePercent is how far a node's load may be from the mean without causing a move.
const tolerancePercent = 10

// spread moves replicas that share a region or zone while a better node exists.
func (p *planner) spread() {
	for _, g := range p.groups {
		for _, from := range slices.Backward(byLoad(g.voters)) {
			to := p.target(g, from)
			if !g.Pinned && to != nil && g.overlap(to, from) < g.overlap(from, nil) {
				p.move(g, from, to, "spread over regions and zones")
			}
		}
	}
}

// byLoad returns the usable nodes, the emptiest first.
func byLoad(nodes []*node) []*node {
	out := slices.DeleteFunc(slices.Clone(nodes), func(n *node) bool { return !n.usable() })
	slices.SortStableFunc(out, func(a, b *node) int { return cmp.Compare(a.load, b.load) })
	return out
}

// balanceBytes ends because every move lowers the sum of the squared loads.
func (p *planner) balanceBytes() {
	for {
		g, from, to := p.nextMove(byLoad(p.nodes))
		if g == nil {
			return
		}
		p.move(g, from, to, "balance bytes")
	}
}

// nextMove finds a move from the fullest node possible to the emptiest.
func (p *planner) nextMove(nodes []*node) (g *group, from, to *node) {
	var total int64
	for _, n := range nodes {
		total += n.load
	}
	mean := total / int64(max(len(nodes), 1))
	slack := mean * tolerancePercent / 100
	for i, from := range slices.Backward(nodes) {
		movable := slices.DeleteFunc(slices.Clone(p.groups), func(g *group) bool {
			return g.Pinned || g.weight == 0 || !g.has(from)
		})
		for _, to := range nodes[:i] {
			if from.load <= mean+slack && to.load >= mean-slack {
				break
			}
			if g := bestFit(movable, from, to); g != nil {
				return g, from, to
			}
		}
	}
	return nil, nil, nil
}

// bestFit returns the group that comes closest to leveling two nodes. A move must be clearly
// smaller than their difference, so that a change of size from a compaction does not reverse it.
func bestFit(groups []*group, from, to *node) (best *group) {
	gap := from.load - to.load
	left := func(g *group) int64 { return max(gap-2*g.weight, 2*g.weight-gap) }
	for _, g := range groups {
		if g.weight+g.weight/4 < gap && g.fits(to) && g.overlap(to, from) <= g.overlap(from, nil) &&
			(best == nil || left(g) < left(best)) {
			best = g
		}
	}
	return best
}

// balanceLeaders evens out the preferred leaders of shards.
func (p *planner) balanceLeaders() {
	shards := slices.DeleteFunc(slices.Clone(p.groups), func(g *group) bool {
		return g.ID == cluster.MetaShard
	})
	leads, before := map[*node]int{}, map[*group]*node{}
	for _, g := range shards {
		before[g] = g.voters[0]
		leads[g.voters[0]]++
	}
	for changed := true; changed; {
		changed = false
		for _, g := range shards {
			for i, to := range g.voters {
				if from := g.voters[0]; to.usable() && (!from.usable() || leads[to]+1 < leads[from]) {
					g.voters[0], g.voters[i], changed = to, from, true
					leads[from]--
					leads[to]++
				}
			}
		}
	}
	for _, g := range shards {
		if g.voters[0] != before[g] {
			p.out.Steps = append(p.out.Steps, Step{Group: g.ID, From: before[g].ID, To: g.voters[0].ID,
				Leader: true, Reason: "balance leaders"})
		}
	}
}
