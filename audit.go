package codegraph

import (
	"context"

	"google.golang.org/grpc"

	ingestv1 "github.com/codegraphdb/codegraph/api/codegraph/ingest/v1"
	"github.com/codegraphdb/codegraph/graph"
)

// Record is what the files of a repository said in one of its revisions, as far as it takes to
// notice that one says something else: hashes of all rows.
type Record struct{ base *base }

// Record reads the record of the revision that is seen at a timestamp.
func (c *Client) Record(ctx context.Context, repo graph.RepoID, at graph.Timestamp) (*Record,
	error) {
	b, err := c.loadBase(ctx, &ingestv1.BaseRequest{RepoId: uint64(repo), Timestamp: uint64(at)})
	return &Record{b}, err
}

// Contents returns the hash of the contents that an owner had; false if it was not there.
func (r *Record) Contents(owner graph.OwnerID) (hash [16]byte, ok bool, err error) {
	rows := r.base.owners[owner]
	if len(rows) == 0 {
		return hash, false, nil
	}
	graph.SortRows(rows)
	hash, err = graph.ContentsOf(rows[0])
	return hash, err == nil, err
}

// Differences returns how many rows of an owner are not what facts make of them.
func (r *Record) Differences(facts *graph.OwnerFacts) (int, error) {
	diff, err := changes(r.base.owners[facts.Owner()], facts)
	return len(diff), err
}

// Audited tells the cluster what an audit of a repository has found, for its metrics.
func (c *Client) Audited(ctx context.Context, repo string, files, drifted int) error {
	return c.do(ctx, c.writing("Audited"),
		func(ctx context.Context, conn grpc.ClientConnInterface) error {
			_, err := ingestv1.NewIngestServiceClient(conn).Audited(ctx, &ingestv1.AuditedRequest{
				Repo: repo, Files: uint32(files), Drifted: uint32(drifted)})
			return err
		})
}
