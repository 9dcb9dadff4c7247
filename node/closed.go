package node

import (
	"context"
	"slices"
	"sync"
	"time"

	peerv1 "github.com/codegraphdb/codegraph/api/codegraph/peer/v1"
	queryv1 "github.com/codegraphdb/codegraph/api/codegraph/query/v1"
	"github.com/codegraphdb/codegraph/graph"
	"github.com/codegraphdb/codegraph/node/closed"
	"github.com/codegraphdb/codegraph/node/group"
	"github.com/codegraphdb/codegraph/node/txns"
	"github.com/codegraphdb/codegraph/node/views"
	"github.com/codegraphdb/codegraph/txn"
)

// openViews ties closed timestamps and the choice of views to the node.
func (n *Node) openViews() {
	known := closed.NewKnown(time.Now)
	n.closed = closed.NewPublisher(&forClosed{node: n}, known, n.logger)
	n.views = views.New(views.Deps{State: n.meta.state, Grants: n.meta.grants,
		Closed: known, Hurry: n.closed.Hurry, ReadIndex: n.readIndex,
		Applied: func(shard uint64) (uint64, bool) {
			r := n.ownReplica(shard)
			if r == nil {
				return 0, false
			}
			applied, _ := r.State().Applied()
			return applied, true
		}})
}

// forClosed is the node as its closed timestamps see it.
type forClosed struct {
	node    *Node
	sending sync.Map // nodes that have not answered yet
}

// Seen implements closed.Cluster.
func (f *forClosed) Seen() (transactions bool, commit graph.Timestamp) {
	s := f.node.meta.state.Snapshot()
	return s.Transactions(), s.LastCommit()
}

// Grant implements closed.Cluster.
func (f *forClosed) Grant(ctx context.Context) (closed.Grant, error) {
	g, err := f.node.meta.grants.Draw(ctx)
	return closed.Grant{At: g.At, Index: g.Index}, err
}

// leading is a shard that this node leads.
type leading struct {
	txns.Leading
	rep *group.Replica
}

// LastIndex implements closed.Leader.
func (l leading) LastIndex() uint64 { return l.rep.LastCommand() }

// Confirmed implements closed.Leader.
func (l leading) Confirmed() time.Time { return l.rep.ConfirmedAt(l.Term()) }

// Led implements closed.Cluster.
func (f *forClosed) Led() []closed.Leader {
	var out []closed.Leader
	open, _ := f.node.groups.List()
	for _, r := range open {
		if r.LeaderTerm() == 0 {
			continue
		}
		if l, ok := f.node.txns.Leading(r.Desc().ID); ok {
			out = append(out, leading{l, r})
		}
	}
	return out
}

// publishWithin bounds how long a node waits for another to take a message.
const publishWithin = time.Second

// Send implements closed.Cluster. A node that is slow misses messages: the next one says more.
func (f *forClosed) Send(m closed.Message) {
	req := closedToPeer(m)
	for _, other := range f.node.meta.state.Snapshot().Nodes() {
		if other.ID == f.node.id() || !f.node.alive(other.ID) {
			continue
		}
		if _, busy := f.sending.LoadOrStore(other.ID, true); busy {
			continue
		}
		f.node.tasks.Go(func() {
			defer f.sending.Delete(other.ID)
			ctx, cancel := context.WithTimeout(context.Background(), publishWithin)
			defer cancel()
			client, err := f.node.peers.client(other.ID)
			if err == nil {
				_, err = client.Publish(ctx, req)
			}
			if err != nil {
				f.node.logger.Debug("publishing closed timestamps", "to", other.ID, "err", err)
			}
		})
	}
}

func closedToPeer(m closed.Message) *peerv1.PublishRequest {
	req := &peerv1.PublishRequest{Granted: uint64(m.Grant.At), DecidedIndex: m.Grant.Index,
		Writing: m.Writing}
	for _, p := range m.Promises {
		req.Closed = append(req.Closed, &peerv1.ClosedTimestamp{ShardId: p.Shard, Term: p.Term,
			At: uint64(p.At), Index: p.Index})
	}
	return req
}

func closedFromPeer(req *peerv1.PublishRequest) closed.Message {
	m := closed.Message{Grant: closed.Grant{At: graph.Timestamp(req.GetGranted()),
		Index: req.GetDecidedIndex()}, Writing: req.GetWriting()}
	for _, c := range req.GetClosed() {
		m.Promises = append(m.Promises, closed.Promise{Shard: c.GetShardId(),
			Closed: txn.Closed{Term: c.GetTerm(), At: graph.Timestamp(c.GetAt()), Index: c.GetIndex()}})
	}
	return m
}

// late names the shards that a view did not wait for.
func (n *Node) late(list []closed.Late) []*queryv1.LateShard {
	var out []*queryv1.LateShard
	for _, l := range list {
		cause := "its closed timestamp is not advancing: its leader is unreachable, or a transaction " +
			"is prepared"
		if leader := n.leaderGuess(l.Shard); leader == "" {
			cause = "it has no leader"
		} else if !n.alive(leader) {
			cause = "node " + leader + ", its leader, is down"
		}
		out = append(out, &queryv1.LateShard{ShardId: l.Shard, AgeMillis: uint64(l.Age.Milliseconds()),
			Cause: cause})
	}
	return out
}

// awaitMost bounds Await.
const awaitMost = 10 * time.Second

// Await implements queries.Cluster.
func (f forQueries) Await(ctx context.Context, token uint64) (behind []string) {
	most := awaitMost
	if dl, ok := ctx.Deadline(); ok { // leave time to say so
		most = min(most, time.Until(dl)*9/10)
	}
	ctx, cancel := context.WithTimeout(ctx, most)
	defer cancel()
	var wg sync.WaitGroup
	var mu sync.Mutex
	for _, node := range f.node.meta.state.Snapshot().Nodes() {
		if !f.node.alive(node.ID) {
			continue
		}
		wg.Go(func() {
			if err := f.node.awaitAt(ctx, node.ID, token); err != nil {
				mu.Lock()
				defer mu.Unlock()
				behind = append(behind, "node "+node.ID+": "+err.Error())
			}
		})
	}
	wg.Wait()
	slices.Sort(behind)
	return behind
}

func (n *Node) awaitAt(ctx context.Context, node string, token uint64) error {
	if node == n.id() {
		return n.views.Await(ctx, graph.Timestamp(token))
	}
	client, err := n.peers.client(node)
	if err == nil {
		_, err = client.AwaitClosed(ctx, &peerv1.AwaitClosedRequest{Token: token})
	}
	if err != nil {
		return fromPeer(err)
	}
	return nil
}
