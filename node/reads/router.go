package reads

import (
	"context"

	peerv1 "github.com/codegraphdb/codegraph/api/codegraph/peer/v1"
	queryv1 "github.com/codegraphdb/codegraph/api/codegraph/query/v1"
	"github.com/codegraphdb/codegraph/cluster"
	"github.com/codegraphdb/codegraph/graph"
	"github.com/codegraphdb/codegraph/node/views"
	"github.com/codegraphdb/codegraph/shard"
)

// Cluster is what reads need from a node.
type Cluster interface {
	// Map returns the current shard map.
	Map() cluster.Map
	Replicas
	Peers
}

// Replicas gives access to the replicas on this node.
type Replicas interface {
	// Replica returns the local replica of a shard, or nil if there is none that may serve reads.
	Replica(shard uint64) Replica
	// Strong returns a reader of a shard after confirming that this node leads it.
	Strong(ctx context.Context, shard uint64, view graph.View) (Reader, error)
	// ClosedIndex returns the log index from which any replica can serve a timestamp, if it is known.
	ClosedIndex(shard uint64, at graph.Timestamp) (index uint64, ok bool)
}

// Replica is one replica on this node.
type Replica interface {
	WaitApplied(ctx context.Context, index uint64) error
	State() *shard.Shard
}

// Peers gives access to the other nodes.
type Peers interface {
	Peer(node string) (peerv1.PeerServiceClient, error)
	// PeerError converts the status of a failed call.
	PeerError(err error) error
	// Alive and Leader are hints: they affect only the order in which nodes are tried.
	Alive(node string) bool
	Leader(shard uint64) string
	// AskLeader calls ask with nodes that may lead a shard, until one succeeds or ctx ends.
	AskLeader(ctx context.Context, shard uint64,
		ask func(ctx context.Context, node string) error) error
}

// Router opens reads of the whole graph, and remembers across them which shards and nodes failed.
type Router struct {
	self     string
	cluster  Cluster
	troubles Troubles
}

// NewRouter returns the router of the node with the id self.
func NewRouter(self string, c Cluster) *Router { return &Router{self: self, cluster: c} }

// Options configure a Fanout. The zero value reads every shard of the current map.
type Options struct {
	Shards   cluster.Map // the current map if empty
	Partial  bool        // skip shards that cannot be read, and report them in Unavailable
	Priority queryv1.Priority
}

// Open returns a Fanout at a view. The caller must close it.
func (r *Router) Open(view *views.Read, o Options) *Fanout {
	if len(o.Shards.Shards) == 0 {
		o.Shards = r.cluster.Map()
	}
	return &Fanout{router: r, view: view, shards: o.Shards, partial: o.Partial, priority: o.Priority,
		readers: map[uint64]Reader{}, missing: map[uint64]error{}}
}

// readOrder lists the other nodes with a replica of a shard: the leader first, then those that
// gossip knows to be alive, last those that did not answer a moment ago.
func (r *Router) readOrder(d *cluster.Descriptor) []string {
	leader := r.cluster.Leader(d.ID)
	var first, alive, rest []string
	for _, replica := range d.Replicas {
		switch {
		case replica.Node == r.self:
		case r.troubles.Avoided(replica.Node):
			rest = append(rest, replica.Node)
		case replica.Node == leader:
			first = append(first, replica.Node)
		case r.cluster.Alive(replica.Node):
			alive = append(alive, replica.Node)
		default:
			rest = append(rest, replica.Node)
		}
	}
	return append(append(first, alive...), rest...)
}
