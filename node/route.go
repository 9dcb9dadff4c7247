package node

import (
	"cmp"
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"math/rand/v2"
	"sync"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/grpc/backoff"

	"github.com/codegraphdb/codegraph/api"
	peerv1 "github.com/codegraphdb/codegraph/api/codegraph/peer/v1"
	"github.com/codegraphdb/codegraph/cluster"
	"github.com/codegraphdb/codegraph/graph"
	"github.com/codegraphdb/codegraph/node/group"
	"github.com/codegraphdb/codegraph/shard"
)

// routes remembers which node led a group when last heard of.
type routes struct {
	mu     sync.Mutex
	leader map[uint64]string // group -> node; 0 is the meta group
}

func (r *routes) get(id uint64) string {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.leader[id]
}

func (r *routes) set(id uint64, node string) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.leader == nil {
		r.leader = map[uint64]string{}
	}
	r.leader[id] = node
}

func connectParams() grpc.ConnectParams {
	return grpc.ConnectParams{MinConnectTimeout: 2 * time.Second, Backoff: backoff.Config{
		BaseDelay: 50 * time.Millisecond, Multiplier: 1.6, Jitter: 0.2, MaxDelay: time.Second}}
}

// groupName names a group for people.
func groupName(id uint64) string {
	if id == metaGroup {
		return "the meta group"
	}
	return fmt.Sprintf("shard %d", id)
}

// Between two attempts to find a leader lies a pause, each longer than the one before: hundreds of
// requests that wait for an election must not take the processor away from it.
const (
	retryPause     = 25 * time.Millisecond
	longRetryPause = 250 * time.Millisecond
)

// toLeader calls try with nodes that may lead a group, until one accepts or ctx ends. try returns
// a group.NotLeaderError, or an unavailable error, to have the next node tried.
func (n *Node) toLeader(ctx context.Context, id uint64, members []string,
	try func(ctx context.Context, node string) error) error {
	next, pause, hint := 0, retryPause, ""
	var last error
	for tries := 1; ; tries++ {
		node, followed := hint, hint != ""
		if !followed {
			node = n.leaderGuess(id)
		}
		if node == "" && len(members) == 0 {
			return graph.Errorf("node.route", graph.KindUnavailable, "no member of %s is known",
				groupName(id))
		}
		if node == "" {
			node = members[next%len(members)]
			next++
		}
		err := try(ctx, node)
		if err == nil {
			n.routes.set(id, node)
			return nil
		}
		switch kind := graph.KindOf(err); {
		case kind == graph.KindNotLeader, kind == graph.KindUnavailable:
			last = err
		case ctx.Err() != nil && last != nil: // time ended this attempt: the one before says why
			err = last
		default:
			return err
		}
		searching := graph.IsKind(err, graph.KindNotLeader) && tries <= 2*len(members)
		if !searching && n.meta.state.Snapshot().Map().Replaced(id) {
			return cluster.ErrMoved(id)
		}
		var nl *group.NotLeaderError
		hint = ""
		if errors.As(err, &nl) && nl.Leader != node && !followed { // two nodes may name each other
			hint = nl.Leader
		}
		n.routes.set(id, hint)
		if hint != "" {
			continue
		}
		state := n.meta.state.Snapshot()
		if m := state.Map(); m.Shard(id) == nil && m.Find(id) != nil && !m.Replaced(id) {
			pause = retryPause // a split or merge holds writes until this new shard has a leader
		}
		select {
		case <-ctx.Done():
			return graph.Errorf("node.route", graph.KindUnavailable,
				"%s has no reachable leader: %w", groupName(id), err).
				WithRemedy("try again; `cgctl shard list` shows the leaders")
		case <-cutover(state, id):
		case <-time.After(pause/2 + rand.N(pause/2)):
		}
		pause = min(2*pause, longRetryPause)
	}
}

// cutShort tells whether an attempt failed because its own time was over, not its caller's. The
// other side may notice that first: then its error says so, while the clock here does not yet.
func cutShort(err error, attempt, caller context.Context) bool {
	if err == nil || caller.Err() != nil {
		return false
	}
	at, _ := attempt.Deadline()
	most, bounded := caller.Deadline()
	return attempt.Err() != nil ||
		graph.IsKind(err, graph.KindDeadline) && (!bounded || at.Before(most))
}

// leaderGuess asks this node's own replica first.
func (n *Node) leaderGuess(id uint64) string {
	if id == metaGroup {
		if id := n.meta.leader(); id != "" {
			return id
		}
	} else if r := n.groups.Get(id); r != nil {
		if node := r.Leader(); node != "" {
			return node
		}
	}
	return n.routes.get(id)
}

// writeShard proposes a command to a shard through its leader, wherever that is.
func (n *Node) writeShard(ctx context.Context, req *peerv1.WriteShardRequest) (uint64, error) {
	d, err := n.findShard(ctx, req.GetShardId())
	if err != nil {
		return 0, err
	}
	if n.meta.state.Snapshot().Map().Replaced(d.ID) {
		return 0, cluster.ErrMoved(d.ID)
	}
	var index uint64
	err = n.toLeader(ctx, d.ID, d.Nodes(), func(ctx context.Context, node string) error {
		var err error
		index, err = n.writeShardAt(ctx, node, req)
		if req.GetEpoch() != 0 && req.GetEpoch() <= d.Epoch { // also waits out a freeze
			return retryLagging(err)
		}
		return err
	})
	return index, err
}

func (n *Node) writeShardAt(ctx context.Context, node string, req *peerv1.WriteShardRequest) (
	uint64, error) {
	if node == n.id() {
		return n.writeShardHere(ctx, req)
	}
	client, err := n.peers.client(node)
	if err != nil {
		return 0, err
	}
	resp, err := client.WriteShard(ctx, req)
	if err != nil {
		return 0, fromPeer(err)
	}
	if req.GetCommand() == peerv1.ShardCommand_SHARD_COMMAND_BATCH {
		n.metrics.forwarded.Inc()
	}
	return resp.GetLogIndex(), nil
}

// writeDirect proposes to this node's replica for a client that routes by itself: if another node
// leads, the error says which one and where. A request that reached the wrong node, perhaps one of
// another cluster at an address that changed hands, is refused without a hint.
func (n *Node) writeDirect(ctx context.Context, node string, req *peerv1.WriteShardRequest) (
	uint64, error) {
	if node != n.id() {
		return 0, graph.Errorf("node.writeDirect", graph.KindUnavailable,
			"the request is for node %q, this is %s", node, n.id()).WithRemedy("refresh the shard map")
	}
	index, err := n.writeShardHere(ctx, req)
	var nl *group.NotLeaderError
	if !errors.As(err, &nl) {
		return index, err
	}
	leader := cmp.Or(nl.Leader, n.leaderGuess(req.GetShardId()))
	out := &group.NotLeaderError{Err: nl.Err, Leader: leader}
	if out.Leader == n.id() { // it is about to hand over
		out.Leader = ""
	}
	out.Address = n.clientAddr(out.Leader)
	return 0, out
}

// clientAddr returns where clients reach a node: what gossip says now, else what it registered
// with; empty if neither is known.
func (n *Node) clientAddr(node string) string {
	if m, ok := n.gossip.Member(node); ok && m.Alive() && m.Meta.ClientAddr != "" {
		return m.Meta.ClientAddr
	}
	reg, _ := n.meta.state.Snapshot().Node(node)
	return reg.ClientAddr
}

// writeShardHere proposes to this node's replica.
func (n *Node) writeShardHere(ctx context.Context, req *peerv1.WriteShardRequest) (uint64, error) {
	const op = "node.writeShard"
	r := n.groups.Get(req.GetShardId())
	if r == nil {
		return 0, group.NotLeader(op, "", "no replica here")
	}
	if err := n.knows(ctx, op, req.GetShardId(), req.GetEpoch()); err != nil {
		return 0, err
	}
	// Clients name shards, so an incoming one must refuse them. Apply refuses for a frozen one too.
	if n.meta.state.Snapshot().Map().Shard(req.GetShardId()) == nil ||
		r.LeaderTerm() != 0 && r.State().Stats().Frozen != 0 {
		return 0, shard.ErrFrozen(req.GetShardId())
	}
	encode, err := n.shardCommand(ctx, req)
	if err != nil {
		return 0, err
	}
	if req.GetCommand() == peerv1.ShardCommand_SHARD_COMMAND_BATCH {
		if err := n.space.CheckBatch(req.GetBody(), n.meta.state.Snapshot().Imports()); err != nil {
			return 0, err
		}
	}
	res, err := r.Propose(ctx, encode)
	if err != nil {
		return 0, err
	}
	if res.SealIndex != 0 {
		return res.SealIndex, nil
	}
	return res.Index, nil
}

func (n *Node) shardCommand(ctx context.Context, req *peerv1.WriteShardRequest) (
	func(term, epoch uint64) []byte, error) {
	const op = "node.writeShard"
	body := req.GetBody()
	switch req.GetCommand() {
	case peerv1.ShardCommand_SHARD_COMMAND_BATCH:
		b, err := graph.DecodeBatch(body)
		if err != nil {
			return nil, graph.Errorf(op, graph.KindInvalid, "shard %d: %w", req.GetShardId(), err)
		}
		encode := shard.EncodeWrite
		if shard.HasDocuments(b) {
			encode, err = shard.EncodeDocumentWrite, n.requireSearch(ctx)
		}
		return func(term, epoch uint64) []byte { return encode(term, epoch, body) }, err
	case peerv1.ShardCommand_SHARD_COMMAND_RESTORE:
		if n.meta.state.Snapshot().Restoring() == nil { // it has ended, or this node lags
			return nil, graph.Errorf(op, graph.KindUnavailable, "no restore is running")
		}
		return func(term, epoch uint64) []byte { return shard.EncodeRestore(term, epoch, body) },
			n.disk.Check()
	case peerv1.ShardCommand_SHARD_COMMAND_BARRIER:
		return func(_, _ uint64) []byte { return nil }, nil
	case peerv1.ShardCommand_SHARD_COMMAND_OUTCOME:
		if len(body) != 16 {
			break
		}
		o := graph.Outcome{Import: graph.Timestamp(binary.BigEndian.Uint64(body)),
			Commit: graph.Timestamp(binary.BigEndian.Uint64(body[8:]))}
		return func(term, epoch uint64) []byte { return shard.EncodeOutcome(term, epoch, o) }, nil
	}
	return nil, graph.Errorf(op, graph.KindInvalid, "shard %d: unknown command %v",
		req.GetShardId(), req.GetCommand())
}

// fromPeer turns a peer's status into an error, keeping who leads.
func fromPeer(err error) error {
	if err == nil {
		return nil
	}
	e, detail := api.FromStatus("node.peer", err)
	if e.Kind == graph.KindNotLeader {
		return &group.NotLeaderError{Err: *e, Leader: detail.GetLeaderHint()}
	}
	return e
}
