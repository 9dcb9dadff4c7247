package transport

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"

	"github.com/hashicorp/raft"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"github.com/codegraphdb/codegraph/api"
	peerv1 "github.com/codegraphdb/codegraph/api/codegraph/peer/v1"
	"github.com/codegraphdb/codegraph/graph"
)

// Range is a part of a file that a snapshot speaks of.
type Range struct {
	Sum    []byte // of the whole file
	Offset int64
	Length int // 0 asks whether the file is still what the sum says
}

// Files is what a replica has to do with the files of snapshots.
type Files interface {
	// ReadFile returns exactly the bytes that are asked for.
	ReadFile(Range) ([]byte, error)
	// Settle returns when the replica waits for no files any more, or ctx ends, and tells whether
	// those have come that a snapshot was refused for.
	Settle(ctx context.Context) bool
}

// ServeFiles says who has the files of the group's snapshots. Until then there are none.
func (g *GroupTransport) ServeFiles(f Files) { g.files.Store(&f) }

// installFiles hands a snapshot that speaks of files to Raft, and again when those have come for
// which it was refused: the leader waits longer from failure to failure.
func (s *raftServer) installFiles(stream snapshotServer, g *GroupTransport, files Files,
	request *raft.InstallSnapshotRequest) (*peerv1.InstallSnapshotResponse, error) {
	ctx, cancel := context.WithCancelCause(stream.Context())
	defer cancel(nil)
	defer closeWith(g.done, cancel)()
	watchdog := startWatchdog(s.t.opts.Timeouts.SnapshotStall, cancel)
	defer watchdog.stop()
	if request.Size > maxMessageBytes {
		return nil, fmt.Errorf("transport: %d bytes that speak of files: %w", request.Size, ErrTooLarge)
	}
	var body bytes.Buffer
	if err := s.pump(stream, &body, request.Size, watchdog); !errors.Is(err, io.EOF) {
		return nil, err
	}
	settled, end := context.WithTimeout(ctx, s.t.opts.Timeouts.SnapshotSettle)
	defer end()
	for {
		answer, err := g.ask(ctx, raft.RPC{Command: request, Reader: bytes.NewReader(body.Bytes())})
		if err != nil {
			return nil, err
		}
		if answer.Error == nil || !files.Settle(settled) {
			return snapshotReply(answer)
		}
	}
}

// ReadFile reads a range of a file that another replica offers, over the bulk lane.
func (g *GroupTransport) ReadFile(ctx context.Context, target raft.ServerAddress, r Range) (
	[]byte, error) {
	p, err := g.reach(route{raft.ServerID(target), target, Bulk, 0, atOnce})
	if err != nil {
		return nil, g.errorf("file of %s: %w", target, err)
	}
	cc, err := p.bulkConn()
	if err != nil {
		return nil, g.errorf("file of %s: %w", target, err)
	}
	ctx, cancel := context.WithTimeout(ctx, g.t.opts.Timeouts.SnapshotStall)
	defer cancel()
	resp, err := peerv1.NewRaftServiceClient(cc).ReadSnapshotFile(ctx,
		&peerv1.ReadSnapshotFileRequest{Hello: g.t.hello(p.id, Bulk), GroupId: g.id,
			From: string(g.local), To: string(target), Sum: r.Sum, Offset: r.Offset,
			Length: int64(r.Length)})
	if err != nil {
		if c := status.Code(err); c == codes.Unavailable || c == codes.DeadlineExceeded {
			p.dropBulk(cc)
		}
		e, _ := api.FromStatus("transport.ReadFile", err)
		return nil, e
	}
	if len(resp.Data) != r.Length {
		return nil, graph.Errorf("transport.ReadFile", graph.KindInvalid,
			"%s sent %d bytes, not %d", target, len(resp.Data), r.Length)
	}
	g.t.counters[Bulk].received(0, len(resp.Data))
	return resp.Data, nil
}

// ReadSnapshotFile implements peerv1.RaftServiceServer.
func (s *raftServer) ReadSnapshotFile(ctx context.Context, req *peerv1.ReadSnapshotFileRequest) (
	*peerv1.ReadSnapshotFileResponse, error) {
	if err := s.t.checkHello(req.GetHello()); err != nil {
		return nil, err
	}
	node, _, err := SplitReplicaID(raft.ServerID(req.From))
	if err == nil && node != req.Hello.NodeId {
		err = fmt.Errorf("replica %q does not live on node %s", req.From, req.Hello.NodeId)
	}
	if err != nil || req.Length < 0 || req.Length > maxMessageBytes/2 {
		return nil, status.Errorf(codes.InvalidArgument, "%d bytes: %v", req.Length, err)
	}
	g := s.t.lookup(req.GroupId, req.To)
	if g == nil || g.files.Load() == nil {
		return nil, status.Errorf(codes.NotFound, "node %s holds no replica %q of group %d",
			s.t.opts.NodeID, req.To, req.GroupId)
	}
	if err := s.t.limiter.Wait(ctx, int(req.Length)); err != nil {
		return nil, api.Status(err)
	}
	data, err := (*g.files.Load()).ReadFile(Range{req.Sum, req.Offset, int(req.Length)})
	if err == nil {
		err = s.t.intercepted(node, Bulk)
	}
	if err != nil {
		return nil, api.Status(err)
	}
	s.t.counters[Bulk].sent(0, len(data))
	return &peerv1.ReadSnapshotFileResponse{Data: data}, nil
}
