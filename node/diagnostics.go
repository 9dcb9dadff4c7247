package node

import (
	"context"
	"slices"
	"sync"
	"time"

	adminv1 "github.com/codegraphdb/codegraph/api/codegraph/admin/v1"
	peerv1 "github.com/codegraphdb/codegraph/api/codegraph/peer/v1"
	"github.com/codegraphdb/codegraph/graph"
	"github.com/codegraphdb/codegraph/node/auth"
	"github.com/codegraphdb/codegraph/node/embedding"
	"github.com/codegraphdb/codegraph/query"
)

// diagnosticsServer tells other nodes about this one's index builds and embedding models.
type diagnosticsServer struct {
	peerv1.UnimplementedDiagnosticsServiceServer
	node *Node
}

// ListBuilds implements DiagnosticsService.
func (s *diagnosticsServer) ListBuilds(context.Context, *peerv1.ListBuildsRequest) (
	*peerv1.ListBuildsResponse, error) {
	return s.node.builds.List(), nil
}

// CheckModel implements DiagnosticsService.
func (s *diagnosticsServer) CheckModel(ctx context.Context, req *peerv1.CheckModelRequest) (
	*peerv1.CheckModelResponse, error) {
	return s.node.models.Check(ctx, req), nil
}

// diagnose starts the checks of builds and models, and returns a function that waits for them.
func diagnose(ctx context.Context, n *Node) func() ([]*adminv1.Problem, []string) {
	var checks sync.WaitGroup
	var problems [2][]*adminv1.Problem
	var warnings [2][]string
	checks.Go(func() { problems[0], warnings[0] = n.builds.Diagnose(ctx) })
	checks.Go(func() {
		problems[1], warnings[1] = embedding.Diagnose(n.meta.state.Snapshot().Embedding(),
			func(req *peerv1.CheckModelRequest) map[string]*peerv1.CheckModelResponse {
				return checkModel(ctx, n, req)
			})
	})
	return func() ([]*adminv1.Problem, []string) {
		checks.Wait()
		return slices.Concat(problems[:]...), slices.Concat(warnings[:]...)
	}
}

func checkModel(ctx context.Context, n *Node,
	req *peerv1.CheckModelRequest) map[string]*peerv1.CheckModelResponse {
	ctx, cancel := context.WithTimeout(ctx, embedding.CheckWait+time.Second)
	defer cancel()
	return askLiveNodes(n, func() *peerv1.CheckModelResponse { return n.models.Check(ctx, req) },
		func(c peerv1.DiagnosticsServiceClient) (*peerv1.CheckModelResponse, error) {
			return c.CheckModel(ctx, req)
		})
}

// askLiveNodes calls all live nodes in parallel. The response of a node that does not answer, or is
// too old to, is nil.
func askLiveNodes[R any](n *Node, local func() *R,
	remote func(peerv1.DiagnosticsServiceClient) (*R, error)) map[string]*R {
	out := map[string]*R{}
	var mu sync.Mutex
	var calls sync.WaitGroup
	ask := func(node string) (*R, error) {
		if node == n.id() {
			return local(), nil
		}
		conn, err := n.peers.conn(node)
		if err != nil {
			return nil, err
		}
		return remote(peerv1.NewDiagnosticsServiceClient(conn))
	}
	for _, node := range n.meta.state.Snapshot().Nodes() {
		if node.ID != n.id() && !n.alive(node.ID) {
			continue
		}
		calls.Go(func() {
			resp, _ := ask(node.ID)
			mu.Lock()
			defer mu.Unlock()
			out[node.ID] = resp
		})
	}
	calls.Wait()
	return out
}

// forBuilds is what package builds takes from the node.
type forBuilds struct{ node *Node }

// Leads implements builds.Cluster.
func (f forBuilds) Leads() bool { return f.node.meta.leading.Term() != 0 }

// Catalog implements builds.Cluster. A cluster without transactions has no indexes.
func (f forBuilds) Catalog(ctx context.Context, strong bool) (graph.Catalog, error) {
	if s := f.node.meta.state.Snapshot(); !s.Transactions() || s.Restoring() != nil {
		return nil, nil
	}
	return f.node.queries.Catalog(auth.AsNode(ctx), strong)
}

// RunJob implements builds.Cluster.
func (f forBuilds) RunJob(ctx context.Context,
	work func(context.Context, query.Committer) error) error {
	return f.node.queries.RunJob(ctx, work)
}

// ListBuilds implements builds.Cluster.
func (f forBuilds) ListBuilds(ctx context.Context) map[string]*peerv1.ListBuildsResponse {
	ctx, cancel := context.WithTimeout(ctx, askNode)
	defer cancel()
	return askLiveNodes(f.node, f.node.builds.List,
		func(c peerv1.DiagnosticsServiceClient) (*peerv1.ListBuildsResponse, error) {
			return c.ListBuilds(ctx, &peerv1.ListBuildsRequest{})
		})
}
