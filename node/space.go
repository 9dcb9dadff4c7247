package node

import "github.com/codegraphdb/codegraph/node/space"

func newSpacePolicy(n *Node) space.Policy {
	leads := func(shard uint64) bool { return n.leaderGuess(shard) == n.id() }
	return space.Policy{Check: n.disk.Check, Leads: leads, HasRoom: func(node string) bool {
		if node == n.id() {
			return !n.disk.Full()
		}
		m, ok := n.gossip.Member(node)
		return ok && m.Alive() && !m.Meta.DiskFull
	}}
}

// announceDisk tells the other nodes when this disk has filled or has room again.
func announceDisk(n *Node) {
	if m, ok := n.gossip.Member(n.id()); ok && m.Meta.DiskFull != n.disk.Full() {
		if err := n.gossip.UpdateMeta(n.gossipMeta()); err != nil {
			n.logger.Warn("cannot announce the state of the disk", "err", err)
		}
	}
}
