package node

import (
	"context"
	"time"

	peerv1 "github.com/codegraphdb/codegraph/api/codegraph/peer/v1"
	"github.com/codegraphdb/codegraph/graph"
	"github.com/codegraphdb/codegraph/node/reads"
	"github.com/codegraphdb/codegraph/query"
	"github.com/codegraphdb/codegraph/shard"
)

// Read implements PeerService.
func (s *peerServer) Read(ctx context.Context, req *peerv1.ReadRequest) (
	*peerv1.ReadResponse, error) {
	r, err := s.node.openShard(ctx, req)
	if err != nil {
		return nil, err
	}
	defer r.close()
	if req.GetSearch() != nil {
		return s.node.search.Serve(ctx, r.rows, r.view, req)
	}
	resp, err := reads.Answer(ctx, r.rows, r.source, req)
	if err != nil {
		return nil, err
	}
	resp.Term = r.term
	return resp, nil
}

// RunFragment implements PeerService.
func (s *peerServer) RunFragment(req *peerv1.RunFragmentRequest,
	stream peerv1.PeerService_RunFragmentServer) (err error) {
	began := time.Now()
	defer func() {
		err = s.node.finish(peerv1.PeerService_RunFragment_FullMethodName, began, recover(), err)
	}()
	r, err := s.node.openShard(stream.Context(), req.GetRead())
	if err != nil {
		return err
	}
	defer r.close()
	return reads.AnswerFragment(stream, func(ctx context.Context, reply func([]byte) error) error {
		return s.node.queries.RunFragment(ctx, r.source, req, reply)
	})
}

// served is a replica of this node at the view of another one.
type served struct {
	rows   reads.Reader
	source query.Source // the same, with the topology where that covers the view
	term   uint64       // in which it was confirmed to lead, if the view is strong
	view   graph.View
}

func (s *served) close() {
	if v, ok := s.rows.(*shard.View); ok {
		v.Close()
	}
}

// openShard waits until the replica can show the view of a request.
func (n *Node) openShard(ctx context.Context, req *peerv1.ReadRequest) (*served, error) {
	const op = "node.Read"
	if err := n.knows(ctx, op, req.GetShardId(), req.GetEpoch()); err != nil {
		return nil, err
	}
	rep := n.ownReplica(req.GetShardId())
	if rep == nil {
		return nil, graph.Errorf(op, graph.KindUnavailable, "shard %d is not open on this node",
			req.GetShardId())
	}
	if err := rep.WaitApplied(ctx, req.GetView().GetMinApplied()); err != nil {
		return nil, graph.Errorf(op, graph.KindUnavailable, "shard %d lags: %w", rep.Desc().ID, err)
	}
	id := req.GetShardId()
	view, err := n.viewFromPeer(ctx, req.GetView())
	if err != nil {
		return nil, err
	}
	if req.GetView().GetStrong() {
		r, err := n.txns.Strong(ctx, id, view, req.GetView().GetTerm())
		if err != nil {
			return nil, err
		}
		return &served{r, &reads.Source{Reader: r, Shard: id}, r.Term(), view}, nil
	}
	state := rep.State()
	r, err := state.View(view)
	if err != nil {
		return nil, err
	}
	rows := &reads.Source{Reader: r, Shard: id}
	return &served{rows: r, view: view, source: n.shape.OverShard(rows, id, state, view)}, nil
}
