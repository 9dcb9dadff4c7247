package node

import (
	"context"
	"sync"
	"time"

	adminv1 "github.com/codegraphdb/codegraph/api/codegraph/admin/v1"
	peerv1 "github.com/codegraphdb/codegraph/api/codegraph/peer/v1"
	"github.com/codegraphdb/codegraph/graph"
	"github.com/codegraphdb/codegraph/node/group"
)

// moveWithin bounds the transfer of one group, with the search for its leader and the wait for the
// next one.
const moveWithin = 15 * time.Second

// TransferLeader implements AdminService.
func (s *adminServer) TransferLeader(ctx context.Context, req *adminv1.TransferLeaderRequest) (
	*adminv1.TransferLeaderResponse, error) {
	s.node.refreshMeta(ctx)
	ids := req.GetShardIds()
	if req.GetAllShards() {
		ids = nil
		for _, d := range s.node.meta.state.Snapshot().Map().Shards {
			ids = append(ids, d.ID)
		}
	}
	if req.GetMeta() {
		ids = append(ids, metaGroup)
	}
	resp := &adminv1.TransferLeaderResponse{Transfers: make([]*adminv1.LeaderTransfer, len(ids))}
	errs := make([]error, len(ids))
	var wg sync.WaitGroup
	for i, id := range ids {
		meta := req.GetMeta() && i == len(ids)-1
		wg.Go(func() {
			out := &adminv1.LeaderTransfer{ShardId: id, Meta: meta}
			resp.Transfers[i] = out
			out.FromNodeId, out.ToNodeId, errs[i] = s.node.moveLeader(ctx, id, meta, req.GetNodeId())
			if errs[i] != nil {
				out.Error = errs[i].Error()
			}
		})
	}
	wg.Wait()
	if len(errs) == 1 {
		return resp, errs[0]
	}
	return resp, nil
}

// moveLeader hands a group over and returns once the new leader says that it leads, so that it
// does not give the lead back at once.
func (n *Node) moveLeader(ctx context.Context, id uint64, meta bool, node string) (
	from, to string, err error) {
	ctx, cancel := context.WithTimeout(ctx, moveWithin)
	defer cancel()
	members, _ := n.meta.members()
	if d := n.meta.state.Snapshot().Map().Shard(id); d != nil {
		members = members[:0:0]
		for _, r := range d.Replicas {
			members = append(members, r.Node)
		}
	} else if !meta {
		return "", "", graph.Errorf("admin.TransferLeader", graph.KindNotFound,
			"there is no shard %d", id)
	}
	for ; ; node = to {
		var led string
		err = n.toLeader(ctx, id, members, func(ctx context.Context, at string) (err error) {
			led = at
			to, err = n.moveLeaderAt(ctx, at, id, node)
			return err
		})
		if from == "" {
			from = led
		}
		if err != nil || to == led {
			return from, to, err
		}
	}
}

func (n *Node) moveLeaderAt(ctx context.Context, at string, id uint64, to string) (string, error) {
	if at == n.id() {
		return n.moveLeaderHere(ctx, id, to)
	}
	client, err := n.peers.client(at)
	if err != nil {
		return "", err
	}
	resp, err := client.TransferLeader(ctx, &peerv1.TransferLeaderRequest{GroupId: id, NodeId: to})
	if err != nil {
		return "", fromPeer(err)
	}
	return resp.GetNodeId(), nil
}

// moveLeaderHere hands over a group that this node leads.
func (n *Node) moveLeaderHere(ctx context.Context, id uint64, to string) (string, error) {
	const op = "node.moveLeader"
	if id != metaGroup {
		r := n.groups.Get(id)
		if r == nil {
			return "", group.NotLeader(op, "", "no replica here")
		}
		return r.TransferTo(ctx, to)
	}
	if !n.meta.running() {
		return "", group.NotLeader(op, "", "this node does not run the meta group")
	}
	next, err := n.meta.Transfer(ctx, to)
	n.meta.logger.Info("leadership handed over by request", "to", next, "err", err)
	return next, err
}

// TransferLeader implements PeerService.
func (s *peerServer) TransferLeader(ctx context.Context, req *peerv1.TransferLeaderRequest) (
	*peerv1.TransferLeaderResponse, error) {
	to, err := s.node.moveLeaderHere(ctx, req.GetGroupId(), req.GetNodeId())
	return &peerv1.TransferLeaderResponse{NodeId: to}, err
}
