package importer

import (
	"context"
	"maps"
	"sync"
	"testing"

	"google.golang.org/grpc"

	"github.com/codegraphdb/codegraph/api"
	ingestv1 "github.com/codegraphdb/codegraph/api/codegraph/ingest/v1"
	"github.com/codegraphdb/codegraph/graph"
)

// keptIngest is a cluster of one shard that keeps the rows of the last revision.
type keptIngest struct {
	ingestv1.UnimplementedIngestServiceServer

	mu     sync.Mutex // guards what follows
	rows   map[string]string
	staged []graph.Row
	last   graph.Timestamp // commit
	edits  int             // opened on condition of the last commit
}

func (k *keptIngest) Open(_ context.Context, r *ingestv1.OpenRequest) (*ingestv1.OpenResponse,
	error) {
	k.mu.Lock()
	defer k.mu.Unlock()
	if r.ExpectTimestamp != nil {
		if r.GetExpectTimestamp() != uint64(k.last) {
			return nil, api.Status(graph.Errorf("Open", graph.KindConflict, "it is another revision").
				WithReason(graph.ReasonChanged))
		}
		k.edits++
	}
	k.staged = nil
	return &ingestv1.OpenResponse{ImportId: uint64(k.last) + 1, Attempt: 1, RepoId: 5,
		LeaseMillis: 10000, BaseTimestamp: uint64(k.last),
		Shards: []*ingestv1.Shard{{Id: 1, SlotHi: graph.Slots - 1, Epoch: 1}}}, nil
}

func (k *keptIngest) Renew(context.Context, *ingestv1.RenewRequest) (*ingestv1.RenewResponse,
	error) {
	return &ingestv1.RenewResponse{}, nil
}

func (k *keptIngest) Abort(context.Context, *ingestv1.AbortRequest) (*ingestv1.AbortResponse,
	error) {
	return &ingestv1.AbortResponse{}, nil
}

func (k *keptIngest) Base(r *ingestv1.BaseRequest,
	stream grpc.ServerStreamingServer[ingestv1.BaseResponse]) error {
	named := map[graph.OwnerID]bool{}
	for _, o := range r.GetOwners() {
		named[graph.OwnerID(o.GetId())] = true
	}
	k.mu.Lock()
	resp := &ingestv1.BaseResponse{}
	for key, value := range k.rows {
		info, err := graph.ParseRow([]byte(key))
		if err == nil && info.Kind == graph.RowOwner && (len(named) == 0 || named[info.Owner]) {
			resp.Rows = append(resp.Rows, &ingestv1.Row{Key: []byte(key), Value: []byte(value)})
		}
	}
	k.mu.Unlock()
	return stream.Send(resp)
}

func (k *keptIngest) Write(_ context.Context, r *ingestv1.WriteRequest) (*ingestv1.WriteResponse,
	error) {
	b, err := graph.DecodeBatch(r.GetBatch())
	if err != nil {
		return nil, api.Status(err)
	}
	k.mu.Lock()
	defer k.mu.Unlock()
	k.staged = append(k.staged, b.Rows...)
	return &ingestv1.WriteResponse{LogIndex: b.Seq}, nil
}

func (k *keptIngest) Commit(context.Context, *ingestv1.CommitRequest) (*ingestv1.CommitResponse,
	error) {
	k.mu.Lock()
	defer k.mu.Unlock()
	if k.rows == nil {
		k.rows = map[string]string{}
	}
	for _, r := range k.staged {
		if len(r.Value) == 0 {
			delete(k.rows, string(r.Key))
		} else {
			k.rows[string(r.Key)] = string(r.Value)
		}
	}
	k.last += 100
	return &ingestv1.CommitResponse{Timestamp: uint64(k.last), Token: uint64(k.last)}, nil
}

// has tells whether the last revision is another one's.
func (k *keptIngest) has(other *keptIngest) bool {
	k.mu.Lock()
	defer k.mu.Unlock()
	return maps.Equal(k.rows, other.rows)
}

// clean returns what an ingest makes of a tree that nothing is known of.
func clean(t *testing.T, dir string) *keptIngest {
	t.Helper()
	k := &keptIngest{}
	take(t, k, dir)
	return k
}

// take takes a tree in as somebody else does.
func take(t *testing.T, k *keptIngest, dir string) {
	t.Helper()
	ingestTree(t, testImporter(t, k), dir, Request{})
}
