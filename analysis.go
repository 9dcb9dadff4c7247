package codegraph

import (
	"context"
	"slices"

	"google.golang.org/grpc"
	"google.golang.org/protobuf/proto"

	ingestv1 "github.com/codegraphdb/codegraph/api/codegraph/ingest/v1"
	queryv1 "github.com/codegraphdb/codegraph/api/codegraph/query/v1"
	"github.com/codegraphdb/codegraph/graph"
	"github.com/codegraphdb/codegraph/internal/changeset"
)

// FindDeadCode lists definitions that no entry point, endpoint, test or exported API reaches.
func (c *Client) FindDeadCode(ctx context.Context, req *queryv1.FindDeadCodeRequest) (
	*queryv1.FindDeadCodeResponse, error) {
	return analyze(ctx, c, queryv1.AnalysisServiceClient.FindDeadCode, req)
}

// FindCycles lists dependency cycles and the dependencies whose removal would break them.
func (c *Client) FindCycles(ctx context.Context, req *queryv1.FindCyclesRequest) (
	*queryv1.FindCyclesResponse, error) {
	return analyze(ctx, c, queryv1.AnalysisServiceClient.FindCycles, req)
}

// FindHotspots ranks callables by complexity, centrality and lack of tests.
func (c *Client) FindHotspots(ctx context.Context, req *queryv1.FindHotspotsRequest) (
	*queryv1.FindHotspotsResponse, error) {
	return analyze(ctx, c, queryv1.AnalysisServiceClient.FindHotspots, req)
}

// FindClones groups callables with equal or similar bodies.
func (c *Client) FindClones(ctx context.Context, req *queryv1.FindClonesRequest) (
	*queryv1.FindClonesResponse, error) {
	return analyze(ctx, c, queryv1.AnalysisServiceClient.FindClones, req)
}

// GetArchitecture returns a repository's packages, their dependencies and their communities.
func (c *Client) GetArchitecture(ctx context.Context, req *queryv1.GetArchitectureRequest) (
	*queryv1.GetArchitectureResponse, error) {
	return analyze(ctx, c, queryv1.AnalysisServiceClient.GetArchitecture, req)
}

// DiffRevisions compares two ingested revisions of a repository.
func (c *Client) DiffRevisions(ctx context.Context, req *queryv1.DiffRevisionsRequest) (
	*queryv1.DiffRevisionsResponse, error) {
	return analyze(ctx, c, queryv1.AnalysisServiceClient.DiffRevisions, req)
}

// CheckChange evaluates a change against a policy, without storing the change.
func (c *Client) CheckChange(ctx context.Context, req *queryv1.CheckChangeRequest) (
	*queryv1.CheckChangeResponse, error) {
	return analyze(ctx, c, queryv1.AnalysisServiceClient.CheckChange, req)
}

// NewChangedFile describes an added or edited file for CheckChange.
func NewChangedFile(facts *graph.OwnerFacts, source []byte) *queryv1.ChangedFile {
	return &queryv1.ChangedFile{Path: facts.Path, Facts: changeset.Encode(facts),
		Source: slices.Clone(source)}
}

// ContentHashes returns the OwnerFacts.ContentHash of each file of a repository at a timestamp, by
// path. Comparing them with a working tree finds the files for CheckChange.
func (c *Client) ContentHashes(ctx context.Context, repo graph.RepoID, at graph.Timestamp) (
	map[string][16]byte, error) {
	b, err := c.loadBase(ctx, &ingestv1.BaseRequest{RepoId: uint64(repo), Timestamp: uint64(at)})
	if err != nil {
		return nil, err
	}
	hashes := map[string][16]byte{}
	for owner, rows := range b.owners {
		graph.SortRows(rows)
		head, err := graph.HeaderOf(rows[0])
		if err != nil {
			return nil, err
		}
		if head.Status != graph.StatusNone &&
			owner == graph.OwnerOf(repo, graph.SourceTreeSitter, head.Path) {
			hashes[head.Path] = head.ContentHash
		}
	}
	return hashes, nil
}

// PlanRefactoring plans the renaming, deletion, move or new signature of a symbol.
func (c *Client) PlanRefactoring(ctx context.Context, req *queryv1.PlanRefactoringRequest) (
	*queryv1.PlanRefactoringResponse, error) {
	return analyze(ctx, c, queryv1.AnalysisServiceClient.PlanRefactoring, req)
}

// analyze is readFrom without hedging: an analysis is slow by nature, and too costly to run twice.
func analyze[Req proto.Message, Resp trailed](ctx context.Context, c *Client,
	method func(queryv1.AnalysisServiceClient, context.Context, Req, ...grpc.CallOption) (Resp, error),
	req Req) (Resp, error) {
	var resp Resp
	req = withSession(c, req)
	err := c.do(ctx, c.reading(operation(req)),
		func(ctx context.Context, conn grpc.ClientConnInterface) (err error) {
			resp, err = method(queryv1.NewAnalysisServiceClient(conn), ctx, req)
			return err
		})
	if err == nil {
		c.observe(resp.GetTrailer().GetToken())
	}
	return resp, err
}
