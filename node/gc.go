package node

import (
	"context"

	"github.com/codegraphdb/codegraph/cluster"
	"github.com/codegraphdb/codegraph/graph"
	"github.com/codegraphdb/codegraph/node/retention"
)

// runRetention lets superseded versions go.
func (n *Node) runRetention(ctx context.Context) {
	replicas := func() []retention.Replica {
		open, _ := n.groups.List()
		var out []retention.Replica
		for _, r := range open {
			if r.State().Stats().Frozen == 0 {
				out = append(out, r)
			}
		}
		return out
	}
	retention.Run(ctx, forRetention{n}, replicas,
		retention.Options{Retention: n.opts.Retention, Logger: n.logger})
}

// forRetention is the meta group as the keeper of the safepoint sees it.
type forRetention struct{ node *Node }

// Leads implements retention.Meta.
func (f forRetention) Leads() bool { return f.node.meta.leading.Term() != 0 }

// State implements retention.Meta.
func (f forRetention) State() *cluster.Snapshot { return f.node.meta.state.Snapshot() }

// Draw implements retention.Meta.
func (f forRetention) Draw(ctx context.Context) (graph.Timestamp, error) {
	g, err := f.node.meta.grants.Draw(ctx)
	return g.At, err
}

// Advance implements retention.Meta.
func (f forRetention) Advance(ctx context.Context, to graph.Timestamp) error {
	_, err := f.node.proposeMeta(ctx, &cluster.AdvanceSafepoint{To: to})
	return err
}

// Closed implements retention.Meta: beside transactions, snapshot reads are made there.
func (f forRetention) Closed() (at graph.Timestamp, bounded bool) {
	if !f.State().Transactions() {
		return 0, false
	}
	return f.node.views.Minimum(), true
}
