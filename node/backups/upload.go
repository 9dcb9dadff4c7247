package backups

import (
	"cmp"
	"context"
	"errors"
	"io"
	"slices"

	"golang.org/x/sync/errgroup"

	"github.com/codegraphdb/codegraph/api"
	peerv1 "github.com/codegraphdb/codegraph/api/codegraph/peer/v1"
	"github.com/codegraphdb/codegraph/backup"
	"github.com/codegraphdb/codegraph/cluster"
	"github.com/codegraphdb/codegraph/graph"
	"github.com/codegraphdb/codegraph/internal/coldsort"
	"github.com/codegraphdb/codegraph/internal/pace"
)

// uploadBurst covers a full block, so that the time spent storing it counts toward its delay.
const uploadBurst = 8 << 20

// uploadLayer spreads the shards over the nodes. If a replica fails, the next one takes over.
func (t *task) uploadLayer(ctx context.Context, c *cut, since graph.Timestamp) (
	backup.Layer, error) {
	shards := c.state.Map().Shards
	layer := backup.Layer{At: c.view.At, Parts: make([]backup.Part, len(shards)),
		Commits: map[graph.Timestamp]graph.Timestamp{}}
	commits, assigned := make([]map[uint64]uint64, len(shards)), map[string]int{}
	cost := func(r cluster.Replica) int {
		if !t.Alive(r.Node) {
			return len(shards)
		}
		return assigned[r.Node]
	}
	group, ctx := errgroup.WithContext(ctx)
	for i, d := range shards {
		replicas := slices.Clone(d.Replicas)
		coldsort.SortStableFunc(replicas,
			func(a, b cluster.Replica) int { return cmp.Compare(cost(a), cost(b)) })
		assigned[replicas[0].Node]++
		layer.Parts[i] = backup.Part{Lo: int(d.Lo), Hi: int(d.Hi)}
		req := &peerv1.UploadShardRequest{ShardId: d.ID, View: c.views[d.ID], Since: uint64(since),
			Location: t.Location, KeyId: t.archive.Key.ID(), BytesPerSecond: t.Rate}
		group.Go(func() (err error) {
			for _, r := range replicas {
				if layer.Parts[i].Blocks, commits[i], err = t.uploadFrom(ctx, r.Node, req); err == nil {
					t.advance(1, 0)
					return nil
				}
				cause, _ := api.FromStatus("node "+r.Node, err)
				if err = cause; !transient(err) && cause.Kind != graph.KindCorrupt {
					break
				}
			}
			return err
		})
	}
	err := group.Wait()
	for _, of := range commits {
		for id, commit := range of { // a shard that has forgotten the time reports an earlier one
			id := graph.Timestamp(id)
			layer.Commits[id] = max(layer.Commits[id], graph.Timestamp(commit))
		}
	}
	return layer, err
}

// uploadFrom has a node upload a shard. Errors are gRPC statuses.
func (t *task) uploadFrom(ctx context.Context, node string, req *peerv1.UploadShardRequest) (
	blocks []backup.Block, commits map[uint64]uint64, err error) {
	conn, err := t.Dial(node)
	if err != nil {
		return nil, nil, api.Status(err)
	}
	stream, err := peerv1.NewUploadServiceClient(conn).UploadShard(ctx, req)
	if err != nil {
		return nil, nil, err
	}
	for {
		resp, err := stream.Recv()
		switch {
		case errors.Is(err, io.EOF):
			return blocks, commits, nil
		case err != nil:
			return nil, nil, err
		case resp.GetDigest() == "":
			commits = resp.GetCommits()
			continue
		case resp.GetUploaded():
			t.advance(0, resp.GetSize())
		}
		blocks = append(blocks,
			backup.Block{Digest: resp.GetDigest(), Size: resp.GetSize(), Rows: resp.GetRows()})
	}
}

// UploadShard implements UploadService.
func (s *Service) UploadShard(req *peerv1.UploadShardRequest,
	stream peerv1.UploadService_UploadShardServer) error {
	select {
	case s.uploading <- struct{}{}:
		defer func() { <-s.uploading }()
		return api.Status(s.upload(stream.Context(), req, stream.Send))
	case <-stream.Context().Done():
		return api.Status(stream.Context().Err())
	}
}

func (s *Service) upload(ctx context.Context, req *peerv1.UploadShardRequest,
	send func(*peerv1.UploadShardResponse) error) error {
	archive, _, err := s.open(req.GetLocation())
	if err != nil {
		return err
	}
	if own := archive.Key.ID(); own != req.GetKeyId() {
		return graph.Errorf("", graph.KindConflict, "this node has %s, the coordinator has %s", own,
			req.GetKeyId()).WithRemedy("give every node the same --backup-key-file")
	}
	soon, cancel := context.WithTimeout(ctx, stepTimeout)
	view, err := s.OpenView(soon, req.GetShardId(), req.GetView())
	if cancel(); err != nil {
		return err
	}
	defer func() { _ = view.Close() }()

	limiter := pace.NewLimiter(float64(req.GetBytesPerSecond()), uploadBurst)
	w := backup.PartWriter{Archive: archive, Stored: func(b backup.Block, uploaded bool) error {
		err := send(&peerv1.UploadShardResponse{Digest: b.Digest, Size: b.Size, Rows: b.Rows,
			Uploaded: uploaded})
		if err != nil {
			return err
		}
		return limiter.Wait(ctx, int(b.Size))
	}}
	commits, err := view.Export(ctx, graph.Timestamp(req.GetSince()), func(key, value []byte) error {
		return w.Add(ctx, key, value)
	})
	if err == nil {
		err = w.Flush(ctx)
	}
	if err != nil {
		return err
	}
	last := &peerv1.UploadShardResponse{Commits: map[uint64]uint64{}}
	for id, commit := range commits {
		last.Commits[uint64(id)] = uint64(commit)
	}
	return send(last)
}
