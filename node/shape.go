package node

import (
	"cmp"

	"github.com/codegraphdb/codegraph/node/shape"
	"github.com/codegraphdb/codegraph/shard"
)

// openShape ties the topology of the node's replicas to the node.
func (n *Node) openShape() {
	n.shape = shape.New(shape.Options{Views: n.views, Logger: n.logger,
		Budget: cmp.Or(n.opts.TopologySize, n.opts.MemoryLimit/4),
		State: func(id uint64) *shard.Shard {
			if r := n.ownReplica(id); r != nil {
				return r.State()
			}
			return nil
		}})
}
