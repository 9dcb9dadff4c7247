package reads

import (
	"context"
	"sync/atomic"
	"time"

	peerv1 "github.com/codegraphdb/codegraph/api/codegraph/peer/v1"
	"github.com/codegraphdb/codegraph/graph"
	"github.com/codegraphdb/codegraph/internal/shardsearch"
)

// Reader reads one shard at one view. A shard.View is one; Remote asks another node.
type Reader interface {
	Lookup(ctx context.Context, ids []graph.VertexID, doc bool) ([]graph.Vertex, error)
	Scan(ctx context.Context, s *graph.ScanSpec) (vs []graph.Vertex, next []byte, err error)
	Expand(ctx context.Context, ids []graph.VertexID, s *graph.ExpandSpec) (
		adj []graph.Adjacency, edges int, err error)
	Count(ctx context.Context, s *graph.ScanSpec) (int64, error)
	Owners(ctx context.Context, repo graph.RepoID, cursor []byte, limit int) (
		rows []graph.Row, next []byte, err error)
}

// Remote reads a shard through the peer port of one node.
type Remote struct {
	Client peerv1.PeerServiceClient
	Node   string
	Shard  uint64
	Epoch  uint64
	View   *peerv1.View
	// Wrap turns the status of a call into an error.
	Wrap func(error) error

	answered atomic.Bool
}

const (
	firstWithin  = 2 * time.Second // bounds the first request of a reader
	answerWithin = 5 * time.Second // and the others
)

// Answered tells whether the node has answered a request of this reader.
func (r *Remote) Answered() bool { return r.answered.Load() }

func (r *Remote) patience() time.Duration {
	if r.Answered() {
		return answerWithin
	}
	return firstWithin
}

func (r *Remote) silent() error {
	return graph.Errorf(op, graph.KindUnavailable, "shard %d: node %s does not answer within %s",
		r.Shard, r.Node, r.patience()).WithReason(graph.ReasonShard)
}

// Probe checks with an empty request that the node answers and has applied enough, or leads. It
// comes first where the view is strong (B2).
func (r *Remote) Probe(ctx context.Context) error {
	req := r.request()
	req.What = &peerv1.ReadRequest_Owners{Owners: &peerv1.Owners{}}
	resp, err := r.read(ctx, req)
	if err == nil && r.View.GetStrong() {
		r.View.Term = resp.GetTerm()
	}
	return err
}

// read makes a request. A node that does not answer in time is unavailable (B3).
func (r *Remote) read(ctx context.Context, req *peerv1.ReadRequest) (*peerv1.ReadResponse, error) {
	soon, cancel := ctx, context.CancelFunc(func() {})
	if req.GetCount() == nil || !r.Answered() {
		soon, cancel = context.WithTimeout(ctx, r.patience())
	}
	defer cancel()
	resp, err := r.Client.Read(soon, req)
	switch {
	case err == nil:
		r.answered.Store(true)
		return resp, nil
	case soon.Err() != nil && ctx.Err() == nil:
		return nil, r.silent()
	}
	return nil, r.Wrap(err)
}

func (r *Remote) request() *peerv1.ReadRequest {
	return &peerv1.ReadRequest{ShardId: r.Shard, Epoch: r.Epoch, View: r.View}
}

// Lookup implements Reader. The other node may answer a part at a time.
func (r *Remote) Lookup(ctx context.Context, ids []graph.VertexID, doc bool) (
	[]graph.Vertex, error) {
	var out []graph.Vertex
	for len(ids) > 0 {
		req := r.request()
		req.What = &peerv1.ReadRequest_Lookup{
			Lookup: &peerv1.Lookup{Ids: graph.AppendIDs(nil, ids), Doc: doc}}
		resp, err := r.read(ctx, req)
		if err != nil {
			return nil, err
		}
		vs, err := decodeVertices(resp.GetData())
		if err != nil {
			return nil, err
		}
		if ids, err = r.advance(ids, resp, len(vs)); err != nil {
			return nil, err
		}
		out = append(out, vs...)
	}
	return out, nil
}

// advance drops the ids that a response answered.
func (r *Remote) advance(ids []graph.VertexID, resp *peerv1.ReadResponse, got int) (
	[]graph.VertexID, error) {
	n := resp.GetCount()
	if n == 0 || n > uint64(len(ids)) || got != int(n) {
		return nil, graph.Errorf("node.read", graph.KindInternal,
			"shard %d: %d of %d ids answered with %d items", r.Shard, n, len(ids), got)
	}
	return ids[n:], nil
}

// Scan implements Reader.
func (r *Remote) Scan(ctx context.Context, s *graph.ScanSpec) (
	[]graph.Vertex, []byte, error) {
	req := r.request()
	req.What = &peerv1.ReadRequest_Scan{Scan: graph.AppendScanSpec(nil, s)}
	resp, err := r.read(ctx, req)
	if err != nil {
		return nil, nil, err
	}
	vs, err := decodeVertices(resp.GetData())
	return vs, resp.GetCursor(), err
}

// Count implements Reader.
func (r *Remote) Count(ctx context.Context, s *graph.ScanSpec) (int64, error) {
	req := r.request()
	req.What = &peerv1.ReadRequest_Count{Count: graph.AppendScanSpec(nil, s)}
	resp, err := r.read(ctx, req)
	if err != nil {
		return 0, err
	}
	return int64(resp.GetCount()), nil
}

// Expand implements Reader. The other node may answer a part at a time.
func (r *Remote) Expand(ctx context.Context, ids []graph.VertexID, s *graph.ExpandSpec) (
	[]graph.Adjacency, int, error) {
	var out []graph.Adjacency
	edges := 0
	spec := graph.AppendExpandSpec(nil, s)
	for len(ids) > 0 {
		req := r.request()
		req.What = &peerv1.ReadRequest_Expand{
			Expand: &peerv1.Expand{Ids: graph.AppendIDs(nil, ids), Spec: spec}}
		resp, err := r.read(ctx, req)
		if err != nil {
			return nil, 0, err
		}
		adj, err := decodeAdjacencies(resp.GetData())
		if err != nil {
			return nil, 0, err
		}
		if ids, err = r.advance(ids, resp, len(adj)); err != nil {
			return nil, 0, err
		}
		out = append(out, adj...)
		edges += int(resp.GetEdgesVisited())
	}
	return out, edges, nil
}

// Owners implements Reader.
func (r *Remote) Owners(ctx context.Context, repo graph.RepoID, cursor []byte, limit int) (
	[]graph.Row, []byte, error) {
	req := r.request()
	req.What = &peerv1.ReadRequest_Owners{Owners: &peerv1.Owners{RepoId: uint64(repo),
		Cursor: cursor, Limit: uint32(limit)}}
	resp, err := r.read(ctx, req)
	if err != nil {
		return nil, nil, err
	}
	rows, err := decodeRows(resp.GetData())
	return rows, resp.GetCursor(), err
}

// Search sends a request to the shard's search index.
func (r *Remote) Search(ctx context.Context, s *shardsearch.Request) (*shardsearch.Response,
	error) {
	req := r.request()
	req.What = &peerv1.ReadRequest_Search{Search: s.Encode()}
	resp, err := r.read(ctx, req)
	if err != nil {
		return nil, err
	}
	return shardsearch.DecodeResponse(resp.GetData())
}

func decodeVertices(b []byte) ([]graph.Vertex, error) {
	var out []graph.Vertex
	for len(b) > 0 {
		v, rest, err := graph.TakeVertex(b)
		if err != nil {
			return nil, err
		}
		out, b = append(out, *v), rest
	}
	return out, nil
}

func decodeAdjacencies(b []byte) ([]graph.Adjacency, error) {
	var out []graph.Adjacency
	for len(b) > 0 {
		a, rest, err := graph.TakeAdjacency(b)
		if err != nil {
			return nil, err
		}
		out, b = append(out, *a), rest
	}
	return out, nil
}
