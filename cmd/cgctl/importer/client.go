package importer

import (
	"context"

	"github.com/codegraphdb/codegraph"
	adminv1 "github.com/codegraphdb/codegraph/api/codegraph/admin/v1"
	"github.com/codegraphdb/codegraph/graph"
)

// ImportClient is the part of *codegraph.Client that writes revisions.
type ImportClient interface {
	OpenImport(ctx context.Context, opts codegraph.OpenOptions) (*codegraph.Import, error)
	Await(ctx context.Context, token uint64) (behind []string, err error)
}

// RepositoryClient is the part of *codegraph.Client that reads and audits stored revisions.
type RepositoryClient interface {
	Repositories(ctx context.Context, name string) (*adminv1.ListRepositoriesResponse, error)
	Record(ctx context.Context, repo graph.RepoID, at graph.Timestamp) (*codegraph.Record, error)
	Audited(ctx context.Context, repo string, files, drifted int) error
}

// JobClient is the part of *codegraph.Client that serves the job queue. Its connection needs the
// CaptureHeader interceptor.
type JobClient interface {
	LeaseJob(ctx context.Context, req *adminv1.LeaseJobRequest) (*adminv1.LeaseJobResponse, error)
	RenewJob(ctx context.Context, req *adminv1.RenewJobRequest) (*adminv1.RenewJobResponse, error)
	EndJob(ctx context.Context, req *adminv1.EndJobRequest) error
	Sources(ctx context.Context, repo string) (*adminv1.ListSourcesResponse, error)
}

// FindRepository returns the named repository, or an error of kind not found.
func FindRepository(ctx context.Context, c RepositoryClient, name string) (*adminv1.Repository,
	error) {
	resp, err := c.Repositories(ctx, name)
	if err != nil {
		return nil, err
	}
	for _, r := range resp.GetRepositories() {
		if r.GetName() == name {
			return r, nil
		}
	}
	return nil, graph.Errorf("", graph.KindNotFound, "there is no repository %q", name).
		WithRemedy("`cgctl repo list` lists them")
}
